/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A rate limit shared by all dispatchers. A bucket per dispatcher would need at least one token each, which is too
 * many for low rates.
 *
 * `due_ns` is when the next event would occur at an even rate. Events may be early, in bursts of a second's worth:
 *
 *     now              due
 *      |--- ahead ------|        at most one second minus one interval
 *
 * To initialize, zero it and set `per_s`. Any thread. */

#ifndef TROUPE_GATEWAY_LISTENER_SHARED_RATE_H
#define TROUPE_GATEWAY_LISTENER_SHARED_RATE_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/clock.h"

typedef struct trp_shared_rate {
    uint32_t per_s;          /* Constant; 0: no limit. */
    _Atomic uint64_t due_ns; /* Relaxed everywhere: it guards nothing else. */
} trp_shared_rate_t;

static inline uint64_t trp_shared_rate_wait_for(uint32_t per_s, uint64_t due_ns, uint64_t now_ns)
{
    uint64_t earliest = now_ns + TRP_NS_PER_S - TRP_NS_PER_S / per_s;
    return due_ns > earliest ? due_ns - earliest : 0;
}

/* The time until a token is available, or 0. */
static inline uint64_t trp_shared_rate_wait(const trp_shared_rate_t *shared_rate, uint64_t now_ns)
{
    uint64_t due_ns = atomic_load_explicit(&shared_rate->due_ns, memory_order_relaxed);
    return shared_rate->per_s == 0 ? 0
                                   : trp_shared_rate_wait_for(shared_rate->per_s, due_ns, now_ns);
}

/* Takes a token if one is available. */
static inline bool trp_shared_rate_take(trp_shared_rate_t *shared_rate, uint64_t now_ns)
{
    if (shared_rate->per_s == 0) {
        return true;
    }
    uint64_t due_ns = atomic_load_explicit(&shared_rate->due_ns, memory_order_relaxed);
    uint64_t next_ns = 0;
    do {
        if (trp_shared_rate_wait_for(shared_rate->per_s, due_ns, now_ns) > 0) {
            return false;
        }
        next_ns = (due_ns > now_ns ? due_ns : now_ns) + TRP_NS_PER_S / shared_rate->per_s;
    } while (!atomic_compare_exchange_weak_explicit(&shared_rate->due_ns, &due_ns, next_ns,
                                                    memory_order_relaxed, memory_order_relaxed));
    return true;
}

/* Returns an unused token. */
static inline void trp_shared_rate_return(trp_shared_rate_t *shared_rate)
{
    if (shared_rate->per_s != 0) {
        atomic_fetch_sub_explicit(&shared_rate->due_ns, TRP_NS_PER_S / shared_rate->per_s,
                                  memory_order_relaxed);
    }
}

#endif
