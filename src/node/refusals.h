/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The last refusals between this node and others, for people who wonder why two nodes don't meet.
 *
 * Each distinct refusal has one row with a count. A new one replaces the oldest. A row is removed when its node gets
 * a link.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_NODE_REFUSALS_H
#define TROUPE_NODE_REFUSALS_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "net/link/event.h"

constexpr uint32_t TRP_REFUSALS_MAX = 16;

typedef struct trp_refusal_row {
    trp_link_event_t event; /* The last of its kind. */
    uint64_t count;
    uint64_t at; /* When that was, on the monotonic clock. */
} trp_refusal_row_t;

typedef struct trp_refusals {
    pthread_mutex_t mutex;
    trp_refusal_row_t rows[TRP_REFUSALS_MAX]; /* The newest last. */
    size_t len;
} trp_refusals_t;

void trp_refusals_init(trp_refusals_t *refusals);
void trp_refusals_fini(trp_refusals_t *refusals);

/* Records a link's event, if it concerns a refusal. */
void trp_refusals_note(trp_refusals_t *refusals, const trp_link_event_t *event, uint64_t now);

/* Copies them, the newest last; returns how many there are. */
size_t trp_refusals_copy(trp_refusals_t *refusals, trp_refusal_row_t ret_rows[TRP_REFUSALS_MAX]);

#endif
