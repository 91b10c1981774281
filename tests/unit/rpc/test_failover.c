/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of where calls go when servants come, go, refuse them, or are killed. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <stdio.h>

#include "calc.h"
#include "nodes.h"
#include "support/check.h"

#define WAIT_MS 10000
#define CALL_MS 60000u /* No test needs it: what is awaited comes much earlier. */

/* ---- servants ---------------------------------------------------------------------------------- */

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    return troupe_call_reply(call, &(calc_sum_t){request->a + request->b});
}

/* Takes nothing more until its node ends. */
static troupe_err_t desk_add_once(troupe_actor_t *self, void *state, troupe_call_t *call,
                                  const calc_pair_t *request)
{
    CHECK_OK(troupe_hold(self, CALL_MS * (uint32_t)check_slowness()));
    return desk_add(self, state, call, request);
}

static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    troupe_due_t due;
    (void)self;
    (void)state;
    (void)request;
    return troupe_call_defer(call, &due);
}

static void desk_serve(troupe_node_t *node)
{
    static const calc_desk_methods_t methods = {.add = desk_add, .later = desk_later};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    troupe_ref_t ref;
    REQUIRE_OK(troupe_serve(node, &servant, NULL, &ref));
}

/* A proxy of a client without a node, by an endpoint of that one. */
static troupe_proxy_t *endpoint_proxy(troupe_node_t *node)
{
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_proxy_t *proxy = NULL;
    troupe_ref_t listener;
    char url[128];
    endpoint.listener.address = "127.0.0.1:0";
    REQUIRE_OK(troupe_endpoint_open(node, &endpoint, &listener));
    REQUIRE_OK(troupe_listener_get(node, listener, &info));
    (void)snprintf(url, sizeof(url), "troupe+tcp://%s", info.address);
    options.service = &calc_desk_service;
    options.address = url;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    return proxy;
}

/* ---- refusals ---------------------------------------------------------------------------------- */

#define CALLS 64

static void begin_calls(troupe_proxy_t *proxy, int method, troupe_slot_t *slots[CALLS])
{
    const calc_pair_t pair = {1, 2};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    troupe_request_t request = calc_request(proxy, method, &pair);
    options.timeout_ms = CALL_MS * (uint32_t)check_slowness();
    request.options = &options;
    for (int i = 0; i < CALLS; i++) {
        REQUIRE_OK(troupe_proxy_begin(&request, &slots[i]));
    }
}

static void check_refusals(troupe_proxy_t *proxy)
{
    troupe_slot_t *slots[CALLS];
    troupe_result_t result = TROUPE_RESULT_INIT;
    begin_calls(proxy, CALC_ADD, slots);
    /* One may wait for the busy one. */
    CHECK_OK(troupe_slots_wait(slots, CALLS, CALLS - 1, CALL_MS));
    for (int i = 0; i < CALLS; i++) {
        /* What was kept for another one is what the first one was asked. */
        if (troupe_slot_is_done(slots[i]) && CHECK_OK(troupe_slot_take(&slots[i], &result))) {
            CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, 3);
        }
        troupe_slot_cancel(&slots[i]);
    }
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
}

/* One that takes a single call is nearer to the clients than one that takes all. */
static void what_one_servant_refuses_another_one_does(void)
{
    static const calc_desk_methods_t busy = {.add = desk_add_once};
    const troupe_servant_t servant = calc_desk_servant(&busy, NULL);
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_node_t *first = node_up(NULL);
    troupe_node_t *second = node_up(first);
    troupe_ref_t ref;
    serve.queue_len_max = 1;
    REQUIRE_OK(troupe_serve(first, &servant, &serve, &ref));
    desk_serve(second);
    CHECK_EVENTUALLY(services_count(first) == 2, WAIT_MS);
    check_refusals(endpoint_proxy(first));
    check_refusals(node_proxy(first));
    node_kill_servant(first, ref);
    node_end(&second);
    node_end(&first);
}

/* ---- processes that are killed ----------------------------------------------------------------- */

/* Two processes that serve, and a node here that calls them. */
typedef struct pair {
    nodes_process_t first;
    nodes_process_t second;
    troupe_node_t *node;
    troupe_proxy_t *proxy;
} pair_t;

static void pair_begin(pair_t *pair)
{
    nodes_fork(&pair->first, NULL, desk_serve);
    nodes_fork(&pair->second, pair->first.address, desk_serve);
    pair->node = node_up_at(pair->first.address);
    pair->proxy = node_proxy(pair->node);
    CHECK_EVENTUALLY(services_count(pair->node) == 2, WAIT_MS);
}

