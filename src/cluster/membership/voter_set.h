/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The voter set, or settled set, holds the members that count in a split. It changes in two steps, so that two
 * sides never judge by unrelated sets.
 *
 *     set of epoch n  --proposed-->  every live member of it holds the proposal  --settled-->  n + 1
 *
 * - The proposer is the settled member with the lowest address that isn't down. Should two propose, the
 *   higher (ballot, proposer) counts; the successor of a proposer that is down continues its
 *   proposal if it holds it. A member accepts only the highest proposal that it knows, and all have to
 *   accept, so only one proposal of an epoch can be settled.
 * - No change is begun while a settled member is unreachable; newcomers are weakly up meanwhile.
 * - One change holds a bounded batch; the next may follow at once.
 * - A side of a split lives on only if it wins in the settled set and in the proposal that it holds.
 *   Every member of n accepted n + 1 before it was settled, so a side that still judges by n
 *   has to win in n + 1 too, and only one side can.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_VOTER_SET_H
#define TROUPE_CLUSTER_MEMBERSHIP_VOTER_SET_H

#include "cluster/core/state.h"

void trp_voters_init(trp_cluster_core_t *core);

/* The first set of a new cluster: self alone. ENOMEM. */
troupe_err_t trp_voters_form(trp_cluster_core_t *core);

/* False for a newcomer that has not yet heard of the settled set, or of all of its members. */
bool trp_voters_are_known(const trp_cluster_core_t *core);

/* `from` is the proposer, or has relayed the change. */
void trp_voters_on_proposed(trp_cluster_core_t *core, uint64_t from, const trp_member_change_t *change);
void trp_voters_on_settled(trp_cluster_core_t *core, uint64_t from, const trp_member_change_t *change);

/* `uid` has accepted the proposal. `gossiper` is the sender of the rumor, or 0 for a direct ACCEPT. */
void trp_voters_on_accepted(trp_cluster_core_t *core, uint64_t uid, const trp_member_change_t *change,
                            uint64_t gossiper);

/* Sends the whole settled set to a member that is behind. */
void trp_voters_send_set(trp_cluster_core_t *core, uint64_t to);

/* Sends the proposal that is held, if there is one. */
void trp_voters_send_proposal(trp_cluster_core_t *core, uint64_t to);

/* `uid` knows a later settled set than this node does: it is asked at the end of the step. */
void trp_voters_note_behind(trp_cluster_core_t *core, uint64_t uid);

/* One part of a whole set. */
void trp_voters_on_set(trp_cluster_core_t *core, const trp_wire_t *wire, trp_unpack_t items);

/* The settled member with the lowest address that isn't down; NULL when none is known. */
trp_member_t *trp_voters_leader(const trp_cluster_core_t *core);

/* True when the uid is in the settled set or in the proposal. */
bool trp_voters_has(const trp_cluster_core_t *core, uint64_t uid);

/* Whether a member with that up number has entered the settled set and left it again. */
bool trp_voters_is_out(const trp_cluster_core_t *core, uint64_t uid, uint64_t up_number);

/* ---- for the proposer ------------------------------------------------------------------------ */

/* Derived from a member's position in the change that adds it, so every node computes the same. */
static inline uint64_t trp_voters_up_number(uint64_t epoch, size_t place)
{
    return epoch << 16 | (uint64_t)place;
}

/* ---- voter propose --------------------------------------------------------------------------- */

/* Proposes changes of the voter set, and removes departed members.
 *
 * Thread rule: the core's thread. */

void trp_propose_tick(trp_cluster_core_t *core);

/* When trp_propose_tick is next needed. */
uint64_t trp_propose_wakeup(const trp_cluster_core_t *core);

#endif
