/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The presence table: the members of each group, as far as this node knows.
 *
 *     groups[name] -> entries, the oldest first        entries[connection, group]
 *
 * An entry embeds its join and its leave, and is kept until the leave is reported. So leaving takes no memory and
 * can't fail, and queues of changes need no bound of their own.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_HUB_PRESENCE_TABLE_H
#define TROUPE_HUB_PRESENCE_TABLE_H

#include <troupe/hub.h>

#include "base/list.h"
#include "base/table.h"

/* A connection's membership of a group. The texts are borrowed. */
typedef struct trp_hub_presence_record {
    troupe_ref_t connection;
    troupe_text_t group;
    troupe_text_t user;
} trp_hub_presence_record_t;

typedef struct trp_hub_presence_group {
    trp_table_entry_t entry;
    trp_list_t entries;
    size_t len;
    size_t refs; /* Also counts entries whose leave is not reported yet. */
    troupe_text_t group;
    char text[];
} trp_hub_presence_group_t;

typedef struct trp_hub_presence_change {
    trp_list_link_t link; /* In a queue of the caller's. */
    bool is_join;
} trp_hub_presence_change_t;

typedef struct trp_hub_presence_entry_key {
    troupe_ref_t connection;
    trp_hub_presence_group_t *presence_group;
} trp_hub_presence_entry_key_t;

typedef struct trp_hub_presence_entry {
    trp_table_entry_t entry;
    trp_hub_presence_entry_key_t key;
    trp_list_link_t in_group;
    trp_list_link_t in_origin; /* For the caller's use. */
    trp_hub_presence_change_t join;
    trp_hub_presence_change_t leave;
    uint8_t user_size;
    char user[];
} trp_hub_presence_entry_t;

typedef struct trp_hub_presence_table {
    trp_table_t groups;
    trp_table_t entries;
    size_t space; /* How many more entries fit. */
} trp_hub_presence_table_t;

/* There is no fini: the table holds no memory once all members have left and all changes are retired. */
void trp_hub_presence_table_init(trp_hub_presence_table_t *table, uint64_t seed, size_t len_max);

/* NULL: there is none. The user does not matter. */
trp_hub_presence_group_t *trp_hub_presence_table_group(const trp_hub_presence_table_t *table, troupe_text_t group);
trp_hub_presence_entry_t *trp_hub_presence_table_find(const trp_hub_presence_table_t *table,
                                                      const trp_hub_presence_record_t *record);

/* Adds a new entry, and queues its join. EFULL, ENOMEM. */
troupe_err_t trp_hub_presence_table_add(trp_hub_presence_table_t *table, const trp_hub_presence_record_t *record,
                                        trp_list_t *changes, trp_hub_presence_entry_t **ret_entry);

/* Removes an entry, and queues its leave. */
void trp_hub_presence_table_remove(trp_hub_presence_table_t *table, trp_hub_presence_entry_t *entry,
                                   trp_list_t *changes);

/* Removes the oldest change after it was reported. Retiring a leave frees the entry. */
void trp_hub_presence_table_retire(trp_hub_presence_table_t *table, trp_list_t *changes);

trp_hub_presence_record_t trp_hub_presence_entry_record(const trp_hub_presence_entry_t *entry);

/* NULL: there is none. */
trp_hub_presence_change_t *trp_hub_presence_change_oldest(trp_list_t *changes);

/* Immutable until the change is retired. */
trp_hub_presence_record_t trp_hub_presence_change_record(trp_hub_presence_change_t *change);

#endif
