/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The seats for connections of others, by their descriptors: who has one, and who has to leave. A connection
 * keeps its seat while it belongs to a session. Without one it may sit for a short time, and only as long as no
 * newcomer needs the seat.
 *
 * Thread rule: seats belong to their thread. */

#ifndef TROUPE_LINK_SEATS_H
#define TROUPE_LINK_SEATS_H

#include <stdint.h>

#include <troupe/error.h>

#include "base/list.h"
#include "base/table.h"

typedef struct trp_seats {
    trp_table_t table;  /* By descriptor. */
    trp_list_t waiting; /* Of these, those without a session; who waits for longest is first. */
    uint32_t len;       /* Without those that were told to leave, and are still there. */
    uint32_t len_max;
} trp_seats_t;

void trp_seats_init(trp_seats_t *seats, uint32_t len_max);
void trp_seats_fini(trp_seats_t *seats);

/* A connection has come, or has gone. EFULL; ENOMEM: there is no seat for it. */
troupe_err_t trp_seats_come(trp_seats_t *seats, int fd, uint64_t now);
void trp_seats_leave(trp_seats_t *seats, int fd);

static inline bool trp_seats_is_full(const trp_seats_t *seats)
{
    return seats->len > seats->len_max;
}

/* Since when the first has been waiting for a session; TRP_CLOCK_NEVER: nobody waits. */
uint64_t trp_seats_first(trp_seats_t *seats);
/* Tells the first to leave; returns its descriptor, to be shut down. -1: nobody waits. */
int trp_seats_end_first(trp_seats_t *seats);

/* The connection belongs to the session of `owner` from now on, or to that no more. */
void trp_seats_hold(trp_seats_t *seats, int fd, const void *owner);
void trp_seats_release(trp_seats_t *seats, int fd, const void *owner, uint64_t now);

#endif
