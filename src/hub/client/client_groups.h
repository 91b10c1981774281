/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The groups of a client, and where it stands in their histories: the rules of
 * docs/reference/wire/hub.md, "History", by which it sees each broadcast once and in order.
 *
 * Thread rule: they belong to their thread. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_GROUPS_H
#define TROUPE_HUB_CLIENT_CLIENT_GROUPS_H

#include <troupe/hub_client.h>

#include "base/table.h"

/* Those that it has joined, and as many that the hub has put it into. */
#define TRP_HUBC_GROUPS_MAX ((size_t)2 * TROUPE_HUB_GROUPS_MAX)

typedef struct trp_hubc_group {
    trp_table_entry_t entry;
    troupe_hub_position_t position;
    troupe_hub_position_t early;      /* Of the last that came too early since `@join` was sent. */
    const struct trp_hubc_call *call; /* The `@join` or `@leave` under way; NULL: none. */
    bool is_joined;                   /* By the program. */
    bool is_due;                      /* `@join` is to be sent once nothing is under way. */
    char name[];
} trp_hubc_group_t;

typedef struct trp_hubc_groups {
    trp_table_t table;
    bool has_due; /* False: there is no need to look. */
} trp_hubc_groups_t;

void trp_hubc_groups_init(trp_hubc_groups_t *groups, uint64_t seed);
void trp_hubc_groups_fini(trp_hubc_groups_t *groups);

/* NULL: there is none. */
trp_hubc_group_t *trp_hubc_groups_find(const trp_hubc_groups_t *groups, const char *name);
/* Finds or adds it. For room, the oldest that it has only heard of is forgotten. EFULL, ENOMEM. */
troupe_err_t trp_hubc_groups_enter(trp_hubc_groups_t *groups, const char *name,
                                   trp_hubc_group_t **ret_group);
void trp_hubc_groups_remove(trp_hubc_groups_t *groups, trp_hubc_group_t *group);

/* The hub has forgotten what was joined, or may have. */
void trp_hubc_groups_rejoin(trp_hubc_groups_t *groups);
/* One for which `@join` is to be sent now; NULL: none. */
trp_hubc_group_t *trp_hubc_groups_due(trp_hubc_groups_t *groups);

/* That call is under way from now on. */
void trp_hubc_group_begin(trp_hubc_group_t *group, const struct trp_hubc_call *call);
/* It was a `@join`, and is over. `answer` is NULL if there was none. */
void trp_hubc_group_end(trp_hubc_groups_t *groups, trp_hubc_group_t *group,
                        const troupe_hub_position_t *answer);

/* Whether a numbered broadcast, or gap, is for the program to see. Moves the position. */
bool trp_hubc_group_take(trp_hubc_groups_t *groups, trp_hubc_group_t *group,
                         const troupe_hub_event_t *event);

static inline bool trp_hubc_is_position(const troupe_hub_position_t *position)
{
    return position->epoch[0] != '\0';
}

#endif
