/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of bounds of calls: what is just within one goes well, what is beyond is refused, and nothing else suffers. */

#include <stdatomic.h>
#include <string.h>

#include <troupe/troupe.h>

#include "base/attr.h"
#include "calc.h"
#include "support/check.h"

#define PATIENCE_MS 20000
#define DUE_MAX 3
/* What "note" may have for its value when it is the only header: 4 bytes go with each. */
#define VALUE_SIZE_MAX (TROUPE_HEADERS_SIZE_MAX - 4 - 4)

static char letters[VALUE_SIZE_MAX + 1];

/* ---- the servant ------------------------------------------------------------------------------- */

typedef struct desk {
    troupe_due_t dues[DUE_MAX];
    uint32_t len;
} desk_t;

/* Keeps calls open as long as it may, and says so to the first that is one too many. */
static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    desk_t *desk = state;
    troupe_due_t due;
    (void)self;
    (void)request;
    troupe_err_t err = troupe_call_defer(call, &due);
    if (err == TROUPE_OK) {
        REQUIRE(desk->len < DUE_MAX);
        desk->dues[desk->len++] = due;
    }
    return err;
}

/* Answers one of them. */
static troupe_err_t desk_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    desk_t *desk = state;
    (void)call;
    REQUIRE(desk->len > 0);
    desk->len--;
    return troupe_call_reply(troupe_call_due(self, desk->dues[desk->len]), &(calc_sum_t){1});
}

/* Gives the answer a header of as many bytes. */
static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    const troupe_text_t value = {letters, (size_t)request->a};
    (void)self;
    (void)state;
    troupe_err_t err = troupe_call_set_header(call, "note", value);
    return err == TROUPE_OK ? troupe_call_reply(call, &(calc_sum_t){request->a}) : err;
}

typedef struct scene {
    troupe_node_t *node;
    troupe_proxy_t *proxy;
} scene_t;

static troupe_servant_t scene_servant(void)
{
    static const calc_desk_methods_t methods = {
        .add = desk_add, .later = desk_later, .ping = desk_ping};
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t), .name = "desk", .state_size = sizeof(desk_t)};
    return calc_desk_servant(&methods, &behavior);
}

static void scene_begin(scene_t *scene)
{
    const troupe_servant_t servant = scene_servant();
    troupe_node_options_t node = TROUPE_NODE_OPTIONS_INIT;
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_proxy_options_t proxy = TROUPE_PROXY_OPTIONS_INIT;
    troupe_ref_t ref;
    memset(letters, 'a', sizeof(letters));
    node.dispatchers = 2;
    REQUIRE_OK(troupe_node_create(&node, &scene->node));
    REQUIRE_OK(troupe_node_start(scene->node));
    serve.due_max = DUE_MAX;
    REQUIRE_OK(troupe_serve(scene->node, &servant, &serve, &ref));
    proxy.service = &calc_desk_service;
    proxy.timeout_ms = PATIENCE_MS;
    REQUIRE_OK(troupe_proxy_open(scene->node, &proxy, &scene->proxy));
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->proxy);
    CHECK_OK(troupe_node_stop(scene->node, PATIENCE_MS));
    troupe_node_destroy(&scene->node);
}

/* ---- cases ------------------------------------------------------------------------------------- */

static troupe_err_t call_with(const scene_t *scene, const troupe_header_t *headers, size_t len)
{
    const calc_pair_t pair = {1, 1};
    troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
    troupe_request_t request = calc_request(scene->proxy, CALC_ADD, &pair);
    options.headers = headers;
    options.header_len = len;
    request.options = &options;
    return troupe_proxy_call(&request, NULL);
}

static void headers_of_a_call_have_4096_bytes(void)
{
    scene_t scene;
    scene_begin(&scene);
    troupe_header_t headers[] = {{troupe_text_from("note"), {letters, VALUE_SIZE_MAX}},
                                 {troupe_text_from("x"), {"", 0}}};
    CHECK_OK(call_with(&scene, headers, 1));
    CHECK_ERR(call_with(&scene, headers, 2), TROUPE_ETOOBIG);
    headers[0].value.size++;
    CHECK_ERR(call_with(&scene, headers, 1), TROUPE_ETOOBIG);
    headers[0].name.size = 0;
    CHECK_ERR(call_with(&scene, headers, 1), TROUPE_EINVAL);
    CHECK_OK(call_with(&scene, NULL, 0));
    scene_end(&scene);
}

