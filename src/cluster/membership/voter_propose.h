/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Proposes changes of the voter set, and removes departed members. voter_set.h has the accepting side.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_VOTER_PROPOSE_H
#define TROUPE_CLUSTER_MEMBERSHIP_VOTER_PROPOSE_H

#include "cluster/core/state.h"

void trp_propose_tick(trp_cluster_core_t *core);

/* When trp_propose_tick is next needed. */
uint64_t trp_propose_wakeup(const trp_cluster_core_t *core);

#endif
