/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/connection/routes.h"

#include "base/hash.h"
#include "base/memory.h"
#include "base/text.h"

static const trp_hash_kind_t routes_kind = {
    .slot_size = sizeof(trp_hub_route_t), .tag_size = sizeof(char *), .hash = nullptr, .is_dense = false};

troupe_err_t trp_hub_routes_init(trp_hub_routes_t *routes, size_t len)
{
    *routes = (trp_hub_routes_t){};
    return trp_hash_table_reserve(routes, &routes_kind, len, nullptr);
}

void trp_hub_routes_fini(trp_hub_routes_t *routes)
{
    const trp_hub_route_t *slots = routes->slots;
    for (size_t i = 0; i < trp_hash_table_capacity(routes); i++) {
        trp_free(slots[i].name);
    }
    trp_hash_table_fini(routes);
}

static bool routes_matches(const void *slot, const void *name)
{
    const trp_hub_route_t *route = slot;
    return troupe_text_equal((troupe_text_t){.data = route->name, .size = route->name_size},
                             *(const troupe_text_t *)name);
}

troupe_err_t trp_hub_routes_add(trp_hub_routes_t *routes, const troupe_hub_handler_t *handler,
                                const troupe_hub_action_t *action, const char *key_member)
{
    char name[TROUPE_HUB_NAME_SIZE_MAX + 1];
    size_t size;
    if (handler->name != nullptr) {
        size = trp_text_format(name, sizeof(name), "%s:%s", handler->name, action->name);
    } else {
        size = trp_text_copy(name, sizeof(name), action->name);
    }

    if (trp_hub_routes_find(routes, (troupe_text_t){.data = name, .size = size}) != nullptr) {
        return TROUPE_EEXIST;
    }

    char *kept = trp_strdup(name);
    if (kept == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_hub_route_t *route = trp_hash_table_add(routes, &routes_kind, trp_hash_bytes(name, size, 0));
    *route = (trp_hub_route_t){
        .name = kept, .name_size = size, .handler = handler, .action = action, .key_member = key_member};
    return TROUPE_OK;
}

const trp_hub_route_t *trp_hub_routes_find(const trp_hub_routes_t *routes, troupe_text_t name)
{
    return trp_hash_table_find(routes, &routes_kind, trp_hash_bytes(name.data, name.size, 0), routes_matches, &name);
}

TRP_NOINLINE const trp_hub_route_t *trp_hub_routes_find_more(const trp_hub_more_routes_t *more, troupe_text_t name)
{
    for (; more != nullptr; more = more->next) {
        const trp_hub_route_t *route = trp_hub_routes_find(&more->routes, name);
        if (route != nullptr) {
            return route;
        }
    }
    return nullptr;
}
