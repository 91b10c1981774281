/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A lazy thread: a thread for work that nobody else does. There is none before it is needed; it sleeps while there is
 * nothing to be done.
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_CONNECTION_LAZY_THREAD_H
#define TROUPE_RPC_CONNECTION_LAZY_THREAD_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

#include <troupe/error.h>

#include "base/latch.h"

/* Does a piece of work. False: there is none; whoever has some from then on rouses the lazy thread. */
typedef bool (*trp_lazy_thread_fn)(void *context);

typedef struct trp_lazy_thread {
    trp_lazy_thread_fn work;
    void *context;
    trp_latch_t latch; /* Set when there is something to be done. */
    _Atomic bool must_end;
    pthread_mutex_t mutex;
    bool is_started; /* With the mutex held. */
    pthread_t thread;
} trp_lazy_thread_t;

void trp_lazy_thread_init(trp_lazy_thread_t *lazy_thread, trp_lazy_thread_fn work, void *context);
void trp_lazy_thread_fini(trp_lazy_thread_t *lazy_thread);

/* There is work. ENOMEM: but no thread. */
troupe_err_t trp_lazy_thread_rouse(trp_lazy_thread_t *lazy_thread);
/* Ends the thread, for good. Not on that thread. */
void trp_lazy_thread_stop(trp_lazy_thread_t *lazy_thread);

#endif
