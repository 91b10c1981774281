/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node with a hub and a plain WebSocket listener, for scripts (tests/support/hubgate.py).
 *
 *     troupe-hubgate [OPTION=VALUE...] [--NODE.OPTION=VALUE...]
 *
 * Once the node is up it says {"hub":"127.0.0.1:PORT","echo":"127.0.0.1:PORT","node":ADDRESS} and
 * obeys its standard input, with a line of JSON for each order. When that ends it stops in order.
 * The log goes to standard error.
 *
 *     info       what the hub counts, "hooks" that ran, and the listeners "hub" and "echo"
 *     post JSON  broadcasts from outside of any actor, JSON as for test:broadcast; {"error":NAME}
 *
 * Options of the node are those of `troupe node`: --node.bind=, --cluster.seeds= ... The others:
 *
 *     port, echo_port            free ones by default
 *     certificate, key           TLS; these and the next four lines are of both listeners
 *     certificate2, key2, proxy_protocol=1, per_address, banned (an IPv4 address)
 *     deflate=1, ratio_max, origins, fragments_max, message_size_max
 *     handshake_ms, frame_ms, ping_ms, pong_ms
 *     send_size_max, socket_buffer_size
 *     actions_max, commands_max, intake_max, wait_ms, action_ms, broadcast_ms
 *     error_prefix, token_parameter, keeps_session=1, admits_on_failure=1
 *     redis                      the address of a Redis backplane
 *     history_len, history_ms    16, and for any time
 *
 * Both listeners serve /healthz, /index.html, /large.bin (1 MiB) and a file whose path needs encoding.
 * The hub is on all other paths.
 *
 * Actions. Each is there as test:NAME for anybody, and as user:NAME for who has a session.
 *
 *     echo ANY                   answers with it
 *     add {a,b}                  a typed body of two i32, which comes back with "sum"
 *     delay {ms,...}             answers with the same after so long
 *     never                      is deferred, and not answered
 *     reject ANY                 the error "test:error:rejected", with these details
 *     fail                       the handler fails
 *     whoami                     {connection,session,user,groups}; session and user may be null
 *     join "G", leave "G"        troupe_hub_join, troupe_hub_leave
 *     notify ANY                 a broadcast "test:event" to the caller alone, then the answer
 *     broadcast {...}            to all, or to one of connection, session, group, groups:[...];
 *                                except_connection, except_session; action ("test:event"); data.
 *                                With count there are so many, with the data {n,pad}: n counts from
 *                                first (0), pad has size bytes. With confirmed:true the answer is
 *                                the receipt {connections,error}
 *     refresh {session,groups}   troupe_hub_refresh
 *     ban {session}              troupe_hub_disconnect
 *     close {code,reason}        closes the connection; 1000 by default
 *     stats                      what the hub counts, and of this connection "running" (delay and
 *                                never) and "running_max"
 *
 * What the library refuses an action is rejected with the name of the error, "TROUPE_EINVAL".
 *
 * The token is that of `auth:` or of the query, else the cookie "token", else the header X-Token:
 *
 *     none                       anonymous
 *     bad...                     is refused
 *     fail, never                the authenticator fails; it does not answer
 *     error:NUMBER               the authenticator fails with that error
 *     expires:MS:USER            the login expires after so long
 *     until:S:USER               the login expires at that second since 1970
 *     uses:N:USER                in place of USER: admitted so many times, and then refused
 *     later:MS:TOKEN             as TOKEN, after so long
 *     USER[,GROUP...]            the session "s-USER", in these groups
 *
 * Clients may join all groups but "secret...". "history:..." have a history, "presence:..."
 * presence, and "room:..." both.
 *
 * The plain listener has the subprotocols echo.v2 and echo.v1. Its sessions send each message back
 * as what it was, but for the texts "!close CODE REASON", "!stop" and "!fail". Routes:
 *
 *     /echo, /any/...            just that
 *     /hello?v=2, /hello?debug   says "hello" first
 *     /guarded                   ?status=N is refused so, ?stop and ?never are not answered, and
 *                                ?later is accepted after 50 ms. Else it is accepted, and told in
 *                                four binary messages the path, and the parameter, header (X-Probe)
 *                                and cookie "probe"; "-" for none */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/backplane.h>

#include "actions.h"
#include "broadcasts.h"
#include "counters.h"
#include "echo.h"
#include "settings.h"

#define PATIENCE_MS 60000u

typedef struct hubgate {
    settings_t settings;
    troupe_node_t *node;
    actions_context_t context;
    troupe_websocket_options_t echo_websocket;
    troupe_ref_t hub_listener;
    troupe_ref_t echo_listener;
} hubgate_t;

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "troupe-hubgate: %s: %s\n", what, troupe_err_name(err));
        exit(1);
    }
}

/* Takes the object. */
static void say(cJSON *object)
{
    char *text = cJSON_PrintUnformatted(object);
    (void)puts(text);
    (void)fflush(stdout);
    cJSON_free(text);
    cJSON_Delete(object);
}

static void hubgate_log(const troupe_log_record_t *record, void *user)
{
    char text[1024];
    (void)user;
    (void)troupe_log_format_text(record, text, sizeof(text));
    (void)fprintf(stderr, "%s\n", text);
}

