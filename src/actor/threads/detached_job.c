/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/threads/detached_job.h"

#include <pthread.h>
#include <string.h>

#include "base/clock.h"
#include "base/latch.h"
#include "base/memory.h"

#define JOB_LOOK_NS (50 * TRP_NS_PER_MS) /* Between two looks whether it is over. */

typedef struct job {
    _Atomic bool is_left; /* By its thread or by who waits: the other one frees it. */
    trp_latch_t latch;    /* Open: all else is there to be read, and the thread is done with it. */
    troupe_work_fn work;
    troupe_err_t result;
    _Alignas(max_align_t) unsigned char context[];
} job_t;

/* True: the other one has left it before. */
static bool job_leave(job_t *job)
{
    /* Acquire and release: whoever is second sees that the first one is done with it. */
    return atomic_exchange_explicit(&job->is_left, true, memory_order_acq_rel);
}

static void *job_main(void *argument)
{
    job_t *job = argument;
    job->result = job->work(job->context);
    if (job_leave(job)) {
        trp_free(job);
    } else if (trp_latch_set(&job->latch)) {
        trp_latch_wake(&job->latch);
    }
    return NULL;
}

/* False: it is over, and the detached job is its thread's. */
static bool job_wait(job_t *job, const _Atomic bool *is_over)
{
    while (!trp_latch_wait(&job->latch, trp_clock_add(trp_clock_now(), JOB_LOOK_NS))) {
        /* Relaxed: nothing else is read because of it. */
        if (atomic_load_explicit(is_over, memory_order_relaxed)) {
            /* A thread that has just ended opens the latch at once. */
            return job_leave(job) && trp_latch_wait(&job->latch, TRP_CLOCK_NEVER);
        }
    }
    return true;
}

troupe_err_t trp_detached_job_run(troupe_work_fn work, void *context, size_t size,
                                  const _Atomic bool *is_over)
{
    pthread_t thread;
    job_t *job = trp_calloc(1, sizeof(*job) + size);
    if (job == NULL) {
        return TROUPE_ENOMEM;
    }
    atomic_init(&job->is_left, false);
    trp_latch_init(&job->latch);
    job->work = work;
    memcpy(job->context, context, size);
    if (pthread_create(&thread, NULL, job_main, job) != 0) {
        trp_free(job);
        return TROUPE_ESYSTEM;
    }
    (void)pthread_detach(thread);
    if (!job_wait(job, is_over)) {
        return TROUPE_ECANCELED;
    }
    troupe_err_t result = job->result;
    memcpy(context, job->context, size);
    trp_free(job);
    return result;
}
