/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/errand.h"

#include <pthread.h>
#include <string.h>

#include "base/clock.h"
#include "base/latch.h"
#include "base/memory.h"

#define ERRAND_LOOK_NS (50 * TRP_NS_PER_MS) /* Between two looks whether it is over. */

typedef struct errand {
    _Atomic bool is_left; /* By its thread or by who waits: the other one frees it. */
    trp_latch_t latch;    /* Open: all else is there to be read, and the thread is done with it. */
    troupe_work_fn work;
    troupe_err_t result;
    _Alignas(max_align_t) unsigned char context[];
} errand_t;

/* True: the other one has left it before. */
static bool errand_leave(errand_t *errand)
{
    /* Acquire and release: whoever is second sees that the first one is done with it. */
    return atomic_exchange_explicit(&errand->is_left, true, memory_order_acq_rel);
}

static void *errand_main(void *argument)
{
    errand_t *errand = argument;
    errand->result = errand->work(errand->context);
    if (errand_leave(errand)) {
        trp_free(errand);
    } else if (trp_latch_set(&errand->latch)) {
        trp_latch_wake(&errand->latch);
    }
    return NULL;
}

/* False: it is over, and the errand is its thread's. */
static bool errand_wait(errand_t *errand, const _Atomic bool *is_over)
{
    while (!trp_latch_wait(&errand->latch, trp_clock_add(trp_clock_now(), ERRAND_LOOK_NS))) {
        /* Relaxed: nothing else is read because of it. */
        if (atomic_load_explicit(is_over, memory_order_relaxed)) {
            /* A thread that has just ended opens the latch at once. */
            return errand_leave(errand) && trp_latch_wait(&errand->latch, TRP_CLOCK_NEVER);
        }
    }
    return true;
}

troupe_err_t trp_errand_run(troupe_work_fn work, void *context, size_t size,
                            const _Atomic bool *is_over)
{
    pthread_t thread;
    errand_t *errand = trp_calloc(1, sizeof(*errand) + size);
    if (errand == NULL) {
        return TROUPE_ENOMEM;
    }
    atomic_init(&errand->is_left, false);
    trp_latch_init(&errand->latch);
    errand->work = work;
    memcpy(errand->context, context, size);
    if (pthread_create(&thread, NULL, errand_main, errand) != 0) {
        trp_free(errand);
        return TROUPE_ESYSTEM;
    }
    (void)pthread_detach(thread);
    if (!errand_wait(errand, is_over)) {
        return TROUPE_ECANCELED;
    }
    troupe_err_t result = errand->result;
    memcpy(context, errand->context, size);
    trp_free(errand);
    return result;
}