static void hubgate_start(hubgate_t *gate)
{
    troupe_node_options_t options = *troupe_config_node_options(gate->settings.config);
    options.log = hubgate_log;
    must(troupe_node_create(&options, &gate->node), "a node");
    must(troupe_node_start(gate->node), "its start");
    must(troupe_node_wait_up(gate->node, PATIENCE_MS), "its cluster");
}

static void hubgate_open_hub(hubgate_t *gate)
{
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    troupe_listener_options_t options = gate->settings.listener;
    (void)snprintf(address, sizeof(address), "%s127.0.0.1:%u",
                   gate->settings.has_proxy_protocol ? "proxy:" : "", gate->settings.port);
    options.address = address;
    actions_install(&gate->settings.hub, &gate->context);
#ifndef TRP_WITHOUT_REDIS
    if (gate->settings.redis != NULL) {
        must(troupe_redis_create(
                 TROUPE_WITH(redis, .address = gate->settings.redis, .channel = "hubgate"),
                 &gate->settings.hub.backplane),
             "a backplane");
    }
#endif
    must(troupe_hub_open(gate->node, &gate->settings.hub, &gate->context.hub), "a hub");
    must(troupe_hub_listen(gate->context.hub, &options, &gate->hub_listener), "its listener");
}

static void hubgate_open_echo(hubgate_t *gate)
{
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    troupe_listener_options_t options = gate->settings.listener;
    (void)snprintf(address, sizeof(address), "%s127.0.0.1:%u",
                   gate->settings.has_proxy_protocol ? "proxy:" : "", gate->settings.echo_port);
    options.address = address;
    options.session.framing.frame_size_max = gate->settings.hub.limits.message_size_max;
    gate->echo_websocket = gate->settings.websocket;
    echo_install(&options.session, &gate->echo_websocket);
    must(troupe_node_listen(gate->node, &options, &gate->echo_listener), "the plain listener");
}

static troupe_listener_info_t hubgate_listener(const hubgate_t *gate, troupe_ref_t listener)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    must(troupe_listener_get(gate->node, listener, &info), "a listener's counters");
    return info;
}

static void hubgate_say_addresses(const hubgate_t *gate)
{
    troupe_listener_info_t hub = hubgate_listener(gate, gate->hub_listener);
    troupe_listener_info_t echo = hubgate_listener(gate, gate->echo_listener);
    cJSON *addresses = cJSON_CreateObject();
    cJSON_AddStringToObject(addresses, "hub", hub.address);
    cJSON_AddStringToObject(addresses, "echo", echo.address);
    cJSON_AddStringToObject(addresses, "node", troupe_node_address(gate->node));
    say(addresses);
}

static void hubgate_say_info(hubgate_t *gate)
{
    troupe_listener_info_t hub = hubgate_listener(gate, gate->hub_listener);
    troupe_listener_info_t echo = hubgate_listener(gate, gate->echo_listener);
    cJSON *info = counters_of_hub(gate->context.hub);
    cJSON *hooks = cJSON_AddObjectToObject(info, "hooks");
    counters_add(hooks, "connected", atomic_load(&gate->context.connected));
    counters_add(hooks, "authenticated", atomic_load(&gate->context.authenticated));
    counters_add(hooks, "disconnected", atomic_load(&gate->context.disconnected));
    cJSON_AddItemToObject(info, "hub", counters_of_listener(&hub));
    cJSON_AddItemToObject(info, "echo", counters_of_listener(&echo));
    say(info);
}

static void say_error(troupe_err_t err)
{
    cJSON *answer = cJSON_CreateObject();
    cJSON_AddStringToObject(answer, "error", troupe_err_name(err));
    say(answer);
}

static void hubgate_post(const hubgate_t *gate, const char *text)
{
    broadcaster_t outsider = {.hub = gate->context.hub};
    cJSON *order = cJSON_Parse(text);
    say_error(order != NULL ? broadcasts_send(&outsider, order) : TROUPE_EINVAL);
    cJSON_Delete(order);
}

static void hubgate_obey(hubgate_t *gate)
{
    char *line = NULL;
    size_t capacity = 0;
    while (getline(&line, &capacity, stdin) > 0) {
        if (strcmp(line, "info\n") == 0) {
            hubgate_say_info(gate);
        } else if (strncmp(line, "post ", 5) == 0) {
            hubgate_post(gate, line + 5);
        } else {
            say_error(TROUPE_ENOENT);
        }
    }
    free(line);
}

int main(int argc, char **argv)
{
    hubgate_t gate = {0};
    must(settings_init(&gate.settings, argc, argv), "the options");
    hubgate_start(&gate);
    hubgate_open_hub(&gate);
    hubgate_open_echo(&gate);
    hubgate_say_addresses(&gate);
    hubgate_obey(&gate);
    /* A drain that was cut short, for requests that are never answered, is no fault. */
    troupe_err_t err = troupe_node_stop(gate.node, PATIENCE_MS);
    must(err == TROUPE_ETIMEOUT ? TROUPE_OK : err, "to stop");
    troupe_node_destroy(&gate.node);
    settings_fini(&gate.settings);
    return 0;
}
