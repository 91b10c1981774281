/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of calls when things go wrong: every call ends in exactly one result, whatever becomes of servants and nodes;
 * bounds are answered at once; races of deadlines, cancelling and answers; misuse. */

#include <troupe/troupe.h>

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>

#include "calc.h"
#include "nodes.h"
#include "support/check.h"

static _Atomic bool desk_is_held; /* `later` blocks its dispatcher while it is set. */

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    const calc_sum_t sum = {request->a + request->b};
    (void)self;
    (void)state;
    return troupe_call_reply(call, &sum);
}

static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    const calc_sum_t sum = {request->a};
    (void)self;
    (void)state;
    while (atomic_load(&desk_is_held)) {
        check_rest();
    }
    return troupe_call_reply(call, &sum);
}

static const calc_desk_methods_t desk_methods = {.add = desk_add, .later = desk_later};

static troupe_ref_t node_serve(troupe_node_t *node, uint32_t queue_len_max)
{
    const troupe_servant_t servant = calc_desk_servant(&desk_methods, NULL);
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    options.queue_len_max = queue_len_max;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
    return ref;
}

static troupe_proxy_t *desk_proxy(troupe_node_t *node, uint32_t calls_max)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    options.calls_max = calls_max;
    options.timeout_ms = 2000;
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    return proxy;
}

/* ---- servants that come and go ----------------------------------------------------------------- */

typedef struct load {
    troupe_proxy_t *proxy;
    _Atomic bool must_end;
    _Atomic uint64_t begun;
    _Atomic uint64_t results; /* Whatever they were. */
    _Atomic uint64_t good;
} load_t;

static void load_count(void *context, const troupe_result_t *result)
{
    load_t *load = context;
    if (result->error == TROUPE_OK) {
        CHECK_EQ_I64(((const calc_sum_t *)result->reply)->value, 3);
        atomic_fetch_add(&load->good, 1);
    }
    atomic_fetch_add(&load->results, 1);
}

static void *load_main(void *argument)
{
    load_t *load = argument;
    const calc_pair_t pair = {1, 2};
    const troupe_request_t request = calc_request(load->proxy, CALC_ADD, &pair);
    while (!atomic_load(&load->must_end)) {
        troupe_slot_t *slot = NULL;
        if (troupe_proxy_begin(&request, &slot) == TROUPE_OK) {
            atomic_fetch_add(&load->begun, 1);
            troupe_slot_then(&slot, load_count, load);
        }
        if (atomic_load(&load->begun) - atomic_load(&load->results) > 1000) {
            check_rest();
        }
    }
    return NULL;
}

static void every_call_has_one_result_while_servers_die(void)
{
    load_t load = {0};
    pthread_t threads[2];
    troupe_node_t *client = node_up(NULL);
    load.proxy = desk_proxy(client, 0);
    for (int i = 0; i < 2; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, load_main, &load) == 0);
    }
    for (int round = 0; round < 3; round++) {
        uint64_t good = atomic_load(&load.good);
        troupe_node_t *server = node_up(client);
        (void)node_serve(server, 0);
        CHECK_EVENTUALLY(atomic_load(&load.good) > good + 1000, 20000);
        (void)!troupe_node_stop(server, 0); /* In the middle of it all. */
        troupe_node_destroy(&server);
    }
    atomic_store(&load.must_end, true);
    for (int i = 0; i < 2; i++) {
        CHECK(pthread_join(threads[i], NULL) == 0);
    }
    CHECK_EVENTUALLY(atomic_load(&load.results) == atomic_load(&load.begun), 20000);
    check_rest();
    CHECK_EQ_U64(atomic_load(&load.results), atomic_load(&load.begun));
    troupe_proxy_close(&load.proxy);
    CHECK_OK(troupe_node_stop(client, 20000));
    troupe_node_destroy(&client);
}

static void what_waits_ends_with_the_node(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.dispatchers = 1;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    atomic_store(&desk_is_held, true);
    (void)node_serve(node, 0);
    troupe_proxy_t *proxy = desk_proxy(node, 0);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t request = calc_request(proxy, CALC_LATER, &pair);
    troupe_slot_t *slots[2];
    REQUIRE_OK(troupe_proxy_begin(&request, &slots[0]));
    REQUIRE_OK(troupe_proxy_begin(&request, &slots[1]));
    troupe_proxy_close(&proxy);
    CHECK_ERR(troupe_slot_take(&slots[0], NULL), TROUPE_ESTOPPED);
    atomic_store(&desk_is_held, false);
    CHECK_OK(troupe_node_stop(node, 5000));
    CHECK_ERR(troupe_slot_take(&slots[1], NULL), TROUPE_ESTOPPED);
    troupe_node_destroy(&node);
}

/* ---- bounds ------------------------------------------------------------------------------------ */

