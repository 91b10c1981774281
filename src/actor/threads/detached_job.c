/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include <string.h>

#include "actor/api/threads.h"
#include "base/clock.h"
#include "base/latch.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/thread.h"
#include "base/tsan.h"

constexpr uint64_t JOB_POLL_NS = 50 * TRP_NS_PER_MS; /* Between two checks of `is_over`. */

typedef struct trp_detached_work {
    _Atomic uint32_t refs; /* Its thread's and the caller's. */
    trp_latch_t latch;     /* Open: the result can be read, and the thread is done with it. */
    troupe_work_fn fn;
    troupe_err_t result;
    uint64_t ended_ns;
    alignas(max_align_t) unsigned char context[];
} work_t;

static void *work_main(void *argument)
{
    work_t *work = argument;
    work->result = work->fn(work->context);
    work->ended_ns = trp_clock_now();
    if (trp_refs_drop(&work->refs)) {
        trp_free(work);
    } else if (trp_latch_set(&work->latch)) {
        trp_latch_wake(&work->latch);
    }

    return nullptr;
}

static troupe_err_t job_start(trp_detached_job_t *job, troupe_work_fn fn, const void *context, size_t size)
{
    pthread_t thread;
    work_t *work = trp_calloc(1, sizeof(*work) + size);
    if (work == nullptr) {
        return TROUPE_ENOMEM;
    }

    atomic_init(&work->refs, 2);
    trp_latch_init(&work->latch);
    work->fn = fn;
    memcpy(work->context, context, size);

    troupe_err_t err = trp_thread_start("troupe-job", work_main, work, &thread);
    if (err != TROUPE_OK) {
        trp_free(work);
        return err;
    }

    (void)pthread_detach(thread);
    job->work = work;
    return TROUPE_OK;
}

static troupe_err_t job_wait(trp_detached_job_t *job, uint64_t deadline_ns)
{
    for (;;) {
        uint64_t poll_ns = trp_clock_add(trp_clock_now(), JOB_POLL_NS);
        if (trp_latch_wait(&job->work->latch, trp_min(poll_ns, deadline_ns))) {
            return TROUPE_OK;
        }

        /* Relaxed: nothing else is read because of it. */
        if (atomic_load_explicit(job->is_over, memory_order_relaxed)) {
            return TROUPE_ECANCELED;
        }
        if (poll_ns >= deadline_ns) {
            return TROUPE_ETIMEOUT;
        }
    }
}

troupe_err_t trp_detached_job_ask(trp_detached_job_t *job, troupe_work_fn work, void *context, size_t size,
                                  uint64_t deadline_ns)
{
    if (job->work != nullptr && trp_latch_is_set(&job->work->latch) &&
        trp_clock_now() > trp_clock_add(job->work->ended_ns, job->keep_ns)) {
        trp_detached_job_fini(job);
    }

    if (job->work == nullptr) {
        TROUPE_TRY(job_start(job, work, context, size));
    }
    TROUPE_TRY(job_wait(job, deadline_ns));

    const troupe_err_t result = job->work->result;
    memcpy(context, job->work->context, size);
    trp_detached_job_fini(job);
    return result;
}

void trp_detached_job_fini(trp_detached_job_t *job)
{
    if (job->work != nullptr && trp_refs_drop(&job->work->refs)) {
        /* The thread has dropped its reference, so it is about to open the latch. */
        (void)trp_latch_wait(&job->work->latch, TRP_CLOCK_NEVER);
        trp_free(job->work);
    }
    job->work = nullptr;
}

troupe_err_t trp_detached_job_run(troupe_work_fn work, void *context, size_t size, const _Atomic bool *is_over)
{
    trp_detached_job_t job = {.is_over = is_over};
    troupe_err_t err = trp_detached_job_ask(&job, work, context, size, TRP_CLOCK_NEVER);
    trp_detached_job_fini(&job);
    return err;
}
