/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The split-brain decision, which downs members that stay unreachable.
 *
 * Once the set of unreachable members has been stable for `stable_after`, each settled member checks whether its
 * side can still win. If not, it ends its incarnation. On a side that may win, the reachable settled member with the
 * lowest address polls the others. A member votes for one poller at a time, and only if it holds the same sets and
 * has not just heard from a target. Only votes count as the side, so a member that has silently changed sides is not
 * counted on both.
 *
 * With the witness, a side with exactly half of the voters must also write its verdict to the database (split_lease.h).
 *
 * Newcomers follow their side. If all settled members are gone for good, the cluster has ended, and the newcomers
 * restart.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_SPLIT_BRAIN_H
#define TROUPE_CLUSTER_MEMBERSHIP_SPLIT_BRAIN_H

#include "cluster/core/state.h"

void trp_split_brain_init(trp_cluster_core_t *core);
void trp_split_brain_fini(trp_cluster_core_t *core);
void trp_split_brain_tick(trp_cluster_core_t *core);
uint64_t trp_split_brain_wakeup(const trp_cluster_core_t *core);

void trp_split_brain_on_poll(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire, trp_unpack_t items);
void trp_split_brain_on_vote(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire);

/* A seeker has called. Returns whether it may be admitted now. If not, this node may have stopped, unless the
 * seeker is a guest. */
bool trp_split_brain_on_seeker(trp_cluster_core_t *core, bool is_guest);

/* Whether this side has been in a tie for so long that the other half may have won it in the database. */
bool trp_split_brain_awaits_witness(const trp_cluster_core_t *core);

/* Whether this side has lacked the database's verdict for longer than a blackout, so that it may have lost long ago. */
bool trp_split_brain_is_in_doubt(const trp_cluster_core_t *core);

/* ---- keep all -------------------------------------------------------------------------------- */

/* Membership with `keep-all`, where every side of a split goes on.
 *
 * Nothing is decided by a vote, so the voter set stays empty. Each member moves itself to up and
 * to exiting, and gossip merges the sides when they meet again. An unreachable member is removed
 * when another process answers at its address, or after `remove_after`.
 *
 * A removed uid never returns. If a split outlasts `remove_after`, the sides have removed each
 * other, and the side that was no majority stops and rejoins when they meet.
 *
 * Thread rule: the core's thread. */

void trp_keep_all_tick(trp_cluster_core_t *core);
uint64_t trp_keep_all_wakeup(const trp_cluster_core_t *core);

/* A removed member has turned out to be alive. Stops this side if that member was on the larger. */
void trp_keep_all_on_removed_alive(trp_cluster_core_t *core, uint64_t uid);

#endif
