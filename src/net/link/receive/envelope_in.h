/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An incoming envelope: an envelope that has reached its dispatcher, with what is known of it. It is delivered, or
 * put aside behind a hold of the same pair of actors.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_LINK_RECEIVE_ENVELOPE_IN_H
#define TROUPE_LINK_RECEIVE_ENVELOPE_IN_H

#include <stdbool.h>
#include <stdint.h>

#include "net/link/receive/reorder.h"
#include "net/link/send/outbox.h"
#include "net/link/topic_hooks.h"
#include "net/link/wire/wire.h"

/* Bodies up to this size are copied into a cell; larger ones into a shared body. */
#define TRP_ENVELOPE_IN_INLINE_MAX                                                                 \
    (TRP_POOL_BLOCK_MAX - sizeof(trp_message_t) - 2 * sizeof(uint64_t))

typedef struct trp_envelope_in {
    uint64_t uid;     /* The sending link's node. */
    trp_peer_t *peer; /* NULL if the envelope was held before. */
    const trp_envelope_t *envelope;
    trp_view_t body;
    trp_body_t *shared;    /* Borrowed: holds the bytes; NULL: they lie in `body`. */
    trp_received_t *frame; /* The frame of a shared publish; NULL: only for this dispatcher. */
    uint32_t number;       /* In that frame. */
    bool is_lost;          /* A bulk body that will not come. */
    bool is_first;
    bool is_alone; /* See trp_link_topic_in_t. */
} trp_envelope_in_t;

troupe_ref_t trp_envelope_in_sender(const trp_envelope_in_t *incoming);
/* Describes a publish for the topic hooks. */
trp_link_topic_in_t trp_envelope_in_topic(const trp_envelope_in_t *incoming);

/* Delivers or holds the envelope. False: no subscriber here took the publish. Held envelopes are counted later. */
bool trp_envelope_in_deliver(trp_outbox_t *outbox, const trp_envelope_in_t *incoming);

/* The body that a hold has waited for is here, or will not come (NULL). Frees the hold. */
void trp_envelope_in_end_hold(trp_outbox_t *outbox, trp_reorder_entry_t *hold, trp_body_t *body);

#endif
