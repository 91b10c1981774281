/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bulk lane of a peer: sends and receives chunks, and notifies dispatchers when a body is whole.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_SEND_BULK_LANE_H
#define TROUPE_LINK_SEND_BULK_LANE_H

#include "net/link/state.h"

/* ---- sending --------------------------------------------------------------------------------- */

/* Takes over a body from a dispatcher. */
void trp_bulk_lane_push(trp_link_t *link, trp_bulk_out_t *out);
void trp_bulk_lane_transmit(trp_link_t *link, trp_peer_t *peer);
/* The receiver is done with a body. */
void trp_bulk_lane_on_end(trp_link_t *link, trp_peer_t *peer, uint64_t bulk_id);
/* Releases all queued bodies. */
void trp_bulk_lane_clear(trp_link_t *link, trp_peer_t *peer);

/* ---- receiving ------------------------------------------------------------------------------- */

/* After an error the session must end. */
troupe_err_t trp_bulk_lane_on_chunk(trp_link_t *link, trp_peer_t *peer, trp_view_t frame, zmq_msg_t *message);

/* Handles offers of shared memory, and the answers to them. */
void trp_bulk_lane_on_shm(trp_link_t *link);

/* Registers a placeholder whose frame was posted to the dispatchers in the mask. */
troupe_err_t trp_bulk_lane_on_placeholder(trp_link_t *link, trp_peer_t *peer, const trp_placeholder_t *placeholder,
                                          uint16_t type, const uint64_t mask[TRP_LINK_MASK_WORDS]);
/* Fails the incomplete bodies of a dead peer, and notifies their dispatchers. */
void trp_bulk_lane_abandon(trp_link_t *link, trp_peer_t *peer);
/* The same for a peer that has forgotten this node and starts over. */
void trp_bulk_lane_renew(trp_link_t *link, trp_peer_t *peer);

/* Both sides send their unconfirmed bodies again on the next session, so waiting chunks are freed. */
void trp_bulk_lane_end_session(trp_link_t *link, trp_peer_t *peer);

#endif
