/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The public API. It checks arguments and calls the driver. */

#include <string.h>

#include <troupe/node.h>

#include "actor/api/actor.h"
#include "actor/api/send.h"
#include "cluster/driver.h"
#include "cluster/driver_state.h"

/* NULL: the node has no links, or isn't running. */
static trp_cluster_t *api_cluster(troupe_node_t *node)
{
    const trp_runtime_t *runtime = trp_node_runtime(node);
    if (runtime == nullptr || !atomic_load_explicit(&runtime->is_running, memory_order_acquire)) {
        return nullptr;
    }
    return trp_cluster_of(runtime->dispatchers[trp_runtime_system_index(runtime)]);
}

troupe_err_t troupe_cluster_members(troupe_node_t *node, troupe_member_t *ret_members, size_t capacity, size_t *ret_len)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_len);
    TRP_REFUSE_IF(node, ret_members == nullptr && capacity > 0, "ret_members is NULL");

    trp_cluster_t *cluster = api_cluster(node);
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    return trp_cluster_members(cluster, ret_members, capacity, ret_len);
}

troupe_err_t troupe_cluster_member(troupe_node_t *node, uint64_t uid, troupe_member_t *ret_member)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_member);

    trp_cluster_t *cluster = api_cluster(node);
    const trp_runtime_t *runtime = trp_node_runtime(node);
    const uint64_t newest = trp_uid_outward(runtime, trp_runtime_resolve(runtime, uid));
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    return trp_cluster_member(cluster, newest, ret_member);
}

/* Looks up the holder of a role. `uid` is 0 if there is none. */
static troupe_err_t api_member(trp_cluster_t *cluster, uint64_t uid, troupe_member_t *ret_member)
{
    if (uid == 0) {
        return TROUPE_ENODE;
    }
    return trp_cluster_member(cluster, uid, ret_member);
}

troupe_err_t troupe_cluster_leader(troupe_node_t *node, troupe_member_t *ret_member)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_member);

    trp_cluster_t *cluster = api_cluster(node);
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    return api_member(cluster, trp_cluster_leader(cluster), ret_member);
}

troupe_err_t troupe_cluster_oldest(troupe_node_t *node, troupe_member_t *ret_member)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, ret_member);

    trp_cluster_t *cluster = api_cluster(node);
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    return api_member(cluster, trp_cluster_oldest(cluster), ret_member);
}

troupe_err_t troupe_cluster_self(troupe_node_t *node, troupe_member_t *ret_member)
{
    TRP_REFUSE_UNUSABLE(node);
    return troupe_cluster_member(node, trp_node_runtime(node)->uid, ret_member);
}

troupe_err_t troupe_cluster_join(troupe_node_t *node, const char *const *addresses, size_t len)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_IF(node, addresses == nullptr && len > 0, "addresses is NULL");
    for (size_t i = 0; i < len; i++) {
        TRP_REFUSE_IF(node, addresses[i] == nullptr, "an element of addresses is NULL");
    }

    trp_cluster_t *cluster = api_cluster(node);
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    return trp_cluster_join(cluster, addresses, len);
}

troupe_err_t troupe_cluster_found(troupe_node_t *node)
{
    TRP_REFUSE_UNUSABLE(node);

    trp_cluster_t *cluster = api_cluster(node);
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    return trp_cluster_found(cluster);
}

troupe_err_t troupe_cluster_leave(troupe_node_t *node, uint64_t uid)
{
    TRP_REFUSE_UNUSABLE(node);

    trp_cluster_t *cluster = api_cluster(node);
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    return trp_cluster_leave_member(cluster, uid);
}

troupe_err_t troupe_cluster_down(troupe_node_t *node, uint64_t uid)
{
    TRP_REFUSE_UNUSABLE(node);

    trp_cluster_t *cluster = api_cluster(node);
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    return trp_cluster_down(cluster, uid);
}

troupe_err_t troupe_cluster_subscribe(troupe_actor_t *self, uint32_t mask)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    trp_cluster_t *cluster = trp_cluster_of(self->dispatcher);
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }

    const troupe_ref_t actor = trp_cluster_actor(cluster);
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
    if (cluster == nullptr) {
        return TROUPE_ENOTREADY;
    }
    *ret_type = trp_cluster_event_type(cluster);
    return TROUPE_OK;
}

/* ---- outages --------------------------------------------------------------------------------- */

static void api_subscribe_to_outages(trp_dispatcher_t *d, void *payload, size_t size)
{
    const trp_cluster_t *cluster = trp_cluster_of(d);
    const trp_subscribe_message_t request = TRP_PAYLOAD(trp_subscribe_message_t, payload, size);
    if (cluster != nullptr) {
        trp_send_state_change(d, &(trp_letter_spec_t){.to = trp_cluster_actor(cluster),
                                                      .type = cluster->subscribe_type,
                                                      .body = &request,
                                                      .size = sizeof(request)});
    }
}

troupe_err_t troupe_outage_subscribe(troupe_node_t *node, troupe_ref_t subscriber)
{
    TRP_REFUSE_UNUSABLE(node);

    trp_runtime_t *runtime = trp_node_runtime(node);
    TRP_REFUSE_IF(node,
                  subscriber.id == 0 || trp_id_is_ask(subscriber.id) ||
                      !trp_uid_is_same_process(subscriber.node, runtime->uid),
                  "the subscriber is no actor or inbox of this node");

    const trp_cluster_t *cluster = api_cluster(node);
    if (cluster == nullptr) {
        /* A running node without links has no outages to report. */
        const bool is_running = atomic_load(&runtime->is_running);
        return is_running ? TROUPE_OK : TROUPE_ENOTREADY;
    }
    if (troupe_ref_is_none(trp_cluster_actor(cluster))) {
        return TROUPE_ENOTREADY;
    }

    const trp_subscribe_message_t request = {.node = runtime->uid, .id = subscriber.id, .mask = TRP_SUBSCRIBE_OUTAGES};
    return trp_runtime_post(runtime, trp_runtime_system_index(runtime), api_subscribe_to_outages, &request,
                            sizeof(request));
}

/* An inbox keeps its letters after the cluster has stopped, so the type is known by its name. */
bool troupe_outage_read(troupe_node_t *node, const troupe_message_t *message, troupe_outage_t *ret_outage)
{
    if (!trp_node_is_usable(node) || message == nullptr || ret_outage == nullptr) {
        return false;
    }
    if (message->size != sizeof(*ret_outage) || message->sender.id != 0) {
        return false;
    }

    trp_runtime_t *runtime = trp_node_runtime(node);
    const trp_type_t *type = trp_types_at(&runtime->types, message->type.id);
    if (type == nullptr || strcmp(type->name, TROUPE_OUTAGE_TYPE_NAME) != 0) {
        return false;
    }

    memcpy(ret_outage, message->body, sizeof(*ret_outage));
    trp_runtime_report_losses(runtime, ret_outage->lost_total);
    return true;
}
