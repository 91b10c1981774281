/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/presence/table.h"

#include "hub/codec/json.h"

_Static_assert(sizeof(trp_presence_entry_key_t) == sizeof(troupe_ref_t) + sizeof(void *),
               "a key has no padding");

void trp_presence_table_init(trp_presence_table_t *table, uint64_t seed, size_t len_max)
{
    trp_table_init(&table->venues, seed, len_max);
    trp_table_init(&table->attendees, seed, len_max);
    table->room = len_max;
}

/* ---- venues ---------------------------------------------------------------------------------- */

trp_venue_t *trp_presence_table_venue(const trp_presence_table_t *table, troupe_text_t group)
{
    trp_table_entry_t *entry = trp_table_find(&table->venues, group.data, group.size);
    return entry != NULL ? TRP_CONTAINER_OF(entry, trp_venue_t, entry) : NULL;
}

static trp_venue_t *venue_create(trp_presence_table_t *table, troupe_text_t group)
{
    trp_venue_t *venue = trp_calloc(1, sizeof(*venue) + group.size);
    if (venue == NULL) {
        return NULL;
    }
    char *room = venue->text;
    venue->group = trp_hub_text_keep(group, &room);
    venue->refs = 1;
    trp_list_init(&venue->attendees);
    if (trp_table_add(&table->venues, &venue->entry, venue->text, group.size) != TROUPE_OK) {
        trp_free(venue);
        return NULL;
    }
    return venue;
}

/* NULL: no memory. */
static trp_venue_t *venue_ref(trp_presence_table_t *table, troupe_text_t group)
{
    trp_venue_t *venue = trp_presence_table_venue(table, group);
    if (venue == NULL) {
        return venue_create(table, group);
    }
    venue->refs++;
    return venue;
}

static void venue_unref(trp_presence_table_t *table, trp_venue_t *venue)
{
    if (venue != NULL && --venue->refs == 0) {
        trp_table_remove(&table->venues, &venue->entry);
        trp_free(venue);
    }
}

/* ---- attendees ------------------------------------------------------------------------------- */

trp_presence_entry_t *trp_presence_table_find(const trp_presence_table_t *table,
                                              const trp_stay_t *stay)
{
    const trp_presence_entry_key_t key = {stay->connection,
                                          trp_presence_table_venue(table, stay->group)};
    trp_table_entry_t *entry = trp_table_find(&table->attendees, &key, sizeof(key));
    return entry != NULL ? TRP_CONTAINER_OF(entry, trp_presence_entry_t, entry) : NULL;
}

static void presence_entry_destroy(trp_presence_table_t *table, trp_presence_entry_t *attendee)
{
    venue_unref(table, attendee->key.venue);
    trp_free(attendee);
    table->room++;
}

static trp_presence_entry_t *presence_entry_create(trp_presence_table_t *table,
                                                   const trp_stay_t *stay)
{
    TRP_ASSERT(stay->user.size <= UINT8_MAX);
    trp_presence_entry_t *attendee = trp_calloc(1, sizeof(*attendee) + stay->user.size);
    if (attendee == NULL) {
        return NULL;
    }
    table->room--;
    char *room = attendee->user;
    attendee->user_size = (uint8_t)trp_hub_text_keep(stay->user, &room).size;
    attendee->join.is_join = true;
    attendee->key = (trp_presence_entry_key_t){stay->connection, venue_ref(table, stay->group)};
    if (attendee->key.venue == NULL ||
        trp_table_add(&table->attendees, &attendee->entry, &attendee->key, sizeof(attendee->key)) !=
            TROUPE_OK) {
        presence_entry_destroy(table, attendee);
        return NULL;
    }
    return attendee;
}

troupe_err_t trp_presence_table_add(trp_presence_table_t *table, const trp_stay_t *stay,
                                    trp_list_t *changes, trp_presence_entry_t **ret_attendee)
{
    if (table->room == 0) {
        return TROUPE_EFULL;
    }
    trp_presence_entry_t *attendee = presence_entry_create(table, stay);
    if (attendee == NULL) {
        return TROUPE_ENOMEM;
    }
    attendee->key.venue->len++;
    trp_list_push_back(&attendee->key.venue->attendees, &attendee->in_venue);
    trp_list_push_back(changes, &attendee->join.link);
    *ret_attendee = attendee;
    return TROUPE_OK;
}

void trp_presence_table_remove(trp_presence_table_t *table, trp_presence_entry_t *attendee,
                               trp_list_t *changes)
{
    trp_table_remove(&table->attendees, &attendee->entry);
    attendee->key.venue->len--;
    trp_list_remove(&attendee->in_venue);
    trp_list_push_back(changes, &attendee->leave.link);
}

trp_stay_t trp_presence_entry_stay(const trp_presence_entry_t *attendee)
{
    return (trp_stay_t){attendee->key.connection,
                        attendee->key.venue->group,
                        {attendee->user, attendee->user_size}};
}

/* ---- changes --------------------------------------------------------------------------------- */

static trp_presence_entry_t *presence_change_attendee(trp_presence_change_t *change)
{
    return change->is_join ? TRP_CONTAINER_OF(change, trp_presence_entry_t, join)
                           : TRP_CONTAINER_OF(change, trp_presence_entry_t, leave);
}

trp_presence_change_t *trp_presence_change_oldest(trp_list_t *changes)
{
    trp_node_link_t *link = trp_list_first(changes);
    return link != NULL ? TRP_CONTAINER_OF(link, trp_presence_change_t, link) : NULL;
}

trp_stay_t trp_presence_change_stay(trp_presence_change_t *change)
{
    return trp_presence_entry_stay(presence_change_attendee(change));
}

void trp_presence_table_retire(trp_presence_table_t *table, trp_list_t *changes)
{
    trp_presence_change_t *change = trp_presence_change_oldest(changes);
    TRP_ASSERT(change != NULL);
    trp_list_remove(&change->link);
    if (!change->is_join) {
        TRP_ASSERT(!trp_list_is_linked(&presence_change_attendee(change)->join.link));
        presence_entry_destroy(table, presence_change_attendee(change));
    }
}
