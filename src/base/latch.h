/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A latch: one thread sleeps until others have let it go. It lies on the sleeper's stack as a rule, so whoever sets it
 * must not touch it afterwards; to wake the sleeper its address is enough.
 *
 *     setter: lock; is_asleep = trp_latch_set(latch); unlock; if (is_asleep) trp_latch_wake(latch);
 *
 * A sleeper can also be roused: it finds the latch shut, and looks what else has changed.
 *
 * Thread rule: one thread waits, any may set. */

#ifndef TROUPE_BASE_LATCH_H
#define TROUPE_BASE_LATCH_H

#include <stdatomic.h>
#include <stdint.h>

#include "base/tsan.h"

typedef struct trp_latch {
    _Atomic uint32_t state;
} trp_latch_t;

enum {
    TRP_LATCH_SHUT = 0,
    TRP_LATCH_SLEEPING = 1, /* Shut, and somebody sleeps before it. */
    TRP_LATCH_OPEN = 2,
    TRP_LATCH_ROUSED = 3, /* Shut, and its sleeper is to look around. */
};

static inline void trp_latch_init(trp_latch_t *latch)
{
    atomic_init(&latch->state, TRP_LATCH_SHUT);
}

/* Shuts it again, for a thread that waits at it repeatedly. The caller must then look for what was done before an opening
 * that this undoes. */
static inline void trp_latch_shut(trp_latch_t *latch)
{
    /* An exchange, and not a store, so that the caller sees what was done before an opening that it undoes. Sequentially
     * consistent, for those who only look whether it is open already. */
    (void)atomic_exchange(&latch->state, TRP_LATCH_SHUT);
    trp_tsan_take(latch);
}

static inline bool trp_latch_is_set(trp_latch_t *latch)
{
    /* Acquire: pairs with the release in trp_latch_set. */
    bool is_set = atomic_load_explicit(&latch->state, memory_order_acquire) == TRP_LATCH_OPEN;
    trp_tsan_take(latch);
    return is_set;
}

/* True: the sleeper must be woken. */
static inline bool trp_latch_set(trp_latch_t *latch)
{
    trp_tsan_give(latch);
    /* Release: what was done before is seen by who finds it open. */
    return atomic_exchange_explicit(&latch->state, TRP_LATCH_OPEN, memory_order_release) == TRP_LATCH_SLEEPING;
}

/* Rouses who sleeps in trp_latch_doze, or will next. True: the sleeper must be woken. */
static inline bool trp_latch_rouse(trp_latch_t *latch)
{
    uint32_t state = atomic_load_explicit(&latch->state, memory_order_relaxed);
    trp_tsan_give(latch);

    /* Release: as in trp_latch_set. */
    while (state != TRP_LATCH_OPEN &&
           !atomic_compare_exchange_weak_explicit(&latch->state, &state, TRP_LATCH_ROUSED, memory_order_release,
                                                  memory_order_relaxed)) {
    }

    return state == TRP_LATCH_SLEEPING;
}

/* Wakes who sleeps at that address. It may be there no longer: the word is not read, and a thread that sleeps on
 * another use of it looks again. */
void trp_latch_wake(const trp_latch_t *latch);

/* Sets it and wakes the sleeper. */
static inline void trp_latch_open(trp_latch_t *latch)
{
    if (trp_latch_set(latch)) {
        trp_latch_wake(latch);
    }
}

/* Sleeps until it is set or the deadline has passed; returns whether it is set. */
bool trp_latch_wait(trp_latch_t *latch, uint64_t deadline_ns);
/* The same, and returns as well once it was roused. */
void trp_latch_doze(trp_latch_t *latch, uint64_t deadline_ns);

#endif
