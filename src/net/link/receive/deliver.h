/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* From received frames to mailboxes. The link thread gives a frame to every dispatcher that has
 * something in it; each walks over it and delivers what is its own.
 *
 * Thread rule: functions say so. */

#ifndef TROUPE_LINK_RECEIVE_DELIVER_H
#define TROUPE_LINK_RECEIVE_DELIVER_H

#include "net/link/receive/frame_scan.h"
#include "net/link/state.h"

/* ---- the link thread ------------------------------------------------------------------------- */

/* Takes over the message, which holds a frame that the walk has checked, and gives it to the dispatchers
 * in its mask. ENOMEM: nothing was given, and the message is still the caller's. */
troupe_err_t trp_deliver_post_frame(trp_link_t *link, trp_peer_t *peer, trp_lane_t lane,
                                    zmq_msg_t *message, const trp_frame_scan_t *scan);

/* Gives a bulk body (NULL: it will not come) to the dispatchers that wait for it. */
void trp_deliver_post_bulk(trp_link_t *link, trp_peer_t *peer, uint64_t bulk_id, trp_body_t *body,
                           const uint64_t mask[TRP_LINK_MASK_WORDS]);

/* Takes back a frame that all dispatchers have released. */
void trp_deliver_returned(trp_link_t *link, trp_received_t *received);
/* Frees the cells of received frames. */
void trp_deliver_fini(trp_link_t *link);

/* ---- dispatchers ----------------------------------------------------------------------------- */

typedef struct trp_outbox trp_outbox_t;

/* Delivers what is for this dispatcher. Receivers may run meanwhile. */
void trp_frame_deliver(trp_outbox_t *outbox, trp_received_t *received);
/* For the last dispatcher that is done with the frame: counts the publishes that none has taken, because their
 * subscribers left after the scan. */
void trp_frame_drop_unseen(trp_outbox_t *outbox, const trp_received_t *received);

/* Delivers the frames that are next for a dispatcher that the caller has borrowed. */
void trp_deliver_on_borrowed(const trp_link_t *link, trp_dispatcher_t *d);

/* The task that hands a bulk body to a dispatcher. */
typedef struct trp_deliver_bulk {
    trp_peer_t *peer; /* Reference. */
    uint64_t bulk_id;
    trp_body_t *body; /* Reference; NULL: it will not come. */
    uint64_t share;   /* Each dispatcher's equal share of trp_credit_bulk_waits. */
} trp_deliver_bulk_t;

#endif
