/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/attendant.h"

#include "base/assert.h"
#include "base/clock.h"

static void *attendant_run(void *context)
{
    trp_attendant_t *attendant = context;
    for (;;) {
        trp_latch_shut(&attendant->latch); /* Before both looks: what comes after them opens it. */
        if (atomic_load(&attendant->must_end)) {
            return NULL;
        }
        if (!attendant->work(attendant->context)) {
            (void)trp_latch_wait(&attendant->latch, TRP_CLOCK_NEVER);
        }
    }
}

void trp_attendant_init(trp_attendant_t *attendant, trp_attendant_fn work, void *context)
{
    attendant->work = work;
    attendant->context = context;
    atomic_init(&attendant->must_end, false);
    attendant->is_started = false;
    trp_latch_init(&attendant->latch);
    (void)pthread_mutex_init(&attendant->mutex, NULL);
}

void trp_attendant_fini(trp_attendant_t *attendant)
{
    TRP_ASSERT(!attendant->is_started);
    (void)pthread_mutex_destroy(&attendant->mutex);
}

troupe_err_t trp_attendant_rouse(trp_attendant_t *attendant)
{
    /* Sequentially consistent, as are what there is to be done and trp_latch_shut: who finds it open is seen. */
    if (atomic_load(&attendant->latch.state) == TRP_LATCH_OPEN) {
        return TROUPE_OK; /* It will look. */
    }
    (void)pthread_mutex_lock(&attendant->mutex);
    if (!attendant->is_started && !atomic_load(&attendant->must_end)) {
        attendant->is_started =
            pthread_create(&attendant->thread, NULL, attendant_run, attendant) == 0;
    }
    bool is_there = attendant->is_started;
    (void)pthread_mutex_unlock(&attendant->mutex);
    if (is_there && trp_latch_set(&attendant->latch)) {
        trp_latch_wake(&attendant->latch);
    }
    return is_there ? TROUPE_OK : TROUPE_ENOMEM;
}

void trp_attendant_stop(trp_attendant_t *attendant)
{
    (void)pthread_mutex_lock(&attendant->mutex);
    bool is_started = attendant->is_started;
    attendant->is_started = false;
    atomic_store(&attendant->must_end, true);
    (void)pthread_mutex_unlock(&attendant->mutex);
    if (is_started) {
        TRP_ASSERT(!pthread_equal(pthread_self(), attendant->thread));
        if (trp_latch_set(&attendant->latch)) {
            trp_latch_wake(&attendant->latch);
        }
        (void)pthread_join(attendant->thread, NULL);
    }
}
