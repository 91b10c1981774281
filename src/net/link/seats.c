/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Giving and taking seats. */

#include "net/link/seats.h"

#include "base/clock.h"
#include "base/memory.h"

typedef struct trp_seat {
    trp_table_entry_t entry; /* By descriptor. */
    trp_node_link_t link;    /* In the list of those that wait. */
    int fd;
    bool is_ending;    /* It was told to leave. */
    uint64_t since_ns; /* When it began to wait. */
    const void *owner; /* Who has a session with it; NULL: nobody. */
} trp_seat_t;

static trp_seat_t *seats_find(const trp_seats_t *seats, int fd)
{
    trp_table_entry_t *entry = trp_table_find(&seats->table, &fd, sizeof(fd));
    return entry != NULL ? TRP_CONTAINER_OF(entry, trp_seat_t, entry) : NULL;
}

static void seats_wait(trp_seats_t *seats, trp_seat_t *seat, uint64_t now)
{
    seat->owner = NULL;
    seat->since_ns = now;
    trp_list_push_back(&seats->waiting, &seat->link);
}

static void seats_free(trp_seats_t *seats, trp_seat_t *seat)
{
    seats->len -= seat->is_ending ? 0 : 1;
    if (trp_list_is_linked(&seat->link)) {
        trp_list_remove(&seat->link);
    }
    trp_table_remove(&seats->table, &seat->entry);
    trp_free(seat);
}

void trp_seats_init(trp_seats_t *seats, uint32_t len_max)
{
    /* Who was told to leave may take a while. Nobody chooses his descriptor: no seed is needed. */
    trp_table_init(&seats->table, 0, 2 * (size_t)len_max + 1);
    trp_list_init(&seats->waiting);
    seats->len = 0;
    seats->len_max = len_max;
}

void trp_seats_fini(trp_seats_t *seats)
{
    TRP_TABLE_FOREACH (entry, &seats->table) {
        seats_free(seats, TRP_CONTAINER_OF(entry, trp_seat_t, entry));
    }
    trp_table_fini(&seats->table);
}

troupe_err_t trp_seats_come(trp_seats_t *seats, int fd, uint64_t now)
{
    trp_seats_leave(seats, fd); /* Should the end of its last owner not have been told. */
    trp_seat_t *seat = trp_calloc(1, sizeof(*seat));
    if (seat == NULL) {
        return TROUPE_ENOMEM;
    }
    seat->fd = fd;
    troupe_err_t err = trp_table_add(&seats->table, &seat->entry, &seat->fd, sizeof(seat->fd));
    if (err != TROUPE_OK) {
        trp_free(seat);
        return err;
    }
    seats->len++;
    seats_wait(seats, seat, now);
    return TROUPE_OK;
}

void trp_seats_leave(trp_seats_t *seats, int fd)
{
    trp_seat_t *seat = seats_find(seats, fd);
    if (seat != NULL) {
        seats_free(seats, seat);
    }
}

uint64_t trp_seats_first(trp_seats_t *seats)
{
    trp_node_link_t *first = trp_list_first(&seats->waiting);
    return first != NULL ? TRP_CONTAINER_OF(first, trp_seat_t, link)->since_ns : TRP_CLOCK_NEVER;
}

int trp_seats_end_first(trp_seats_t *seats)
{
    trp_node_link_t *first = trp_list_pop_front(&seats->waiting);
    if (first == NULL) {
        return -1;
    }
    trp_seat_t *seat = TRP_CONTAINER_OF(first, trp_seat_t, link);
    seat->is_ending = true;
    seats->len--;
    return seat->fd;
}

void trp_seats_hold(trp_seats_t *seats, int fd, const void *owner)
{
    trp_seat_t *seat = seats_find(seats, fd);
    if (seat != NULL && !seat->is_ending) {
        seat->owner = owner;
        if (trp_list_is_linked(&seat->link)) {
            trp_list_remove(&seat->link);
        }
    }
}

void trp_seats_release(trp_seats_t *seats, int fd, const void *owner, uint64_t now)
{
    trp_seat_t *seat = seats_find(seats, fd);
    if (seat != NULL && seat->owner == owner) {
        seats_wait(seats, seat, now);
    }
}
