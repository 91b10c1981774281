/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of what interceptors see of a call, at its beginning and at its end, on both sides. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "calc.h"
#include "support/check.h"

#define LIMIT 100
#define WORK_MS 5u /* That `add` takes. */

/* What one side's interceptor has seen of the last call. */
typedef struct witness {
    char begin_trace[32]; /* The value of the header "trace". */
    char end_trace[32];
    char principal[32];
    char quota[32]; /* The value of the answer's header "quota". */
    int64_t reply;
    uint32_t raised;
    uint32_t attempts;
    uint64_t elapsed_ns;
    troupe_err_t error;
    _Atomic uint32_t ended;
} witness_t;

static void text_copy(char out[32], troupe_text_t text)
{
    size_t size = text.size < 31 ? text.size : 31;
    memcpy(out, text.data, size);
    out[size] = '\0';
}

static troupe_err_t witness_begin(void *context, troupe_exchange_t *exchange, uint64_t *memo)
{
    witness_t *witness = context;
    (void)memo;
    text_copy(witness->begin_trace, troupe_exchange_header(exchange, "trace"));
    text_copy(witness->principal, troupe_exchange_header(exchange, TROUPE_HEADER_PRINCIPAL));
    CHECK_ERR(troupe_exchange_set_answer_header(exchange, "quota", troupe_text_from("7 left")),
              exchange->is_servant ? TROUPE_OK : TROUPE_EBUSY);
    return troupe_exchange_set_header(exchange, exchange->is_servant ? "served" : "called",
                                      troupe_text_from("yes"));
}

static void witness_end(void *context, const troupe_exchange_t *exchange, uint64_t memo)
{
    witness_t *witness = context;
    (void)memo;
    text_copy(witness->end_trace, troupe_exchange_header(exchange, "trace"));
    text_copy(witness->quota, troupe_exchange_answer_header(exchange, "quota"));
    CHECK(troupe_text_equal(troupe_exchange_header(exchange, "called"), troupe_text_from("yes")));
    CHECK_EQ_U64(troupe_exchange_header(exchange, "served").size, exchange->is_servant ? 3 : 0);
    witness->error = exchange->error;
    witness->raised = exchange->raised;
    witness->attempts = exchange->attempts;
    witness->elapsed_ns = exchange->elapsed_ns;
    witness->reply = exchange->reply == NULL ? -1
                     : exchange->raised != 0 ? ((const calc_too_large_t *)exchange->reply)->limit
                                             : ((const calc_sum_t *)exchange->reply)->value;
    atomic_fetch_add(&witness->ended, 1);
}

/* ---- the servant ------------------------------------------------------------------------------- */

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    check_pause(WORK_MS + 1);
    if (request->a > LIMIT) {
        return troupe_call_raise(call, &calc_too_large_layout, &(calc_too_large_t){LIMIT});
    }
    CHECK_OK(troupe_call_set_header(call, "method", troupe_text_from("add")));
    CHECK_OK(troupe_call_set_header(call, "quota", troupe_text_from("not this one")));
    return troupe_call_reply(call, &(calc_sum_t){request->a + request->b});
}

typedef struct desk {
    troupe_due_t due;
    int64_t sum;
} desk_t;

/* Answers in a callback of its own. */
static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    desk_t *desk = state;
    desk->sum = request->a + request->b;
    CHECK_OK(troupe_call_defer(call, &desk->due));
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t desk_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const desk_t *desk = state;
    (void)message;
    return troupe_call_reply(troupe_call_due(self, desk->due), &(calc_sum_t){desk->sum});
}

static troupe_err_t desk_count(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    (void)self;
    (void)state;
    CHECK_OK(troupe_call_reply(call, &(calc_sum_t){request->a}));
    if (request->a == LIMIT) {
        return troupe_call_end(call);
    }
    return troupe_call_fail(call, TROUPE_EBUSY, "no more of them");
}

/* ---- cases ------------------------------------------------------------------------------------- */

