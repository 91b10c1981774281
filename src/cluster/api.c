/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The public API. It checks arguments and calls the driver. */

#include <troupe/cluster.h>

#include "actor/api/actor.h"
#include "cluster/driver.h"
#include "cluster/driver_state.h"

/* NULL: the node has no links, or isn't running. */
static trp_cluster_t *api_cluster(troupe_node_t *node)
{
    const trp_runtime_t *runtime = trp_node_runtime(node);
    if (runtime == NULL || !atomic_load_explicit(&runtime->is_running, memory_order_acquire)) {
        return NULL;
    }
    return trp_cluster_of(runtime->dispatchers[trp_runtime_system_index(runtime)]);
}

troupe_err_t troupe_cluster_members(troupe_node_t *node, troupe_member_t *ret_members,
                                    size_t capacity, size_t *ret_len)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_len);
    TRP_REFUSE_IF(node, ret_members == NULL && capacity > 0, "ret_members is NULL");
    trp_cluster_t *cluster = api_cluster(node);
    return cluster == NULL ? TROUPE_ENOTREADY
                           : trp_cluster_members(cluster, ret_members, capacity, ret_len);
}

troupe_err_t troupe_cluster_member(troupe_node_t *node, uint64_t uid, troupe_member_t *ret_member)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_member);
    trp_cluster_t *cluster = api_cluster(node);
    const trp_runtime_t *runtime = trp_node_runtime(node);
    const uint64_t newest = trp_uid_outward(runtime, trp_runtime_resolve(runtime, uid));
    return cluster == NULL ? TROUPE_ENOTREADY : trp_cluster_member(cluster, newest, ret_member);
}

/* Looks up the holder of a role. `uid` is 0 if there is none. */
static troupe_err_t api_member(trp_cluster_t *cluster, uint64_t uid, troupe_member_t *ret_member)
{
    return uid == 0 ? TROUPE_ENODE : trp_cluster_member(cluster, uid, ret_member);
}

troupe_err_t troupe_cluster_leader(troupe_node_t *node, troupe_member_t *ret_member)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_member);
    trp_cluster_t *cluster = api_cluster(node);
    return cluster == NULL ? TROUPE_ENOTREADY
                           : api_member(cluster, trp_cluster_leader(cluster), ret_member);
}

troupe_err_t troupe_cluster_oldest(troupe_node_t *node, troupe_member_t *ret_member)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_member);
    trp_cluster_t *cluster = api_cluster(node);
    return cluster == NULL ? TROUPE_ENOTREADY
                           : api_member(cluster, trp_cluster_oldest(cluster), ret_member);
}

troupe_err_t troupe_cluster_self(troupe_node_t *node, troupe_member_t *ret_member)
{
    TRP_REFUSE_UNUSABLE(node);
    return troupe_cluster_member(node, trp_node_runtime(node)->uid, ret_member);
}

troupe_err_t troupe_cluster_join(troupe_node_t *node, const char *const *addresses, size_t len)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_IF(node, addresses == NULL && len > 0, "addresses is NULL");
    for (size_t i = 0; i < len; i++) {
        TRP_REFUSE_IF(node, addresses[i] == NULL, "an element of addresses is NULL");
    }
    trp_cluster_t *cluster = api_cluster(node);
    return cluster == NULL ? TROUPE_ENOTREADY : trp_cluster_join(cluster, addresses, len);
}

troupe_err_t troupe_cluster_found(troupe_node_t *node)
{
    TRP_REFUSE_UNUSABLE(node);
    trp_cluster_t *cluster = api_cluster(node);
    return cluster == NULL ? TROUPE_ENOTREADY : trp_cluster_found(cluster);
}

troupe_err_t troupe_cluster_leave(troupe_node_t *node, uint64_t uid)
{
    TRP_REFUSE_UNUSABLE(node);
    trp_cluster_t *cluster = api_cluster(node);
    return cluster == NULL ? TROUPE_ENOTREADY : trp_cluster_leave_member(cluster, uid);
}

troupe_err_t troupe_cluster_down(troupe_node_t *node, uint64_t uid)
{
    TRP_REFUSE_UNUSABLE(node);
    trp_cluster_t *cluster = api_cluster(node);
    return cluster == NULL ? TROUPE_ENOTREADY : trp_cluster_down(cluster, uid);
}

troupe_err_t troupe_cluster_subscribe(troupe_actor_t *self, uint32_t mask)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    trp_cluster_t *cluster = trp_cluster_of(self->dispatcher);
    troupe_ref_t actor = cluster == NULL ? troupe_ref_none() : trp_cluster_actor(cluster);
    if (troupe_ref_is_none(actor)) {
        return TROUPE_ENOTREADY;
    }
    troupe_ref_t own = troupe_self(self);
    trp_subscribe_message_t request = {.node = own.node, .id = own.id, .mask = mask};
    return troupe_tell(self, actor, trp_cluster_subscribe_type(cluster), &request, sizeof(request));
}

troupe_err_t troupe_cluster_event_type(troupe_node_t *node, troupe_type_t *ret_type)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_type);
    trp_cluster_t *cluster = api_cluster(node);
    if (cluster == NULL) {
        return TROUPE_ENOTREADY;
    }
    *ret_type = trp_cluster_event_type(cluster);
    return TROUPE_OK;
}
