/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub_server.h"

#include <stdio.h>

#include <troupe/backplane.h>

#include "harness/clock.h"
#include "hub_wire.h"

#define SERVER_PING_MS 86400000u /* The clients answer none. */
#define SERVER_REDIS_LOOK_NS (2 * BENCH_NS_PER_MS)
#define SERVER_REDIS_PATIENCE_NS (30 * BENCH_NS_PER_S)

static const troupe_text_t server_group = TROUPE_TEXT(BENCH_HUB_GROUP);

troupe_hub_session_t bench_hub_server_session(troupe_text_t id)
{
    return (troupe_hub_session_t){.id = id, .user = id, .groups = &server_group, .group_len = 1};
}

troupe_hub_broadcast_t bench_hub_server_news(troupe_hub_data_t data)
{
    return (troupe_hub_broadcast_t){.to = {.kind = TROUPE_HUB_GROUP, .id = server_group},
                                    .action = BENCH_HUB_NEWS_ACTION,
                                    .data = data};
}

static troupe_err_t server_authenticate(troupe_hub_request_t *request)
{
    const troupe_hub_session_t session = bench_hub_server_session(request->data);
    return request->data.size > 0 ? troupe_hub_admit(request, &session) : TROUPE_OK;
}

static troupe_err_t server_echo(troupe_hub_request_t *request)
{
    return troupe_hub_answer(request, troupe_hub_json(request->data));
}

static troupe_err_t server_tell(troupe_hub_request_t *request)
{
    const troupe_hub_broadcast_t news = bench_hub_server_news(troupe_hub_json(request->data));
    return troupe_hub_broadcast(request->self, request->hub, &news);
}

static const troupe_hub_action_t server_actions[] = {{.name = "echo", .run = server_echo},
                                                     {.name = "tell", .run = server_tell}};
static const troupe_hub_handler_t server_handler = {
    .name = "bench", .actions = server_actions, .action_len = 2, .is_anonymous = true};

static troupe_backplane_t *server_backplane(uint16_t port)
{
    char address[sizeof("127.0.0.1:65535")];
    troupe_redis_options_t options = TROUPE_REDIS_OPTIONS_INIT;
    troupe_backplane_t *backplane = NULL;
    (void)snprintf(address, sizeof(address), "127.0.0.1:%u", (unsigned)port);
    options.address = address;
    options.channel = "bench";
#ifdef TRP_WITHOUT_REDIS
    (void)options;
    bench_must(TROUPE_ECONFIG, "the Redis backplane, which this build lacks");
#else
    bench_must(troupe_redis_create(&options, &backplane), "backplane");
#endif
    return backplane;
}

static troupe_err_t server_await_backplane(const troupe_hub_t *hub)
{
    const uint64_t deadline = bench_clock_now() + SERVER_REDIS_PATIENCE_NS;
    troupe_backplane_info_t info = {.size = sizeof(info)};
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && !info.is_connected) {
        bench_clock_sleep_until(bench_clock_now() + SERVER_REDIS_LOOK_NS);
        err = bench_clock_now() < deadline ? troupe_backplane_get(hub, &info) : TROUPE_ETIMEOUT;
    }
    return err;
}

troupe_hub_t *bench_hub_server_open(const bench_node_t *node, uint16_t redis_port)
{
    troupe_hub_options_t options = TROUPE_HUB_OPTIONS_INIT;
    troupe_hub_t *hub = NULL;
    options.handlers = &server_handler;
    options.handler_len = 1;
    options.authenticate = server_authenticate;
    options.backplane = redis_port != 0 ? server_backplane(redis_port) : NULL;
    bench_must(troupe_hub_open(node->node, &options, &hub), "hub");
    if (redis_port != 0) {
        bench_must(server_await_backplane(hub), "connecting to Redis");
    }
    return hub;
}

troupe_ref_t bench_hub_server_listen(troupe_hub_t *hub)
{
    troupe_listener_options_t options = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_ref_t listener;
    options.address = "127.0.0.1:0";
    options.session.heartbeat.after_ms = SERVER_PING_MS;
    bench_must(troupe_hub_listen(hub, &options, &listener), "listen");
    return listener;
}
