/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/space_wait.h"

#include <errno.h>
#include <time.h>

#include "base/clock.h"

troupe_err_t trp_space_wait_init(trp_space_wait_t *room)
{
    pthread_condattr_t attributes;
    atomic_init(&room->waiting, 0);
    if (pthread_mutex_init(&room->mutex, NULL) != 0) {
        return TROUPE_ESYSTEM;
    }
    if (pthread_condattr_init(&attributes) != 0) {
        (void)pthread_mutex_destroy(&room->mutex);
        return TROUPE_ESYSTEM;
    }
    (void)pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    int failed = pthread_cond_init(&room->changed, &attributes);
    (void)pthread_condattr_destroy(&attributes);
    if (failed != 0) {
        (void)pthread_mutex_destroy(&room->mutex);
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}

void trp_space_wait_fini(trp_space_wait_t *room)
{
    (void)pthread_cond_destroy(&room->changed);
    (void)pthread_mutex_destroy(&room->mutex);
}

troupe_err_t trp_space_wait_block(trp_space_wait_t *room, trp_space_wait_is_full_fn is_full,
                                  void *context, uint64_t deadline_ns)
{
    const struct timespec deadline = {(time_t)(deadline_ns / TRP_NS_PER_S),
                                      (long)(deadline_ns % TRP_NS_PER_S)};
    int result = 0;
    bool must_wait = true;
    (void)pthread_mutex_lock(&room->mutex);
    atomic_fetch_add(&room->waiting, 1);
    for (;;) {
        must_wait = is_full(context);
        if (!must_wait || result == ETIMEDOUT) {
            break;
        }
        result = pthread_cond_timedwait(&room->changed, &room->mutex, &deadline);
    }
    atomic_fetch_sub(&room->waiting, 1);
    (void)pthread_mutex_unlock(&room->mutex);
    return must_wait ? TROUPE_ETIMEOUT : TROUPE_OK;
}

void trp_space_wait_tell(trp_space_wait_t *room)
{
    if (atomic_load(&room->waiting) > 0) {
        (void)pthread_mutex_lock(&room->mutex);
        (void)pthread_cond_broadcast(&room->changed);
        (void)pthread_mutex_unlock(&room->mutex);
    }
}
