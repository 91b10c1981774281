/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The connections that peers have made to this node, by the routing id that ZeroMQ gave them: what comes
 * on one belongs to the peer that was bound to it, whatever it says.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_SOCKET_INBOUND_H
#define TROUPE_LINK_SOCKET_INBOUND_H

#include "net/link/peer/handshake.h"

/* Enters one. EFULL, ENOMEM. */
troupe_err_t trp_inbound_add(trp_link_t *link, const trp_sender_t *sender, uint8_t lane,
                             trp_peer_t *peer, uint64_t nonce, trp_inbound_t **ret_in);

trp_inbound_t *trp_inbound_find(trp_link_t *link, trp_view_t routing_id);
/* Forgets the lane's connection that belongs to the control connection with that nonce. There is one for each lane, or
 * one peer could have all connections. */
void trp_inbound_drop_lane(trp_link_t *link, uint64_t nonce, uint8_t lane);
/* The control connection with that nonce. */
trp_inbound_t *trp_inbound_find_nonce(trp_link_t *link, uint64_t nonce);

/* Whether a session has that id whose control connection has another nonce. */
bool trp_inbound_is_taken(trp_link_t *link, uint64_t session_id, uint64_t nonce);

/* Whether the sender has the key of the connection's owner. */
bool trp_inbound_is_same_user(const trp_inbound_t *in, const trp_sender_t *sender);

/* The connection belongs to that session from now on. */
void trp_inbound_join(trp_link_t *link, trp_inbound_t *in, uint64_t session_id);

/* Drops all of a peer, or (peer NULL) of everyone. */
void trp_inbound_drop_peer(trp_link_t *link, const trp_peer_t *peer);
/* Drops those of a session. */
void trp_inbound_drop_session(trp_link_t *link, uint64_t session_id);
/* The same, but a ping that is on its way isn't yet answered with a dismissal, and a good-bye is heard. */
void trp_inbound_retire_session(trp_link_t *link, uint64_t session_id);

#endif
