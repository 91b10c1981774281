/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/datagram_line.h"

#include <errno.h>

#include "actor/delivery/deliver.h"
#include "actor/lifecycle/spawn.h"
#include "net/gateway/datagram.h"
#include "net/gateway/datagram_socket.h"

typedef struct line_args {
    trp_connector_t *connector; /* Its parent's, who outlives it. */
    trp_gateway_place_t place;
} line_args_t;

/* The session can't be broken off as a stream: what it has sent is in the door's queue, and goes its way. */
static void line_on_refused(trp_datagram_door_t *door)
{
    trp_dispatcher_t *d = door->front->d;
    TRP_LIST_FOREACH_SAFE (at, &door->open) {
        trp_gateway_session_t *session = TRP_CONTAINER_OF(at, trp_gateway_session_t, link);
        trp_connector_note_failure(trp_connector_of(door->plan.source), TRP_CONNECT_REFUSED,
                                   "nobody is at that port");
        trp_datagram_peer_close(trp_datagram_peer_of(session));
        session->end = TROUPE_SESSION_LOST;
        session->is_ended = true;
        trp_system_send(d, trp_dispatcher_ref(d, session->cell->id), TRP_SYSTEM_POISON, 0, NULL, 0);
    }
}

/* The address as the kernel writes it, which is how datagrams come with it. */
static troupe_err_t line_open_session(trp_datagram_door_t *door, trp_source_t *source)
{
    trp_gateway_address_t address;
    socklen_t size = sizeof(address);
    if (getpeername(door->poll.fd, &address.any, &size) != 0) {
        return TROUPE_ESYSTEM;
    }
    trp_datagram_peer_t *peer = trp_datagram_peer_open(door, &address, size);
    if (peer == NULL) {
        return TROUPE_EOVERLOAD;
    }
    source->ops->opened(source, &peer->session);
    return TROUPE_OK;
}

static troupe_err_t line_init(troupe_actor_t *self, void *state, const void *args)
{
    trp_datagram_door_t *door = state;
    const line_args_t *wish = args;
    trp_connector_t *connector = wish->connector;
    const trp_datagram_plan_t plan = {
        .fd = trp_datagram_socket_connect(&wish->place, connector->config.rules.socket_buffer_size),
        .source = &connector->source,
        .accepted = &connector->accepted,
        .errors = &connector->errors,
        .drops = &connector->drops,
        .refused = line_on_refused};
    if (plan.fd < 0) {
        connector->line_error = errno;
        return TROUPE_ESYSTEM;
    }
    troupe_err_t err = trp_datagram_door_open(door, self, &plan);
    if (err != TROUPE_OK) {
        return err;
    }
    err = line_open_session(door, &connector->source);
    if (err != TROUPE_OK) {
        trp_datagram_door_shut(door);
    }
    return err;
}

static troupe_err_t line_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static troupe_err_t line_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)state;
    if (signal->kind == TROUPE_SIGNAL_CHILD_ENDED) {
        troupe_stop(self);
    }
    return TROUPE_OK;
}

static void line_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    trp_datagram_door_shut(state);
}

static const troupe_behavior_t line_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "line",
    .state_size = sizeof(trp_datagram_door_t),
    .init = line_init,
    .receive = line_receive,
    .signal = line_signal,
    .stop = line_stop,
};

troupe_err_t trp_datagram_line_begin(trp_connector_t *connector, troupe_actor_t *parent,
                                     const trp_gateway_place_t *place)
{
    const line_args_t args = {connector, *place};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t line;
    options.place = TROUPE_PLACE_SAME;
    options.args = &args;
    options.args_size = sizeof(args);
    options.supervision.directive = TROUPE_STOP; /* A session that fails is closed. */
    connector->line_error = 0;
    return trp_spawn(parent, &line_behavior, &options, NULL, &line);
}
