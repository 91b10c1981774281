/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of per-caller sessions: whose they are, and when they end. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <stdio.h>

#include "base/clock.h"
#include "calc.h"
#include "nodes.h"
#include "support/check.h"

#define WAIT_MS 20000
#define LONG_POLL 4711 /* After this amount, the session holds. */

static _Atomic int32_t sessions_alive;

static troupe_err_t till_add(troupe_actor_t *self, void *state, troupe_call_t *call, const calc_pair_t *request)
{
    calc_sum_t *balance = state;
    if (request->a == LONG_POLL) {
        CHECK_OK(troupe_hold(self, 10 * WAIT_MS));
    }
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
static troupe_node_t *till_up(troupe_serve_options_t options)
{
    static const calc_desk_methods_t methods = {.add = till_add};
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "till",
                                               .state_size = sizeof(calc_sum_t),
                                               .init = till_init,
                                               .stop = till_stop};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_node_t *node = node_up(NULL);
    troupe_ref_t ref;
    options.size = sizeof(options);
    options.instances = TROUPE_INSTANCE_CALLER;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
    return node;
}

static troupe_err_t greet_by_token(void *context, const troupe_guest_t *guest, troupe_text_t *ret_principal)
{
    (void)context;
    *ret_principal = troupe_guest_header(guest, "token");
    return TROUPE_OK;
}

/* Opens a new endpoint on the node, and connects to it. */
static troupe_proxy_t *client_open(troupe_node_t *node, uint32_t idle_ms)
{
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    char url[NODES_URL_SIZE];
    endpoint.greet = greet_by_token;
    (void)node_endpoint(node, endpoint, url);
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
    troupe_node_t *till = till_up((troupe_serve_options_t){0});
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

static void two_users_with_one_key_share_no_session(void)
{
    troupe_node_t *till = till_up((troupe_serve_options_t){0});
    troupe_proxy_t *ann = client_open(till, 0);
    troupe_proxy_t *an = client_open(till, 0);
    CHECK_EQ_I64(pay(ann, "ann", "main", 500), 500);
    CHECK_EQ_I64(pay(an, "an", "main", 1), 1);
    CHECK_EQ_I64(pay(an, "an", "nmain", 2), 2);
    troupe_proxy_close(&ann);
    ann = client_open(till, 0);
    CHECK_EQ_I64(pay(ann, "ann", "main", 0), 500); /* A named session outlives its connection. */
    troupe_proxy_close(&ann);
    troupe_proxy_close(&an);
    node_end(&till);
}

static troupe_err_t authenticate(void *context, troupe_exchange_t *exchange, uint64_t *memo)
{
    (void)context;
    *memo = 0;
    return troupe_exchange_set_header(exchange, TROUPE_HEADER_PRINCIPAL, troupe_exchange_header(exchange, "token"));
}

static void a_principal_from_an_interceptor_owns_its_session(void)
{
    const troupe_interceptor_t interceptor = {.begin = authenticate};
    troupe_node_t *till = till_up((troupe_serve_options_t){.interceptors = &interceptor, .interceptor_len = 1});
    troupe_proxy_t *proxy = node_proxy(till);
    CHECK_EQ_I64(pay(proxy, "ann", "main", 500), 500);
    CHECK_EQ_I64(pay(proxy, "bob", "main", 1), -TROUPE_EPERM);
    CHECK_EQ_I64(pay(proxy, "", "main", 1), -TROUPE_EPERM);
    CHECK_EQ_I64(pay(proxy, "ann", "main", 0), 500);
    CHECK_EQ_I64(pay(proxy, "", "", 1), 1);
    CHECK_EQ_I64(pay(proxy, "ann", "", 1), 2);
    CHECK_EQ_I64(pay(proxy, "", "", 1), 3);
    CHECK_EQ_I64(pay(proxy, "bob", "", 1), -TROUPE_EPERM);
    troupe_proxy_close(&proxy);
    node_end(&till);
}

static void a_session_ends_with_its_connection_or_its_node(void)
{
    troupe_node_t *till = till_up((troupe_serve_options_t){0});
    troupe_node_t *edge = node_up(till);
    troupe_proxy_t *staying = client_open(till, 0);
    troupe_proxy_t *leaving = client_open(edge, 0);
    troupe_proxy_t *member = node_proxy(edge);
    CHECK_EQ_I64(pay(staying, "ann", "", 1), 1);
    CHECK_EQ_I64(pay(leaving, "ann", "", 1), 1);
    CHECK_EQ_I64(pay(member, "", "", 1), 1);
    troupe_proxy_close(&leaving);
    CHECK_EVENTUALLY(atomic_load(&sessions_alive) == 2, WAIT_MS);
    troupe_proxy_close(&member);
    node_end(&edge);
    CHECK_EVENTUALLY(atomic_load(&sessions_alive) == 1, WAIT_MS);
    CHECK_EQ_I64(pay(staying, "ann", "", 1), 2);
    troupe_proxy_close(&staying);
    node_end(&till);
}

static troupe_err_t closer_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_proxy_t *proxy = *(troupe_proxy_t *const *)args;
    (void)self;
    (void)state;
    troupe_proxy_close(&proxy);
    return TROUPE_OK;
}

