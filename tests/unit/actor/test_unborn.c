/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Mail for actors whose spawn has not come yet. */

#include "actor/delivery/early_mail.h"

#include <string.h>

#include "support/runtime.h"

static stage_t stage;
static probe_t parent;
static probe_t child;
static troupe_ref_t spawned;

/* What a task on a dispatcher does before the actor is spawned there, and what it has seen. */
typedef struct unborn_test {
    void (*fn)(trp_dispatcher_t *d, trp_incoming_t in);
    uint64_t id;
    _Atomic uint64_t in_flight;
    _Atomic bool is_done;
} unborn_test_t;

static uint64_t in_flight(const trp_dispatcher_t *d)
{
    uint64_t user = 0;
    uint64_t system = 0;
    trp_early_mail_count(d, &user, &system);
    CHECK_EQ_U64(system, 0);
    return user;
}

static void unborn_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    unborn_test_t *test = NULL;
    (void)size;
    memcpy(&test, payload, sizeof(test));
    trp_slot_reserve_t *lease = &trp_core(d)->reserves[d->index];
    if (lease->len == 0) {
        CHECK_OK(trp_slot_table_reserve(&trp_core(d)->slot_table, lease));
    }
    test->id = lease->ids[lease->len - 1]; /* The next that is spawned from here. */
    test->fn(d, (trp_incoming_t){.target = test->id, .type = TROUPE_TYPE_BYTES.id});
    atomic_store(&test->in_flight, in_flight(d));
    atomic_store(&test->is_done, true);
}

static troupe_err_t spawn_same(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    (void)probe;
    (void)argument;
    options.place = TROUPE_PLACE_SAME;
    return puppet_spawn(self, &child, &options, &spawned);
}

/* Mail comes for an actor that isn't born, `len` messages of which wait; then it is born, and gets them. */
static void send_and_spawn(void (*fn)(trp_dispatcher_t *d, trp_incoming_t in), uint64_t len)
{
    parent = (probe_t){0};
    child = (probe_t){0};
    stage_open(&stage, NULL);
    troupe_ref_t who = stage_puppet_at(&stage, &parent, 0);
    unborn_test_t test = {.fn = fn};
    unborn_test_t *pointer = &test;
    REQUIRE_OK(trp_runtime_post(stage.node.runtime, 0, unborn_task, &pointer, sizeof(pointer)));
    CHECK_EVENTUALLY(atomic_load(&test.is_done), STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&test.in_flight), len);
    CHECK_EQ_U64(stage_stats(&stage).user.in_flight, len);
    CHECK_OK(stage_do(&stage, who, spawn_same, NULL));
    CHECK_EQ_U64(spawned.id, test.id);
    CHECK_EVENTUALLY(probe_count(&child, PROBE_MESSAGE) == len, STAGE_PATIENCE_MS);
}

static void send_five(trp_dispatcher_t *d, trp_incoming_t in)
{
    for (uint64_t i = 0; i < 5; i++) {
        in.data = &i;
        in.size = sizeof(i);
        trp_deliver_user(d, &in);
    }
}

static void waiting_mail_is_counted_as_in_flight_and_keeps_its_order(void)
{
    send_and_spawn(send_five, 5);
    for (uint32_t i = 0; i < 5; i++) {
        CHECK_EQ_U64(probe_at(&child, PROBE_MESSAGE, i).value, i);
    }
    stage_close(&stage);
}

#define ALONE_LEN 65536u /* Messages that may wait of one node, when none do of others. */

/* One node, whose messages name many, and then two others. */
static void send_flood(trp_dispatcher_t *d, trp_incoming_t in)
{
    trp_deliver_set_source(d, 7);
    for (uint64_t i = 0; i < ALONE_LEN + 100; i++) {
        in.sender = (troupe_ref_t){100 + i, 1};
        trp_deliver_user(d, &in);
    }
    trp_deliver_set_source(d, 0);
    CHECK_EQ_U64(in_flight(d), ALONE_LEN);
    in.sender = (troupe_ref_t){8, 1};
    trp_deliver_user(d, &in);
    in.sender = trp_dispatcher_ref(d, 1);
    trp_deliver_user(d, &in);
}

static void no_node_takes_all_the_places(void)
{
    send_and_spawn(send_flood, ALONE_LEN + 2);
    CHECK_EQ_U64(stage_stats(&stage).user.dropped[TROUPE_DROP_MAILBOX_FULL], 100);
    stage_close(&stage);
}

/* Twice as much as a mailbox takes. */
static void send_large(trp_dispatcher_t *d, trp_incoming_t in)
{
    trp_body_t *body = trp_body_new(d->runtime->depot, TRP_MAILBOX_SIZE_MAX / 2, false);
    REQUIRE_NOT_NULL(body);
    in.shared = body;
    for (uint32_t i = 0; i < 4; i++) {
        trp_deliver_user(d, &in);
    }
    trp_body_unref(body);
}

static void what_waits_of_one_node_is_bounded_in_bytes(void)
{
    send_and_spawn(send_large, 2);
    CHECK_EQ_U64(stage_stats(&stage).user.dropped[TROUPE_DROP_MAILBOX_FULL], 2);
    stage_close(&stage);
}

static const check_case_t cases[] = {
    CHECK_CASE(waiting_mail_is_counted_as_in_flight_and_keeps_its_order),
    CHECK_CASE(no_node_takes_all_the_places),
    CHECK_CASE(what_waits_of_one_node_is_bounded_in_bytes),
};

CHECK_MAIN("actor.unborn", cases)
