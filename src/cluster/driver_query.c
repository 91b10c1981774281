/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Questions to the driver, from any thread. */

#include <string.h>

#include "cluster/driver.h"
#include "cluster/driver_state.h"

bool trp_cluster_knows_settled(trp_cluster_t *cluster)
{
    const trp_cluster_core_t *core = trp_driver_enter(cluster);
    if (core == NULL) {
        return false;
    }
    const bool knows = trp_cluster_core_knows_settled(core);
    trp_driver_leave(cluster);
    return knows;
}

troupe_err_t trp_cluster_members(trp_cluster_t *cluster, troupe_member_t *ret_members,
                                 size_t capacity, size_t *ret_len)
{
    trp_cluster_core_t *core = trp_driver_enter(cluster);
    if (core == NULL) {
        return TROUPE_ENOTREADY;
    }
    size_t len = trp_cluster_core_len(core);
    for (size_t i = 0; i < len && i < capacity; i++) {
        trp_cluster_core_view(core, trp_cluster_core_at(core, i), &ret_members[i]);
    }
    trp_driver_leave(cluster);
    *ret_len = len;
    return TROUPE_OK;
}

troupe_err_t trp_cluster_member(trp_cluster_t *cluster, uint64_t uid, troupe_member_t *ret_member)
{
    trp_cluster_core_t *core = trp_driver_enter(cluster);
    if (core == NULL) {
        return TROUPE_ENOTREADY;
    }
    const trp_member_t *member = trp_cluster_core_find(core, uid);
    if (member != NULL) {
        trp_cluster_core_view(core, member, ret_member);
    }
    trp_driver_leave(cluster);
    return member == NULL ? TROUPE_ENODE : TROUPE_OK;
}

uint64_t trp_cluster_leader(trp_cluster_t *cluster)
{
    trp_cluster_core_t *core = trp_driver_enter(cluster);
    if (core == NULL) {
        return 0;
    }
    uint64_t uid = trp_cluster_core_leader(core);
    trp_driver_leave(cluster);
    return uid;
}

uint64_t trp_cluster_oldest(trp_cluster_t *cluster)
{
    trp_cluster_core_t *core = trp_driver_enter(cluster);
    if (core == NULL) {
        return 0;
    }
    uint64_t uid = trp_cluster_core_oldest(core);
    trp_driver_leave(cluster);
    return uid;
}

uint32_t trp_cluster_health(trp_cluster_t *cluster)
{
    trp_cluster_core_t *core = trp_driver_enter(cluster);
    if (core == NULL) {
        return 0;
    }
    uint32_t health = trp_cluster_core_health(core);
    trp_driver_leave(cluster);
    return health;
}

void trp_cluster_stats(trp_cluster_t *cluster, trp_cluster_stats_t *ret_stats)
{
    trp_cluster_core_t *core = trp_driver_enter(cluster);
    memset(ret_stats, 0, sizeof(*ret_stats));
    if (core != NULL) {
        *ret_stats = *trp_cluster_core_stats(core);
        trp_driver_leave(cluster);
    }
}

troupe_type_t trp_cluster_event_type(const trp_cluster_t *cluster)
{
    return cluster->event_type;
}

troupe_type_t trp_cluster_subscribe_type(const trp_cluster_t *cluster)
{
    return cluster->subscribe_type;
}

troupe_ref_t trp_cluster_actor(const trp_cluster_t *cluster)
{
    /* Acquire: pairs with the release in trp_subscribers_start. */
    uint64_t id = atomic_load_explicit(&cluster->actor, memory_order_acquire);
    return (troupe_ref_t){id == 0 ? 0 : cluster->runtime->uid, id};
}

trp_cluster_t *trp_cluster_of(const trp_dispatcher_t *d)
{
    return d->ext[TRP_EXT_CLUSTER];
}
