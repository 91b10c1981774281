/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of calls within one node: blocking, by slots, one-way, from actors; answers later, errors, limits. */

#include <troupe/troupe.h>

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>

#include "calc.h"
#include "support/check.h"

#define LIMIT 1000000

/* ---- the servant ------------------------------------------------------------------------------- */

typedef struct desk_state {
    troupe_due_t due;
    int64_t due_value;
} desk_state_t;

static _Atomic int64_t desk_noted;
static _Atomic uint32_t desk_kept;  /* Calls that wait for an answer. */
static _Atomic uint32_t desk_ended; /* Calls that were to be answered later, and were given up. */

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    if (request->a + request->b > LIMIT) {
        const calc_too_large_t data = {LIMIT};
        return troupe_call_raise(call, &calc_too_large_layout, &data);
    }
    const calc_sum_t sum = {request->a + request->b};
    return troupe_call_reply(call, &sum);
}

static troupe_err_t desk_note(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_pair_t *request)
{
    (void)self;
    (void)state;
    (void)call;
    atomic_fetch_add(&desk_noted, request->a);
    return TROUPE_OK;
}

static troupe_err_t desk_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    (void)call;
    return TROUPE_OK;
}

/* The first call waits for the second, which answers both; a = 0 waits for ever. */
static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    desk_state_t *desk = state;
    const calc_sum_t sum = {request->a + request->b};
    troupe_call_t *first = troupe_call_due(self, desk->due);
    if (first == NULL || request->a == 0) {
        desk->due_value = sum.value;
        atomic_fetch_add(&desk_kept, 1);
        return troupe_call_defer(call, &desk->due);
    }
    const calc_sum_t both = {desk->due_value + sum.value};
    CHECK_OK(troupe_call_reply(first, &both));
    CHECK_NULL(troupe_call_due(self, desk->due));
    return troupe_call_reply(call, &both);
}

static troupe_err_t desk_echo(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_line_t *request)
{
    (void)self;
    (void)state;
    CHECK_OK(troupe_call_set_header(call, "said-by", troupe_call_principal(call)));
    return troupe_call_reply(call, request);
}

static troupe_err_t desk_on_due(troupe_actor_t *self, void *state, troupe_due_t due,
                                troupe_due_event_t event)
{
    (void)state;
    CHECK_EQ_U64(event, TROUPE_DUE_ENDED);
    CHECK_NULL(troupe_call_due(self, due));
    atomic_fetch_add(&desk_ended, 1);
    return TROUPE_OK;
}

static const calc_desk_methods_t desk_methods = {
    .add = desk_add, .note = desk_note, .ping = desk_ping, .later = desk_later, .echo = desk_echo};
static const troupe_behavior_t desk_behavior = {
    .size = sizeof(troupe_behavior_t), .name = "desk", .state_size = sizeof(desk_state_t)};

typedef struct scene {
    troupe_node_t *node;
    troupe_ref_t servant;
    troupe_proxy_t *proxy;
} scene_t;

static void scene_begin(scene_t *scene)
{
    troupe_node_options_t node_options = TROUPE_NODE_OPTIONS_INIT;
    node_options.dispatchers = 2;
    REQUIRE_OK(troupe_node_create(&node_options, &scene->node));
    REQUIRE_OK(troupe_node_start(scene->node));
    troupe_servant_t servant = calc_desk_servant(&desk_methods, &desk_behavior);
    servant.on_due = desk_on_due;
    REQUIRE_OK(troupe_serve(scene->node, &servant, NULL, &scene->servant));
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = &calc_desk_service;
    options.principal = "ann";
    REQUIRE_OK(troupe_proxy_open(scene->node, &options, &scene->proxy));
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->proxy);
    CHECK_OK(troupe_node_stop(scene->node, 5000));
    troupe_node_destroy(&scene->node);
}

/* ---- blocking ---------------------------------------------------------------------------------- */

