/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Locks that are held for some ten nanoseconds, by threads that take them all the time. A thread that finds one taken
 * spins for a moment: going to sleep, and being woken, would take a thousand times as long as the lock is held.
 *
 * Thread rule: any. */

#ifndef TROUPE_BASE_SPIN_LOCK_H
#define TROUPE_BASE_SPIN_LOCK_H

#include <pthread.h>

static inline void trp_mutex_init_brief(pthread_mutex_t *mutex)
{
    pthread_mutexattr_t attributes;
    (void)pthread_mutexattr_init(&attributes);
    (void)pthread_mutexattr_settype(&attributes, PTHREAD_MUTEX_ADAPTIVE_NP);
    (void)pthread_mutex_init(mutex, &attributes);
    (void)pthread_mutexattr_destroy(&attributes);
}

#endif
