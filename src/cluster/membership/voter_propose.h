/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What moves settling on: proposing, and clearing away who is gone. Taking part is in voter_set.h.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_VOTER_PROPOSE_H
#define TROUPE_CLUSTER_MEMBERSHIP_VOTER_PROPOSE_H

#include "cluster/core/state.h"

/* Moves what can be moved: removes who is gone, settles, proposes. */
void trp_propose_tick(trp_cluster_core_t *core);

/* When trp_propose_tick is next needed. */
uint64_t trp_propose_wakeup(const trp_cluster_core_t *core);

#endif
