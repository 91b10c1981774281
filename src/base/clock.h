/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Time. Only drivers call this; pure cores get the time passed in, so that a simulator can replace it.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_CLOCK_H
#define TROUPE_BASE_CLOCK_H

#include <stdint.h>

#include "base/number.h"

constexpr uint64_t TRP_NS_PER_US = 1000;
constexpr uint64_t TRP_NS_PER_MS = 1000000;
constexpr uint64_t TRP_NS_PER_S = 1000000000;
constexpr uint64_t TRP_CLOCK_NEVER = UINT64_MAX;

/* Monotonic nanoseconds; not comparable between machines. */
uint64_t trp_clock_now(void);

/* The same as of the last tick of the system, some milliseconds ago: several times cheaper. */
uint64_t trp_clock_coarse(void);

/* The same as trp_clock_now, but it also counts the time for which the machine was suspended. For leases. */
uint64_t trp_clock_boot(void);

/* Milliseconds since 1970, for people and logs; may jump. */
uint64_t trp_clock_wall_ms(void);
uint64_t trp_clock_wall_ns(void);

/* a + b, and TRP_CLOCK_NEVER instead of an overflow. */
static inline uint64_t trp_clock_add(uint64_t a, uint64_t b)
{
    return a > UINT64_MAX - b ? TRP_CLOCK_NEVER : a + b;
}

/* Milliseconds as nanoseconds, with TRP_CLOCK_NEVER instead of an overflow. */
static inline uint64_t trp_clock_from_ms(uint64_t ms)
{
    return ms > UINT64_MAX / TRP_NS_PER_MS ? TRP_CLOCK_NEVER : ms * TRP_NS_PER_MS;
}

/* Milliseconds until then, for what takes a time-out of which 0 is none: at least 1. */
static inline uint32_t trp_clock_left_ms(uint64_t deadline_ns)
{
    uint64_t now = trp_clock_now();
    uint64_t ms = trp_sub_or_zero(deadline_ns, now) / TRP_NS_PER_MS;
    return (uint32_t)trp_min(ms + 1, UINT32_MAX);
}

/* The timeout of poll(2) for a deadline, rounded up so that the wait does not end early. */
int trp_clock_poll_ms(uint64_t deadline_ns);

#endif
