/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Suspicion is the time between a failed probe and "unreachable", in which the suspect can refute. It is long if
 * only one member suspects, and each independent confirmation shortens it. So one node that receives badly cannot
 * convince the others. Every node runs its own timer for a voter, and never copies its "unreachable" from others.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_SUSPICION_H
#define TROUPE_CLUSTER_GOSSIP_SUSPICION_H

#include "cluster/core/state.h"

/* Whether this node takes part in suspicions of the member. Guests without a session leave each other to the servers,
 * because their questions would pass the servers, and grow with the square of their number. */
bool trp_suspicion_is_watcher(const trp_cluster_core_t *core, const trp_member_t *member);

/* Records that `by` suspects that incarnation of `member`, and gossips it if `tell` is set. A node that hears no
 * member should not gossip it, because it is probably cut off itself. */
void trp_suspicion_confirm(trp_cluster_core_t *core, trp_member_t *member, uint32_t incarnation, uint64_t by,
                           bool tell);

/* Makes a suspect that is very likely dead unreachable at once, so that nothing waits for it. Applies only where
 * that decides no split: to a guest, and to any member while this node joins with keep-all. */
void trp_suspicion_cut_short(trp_cluster_core_t *core, trp_member_t *member);

/* Turns suspects whose time has run out into unreachable ones. */
void trp_suspicion_tick(trp_cluster_core_t *core);

/* How long a suspicion lasts with `confirmed_len` confirmations among `live_len` live members, of which
 * `reachable_len` besides this node could still confirm it. */
uint64_t trp_suspicion_time(uint64_t base, size_t live_len, size_t reachable_len, size_t confirmed_len);

/* ---- missing links --------------------------------------------------------------------------- */

/* Members to which this node has no session. The failure detector does not show them if others still reach them, and with
 * keep-all it never removes them.
 *
 *     linked --10 s without a session (a guest: 4 s)--> unlinked --keep-all, and unreachable for long--> absent
 *
 * Thread rule: the core's thread. */

/* The failure detector wakes the core often enough for this. */
void trp_missing_links_tick(trp_cluster_core_t *core);

/* A session to `uid` has begun or ended. */
void trp_missing_links_on_change(trp_cluster_core_t *core, uint64_t uid);

#endif