typedef struct scene {
    troupe_node_t *node;
    troupe_proxy_t *proxy;
    witness_t caller;
    witness_t servant;
} scene_t;

static void scene_begin(scene_t *scene)
{
    static const calc_desk_methods_t methods = {
        .add = desk_add, .later = desk_later, .count = desk_count};
    static const troupe_behavior_t behavior = {.size = sizeof(troupe_behavior_t),
                                               .name = "desk",
                                               .state_size = sizeof(desk_t),
                                               .receive = desk_receive};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_node_options_t node = TROUPE_NODE_OPTIONS_INIT;
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_proxy_options_t proxy = TROUPE_PROXY_OPTIONS_INIT;
    troupe_ref_t ref;
    memset(scene, 0, sizeof(*scene));
    const troupe_interceptor_t at_caller = {witness_begin, witness_end, &scene->caller};
    const troupe_interceptor_t at_servant = {witness_begin, witness_end, &scene->servant};
    node.dispatchers = 2;
    REQUIRE_OK(troupe_node_create(&node, &scene->node));
    REQUIRE_OK(troupe_node_start(scene->node));
    serve.interceptors = &at_servant;
    serve.interceptor_len = 1;
    REQUIRE_OK(troupe_serve(scene->node, &servant, &serve, &ref));
    proxy.service = &calc_desk_service;
    proxy.servant = ref; /* There is no other that it could be sent to: nothing else keeps it. */
    proxy.principal = "ann";
    proxy.interceptors = &at_caller;
    proxy.interceptor_len = 1;
    REQUIRE_OK(troupe_proxy_open(scene->node, &proxy, &scene->proxy));
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->proxy);
    CHECK_OK(troupe_node_stop(scene->node, 5000));
    troupe_node_destroy(&scene->node);
}

/* One call with the header "trace"; both sides have seen its end. */
static troupe_err_t scene_call(scene_t *scene, int method, int64_t a, troupe_result_t *result)
{
    const troupe_header_t trace = {troupe_text_from("trace"), troupe_text_from("0af7")};
    const calc_pair_t pair = {a, 3};
    const uint32_t ended = atomic_load(&scene->servant.ended);
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    troupe_request_t request = calc_request(scene->proxy, method, &pair);
    options.headers = &trace;
    options.header_len = 1;
    request.options = &options;
    troupe_err_t err = troupe_proxy_call(&request, result);
    CHECK_EVENTUALLY(atomic_load(&scene->servant.ended) == ended + 1, 10000);
    return err;
}

static void headers_are_seen_until_the_end(void)
{
    const int methods[] = {CALC_ADD, CALC_LATER};
    scene_t scene;
    scene_begin(&scene);
    const witness_t *sides[] = {&scene.caller, &scene.servant};
    for (size_t m = 0; m < TRP_ARRAY_LEN(methods); m++) {
        CHECK_OK(scene_call(&scene, methods[m], 2, NULL));
        for (size_t i = 0; i < TRP_ARRAY_LEN(sides); i++) {
            CHECK_EQ_STR(sides[i]->begin_trace, "0af7");
            CHECK_EQ_STR(sides[i]->end_trace, "0af7");
            CHECK_EQ_STR(sides[i]->principal, "ann");
        }
        memset(scene.caller.end_trace, 0, sizeof(scene.caller.end_trace));
        memset(scene.servant.end_trace, 0, sizeof(scene.servant.end_trace));
    }
    scene_end(&scene);
}

/* What both sides have seen of the end. */
static void scene_check(const scene_t *scene, troupe_err_t error, uint32_t raised, int64_t reply)
{
    const witness_t *sides[] = {&scene->caller, &scene->servant};
    for (size_t i = 0; i < TRP_ARRAY_LEN(sides); i++) {
        CHECK_ERR(sides[i]->error, error);
        CHECK_EQ_U64(sides[i]->raised, raised);
        CHECK_EQ_I64(sides[i]->reply, reply);
        CHECK_EQ_STR(sides[i]->quota, "7 left");
    }
    CHECK_EQ_U64(scene->caller.attempts, 1);
}

