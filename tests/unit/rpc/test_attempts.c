/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of interceptors that say how often a call may be tried. */

#include <stdio.h>
#include <string.h>

#include "actor/scheduler/dispatcher.h"
#include "nodes.h"
#include "rpc/server/servant.h"
#include "support/check.h"

#define PATIENCE_MS 20000u

typedef enum mishap { INSTANCE_ENDS, CONNECTION_ENDS } mishap_t;

static struct {
    troupe_node_t *node;
    troupe_proxy_t *proxy;
    int method;
    calc_pair_t pair; /* The mishap, and how many attempts meet it. */
    troupe_call_options_t options;
    bool is_by_actor;
    uint32_t attempts_max; /* 0: the interceptor says nothing. */
    /* Of the last call. */
    _Atomic uint32_t served, attempts, ends, results;
    _Atomic troupe_err_t error;
} scene;

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    troupe_due_t due;
    (void)state;
    if (atomic_fetch_add(&scene.served, 1) >= request->b) {
        return troupe_call_reply(call, &(calc_sum_t){0});
    }
    if (request->a == CONNECTION_ENDS) { /* Its session has asked, on the only dispatcher. */
        const trp_ask_t *ask =
            trp_ask_table_find(&trp_core(self->dispatcher)->asks, call->caller.id);
        troupe_kill(self, trp_dispatcher_ref(self->dispatcher, ask->owner->id));
    } else {
        troupe_stop(self);
    }
    return troupe_call_defer(call, &due);
}

