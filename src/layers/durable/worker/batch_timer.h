/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A thread can do nothing while a slow entry holds it. So an actor, the *batch timer*, watches its batch. If that takes
 * too long, the actor gives the verdicts so far, returns the entries that have not begun, and asks for a lease on the
 * running one.
 *
 * Thread rule: the worker's thread. A NULL batch timer is allowed everywhere, and does nothing. */

#ifndef TROUPE_DURABLE_WORKER_BATCH_TIMER_H
#define TROUPE_DURABLE_WORKER_BATCH_TIMER_H

#include "durable/client.h"

constexpr uint32_t TRP_DURABLE_BATCH_TIMER_LEN = 64; /* The largest batch of a worker without `batch_len`. */

typedef struct trp_durable_batch_timer trp_durable_batch_timer_t;

/* Creates the batch timer at its first use. Without memory, the batch is not watched. */
void trp_durable_batch_timer_begin(trp_durable_batch_timer_t **timer_p, const trp_durable_client_t *client,
                                   trp_view_t name, const trp_durable_batch_t *batch, uint64_t time_ns);
/* Notes the verdict on the running entry. False: no further entry may begin. */
bool trp_durable_batch_timer_next(trp_durable_batch_timer_t *timer, const trp_durable_settlement_t *verdict);
void trp_durable_batch_timer_end(trp_durable_batch_timer_t *timer);
void trp_durable_batch_timer_destroy(trp_durable_batch_timer_t **timer_p);

#endif
