/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides which requests a receiver skips. Expired ones are always skipped. That is not enough under a lasting
 * overload, because the oldest request that is left then expires while it is served. So as long as requests keep being
 * skipped, or are served with less time left than the last one took, a margin grows with the time. Requests with less
 * time left are skipped too. A receiver that works off a burst or a stall quickly gets no margin.
 *
 * Thread rule: one thread at a time. */

#ifndef TROUPE_ACTOR_BEHAVIOR_SHEDDING_H
#define TROUPE_ACTOR_BEHAVIOR_SHEDDING_H

#include "actor/api/message.h"

/* All zero: no overload. */
typedef struct trp_shedding {
    uint64_t margin_ns;
    uint64_t served_ns; /* When the last request was served. */
    bool has_skipped;   /* Since then. */
} trp_shedding_t;

/* Whether a request in the first half of its timeout needs no decision. */
static inline bool trp_shedding_is_off(const trp_shedding_t *shedding)
{
    return shedding->margin_ns == 0 && !shedding->has_skipped;
}

/* `has_more`: other messages wait behind the request. */
bool trp_shedding_skips(trp_shedding_t *shedding, trp_deadline_t deadline, uint64_t now_ns, bool has_more);

/* The time left as the API gives it. `message` may be NULL. */
uint32_t trp_shedding_time_left_ms(trp_message_t *message);

#endif
