/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/presence/table.h"

#include "hub/codec/json.h"

static_assert(sizeof(trp_hub_presence_entry_key_t) == sizeof(troupe_ref_t) + sizeof(void *), "a key has no padding");

void trp_hub_presence_table_init(trp_hub_presence_table_t *table, uint64_t seed, size_t len_max)
{
    trp_table_init(&table->groups, seed, len_max);
    trp_table_init(&table->entries, seed, len_max);
    table->space = len_max;
}

/* ---- groups ---------------------------------------------------------------------------------- */

trp_hub_presence_group_t *trp_hub_presence_table_group(const trp_hub_presence_table_t *table, troupe_text_t group)
{
    trp_table_entry_t *entry = trp_table_find(&table->groups, group.data, group.size);
    return TRP_CONTAINER_OR_NULL(entry, trp_hub_presence_group_t, entry);
}

static trp_hub_presence_group_t *presence_group_create(trp_hub_presence_table_t *table, troupe_text_t group)
{
    trp_hub_presence_group_t *presence_group = trp_calloc(1, sizeof(*presence_group) + group.size);
    if (presence_group == nullptr) {
        return nullptr;
    }

    char *cursor = presence_group->text;
    presence_group->group = trp_hub_text_keep(group, &cursor);
    presence_group->refs = 1;
    trp_list_init(&presence_group->entries);

    if (trp_table_add(&table->groups, &presence_group->entry, presence_group->text, group.size) != TROUPE_OK) {
        trp_free(presence_group);
        return nullptr;
    }
    return presence_group;
}

/* NULL: no memory. */
static trp_hub_presence_group_t *presence_group_ref(trp_hub_presence_table_t *table, troupe_text_t group)
{
    trp_hub_presence_group_t *presence_group = trp_hub_presence_table_group(table, group);
    if (presence_group == nullptr) {
        return presence_group_create(table, group);
    }
    presence_group->refs++;
    return presence_group;
}

static void presence_group_unref(trp_hub_presence_table_t *table, trp_hub_presence_group_t *presence_group)
{
    if (presence_group == nullptr) {
        return;
    }

    TRP_ASSERT(presence_group->refs > 0);
    presence_group->refs--;
    if (presence_group->refs == 0) {
        trp_table_remove(&table->groups, &presence_group->entry);
        trp_free(presence_group);
    }
}

/* ---- entries --------------------------------------------------------------------------------- */

trp_hub_presence_entry_t *trp_hub_presence_table_find(const trp_hub_presence_table_t *table,
                                                      const trp_hub_presence_record_t *record)
{
    const trp_hub_presence_entry_key_t key = {.connection = record->connection,
                                              .presence_group = trp_hub_presence_table_group(table, record->group)};
    trp_table_entry_t *entry = trp_table_find(&table->entries, &key, sizeof(key));
    return TRP_CONTAINER_OR_NULL(entry, trp_hub_presence_entry_t, entry);
}

static void presence_entry_destroy(trp_hub_presence_table_t *table, trp_hub_presence_entry_t *entry)
{
    presence_group_unref(table, entry->key.presence_group);
    trp_free(entry);
    table->space++;
}

static trp_hub_presence_entry_t *presence_entry_create(trp_hub_presence_table_t *table,
                                                       const trp_hub_presence_record_t *record)
{
    TRP_ASSERT(record->user.size <= UINT8_MAX);

    trp_hub_presence_entry_t *entry = trp_calloc(1, sizeof(*entry) + record->user.size);
    if (entry == nullptr) {
        return nullptr;
    }

    table->space--;
    char *cursor = entry->user;
    entry->user_size = (uint8_t)trp_hub_text_keep(record->user, &cursor).size;
    entry->join.is_join = true;
    entry->key = (trp_hub_presence_entry_key_t){.connection = record->connection,
                                                .presence_group = presence_group_ref(table, record->group)};

    if (entry->key.presence_group == nullptr ||
        trp_table_add(&table->entries, &entry->entry, &entry->key, sizeof(entry->key)) != TROUPE_OK) {
        presence_entry_destroy(table, entry);
        return nullptr;
    }
    return entry;
}

troupe_err_t trp_hub_presence_table_add(trp_hub_presence_table_t *table, const trp_hub_presence_record_t *record,
                                        trp_list_t *changes, trp_hub_presence_entry_t **ret_entry)
{
    if (table->space == 0) {
        return TROUPE_EFULL;
    }

    trp_hub_presence_entry_t *entry = presence_entry_create(table, record);
    if (entry == nullptr) {
        return TROUPE_ENOMEM;
    }

    entry->key.presence_group->len++;
    trp_list_push_back(&entry->key.presence_group->entries, &entry->in_group);
    trp_list_push_back(changes, &entry->join.link);
    *ret_entry = entry;
    return TROUPE_OK;
}

void trp_hub_presence_table_remove(trp_hub_presence_table_t *table, trp_hub_presence_entry_t *entry,
                                   trp_list_t *changes)
{
    trp_table_remove(&table->entries, &entry->entry);
    entry->key.presence_group->len--;
    trp_list_remove(&entry->in_group);
    trp_list_push_back(changes, &entry->leave.link);
}

trp_hub_presence_record_t trp_hub_presence_entry_record(const trp_hub_presence_entry_t *entry)
{
    return (trp_hub_presence_record_t){.connection = entry->key.connection,
                                       .group = entry->key.presence_group->group,
                                       .user = {.data = entry->user, .size = entry->user_size}};
}

/* ---- changes --------------------------------------------------------------------------------- */

static trp_hub_presence_entry_t *presence_change_entry(trp_hub_presence_change_t *change)
{
    if (change->is_join) {
        return TRP_CONTAINER_OF(change, trp_hub_presence_entry_t, join);
    }
    return TRP_CONTAINER_OF(change, trp_hub_presence_entry_t, leave);
}

trp_hub_presence_change_t *trp_hub_presence_change_oldest(trp_list_t *changes)
{
    return TRP_CONTAINER_OR_NULL(trp_list_first(changes), trp_hub_presence_change_t, link);
}

trp_hub_presence_record_t trp_hub_presence_change_record(trp_hub_presence_change_t *change)
{
    return trp_hub_presence_entry_record(presence_change_entry(change));
}

void trp_hub_presence_table_retire(trp_hub_presence_table_t *table, trp_list_t *changes)
{
    trp_hub_presence_change_t *change = trp_hub_presence_change_oldest(changes);
    TRP_ASSERT(change != nullptr);

    trp_list_remove(&change->link);
    if (!change->is_join) {
        TRP_ASSERT(!trp_list_is_linked(&presence_change_entry(change)->join.link));
        presence_entry_destroy(table, presence_change_entry(change));
    }
}