static void the_end_shows_what_came_of_it(void)
{
    scene_t scene;
    troupe_result_t result = TROUPE_RESULT_INIT;
    scene_begin(&scene);
    CHECK_OK(scene_call(&scene, CALC_ADD, 2, &result));
    scene_check(&scene, TROUPE_OK, 0, 5);
    CHECK_OK(scene_call(&scene, CALC_ADD, 4, NULL)); /* Though the program doesn't want to know. */
    scene_check(&scene, TROUPE_OK, 0, 7);
    CHECK_OK(scene_call(&scene, CALC_LATER, 5, &result));
    scene_check(&scene, TROUPE_OK, 0, 8);
    CHECK_ERR(scene_call(&scene, CALC_ADD, LIMIT + 1, &result), TROUPE_ERAISED);
    scene_check(&scene, TROUPE_ERAISED, 1, LIMIT);
    troupe_result_free(&result);
    scene_end(&scene);
}

static void a_stream_that_fails_ends_with_its_error(void)
{
    scene_t scene;
    troupe_slot_t *slot = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    scene_begin(&scene);
    const calc_pair_t pair = {1, 1};
    const troupe_request_t request = calc_request(scene.proxy, CALC_COUNT, &pair);
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    CHECK_OK(troupe_slot_next(slot, 10000, &result));
    CHECK_ERR(troupe_slot_next(slot, 10000, &result), TROUPE_EBUSY);
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    CHECK_EVENTUALLY(atomic_load(&scene.servant.ended) == 1, 10000);
    scene_check(&scene, TROUPE_EBUSY, 0, -1);
    scene_end(&scene);
}

static void a_stream_that_ends_well_has_headers_with_its_end(void)
{
    scene_t scene;
    troupe_slot_t *slot = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    scene_begin(&scene);
    const calc_pair_t pair = {LIMIT, 1};
    const troupe_request_t request = calc_request(scene.proxy, CALC_COUNT, &pair);
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    CHECK_OK(troupe_slot_next(slot, 10000, &result));
    CHECK_EQ_U64(troupe_result_header(&result, "quota").size, 0);
    CHECK_ERR(troupe_slot_next(slot, 10000, &result), TROUPE_EEND);
    CHECK(troupe_text_equal(troupe_result_header(&result, "quota"), troupe_text_from("7 left")));
    CHECK_ERR(troupe_slot_next(slot, 10000, &result), TROUPE_EEND);
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    CHECK_EVENTUALLY(atomic_load(&scene.servant.ended) == 1, 10000);
    scene_check(&scene, TROUPE_OK, 0, -1);
    scene_end(&scene);
}

/* What the program's function says comes second; and all of it comes through an endpoint. */
static void headers_of_answers_come_through_an_endpoint(void)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_options_t proxy_options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_proxy_t *proxy = NULL;
    troupe_ref_t listener;
    char address[TROUPE_CLIENT_ADDRESS_SIZE + 16];
    witness_t caller = {.ended = 0};
    const troupe_interceptor_t at_caller = {witness_begin, witness_end, &caller};
    scene_t scene;
    scene_begin(&scene);
    options.listener.address = "127.0.0.1:0";
    REQUIRE_OK(troupe_endpoint_open(scene.node, &options, &listener));
    REQUIRE_OK(troupe_listener_get(scene.node, listener, &info));
    (void)snprintf(address, sizeof(address), "troupe+tcp://%s", info.address);
    proxy_options.service = &calc_desk_service;
    proxy_options.address = address;
    proxy_options.interceptors = &at_caller;
    proxy_options.interceptor_len = 1;
    REQUIRE_OK(troupe_proxy_open(NULL, &proxy_options, &proxy));
    const calc_pair_t pair = {LIMIT, 1};
    const troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    CHECK_OK(troupe_proxy_call(&request, &result));
    CHECK(troupe_text_equal(troupe_result_header(&result, "quota"), troupe_text_from("7 left")));
    CHECK(troupe_text_equal(troupe_result_header(&result, "method"), troupe_text_from("add")));
    CHECK_EQ_STR(caller.quota, "7 left");
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    scene_end(&scene);
}

