/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of actors that call services by endpoints: results come to their dispatchers, exactly once. */

#include <string.h>

#include <troupe/inbox.h>

#include "actor/scheduler/dispatcher.h"
#include "booth.h"

#define PATIENCE_MS 60000u

/* ---- an actor that calls ------------------------------------------------------------------------- */

typedef struct caller_log {
    _Atomic uint64_t good;
    _Atomic uint64_t ended; /* Streams. */
    _Atomic uint64_t errors[32];
    _Atomic int64_t sum;
} caller_log_t;

typedef struct caller {
    troupe_proxy_t *proxy;
    caller_log_t *log;
    int method;
    uint32_t times;
    uint32_t timeout_ms;
    calc_pair_t pair;
} caller_t;

static troupe_err_t caller_on_result(troupe_actor_t *self, void *state,
                                     const troupe_result_t *result, void *context)
{
    const caller_t *caller = state;
    CHECK(troupe_is_inside(self));
    CHECK(context == caller->log);
    if (result->error != TROUPE_OK) {
        atomic_fetch_add(result->error == TROUPE_EEND ? &caller->log->ended
                                                      : &caller->log->errors[result->error],
                         1);
        return TROUPE_OK;
    }
    if (result->reply != NULL) {
        atomic_fetch_add(&caller->log->sum, ((const calc_sum_t *)result->reply)->value);
    }
    atomic_fetch_add(&caller->log->good, 1);
    return TROUPE_OK;
}

static troupe_err_t caller_init(troupe_actor_t *self, void *state, const void *args)
{
    caller_t *caller = state;
    memcpy(caller, args, sizeof(*caller));
    const troupe_call_options_t options = {.size = sizeof(options),
                                           .timeout_ms = caller->timeout_ms};
    const void *message = caller->method == CALC_PING ? NULL : &caller->pair;
    troupe_request_t request = calc_request(caller->proxy, caller->method, message);
    request.options = &options;
    for (uint32_t i = 0; i < caller->times; i++) {
        troupe_err_t err = request.method->flags & TROUPE_METHOD_ONEWAY
                               ? troupe_proxy_send(&request)
                               : troupe_proxy_ask(self, &request, caller_on_result, caller->log);
        if (err != TROUPE_OK) {
            atomic_fetch_add(&caller->log->errors[err], 1);
        }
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

static const troupe_behavior_t caller_behavior = {.size = sizeof(troupe_behavior_t),
                                                  .name = "caller",
                                                  .state_size = sizeof(caller_t),
                                                  .init = caller_init,
                                                  .receive = caller_receive};

/* A node of its own for the actors that call. */
typedef struct far {
    booth_t booth;
    troupe_node_t *node;
    troupe_port_t *port;
    troupe_proxy_t *proxy;
    caller_log_t log;
} far_t;

static void far_begin(far_t *far)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    memset(far, 0, sizeof(*far));
    options.dispatchers = 2;
    booth_open(&far->booth, NULL);
    REQUIRE_OK(troupe_node_create(&options, &far->node));
    REQUIRE_OK(troupe_node_start(far->node));
    REQUIRE_OK(troupe_port_open(far->node, &far->port));
    far->proxy = booth_proxy(&far->booth);
}

static void far_end(far_t *far)
{
    troupe_proxy_close(&far->proxy);
    troupe_port_close(&far->port);
    CHECK_OK(troupe_node_stop(far->node, 20000));
    troupe_node_destroy(&far->node);
    booth_close(&far->booth);
}

static troupe_ref_t far_call(far_t *far, int method, calc_pair_t pair, uint32_t times,
                             uint32_t timeout_ms)
{
    const caller_t args = {far->proxy, &far->log, method, times, timeout_ms, pair};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t caller;
    options.args = &args;
    options.args_size = sizeof(args);
    REQUIRE_OK(troupe_node_spawn(far->node, &caller_behavior, &options, &caller));
    return caller;
}

/* ---- cases --------------------------------------------------------------------------------------- */

/* Also before there is a connection: an actor doesn't wait for it, its calls do. */
static void an_actor_gets_its_results(void)
{
    far_t far;
    far_begin(&far);
    for (int i = 0; i < 4; i++) {
        (void)far_call(&far, CALC_ADD, (calc_pair_t){20, 22}, 100, PATIENCE_MS);
    }
    CHECK_EVENTUALLY(atomic_load(&far.log.good) == 400, PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&far.log.sum), 400 * 42);
    (void)far_call(&far, CALC_PING, (calc_pair_t){0, 0}, 10, PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&far.log.good) == 410, PATIENCE_MS);
    (void)far_call(&far, CALC_ADD, (calc_pair_t){2000000, 1}, 1, PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&far.log.errors[TROUPE_ERAISED]) == 1, PATIENCE_MS);
    far_end(&far);
}