static void pair_end(pair_t *pair)
{
    troupe_proxy_close(&pair->proxy);
    node_end(&pair->node);
    nodes_kill(&pair->second);
    nodes_kill(&pair->first);
}

static void a_call_ends_when_its_process_is_killed(void)
{
    pair_t pair;
    troupe_slot_t *slots[CALLS];
    int ended = 0;
    pair_begin(&pair);
    begin_calls(pair.proxy, CALC_LATER, slots);
    nodes_kill(&pair.second);
    CHECK_OK(troupe_slots_wait(slots, CALLS, CALLS / 2, CALL_MS * (uint32_t)check_slowness() / 2));
    for (int i = 0; i < CALLS; i++) {
        if (troupe_slot_is_done(slots[i])) {
            ended++;
            CHECK_ERR(troupe_slot_take(&slots[i], NULL), TROUPE_EUNREACHABLE);
        }
        troupe_slot_cancel(&slots[i]); /* Those of the other one wait on. */
    }
    CHECK_EQ_I64(ended, CALLS / 2);
    pair_end(&pair);
}

static void no_idempotent_call_fails_when_a_process_is_killed(void)
{
    pair_t pair;
    troupe_slot_t *slots[2][CALLS]; /* Of the node, and of a client of its endpoint. */
    pair_begin(&pair);
    troupe_proxy_t *client = endpoint_proxy(pair.node);
    for (int round = 0; round < 6; round++) {
        begin_calls(pair.proxy, CALC_ADD, slots[0]);
        begin_calls(client, CALC_ADD, slots[1]);
        if (round == 2) {
            nodes_kill(&pair.second);
        }
        for (int i = 0; i < 2 * CALLS; i++) {
            CHECK_OK(troupe_slot_take(&slots[i / CALLS][i % CALLS], NULL));
        }
    }
    CHECK_EVENTUALLY(services_count(pair.node) == 1, WAIT_MS);
    troupe_proxy_close(&client);
    pair_end(&pair);
}

/* ---- callers' own instances -------------------------------------------------------------------- */

#define CALLERS 24

typedef struct teller {
    int64_t calls;
} teller_t;

static troupe_err_t teller_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    (void)self;
    (void)request;
    return troupe_call_reply(call, &(calc_sum_t){++((teller_t *)state)->calls});
}

static _Atomic uint64_t held_node;
static _Atomic uint64_t held_id; /* 0: none is held; it is set last. */

/* Lets its further calls wait until it is killed. */
static troupe_err_t teller_note(troupe_actor_t *self, void *state, troupe_call_t *call,
                                const calc_pair_t *request)
{
    (void)state;
    (void)call;
    (void)request;
    atomic_store(&held_node, troupe_self(self).node);
    atomic_store(&held_id, troupe_self(self).id);
    return troupe_hold(self, CALL_MS * (uint32_t)check_slowness());
}

static uint64_t teller_serve(troupe_node_t *node)
{
    static const calc_desk_methods_t methods = {.add = teller_add, .note = teller_note};
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t), .name = "teller", .state_size = sizeof(teller_t)};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    serve.instances = TROUPE_INSTANCE_CALLER;
    REQUIRE_OK(troupe_serve(node, &servant, &serve, &ref));
    return ref.node;
}

/* Returns the node that has answered, and how many calls the instance has had. */
static uint64_t teller_call(troupe_proxy_t *proxy, int64_t *ret_calls)
{
    const calc_pair_t pair = {0, 0};
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    REQUIRE_OK(troupe_proxy_call(&add, &result));
    uint64_t node = result.servant.node;
    *ret_calls = ((const calc_sum_t *)result.reply)->value;
    troupe_result_free(&result);
    return node;
}

