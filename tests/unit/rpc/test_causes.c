/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests that no call fails without a word: each error that a caller can get says why. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <string.h>

#include "calc.h"
#include "nodes.h"
#include "support/check.h"

#define WAIT_MS 20000
#define CALL_MS 60000u

/* ---- the servant ------------------------------------------------------------------------------- */

/* What `add` does, by its first number. */
enum { ADD_FORGETS = 1, ADD_RETURNS, ADD_FAILS, ADD_RAISES, ADD_BLOCKS };

static _Atomic uint32_t kept;
static _Atomic bool is_blocked;

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    const calc_too_large_t limit = {1};
    (void)state;
    switch (request->a) {
    case ADD_RETURNS:
        return (troupe_err_t)request->b;
    case ADD_FAILS:
        return troupe_call_fail(call, (troupe_err_t)request->b, NULL);
    case ADD_RAISES:
        return troupe_call_raise(call, &calc_too_large_layout, &limit);
    case ADD_BLOCKS:
        atomic_store(&is_blocked, true);
        return troupe_hold(self, CALL_MS);
    default:
        return TROUPE_OK;
    }
}

static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    troupe_due_t due;
    (void)self;
    (void)state;
    (void)request;
    atomic_fetch_add(&kept, 1);
    return troupe_call_defer(call, &due);
}

static troupe_err_t desk_echo(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_line_t *request)
{
    (void)self;
    (void)state;
    return troupe_call_reply(call, request);
}

static troupe_ref_t desk_serve(troupe_node_t *node, const char *name, uint32_t queue_len_max)
{
    static const calc_desk_methods_t methods = {
        .add = desk_add, .later = desk_later, .echo = desk_echo};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    options.name = name;
    options.queue_len_max = queue_len_max;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
    return ref;
}

/* ---- the caller -------------------------------------------------------------------------------- */

typedef struct scene {
    troupe_node_t *node;
    troupe_ref_t servant;
} scene_t;

static void scene_begin(scene_t *scene)
{
    scene->node = node_up(NULL);
    scene->servant = desk_serve(scene->node, "one", 0);
    atomic_store(&kept, 0);
    atomic_store(&is_blocked, false);
}

static troupe_proxy_t *proxy_open(troupe_node_t *node, troupe_proxy_options_t options)
{
    troupe_proxy_t *proxy = NULL;
    options.service = options.service != NULL ? options.service : &calc_desk_service;
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    return proxy;
}

static void check_result(troupe_result_t *result, troupe_err_t expected, const char *word)
{
    CHECK_ERR(result->error, expected);
    if (strstr(result->text, word) == NULL || result->text[0] == '\0') {
        CHECK_FAIL("%s: \"%s\" doesn't say \"%s\"", troupe_err_name(expected), result->text, word);
    }
    troupe_result_free(result);
}