static void headers_of_an_answer_have_as_many(void)
{
    scene_t scene;
    troupe_result_t result = TROUPE_RESULT_INIT;
    scene_begin(&scene);
    calc_pair_t pair = {VALUE_SIZE_MAX, 0};
    const troupe_request_t request = calc_request(scene.proxy, CALC_ADD, &pair);
    CHECK_OK(troupe_proxy_call(&request, &result));
    CHECK_EQ_U64(troupe_result_header(&result, "note").size, VALUE_SIZE_MAX);
    pair.a++;
    CHECK_ERR(troupe_proxy_call(&request, &result), TROUPE_ETOOBIG);
    CHECK_EQ_U64(troupe_result_header(&result, "note").size, 0);
    troupe_result_free(&result);
    scene_end(&scene);
}

static troupe_err_t count_begin(void *context, troupe_exchange_t *exchange, uint64_t *memo)
{
    (void)exchange;
    (void)memo;
    atomic_fetch_add((_Atomic uint32_t *)context, 1);
    return TROUPE_OK;
}

static void there_are_eight_interceptors_at_most(void)
{
    static _Atomic uint32_t begun;
    const troupe_servant_t servant = scene_servant();
    troupe_interceptor_t row[TROUPE_INTERCEPTORS_MAX + 1];
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    scene_t scene;
    scene_begin(&scene);
    for (size_t i = 0; i < TRP_ARRAY_LEN(row); i++) {
        row[i] = (troupe_interceptor_t){.begin = count_begin, .context = &begun};
    }
    serve.name = "watched";
    serve.interceptors = row;
    serve.interceptor_len = TRP_ARRAY_LEN(row);
    CHECK_ERR(troupe_serve(scene.node, &servant, &serve, &options.servant), TROUPE_EINVAL);
    serve.interceptor_len--;
    REQUIRE_OK(troupe_serve(scene.node, &servant, &serve, &options.servant));
    options.service = &calc_desk_service;
    options.interceptors = row;
    options.interceptor_len = TRP_ARRAY_LEN(row);
    CHECK_ERR(troupe_proxy_open(scene.node, &options, &proxy), TROUPE_EINVAL);
    options.interceptor_len--;
    REQUIRE_OK(troupe_proxy_open(scene.node, &options, &proxy));
    const calc_pair_t pair = {1, 1};
    const troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    CHECK_OK(troupe_proxy_call(&request, NULL));
    CHECK_EQ_U64(atomic_load(&begun), 2 * TROUPE_INTERCEPTORS_MAX);
    troupe_proxy_close(&proxy);
    scene_end(&scene);
}

static void so_many_calls_are_answered_later_and_no_more(void)
{
    scene_t scene;
    troupe_slot_t *slots[DUE_MAX + 2];
    scene_begin(&scene);
    const calc_pair_t pair = {1, 1};
    const troupe_request_t later = calc_request(scene.proxy, CALC_LATER, &pair);
    const troupe_request_t ping = calc_request(scene.proxy, CALC_PING, NULL);
    for (uint32_t i = 0; i <= DUE_MAX; i++) {
        REQUIRE_OK(troupe_proxy_begin(&later, &slots[i]));
    }
    CHECK_ERR(troupe_slot_take(&slots[DUE_MAX], NULL), TROUPE_EFULL);
    CHECK_OK(troupe_proxy_call(&ping, NULL)); /* An answer makes room for one more. */
    REQUIRE_OK(troupe_proxy_begin(&later, &slots[DUE_MAX]));
    for (uint32_t i = 0; i < DUE_MAX; i++) {
        CHECK_OK(troupe_proxy_call(&ping, NULL));
    }
    for (uint32_t i = 0; i <= DUE_MAX; i++) {
        CHECK_OK(troupe_slot_take(&slots[i], NULL));
    }
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(headers_of_a_call_have_4096_bytes),
    CHECK_CASE(headers_of_an_answer_have_as_many),
    CHECK_CASE(there_are_eight_interceptors_at_most),
    CHECK_CASE(so_many_calls_are_answered_later_and_no_more),
};

CHECK_MAIN("rpc.limits", cases)
