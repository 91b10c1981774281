/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node with one client of a hub, whose replies and events are turned into lines of text.
 * Thread rule: the thread that runs the case, but for the callback. */

#ifndef TROUPE_TESTS_HUB_CALLER_H
#define TROUPE_TESTS_HUB_CALLER_H

#include <stdatomic.h>

#include <troupe/hub.h>
#include <troupe/node.h>

#include "base/memory.h"
#include "base/text.h"
#include "support/runtime.h"

#define JSON(text) troupe_hub_json(troupe_text_from(text))
#define BEGIN(...) caller_begin(&(troupe_hub_call_t){__VA_ARGS__})
#define CALL(...) caller_await(BEGIN(__VA_ARGS__))
#define OF(name) .kind = TROUPE_HUB_CALL_##name
#define CHECK_STATE(name)                                                                          \
    CHECK_EVENTUALLY(caller_info().state == TROUPE_HUB_CLIENT_##name, STAGE_PATIENCE_MS)

typedef struct promise {
    _Atomic bool is_kept;
    char line[512];
    troupe_problem_t problem;
} promise_t;

static troupe_node_t *node;
static troupe_hub_client_t *client;
static troupe_hub_client_options_t options;
static char url[160];
static int64_t memory_before;

static inline void caller_prepare(void)
{
    troupe_node_options_t node_options = {
        .size = sizeof(node_options), .dispatchers = 2, .offload_threads = 1};
    memory_before = trp_memory_live();
    REQUIRE_OK(troupe_node_create(&node_options, &node));
    REQUIRE_OK(troupe_node_start(node));
    options = (troupe_hub_client_options_t)TROUPE_HUB_CLIENT_OPTIONS_INIT;
    options.url = url;
    options.backoff_max_ms = 5;
}

static inline void caller_open(void)
{
    troupe_hub_client_close(&client);
    REQUIRE_OK(troupe_hub_client_open(node, &options, &client));
}

static inline void caller_finish(void)
{
    troupe_hub_client_close(&client);
    (void)!troupe_node_stop(node, STAGE_PATIENCE_MS);
    troupe_node_destroy(&node);
    CHECK_EQ_I64(trp_memory_live(), memory_before);
}

static inline troupe_hub_client_info_t caller_info(void)
{
    troupe_hub_client_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_hub_client_get(client, &info));
    return info;
}

/* So that the cases need no backslashes. */
static inline char *requote(char *text, char from, char to)
{
    for (char *at = strchr(text, from); at != NULL; at = strchr(at, from)) {
        *at = to;
    }
    return text;
}

static inline const char *short_name(troupe_err_t err)
{
    return troupe_err_name(err) + strlen("TROUPE_");
}

/* The hub's code and data; else "ETIMEOUT waiting unsent". */
static inline void caller_on_reply(void *context, const troupe_hub_reply_t *reply)
{
    promise_t *promise = context;
    if (reply->error == TROUPE_OK || reply->error == TROUPE_ERAISED) {
        trp_text_format(promise->line, sizeof(promise->line), "%s%s", reply->code,
                        reply->data.data);
    } else {
        trp_text_format(promise->line, sizeof(promise->line), "%s %s%s", short_name(reply->error),
                        reply->phase == TROUPE_HUB_PHASE_WAIT ? "waiting " : "",
                        reply->was_sent ? "sent" : "unsent");
    }
    promise->problem = reply->problem;
    CHECK_FALSE(atomic_exchange(&promise->is_kept, true));
}

static inline promise_t *caller_begin(const troupe_hub_call_t *call)
{
    static promise_t promises[64];
    static size_t len;
    promise_t *promise = &promises[len++ % TRP_ARRAY_LEN(promises)];
    atomic_store(&promise->is_kept, false);
    troupe_err_t err = troupe_hub_client_begin(client, call, caller_on_reply, promise);
    if (err != TROUPE_OK) {
        (void)trp_text_copy(promise->line, sizeof(promise->line), short_name(err));
        atomic_store(&promise->is_kept, true);
    }
    return promise;
}

static inline const char *caller_await(promise_t *promise)
{
    return CHECK_WAIT(atomic_load(&promise->is_kept), STAGE_PATIENCE_MS)
               ? requote(promise->line, '"', '\'')
               : "no reply";
}

static inline void event_print(const troupe_hub_event_t *event, char *out, size_t capacity)
{
    static const char *const states[] = {"idle",         "connecting",   "connected",
                                         "reconnecting", "disconnected", "disposed"};
    if (event->kind == TROUPE_HUB_EVENT_BROADCAST) {
        trp_text_format(out, capacity, "%s %s%s", event->action, event->data.data,
                        event->is_replay ? " again" : "");
    } else if (event->kind == TROUPE_HUB_EVENT_STATE) {
        trp_text_format(out, capacity, "=%s %s", states[event->state], short_name(event->reason));
    } else if (event->kind == TROUPE_HUB_EVENT_LEFT) {
        trp_text_format(out, capacity, "left %s %s", event->group, event->text);
    } else {
        trp_text_format(out, capacity, "%s(%s) %" PRIu64,
                        event->kind == TROUPE_HUB_EVENT_GAP ? "gap" : "overflow", event->group,
                        event->missed);
    }
}

static inline const char *caller_event(void)
{
    static char line[512];
    troupe_hub_event_t *event = NULL;
    troupe_err_t err = troupe_hub_client_next(client, STAGE_PATIENCE_MS, &event);
    if (err != TROUPE_OK) {
        return short_name(err);
    }
    event_print(event, line, sizeof(line));
    troupe_hub_event_free(&event);
    return requote(line, '"', '\'');
}

/* The next event that is no change of state. */
static inline const char *caller_news(void)
{
    const char *line = caller_event();
    while (line[0] == '=') {
        line = caller_event();
    }
    return line;
}

#endif