/* Calls, and ends the proxy. */
static void check_call(troupe_proxy_t *proxy, int method, const void *message,
                       troupe_err_t expected, const char *word)
{
    const troupe_request_t request = calc_request(proxy, method, message);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_ERR(troupe_proxy_call(&request, &result), expected);
    check_result(&result, expected, word);
    troupe_proxy_close(&proxy);
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void a_servant_that_fails_says_something(void)
{
    const troupe_proxy_options_t none = TROUPE_PROXY_OPTIONS_INIT;
    scene_t scene;
    scene_begin(&scene);
    troupe_node_t *node = scene.node;
    check_call(proxy_open(node, none), CALC_ADD, &(calc_pair_t){ADD_FORGETS, 0}, TROUPE_EFAILED,
               "has not answered");
    check_call(proxy_open(node, none), CALC_PING, NULL, TROUPE_EMETHOD, "method");
    check_call(proxy_open(node, none), CALC_SECRET, NULL, TROUPE_EPERM, "permission");
    /* Whatever its function returns, or fails with. */
    for (int error = TROUPE_EINVAL; error <= TROUPE_EMETHOD; error++) {
        if (error != TROUPE_ERAISED) {
            check_call(proxy_open(node, none), CALC_ADD, &(calc_pair_t){ADD_RETURNS, error},
                       (troupe_err_t)error, "");
            check_call(proxy_open(node, none), CALC_ADD, &(calc_pair_t){ADD_FAILS, error},
                       (troupe_err_t)error, "");
        }
    }
    node_end(&scene.node);
}

static void a_request_that_is_wrong_says_what_is(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_call_options_t call = TROUPE_CALL_OPTIONS_INIT;
    troupe_result_t result = TROUPE_RESULT_INIT;
    char value[TROUPE_HEADERS_SIZE_MAX];
    scene_t scene;
    scene_begin(&scene);
    check_call(proxy_open(scene.node, options), CALC_ECHO, &(calc_line_t){{"\xff", 1}},
               TROUPE_EBODY, "UTF-8");
    options.reply_size_max = 10;
    check_call(proxy_open(scene.node, options), CALC_ECHO, &(calc_line_t){{"0123456789", 10}},
               TROUPE_ETOOBIG, "10 at most");
    options.reply_size_max = 0;
    troupe_proxy_t *proxy = proxy_open(scene.node, options);
    troupe_request_t request = calc_request(proxy, CALC_ADD, &(calc_pair_t){0, 0});
    memset(value, 'a', sizeof(value));
    const troupe_header_t header = {troupe_text_from("long"), {value, sizeof(value)}};
    call.headers = &header;
    call.header_len = 1;
    request.options = &call;
    (void)!troupe_proxy_call(&request, &result);
    check_result(&result, TROUPE_ETOOBIG, "headers");
    (void)!troupe_proxy_call(NULL, &result);
    check_result(&result, TROUPE_EINVAL, "argument");
    troupe_proxy_close(&proxy);
    node_end(&scene.node);
}

static void who_is_not_there_is_named(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_service_t other = calc_desk_service;
    troupe_port_t *port = NULL;
    scene_t scene;
    scene_begin(&scene);
    other.name = "calc.shop";
    options.service = &other;
    check_call(proxy_open(scene.node, options), CALC_ADD, &(calc_pair_t){0, 0}, TROUPE_ENOENT,
               "nobody serves calc.shop");
    options.service = NULL;
    options.servant = (troupe_ref_t){12345, scene.servant.id};
    check_call(proxy_open(scene.node, options), CALC_ADD, &(calc_pair_t){0, 0}, TROUPE_ENODE,
               "member");
    options.servant = desk_serve(scene.node, "two", 0);
    REQUIRE_OK(troupe_port_open(scene.node, &port));
    troupe_port_poison(port, options.servant);
    troupe_port_close(&port);
    CHECK_EVENTUALLY(services_count(scene.node) == 1, WAIT_MS);
    check_call(proxy_open(scene.node, options), CALC_ADD, &(calc_pair_t){0, 0}, TROUPE_ENOACTOR,
               "servant");
    other.hash++;
    other.name = calc_desk_service.name;
    options.service = &other;
    options.servant = scene.servant;
    troupe_proxy_t *proxy = proxy_open(scene.node, options);
    (void)!troupe_proxy_wait(proxy, WAIT_MS);
    check_call(proxy, CALC_ADD, &(calc_pair_t){0, 0}, TROUPE_EVERSION, "version");
    node_end(&scene.node);
}

static void overload_and_time_say_so(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_slot_t *slots[2];
    scene_t scene;
    scene_begin(&scene);
    options.timeout_ms = 20;
    check_call(proxy_open(scene.node, options), CALC_LATER, &(calc_pair_t){0, 0}, TROUPE_ETIMEOUT,
               "time");
    options.timeout_ms = CALL_MS;
    options.calls_max = 1;
    troupe_proxy_t *proxy = proxy_open(scene.node, options);
    const troupe_request_t later = calc_request(proxy, CALC_LATER, &(calc_pair_t){0, 0});
    REQUIRE_OK(troupe_proxy_begin(&later, &slots[0]));
    troupe_result_t result = TROUPE_RESULT_INIT;
    (void)!troupe_proxy_call(&later, &result);
    check_result(&result, TROUPE_EFULL, "too many calls");
    troupe_slot_cancel(&slots[0]);
    troupe_proxy_close(&proxy);
    options.calls_max = 0;
    options.servant = desk_serve(scene.node, "two", 1);
    proxy = proxy_open(scene.node, options);
    const troupe_request_t block = calc_request(proxy, CALC_ADD, &(calc_pair_t){ADD_BLOCKS, 0});
    for (int i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_proxy_begin(&block, &slots[i]));
        CHECK_EVENTUALLY(atomic_load(&is_blocked), WAIT_MS);
        (void)CHECK_WAIT(troupe_slot_is_done(slots[i]), 100);
    }
    check_call(proxy, CALC_ADD, &(calc_pair_t){0, 0}, TROUPE_EFULL, "too many calls");
    troupe_slot_cancel(&slots[0]);
    troupe_slot_cancel(&slots[1]);
    node_kill_servant(scene.node, options.servant);
    node_end(&scene.node);
}

