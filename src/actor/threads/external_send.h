/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages of plain threads: made from the depot, handed in through an injector. Thread rule: any. */

#ifndef TROUPE_ACTOR_THREADS_EXTERNAL_SEND_H
#define TROUPE_ACTOR_THREADS_EXTERNAL_SEND_H

#include "actor/scheduler/dispatcher.h"

typedef struct trp_external_letter {
    troupe_ref_t to;
    troupe_ref_t from; /* May be none; else of this node. */
    troupe_type_t type;
    const void *body;
    size_t size;
    uint64_t deadline_ns; /* Until when to wait for room. */
} trp_external_letter_t;

/* Sends to this or another node. Errors as troupe_port_tell. */
troupe_err_t trp_external_send(trp_runtime_t *runtime, const trp_external_letter_t *letter);
/* Waits until dispatcher `index` takes more of plain threads for `to`; EFULL: not until the deadline (0: now).
 * ESTOPPED. */
troupe_err_t trp_external_wait(trp_runtime_t *runtime, uint32_t index, troupe_ref_t to,
                               uint64_t deadline_ns);
/* Sends a system message without a body. ENOMEM, ESTOPPED. */
troupe_err_t trp_external_system(trp_runtime_t *runtime, troupe_ref_t to, uint16_t kind);
/* The same with a sender. */
troupe_err_t trp_external_system_as(trp_runtime_t *runtime, troupe_ref_t to, uint16_t kind,
                                    uint64_t sender);
/* True when the calling thread is one of the dispatchers. */
bool trp_external_is_inside(const trp_runtime_t *runtime);

/* Waits while a congested receiver pauses that key (flow/paused_keys.h). EFULL, ESTOPPED. */
troupe_err_t trp_external_wait_resumed(trp_runtime_t *runtime, uint64_t key, uint64_t deadline_ns);

#endif
