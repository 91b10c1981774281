/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc_traced.h"

#include <stdio.h>
#include <string.h>

#include <troupe/gateway.h>

#include "cases/options.h"
#include "harness/contest.h"
#include "harness/node.h"
#include "load.troupe.h"
#include "rpc_caller.h"
#include "rpc_servant.h"

#define TRACED_WINDOW 1024u

typedef struct traced_side {
    bench_node_t node;
    bench_caller_t caller;
} traced_side_t;

/* Answers when a read ends as the body of an export does. */
static troupe_err_t collector_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    static const char answer[] = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    static const char end[] = "]}]}]}";
    const size_t size = sizeof(end) - 1;
    (void)state;
    return message->size >= size && memcmp((const char *)message->body + message->size - size, end, size) == 0
               ? troupe_session_send(self, answer, sizeof(answer) - 1)
               : TROUPE_OK;
}

static bool traced_open_collector(troupe_node_t *node, char *url, size_t capacity)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = collector_receive};
    troupe_listener_options_t options = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    options.address = "127.0.0.1:0";
    options.session.behavior = &behavior;
    return troupe_node_listen(node, &options, &listener) == TROUPE_OK &&
           troupe_listener_get(node, listener, &info) == TROUPE_OK &&
           snprintf(url, capacity, "http://%s", info.address) > 0;
}

static bool traced_open(const bench_context_t *context, const troupe_node_options_t *options,
                        const bench_payload_t *payload, traced_side_t *side)
{
    troupe_proxy_options_t proxy = {sizeof(proxy), .service = &load_counter_service};
    side->caller = (bench_caller_t){"process", NULL, payload, 1, TRACED_WINDOW, true};
    return bench_node_open(options, context->options->dispatchers, &side->node) &&
           bench_rpc_serve(side->node.node, BENCH_SERVANT_HERE, &proxy.servant) &&
           troupe_proxy_open(side->node.node, &proxy, &side->caller.proxy) == TROUPE_OK;
}

bool bench_rpc_traced(bench_context_t *context)
{
    char url[TROUPE_CLIENT_ADDRESS_SIZE + sizeof("http://")];
    const troupe_node_options_t options = {sizeof(options), .trace_endpoint = url, .trace_sample_one_in = 100};
    traced_side_t sides[2] = {0};
    bench_payload_t payload;
    bench_contest_t contest = {.messages = context->options->messages};
    bench_match_t match = {.row = bench_report_add(context->report, "rpc", "traced", "calls/s")};
    bool ok = match.row != NULL && bench_payload_make(0, &payload) && traced_open(context, NULL, &payload, &sides[0]) &&
              traced_open_collector(sides[0].node.node, url, sizeof(url)) &&
              traced_open(context, &options, &payload, &sides[1]);
    if (ok) {
        match.beside = bench_contest_add(&contest, bench_caller_run_twoway, &sides[0].caller);
        match.who = bench_contest_add(&contest, bench_caller_run_twoway, &sides[1].caller);
        bench_contest_match(&contest, &match);
        ok = bench_contest_run(context, &contest);
    }
    for (size_t i = 2; i-- > 0;) {
        troupe_proxy_close(&sides[i].caller.proxy);
        bench_node_close(&sides[i].node);
    }
    return ok;
}
