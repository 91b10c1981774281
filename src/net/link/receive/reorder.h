/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hold keeps messages on the receiver's dispatcher while an earlier message between the same two actors has its
 * body still in flight in the bulk lane. Only that pair waits; other messages are delivered. A second placeholder of
 * the same pair is held like any other message.
 *
 *     hold: [placeholder 7, S -> T] -- held: S->T, S->T, placeholder 9 (S->T) + body 9
 *
 * A body whose placeholder is itself held is attached to that placeholder.
 *
 * An ask has an id of its own, which identifies its dispatcher but not its actor. So an ask may be from any actor
 * of that dispatcher, and a reply may be for any actor of this one. Such a message can match several holds. It
 * waits behind the latest that arrived before it, and is matched again when that one ends.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_LINK_RECEIVE_REORDER_H
#define TROUPE_LINK_RECEIVE_REORDER_H

#include <stdint.h>

#include <troupe/error.h>

#include "actor/api/memory.h"
#include "base/list.h"
#include "base/view.h"
#include "net/link/wire/wire.h"

typedef struct trp_peer trp_peer_t;
typedef struct trp_dispatcher trp_dispatcher_t;

/* A held envelope with its body. */
typedef struct trp_held {
    trp_list_link_t link;
    trp_list_link_t placeholder; /* In `placeholders`, if this is a placeholder. */
    uint64_t uid;                /* The sending link's node. */
    trp_peer_t *peer;            /* The peer that is charged for the memory. Reference. */
    uint64_t arrival;
    trp_envelope_t envelope;
    trp_body_t *bulk; /* A placeholder's body; NULL if pending or lost. Reference. */
    bool has_arrived; /* The bulk body has arrived or failed. */
    bool is_first;    /* See trp_link_topic_in_t. */
    uint32_t size;    /* Bytes in `body`. */
    uint8_t body[];
} trp_held_t;

typedef struct trp_reorder_entry {
    trp_list_link_t link;
    uint64_t uid; /* The sending link's node. */
    uint64_t bulk_id;
    uint64_t arrival;        /* The placeholder's arrival number. */
    trp_envelope_t envelope; /* The placeholder. */
    bool is_first;
    bool any_target; /* The placeholder or a held envelope is a publish or a reply. */
    bool any_sender; /* The placeholder or a held envelope is an ask. */
    trp_list_t held; /* In order of arrival. */
} trp_reorder_entry_t;

typedef struct trp_reorder {
    trp_list_t list;         /* By arrival. */
    trp_list_t placeholders; /* Placeholders that are themselves held. */
    uint32_t len;
    uint64_t arrivals;  /* Numbers the envelopes that are held, and placeholders. */
    uint64_t releasing; /* Arrival number of the envelope being released, or 0. */
    /* The type of service calls, which may overtake a large call; or NULL. */
    const uint16_t *call_type;
} trp_reorder_t;

void trp_reorder_init(trp_reorder_t *holds);
/* Counts what is still held as dropped. */
void trp_reorder_fini(trp_reorder_t *holds, trp_dispatcher_t *d);

/* The hold that an envelope has to wait behind; NULL: none. */
trp_reorder_entry_t *trp_reorder_match(trp_reorder_t *holds, uint64_t uid, const trp_envelope_t *envelope);

/* Begins a hold for a placeholder. ENOMEM. */
troupe_err_t trp_reorder_begin(trp_reorder_t *holds, uint64_t uid, const trp_envelope_t *envelope, uint64_t bulk_id,
                               bool is_first);
/* Copies an envelope and its body. ENOMEM; EFULL: the peer has exceeded its share (base/fair_share.h). */
troupe_err_t trp_held_new(trp_peer_t *peer, const trp_envelope_t *envelope, trp_view_t body, trp_held_t **ret_held);
void trp_reorder_add(trp_reorder_t *holds, trp_reorder_entry_t *hold, trp_held_t *held);

/* Removes and returns the hold for that body, or NULL. Free it with trp_free. */
trp_reorder_entry_t *trp_reorder_end(trp_reorder_t *holds, uint64_t uid, uint64_t bulk_id);
/* Pops the next held envelope, or returns NULL. The caller frees it or holds it again. */
trp_held_t *trp_reorder_entry_next(trp_reorder_entry_t *hold);
void trp_held_free(trp_held_t *held);

/* Attaches a body (NULL if lost) to its held placeholder. The body is lost if the peer exceeds its share, and ignored
 * if the placeholder was dropped. */
void trp_reorder_arrive(trp_reorder_t *holds, uint64_t uid, uint64_t bulk_id, trp_body_t *body);

#endif
