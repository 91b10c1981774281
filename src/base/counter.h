/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counters for statistics. They order no other memory, so all operations are relaxed.
 *
 * Thread rule: any thread reads. Each function that adds says who may call it. */

#ifndef TROUPE_BASE_COUNTER_H
#define TROUPE_BASE_COUNTER_H

#include <stdatomic.h>
#include <stdint.h>

static inline uint64_t trp_counter_get(const _Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_relaxed);
}

/* For a counter with one writer, which needs no atomic addition. */
static inline void trp_counter_add(_Atomic uint64_t *counter, uint64_t amount)
{
    atomic_store_explicit(counter, trp_counter_get(counter) + amount, memory_order_relaxed);
}

/* For a counter with many writers. Adding 0 leaves the shared cache line alone. */
static inline void trp_counter_add_shared(_Atomic uint64_t *counter, uint64_t amount)
{
    if (amount > 0) {
        atomic_fetch_add_explicit(counter, amount, memory_order_relaxed);
    }
}

#endif
