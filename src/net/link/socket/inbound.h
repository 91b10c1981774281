/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Inbound connections, by ZeroMQ routing id. A frame is attributed to its connection's peer, regardless of its
 * contents.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_SOCKET_INBOUND_H
#define TROUPE_LINK_SOCKET_INBOUND_H

#include "net/link/peer/handshake.h"

/* EFULL, ENOMEM. */
troupe_err_t trp_inbound_add(trp_link_t *link, const trp_sender_t *sender, uint8_t lane, trp_peer_t *peer,
                             uint64_t nonce, trp_inbound_t **ret_in);

trp_inbound_t *trp_inbound_find(trp_acceptor_t *acceptor, trp_view_t routing_id);
/* Drops a lane of the control connection with that nonce. Only one connection per lane is kept, so that a peer
 * cannot take all slots. */
void trp_inbound_drop_lane(trp_link_t *link, uint64_t nonce, uint8_t lane);

/* The control connection with that nonce. */
trp_inbound_t *trp_inbound_find_nonce(trp_acceptor_t *acceptor, uint64_t nonce);

/* Whether a connection with another nonce already uses the session id. */
bool trp_inbound_is_taken(trp_acceptor_t *acceptor, uint64_t session_id, uint64_t nonce);

/* Whether the sender has the key of the connection's owner. */
bool trp_inbound_is_same_user(const trp_inbound_t *in, const trp_sender_t *sender);

/* Assigns the connection to a session. */
void trp_inbound_join(trp_link_t *link, trp_inbound_t *in, uint64_t session_id);

/* Drops the peer's connections, or all connections if `peer` is NULL. */
void trp_inbound_drop_peer(trp_link_t *link, const trp_peer_t *peer);
void trp_inbound_drop_session(trp_link_t *link, uint64_t session_id);
/* Detaches a session's connections but keeps them, so that a ping in flight is tolerated and a BYE still counts. */
void trp_inbound_retire_session(trp_link_t *link, uint64_t session_id);

#endif