static void a_caller_stays_with_its_instance_as_others_come_and_go(void)
{
    troupe_proxy_t *proxies[CALLERS];
    uint64_t homes[CALLERS];
    int64_t calls = 0;
    int moved = 0;
    troupe_node_t *first = node_up(NULL);
    troupe_node_t *second = node_up(first);
    troupe_node_t *third = node_up(first);
    (void)teller_serve(first);
    const uint64_t second_uid = teller_serve(second);
    CHECK_EVENTUALLY(services_count(first) == 2, WAIT_MS);
    for (int i = 0; i < CALLERS; i++) {
        proxies[i] = node_proxy(first);
        homes[i] = teller_call(proxies[i], &calls);
        CHECK_EQ_I64(calls, 1);
    }
    /* So does a client of an endpoint, though the next one that serves is nearer to it. */
    CHECK_EVENTUALLY(services_count(third) == 2, WAIT_MS);
    troupe_proxy_t *client = endpoint_proxy(third);
    for (int i = 1; i <= 6; i++) {
        (void)teller_call(client, &calls);
        CHECK_EQ_I64(calls, i);
        if (i == 3) {
            (void)teller_serve(third);
            CHECK_EVENTUALLY(services_count(third) == 3, WAIT_MS);
        }
    }
    troupe_proxy_close(&client);
    CHECK_EVENTUALLY(services_count(first) == 3, WAIT_MS);
    for (int i = 0; i < CALLERS; i++) {
        CHECK_EQ_U64(teller_call(proxies[i], &calls), homes[i]);
        CHECK_EQ_I64(calls, 2);
    }
    node_end(&second);
    CHECK_EVENTUALLY(services_count(first) == 2, WAIT_MS);
    for (int i = 0; i < CALLERS; i++) {
        uint64_t node = teller_call(proxies[i], &calls);
        moved += node != homes[i];
        CHECK_EQ_U64(node != homes[i], homes[i] == second_uid);
        CHECK_EQ_I64(calls, node == homes[i] ? 3 : 1);
        troupe_proxy_close(&proxies[i]);
    }
    CHECK(moved > 0 && moved < CALLERS);
    node_end(&third);
    node_end(&first);
}

/* Returns the caller's instance, which serves no further call. */
static troupe_ref_t hold_instance(troupe_proxy_t *proxy)
{
    const calc_pair_t pair = {0, 0};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    atomic_store(&held_id, 0);
    CHECK_OK(troupe_proxy_send(&note));
    CHECK_EVENTUALLY(atomic_load(&held_id) != 0, WAIT_MS);
    return (troupe_ref_t){atomic_load(&held_node), atomic_load(&held_id)};
}

/* Kills the caller's instance, for which calls wait. Its successor gets them all, and is where the first one was. */
static void check_successor(troupe_proxy_t *proxy, troupe_port_t *port)
{
    troupe_slot_t *slots[CALLS];
    int64_t sum = 0;
    const troupe_ref_t killed = hold_instance(proxy);
    begin_calls(proxy, CALC_ADD, slots);
    troupe_port_kill(port, killed);
    for (int i = 0; i < CALLS; i++) {
        troupe_result_t result = TROUPE_RESULT_INIT;
        if (CHECK_OK(troupe_slot_take(&slots[i], &result))) {
            sum += ((const calc_sum_t *)result.reply)->value;
        }
        troupe_result_free(&result);
    }
    CHECK_EQ_I64(sum, CALLS * (CALLS + 1) / 2);
    CHECK_EQ_U64(hold_instance(proxy).node, killed.node);
}

static void an_instance_that_ends_has_its_successor_where_it_was(void)
{
    troupe_node_t *nodes[3] = {node_up(NULL)};
    troupe_port_t *port = NULL;
    nodes[1] = node_up(nodes[0]);
    nodes[2] = node_up(nodes[0]);
    for (int i = 0; i < 3; i++) {
        (void)teller_serve(nodes[i]);
    }
    CHECK_EVENTUALLY(services_count(nodes[0]) == 3, WAIT_MS);
    REQUIRE_OK(troupe_port_open(nodes[0], &port));
    for (int i = 0; i < 8; i++) {
        troupe_proxy_t *proxy = i % 2 == 0 ? node_proxy(nodes[0]) : endpoint_proxy(nodes[0]);
        check_successor(proxy, port);
        troupe_proxy_close(&proxy);
    }
    troupe_port_close(&port);
    for (int i = 2; i >= 0; i--) {
        node_end(&nodes[i]);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_call_ends_when_its_process_is_killed),
    CHECK_CASE(no_idempotent_call_fails_when_a_process_is_killed),
    CHECK_CASE(what_one_servant_refuses_another_one_does),
    CHECK_CASE(a_caller_stays_with_its_instance_as_others_come_and_go),
    CHECK_CASE(an_instance_that_ends_has_its_successor_where_it_was),
};

CHECK_MAIN("rpc.failover", cases)
