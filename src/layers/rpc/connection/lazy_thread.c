/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/connection/lazy_thread.h"

#include "base/assert.h"
#include "base/clock.h"
#include "base/thread.h"

static void *lazy_thread_run(void *context)
{
    trp_lazy_thread_t *lazy_thread = context;
    for (;;) {
        trp_latch_shut(&lazy_thread->latch); /* Before both checks, so no wake-up is lost. */
        if (atomic_load(&lazy_thread->must_end)) {
            return nullptr;
        }
        if (!lazy_thread->work(lazy_thread->context)) {
            (void)trp_latch_wait(&lazy_thread->latch, TRP_CLOCK_NEVER);
        }
    }
}

void trp_lazy_thread_init(trp_lazy_thread_t *lazy_thread, trp_lazy_thread_fn work, void *context)
{
    lazy_thread->work = work;
    lazy_thread->context = context;
    atomic_init(&lazy_thread->must_end, false);
    lazy_thread->is_started = false;
    trp_latch_init(&lazy_thread->latch);
    (void)pthread_mutex_init(&lazy_thread->mutex, nullptr);
}

void trp_lazy_thread_fini(trp_lazy_thread_t *lazy_thread)
{
    TRP_ASSERT(!lazy_thread->is_started);
    (void)pthread_mutex_destroy(&lazy_thread->mutex);
}

troupe_err_t trp_lazy_thread_wake(trp_lazy_thread_t *lazy_thread)
{
    /* This load, the work flags and trp_latch_shut are sequentially consistent. So if the latch is open, the thread
     * will see the new work. */
    if (atomic_load(&lazy_thread->latch.state) == TRP_LATCH_OPEN) {
        return TROUPE_OK;
    }

    (void)pthread_mutex_lock(&lazy_thread->mutex);
    if (!lazy_thread->is_started && !atomic_load(&lazy_thread->must_end)) {
        lazy_thread->is_started =
            trp_thread_start("troupe-rpc", lazy_thread_run, lazy_thread, &lazy_thread->thread) == TROUPE_OK;
    }
    bool is_there = lazy_thread->is_started;
    (void)pthread_mutex_unlock(&lazy_thread->mutex);

    if (!is_there) {
        return TROUPE_ENOMEM;
    }
    if (trp_latch_set(&lazy_thread->latch)) {
        trp_latch_wake(&lazy_thread->latch);
    }
    return TROUPE_OK;
}

void trp_lazy_thread_stop(trp_lazy_thread_t *lazy_thread)
{
    (void)pthread_mutex_lock(&lazy_thread->mutex);
    bool is_started = lazy_thread->is_started;
    lazy_thread->is_started = false;
    atomic_store(&lazy_thread->must_end, true);
    (void)pthread_mutex_unlock(&lazy_thread->mutex);

    if (is_started) {
        TRP_ASSERT(!pthread_equal(pthread_self(), lazy_thread->thread));
        trp_latch_open(&lazy_thread->latch);
        (void)pthread_join(lazy_thread->thread, nullptr);
    }
}
