/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Returns unused memory to the system: the depot's surplus, and each dispatcher's large scratch buffers.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_ACTOR_MEMORY_TRIM_H
#define TROUPE_ACTOR_MEMORY_TRIM_H

#include "actor/api/dispatcher.h"
#include "base/buf.h"

typedef struct trp_trim {
    trp_buf_owner_t owner;
    trp_alarm_t buffers_alarm;
    trp_buf_t **buffers; /* Scratch buffers above TRP_BUF_SMALL_MAX. */
    uint32_t buffers_len;
    uint32_t buffers_capacity;
    bool has_grown; /* One of them, since the last alarm. */
    size_t charged; /* For these buffers. */
    /* The system dispatcher's: */
    trp_alarm_t depot_alarm;
    size_t surplus; /* Bytes that are still to be released in this period. */
    size_t used;    /* The depot's, one period ago. */
} trp_trim_t;

void trp_trim_start(trp_dispatcher_t *d);
void trp_trim_stop(trp_dispatcher_t *d);

#endif
