/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A server's part of relaying: it says which nodes it reaches, and forwards records to them.
 *
 * The server keeps nothing for a node without a session, and repeats nothing. Whenever records may have been lost, it
 * says MISSING, and their senders repeat them on a new route (route.h) or in a new session.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RELAY_FORWARD_H
#define TROUPE_LINK_RELAY_FORWARD_H

#include "net/link/relay/hop.h"

/* Keeps the peer's HELLO, to introduce the peer to guests. */
void trp_forward_keep_hello(const trp_link_t *link, trp_peer_t *peer, const trp_hello_t *hello);

/* Handles FIND, or a record for a third node. EFULL: the sender reads no answers, or its tunnels keep overflowing;
 * ENOMEM. */
troupe_err_t trp_forward_record(trp_link_t *link, trp_peer_t *from, const trp_relay_record_t *record);

/* Tells the nodes that may have a route to the peer that its session has ended. */
void trp_forward_end_session(trp_link_t *link, trp_peer_t *peer);

#endif
