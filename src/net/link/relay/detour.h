/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sessions with peers that cannot be dialled. From best to worst, a session takes one of these ways:
 *
 *     plain     A ---dials--> B     each node sends on its own connections
 *               A <--dials--- B
 *     reverse   A ---dials--> B     B cannot dial the guest A, and sends on A's connections
 *     tunnel    A --> server --> B  the guest A cannot dial B, so a server forwards the frames (route.h)
 *
 * Numbers, credit and resending are the same on each way, so a session on another way continues where the last one
 * ended. A node takes a detour when a dial fails or is slow. It then dials again at growing intervals, and a session
 * on a better way replaces the detour.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RELAY_DETOUR_H
#define TROUPE_LINK_RELAY_DETOUR_H

#include "net/link/relay/hop.h"

void trp_detour_prepare(trp_peer_t *peer);

/* Whether the peer is a guest whose address may be private. Another node, or none, may then answer there. */
static inline bool trp_detour_may_be_hidden(const trp_peer_t *peer)
{
    return peer->is_guest && peer->detour.address != TRP_ADDRESS_PROVED;
}

/* ---- dials ---- */

/* Call when the peer's own dial is about to begin or to wait for its turn. False: its address is not to be dialled. */
bool trp_detour_on_dial(trp_link_t *link, trp_peer_t *peer);
/* That dial has failed. Returns whether the failure is worth a report. */
bool trp_detour_on_failure(trp_link_t *link, trp_peer_t *peer);
void trp_detour_on_route(trp_link_t *link, trp_peer_t *peer);

/* ---- answers to a HELLO ---- */

/* A member of an earlier release that keeps the new guest out, because it could not reach a hidden one. Or NULL. */
const trp_peer_t *trp_detour_find_obstacle(trp_link_t *link, trp_peer_t *guest);
/* The way for a dial-back to a HELLO that has come to the ROUTER. */
trp_way_t trp_detour_choose_answer(trp_link_t *link, trp_peer_t *peer);
/* If the attempt answers a guest, shortens the time for its lookup or its TCP connection. */
void trp_detour_hurry(trp_link_t *link, trp_outbound_t *conn);
/* Replaces a failed answer to a guest by one on the guest's own connection. False: that is not possible. */
bool trp_detour_reverse(trp_link_t *link, trp_outbound_t *conn);

/* ---- sessions ---- */

void trp_detour_begin_session(trp_link_t *link, trp_peer_t *peer);
void trp_detour_end_session(trp_link_t *link, trp_peer_t *peer);
/* Ends the tunnels through that server, in this round: those to `uid`, or all if it is 0. */
void trp_detour_end_tunnels(trp_link_t *link, uint64_t via, uint64_t uid, bool is_closed);

#endif
