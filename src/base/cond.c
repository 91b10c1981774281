/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/cond.h"

#include "base/cancel.h"
#include "base/clock.h"

constexpr uint32_t COND_LOCK_WAIT_NS = 50000;

void trp_cond_init(pthread_cond_t *cond)
{
    pthread_condattr_t attributes;
    (void)pthread_condattr_init(&attributes);
    (void)pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    (void)pthread_cond_init(cond, &attributes);
    (void)pthread_condattr_destroy(&attributes);
}

static struct timespec cond_timespec(uint64_t ns)
{
    return (struct timespec){.tv_sec = (time_t)(ns / TRP_NS_PER_S), .tv_nsec = (long)(ns % TRP_NS_PER_S)};
}

bool trp_cond_wait(pthread_cond_t *cond, pthread_mutex_t *mutex, uint64_t deadline_ns)
{
    TRP_DEFER_CANCEL();
    const struct timespec deadline = cond_timespec(deadline_ns);
    return pthread_cond_timedwait(cond, mutex, &deadline) == 0;
}

bool trp_mutex_lock_soon(pthread_mutex_t *mutex)
{
    if (pthread_mutex_trylock(mutex) == 0) {
        return true;
    }

    const struct timespec deadline = cond_timespec(trp_clock_wall_ns() + COND_LOCK_WAIT_NS);
    return pthread_mutex_timedlock(mutex, &deadline) == 0;
}
