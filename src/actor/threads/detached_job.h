/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Blocking work that can't be interrupted, and that nobody must wait for: the system's resolver takes half a
 * minute when no name server answers.
 *
 *     who waits -->  job: a copy of the context <-- thread of its own, detached
 *         |                                                 |
 *         +-- has the result, or it is over --+-- ends -----+--> the second one frees it
 *
 * Thread rule: any thread. */

#ifndef TROUPE_ACTOR_THREADS_DETACHED_JOB_H
#define TROUPE_ACTOR_THREADS_DETACHED_JOB_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/offload.h>

/* For a caller whose deadline may pass before the work ends, and who then asks again. One thread at a time. */
typedef struct trp_detached_job {
    struct trp_detached_work *work; /* Started, and its result is not taken yet; or NULL. */
    const _Atomic bool *is_over;    /* Once this is true, nobody waits. */
    uint64_t keep_ns;               /* How long a result stays valid if nobody waited for it. */
} trp_detached_job_t;

/* Runs `work` on a copy of the `size` bytes of `context`, which are all that it may touch, and copies them back.
 * Returns what `work` returns. ENOMEM; ESYSTEM: no thread; ECANCELED: `is_over` has become true; ETIMEOUT: the work
 * goes on, and the next call waits for that same work or takes its result. */
troupe_err_t trp_detached_job_ask(trp_detached_job_t *job, troupe_work_fn work, void *context,
                                  size_t size, uint64_t deadline_ns);
/* Abandons the work, if there is any. */
void trp_detached_job_fini(trp_detached_job_t *job);

/* Asks once, without a deadline. */
troupe_err_t trp_detached_job_run(troupe_work_fn work, void *context, size_t size,
                                  const _Atomic bool *is_over);

#endif
