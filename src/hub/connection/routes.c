/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/connection/routes.h"

#include "base/hash.h"
#include "base/memory.h"
#include "base/text.h"

troupe_err_t trp_hub_routes_init(trp_hub_routes_t *routes, size_t len)
{
    size_t capacity = 1;
    while (capacity < 2 * len) {
        capacity *= 2;
    }
    routes->places = trp_calloc(capacity, sizeof(*routes->places));
    routes->capacity = routes->places != NULL ? capacity : 0;
    return routes->places != NULL ? TROUPE_OK : TROUPE_ENOMEM;
}

void trp_hub_routes_fini(trp_hub_routes_t *routes)
{
    for (size_t i = 0; i < routes->capacity; i++) {
        trp_free(routes->places[i].name);
    }
    trp_free(routes->places);
    *routes = (trp_hub_routes_t){NULL, 0};
}

/* Where it is, or would be. */
static trp_hub_route_t *routes_place(const trp_hub_routes_t *routes, troupe_text_t name)
{
    for (uint64_t at = trp_hash_bytes(name.data, name.size, 0);; at++) {
        trp_hub_route_t *route = &routes->places[at & (routes->capacity - 1)];
        if (route->name == NULL ||
            troupe_text_equal((troupe_text_t){route->name, route->name_size}, name)) {
            return route;
        }
    }
}

troupe_err_t trp_hub_routes_add(trp_hub_routes_t *routes, const troupe_hub_handler_t *handler,
                                const troupe_hub_action_t *action)
{
    char name[TROUPE_HUB_NAME_SIZE_MAX + 1];
    const size_t size = handler->name != NULL ? trp_text_format(name, sizeof(name), "%s:%s",
                                                                handler->name, action->name)
                                              : trp_text_copy(name, sizeof(name), action->name);
    trp_hub_route_t *route = routes_place(routes, (troupe_text_t){name, size});
    if (route->name != NULL) {
        return TROUPE_EEXIST;
    }
    *route = (trp_hub_route_t){trp_strdup(name), size, handler, action};
    return route->name != NULL ? TROUPE_OK : TROUPE_ENOMEM;
}

const trp_hub_route_t *trp_hub_routes_find(const trp_hub_routes_t *routes, troupe_text_t name)
{
    const trp_hub_route_t *route = routes_place(routes, name);
    return route->name != NULL ? route : NULL;
}
