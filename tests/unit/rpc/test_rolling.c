/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of nodes that stop or leave while others call their services: callers notice nothing. */

#include <troupe/troupe.h>

#include <pthread.h>
#include <stdatomic.h>

#include "calc.h"
#include "nodes.h"
#include "support/check.h"

#define WAIT_MS 20000
#define THREADS 8
#define ACTORS 4
#define TURNS 4

/* ---- servants ---------------------------------------------------------------------------------- */

static _Atomic uint64_t begun;

static troupe_err_t desk_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    (void)call;
    atomic_fetch_add(&begun, 1);
    return TROUPE_OK;
}

/* Is answered by the timer, `a` milliseconds later. */
static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    atomic_fetch_add(&begun, 1);
    (void)!troupe_timer_once(self, 1, (uint32_t)request->a, TROUPE_TYPE_TEXT, "", 0);
    return troupe_call_defer(call, state);
}

/* A stream of `a` numbers, one each 20 ms. */
static troupe_err_t desk_count(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    troupe_due_t *dues = state;
    dues[1].id = (uint64_t)request->a;
    (void)!troupe_timer_every(self, 2, 20, TROUPE_TYPE_TEXT, "+", 1);
    return troupe_call_defer(call, &dues[0]);
}

static troupe_err_t desk_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    troupe_due_t *dues = state;
    troupe_call_t *call = troupe_call_due(self, dues[0]);
    if (call == NULL) {
        return TROUPE_OK;
    }
    troupe_err_t err = troupe_call_reply(call, &(calc_sum_t){(int64_t)dues[1].id});
    if (message->size == 0 || err != TROUPE_OK || --dues[1].id > 0) {
        return err;
    }
    (void)troupe_timer_cancel(self, 2);
    return troupe_call_end(call);
}

static void desk_serve(troupe_node_t *node)
{
    static const calc_desk_methods_t methods = {
        .ping = desk_ping, .later = desk_later, .count = desk_count};
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "desk",
                                               .state_size = 2 * sizeof(troupe_due_t),
                                               .receive = desk_receive};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_ref_t ref;
    REQUIRE_OK(troupe_serve(node, &servant, NULL, &ref));
}

/* ---- callers ----------------------------------------------------------------------------------- */

static _Atomic bool is_over;
static _Atomic uint64_t answered;
static _Atomic uint32_t ended; /* Actors that call no more. */

static void check_result(const troupe_result_t *result)
{
    if (result->error == TROUPE_OK) {
        atomic_fetch_add(&answered, 1);
    } else {
        CHECK_FAIL("%s: %s", troupe_err_name(result->error), result->text);
    }
}

/* No method of these is idempotent. */
static void *thread_call(void *proxy)
{
    const troupe_request_t ping = calc_request(proxy, CALC_PING, NULL);
    while (!atomic_load(&is_over)) {
        troupe_result_t result = TROUPE_RESULT_INIT;
        (void)!troupe_proxy_call(&ping, &result);
        check_result(&result);
        troupe_result_free(&result);
    }
    return NULL;
}

static troupe_err_t actor_call(troupe_actor_t *self, troupe_proxy_t *proxy);

static troupe_err_t actor_on_result(troupe_actor_t *self, void *state,
                                    const troupe_result_t *result, void *context)
{
    (void)state;
    check_result(result);
    return actor_call(self, context);
}

static troupe_err_t actor_call(troupe_actor_t *self, troupe_proxy_t *proxy)
{
    if (atomic_load(&is_over)) {
        atomic_fetch_add(&ended, 1);
        return TROUPE_OK;
    }
    const troupe_request_t ping = calc_request(proxy, CALC_PING, NULL);
    return troupe_proxy_ask(self, &ping, actor_on_result, proxy);
}

static troupe_err_t actor_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    return actor_call(self, *(troupe_proxy_t *const *)args);
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static void spawn_actors(troupe_node_t *node, troupe_proxy_t *proxy)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "caller", .init = actor_init, .receive = actor_receive};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    options.args = &proxy;
    options.args_size = sizeof(proxy);
    for (int i = 0; i < ACTORS; i++) {
        REQUIRE_OK(troupe_node_spawn(node, &behavior, &options, &ref));
    }
}

/* ---- rolling ----------------------------------------------------------------------------------- */

static void node_leave_and_end(troupe_node_t **node)
{
    CHECK_OK(troupe_node_leave(*node));
    CHECK_EVENTUALLY(troupe_node_state(*node) == TROUPE_NODE_LEFT, WAIT_MS);
    node_end(node);
}

/* Stops the older one of two that serve, and starts a new one, again and again. */
static void roll(troupe_node_t *caller, troupe_node_t *servers[2],
                 void (*end)(troupe_node_t **node))
{
    for (int i = 0; i < TURNS; i++) {
        uint64_t before = atomic_load(&answered);
        CHECK_EVENTUALLY(services_count(caller) == 2, WAIT_MS);
        end(&servers[0]);
        CHECK_EVENTUALLY(atomic_load(&answered) > before + 100, WAIT_MS);
        servers[0] = servers[1];
        servers[1] = node_up(caller);
        desk_serve(servers[1]);
    }
}

