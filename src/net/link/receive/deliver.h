/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Passes received frames to dispatchers. Each dispatcher with messages in a frame walks it and delivers its own.
 *
 * Thread rule: see the section headings. */

#ifndef TROUPE_LINK_RECEIVE_DELIVER_H
#define TROUPE_LINK_RECEIVE_DELIVER_H

#include "net/link/receive/frame_scan.h"
#include "net/link/state.h"

/* ---- the link thread ------------------------------------------------------------------------- */

/* Takes ownership of a scanned frame and posts it to the dispatchers in the scan's mask. ENOMEM: nothing was posted,
 * and the caller still owns the message. */
troupe_err_t trp_deliver_post_frame(trp_link_t *link, trp_peer_t *peer, trp_lane_t lane, zmq_msg_t *message,
                                    const trp_frame_scan_t *scan);

/* Posts a bulk body (NULL if it was lost) to the dispatchers that wait for it. */
void trp_deliver_post_bulk(trp_link_t *link, trp_peer_t *peer, uint64_t bulk_id, trp_body_t *body,
                           const uint64_t mask[TRP_LINK_MASK_WORDS]);

/* Replaces a small frame by a copy, because it would pin ZeroMQ's whole read buffer while it waits. */
void trp_deliver_unpin(zmq_msg_t *message);
/* Wraps ZeroMQ's message in a body, which counts as message memory until its last slice is freed. Returns NULL if the
 * bytes should be copied: they fit the pool, are misaligned, or must be hidden from ThreadSanitizer (trp_zmq_isolate), or
 * the node holds much memory already. */
trp_body_t *trp_deliver_adopt(trp_link_t *link, zmq_msg_t *message);
/* Returns a posted frame's credit now, and charges the frame to the node's memory instead, if that fits. */
void trp_deliver_advance_credit(trp_link_t *link, trp_received_t *received);

/* Takes back a frame that all dispatchers have released. */
void trp_deliver_returned(trp_link_t *link, trp_received_t *received);
/* Frees the cached trp_received_t objects. */
void trp_deliver_fini(trp_link_t *link);

/* ---- dispatchers ----------------------------------------------------------------------------- */

typedef struct trp_batcher trp_batcher_t;

/* Delivers this dispatcher's envelopes. Receiving actors may run during the call. */
void trp_frame_deliver(trp_batcher_t *batcher, trp_received_t *received);
/* Counts the publishes whose subscribers all left after the scan. Called by the last dispatcher to finish the frame. */
void trp_frame_drop_unseen(trp_batcher_t *batcher, const trp_received_t *received);

/* Gives back the priority frames that still wait for memory when the dispatcher ends. */
void trp_deliver_abandon_deferred(trp_batcher_t *batcher);

/* Delivers the frames that are next for a dispatcher that the caller has borrowed. */
void trp_deliver_on_borrowed(const trp_link_t *link, trp_dispatcher_t *d);

/* The task that hands a bulk body to a dispatcher. */
typedef struct trp_deliver_bulk {
    trp_peer_t *peer; /* Reference. */
    uint64_t bulk_id;
    trp_body_t *body; /* Reference; NULL if the body was lost. */
    uint64_t share;   /* Each dispatcher's equal share of trp_credit_bulk_waits. */
} trp_deliver_bulk_t;

#endif
