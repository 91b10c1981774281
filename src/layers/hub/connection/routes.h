/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Maps "handler:action" to its handler and action. The open-addressed table is built once and is at most half full,
 * so clients cannot lengthen its probe sequences.
 *
 * Thread rule: immutable once it is built. */

#ifndef TROUPE_HUB_CONNECTION_ROUTES_H
#define TROUPE_HUB_CONNECTION_ROUTES_H

#include <troupe/hub.h>

#include "base/hash_table.h"

typedef struct trp_hub_route {
    char *name; /* NULL: an empty slot. */
    size_t name_size;
    const troupe_hub_handler_t *handler;
    const troupe_hub_action_t *action;
    const char *key_member; /* A member of the data that the layout need not have, or NULL. */
} trp_hub_route_t;

typedef trp_hash_table_t trp_hub_routes_t;

/* The routes of an exposed service. An open hub gains such tables, and never loses one. */
typedef struct trp_hub_more_routes {
    const struct trp_hub_more_routes *next;
    trp_hub_routes_t routes;
} trp_hub_more_routes_t;

/* Reserves space for `len` actions. ENOMEM. */
troupe_err_t trp_hub_routes_init(trp_hub_routes_t *routes, size_t len);
void trp_hub_routes_fini(trp_hub_routes_t *routes);

/* Borrows its arguments. If the handler has no name, the key is the action's name. EEXIST; ENOMEM. */
troupe_err_t trp_hub_routes_add(trp_hub_routes_t *routes, const troupe_hub_handler_t *handler,
                                const troupe_hub_action_t *action, const char *key_member);

/* NULL: there is none. */
const trp_hub_route_t *trp_hub_routes_find(const trp_hub_routes_t *routes, troupe_text_t name);
const trp_hub_route_t *trp_hub_routes_find_more(const trp_hub_more_routes_t *more, troupe_text_t name);

#endif