static void a_rolling_restart_shows_callers_nothing(void)
{
    pthread_t threads[THREADS];
    troupe_node_t *caller = node_up(NULL);
    troupe_node_t *servers[2] = {node_up(caller), node_up(caller)};
    troupe_proxy_t *proxy = node_proxy(caller);
    desk_serve(servers[0]);
    desk_serve(servers[1]);
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    for (int i = 0; i < THREADS; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, thread_call, proxy) == 0);
    }
    spawn_actors(caller, proxy);
    roll(caller, servers, node_end);
    roll(caller, servers, node_leave_and_end);
    atomic_store(&is_over, true);
    for (int i = 0; i < THREADS; i++) {
        (void)pthread_join(threads[i], NULL);
    }
    CHECK_EVENTUALLY(atomic_load(&ended) == ACTORS, WAIT_MS);
    CHECK_EQ_U64(atomic_load(&begun), atomic_load(&answered)); /* None was made twice. */
    troupe_proxy_close(&proxy);
    node_end(&servers[0]);
    node_end(&servers[1]);
    node_end(&caller);
}

/* ---- what has begun ---------------------------------------------------------------------------- */

static void check_call_is_answered(void (*end)(troupe_node_t **node))
{
    const calc_pair_t pair = {2000, 0};
    troupe_node_t *caller = node_up(NULL);
    troupe_node_t *server = node_up(caller);
    troupe_proxy_t *proxy = node_proxy(caller);
    const troupe_request_t later = calc_request(proxy, CALC_LATER, &pair);
    troupe_slot_t *slot = NULL;
    desk_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    atomic_store(&begun, 0);
    REQUIRE_OK(troupe_proxy_begin(&later, &slot));
    CHECK_EVENTUALLY(atomic_load(&begun) == 1, WAIT_MS);
    end(&server);
    CHECK_OK(troupe_slot_take(&slot, NULL));
    troupe_proxy_close(&proxy);
    node_end(&caller);
}

static void *thread_stop(void *server)
{
    troupe_node_t *node = server;
    node_end(&node);
    return NULL;
}

static void *thread_leave(void *server)
{
    troupe_node_t *node = server;
    node_leave_and_end(&node);
    return NULL;
}

static void check_stream_ends(void *(*end)(void *server))
{
    pthread_t stop;
    const calc_pair_t pair = {100, 0};
    troupe_node_t *caller = node_up(NULL);
    troupe_node_t *server = node_up(caller);
    troupe_proxy_t *proxy = node_proxy(caller);
    const troupe_request_t count = calc_request(proxy, CALC_COUNT, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_slot_t *slot = NULL;
    desk_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    REQUIRE_OK(troupe_proxy_begin(&count, &slot));
    CHECK_OK(troupe_slot_next(slot, WAIT_MS, &result));
    REQUIRE(pthread_create(&stop, NULL, end, server) == 0);
    uint64_t len = 1;
    troupe_err_t err = TROUPE_OK;
    while ((err = troupe_slot_next(slot, WAIT_MS, &result)) == TROUPE_OK) {
        len++;
    }
    CHECK_ERR(err, TROUPE_EEND);
    CHECK_EQ_U64(len, 100);
    (void)pthread_join(stop, NULL);
    troupe_result_free(&result);
    troupe_slot_cancel(&slot);
    troupe_proxy_close(&proxy);
    node_end(&caller);
}

static void a_node_answers_what_it_has_begun_before_it_stops(void)
{
    check_call_is_answered(node_end);
}

static void a_node_answers_what_it_has_begun_before_it_leaves(void)
{
    check_call_is_answered(node_leave_and_end);
}

static void a_stream_comes_to_its_end_before_its_node_stops(void)
{
    check_stream_ends(thread_stop);
}

static void a_stream_comes_to_its_end_before_its_node_leaves(void)
{
    check_stream_ends(thread_leave);
}

/* The leave has begun once the caller has lost the service. */
static void a_stop_takes_over_from_a_leave_that_waits_for_a_call(void)
{
    const calc_pair_t pair = {4000, 0};
    troupe_node_t *caller = node_up(NULL);
    troupe_node_t *server = node_up(caller);
    troupe_proxy_t *proxy = node_proxy(caller);
    const troupe_request_t later = calc_request(proxy, CALC_LATER, &pair);
    troupe_slot_t *slot = NULL;
    desk_serve(server);
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    atomic_store(&begun, 0);
    REQUIRE_OK(troupe_proxy_begin(&later, &slot));
    CHECK_EVENTUALLY(atomic_load(&begun) == 1, WAIT_MS);
    CHECK_OK(troupe_node_leave(server));
    CHECK_EVENTUALLY(!troupe_node_is_up(server), 4000); /* Not only after the 5 s for calls. */
    CHECK_EVENTUALLY(services_count(caller) == 0, WAIT_MS);
    CHECK_ERR(troupe_node_stop(server, 0), TROUPE_ETIMEOUT);
    CHECK(troupe_slot_take(&slot, NULL) != TROUPE_OK);
    troupe_proxy_close(&proxy);
    troupe_node_destroy(&server);
    troupe_node_destroy(&caller);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_rolling_restart_shows_callers_nothing),
    CHECK_CASE(a_node_answers_what_it_has_begun_before_it_stops),
    CHECK_CASE(a_stream_comes_to_its_end_before_its_node_stops),
    CHECK_CASE(a_node_answers_what_it_has_begun_before_it_leaves),
    CHECK_CASE(a_stream_comes_to_its_end_before_its_node_leaves),
    CHECK_CASE(a_stop_takes_over_from_a_leave_that_waits_for_a_call),
};

CHECK_MAIN("rpc.rolling", cases)
