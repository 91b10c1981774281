/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of the order of calls: what one thread, or one actor, calls by one proxy reaches a servant in the order of the calls,
 * whichever way it goes, and whether or not anybody waits for it. */

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "base/attr.h"
#include "nodes.h"
#include "support/check.h"

#define PATIENCE_MS 20000
#define ROUNDS 3000
#define SLOTS 8 /* Calls between two that are waited for, of each kind. */

/* ---- the servant ------------------------------------------------------------------------------- */

static _Atomic int64_t served; /* Calls; each says how many came before it. */
static _Atomic uint32_t misplaced;

static void desk_take(int64_t number)
{
    atomic_fetch_add(&misplaced, atomic_fetch_add(&served, 1) != number);
}

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    desk_take(request->a);
    return troupe_call_reply(call, &(calc_sum_t){request->a});
}

static troupe_err_t desk_note(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_pair_t *request)
{
    (void)self;
    (void)state;
    (void)call;
    desk_take(request->a);
    return TROUPE_OK;
}

static void serve(troupe_node_t *node)
{
    static const calc_desk_methods_t methods = {.add = desk_add, .note = desk_note};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    troupe_ref_t ref;
    REQUIRE_OK(troupe_serve(node, &servant, NULL, &ref));
    atomic_store(&served, 0);
    atomic_store(&misplaced, 0);
}

/* ---- callers ----------------------------------------------------------------------------------- */

/* One-way calls, calls whose answers are taken later, and one that is waited for: then all before it were served. */
static void call_in_turns(troupe_proxy_t *proxy)
{
    calc_pair_t pair = {0, 0};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    REQUIRE_OK(troupe_proxy_wait(proxy, PATIENCE_MS));
    for (uint32_t round = 0; round < ROUNDS; round++) {
        troupe_slot_t *slots[SLOTS];
        for (uint32_t i = 0; i < SLOTS; i++, pair.a++) {
            REQUIRE_OK(troupe_proxy_send(&note));
            pair.a++;
            REQUIRE_OK(troupe_proxy_begin(&add, &slots[i]));
        }
        CHECK_OK(troupe_proxy_call(&add, NULL));
        pair.a++;
        CHECK_EQ_I64(atomic_load(&served), pair.a);
        for (uint32_t i = 0; i < SLOTS; i++) {
            CHECK_OK(troupe_slot_take(&slots[i], NULL));
        }
    }
    CHECK_EQ_U64(atomic_load(&misplaced), 0);
}

static void calls_of_a_thread_keep_their_order_in_a_node(void)
{
    troupe_node_t *node = node_up(NULL);
    serve(node);
    troupe_proxy_t *proxy = node_proxy(node);
    call_in_turns(proxy);
    troupe_proxy_close(&proxy);
    node_end(&node);
}

static void calls_of_a_thread_keep_their_order_between_nodes(void)
{
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    serve(server);
    troupe_proxy_t *proxy = node_proxy(client);
    call_in_turns(proxy);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&server);
}

static void *notes_main(void *context)
{
    const calc_pair_t pair = {0, 0};
    const troupe_request_t note = calc_request(context, CALC_NOTE, &pair);
    for (uint32_t i = 0; i < ROUNDS; i++) {
        CHECK_OK(troupe_proxy_send(&note));
    }
    return NULL;
}

/* What other threads have sent before comes first, too: they share a connection. */
static void call_after_others(troupe_proxy_t *proxy)
{
    pthread_t threads[4];
    const calc_pair_t pair = {0, 0};
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    atomic_store(&served, 0);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(threads); i++) {
        REQUIRE(pthread_create(&threads[i], NULL, notes_main, proxy) == 0);
    }
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(threads); i++) {
        CHECK_EQ_I64(pthread_join(threads[i], NULL), 0);
    }
    CHECK_OK(troupe_proxy_call(&add, NULL));
    CHECK_EQ_I64(atomic_load(&served), ROUNDS * TRP_ARRAY_LEN(threads) + 1);
}

static void calls_by_an_endpoint_keep_their_order(void)
{
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_proxy_t *proxy = NULL;
    troupe_ref_t listener;
    char address[TROUPE_CLIENT_ADDRESS_SIZE + 16];
    troupe_node_t *node = node_up(NULL);
    serve(node);
    endpoint.listener.address = "127.0.0.1:0";
    REQUIRE_OK(troupe_endpoint_open(node, &endpoint, &listener));
    REQUIRE_OK(troupe_listener_get(node, listener, &info));
    (void)snprintf(address, sizeof(address), "troupe+tcp://%s", info.address);
    options.service = &calc_desk_service;
    options.address = address;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    call_in_turns(proxy);
    call_after_others(proxy);
    troupe_proxy_close(&proxy);
    node_end(&node);
}

/* ---- an actor ---------------------------------------------------------------------------------- */

static _Atomic uint32_t answered;

static troupe_err_t caller_on_result(troupe_actor_t *self, void *state,
                                     const troupe_result_t *result, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    CHECK_OK(result->error);
    atomic_fetch_add(&answered, 1);
    return TROUPE_OK;
}

static troupe_err_t caller_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_proxy_t *proxy = NULL;
    calc_pair_t pair = {0, 0};
    (void)state;
    memcpy(&proxy, args, sizeof(proxy));
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    for (uint32_t i = 0; i < ROUNDS / 2; i++, pair.a++) {
        CHECK_OK(troupe_proxy_send(&note));
        pair.a++;
        CHECK_OK(troupe_proxy_ask(self, &add, caller_on_result, NULL));
    }
    return TROUPE_OK;
}

static troupe_err_t caller_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static void calls_of_an_actor_keep_their_order(void)
{
    static const troupe_behavior_t behavior = {.size = sizeof(troupe_behavior_t),
                                               .name = "caller",
                                               .init = caller_init,
                                               .receive = caller_receive};
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t caller;
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    serve(server);
    atomic_store(&answered, 0);
    troupe_proxy_t *proxy = node_proxy(client);
    REQUIRE_OK(troupe_proxy_wait(proxy, PATIENCE_MS));
    spawn.args = &proxy;
    spawn.args_size = sizeof(proxy);
    REQUIRE_OK(troupe_node_spawn(client, &behavior, &spawn, &caller));
    CHECK_EVENTUALLY(atomic_load(&answered) == ROUNDS / 2, PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&misplaced), 0);
    troupe_proxy_close(&proxy);
    node_end(&client);
    node_end(&server);
}

static const check_case_t cases[] = {
    CHECK_CASE(calls_of_a_thread_keep_their_order_in_a_node),
    CHECK_CASE(calls_of_a_thread_keep_their_order_between_nodes),
    CHECK_CASE(calls_by_an_endpoint_keep_their_order),
    CHECK_CASE(calls_of_an_actor_keep_their_order),
};

CHECK_MAIN("rpc.order", cases)