static troupe_err_t refuse_for_now(void *context, troupe_exchange_t *exchange, uint64_t *memo)
{
    (void)context;
    (void)memo;
    CHECK_OK(
        troupe_exchange_set_answer_header(exchange, "retry_after_ms", troupe_text_from("500")));
    return TROUPE_EFULL;
}

static void a_refusal_has_headers_too(void)
{
    static const calc_desk_methods_t methods = {.add = desk_add};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    const troupe_interceptor_t quota = {.begin = refuse_for_now};
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_proxy_t *proxy = NULL;
    scene_t scene;
    scene_begin(&scene);
    serve.name = "strict";
    serve.interceptors = &quota;
    serve.interceptor_len = 1;
    options.service = &calc_desk_service;
    REQUIRE_OK(troupe_serve(scene.node, &servant, &serve, &options.servant));
    REQUIRE_OK(troupe_proxy_open(scene.node, &options, &proxy));
    const calc_pair_t pair = {1, 1};
    const troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    CHECK_ERR(troupe_proxy_call(&request, &result), TROUPE_EFULL);
    CHECK(troupe_text_equal(troupe_result_header(&result, "retry_after_ms"),
                            troupe_text_from("500")));
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    scene_end(&scene);
}

static void misuse_of_headers_is_refused(void)
{
    const troupe_text_t text = troupe_text_from("x");
    CHECK_EQ_U64(troupe_exchange_answer_header(NULL, "quota").size, 0);
    CHECK_ERR(troupe_exchange_set_answer_header(NULL, "quota", text), TROUPE_EINVAL);
}

static void the_end_shows_how_long_it_took(void)
{
    scene_t scene;
    scene_begin(&scene);
    const witness_t *sides[] = {&scene.caller, &scene.servant};
    const uint64_t before = trp_clock_now();
    CHECK_OK(scene_call(&scene, CALC_ADD, 2, NULL));
    for (size_t i = 0; i < TRP_ARRAY_LEN(sides); i++) {
        CHECK_GE_U64(sides[i]->elapsed_ns, trp_clock_from_ms(WORK_MS));
        CHECK_LE_U64(sides[i]->elapsed_ns, trp_clock_now() - before);
    }
    scene_end(&scene);
}

static void a_one_way_call_has_its_time_too(void)
{
    const calc_pair_t pair = {1, 1};
    scene_t scene;
    scene_begin(&scene);
    const troupe_request_t note = calc_request(scene.proxy, CALC_NOTE, &pair);
    const uint64_t before = trp_clock_now();
    CHECK_OK(troupe_proxy_send(&note));
    CHECK_EVENTUALLY(atomic_load(&scene.servant.ended) == 1, 10000);
    CHECK_EQ_U64(atomic_load(&scene.caller.ended), 1);
    CHECK_LE_U64(scene.caller.elapsed_ns, trp_clock_now() - before);
    CHECK_LE_U64(scene.servant.elapsed_ns, trp_clock_now() - before);
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(headers_are_seen_until_the_end),
    CHECK_CASE(the_end_shows_what_came_of_it),
    CHECK_CASE(a_stream_that_fails_ends_with_its_error),
    CHECK_CASE(a_stream_that_ends_well_has_headers_with_its_end),
    CHECK_CASE(headers_of_answers_come_through_an_endpoint),
    CHECK_CASE(a_refusal_has_headers_too),
    CHECK_CASE(misuse_of_headers_is_refused),
    CHECK_CASE(the_end_shows_how_long_it_took),
    CHECK_CASE(a_one_way_call_has_its_time_too),
};

CHECK_MAIN("rpc.intercept", cases)