static void a_call_returns_its_reply(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pair = {2, 3};
    troupe_result_t result = TROUPE_RESULT_INIT;
    const troupe_request_t request = calc_request(scene.proxy, CALC_ADD, &pair);
    for (int i = 0; i < 1000; i++) {
        REQUIRE_OK(troupe_proxy_call(&request, &result));
        const calc_sum_t *sum = result.reply;
        REQUIRE(sum != NULL && sum->value == 5);
    }
    CHECK(troupe_ref_equal(result.servant, scene.servant));
    troupe_result_free(&result);
    CHECK_OK(troupe_proxy_call(&request, NULL));
    const troupe_request_t ping = calc_request(scene.proxy, CALC_PING, NULL);
    CHECK_OK(troupe_proxy_call(&ping, &result));
    CHECK_NULL(result.reply);
    scene_end(&scene);
}

static void an_error_arrives_as_what_it_is(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pair = {LIMIT, 1};
    troupe_result_t result = TROUPE_RESULT_INIT;
    const troupe_request_t add = calc_request(scene.proxy, CALC_ADD, &pair);
    CHECK_ERR(troupe_proxy_call(&add, &result), TROUPE_ERAISED);
    CHECK_EQ_U64(result.raised, 1);
    const calc_too_large_t *data = result.reply;
    REQUIRE(data != NULL);
    CHECK_EQ_I64(data->limit, LIMIT);
    const troupe_request_t count = calc_request(scene.proxy, CALC_SECRET, NULL);
    CHECK_ERR(troupe_proxy_call(&count, &result), TROUPE_EPERM);
    CHECK_EQ_STR(result.text, "secret needs the permission \"keys\"");
    CHECK_EQ_U64(result.raised, 0);
    troupe_result_free(&result);
    scene_end(&scene);
}

static void texts_and_headers_come_back(void)
{
    scene_t scene;
    scene_begin(&scene);
    static char large[100000];
    memset(large, 'x', sizeof(large));
    const size_t sizes[] = {0, 5, 150, 400, 4000, 20000, sizeof(large)};
    troupe_result_t result = TROUPE_RESULT_INIT;
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        const calc_line_t line = {{large, sizes[i]}};
        const troupe_request_t request = calc_request(scene.proxy, CALC_ECHO, &line);
        REQUIRE_OK(troupe_proxy_call(&request, &result));
        const calc_line_t *back = result.reply;
        CHECK(troupe_text_equal(back->text, line.text));
        CHECK(troupe_text_equal(troupe_result_header(&result, "said-by"), troupe_text_from("ann")));
        CHECK_EQ_U64(troupe_result_header(&result, "other").size, 0);
    }
    troupe_result_free(&result);
    scene_end(&scene);
}

/* ---- slots ------------------------------------------------------------------------------------- */

#define SLOTS 100

static void a_reply_may_be_too_big(void)
{
    scene_t scene;
    scene_begin(&scene);
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = &calc_desk_service;
    options.servant = scene.servant;
    options.reply_size_max = 8;
    troupe_proxy_t *proxy = NULL;
    REQUIRE_OK(troupe_proxy_open(scene.node, &options, &proxy));
    troupe_result_t result = TROUPE_RESULT_INIT;
    const calc_pair_t pair = {2, 3};
    const troupe_request_t small = calc_request(proxy, CALC_ADD, &pair);
    CHECK_OK(troupe_proxy_call(&small, &result));
    const calc_line_t line = {troupe_text_from("more than eight bytes")};
    const troupe_request_t large = calc_request(proxy, CALC_ECHO, &line);
    CHECK_ERR(troupe_proxy_call(&large, &result), TROUPE_ETOOBIG);
    CHECK_NULL(result.reply);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    scene_end(&scene);
}

static void many_slots_are_waited_for_together(void)
{
    scene_t scene;
    scene_begin(&scene);
    troupe_slot_t *slots[SLOTS];
    troupe_result_t result = TROUPE_RESULT_INIT;
    for (int round = 0; round < 20; round++) {
        for (int64_t i = 0; i < SLOTS; i++) {
            const calc_pair_t pair = {i, round};
            const troupe_request_t request = calc_request(scene.proxy, CALC_ADD, &pair);
            REQUIRE_OK(troupe_proxy_begin(&request, &slots[i]));
        }
        CHECK_OK(troupe_slots_wait(slots, SLOTS, 1, 10000));
        CHECK_OK(troupe_slots_wait(slots, SLOTS, 0, 10000));
        for (int64_t i = 0; i < SLOTS; i++) {
            CHECK(troupe_slot_is_done(slots[i]));
            REQUIRE_OK(troupe_slot_take(&slots[i], &result));
            CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, i + round);
            CHECK_NULL(slots[i]);
        }
    }
    troupe_result_free(&result);
    scene_end(&scene);
}

