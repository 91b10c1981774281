/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Moves frames from peers' streams to their sockets, as credit allows.
 *
 * Thread rule: the link thread, unless a function says otherwise. */

#ifndef TROUPE_LINK_SEND_TRANSMIT_H
#define TROUPE_LINK_SEND_TRANSMIT_H

#include "net/link/state.h"

void trp_transmit_remove(trp_peer_t *peer);

/* Sends for all scheduled peers, and opens lanes. Returns false if there was nothing to do. */
bool trp_transmit_run(trp_link_t *link);

/* Takes ownership of a frame from the work queue. */
void trp_transmit_frame(trp_link_t *link, trp_frame_t *frame);

/* Tries to send a small frame from a dispatcher or an external batcher, under the thread lock. Takes ownership on
 * success. Otherwise the caller must hand the frame over. */
bool trp_transmit_at_once(trp_link_t *link, trp_peer_t *peer, trp_frame_t *frame);

/* Returns a lane's socket. If the lane is closed, returns NULL: it opens in its turn, and the peer is scheduled then. */
trp_socket_t *trp_transmit_lane(trp_link_t *link, trp_peer_t *peer, trp_lane_t lane);

#endif
