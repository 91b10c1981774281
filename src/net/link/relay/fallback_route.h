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
 * ended. A node takes a fallback route when a dial fails or is slow. It then dials again at growing intervals, and a
 * session on a better way replaces the fallback route.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RELAY_FALLBACK_ROUTE_H
#define TROUPE_LINK_RELAY_FALLBACK_ROUTE_H

#include "net/link/relay/hop.h"

void trp_fallback_route_prepare(trp_peer_t *peer);

/* ---- dials ----------------------------------------------------------------------------------- */

/* The peer's own dial is about to begin or to wait for its turn. False: its address is not to be dialled. */
bool trp_fallback_route_on_dial(trp_link_t *link, trp_peer_t *peer);
/* That dial has failed. Returns whether the failure is worth a report. */
bool trp_fallback_route_on_failure(trp_link_t *link, trp_peer_t *peer);

/* ---- sessions -------------------------------------------------------------------------------- */

void trp_fallback_route_begin_session(trp_link_t *link, trp_peer_t *peer);
void trp_fallback_route_end_session(trp_link_t *link, trp_peer_t *peer);
/* See trp_link_doubt. Ends the tunnels through that server, unless they move. */
void trp_fallback_route_doubt(trp_link_t *link, uint64_t uid);
/* Ends the tunnels through that server, in this round: those to `uid`, or all if it is 0. */
void trp_fallback_route_end_tunnels(trp_link_t *link, uint64_t via, uint64_t uid, bool is_closed);

#endif
