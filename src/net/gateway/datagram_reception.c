/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The doors of listeners: their actors, and who may come in. */

#include "net/gateway/datagram.h"
#include "net/gateway/door.h"
#include "net/gateway/listener.h"

/* The actor's state. */
typedef struct reception {
    trp_datagram_door_t door;
    uint32_t unconfirmed_max; /* The door's part; 0: no bound. */
} reception_t;

static trp_gateway_listener_t *listener_of(const trp_datagram_door_t *door)
{
    return TRP_CONTAINER_OF(door->plan.source, trp_gateway_listener_t, source);
}

/* ---- who comes in ---------------------------------------------------------------------------- */

/* Its part of what all doors together may have, one at least; 0: there is no bound. */
static uint32_t door_share(uint32_t max, uint32_t doors)
{
    return max == 0 || doors == 0 ? max : max / doors > 0 ? max / doors : 1;
}

static void peer_replace(trp_datagram_peer_t *peer)
{
    trp_datagram_peer_close(peer);
    trp_gateway_session_end(&peer->session, TROUPE_SESSION_REPLACED);
}

/* A flood of forged addresses replaces itself. */
static void door_bound_unconfirmed(trp_datagram_door_t *door)
{
    const reception_t *own = TRP_CONTAINER_OF(door, reception_t, door);
    if (own->unconfirmed_max != 0 && door->unconfirmed_len >= own->unconfirmed_max) {
        peer_replace(TRP_CONTAINER_OF(trp_list_first(&door->unconfirmed), trp_datagram_peer_t,
                                      session.peer.unconfirmed_link));
    }
}

/* Who has been silent for longest gives its place to another one. Its actor may need some time to end, so there
 * are a few more for a while, but never many. */
static bool door_replace(trp_datagram_door_t *door, uint32_t connections_max)
{
    const uint32_t more = connections_max / 8 + TRP_DATAGRAM_IN_LEN;
    const uint32_t most = connections_max < UINT32_MAX - more ? connections_max + more : UINT32_MAX;
    trp_node_link_t *silent = trp_list_first(&door->open);
    if (silent == NULL || !trp_source_has_room(door->plan.source, most, false)) {
        return false;
    }
    peer_replace(TRP_CONTAINER_OF(silent, trp_datagram_peer_t, session.link));
    return true;
}

static bool door_has_room(trp_datagram_door_t *door)
{
    const trp_gateway_listener_config_t *config = &listener_of(door)->config;
    bool has_room = trp_source_has_room(door->plan.source, config->connections_max, false) ||
                    (config->replaces_silent && door_replace(door, config->connections_max));
    door->tally.refused_full += has_room ? 0 : 1;
    return has_room;
}

static bool door_has_token(trp_datagram_door_t *door)
{
    bool has_token = trp_allowance_take(&listener_of(door)->accepts, door->front->d->now);
    door->tally.refused_rate += has_token ? 0 : 1;
    return has_token;
}

static void door_dismiss(trp_datagram_door_t *door, const struct sockaddr *address)
{
    trp_crowd_leave(&listener_of(door)->crowd, address);
}

static bool door_admits(trp_datagram_door_t *door, const struct sockaddr *address, socklen_t size)
{
    trp_gateway_listener_t *listener = listener_of(door);
    const trp_gateway_listener_config_t *config = &listener->config;
    if (door->closing_ns != 0 ||
        (config->usher != NULL &&
         config->usher(address, size, config->usher_context) == TROUPE_PLACE_NOWHERE)) {
        return false;
    }
    if (!trp_crowd_enter(&listener->crowd, address)) {
        door->tally.refused_address++;
        return false;
    }
    if (!door_has_token(door) || !door_has_room(door)) {
        door_dismiss(door, address);
        return false;
    }
    door_bound_unconfirmed(door);
    return true;
}

/* ---- the actor ------------------------------------------------------------------------------- */

static troupe_err_t door_init(troupe_actor_t *self, void *state, const void *args)
{
    reception_t *own = state;
    const trp_door_args_t *wish = args;
    trp_gateway_listener_t *listener = trp_gateway_find(wish->gateway, wish->listener);
    if (listener == NULL) {
        return TROUPE_ESTOPPED;
    }
    int fd = trp_gateway_listener_take_socket(listener, wish->index);
    const trp_datagram_plan_t plan = {.fd = fd,
                                      .source = &listener->source,
                                      .admits = door_admits,
                                      .dismiss = door_dismiss,
                                      .amplification_max = listener->config.amplification_max,
                                      .is_exact = listener->config.replaces_silent,
                                      .accepted = &listener->accepted,
                                      .refused_address = &listener->refused_address,
                                      .refused_rate = &listener->refused_rate,
                                      .errors = &listener->errors,
                                      .drops = &listener->drops};
    own->unconfirmed_max = door_share(listener->config.unconfirmed_max, listener->sockets_len);
    troupe_err_t err = fd < 0 ? TROUPE_ESTOPPED : trp_datagram_door_open(&own->door, self, &plan);
    if (err == TROUPE_OK) {
        trp_door_announce(listener, wish->index, troupe_self(self).id, &own->door.entrance);
    }
    trp_gateway_listener_unref(&listener); /* An open door has its own. */
    return err;
}

static troupe_err_t door_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

/* When the dispatcher ends without asking anybody, not even the listener need be there any more, so the door has
 * a reference to it, and its own socket. */
static void door_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    trp_datagram_door_shut(&((reception_t *)state)->door);
}

const troupe_behavior_t trp_datagram_door_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "door",
    .state_size = sizeof(reception_t),
    .init = door_init,
    .receive = door_receive,
    .stop = door_stop,
};
