/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Holds: mail that waits on its receiver's dispatcher because an earlier message between the same two
 * actors has its body still in flight in the bulk lane. Only that pair waits; everyone else's mail goes
 * on. A hold that begins while its pair is held already waits its turn behind it.
 *
 *     hold: [stand-in 7, S -> T] -- held: S->T, S->T, stand-in 9 (S->T) + body 9
 *
 * A body whose stand-in is held itself is put beside that stand-in.
 *
 * An ask has an id of its own, which tells its dispatcher but not its actor. So an ask may be from any
 * actor of that dispatcher, and a reply may be for any actor of this one. Such mail can match several
 * holds. It waits behind the latest that arrived before it, and is matched again when that one ends.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_LINK_RECEIVE_REORDER_H
#define TROUPE_LINK_RECEIVE_REORDER_H

#include <stdbool.h>
#include <stdint.h>

#include <troupe/error.h>

#include "actor/api/memory.h"
#include "base/list.h"
#include "base/view.h"
#include "net/link/wire/wire.h"

typedef struct trp_peer trp_peer_t;
typedef struct trp_dispatcher trp_dispatcher_t;

/* An envelope put aside, with its body. */
typedef struct trp_held {
    trp_node_link_t link;
    trp_node_link_t standin; /* Among all held stand-ins, when it is one. */
    uint64_t uid;            /* The sending link's node. */
    trp_peer_t *peer;        /* The peer that is charged for the memory. Reference. */
    uint64_t arrival;
    trp_envelope_t envelope;
    trp_body_t *bulk; /* A stand-in's: reference; NULL: not there, or it will not come. */
    bool has_arrived; /* The bulk body has arrived or failed. */
    bool is_first;    /* See trp_link_topic_in_t. */
    uint32_t size;    /* Bytes in `body`. */
    uint8_t body[];
} trp_held_t;

typedef struct trp_reorder_entry {
    trp_node_link_t link;
    uint64_t uid; /* The sending link's node. */
    uint64_t bulk_id;
    uint64_t arrival;        /* The stand-in's arrival number. */
    trp_envelope_t envelope; /* The stand-in. */
    bool is_first;
    bool any_target; /* It or what waits behind it is a publish or a reply. */
    bool any_sender; /* It or what waits behind it is an ask. */
    trp_list_t held; /* Behind it, in order. */
} trp_reorder_entry_t;

typedef struct trp_reorder {
    trp_list_t list;     /* By arrival. */
    trp_list_t standins; /* Those that are held themselves. */
    uint32_t len;
    uint64_t arrivals;  /* Numbers the envelopes that are held, and stand-ins. */
    uint64_t releasing; /* The arrival of the held envelope that goes on just now; 0: none does. */
    const uint16_t *call_type; /* Service calls may overtake a large one. NULL: there are none. */
} trp_reorder_t;

void trp_reorder_init(trp_reorder_t *holds);
/* Counts what is still held as dropped. */
void trp_reorder_fini(trp_reorder_t *holds, trp_dispatcher_t *d);

/* The hold that an envelope has to wait behind; NULL: none. */
trp_reorder_entry_t *trp_reorder_match(trp_reorder_t *holds, uint64_t uid,
                                       const trp_envelope_t *envelope);

/* Begins one. ENOMEM. */
troupe_err_t trp_reorder_begin(trp_reorder_t *holds, uint64_t uid, const trp_envelope_t *envelope,
                               uint64_t bulk_id, bool is_first);
/* An envelope of that peer with its body, to be put aside. ENOMEM; EFULL: too much of the peer is held
 * back (base/fair_share.h). */
troupe_err_t trp_held_new(trp_peer_t *peer, const trp_envelope_t *envelope, trp_view_t body,
                          trp_held_t **ret_held);
/* Puts it behind a hold of its pair. */
void trp_reorder_add(trp_reorder_t *holds, trp_reorder_entry_t *hold, trp_held_t *held);

/* Takes out the hold that waits for that body; NULL: none does (yet). Free with trp_free. */
trp_reorder_entry_t *trp_reorder_end(trp_reorder_t *holds, uint64_t uid, uint64_t bulk_id);
/* The next envelope that was held behind it; NULL: no more. To be freed, or held again. */
trp_held_t *trp_reorder_entry_next(trp_reorder_entry_t *hold);
void trp_held_free(trp_held_t *held);

/* A body has come (NULL: it will not) whose stand-in is held: puts a reference beside that, unless too much
 * of the peer is held back; then it is lost. Nobody waits for one whose stand-in was dropped. */
void trp_reorder_arrive(trp_reorder_t *holds, uint64_t uid, uint64_t bulk_id, trp_body_t *body);

#endif
