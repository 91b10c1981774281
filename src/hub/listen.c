/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A listener of the gateway whose sessions are a hub's connections. */

#include <troupe/hub.h>

#include "hub/codec/envelope.h"
#include "hub/connection/connection_actor.h"
#include "net/gateway/websocket/websocket_handshake.h"

#define LISTEN_PING_MS 30000u

/* The program's routes, guarded if there is an authenticator. A listener may restart, so they are
 * the node's. */
typedef struct paths {
    trp_node_cleanup_t ward;
    troupe_websocket_route_t routes[];
} paths_t;

static void paths_destroy(trp_node_cleanup_t *ward)
{
    trp_free(TRP_CONTAINER_OF(ward, paths_t, ward));
}

static troupe_err_t listen_guard(troupe_hub_t *hub, troupe_websocket_options_t *websocket)
{
    paths_t *paths = trp_alloc(sizeof(*paths) + websocket->route_len * sizeof(paths->routes[0]));
    if (paths == NULL) {
        return TROUPE_ENOMEM;
    }
    paths->ward.destroy = paths_destroy;
    trp_node_cleanups_add(&hub->runtime->cleanups, &paths->ward);
    for (size_t i = 0; i < websocket->route_len; i++) {
        paths->routes[i] = websocket->routes[i];
        paths->routes[i].is_guarded = hub->options.authenticate != NULL;
    }
    websocket->routes = paths->routes;
    return TROUPE_OK;
}

static void listen_set_session(const trp_hub_connection_args_t *args,
                               troupe_session_options_t *session)
{
    session->behavior = &args->hub->behavior;
    session->args = args;
    session->args_size = sizeof(*args);
    session->framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    session->framing.kind = TROUPE_FRAMING_WEBSOCKET_TEXT;
    session->framing.frame_size_max = args->hub->options.limits.message_size_max;
    session->slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    if (session->heartbeat.after_ms == 0) {
        session->heartbeat.after_ms = LISTEN_PING_MS;
    }
}

static const char *listen_complain(const troupe_session_options_t *session)
{
    const char *text = trp_ws_options_complain(session);
    const size_t len =
        text == NULL && session->websocket != NULL ? session->websocket->route_len : 0;
    for (size_t i = 0; i < len; i++) {
        if (session->websocket->routes[i].behavior != NULL) {
            return "websocket.routes: those of a hub have no behaviors";
        }
    }
    return text;
}

troupe_err_t troupe_hub_listen(troupe_hub_t *hub, const troupe_listener_options_t *options,
                               troupe_ref_t *ret_listener)
{
    if (hub == NULL || options == NULL || options->size != sizeof(*options)) {
        return TROUPE_EINVAL;
    }
    if (hub->options.is_send_only) {
        return TROUPE_EPERM;
    }
    const trp_hub_connection_args_t args = {.hub = hub};
    troupe_listener_options_t listener = *options;
    listen_set_session(&args, &listener.session);
    const char *text = listen_complain(&listener.session);
    if (text != NULL) {
        TRP_LOG(hub->runtime->log, TROUPE_LOG_HUB, TROUPE_LOG_ERROR, "listener.options",
                "text=\"%s\"", text);
        return TROUPE_EINVAL;
    }
    troupe_websocket_options_t websocket = trp_ws_options_complete(listener.session.websocket);
    websocket.subprotocols = TRP_HUB_JSON "," TRP_HUB_MSGPACK;
    listener.session.websocket = &websocket;
    troupe_err_t err = listen_guard(hub, &websocket);
    return err == TROUPE_OK ? troupe_node_listen(hub->runtime->node, &listener, ret_listener) : err;
}
