/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An inbox begins and ends its reader's batch of sends (actor/api/threads.h).
 *
 * Thread rule: any thread; each has its own batch. */

#ifndef TROUPE_ACTOR_THREADS_SEND_BATCH_H
#define TROUPE_ACTOR_THREADS_SEND_BATCH_H

#include "actor/api/threads.h"

/* Says how many sends the thread is expected to make. */
void trp_send_batch_begin(uint32_t len);
/* Sends what has collected on that node. */
void trp_send_batch_end(trp_runtime_t *runtime);

#endif
