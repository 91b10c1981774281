/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Which node keeps a history, and the way there. These are paths in the registry:
 *
 *     /system/history            the history owners
 *     /system/history-guest      their counterparts on guests, which are no candidates
 *     /system/history/<topic>    a *claim*: this node keeps that history
 *
 * A history stays with the node that has claimed it, so a join moves nothing. If a history has no claim, or several,
 * all nodes choose the same owner by rendezvous hashing.
 *
 * Thread rule: the history owner's actor. Errors are those of a new name: EFULL, ENOMEM. */

#ifndef TROUPE_PUBSUB_HISTORY_OWNERSHIP_H
#define TROUPE_PUBSUB_HISTORY_OWNERSHIP_H

#include "pubsub/history/owner_state.h"

/* Makes this node's claim, or takes it back. */
troupe_err_t trp_ownership_set(trp_history_owner_t *history_owner, trp_view_t topic, bool is_claimed);

/* The other nodes that have a history owner. Valid until the callback returns. */
troupe_err_t trp_ownership_owners(trp_history_owner_t *history_owner, const trp_snapshot_t **ret_owners);

/* The same for guests. */
troupe_err_t trp_ownership_guests(trp_history_owner_t *history_owner, const trp_snapshot_t **ret_guests);

typedef struct trp_candidate {
    uint64_t node; /* 0: nobody. */
    uint64_t score;
    bool has_claim;
    bool is_reachable;
} trp_candidate_t;

/* This node as a candidate. */
trp_candidate_t trp_ownership_own(const trp_history_owner_t *history_owner, trp_view_t topic, bool has_claim);
/* The best of the other nodes that are not leaving. */
troupe_err_t trp_ownership_best(trp_history_owner_t *history_owner, trp_view_t topic, trp_candidate_t *ret_best);
bool trp_candidate_beats(const trp_candidate_t *one, const trp_candidate_t *other);

/* Sends to another node's history owner, as trp_history_tell does. EUNREACHABLE: the link has refused. */
troupe_err_t trp_ownership_send(trp_history_owner_t *history_owner, uint64_t node, const trp_history_note_t *note,
                                const trp_excerpt_t *excerpt);

#endif
