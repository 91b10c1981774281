/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Blocking work that can't be interrupted, and that nobody must wait for: the system's resolver takes half a
 * minute when no name server answers.
 *
 *     who waits --> detached job: a copy of the context <-- thread of its own, detached
 *         |                                                |
 *         +-- has the result, or it is over --+-- ends -----+--> the second one frees it
 *
 * Thread rule: any thread. */

#ifndef TROUPE_ACTOR_THREADS_DETACHED_JOB_H
#define TROUPE_ACTOR_THREADS_DETACHED_JOB_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>

#include <troupe/offload.h>

/* Runs `work` on a copy of the `size` bytes of `context`, which are all that it may touch, and copies them back.
 * Returns what it returns. ECANCELED: `is_over` has become true meanwhile; ENOMEM; ESYSTEM: no thread. */
troupe_err_t trp_detached_job_run(troupe_work_fn work, void *context, size_t size,
                                  const _Atomic bool *is_over);

#endif
