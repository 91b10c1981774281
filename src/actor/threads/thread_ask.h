/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An actor asks for a plain thread, which waits for the answers.
 *
 *     thread --task--> the actor's dispatcher --question--> whoever is asked
 *        sleeps until its own deadline <--latch-- answers, a failure, or the end of the actor
 *
 * The thread does not rely on the dispatcher's timers, because a callback may block these for longer than it waits.
 *
 * Thread rule: any thread but a dispatcher's. */

#ifndef TROUPE_ACTOR_THREADS_THREAD_ASK_H
#define TROUPE_ACTOR_THREADS_THREAD_ASK_H

#include <troupe/inbox.h>

#include "actor/runtime.h"

/* Asked ten times a second while the thread waits. */
typedef struct trp_wait_cancel {
    bool (*is_canceled)(const void *context); /* NULL: never. */
    const void *context;
} trp_wait_cancel_t;

typedef struct trp_thread_ask {
    uint64_t actor;
    /* Sends the question in the name of `ask_id`, which is 0 if no answer is wanted. Runs as a callback of the actor, and
     * only while the thread still waits, so `context` may lie on the thread's stack. */
    troupe_err_t (*start)(troupe_actor_t *self, uint64_t ask_id, void *context);
    void *context;
    uint64_t node; /* The ask fails when this node goes; 0: none. */
    uint64_t deadline_ns;
    trp_wait_cancel_t cancel;
    troupe_letter_t **replies;
    size_t replies_max; /* 0: wait only for `start`. */
    size_t replies_len; /* Set by the call. */
} trp_thread_ask_t;

/* OK if there is an answer, or none was wanted. Else the error of `start` or of the ask, ETIMEOUT, ECANCELED, ESTOPPED or ETHREAD. */
troupe_err_t trp_thread_ask(trp_runtime_t *runtime, trp_thread_ask_t *ask);

#endif