static void overload_is_answered_at_once(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.dispatchers = 1;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    atomic_store(&desk_is_held, true);
    (void)node_serve(node, 4);
    troupe_proxy_t *proxy = desk_proxy(node, 0);
    troupe_proxy_t *narrow = desk_proxy(node, 2);
    const calc_pair_t pair = {7, 0};
    const troupe_request_t request = calc_request(proxy, CALC_LATER, &pair);
    troupe_slot_t *slots[20];
    for (size_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        REQUIRE_OK(troupe_proxy_begin(&request, &slots[i]));
    }
    troupe_slot_t *few[3] = {NULL, NULL, NULL};
    const troupe_request_t own = calc_request(narrow, CALC_LATER, &pair);
    CHECK_OK(troupe_proxy_begin(&own, &few[0]));
    CHECK_OK(troupe_proxy_begin(&own, &few[1]));
    CHECK_ERR(troupe_proxy_begin(&own, &few[2]), TROUPE_EFULL);
    atomic_store(&desk_is_held, false);
    size_t full = 0;
    for (size_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        troupe_err_t err = troupe_slot_take(&slots[i], NULL);
        CHECK(err == TROUPE_OK || err == TROUPE_EFULL);
        full += err == TROUPE_EFULL;
    }
    CHECK_GE_U64(full, 10);
    troupe_slot_cancel(&few[0]);
    troupe_slot_cancel(&few[1]);
    troupe_proxy_close(&narrow);
    troupe_proxy_close(&proxy);
    CHECK_OK(troupe_node_stop(node, 5000));
    troupe_node_destroy(&node);
}

/* ---- races ------------------------------------------------------------------------------------- */

/* Answers, deadlines and cancelling meet at the same moments. */
static void *race_main(void *argument)
{
    troupe_proxy_t *proxy = argument;
    const calc_pair_t pair = {1, 2};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    options.timeout_ms = 1;
    troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    for (int i = 0; i < 3000; i++) {
        troupe_slot_t *slot = NULL;
        request.options = i % 2 == 0 ? &options : NULL;
        troupe_err_t err = troupe_proxy_begin(&request, &slot);
        if (err != TROUPE_OK) {
            CHECK_ERR(err, TROUPE_EFULL);
            continue;
        }
        if (i % 3 == 0) {
            troupe_slot_cancel(&slot);
        } else {
            err = troupe_slot_take(&slot, NULL);
            CHECK(err == TROUPE_OK || err == TROUPE_ETIMEOUT);
        }
    }
    return NULL;
}

static void answers_deadlines_and_cancelling_may_meet(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    pthread_t threads[3];
    options.dispatchers = 2;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    (void)node_serve(node, 0);
    troupe_proxy_t *proxy = desk_proxy(node, 0);
    for (int i = 0; i < 3; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, race_main, proxy) == 0);
    }
    for (int i = 0; i < 3; i++) {
        CHECK(pthread_join(threads[i], NULL) == 0);
    }
    troupe_proxy_close(&proxy);
    CHECK_OK(troupe_node_stop(node, 5000));
    troupe_node_destroy(&node);
}

/* ---- misuse ------------------------------------------------------------------------------------ */

static void misuse_is_refused(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    troupe_proxy_options_t proxy_options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    CHECK_ERR(troupe_proxy_open(node, &proxy_options, &proxy), TROUPE_EINVAL);
    proxy_options.service = &calc_desk_service;
    CHECK_ERR(troupe_proxy_open(NULL, &proxy_options, &proxy), TROUPE_EINVAL);
    proxy_options.address = "/user/nobody";
    CHECK_ERR(troupe_proxy_open(node, &proxy_options, &proxy), TROUPE_ENOENT);
    troupe_ref_t servant = node_serve(node, 0);
    proxy_options.address = "/user/calc.desk";
    REQUIRE_OK(troupe_proxy_open(node, &proxy_options, &proxy));
    const calc_pair_t pair = {1, 2};
    troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    CHECK_OK(troupe_proxy_call(&request, NULL));
    request.message = NULL;
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_EINVAL);
    request.method = NULL;
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_proxy_call(NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_slot_take(NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_slots_wait(NULL, 1, 0, 0), TROUPE_EINVAL);
    troupe_slot_cancel(NULL);
    troupe_result_free(NULL);
    /* An actor that serves nothing, and one that is gone. */
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(node, &port));
    troupe_port_kill(port, servant);
    troupe_port_close(&port);
    request = calc_request(proxy, CALC_ADD, &pair);
    CHECK_EVENTUALLY(troupe_proxy_call(&request, NULL) == TROUPE_ENOACTOR, 10000);
    troupe_proxy_close(&proxy);
    troupe_proxy_close(&proxy);
    troupe_proxy_close(NULL);
    CHECK_OK(troupe_node_stop(node, 5000));
    troupe_node_destroy(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(every_call_has_one_result_while_servers_die),
    CHECK_CASE(what_waits_ends_with_the_node),
    CHECK_CASE(overload_is_answered_at_once),
    CHECK_CASE(answers_deadlines_and_cancelling_may_meet),
    CHECK_CASE(misuse_is_refused),
};

CHECK_MAIN("rpc.faults", cases)
