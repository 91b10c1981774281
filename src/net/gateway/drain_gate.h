/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The drain gate: all clients of a node's gateway pass it, in and out, whatever they came by. Who drains the
 * node, or a part of it, closes it and waits there. Thread rule: any, but for init and fini. */

#ifndef TROUPE_GATEWAY_DRAIN_GATE_H
#define TROUPE_GATEWAY_DRAIN_GATE_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "actor/api/runtime.h"

typedef struct trp_drain_gate {
    trp_runtime_t *runtime;
    _Atomic uint64_t connections; /* Now. */
    uint32_t connections_max;     /* Set before the start; 0: no bound. */
    _Atomic bool is_closed;       /* The node stops: nobody comes in any more. */
    _Atomic bool is_cut;          /* Those that are left have had their time. */
    pthread_mutex_t mutex;
    pthread_cond_t changed; /* Something that somebody may wait for. On the monotonic clock. */
    uint32_t steps;         /* Of drains, that dispatchers still have to take; under the mutex. */
} trp_drain_gate_t;

void trp_drain_gate_init(trp_drain_gate_t *drain_gate, trp_runtime_t *runtime);
void trp_drain_gate_fini(trp_drain_gate_t *drain_gate);

/* Steps begin (more than 0) or are done. */
void trp_drain_gate_step(trp_drain_gate_t *drain_gate, int32_t more);
/* Something has changed. */
void trp_drain_gate_tell(trp_drain_gate_t *drain_gate);
/* Waits until the test says yes; it is called under the mutex. ETIMEOUT. */
troupe_err_t trp_drain_gate_wait(trp_drain_gate_t *drain_gate,
                                 bool (*is_over)(const trp_drain_gate_t *drain_gate,
                                                 const void *what),
                                 const void *what, uint64_t deadline_ns);

#endif