static void a_method_of_another_service_is_refused(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pair = {2, 3};
    troupe_request_t request = calc_request(scene.proxy, CALC_ADD, &pair);
    const troupe_method_t copy = *request.method;
    request.method = &copy;
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_EINVAL);
    troupe_service_t empty = calc_desk_service; /* As troupec makes one without methods. */
    empty.methods = NULL;
    empty.method_len = 0;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.service = &empty;
    request = calc_request(scene.proxy, CALC_ADD, &pair);
    REQUIRE_OK(troupe_proxy_open(scene.node, &options, &request.proxy));
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_EINVAL);
    troupe_proxy_close(&request.proxy);
    scene_end(&scene);
}

static void a_slot_is_awaited_once_in_a_row(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pair = {0, 0};
    const troupe_request_t request = calc_request(scene.proxy, CALC_LATER, &pair);
    troupe_slot_t *slots[3] = {NULL, NULL, NULL};
    REQUIRE_OK(troupe_proxy_begin(&request, &slots[0]));
    REQUIRE_OK(troupe_proxy_begin(&request, &slots[1]));
    CHECK_ERR(troupe_slots_wait(slots, 3, 0, 1), TROUPE_EINVAL);
    slots[2] = slots[0];
    CHECK_ERR(troupe_slots_wait(slots, 3, 0, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_slots_wait(slots, 2, 0, 1), TROUPE_ETIMEOUT);
    troupe_slot_cancel(&slots[0]);
    troupe_slot_cancel(&slots[1]);
    scene_end(&scene);
}

static void then_count(void *context, const troupe_result_t *result)
{
    _Atomic int64_t *sum = context;
    CHECK_OK(result->error);
    atomic_fetch_add(sum, ((const calc_sum_t *)result->reply)->value);
}

static void a_slot_may_call_back(void)
{
    scene_t scene;
    scene_begin(&scene);
    _Atomic int64_t sum = 0;
    for (int64_t i = 0; i < 1000; i++) {
        const calc_pair_t pair = {i, 1};
        const troupe_request_t request = calc_request(scene.proxy, CALC_ADD, &pair);
        troupe_slot_t *slot = NULL;
        REQUIRE_OK(troupe_proxy_begin(&request, &slot));
        troupe_slot_then(&slot, then_count, &sum);
        CHECK_NULL(slot);
    }
    CHECK_EVENTUALLY(atomic_load(&sum) == 499500 + 1000, 10000);
    scene_end(&scene);
}

/* ---- later ------------------------------------------------------------------------------------- */

static void an_answer_may_come_later(void)
{
    scene_t scene;
    scene_begin(&scene);
    const calc_pair_t pairs[2] = {{1, 2}, {10, 20}};
    troupe_slot_t *first = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_request_t request = calc_request(scene.proxy, CALC_LATER, &pairs[0]);
    REQUIRE_OK(troupe_proxy_begin(&request, &first));
    request.message = &pairs[1];
    REQUIRE_OK(troupe_proxy_call(&request, &result));
    CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, 33);
    REQUIRE_OK(troupe_slot_take(&first, &result));
    CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, 33);
    troupe_result_free(&result);
    scene_end(&scene);
}

