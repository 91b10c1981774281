/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A client's groups, and its position in each history. The rules of spec/hub.md, "History", make it
 * see each broadcast once and in order.
 *
 * Thread rule: one thread. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_GROUPS_H
#define TROUPE_HUB_CLIENT_CLIENT_GROUPS_H

#include <troupe/hub.h>

#include "base/table.h"

/* The groups that the client has joined, and as many that the hub has added it to. */
constexpr size_t TRP_HUB_CLIENT_GROUPS_MAX = (size_t)2 * TROUPE_HUB_GROUPS_MAX;

typedef struct trp_hub_client_group {
    trp_table_entry_t entry;
    troupe_hub_position_t position;
    troupe_hub_position_t early;            /* The last out-of-order broadcast since `@join` was sent. */
    const struct trp_hub_client_call *call; /* The `@join` or `@leave` in flight, or NULL. */
    bool is_joined;                         /* By the program. */
    bool is_due;                            /* `@join` must be sent once `call` is NULL. */
    char name[];
} trp_hub_client_group_t;

typedef struct trp_hub_client_groups {
    trp_table_t table;
    bool has_due; /* False: no group has `is_due`. */
} trp_hub_client_groups_t;

void trp_hub_client_groups_init(trp_hub_client_groups_t *groups, uint64_t seed);
void trp_hub_client_groups_fini(trp_hub_client_groups_t *groups);

/* NULL: there is none. */
trp_hub_client_group_t *trp_hub_client_groups_find(const trp_hub_client_groups_t *groups, const char *name);
/* Finds or adds a group. A full table evicts the oldest group that the program has not joined. EFULL, ENOMEM. */
troupe_err_t trp_hub_client_groups_enter(trp_hub_client_groups_t *groups, const char *name,
                                         trp_hub_client_group_t **ret_group);
void trp_hub_client_groups_remove(trp_hub_client_groups_t *groups, trp_hub_client_group_t *group);

/* Schedules `@join` for all joined groups, because the hub may have forgotten them. */
void trp_hub_client_groups_rejoin(trp_hub_client_groups_t *groups);
/* A group whose `@join` can be sent now, or NULL. */
trp_hub_client_group_t *trp_hub_client_groups_due(trp_hub_client_groups_t *groups);

/* Records the group's call in flight. */
void trp_hub_client_group_begin(trp_hub_client_group_t *group, const struct trp_hub_client_call *call);
/* Ends the group's `@join`. `answer` is NULL if there was none. */
void trp_hub_client_group_end(trp_hub_client_groups_t *groups, trp_hub_client_group_t *group,
                              const troupe_hub_position_t *answer);

/* Whether to pass a numbered broadcast or gap to the program. If so, advances the position. */
bool trp_hub_client_group_take(trp_hub_client_groups_t *groups, trp_hub_client_group_t *group,
                               const troupe_hub_event_t *event);

static inline bool trp_hub_client_is_position(const troupe_hub_position_t *position)
{
    return position->epoch[0] != '\0';
}

#endif
