/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of calls that a servant makes for the one that it serves: whose they are, and how long they may last. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <string.h>

#include "calc.h"
#include "support/check.h"

#define OUTER_MS 100000u /* Of the call that is served, */
#define INNER_MS 900000u /* and of those made for it, if nothing bounded them. */

/* ---- behind ------------------------------------------------------------------------------------ */

/* What the servant behind has seen of the last call. */
static char back_principal[16];
static _Atomic uint32_t back_left_ms;
static _Atomic int64_t back_pings;

static troupe_err_t back_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    troupe_text_t principal = troupe_call_principal(call);
    (void)self;
    (void)state;
    REQUIRE(principal.size < sizeof(back_principal));
    memcpy(back_principal, principal.data, principal.size);
    back_principal[principal.size] = '\0';
    atomic_store(&back_left_ms, troupe_call_left_ms(call));
    atomic_fetch_add(&back_pings, 1);
    return TROUPE_OK;
}

/* ---- in front ---------------------------------------------------------------------------------- */

static troupe_proxy_t *front_proxy; /* Of the servant behind. */

typedef struct front {
    troupe_due_t due;
    int64_t pings;    /* Still to be made, each from the result of the one before. */
    bool is_answered; /* The call for which they are made. */
} front_t;

static troupe_err_t front_answer(troupe_actor_t *self, const front_t *front)
{
    troupe_call_t *call = troupe_call_due(self, front->due);
    bool is_stream = (troupe_call_method(call)->flags & TROUPE_METHOD_STREAM) != 0;
    troupe_err_t err = troupe_call_reply(call, &(calc_sum_t){0});
    return err == TROUPE_OK && is_stream ? troupe_call_end(call) : err;
}

static troupe_err_t front_on_result(troupe_actor_t *self, void *state,
                                    const troupe_result_t *result, void *context)
{
    front_t *front = state;
    CHECK_OK(result->error);
    if (--front->pings <= 0) {
        return front->is_answered ? TROUPE_OK : front_answer(self, front);
    }
    const troupe_request_t ping = calc_request(front_proxy, CALC_PING, NULL);
    return troupe_proxy_ask(self, &ping, front_on_result, context);
}

/* Makes `a` calls one after the other; b = 1: the first one from a message of its own, in the call's name; b = 2: in
 * nobody's. */
static troupe_err_t front_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                                const calc_pair_t *request)
{
    front_t *front = state;
    front->pings = request->a;
    front->is_answered = false;
    CHECK_OK(troupe_call_defer(call, &front->due));
    if (request->b != 0) {
        return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, request->b == 1 ? "1" : "2",
                           1);
    }
    const troupe_request_t ping = calc_request(front_proxy, CALC_PING, NULL);
    return troupe_proxy_ask(self, &ping, front_on_result, NULL);
}

static troupe_err_t front_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    const front_t *front = state;
    bool is_named = *(const char *)message->body == '1';
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    troupe_request_t ping = calc_request(front_proxy, CALC_PING, NULL);
    options.within = is_named ? troupe_call_due(self, front->due) : NULL;
    ping.options = &options;
    return troupe_proxy_ask(self, &ping, front_on_result, NULL);
}

/* Answers at once, and makes `a` calls after that; b = 1: it answers only when the first one was made. */
static troupe_err_t front_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_pair_t *request)
{
    front_t *front = state;
    const troupe_request_t ping = calc_request(front_proxy, CALC_PING, NULL);
    front->pings = request->a;
    front->is_answered = true;
    if (request->b == 0) {
        CHECK_OK(troupe_call_reply(call, &(calc_sum_t){0}));
    }
    CHECK_OK(troupe_proxy_ask(self, &ping, front_on_result, NULL));
    return request->b == 0 ? TROUPE_OK : troupe_call_reply(call, &(calc_sum_t){0});
}

/* A stream that is fed by calls: `a` of them, one after the other. */
static troupe_err_t front_count(troupe_actor_t *self, void *state, troupe_call_t *call,
                                const calc_pair_t *request)
{
    front_t *front = state;
    const troupe_request_t ping = calc_request(front_proxy, CALC_PING, NULL);
    front->pings = request->a;
    front->is_answered = false;
    CHECK_OK(troupe_call_defer(call, &front->due));
    return troupe_proxy_ask(self, &ping, front_on_result, NULL);
}

/* ---- cases ------------------------------------------------------------------------------------- */

typedef struct scene {
    troupe_node_t *node;
    troupe_proxy_t *proxy;
} scene_t;

static troupe_proxy_t *scene_open(const scene_t *scene, troupe_ref_t servant, const char *principal,
                                  uint32_t timeout_ms)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    options.servant = servant;
    options.principal = principal;
    options.timeout_ms = timeout_ms;
    REQUIRE_OK(troupe_proxy_open(scene->node, &options, &proxy));
    return proxy;
}

