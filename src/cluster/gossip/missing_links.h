/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Members to which this node has no session. The failure detector does not show them if others still reach them, and with
 * keep-all it never removes them.
 *
 *     linked --10 s without a session (a guest: 5 s)--> unlinked --keep-all, and unreachable for long--> absent
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_MISSING_LINKS_H
#define TROUPE_CLUSTER_GOSSIP_MISSING_LINKS_H

#include "cluster/core/state.h"

/* The failure detector wakes the core often enough for this. */
void trp_missing_links_tick(trp_cluster_core_t *core);

/* A session to `uid` has begun or ended. */
void trp_missing_links_on_change(trp_cluster_core_t *core, uint64_t uid);

#endif
