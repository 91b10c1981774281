/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The offload pool runs blocking work from a bounded queue on a few threads. Results return through the injector.
 * Thread rule: the queue has a mutex, and the owner dispatcher takes the results. */

#ifndef TROUPE_ACTOR_THREADS_OFFLOAD_H
#define TROUPE_ACTOR_THREADS_OFFLOAD_H

#include <troupe/actor.h>

#include "actor/memory/cell_extra.h"

troupe_err_t trp_offload_create(trp_runtime_t *runtime, uint32_t threads, uint32_t queue_max,
                                trp_offload_t **ret_offload);
/* Waits for running work without a time limit, except for detached jobs. Queued work returns TROUPE_ECANCELED. */
void trp_offload_stop(trp_offload_t *offload);
void trp_offload_destroy(trp_offload_t **offload);

/* Handles TRP_SYSTEM_OFFLOADED. */
troupe_err_t trp_offload_take(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* The same for an actor that has ended: `done` runs without an actor, to release the context. Frees the message. */
void trp_offload_abandon(trp_dispatcher_t *d, trp_message_t *message);

#endif
