/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The system's clocks. */

#include "base/clock.h"

#include <limits.h>
#include <time.h>

#include "base/number.h"

/* Reading a clock cannot fail, because every supported kernel has all of these clocks. */

uint64_t trp_clock_now(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * TRP_NS_PER_S + (uint64_t)now.tv_nsec;
}

uint64_t trp_clock_coarse(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
    return (uint64_t)now.tv_sec * TRP_NS_PER_S + (uint64_t)now.tv_nsec;
}

uint64_t trp_clock_boot(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_BOOTTIME, &now);
    return (uint64_t)now.tv_sec * TRP_NS_PER_S + (uint64_t)now.tv_nsec;
}

uint64_t trp_clock_wall_ns(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * TRP_NS_PER_S + (uint64_t)now.tv_nsec;
}

uint64_t trp_clock_wall_ms(void)
{
    return trp_clock_wall_ns() / TRP_NS_PER_MS;
}

int trp_clock_poll_ms(uint64_t deadline_ns)
{
    uint64_t now = trp_clock_now();
    if (deadline_ns == TRP_CLOCK_NEVER) {
        return -1;
    }
    if (deadline_ns <= now) {
        return 0;
    }

    uint64_t ms = (deadline_ns - now + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS;
    return (int)trp_min(ms, INT_MAX);
}
