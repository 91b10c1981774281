/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The transmitter: from the streams of peers to their sockets, as far as credit goes.
 *
 * Thread rule: the link thread, unless a function says otherwise. */

#ifndef TROUPE_LINK_SEND_TRANSMIT_H
#define TROUPE_LINK_SEND_TRANSMIT_H

#include "net/link/state.h"

/* The peer has something to send, or may send again. */
void trp_transmit_add(trp_link_t *link, trp_peer_t *peer);
void trp_transmit_remove(trp_peer_t *peer);

/* Sends what can be sent. False when there was nothing to do. */
bool trp_transmit_run(trp_link_t *link);

/* Takes over a batch of a dispatcher. */
void trp_transmit_frame(trp_link_t *link, trp_frame_t *frame);

/* Sends a small frame in the link thread's place, if its lock is free and nothing is in the way. True: it
 * was taken over. False: it is still the caller's, to be handed over. A dispatcher, or an external outbox. */
bool trp_transmit_at_once(trp_link_t *link, trp_peer_t *peer, trp_frame_t *frame);

/* The socket of a lane of the session that stands, opened on first use; NULL when that fails (the
 * session has then ended). */
trp_socket_t *trp_transmit_lane(trp_link_t *link, trp_peer_t *peer, trp_lane_t lane);

#endif
