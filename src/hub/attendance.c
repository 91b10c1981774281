/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/attendance.h"

#include "hub/json.h"

_Static_assert(sizeof(trp_attendee_key_t) == sizeof(troupe_ref_t) + sizeof(void *),
               "a key has no padding");

void trp_attendance_init(trp_attendance_t *attendance, uint64_t seed, size_t len_max)
{
    trp_table_init(&attendance->venues, seed, len_max);
    trp_table_init(&attendance->attendees, seed, len_max);
    attendance->room = len_max;
}

/* ---- venues ---------------------------------------------------------------------------------- */

trp_venue_t *trp_attendance_venue(const trp_attendance_t *attendance, troupe_text_t group)
{
    trp_table_entry_t *entry = trp_table_find(&attendance->venues, group.data, group.size);
    return entry != NULL ? TRP_CONTAINER_OF(entry, trp_venue_t, entry) : NULL;
}

static trp_venue_t *venue_create(trp_attendance_t *attendance, troupe_text_t group)
{
    trp_venue_t *venue = trp_calloc(1, sizeof(*venue) + group.size);
    if (venue == NULL) {
        return NULL;
    }
    char *room = venue->text;
    venue->group = trp_hub_text_keep(group, &room);
    venue->refs = 1;
    trp_list_init(&venue->attendees);
    if (trp_table_add(&attendance->venues, &venue->entry, venue->text, group.size) != TROUPE_OK) {
        trp_free(venue);
        return NULL;
    }
    return venue;
}

/* NULL: no memory. */
static trp_venue_t *venue_ref(trp_attendance_t *attendance, troupe_text_t group)
{
    trp_venue_t *venue = trp_attendance_venue(attendance, group);
    if (venue == NULL) {
        return venue_create(attendance, group);
    }
    venue->refs++;
    return venue;
}

static void venue_unref(trp_attendance_t *attendance, trp_venue_t *venue)
{
    if (venue != NULL && --venue->refs == 0) {
        trp_table_remove(&attendance->venues, &venue->entry);
        trp_free(venue);
    }
}

/* ---- attendees ------------------------------------------------------------------------------- */

trp_attendee_t *trp_attendance_find(const trp_attendance_t *attendance, const trp_stay_t *stay)
{
    const trp_attendee_key_t key = {stay->connection,
                                    trp_attendance_venue(attendance, stay->group)};
    trp_table_entry_t *entry = trp_table_find(&attendance->attendees, &key, sizeof(key));
    return entry != NULL ? TRP_CONTAINER_OF(entry, trp_attendee_t, entry) : NULL;
}

static void attendee_destroy(trp_attendance_t *attendance, trp_attendee_t *attendee)
{
    venue_unref(attendance, attendee->key.venue);
    trp_free(attendee);
    attendance->room++;
}

static trp_attendee_t *attendee_create(trp_attendance_t *attendance, const trp_stay_t *stay)
{
    TRP_ASSERT(stay->user.size <= UINT8_MAX);
    trp_attendee_t *attendee = trp_calloc(1, sizeof(*attendee) + stay->user.size);
    if (attendee == NULL) {
        return NULL;
    }
    attendance->room--;
    char *room = attendee->user;
    attendee->user_size = (uint8_t)trp_hub_text_keep(stay->user, &room).size;
    attendee->join.is_join = true;
    attendee->key = (trp_attendee_key_t){stay->connection, venue_ref(attendance, stay->group)};
    if (attendee->key.venue == NULL ||
        trp_table_add(&attendance->attendees, &attendee->entry, &attendee->key,
                      sizeof(attendee->key)) != TROUPE_OK) {
        attendee_destroy(attendance, attendee);
        return NULL;
    }
    return attendee;
}

troupe_err_t trp_attendance_add(trp_attendance_t *attendance, const trp_stay_t *stay,
                                trp_list_t *changes, trp_attendee_t **ret_attendee)
{
    if (attendance->room == 0) {
        return TROUPE_EFULL;
    }
    trp_attendee_t *attendee = attendee_create(attendance, stay);
    if (attendee == NULL) {
        return TROUPE_ENOMEM;
    }
    attendee->key.venue->len++;
    trp_list_push_back(&attendee->key.venue->attendees, &attendee->in_venue);
    trp_list_push_back(changes, &attendee->join.link);
    *ret_attendee = attendee;
    return TROUPE_OK;
}

void trp_attendance_remove(trp_attendance_t *attendance, trp_attendee_t *attendee,
                           trp_list_t *changes)
{
    trp_table_remove(&attendance->attendees, &attendee->entry);
    attendee->key.venue->len--;
    trp_list_remove(&attendee->in_venue);
    trp_list_push_back(changes, &attendee->leave.link);
}

trp_stay_t trp_attendee_stay(const trp_attendee_t *attendee)
{
    return (trp_stay_t){attendee->key.connection,
                        attendee->key.venue->group,
                        {attendee->user, attendee->user_size}};
}

/* ---- changes --------------------------------------------------------------------------------- */

static trp_attendee_t *change_attendee(trp_change_t *change)
{
    return change->is_join ? TRP_CONTAINER_OF(change, trp_attendee_t, join)
                           : TRP_CONTAINER_OF(change, trp_attendee_t, leave);
}

trp_change_t *trp_change_oldest(trp_list_t *changes)
{
    trp_node_link_t *link = trp_list_first(changes);
    return link != NULL ? TRP_CONTAINER_OF(link, trp_change_t, link) : NULL;
}

trp_stay_t trp_change_stay(trp_change_t *change)
{
    return trp_attendee_stay(change_attendee(change));
}

void trp_attendance_retire(trp_attendance_t *attendance, trp_list_t *changes)
{
    trp_change_t *change = trp_change_oldest(changes);
    TRP_ASSERT(change != NULL);
    trp_list_remove(&change->link);
    if (!change->is_join) {
        TRP_ASSERT(!trp_list_is_linked(&change_attendee(change)->join.link));
        attendee_destroy(attendance, change_attendee(change));
    }
}
