/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The thread lock: the right to touch what is the link thread's own. The link thread has it while it works, and
 * gives it up while it waits or wakes dispatchers. Then a dispatcher may take it for a moment and send a
 * small frame itself: waking the link thread would take longer than all that is done here.
 *
 *     link thread   works [-------]    waits    [----- works
 *     dispatcher                    [-]
 *                                    ^ takes the lock, sends one frame, gives the lock back
 *
 * So may a plain thread at an external outbox, by the same rules. What keeps that simple:
 * - A dispatcher never waits for the lock, and does only what leaves the link thread nothing to do: no
 *   timer is set, no socket opened, no session ended, nobody told. All else goes through the hand-over.
 * - It touches the socket of the ordinary lane alone. The link thread does not watch that one's descriptor,
 *   so no signal that it waits for is swallowed when another thread lets ZeroMQ look at the socket.
 * - The mutex is the full fence that ZeroMQ asks for when a socket goes from thread to thread. Sending with
 *   it held is what it is for, and never blocks.
 *
 * Thread rule: functions say so. */

#ifndef TROUPE_LINK_THREAD_LOCK_H
#define TROUPE_LINK_THREAD_LOCK_H

#include <pthread.h>
#include <stdbool.h>

#include "base/tsan.h"

typedef struct trp_thread_lock {
    pthread_mutex_t mutex;
} trp_thread_lock_t;

static inline void trp_thread_lock_init(trp_thread_lock_t *lock)
{
    (void)pthread_mutex_init(&lock->mutex, NULL);
}

static inline void trp_thread_lock_fini(trp_thread_lock_t *lock)
{
    (void)pthread_mutex_destroy(&lock->mutex);
}

/* Blocks. Only the link thread may call this, unless there is none. */
static inline void trp_thread_lock_begin(trp_thread_lock_t *lock)
{
    (void)pthread_mutex_lock(&lock->mutex);
}

/* Takes the lock if it is free. Dispatchers and external outboxes, but see trp_zmq_isolate. */
static inline bool trp_thread_lock_try(trp_thread_lock_t *lock)
{
    return !trp_tsan_is_marked() && pthread_mutex_trylock(&lock->mutex) == 0;
}

static inline void trp_thread_lock_end(trp_thread_lock_t *lock)
{
    (void)pthread_mutex_unlock(&lock->mutex);
}

#endif
