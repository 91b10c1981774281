/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of per-caller sessions: whose they are, and when they end. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <stdio.h>

#include "calc.h"
#include "nodes.h"
#include "support/check.h"

#define WAIT_MS 20000

static _Atomic int32_t sessions_alive;

static troupe_err_t till_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    calc_sum_t *balance = state;
    (void)self;
    balance->value += request->a;
    return troupe_call_reply(call, balance);
}

static troupe_err_t till_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    atomic_fetch_add(&sessions_alive, 1);
    return TROUPE_OK;
}

static void till_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    atomic_fetch_sub(&sessions_alive, 1);
}

/* A node that keeps a balance for each caller. */
static troupe_node_t *till_up(const char *seed, troupe_serve_options_t options)
{
    static const calc_desk_methods_t methods = {.add = till_add};
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "till",
                                               .state_size = sizeof(calc_sum_t),
                                               .init = till_init,
                                               .stop = till_stop};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_node_t *node = node_up_at(seed);
    troupe_ref_t ref;
    options.size = sizeof(options);
    options.instances = TROUPE_INSTANCE_CALLER;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
    return node;
}

static troupe_err_t greet_by_token(void *context, const troupe_guest_t *guest,
                                   troupe_text_t *ret_principal)
{
    (void)context;
    *ret_principal = troupe_guest_header(guest, "token");
    return TROUPE_OK;
}

/* Opens a new endpoint on the node, and connects to it. */
static troupe_proxy_t *client_open(troupe_node_t *node, uint32_t idle_ms)
{
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    endpoint.listener.address = "127.0.0.1:0";
    endpoint.greet = greet_by_token;
    REQUIRE_OK(troupe_endpoint_open(node, &endpoint, &listener));
    REQUIRE_OK(troupe_listener_get(node, listener, &info));

    char url[TROUPE_CLIENT_ADDRESS_SIZE + 16];
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    (void)snprintf(url, sizeof(url), "troupe+tcp://%s", info.address);
    options.service = &calc_desk_service;
    options.address = url;
    options.idle_ms = idle_ms;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    return proxy;
}

/* Returns the new balance, or the negated error. */
static int64_t pay(troupe_proxy_t *proxy, const char *user, const char *key, int64_t amount)
{
    const calc_pair_t pair = {amount, 0};
    const troupe_header_t token = {troupe_text_from("token"), troupe_text_from(user)};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    options.headers = &token;
    options.header_len = 1;
    options.key = troupe_text_from(key);
    request.options = &options;
    troupe_err_t err = troupe_proxy_call(&request, &result);
    int64_t balance = err == TROUPE_OK ? ((const calc_sum_t *)result.reply)->value : -(int64_t)err;
    troupe_result_free(&result);
    return balance;
}

/* Both nodes spawn the same actors in the same order, so their sessions have equal ids. */
static void clients_of_two_nodes_share_no_session(void)
{
    troupe_node_t *till = till_up(NULL, (troupe_serve_options_t){0});
    troupe_node_t *edges[] = {node_up(till), node_up(till)};
    troupe_proxy_t *clients[] = {client_open(edges[0], 0), client_open(edges[1], 0)};
    CHECK_EQ_I64(pay(clients[0], "", "", 500), 500);
    CHECK_EQ_I64(pay(clients[1], "", "", 1), 1);
    CHECK_EQ_I64(pay(clients[0], "", "", 0), 500);
    for (size_t i = 0; i < 2; i++) {
        troupe_proxy_close(&clients[i]);
        node_end(&edges[i]);
    }
    node_end(&till);
}

static const check_case_t cases[] = {
    CHECK_CASE(clients_of_two_nodes_share_no_session),
};

CHECK_MAIN("rpc.sessions", cases)