static troupe_err_t budget_begin(void *context, troupe_exchange_t *exchange, uint64_t *memo)
{
    (void)context;
    (void)memo;
    if (exchange->is_servant) {
        CHECK_ERR(troupe_exchange_set_attempts_max(exchange, 1), TROUPE_EBUSY);
        return TROUPE_OK;
    }
    CHECK_ERR(troupe_exchange_set_attempts_max(NULL, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_exchange_set_attempts_max(exchange, 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_exchange_set_attempts_max(exchange, TROUPE_ATTEMPTS_MAX + 1), TROUPE_EINVAL);
    return scene.attempts_max > 0 ? troupe_exchange_set_attempts_max(exchange, scene.attempts_max)
                                  : TROUPE_OK;
}

static void budget_end(void *context, const troupe_exchange_t *exchange, uint64_t memo)
{
    (void)context;
    (void)memo;
    if (!exchange->is_servant) {
        atomic_store(&scene.attempts, exchange->attempts);
        atomic_fetch_add(&scene.ends, 1);
    }
}

static const troupe_interceptor_t budget = {budget_begin, budget_end, NULL};

static troupe_err_t asker_on_result(troupe_actor_t *self, void *state,
                                    const troupe_result_t *result, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    atomic_store(&scene.error, result->error);
    atomic_fetch_add(&scene.results, 1);
    return TROUPE_OK;
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    const troupe_request_t request = calc_request(scene.proxy, scene.method, &scene.pair);
    return troupe_proxy_ask(self, &request, asker_on_result, NULL);
}

static troupe_err_t asker_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

/* ---- the scene ------------------------------------------------------------------------------- */

/* Two hosts, which outlive their instances: there is always another one to try. */
static void scene_serve(troupe_instances_t instances)
{
    static const calc_desk_methods_t methods = {.add = desk_add, .later = desk_add};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    serve.instances = instances;
    serve.interceptors = &budget;
    serve.interceptor_len = 1;
    REQUIRE_OK(troupe_serve(scene.node, &servant, &serve, &ref));
    serve.name = "other";
    REQUIRE_OK(troupe_serve(scene.node, &servant, &serve, &ref));
}

static void scene_begin(troupe_instances_t instances, bool is_by_endpoint)
{
    troupe_node_options_t node = TROUPE_NODE_OPTIONS_INIT;
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_options_t proxy = TROUPE_PROXY_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    char url[TROUPE_CLIENT_ADDRESS_SIZE + 16];
    memset(&scene, 0, sizeof(scene));
    scene.options.size = sizeof(scene.options);
    node.dispatchers = 1;
    REQUIRE_OK(troupe_node_create(&node, &scene.node));
    REQUIRE_OK(troupe_node_start(scene.node));
    scene_serve(instances);
    endpoint.listener.address = "127.0.0.1:0";
    REQUIRE_OK(troupe_endpoint_open(scene.node, &endpoint, &listener));
    REQUIRE_OK(troupe_listener_get(scene.node, listener, &info));
    (void)snprintf(url, sizeof(url), "troupe+tcp://%s", info.address);
    proxy.service = &calc_desk_service;
    proxy.address = is_by_endpoint ? url : NULL;
    proxy.timeout_ms = PATIENCE_MS;
    proxy.dispatch_timeout_ms = PATIENCE_MS;
    proxy.interceptors = &budget;
    proxy.interceptor_len = 1;
    REQUIRE_OK(troupe_proxy_open(scene.node, &proxy, &scene.proxy));
}

static void scene_end(void)
{
    troupe_proxy_close(&scene.proxy);
    node_end(&scene.node);
}

static troupe_err_t scene_ask(void)
{
    static const troupe_behavior_t asker = {
        .size = sizeof(asker), .name = "asker", .init = asker_init, .receive = asker_receive};
    troupe_ref_t ref;
    const uint32_t results = atomic_load(&scene.results);
    REQUIRE_OK(troupe_node_spawn(scene.node, &asker, NULL, &ref));
    CHECK_EVENTUALLY(atomic_load(&scene.results) == results + 1, PATIENCE_MS);
    return atomic_load(&scene.error);
}

/* A call whose first attempts fail; it ends once. */
static troupe_err_t scene_call(uint32_t attempts_max, uint32_t failures)
{
    troupe_request_t request = calc_request(scene.proxy, scene.method, &scene.pair);
    request.options = &scene.options;
    scene.attempts_max = attempts_max;
    scene.pair.b = failures;
    atomic_store(&scene.served, 0);
    troupe_err_t err = scene.is_by_actor ? scene_ask() : troupe_proxy_call(&request, NULL);
    CHECK_EQ_U64(atomic_exchange(&scene.ends, 0), 1);
    return err;
}

/* From a thread, and from an actor. `is_seen`: it is the caller who tries again. */
static void check_bounds(troupe_err_t error, bool is_seen)
{
    static const struct {
        uint32_t attempts_max, failures, served;
    } rows[] = {{0, 99, 3}, {1, 0, 1}, {1, 99, 1}, {2, 99, 2}, {TROUPE_ATTEMPTS_MAX, 3, 4}};
    for (int way = 0; way < 2; way++) {
        scene.is_by_actor = way == 1;
        scene.method = CALC_ADD;
        for (size_t i = 0; i < TRP_ARRAY_LEN(rows); i++) {
            CHECK_ERR(scene_call(rows[i].attempts_max, rows[i].failures),
                      rows[i].served > rows[i].failures ? TROUPE_OK : error);
            CHECK_EQ_U64(atomic_load(&scene.served), rows[i].served);
            CHECK_EQ_U64(atomic_load(&scene.attempts), is_seen ? rows[i].served : 1);
        }
        scene.method = CALC_LATER; /* Not idempotent: no number gets it served twice. */
        CHECK_ERR(scene_call(TROUPE_ATTEMPTS_MAX, 1), error);
        CHECK_EQ_U64(atomic_load(&scene.served), 1);
    }
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void a_node_tries_as_many_servants_as_it_is_told(void)
{
    scene_begin(TROUPE_INSTANCE_CALL, false);
    check_bounds(TROUPE_ESTOPPED, true);
    scene_end();
}

static void an_endpoint_tries_as_many_servants_as_it_is_told(void)
{
    scene_begin(TROUPE_INSTANCE_CALL, true);
    check_bounds(TROUPE_ESTOPPED, false);
    scene_end();
}

static void a_client_tries_as_many_connections_as_it_is_told(void)
{
    scene_begin(TROUPE_INSTANCE_SINGLE, true);
    scene.pair.a = CONNECTION_ENDS;
    check_bounds(TROUPE_EUNREACHABLE, true);
    scene_end();
}

static void the_next_instance_of_a_key_is_an_attempt_too(void)
{
    for (int way = 0; way < 2; way++) {
        scene_begin(TROUPE_INSTANCE_KEY, way == 1);
        scene.options.key = troupe_text_from("ann");
        CHECK_ERR(scene_call(1, 1), TROUPE_ESTOPPED);
        scene.options.key = troupe_text_from("bob");
        CHECK_OK(scene_call(TROUPE_ATTEMPTS_MAX, 1));
        scene_end();
    }
}

static void an_endpoint_passes_over_a_number_that_is_none(void)
{
    static const char *const values[] = {"", "0", "10", ":", "\xff"};
    scene_begin(TROUPE_INSTANCE_CALL, true);
    for (size_t i = 0; i < TRP_ARRAY_LEN(values); i++) {
        const troupe_header_t header = {TROUPE_TEXT("attempts_max"), troupe_text_from(values[i])};
        scene.options.headers = &header;
        scene.options.header_len = 1;
        CHECK_ERR(scene_call(0, 99), TROUPE_ESTOPPED);
        CHECK_EQ_U64(atomic_load(&scene.served), 3);
    }
    scene.options.headers = NULL;
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_node_tries_as_many_servants_as_it_is_told),
    CHECK_CASE(an_endpoint_tries_as_many_servants_as_it_is_told),
    CHECK_CASE(a_client_tries_as_many_connections_as_it_is_told),
    CHECK_CASE(the_next_instance_of_a_key_is_an_attempt_too),
    CHECK_CASE(an_endpoint_passes_over_a_number_that_is_none),
};

CHECK_MAIN("rpc.attempts", cases)
