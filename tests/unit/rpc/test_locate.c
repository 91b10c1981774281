/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of proxies whose address is an actor's path on another node. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <stdio.h>

#include "calc.h"
#include "nodes.h"
#include "support/check.h"

#define WAIT_MS 20000

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    return troupe_call_reply(call, &(calc_sum_t){request->a + request->b});
}

static void desk_serve(troupe_node_t *node, const char *name)
{
    static const calc_desk_methods_t methods = {.add = desk_add};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    options.name = name;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
}

static troupe_err_t open_at(troupe_node_t *node, const char *host, const char *path,
                            troupe_proxy_t **ret_proxy)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    char address[256];
    (void)snprintf(address, sizeof(address), "troupe://%s%s", host, path);
    options.service = &calc_desk_service;
    options.address = address;
    return troupe_proxy_open(node, &options, ret_proxy);
}

static void check_sum(troupe_proxy_t *proxy)
{
    const calc_pair_t pair = {40, 2};
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    if (CHECK_OK(troupe_proxy_call(&add, &result))) {
        CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, 42);
    }
    troupe_result_free(&result);
}

static void a_path_on_another_node_is_an_address(void)
{
    troupe_node_t *client = node_up(NULL);
    troupe_node_t *server = node_up(client);
    troupe_proxy_t *proxy = NULL;
    desk_serve(server, "till");
    REQUIRE_OK(open_at(client, troupe_node_address(server), "/user/till", &proxy));
    check_sum(proxy);
    troupe_proxy_close(&proxy);
    REQUIRE_OK(open_at(server, troupe_node_address(server), "/user/till", &proxy));
    check_sum(proxy);
    troupe_proxy_close(&proxy);
    CHECK_ERR(open_at(client, troupe_node_address(server), "/user/nobody", &proxy), TROUPE_ENOENT);
    CHECK_ERR(open_at(client, "127.0.0.1:1", "/user/till", &proxy), TROUPE_ENODE);
    CHECK_ERR(open_at(client, "127.0.0.1:1", "", &proxy), TROUPE_EINVAL);
    CHECK_NULL(proxy);
    node_end(&server);
    node_end(&client);
}

static _Atomic int opened;

static troupe_err_t opener_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static troupe_err_t opener_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_node_t *node = troupe_actor_node(self);
    troupe_proxy_t *proxy = NULL;
    (void)state;
    (void)args;
    atomic_store(&opened, (int)open_at(node, troupe_node_address(node), "/user/till", &proxy));
    return TROUPE_OK;
}

static void a_dispatcher_does_not_wait_for_another_node(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "opener", .init = opener_init, .receive = opener_receive};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_node_t *node = node_up(NULL);
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(node, &behavior, &options, &ref));
    CHECK_ERR((troupe_err_t)atomic_load(&opened), TROUPE_ETHREAD);
    node_end(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_path_on_another_node_is_an_address),
    CHECK_CASE(a_dispatcher_does_not_wait_for_another_node),
};

CHECK_MAIN("rpc.locate", cases)