static void a_deadline_ends_the_call_on_both_sides(void)
{
    scene_t scene;
    scene_begin(&scene);
    atomic_store(&desk_ended, 0);
    const calc_pair_t pair = {0, 0};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    options.timeout_ms = 500 * (uint32_t)check_slowness();
    troupe_request_t request = calc_request(scene.proxy, CALC_LATER, &pair);
    request.options = &options;
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_ETIMEOUT);
    CHECK_EVENTUALLY(atomic_load(&desk_ended) == 1, 10000);
    /* Nobody waits for this one: its deadline is watched all the same. */
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    CHECK_EVENTUALLY(troupe_slot_is_done(slot), 10000);
    CHECK_ERR(troupe_slot_take(&slot, NULL), TROUPE_ETIMEOUT);
    CHECK_EVENTUALLY(atomic_load(&desk_ended) == 2, 10000);
    /* Cancelling tells the servant at once. */
    options.timeout_ms = 60000;
    atomic_store(&desk_kept, 0);
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    CHECK_EVENTUALLY(atomic_load(&desk_kept) == 1, 10000);
    troupe_slot_cancel(&slot);
    CHECK_NULL(slot);
    CHECK_EVENTUALLY(atomic_load(&desk_ended) == 3, 10000);
    scene_end(&scene);
}

/* ---- one-way, and actors ----------------------------------------------------------------------- */

static void one_way_calls_arrive(void)
{
    scene_t scene;
    scene_begin(&scene);
    atomic_store(&desk_noted, 0);
    const calc_pair_t pair = {1, 0};
    const troupe_request_t request = calc_request(scene.proxy, CALC_NOTE, &pair);
    for (int i = 0; i < 20000; i++) {
        REQUIRE_OK(troupe_proxy_send(&request));
    }
    CHECK_EVENTUALLY(atomic_load(&desk_noted) == 20000, 10000);
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_EINVAL);
    scene_end(&scene);
}

typedef struct asker_state {
    troupe_proxy_t *proxy;
    _Atomic int64_t *sum;
    int64_t left;
} asker_state_t;

static troupe_err_t asker_ask(troupe_actor_t *self, asker_state_t *asker);

static troupe_err_t asker_on_result(troupe_actor_t *self, void *state,
                                    const troupe_result_t *result, void *context)
{
    asker_state_t *asker = state;
    CHECK_EQ_PTR(context, asker);
    CHECK_OK(result->error);
    atomic_fetch_add(asker->sum, ((const calc_sum_t *)result->reply)->value);
    return --asker->left > 0 ? asker_ask(self, asker) : TROUPE_OK;
}

static troupe_err_t asker_ask(troupe_actor_t *self, asker_state_t *asker)
{
    const calc_pair_t pair = {1, 1};
    const troupe_request_t request = calc_request(asker->proxy, CALC_ADD, &pair);
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_ETHREAD);
    return troupe_proxy_ask(self, &request, asker_on_result, asker);
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(asker_state_t));
    return asker_ask(self, state);
}

static troupe_err_t asker_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static const troupe_behavior_t asker_behavior = {.size = sizeof(troupe_behavior_t),
                                                 .name = "asker",
                                                 .state_size = sizeof(asker_state_t),
                                                 .init = asker_init,
                                                 .receive = asker_receive};

static void an_actor_gets_results_on_its_dispatcher(void)
{
    scene_t scene;
    scene_begin(&scene);
    _Atomic int64_t sum = 0;
    const asker_state_t args = {scene.proxy, &sum, 1000};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &args;
    options.args_size = sizeof(args);
    troupe_ref_t askers[3];
    for (size_t i = 0; i < TRP_ARRAY_LEN(askers); i++) {
        REQUIRE_OK(troupe_node_spawn(scene.node, &asker_behavior, &options, &askers[i]));
    }
    CHECK_EVENTUALLY(atomic_load(&sum) == 3 * 2000, 10000);
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_call_returns_its_reply),
    CHECK_CASE(an_error_arrives_as_what_it_is),
    CHECK_CASE(texts_and_headers_come_back),
    CHECK_CASE(a_reply_may_be_too_big),
    CHECK_CASE(many_slots_are_waited_for_together),
    CHECK_CASE(a_method_of_another_service_is_refused),
    CHECK_CASE(a_slot_is_awaited_once_in_a_row),
    CHECK_CASE(a_slot_may_call_back),
    CHECK_CASE(an_answer_may_come_later),
    CHECK_CASE(a_deadline_ends_the_call_on_both_sides),
    CHECK_CASE(one_way_calls_arrive),
    CHECK_CASE(an_actor_gets_results_on_its_dispatcher),
};

CHECK_MAIN("rpc.calls", cases)
