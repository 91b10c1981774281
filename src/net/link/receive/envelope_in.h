/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An envelope that has reached its dispatcher. It is delivered, or held behind a bulk body between the same two
 * actors.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_LINK_RECEIVE_ENVELOPE_IN_H
#define TROUPE_LINK_RECEIVE_ENVELOPE_IN_H

#include <stdint.h>

#include "net/link/receive/reorder.h"
#include "net/link/send/batcher.h"
#include "net/link/topic_hooks.h"
#include "net/link/wire/wire.h"

/* Bodies up to this size are copied into a block; larger ones into a shared body. */
constexpr size_t TRP_ENVELOPE_IN_INLINE_MAX = TRP_POOL_BLOCK_MAX - sizeof(trp_message_t) - 2 * sizeof(uint64_t);

typedef struct trp_envelope_in {
    uint64_t uid;     /* The sending link's node. */
    trp_peer_t *peer; /* NULL if the envelope was held before. */
    const trp_envelope_t *envelope;
    trp_view_t body;
    trp_body_t *shared;    /* Owns the bytes of `body`, or NULL. Borrowed. */
    trp_received_t *frame; /* The frame of a shared publish; NULL: only for this dispatcher. */
    uint32_t number;       /* The publish's index in `frame`. */
    bool is_lost;          /* The bulk body was lost. */
    bool is_first;
    bool is_alone; /* See trp_link_topic_in_t. */
} trp_envelope_in_t;

troupe_ref_t trp_envelope_in_sender(const trp_envelope_in_t *incoming);
/* Describes a publish for the topic hooks. */
trp_link_topic_in_t trp_envelope_in_topic(const trp_envelope_in_t *incoming);

/* Delivers or holds the envelope. False: no subscriber here took the publish. Held envelopes are counted later. */
bool trp_envelope_in_deliver(trp_batcher_t *batcher, const trp_envelope_in_t *incoming);

/* Delivers the bulk body (NULL if it was lost) and the envelopes held behind it. Frees the hold. */
void trp_envelope_in_end_hold(trp_batcher_t *batcher, trp_reorder_entry_t *hold, trp_body_t *body);

#endif
