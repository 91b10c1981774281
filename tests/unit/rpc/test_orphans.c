/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of calls whose servant ends, or begins anew, before it has answered them. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "calc.h"
#include "support/check.h"

#define WAIT_MS 20000

/* ---- servants ---------------------------------------------------------------------------------- */

static _Atomic uint32_t begun;
static bool has_to_fail; /* Else they stop. */

/* Only the first call is left open, and its servant ends. */
static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    troupe_due_t due;
    (void)state;
    if (atomic_fetch_add(&begun, 1) > 0) {
        return troupe_call_reply(call, &(calc_sum_t){request->a + request->b});
    }
    CHECK_OK(troupe_call_defer(call, &due));
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t desk_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)message;
    if (!has_to_fail) {
        troupe_stop(self);
    }
    return has_to_fail ? TROUPE_EINTERNAL : TROUPE_OK;
}

static void desk_serve(troupe_node_t *node, const char *name)
{
    static const calc_desk_methods_t methods = {.add = desk_add, .later = desk_add};
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "desk", .receive = desk_receive};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    options.name = name;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
}

/* ---- callers ----------------------------------------------------------------------------------- */

typedef troupe_err_t (*call_fn)(troupe_node_t *node, troupe_proxy_t *proxy, int method);

static troupe_err_t call_by_thread(troupe_node_t *node, troupe_proxy_t *proxy, int method)
{
    const calc_pair_t pair = {40, 2};
    const troupe_request_t request = calc_request(proxy, method, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    (void)node;
    troupe_err_t err = troupe_proxy_call(&request, &result);
    CHECK(err == TROUPE_OK || strstr(result.text, "servant") != NULL);
    troupe_result_free(&result);
    return err;
}

static _Atomic int asked_error; /* -1: there is no result yet. */

static troupe_err_t asker_on_result(troupe_actor_t *self, void *state,
                                    const troupe_result_t *result, void *context)
{
    (void)state;
    (void)context;
    CHECK(result->error == TROUPE_OK || strstr(result->text, "servant") != NULL);
    atomic_store(&asked_error, (int)result->error);
    troupe_stop(self);
    return TROUPE_OK;
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state, const void *args)
{
    const calc_pair_t pair = {40, 2};
    troupe_request_t request;
    (void)state;
    memcpy(&request, args, sizeof(request));
    request.message = &pair;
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

static troupe_err_t call_by_actor(troupe_node_t *node, troupe_proxy_t *proxy, int method)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "asker", .init = asker_init, .receive = asker_receive};
    const troupe_request_t request = calc_request(proxy, method, NULL);
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    options.args = &request;
    options.args_size = sizeof(request);
    atomic_store(&asked_error, -1);
    REQUIRE_OK(troupe_node_spawn(node, &behavior, &options, &ref));
    CHECK_EVENTUALLY(atomic_load(&asked_error) >= 0, WAIT_MS);
    return (troupe_err_t)atomic_load(&asked_error);
}

/* ---- cases ------------------------------------------------------------------------------------- */

static troupe_proxy_t *open_proxy(troupe_node_t *node, bool by_endpoint)
{
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_proxy_t *proxy = NULL;
    troupe_ref_t listener;
    char url[128];
    options.service = &calc_desk_service;
    if (by_endpoint) {
        endpoint.listener.address = "127.0.0.1:0";
        REQUIRE_OK(troupe_endpoint_open(node, &endpoint, &listener));
        REQUIRE_OK(troupe_listener_get(node, listener, &info));
        (void)snprintf(url, sizeof(url), "troupe+tcp://%s", info.address);
        options.address = url;
    }
    REQUIRE_OK(troupe_proxy_open(by_endpoint ? NULL : node, &options, &proxy));
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    return proxy;
}

/* A node where two serve, the first of which ends with its first call. */
static void check_call(bool by_endpoint, call_fn call, int method, troupe_err_t expected)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    desk_serve(node, "one");
    desk_serve(node, "two");
    troupe_proxy_t *proxy = open_proxy(node, by_endpoint);
    atomic_store(&begun, 0);
    CHECK_ERR(call(node, proxy, method), expected);
    CHECK_EQ_U64(atomic_load(&begun), expected == TROUPE_OK ? 2 : 1);
    troupe_proxy_close(&proxy);
    CHECK_OK(troupe_node_stop(node, WAIT_MS));
    troupe_node_destroy(&node);
}

static void check_calls(int method, troupe_err_t expected)
{
    for (int i = 0; i < 2; i++) {
        has_to_fail = i == 1;
        check_call(false, call_by_thread, method, expected);
        check_call(true, call_by_thread, method, expected);
        check_call(false, call_by_actor, method, expected);
    }
}

static void an_idempotent_call_goes_to_another_servant_when_its_own_ends(void)
{
    check_calls(CALC_ADD, TROUPE_OK);
}

static void any_other_call_ends_with_its_servant(void)
{
    check_calls(CALC_LATER, TROUPE_ESTOPPED);
}

static const check_case_t cases[] = {
    CHECK_CASE(an_idempotent_call_goes_to_another_servant_when_its_own_ends),
    CHECK_CASE(any_other_call_ends_with_its_servant),
};

CHECK_MAIN("rpc.orphans", cases)
