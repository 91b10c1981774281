/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The handshake. Each side sends on connections of its own and receives on the other's:
 *
 *     A: conn --HELLO(nonce a)------------------> in :B
 *     A: in   <-HELLO(nonce b, echo a)----------- conn :B     A has proof: b answers for a
 *     A: conn --WELCOME(echo b)-----------------> in :B       B has proof: a answers for b
 *
 * When both dial at once, there may be several connections each way. The node with the lower uid, the leader,
 * chooses the pairs; a connection is never in two pairs. On a HELLO without an echo, the leader sends WELCOME on an
 * unpaired outbound connection, or dials back. The follower only records such a connection, as the leader has its
 * HELLO, and sends WELCOME when the leader has chosen. An inbound connection that loses its partner this way gets a
 * new one.
 *
 * A proved pair of connections is a session, identified by both nonces. If a peer has two pairs, the one with the
 * higher generation wins, then the one on the better way (relay/fallback_route.h), then the one with the higher id.
 * If the nodes still disagree, pings reveal it: a ping on
 * a connection without a session is answered with a refusal.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_PEER_HANDSHAKE_H
#define TROUPE_LINK_PEER_HANDSHAKE_H

#include "net/link/state.h"

/* ---- sending --------------------------------------------------------------------------------- */

troupe_err_t trp_handshake_send_hello(trp_link_t *link, trp_outbound_t *conn);
/* Echoes the peer's nonce on a lane of a connection. */
troupe_err_t trp_handshake_welcome(trp_link_t *link, trp_outbound_t *conn, trp_socket_t *socket, uint64_t echo);
/* Tells the peer that it can't be dialled back on `conn`. */
void trp_handshake_unreachable(trp_link_t *link, const trp_outbound_t *conn, const char *why);
/* Finds a new partner for the peer's connection with that nonce, if it still waits for one. */
void trp_handshake_match_again(trp_link_t *link, uint64_t nonce);

/* Replaces a failed answer to a guest by one on the guest's own connection. False: that is not possible. */
bool trp_handshake_reverse(trp_link_t *link, trp_outbound_t *conn);

/* Tells a peer, on its own connection, that its session has ended here or (EFULL) that its handshake was abandoned. */
void trp_handshake_dismiss(trp_link_t *link, trp_view_t routing_id, troupe_err_t reason);

/* ---- receiving ------------------------------------------------------------------------------- */

void trp_handshake_on_hello(trp_link_t *link, const trp_sender_t *sender, trp_view_t body);
void trp_handshake_on_welcome(trp_link_t *link, const trp_sender_t *sender, uint8_t lane, trp_view_t body);
/* Checks the HELLO that a server has kept for `uid`, and describes the peer by it. If `*peer_p` is NULL, it gets a
 * reference to a new or unverified peer. Returns the reason for a refusal. */
troupe_err_t trp_handshake_introduce(trp_link_t *link, uint64_t uid, trp_view_t body, trp_peer_t **peer_p);

/* Refuses a frame with an unknown layout version. Every version can parse a REFUSE. */
void trp_handshake_on_version(trp_link_t *link, const trp_sender_t *sender);
/* Handles a REFUSE that arrived on an outbound connection. */
void trp_handshake_refused(trp_link_t *link, trp_outbound_t *conn, trp_view_t frame);

/* ---- unverified peers ------------------------------------------------------------------------ */

/* An unverified peer has sent HELLO but not yet proved its identity. Their number and lifetime are limited. */

void trp_unverified_init(trp_link_t *link);

#endif
