/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counts all client connections of a gateway. A draining thread waits here for them to end. Thread rule: any, except
 * for init and fini. */

#ifndef TROUPE_GATEWAY_DRAIN_GATE_H
#define TROUPE_GATEWAY_DRAIN_GATE_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

#include "actor/api/runtime.h"

typedef struct trp_drain_gate {
    trp_runtime_t *runtime;
    _Atomic uint64_t connections; /* Currently open. */
    uint32_t connections_max;     /* Set before the start; 0: no bound. */
    _Atomic bool is_closed;       /* The node is stopping, and admits no clients. */
    _Atomic bool is_late;         /* Half of the drain's time has passed. */
    _Atomic bool is_cut;          /* The drain's deadline has passed. */
    pthread_mutex_t mutex;
    pthread_cond_t changed; /* Uses the monotonic clock. */
    uint32_t steps;         /* Drain steps pending on dispatchers; under the mutex. */
} trp_drain_gate_t;

void trp_drain_gate_init(trp_drain_gate_t *drain_gate, trp_runtime_t *runtime);
void trp_drain_gate_fini(trp_drain_gate_t *drain_gate);

/* Adjusts the number of pending steps, and wakes waiters. */
void trp_drain_gate_step(trp_drain_gate_t *drain_gate, int32_t more);
/* Wakes the waiting threads. */
void trp_drain_gate_notify(trp_drain_gate_t *drain_gate);
/* Waits until `is_over`, which runs under the mutex, returns true. ETIMEOUT. */
troupe_err_t trp_drain_gate_wait(trp_drain_gate_t *drain_gate,
                                 bool (*is_over)(const trp_drain_gate_t *drain_gate, const void *what),
                                 const void *what, uint64_t deadline_ns);

#endif
