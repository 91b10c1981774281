/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Target sets: the connections of one shard that a target names. There is one for all, and one for each connection,
 * session and group, for as long as it has members.
 *
 *     target_sets[kind, name] -> members[i] -> connection -> memberships[j] = {target set, i}
 *
 * Members are kept in an array, so that a broadcast can prefetch them.
 *
 * Thread rule: the shard's dispatcher; a TRP_HUB_VISITOR is any thread that holds the shard's mutex. */

#ifndef TROUPE_HUB_BROADCAST_TARGET_INDEX_H
#define TROUPE_HUB_BROADCAST_TARGET_INDEX_H

#include "hub/connection/connection.h"

typedef struct trp_hub_target_set {
    trp_table_entry_t entry;
    trp_hub_connection_t **members;
    trp_hub_connection_t *only; /* Inline storage: most sets have one member. */
    uint32_t len;
    uint32_t capacity;
    uint8_t name_size;
    char key[]; /* The kind, then the name. */
} trp_hub_target_set_t;

static inline troupe_hub_target_kind_t trp_hub_target_set_kind(const trp_hub_target_set_t *target_set)
{
    return (troupe_hub_target_kind_t)target_set->key[0];
}

static inline troupe_text_t trp_hub_target_set_name(const trp_hub_target_set_t *target_set)
{
    return (troupe_text_t){.data = target_set->key + 1, .size = target_set->name_size};
}

/* NULL: it has no members. */
trp_hub_target_set_t *trp_hub_target_set_find(const trp_hub_shard_t *shard, troupe_hub_target_kind_t kind,
                                              troupe_text_t name);

/* NULL if the connection is not a member, or `target_set` is NULL. Valid until its memberships change. */
trp_hub_membership_t *trp_hub_membership_find(const trp_hub_connection_t *connection,
                                              const trp_hub_target_set_t *target_set);

/* Adds a membership without claims. The connection must not be a member yet. NULL: no memory. */
trp_hub_membership_t *trp_hub_membership_add(trp_hub_connection_t *connection, troupe_hub_target_kind_t kind,
                                             troupe_text_t name);

/* The connection's last membership moves into the freed entry. */
void trp_hub_membership_remove(trp_hub_connection_t *connection, trp_hub_membership_t *membership);

/* Must not change target sets. */
typedef void (*trp_hub_visit_fn)(trp_hub_connection_t *connection, void *context);

/* Visits each connection of a valid target once. */
void trp_hub_target_sets_walk(trp_hub_shard_t *shard, trp_hub_walker_t walker, const troupe_hub_target_t *target,
                              trp_hub_visit_fn visit, void *context);

#endif
