/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/turnstile.h"

#include <errno.h>
#include <time.h>

#include "base/clock.h"

void trp_turnstile_init(trp_turnstile_t *turnstile, trp_runtime_t *runtime)
{
    pthread_condattr_t attributes;
    turnstile->runtime = runtime;
    (void)pthread_mutex_init(&turnstile->mutex, NULL);
    (void)pthread_condattr_init(&attributes);
    (void)pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    (void)pthread_cond_init(&turnstile->changed, &attributes);
    (void)pthread_condattr_destroy(&attributes);
}

void trp_turnstile_fini(trp_turnstile_t *turnstile)
{
    (void)pthread_cond_destroy(&turnstile->changed);
    (void)pthread_mutex_destroy(&turnstile->mutex);
}

void trp_turnstile_step(trp_turnstile_t *turnstile, int32_t more)
{
    pthread_mutex_lock(&turnstile->mutex);
    turnstile->steps += (uint32_t)more;
    pthread_cond_broadcast(&turnstile->changed);
    pthread_mutex_unlock(&turnstile->mutex);
}

void trp_turnstile_tell(trp_turnstile_t *turnstile)
{
    trp_turnstile_step(turnstile, 0);
}

troupe_err_t trp_turnstile_wait(trp_turnstile_t *turnstile,
                                bool (*is_over)(const trp_turnstile_t *turnstile, const void *what),
                                const void *what, uint64_t deadline_ns)
{
    struct timespec deadline = {(time_t)(deadline_ns / TRP_NS_PER_S),
                                (long)(deadline_ns % TRP_NS_PER_S)};
    int result = 0;
    pthread_mutex_lock(&turnstile->mutex);
    while (!is_over(turnstile, what) && result != ETIMEDOUT) {
        result = pthread_cond_timedwait(&turnstile->changed, &turnstile->mutex, &deadline);
    }
    troupe_err_t err = is_over(turnstile, what) ? TROUPE_OK : TROUPE_ETIMEOUT;
    pthread_mutex_unlock(&turnstile->mutex);
    return err;
}
