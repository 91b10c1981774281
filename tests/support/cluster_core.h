/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Questions to the cluster's core that only tests ask. */

#ifndef TROUPE_SUPPORT_CLUSTER_CORE_H
#define TROUPE_SUPPORT_CLUSTER_CORE_H

#include "cluster/core/core.h"
#include "cluster/core/state.h"
#include "cluster/core/view.h"

/* True from its welcome until it is stopped. */
static inline bool trp_cluster_core_is_member(const trp_cluster_core_t *core)
{
    return core->phase == TRP_PHASE_MEMBER;
}

static inline const trp_member_t *trp_cluster_core_find_address(const trp_cluster_core_t *core, const char *address)
{
    return trp_members_find_address(&core->members, address, 0);
}

static inline uint64_t trp_cluster_core_cluster(const trp_cluster_core_t *core)
{
    return core->cluster;
}

/* Equal on two nodes when their views are: members, states, reachability, settled set. */
static inline uint64_t trp_cluster_core_digest(trp_cluster_core_t *core)
{
    return trp_view_digest(core);
}

/* The epoch of the settled set and its length; 0 before there is one. */
static inline uint64_t trp_cluster_core_epoch(const trp_cluster_core_t *core)
{
    return core->settle.epoch;
}

static inline size_t trp_cluster_core_settled_len(const trp_cluster_core_t *core)
{
    return core->settle.settled.len;
}

static inline bool trp_cluster_core_is_settled(const trp_cluster_core_t *core, uint64_t uid)
{
    return core->strategy == TRP_QUORUM_KEEP_ALL || trp_uids_has(&core->settle.settled, uid);
}

#endif
