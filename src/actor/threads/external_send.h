/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends from application threads, which allocate from the depot and push to an injector. Thread rule: any. */

#ifndef TROUPE_ACTOR_THREADS_EXTERNAL_SEND_H
#define TROUPE_ACTOR_THREADS_EXTERNAL_SEND_H

#include "actor/scheduler/dispatcher.h"

/* Waits until dispatcher `index` accepts a thread's message for `to`. A deadline of 0 does not wait. EFULL,
 * ESTOPPED. */
troupe_err_t trp_external_wait(trp_runtime_t *runtime, uint32_t index, troupe_ref_t to, uint64_t deadline_ns);

typedef struct trp_external_tell {
    trp_runtime_t *runtime;
    trp_external_letter_t letter;
    bool is_reply; /* It needs no credit. */
} trp_external_tell_t;

/* A trp_attempt_fn that sends a trp_external_tell_t. */
troupe_err_t trp_external_tell(void *context, uint64_t deadline_ns);
/* trp_external_system with a sender. */
troupe_err_t trp_external_system_as(trp_runtime_t *runtime, troupe_ref_t to, uint16_t kind, uint64_t sender);

#endif
