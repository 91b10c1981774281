/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* For tests of backplanes. An outpost is a node that is in no cluster, with a hub, one client, and
 * notes of its events and warnings. */

#ifndef TROUPE_TESTS_HUB_OUTPOST_H
#define TROUPE_TESTS_HUB_OUTPOST_H

#include <stdatomic.h>
#include <stdio.h>

#include <troupe/backplane.h>
#include <troupe/hub.h>
#include <troupe/monitor.h>
#include <troupe/node.h>

#include "support/check.h"

#define PATIENCE_MS 20000u
#define SOON(cond) CHECK_EVENTUALLY(cond, PATIENCE_MS)
#define GAP "{\"id\":\"@\",\"action\":\"@gap\"}"
#define OUTPOST_DISPATCHERS 2u

typedef struct outpost {
    troupe_hub_options_t options; /* The test's wishes, as the next. */
    const char *watchword;        /* Warnings that have it are counted apart. */
    troupe_node_t *node;
    troupe_hub_t *hub;
    troupe_hub_probe_t *client; /* Of the session "ann", in the group "red". */
    _Atomic uint64_t events[TROUPE_BACKPLANE_GAP + 1];
    _Atomic uint64_t outage_gaps;
    _Atomic uint32_t causes;
    _Atomic uint64_t warnings;
    _Atomic uint64_t watched;
    _Atomic bool is_stuck;
} outpost_t;

static inline void outpost_on_log(const troupe_log_record_t *record, void *context)
{
    outpost_t *outpost = context;
    char line[1024];
    if (record->room == TROUPE_LOG_HUB && record->level >= TROUPE_LOG_WARN) {
        (void)troupe_log_format_text(record, line, sizeof(line));
        puts(line);
        CHECK_NULL(strstr(line, "secret"));
        outpost->watched += outpost->watchword != NULL && strstr(line, outpost->watchword) != NULL;
        outpost->warnings++;
    }
}

static inline void outpost_on_event(troupe_actor_t *self, const troupe_backplane_event_t *event,
                                    void *context)
{
    outpost_t *outpost = context;
    CHECK(troupe_is_inside(self));
    outpost->causes |= event->causes;
    outpost->outage_gaps += (event->causes & TROUPE_BACKPLANE_GAP_OUTAGE) != 0;
    outpost->events[event->kind]++;
}

static inline troupe_err_t outpost_on_stick(troupe_hub_request_t *request)
{
    outpost_t *outpost = *(outpost_t **)troupe_hub_state(request->self);
    outpost->is_stuck = true;
    CHECK_EVENTUALLY(!outpost->is_stuck, 10 * PATIENCE_MS);
    return TROUPE_OK;
}

static inline troupe_err_t outpost_on_say(troupe_hub_request_t *request)
{
    const troupe_hub_broadcast_t said = {.action = "n", .data = troupe_hub_json(request->data)};
    troupe_err_t err = troupe_hub_broadcast(request->self, request->hub, &said);
    return err == TROUPE_OK
               ? err
               : troupe_hub_reject(request, troupe_err_name(err), troupe_hub_no_data());
}

static inline troupe_err_t outpost_on_connected(troupe_actor_t *self, void *context)
{
    *(outpost_t **)troupe_hub_state(self) = context;
    return TROUPE_OK;
}

static inline void outpost_start_node(outpost_t *outpost)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.dispatchers = OUTPOST_DISPATCHERS;
    options.log = outpost_on_log;
    options.log_user = outpost;
    REQUIRE_OK(troupe_node_create(&options, &outpost->node));
    REQUIRE_OK(troupe_node_start(outpost->node));
}

static inline void outpost_open(outpost_t *outpost, troupe_backplane_t *backplane)
{
    static const troupe_hub_action_t actions[] = {{.name = "stick", .run = outpost_on_stick},
                                                  {.name = "say", .run = outpost_on_say}};
    static const troupe_hub_handler_t handler = {.name = "t", .actions = actions, .action_len = 2};
    static const troupe_text_t red = TROUPE_TEXT("red");
    static const troupe_hub_session_t ann = {TROUPE_TEXT("ann"), TROUPE_TEXT("Ann"), &red, 1};
    troupe_hub_options_t *options = &outpost->options;
    options->size = sizeof(*options);
    options->handlers = &handler;
    options->handler_len = 1;
    options->hooks.connected = outpost_on_connected;
    options->context = outpost;
    options->state_size = sizeof(outpost);
    options->backplane = backplane;
    backplane->policy.on_event = outpost_on_event;
    backplane->policy.context = outpost;
    outpost_start_node(outpost);
    REQUIRE_OK(troupe_hub_open(outpost->node, options, &outpost->hub));
    if (!options->is_send_only) {
        REQUIRE_OK(troupe_hub_probe_open(outpost->hub, &ann, &outpost->client));
    }
}

/* Each look checks the account. */
static inline troupe_backplane_info_t outpost_info(const outpost_t *outpost)
{
    troupe_backplane_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_backplane_get(outpost->hub, &info));
    uint64_t sum = info.delivered + info.queued + info.delivering;
    for (size_t i = 0; i < TROUPE_BACKPLANE_DROP_LEN; i++) {
        sum += info.dropped[i];
    }
    CHECK_EQ_U64(sum, info.received);
    CHECK_LE_U64(info.queued, 256);
    CHECK_LE_U64(info.delivering, 16);
    return info;
}

static inline bool outpost_is_idle(const outpost_t *outpost)
{
    const troupe_backplane_info_t info = outpost_info(outpost);
    return info.queued + info.delivering == 0;
}

static inline void outpost_close(outpost_t *outpost)
{
    troupe_hub_probe_close(&outpost->client);
    CHECK_OK(troupe_node_stop(outpost->node, PATIENCE_MS));
    CHECK(outpost_is_idle(outpost));
    CHECK_FALSE(outpost_info(outpost).is_connected);
    troupe_node_destroy(&outpost->node);
}

/* The client's dispatcher does nothing more until `is_stuck` is cleared. */
static inline void outpost_stick(outpost_t *outpost)
{
    CHECK_OK(troupe_hub_probe_send(outpost->client, "{\"id\":\"1\",\"action\":\"t:stick\"}"));
    SOON(outpost->is_stuck);
}

/* Broadcasts that to all, with the action "n". */
static inline troupe_err_t outpost_post(const outpost_t *outpost, const char *json)
{
    const troupe_hub_broadcast_t said = {.action = "n",
                                         .data = troupe_hub_json(troupe_text_from(json))};
    return troupe_hub_post(outpost->hub, &said, PATIENCE_MS);
}

/* The next broadcast that the client gets. */
static inline troupe_hub_heard_t outpost_next(const outpost_t *outpost)
{
    troupe_hub_heard_t heard = {"", "", "", ""};
    while (CHECK_OK(troupe_hub_probe_next(outpost->client, PATIENCE_MS, &heard)) &&
           heard.action[0] == '\0') {
    }
    return heard;
}

/* The data of the next that is not the hub's own. */
static inline const char *outpost_next_data(const outpost_t *outpost)
{
    troupe_hub_heard_t heard = outpost_next(outpost);
    while (heard.action[0] == '@') {
        heard = outpost_next(outpost);
    }
    return heard.data;
}

/* A JSON string of that size, to be freed. */
static inline char *json_of_size(size_t size)
{
    char *json = calloc(1, size + 1);
    if (json == NULL) {
        abort();
    }
    memset(json, 'x', size);
    json[0] = json[size - 1] = '"';
    return json;
}

#endif
