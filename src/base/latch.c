/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/latch.h"

#include <linux/futex.h>
#include <stddef.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"

static_assert(sizeof(trp_latch_t) == sizeof(uint32_t), "a futex is a word of 32 bits");

void trp_latch_wake(const trp_latch_t *latch)
{
    (void)syscall(SYS_futex, latch, FUTEX_WAKE_PRIVATE, 1, nullptr, nullptr, 0);
}

void trp_latch_doze(trp_latch_t *latch, uint64_t deadline_ns)
{
    const struct timespec deadline = {.tv_sec = (time_t)(deadline_ns / TRP_NS_PER_S),
                                      .tv_nsec = (long)(deadline_ns % TRP_NS_PER_S)};
    const struct timespec *timeout = deadline_ns == TRP_CLOCK_NEVER ? nullptr : &deadline;

    /* Relaxed: nothing was done that the setter is to see. When it fails, the latch is open, its sleeper was roused,
     * or it was waited for before. */
    uint32_t state = TRP_LATCH_SHUT;
    (void)atomic_compare_exchange_strong_explicit(&latch->state, &state, TRP_LATCH_SLEEPING, memory_order_relaxed,
                                                  memory_order_relaxed);

    for (;;) {
        /* Acquire: pairs with the releases in trp_latch_set and trp_latch_rouse. */
        state = atomic_load_explicit(&latch->state, memory_order_acquire);
        if (state != TRP_LATCH_SLEEPING) {
            break;
        }

        /* With a bit set the time is absolute, on the monotonic clock. */
        (void)syscall(SYS_futex, latch, FUTEX_WAIT_BITSET_PRIVATE, TRP_LATCH_SLEEPING, timeout, nullptr,
                      FUTEX_BITSET_MATCH_ANY);
        if (trp_clock_now() >= deadline_ns) {
            return;
        }
    }

    if (state == TRP_LATCH_ROUSED) { /* Unless it is opened just now. */
        (void)atomic_compare_exchange_strong_explicit(&latch->state, &state, TRP_LATCH_SHUT, memory_order_relaxed,
                                                      memory_order_relaxed);
    }
}

bool trp_latch_wait(trp_latch_t *latch, uint64_t deadline_ns)
{
    do {
        trp_latch_doze(latch, deadline_ns);
    } while (!trp_latch_is_set(latch) && trp_clock_now() < deadline_ns);
    return trp_latch_is_set(latch);
}
