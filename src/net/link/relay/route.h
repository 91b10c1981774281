/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A guest's routes, and its standby links. A route is a server that has a session with both ends.
 *
 *     A --FIND B--> server 1        A <--MISSING B-- server 1
 *     A --FIND B--> server 2        A <--FOUND B---- server 2      the route is server 2
 *
 * Two guests need no session until one has a message for an actor of the other. Until then their link is on standby:
 * it counts as up, and the messages of control services take the route. Each is numbered, and kept until it is
 * acknowledged (peer/service_queue.h). A new route or the first session repeats the kept ones, so none is lost or out
 * of order. After its first session, a link is never on standby again, and needs a route only for a tunnel
 * (fallback_route.h).
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RELAY_ROUTE_H
#define TROUPE_LINK_RELAY_ROUTE_H

#include "net/link/relay/hop.h"

void trp_route_prepare(trp_peer_t *peer);

/* Asks the servers in turn until one reaches the peer. Returns false if no server can relay. */
bool trp_route_search(trp_link_t *link, trp_peer_t *peer);
/* The peer has a session or is dead, so it needs no route. */
void trp_route_end(trp_link_t *link, trp_peer_t *peer);

/* An actor's message waits for the peer, so a link on standby is dialled. */
void trp_route_demand(trp_link_t *link, trp_peer_t *peer);
/* Sends a message that the peer's service queue has just taken. */
void trp_route_send(trp_link_t *link, trp_peer_t *peer, const trp_service_out_t *out);

/* Handles FOUND, MISSING, SERVICE or DECLINE from a server. EPROTOCOL, EFULL, ENOMEM. */
troupe_err_t trp_route_on_record(trp_link_t *link, trp_peer_t *server, const trp_relay_record_t *record);
/* See trp_link_doubt. Unused routes stay, since to move them all would burden servers that may just be slow. */
void trp_route_doubt(trp_link_t *link, uint64_t uid);
/* The routes through this peer have ended with its session. */
void trp_route_end_session(trp_link_t *link, const trp_peer_t *server);
/* Gives up the routes to peers whose key is no longer allowed. */
void trp_route_check_keys(trp_link_t *link);

#endif
