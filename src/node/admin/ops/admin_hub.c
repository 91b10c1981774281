/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The counters of a node's hubs, for `troupe stats`. */

#include <troupe/backplane.h>

#include "node/admin/ops/admin_ops.h"

#ifdef TRP_WITHOUT_HUB

void trp_admin_hubs_write(trp_json_t *json, trp_node_t *node)
{
    (void)node;
    trp_json_array_begin(json, "hubs");
    trp_json_array_end(json);
}

#else

#include "hub/state.h"

static void hub_write_backplane(trp_json_t *json, const troupe_hub_t *hub)
{
    static const char *const drops[TROUPE_BACKPLANE_DROP_LEN] = {
        "dropped_capacity", "dropped_oversize", "dropped_malformed", "dropped_overload",
        "dropped_stopped"};
    troupe_backplane_info_t info = {.size = sizeof(info)};
    if (troupe_backplane_get(hub, &info) != TROUPE_OK) {
        trp_json_text(json, "backplane_state", "cluster");
        return;
    }
    trp_json_text(json, "backplane_state", info.is_connected ? "connected" : "disconnected");
    trp_json_object_begin(json, "backplane");
    trp_counters_write(json, trp_backplane_counters, &info);
    for (size_t i = 0; i < TROUPE_BACKPLANE_DROP_LEN; i++) {
        trp_json_u64(json, drops[i], info.dropped[i]);
    }
    trp_json_object_end(json);
}

static void hub_write(trp_json_t *json, const troupe_hub_t *hub)
{
    troupe_hub_info_t info = {.size = sizeof(info)};
    (void)!troupe_hub_get(hub, &info);
    trp_json_text(json, "name", hub->options.name);
    trp_counters_write(json, trp_hub_counters, &info);
    trp_json_object_begin(json, "errors");
    for (size_t i = 0; i < TROUPE_HUB_ERROR_LEN; i++) {
        trp_json_u64(json, hub->errors[i], info.errors[i]);
    }
    trp_json_object_end(json);
    trp_counters_write_object(json, "faults", trp_hub_fault_counters, &info);
    hub_write_backplane(json, hub);
}

void trp_admin_hubs_write(trp_json_t *json, trp_node_t *node)
{
    trp_runtime_t *runtime = node->base.runtime;
    trp_json_array_begin(json, "hubs");
    for (const troupe_hub_t *hub = trp_hub_next(runtime, NULL); hub != NULL;
         hub = trp_hub_next(runtime, hub)) {
        trp_json_object_begin(json, NULL);
        hub_write(json, hub);
        trp_json_object_end(json);
    }
    trp_json_array_end(json);
}

#endif
