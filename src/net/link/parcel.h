/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A parcel: an envelope that has reached its dispatcher, with what is known of it. It is delivered, or
 * put aside behind a hold of the same pair of actors.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_LINK_PARCEL_H
#define TROUPE_LINK_PARCEL_H

#include <stdbool.h>
#include <stdint.h>

#include "net/link/hold.h"
#include "net/link/outbox.h"
#include "net/link/topic.h"
#include "net/link/wire.h"

/* Bodies up to this size are copied into a cell; larger ones into a shared body. */
#define TRP_PARCEL_INLINE_MAX (TRP_POOL_BLOCK_MAX - sizeof(trp_message_t) - 2 * sizeof(uint64_t))

typedef struct trp_parcel {
    uint64_t uid;     /* The sending link's node. */
    trp_peer_t *peer; /* The same; NULL when it was put aside before, as it is only once. */
    const trp_envelope_t *envelope;
    trp_view_t body;
    trp_body_t *shared; /* Borrowed: holds the bytes; NULL: they lie in `body`. */
    trp_received_t
        *frame;      /* A publish's that others may have too; NULL: it is for this dispatcher. */
    uint32_t number; /* In that frame. */
    bool is_lost;    /* A bulk body that will not come. */
    bool is_first;
    bool is_alone; /* See trp_link_topic_in_t. */
} trp_parcel_t;

troupe_ref_t trp_parcel_sender(const trp_parcel_t *parcel);
/* What the room above is to know of a publish. */
trp_link_topic_in_t trp_parcel_topic(const trp_parcel_t *parcel);

/* Delivers it or puts it aside. False: a publish that nobody here has taken; what is put aside is
 * accounted for later. */
bool trp_parcel_deliver(trp_outbox_t *outbox, const trp_parcel_t *parcel);

/* The body that a hold has waited for is here, or will not come (NULL). Frees the hold. */
void trp_parcel_end_hold(trp_outbox_t *outbox, trp_hold_t *hold, trp_body_t *body);

#endif
