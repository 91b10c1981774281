/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shared rate: how often something may happen in a second, on all dispatchers together. A bucket for each would have
 * to hold one at least, which is too much for a rate below their number.
 *
 * One word says when the next one would be due if they came evenly. It may come earlier, up to a second's worth at once:
 *
 *     now              due
 *      |--- ahead ------|        a second, less what one takes: the last that may come now
 *
 * Zeroed, but for its rate, it was never used. Any thread. */

#ifndef TROUPE_GATEWAY_LISTENER_SHARED_RATE_H
#define TROUPE_GATEWAY_LISTENER_SHARED_RATE_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/clock.h"

typedef struct trp_shared_rate {
    uint32_t per_s;          /* Constant; 0: without a bound. */
    _Atomic uint64_t due_ns; /* Relaxed everywhere: it guards nothing else. */
} trp_shared_rate_t;

static inline uint64_t trp_shared_rate_wait_for(uint32_t per_s, uint64_t due_ns, uint64_t now_ns)
{
    uint64_t earliest = now_ns + TRP_NS_PER_S - TRP_NS_PER_S / per_s;
    return due_ns > earliest ? due_ns - earliest : 0;
}

/* How long to wait before one may be taken; 0: it may now. */
static inline uint64_t trp_shared_rate_wait(const trp_shared_rate_t *shared_rate, uint64_t now_ns)
{
    uint64_t due_ns = atomic_load_explicit(&shared_rate->due_ns, memory_order_relaxed);
    return shared_rate->per_s == 0 ? 0
                                   : trp_shared_rate_wait_for(shared_rate->per_s, due_ns, now_ns);
}

/* Takes one; false: not yet. */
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

/* Gives one back that was taken, as there was no use for it. */
static inline void trp_shared_rate_return(trp_shared_rate_t *shared_rate)
{
    if (shared_rate->per_s != 0) {
        atomic_fetch_sub_explicit(&shared_rate->due_ns, TRP_NS_PER_S / shared_rate->per_s,
                                  memory_order_relaxed);
    }
}

#endif
