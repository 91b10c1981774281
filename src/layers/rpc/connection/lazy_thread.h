/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A worker thread that starts on first use, and sleeps while it has no work.
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_CONNECTION_LAZY_THREAD_H
#define TROUPE_RPC_CONNECTION_LAZY_THREAD_H

#include <pthread.h>
#include <stdatomic.h>

#include <troupe/error.h>

#include "base/latch.h"

/* Does one piece of work. False: there was none, and the thread sleeps until it is woken. */
typedef bool (*trp_lazy_thread_fn)(void *context);

typedef struct trp_lazy_thread {
    trp_lazy_thread_fn work;
    void *context;
    trp_latch_t latch; /* Set when there is work. */
    _Atomic bool must_end;
    pthread_mutex_t mutex;
    bool is_started; /* Protected by the mutex. */
    pthread_t thread;
} trp_lazy_thread_t;

void trp_lazy_thread_init(trp_lazy_thread_t *lazy_thread, trp_lazy_thread_fn work, void *context);
void trp_lazy_thread_fini(trp_lazy_thread_t *lazy_thread);

/* Signals new work, and starts the thread if necessary. ENOMEM: it could not start. */
troupe_err_t trp_lazy_thread_wake(trp_lazy_thread_t *lazy_thread);
/* Stops the thread permanently and joins it. Must be called from another thread. */
void trp_lazy_thread_stop(trp_lazy_thread_t *lazy_thread);

#endif