static troupe_err_t closer_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static void a_session_ends_when_an_actor_closes_its_proxy(void)
{
    static const troupe_behavior_t closer = {
        .size = sizeof(closer), .name = "closer", .init = closer_init, .receive = closer_receive};
    troupe_node_t *till = till_up((troupe_serve_options_t){0});
    troupe_proxy_t *proxy = node_proxy(till);
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = &proxy, .args_size = sizeof(troupe_proxy_t *)};
    troupe_ref_t ref;
    CHECK_EQ_I64(pay(proxy, "", "", 1), 1);
    REQUIRE_OK(troupe_node_spawn(till, &closer, &spawn, &ref));
    CHECK_EVENTUALLY(atomic_load(&sessions_alive) == 0, WAIT_MS);
    node_end(&till);
}

/* Returns how many of 90 keys got a session. */
static int64_t name_many_keys(troupe_proxy_t *proxy, const char *user)
{
    int64_t served = 0;
    for (int i = 0; i < 90; i++) {
        char key[16];
        (void)snprintf(key, sizeof(key), "%d", i);
        served += pay(proxy, user, key, 1) > 0;
    }
    troupe_proxy_close(&proxy);
    return served;
}

static void a_user_cannot_take_all_sessions(void)
{
    troupe_node_t *till = till_up((troupe_serve_options_t){.instances_max = 90});
    CHECK_EQ_I64(name_many_keys(client_open(till, 0), "bob"), 60);
    CHECK_EQ_I64(name_many_keys(client_open(till, 0), "bob"), 60);
    CHECK_EQ_I64(name_many_keys(client_open(till, 0), ""), 20);
    CHECK_EQ_I64(name_many_keys(node_proxy(till), ""), 30); /* A member may take the rest. */
    node_end(&till);
}

static void an_idle_proxy_keeps_its_session(void)
{
    troupe_node_t *till = till_up((troupe_serve_options_t){0});
    troupe_proxy_t *proxy = client_open(till, 1);
    const uint64_t end_ns = trp_clock_now() + 200 * TRP_NS_PER_MS;
    CHECK_EQ_I64(pay(proxy, "ann", "", 500), 500);
    CHECK_EVENTUALLY(trp_clock_now() > end_ns, WAIT_MS);
    CHECK_EQ_I64(pay(proxy, "ann", "", 0), 500);
    troupe_proxy_close(&proxy);
    node_end(&till);
}

static void the_programs_own_callers_and_trusted_clients_may_take_all_sessions(void)
{
    for (int is_client = 0; is_client < 2; is_client++) {
        troupe_node_t *till = till_up((troupe_serve_options_t){.instances_max = 90});
        troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
        troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
        troupe_proxy_t *proxy = NULL;
        char url[NODES_URL_SIZE];
        endpoint.unbounded_pacing = true;
        (void)node_endpoint(till, endpoint, url);
        options.service = &calc_desk_service;
        options.address = is_client ? url : NULL;
        options.principal = is_client ? NULL : "front";
        REQUIRE_OK(troupe_proxy_open(till, &options, &proxy));
        REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
        CHECK_EQ_I64(name_many_keys(proxy, ""), 90);
        node_end(&till);
    }
}

static void a_held_session_whose_client_has_left_does_not_fail_a_stop(void)
{
    troupe_node_t *till = till_up((troupe_serve_options_t){0});
    troupe_proxy_t *proxy = client_open(till, 0);
    CHECK_EQ_I64(pay(proxy, "", "", LONG_POLL), LONG_POLL);
    troupe_proxy_close(&proxy);
    CHECK_OK(troupe_node_stop(till, WAIT_MS));
    troupe_node_destroy(&till);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_programs_own_callers_and_trusted_clients_may_take_all_sessions),
    CHECK_CASE(a_held_session_whose_client_has_left_does_not_fail_a_stop),
    CHECK_CASE(clients_of_two_nodes_share_no_session),
    CHECK_CASE(two_users_with_one_key_share_no_session),
    CHECK_CASE(a_principal_from_an_interceptor_owns_its_session),
    CHECK_CASE(a_session_ends_with_its_connection_or_its_node),
    CHECK_CASE(a_session_ends_when_an_actor_closes_its_proxy),
    CHECK_CASE(a_user_cannot_take_all_sessions),
    CHECK_CASE(an_idle_proxy_keeps_its_session),
};

CHECK_MAIN("rpc.sessions", cases)
