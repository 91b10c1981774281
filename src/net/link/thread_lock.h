/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The lock on the link thread's state. The link thread holds it while it works, and releases it while it waits.
 * Then a dispatcher may take it for a moment and send a small frame itself, which is faster than
 * waking the link thread.
 *
 *     link thread   works [-------]    waits    [----- works
 *     dispatcher                    [-]
 *                                    ^ takes the lock, sends one frame, gives the lock back
 *
 * A plain thread may do the same from an external outbox. The rules for senders (for readers, see shared_read.c):
 * - A sender never waits for the lock, and leaves no work for the link thread: it sets no
 *   timer, opens no socket, ends no session and raises no event. All else goes through the work queue.
 * - The link thread does not poll the ordinary lane's socket. A send on the control lane may consume the signal
 *   of a refusal, which the link thread then finds in its next round, at the latest with the next ping.
 * - If a direct lane is full or fails, its socket wakes the link thread.
 * - The mutex is the full fence that ZeroMQ requires when a socket changes threads. Sends never block.
 *
 * Thread rule: see each function. */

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

/* Takes the lock if it is free. Always fails under ThreadSanitizer; see trp_zmq_isolate. */
static inline bool trp_thread_lock_try(trp_thread_lock_t *lock)
{
    return !trp_tsan_is_marked() && pthread_mutex_trylock(&lock->mutex) == 0;
}

static inline void trp_thread_lock_end(trp_thread_lock_t *lock)
{
    (void)pthread_mutex_unlock(&lock->mutex);
}

#endif
