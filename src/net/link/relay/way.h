/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the rest of the link needs to know about detours and routes. They are built on top of dials and sessions, which
 * therefore call them through hooks.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RELAY_WAY_H
#define TROUPE_LINK_RELAY_WAY_H

#include <string.h>
#include <zmq.h>

#include "net/link/state.h"

struct trp_relay_hooks {
    void (*prepare)(trp_peer_t *peer);
    /* The peer's own dial is about to begin or to wait for its turn. False: its address is not to be dialled. */
    bool (*on_dial)(trp_link_t *link, trp_peer_t *peer);
    /* That dial has failed. Returns whether the failure is worth a report. */
    bool (*on_failure)(trp_link_t *link, trp_peer_t *peer);
    /* An actor's message waits for a session. */
    void (*on_demand)(trp_link_t *link, trp_peer_t *peer);
    void (*begin_session)(trp_link_t *link, trp_peer_t *peer);
    void (*end_session)(trp_link_t *link, trp_peer_t *peer);
    void (*end_peer)(trp_link_t *link, trp_peer_t *peer);
    /* A RELAY frame has come on that lane of the peer's session. An error must end the session. */
    troupe_err_t (*take_records)(trp_link_t *link, trp_peer_t *from, trp_lane_t lane,
                                 trp_view_t frame);
    /* Takes the socket's pending events, before a dial is given up for a detour. */
    void (*take_events)(trp_link_t *link, trp_socket_t *socket);
    /* See trp_receive_reverse. */
    size_t (*take_reverse)(trp_link_t *link, trp_socket_t *socket, zmq_msg_t *frame);
};

/* Whether the peer is a server that forwards records. */
static inline bool trp_peer_relays(const trp_peer_t *peer)
{
    return trp_peer_can(peer, TRP_LINK_CAP_RELAY) && !trp_peer_can(peer, TRP_LINK_CAP_GUEST);
}

/* Whether the peer is a guest that takes detours. */
static inline bool trp_peer_is_relayed_guest(const trp_peer_t *peer)
{
    return trp_peer_can(peer, TRP_LINK_CAP_RELAY) && trp_peer_can(peer, TRP_LINK_CAP_GUEST);
}

/* Whether the peer is a guest whose address may be private. Another node, or none, may then answer there. */
static inline bool trp_peer_may_be_hidden(const trp_peer_t *peer)
{
    return peer->is_guest && peer->detour.address != TRP_ADDRESS_PROVED;
}

/* Whether the peer's link is on standby, or will be once it has a route. */
static inline bool trp_peer_is_standby(const trp_link_t *link, const trp_peer_t *peer)
{
    return link->options.links_on_demand && peer->is_guest && !peer->route.has_left_standby;
}

static inline bool trp_peer_has_own_address(const trp_link_t *link, const trp_peer_t *peer)
{
    return trp_peer_may_be_hidden(peer) && strcmp(peer->dial.address, link->advertise) == 0;
}

/* ---- answers to a guest's HELLO ---- */

/* A member of an earlier release that keeps the new guest out, because it could not reach a hidden one. Or NULL. */
const trp_peer_t *trp_way_find_obstacle(trp_link_t *link, trp_peer_t *guest);
bool trp_way_may_reverse(trp_link_t *link, trp_peer_t *peer);
/* The way for a dial-back to a HELLO that has come to the ROUTER. */
trp_way_t trp_way_choose_answer(trp_link_t *link, trp_peer_t *peer);
/* If the attempt answers a guest, shortens the time for its lookup or its TCP connection. */
void trp_way_hurry(trp_link_t *link, trp_outbound_t *conn);

#endif
