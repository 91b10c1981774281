/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/client/client_groups.h"

#include <string.h>

#include "base/assert.h"

static trp_hub_client_group_t *group_of(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OF(entry, trp_hub_client_group_t, entry);
}

void trp_hub_client_groups_init(trp_hub_client_groups_t *groups, uint64_t seed)
{
    trp_table_init(&groups->table, seed, TRP_HUB_CLIENT_GROUPS_MAX);
    groups->has_due = false;
}

void trp_hub_client_groups_fini(trp_hub_client_groups_t *groups)
{
    TRP_TABLE_FOREACH (entry, &groups->table) {
        trp_hub_client_groups_remove(groups, group_of(entry));
    }
    trp_table_fini(&groups->table);
}

trp_hub_client_group_t *trp_hub_client_groups_find(const trp_hub_client_groups_t *groups, const char *name)
{
    trp_table_entry_t *entry = trp_table_find(&groups->table, name, strlen(name));
    if (entry == nullptr) {
        return nullptr;
    }
    return group_of(entry);
}

/* The hub does not say when it takes a client out of a group, so positions pile up. */
static void groups_evict(trp_hub_client_groups_t *groups)
{
    TRP_TABLE_FOREACH (entry, &groups->table) {
        trp_hub_client_group_t *group = group_of(entry);
        if (!group->is_joined && !group->is_due && group->call == nullptr) {
            trp_hub_client_groups_remove(groups, group);
            return;
        }
    }
}

static troupe_err_t groups_add(trp_hub_client_groups_t *groups, const char *name, trp_hub_client_group_t **ret_group)
{
    size_t size = strlen(name);
    trp_hub_client_group_t *group = trp_calloc(1, sizeof(*group) + size + 1);
    if (group == nullptr) {
        return TROUPE_ENOMEM;
    }

    memcpy(group->name, name, size + 1);
    troupe_err_t err = trp_table_add(&groups->table, &group->entry, group->name, size);
    if (err != TROUPE_OK) {
        trp_free(group);
        return err;
    }

    *ret_group = group;
    return TROUPE_OK;
}

troupe_err_t trp_hub_client_groups_enter(trp_hub_client_groups_t *groups, const char *name,
                                         trp_hub_client_group_t **ret_group)
{
    trp_hub_client_group_t *group = trp_hub_client_groups_find(groups, name);
    if (group != nullptr) {
        *ret_group = group;
        return TROUPE_OK;
    }

    if (trp_table_len(&groups->table) == TRP_HUB_CLIENT_GROUPS_MAX) {
        groups_evict(groups);
    }

    return groups_add(groups, name, ret_group);
}

void trp_hub_client_groups_remove(trp_hub_client_groups_t *groups, trp_hub_client_group_t *group)
{
    trp_table_remove(&groups->table, &group->entry);
    trp_free(group);
}

/* ---- joining --------------------------------------------------------------------------------- */

static void group_set_due(trp_hub_client_groups_t *groups, trp_hub_client_group_t *group)
{
    group->is_due = true;
    groups->has_due = true;
}

void trp_hub_client_groups_rejoin(trp_hub_client_groups_t *groups)
{
    TRP_TABLE_FOREACH (entry, &groups->table) {
        trp_hub_client_group_t *group = group_of(entry);
        if (group->is_joined || group->call != nullptr) {
            group_set_due(groups, group);
        }
    }
}

trp_hub_client_group_t *trp_hub_client_groups_due(trp_hub_client_groups_t *groups)
{
    if (!groups->has_due) {
        return nullptr;
    }

    TRP_TABLE_FOREACH (entry, &groups->table) {
        trp_hub_client_group_t *group = group_of(entry);
        if (group->is_due && group->call == nullptr) {
            return group;
        }
    }

    groups->has_due = false;
    return nullptr;
}

void trp_hub_client_group_begin(trp_hub_client_group_t *group, const struct trp_hub_client_call *call)
{
    TRP_ASSERT(group->call == nullptr);
    group->call = call;
    group->is_due = false;
    group->early = (troupe_hub_position_t){};
}

static bool group_has_reached(const trp_hub_client_group_t *group, const troupe_hub_position_t *position)
{
    return strcmp(group->position.epoch, position->epoch) == 0 && group->position.seq >= position->seq;
}

void trp_hub_client_group_end(trp_hub_client_groups_t *groups, trp_hub_client_group_t *group,
                              const troupe_hub_position_t *answer)
{
    TRP_ASSERT(group->call != nullptr);

    group->call = nullptr;
    /* A group that the program did not join catches up at its next broadcast. */
    if (answer == nullptr) {
        group->is_due = group->is_joined;
    } else {
        if (!trp_hub_client_is_position(&group->position)) {
            group->position = *answer;
        }
        if (trp_hub_client_is_position(&group->early) && !group_has_reached(group, &group->early)) {
            group->is_due = true;
        }
    }

    if (group->is_due) {
        groups->has_due = true;
    }
}

/* ---- broadcasts ------------------------------------------------------------------------------ */

static bool group_is_next(const trp_hub_client_group_t *group, const troupe_hub_event_t *event)
{
    if (!trp_hub_client_is_position(&group->position)) {
        return group->call == nullptr || event->is_replay;
    }
    return strcmp(group->position.epoch, event->position.epoch) == 0 && event->position.seq == group->position.seq + 1;
}

bool trp_hub_client_group_take(trp_hub_client_groups_t *groups, trp_hub_client_group_t *group,
                               const troupe_hub_event_t *event)
{
    bool is_gap = event->kind == TROUPE_HUB_EVENT_GAP;
    /* A gap is also a duplicate if its entries have arrived live meanwhile, unless the hub could not count them. */
    if (group_has_reached(group, &event->position) && (!is_gap || event->missed > 0)) {
        return false;
    }

    if (is_gap || group_is_next(group, event)) {
        group->position = event->position;
        return true;
    }

    group->early = event->position;
    if (group->call == nullptr) {
        group_set_due(groups, group);
    }
    return false;
}
