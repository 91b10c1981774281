/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The log lines about members: few, complete and in order. */

#include <stdio.h>
#include <string.h>

#include "cluster/event_log.h"
#include "support/runtime.h"

#define MEMBERS_LEN 100

static trp_log_t node_log;
static trp_event_log_t line;
static char written[16384]; /* "event:members\n" for each record. */
static _Atomic uint32_t records;

static void on_record(const troupe_log_record_t *record, void *user)
{
    size_t size = strlen(written);
    (void)user;
    CHECK_EQ_U64(record->field_count, 4); /* None was cut off. */
    (void)snprintf(written + size, sizeof(written) - size, "%s:%s\n", record->fields[0].value, record->fields[1].value);
    atomic_fetch_add(&records, 1);
}

static void add(const troupe_actor_t *self, troupe_member_event_kind_t kind, unsigned number)
{
    troupe_member_event_t event = {.kind = (uint32_t)kind, .member.uid = number};
    (void)snprintf(event.member.address, sizeof(event.member.address), "host:%u", number);
    trp_event_log_add(&line, self->dispatcher, &node_log, &event);
}

static void run(stage_act_fn act, uint32_t expected)
{
    static stage_t stage;
    static probe_t probe;
    written[0] = '\0';
    atomic_store(&records, 0);
    trp_log_init(&node_log, on_record, NULL, TROUPE_LOG_INFO);
    probe = (probe_t){0};
    stage_open(&stage, NULL);
    CHECK_OK(stage_do(&stage, stage_puppet(&stage, &probe, NULL), act, NULL));
    CHECK_EVENTUALLY(atomic_load(&records) == expected, STAGE_PATIENCE_MS);
    stage_close(&stage);
}

static troupe_err_t add_mixed(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    add(self, TROUPE_MEMBER_EVENT_UP, 1);
    add(self, TROUPE_MEMBER_EVENT_JOINED, 2);
    add(self, TROUPE_MEMBER_EVENT_UP, 2);
    add(self, TROUPE_MEMBER_EVENT_DOWN, 1);
    add(self, TROUPE_MEMBER_EVENT_DOWN, 2);
    add(self, TROUPE_MEMBER_EVENT_REMOVED, 1);
    return TROUPE_OK;
}

static void routine_events_share_a_line_and_warnings_keep_their_place(void)
{
    run(add_mixed, 4);
    CHECK_EQ_STR(written, "member_up:host:1,host:2\nmember_down:host:1\nmember_down:host:2\n"
                          "member_removed:host:1\n");
}

static troupe_err_t add_many(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (unsigned i = 0; i < MEMBERS_LEN; i++) {
        add(self, TROUPE_MEMBER_EVENT_UP, 1000 + i);
    }
    return TROUPE_OK;
}

static void a_hundred_members_take_four_lines_and_none_is_left_out(void)
{
    run(add_many, 4);
    for (unsigned i = 0; i < MEMBERS_LEN; i++) {
        char address[16];
        (void)snprintf(address, sizeof(address), "host:%u", 1000 + i);
        CHECK_NOT_NULL(strstr(written, address));
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(routine_events_share_a_line_and_warnings_keep_their_place),
    CHECK_CASE(a_hundred_members_take_four_lines_and_none_is_left_out),
};

CHECK_MAIN("cluster.event_log", cases)