static troupe_slot_t *begin_later(troupe_proxy_t *proxy)
{
    const troupe_request_t later = calc_request(proxy, CALC_LATER, &(calc_pair_t){0, 0});
    troupe_slot_t *slot = NULL;
    uint32_t before = atomic_load(&kept);
    REQUIRE_OK(troupe_proxy_begin(&later, &slot));
    CHECK_EVENTUALLY(atomic_load(&kept) > before, WAIT_MS);
    return slot;
}

static void check_slot(troupe_slot_t *slot, troupe_err_t expected, const char *word)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    (void)!troupe_slot_take(&slot, &result);
    check_result(&result, expected, word);
}

/* The servant, the proxy, the caller's node. */
static void whatever_ends_a_call_is_named(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    scene_t scene;
    scene_begin(&scene);
    options.timeout_ms = CALL_MS;
    troupe_port_t *port = NULL;
    troupe_proxy_t *proxy = proxy_open(scene.node, options);
    troupe_proxy_t *closed = proxy_open(scene.node, options);
    troupe_slot_t *slot = begin_later(closed);
    troupe_proxy_close(&closed);
    check_slot(slot, TROUPE_ESTOPPED, "proxy was closed");
    slot = begin_later(proxy);
    REQUIRE_OK(troupe_port_open(scene.node, &port));
    troupe_port_poison(port, scene.servant);
    check_slot(slot, TROUPE_ESTOPPED, "servant");
    troupe_port_close(&port);
    (void)desk_serve(scene.node, "two", 0);
    slot = begin_later(proxy);
    CHECK_OK(troupe_node_stop(scene.node, WAIT_MS));
    check_slot(slot, TROUPE_ESTOPPED, "node stops");
    troupe_proxy_close(&proxy);
    troupe_node_destroy(&scene.node);
}

static void the_end_of_another_node_is_named(void)
{
    troupe_node_t *node = node_up(NULL);
    troupe_node_t *server = node_up(node);
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    (void)desk_serve(server, "one", 0);
    options.timeout_ms = CALL_MS;
    troupe_proxy_t *proxy = proxy_open(node, options);
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    troupe_slot_t *slot = begin_later(proxy);
    CHECK(troupe_node_stop(server, 0) != TROUPE_OK); /* It has no time to answer. */
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_err_t err = troupe_slot_take(&slot, &result);
    CHECK(err == TROUPE_EUNREACHABLE || err == TROUPE_ESTOPPED); /* Whichever is heard first. */
    check_result(&result, err, "the servant");
    troupe_node_destroy(&server);
    troupe_proxy_close(&proxy);
    node_end(&node);
}

static void an_endpoint_that_is_not_there_is_named(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    options.address = "troupe+tcp://127.0.0.1:1";
    options.dispatch_timeout_ms = 100;
    check_call(proxy_open(NULL, options), CALC_ADD, &(calc_pair_t){0, 0}, TROUPE_EUNREACHABLE, "");
}

static const check_case_t cases[] = {
    CHECK_CASE(a_servant_that_fails_says_something),
    CHECK_CASE(a_request_that_is_wrong_says_what_is),
    CHECK_CASE(who_is_not_there_is_named),
    CHECK_CASE(overload_and_time_say_so),
    CHECK_CASE(whatever_ends_a_call_is_named),
    CHECK_CASE(the_end_of_another_node_is_named),
    CHECK_CASE(an_endpoint_that_is_not_there_is_named),
};

CHECK_MAIN("rpc.causes", cases)