static void scene_begin(scene_t *scene)
{
    static const calc_desk_methods_t back_methods = {.ping = back_ping};
    static const calc_desk_methods_t front_methods = {
        .add = front_add, .later = front_later, .count = front_count};
    static const troupe_behavior_t behavior = {.size = sizeof(troupe_behavior_t),
                                               .name = "front",
                                               .state_size = sizeof(front_t),
                                               .receive = front_receive};
    const troupe_servant_t back = calc_desk_servant(&back_methods, NULL);
    const troupe_servant_t front = calc_desk_servant(&front_methods, &behavior);
    troupe_node_options_t node = TROUPE_NODE_OPTIONS_INIT;
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    node.dispatchers = 2;
    REQUIRE_OK(troupe_node_create(&node, &scene->node));
    REQUIRE_OK(troupe_node_start(scene->node));
    serve.name = "back";
    REQUIRE_OK(troupe_serve(scene->node, &back, &serve, &ref));
    front_proxy = scene_open(scene, ref, "front", INNER_MS);
    serve.name = "front";
    REQUIRE_OK(troupe_serve(scene->node, &front, &serve, &ref));
    scene->proxy = scene_open(scene, ref, "ann", OUTER_MS);
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->proxy);
    CHECK_OK(troupe_node_stop(scene->node, 5000));
    troupe_proxy_close(&front_proxy);
    troupe_node_destroy(&scene->node);
}

static void scene_call(const scene_t *scene, int64_t pings, int64_t how)
{
    const calc_pair_t pair = {pings, how};
    const troupe_request_t later = calc_request(scene->proxy, CALC_LATER, &pair);
    CHECK_OK(troupe_proxy_call(&later, NULL));
}

static void what_follows_from_a_result_is_still_for_the_call(void)
{
    scene_t scene;
    scene_begin(&scene);
    for (int64_t pings = 1; pings <= 4; pings++) {
        scene_call(&scene, pings, 0);
        CHECK_EQ_STR(back_principal, "ann");
        CHECK_LE_U64(atomic_load(&back_left_ms), OUTER_MS);
    }
    scene_end(&scene);
}

static void other_callbacks_say_for_which_call_they_work(void)
{
    scene_t scene;
    scene_begin(&scene);
    for (int64_t pings = 1; pings <= 2; pings++) {
        scene_call(&scene, pings, 1);
        CHECK_EQ_STR(back_principal, "ann");
        CHECK_LE_U64(atomic_load(&back_left_ms), OUTER_MS);
        scene_call(&scene, pings, 2);
        CHECK_EQ_STR(back_principal, "front");
        CHECK_GT_U64(atomic_load(&back_left_ms), OUTER_MS);
    }
    scene_end(&scene);
}

/* Its time is not theirs: nobody waits any more. */
static void what_follows_an_answer_has_time_of_its_own(void)
{
    scene_t scene;
    scene_begin(&scene);
    for (int64_t how = 0; how <= 1; how++) {
        const calc_pair_t pair = {3, how};
        const troupe_request_t add = calc_request(scene.proxy, CALC_ADD, &pair);
        atomic_store(&back_pings, 0);
        CHECK_OK(troupe_proxy_call(&add, NULL));
        CHECK_EVENTUALLY(atomic_load(&back_pings) == pair.a, 10000);
        CHECK_EQ_STR(back_principal, "ann");
        CHECK_GT_U64(atomic_load(&back_left_ms), OUTER_MS);
    }
    scene_end(&scene);
}

/* Which may go on for ever, while each of its replies is awaited for so long. */
static void a_stream_does_not_bound_the_calls_that_feed_it(void)
{
    scene_t scene;
    scene_begin(&scene);
    for (int64_t pings = 1; pings <= 3; pings++) {
        const calc_pair_t pair = {pings, 0};
        const troupe_request_t count = calc_request(scene.proxy, CALC_COUNT, &pair);
        troupe_slot_t *slot = NULL;
        troupe_result_t result = TROUPE_RESULT_INIT;
        REQUIRE_OK(troupe_proxy_begin(&count, &slot));
        CHECK_OK(troupe_slot_next(slot, OUTER_MS, &result));
        CHECK_ERR(troupe_slot_next(slot, OUTER_MS, &result), TROUPE_EEND);
        troupe_result_free(&result);
        troupe_slot_cancel(&slot);
        CHECK_EQ_STR(back_principal, "ann");
        CHECK_GT_U64(atomic_load(&back_left_ms), OUTER_MS);
    }
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(what_follows_from_a_result_is_still_for_the_call),
    CHECK_CASE(other_callbacks_say_for_which_call_they_work),
    CHECK_CASE(what_follows_an_answer_has_time_of_its_own),
    CHECK_CASE(a_stream_does_not_bound_the_calls_that_feed_it),
};

CHECK_MAIN("rpc.nested", cases)
