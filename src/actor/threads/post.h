/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hands a block or a task to a dispatcher through its injector. Thread rule: any. */

#ifndef TROUPE_ACTOR_THREADS_POST_H
#define TROUPE_ACTOR_THREADS_POST_H

#include "actor/scheduler/dispatcher.h"

/* A block from the depot; NULL at the ceiling or without memory. */
trp_message_t *trp_post_block(trp_runtime_t *runtime, uint32_t words, size_t size, bool is_system);
void trp_post_inject(trp_runtime_t *runtime, uint32_t index, trp_message_t *message);

#endif
