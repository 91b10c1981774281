/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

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

#ifndef TROUPE_CLUSTER_MEMBERSHIP_KEEP_ALL_H
#define TROUPE_CLUSTER_MEMBERSHIP_KEEP_ALL_H

#include "cluster/core/state.h"

void trp_keep_all_tick(trp_cluster_core_t *core);
uint64_t trp_keep_all_wakeup(const trp_cluster_core_t *core);

/* A removed member has turned out to be alive. Stops this side if that member was on the larger. */
void trp_keep_all_on_removed_alive(trp_cluster_core_t *core, uint64_t uid);

#endif