static void one_way_calls_wait_for_the_connection(void)
{
    far_t far;
    far_begin(&far);
    (void)far_call(&far, CALC_NOTE, (calc_pair_t){1, 2}, 100, 0);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.notes) == 100, PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&far.log.errors[TROUPE_EUNREACHABLE]), 0);
    far_end(&far);
}

static void an_actor_reads_a_stream(void)
{
    far_t far;
    far_begin(&far);
    (void)far_call(&far, CALC_COUNT, (calc_pair_t){1, 100}, 3, PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&far.log.ended) == 3, PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&far.log.sum), 3 * 5050);
    far_end(&far);
}

static void a_deadline_ends_an_actors_call(void)
{
    far_t far;
    far_begin(&far);
    (void)far_call(&far, CALC_LATER, (calc_pair_t){1, 2}, 5, 50);
    CHECK_EVENTUALLY(atomic_load(&far.log.errors[TROUPE_ETIMEOUT]) == 5, PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later_ended) == atomic_load(&booth_counts.later),
                     PATIENCE_MS);
    far_end(&far);
}

/* Nobody is told, and the servant hears that nobody waits. */
static void an_actor_may_end_before_its_results(void)
{
    far_t far;
    far_begin(&far);
    troupe_ref_t caller = far_call(&far, CALC_LATER, (calc_pair_t){1, 2}, 20, PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later) == 20, PATIENCE_MS);
    troupe_port_kill(far.port, caller);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later_ended) == 20, PATIENCE_MS);
    /* The same in the midst of results. */
    for (int i = 0; i < 20; i++) {
        caller = far_call(&far, CALC_ADD, (calc_pair_t){1, 2}, 200, PATIENCE_MS);
        troupe_port_kill(far.port, caller);
    }
    CHECK_OK(booth_add(far.proxy, 1, 2));
    far_end(&far);
    for (size_t i = 1; i < TRP_ARRAY_LEN(far.log.errors); i++) {
        CHECK_EQ_U64(atomic_load(&far.log.errors[i]), 0);
    }
}

static void closing_the_proxy_ends_them(void)
{
    far_t far;
    far_begin(&far);
    (void)far_call(&far, CALC_LATER, (calc_pair_t){1, 2}, 7, PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later) == 7, PATIENCE_MS);
    troupe_proxy_close(&far.proxy);
    CHECK_EVENTUALLY(atomic_load(&far.log.errors[TROUPE_ESTOPPED]) == 7, PATIENCE_MS);
    far_end(&far);
}

/* The proxy lives on when its callers' node ends. */
static void a_node_may_end_with_calls_under_way(void)
{
    far_t far;
    far_begin(&far);
    (void)far_call(&far, CALC_LATER, (calc_pair_t){1, 2}, 50, PATIENCE_MS);
    (void)far_call(&far, CALC_ADD, (calc_pair_t){1, 2}, 2000, PATIENCE_MS);
    troupe_port_close(&far.port);
    CHECK_OK(troupe_node_stop(far.node, 20000));
    troupe_node_destroy(&far.node);
    CHECK_OK(booth_add(far.proxy, 1, 2));
    troupe_proxy_close(&far.proxy);
    booth_close(&far.booth);
}

static void the_proxys_bound_counts_each_call_once(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    far_t far;
    far_begin(&far);
    troupe_proxy_close(&far.proxy);
    options.service = &calc_desk_service;
    options.address = far.booth.url;
    options.calls_max = 10;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &far.proxy));
    REQUIRE_OK(troupe_proxy_wait(far.proxy, PATIENCE_MS));
    (void)far_call(&far, CALC_LATER, (calc_pair_t){1, 2}, 12, PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&booth_counts.later) == 10, PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&far.log.errors[TROUPE_EFULL]) == 2, PATIENCE_MS);
    far_end(&far);
}

static const check_case_t cases[] = {
    CHECK_CASE(an_actor_gets_its_results),
    CHECK_CASE(one_way_calls_wait_for_the_connection),
    CHECK_CASE(an_actor_reads_a_stream),
    CHECK_CASE(a_deadline_ends_an_actors_call),
    CHECK_CASE(an_actor_may_end_before_its_results),
    CHECK_CASE(closing_the_proxy_ends_them),
    CHECK_CASE(a_node_may_end_with_calls_under_way),
    CHECK_CASE(the_proxys_bound_counts_each_call_once),
};

CHECK_MAIN("rpc.far", cases)
