/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Retries tasks for dispatchers when allocation fails. Events, large bodies and the release of parked senders must
 * not be lost, so they are queued here in order.
 *
 *     link thread --task--> dispatchers
 *               \--no memory--> [task][task][task] --every 10 ms--> dispatchers
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_TASK_RETRY_H
#define TROUPE_LINK_TASK_RETRY_H

#include <stdint.h>

#include <troupe/error.h>

#include "actor/api/threads.h"
#include "net/link/topic_hooks.h"

constexpr uint32_t TRP_TASK_RETRY_LEN_MAX = 256;
constexpr int TRP_TASK_RETRY_MS = 10;
constexpr uint32_t TRP_TASK_RETRY_SIZE_MAX = 32; /* Bytes of payload. */

typedef struct trp_task_retry_task {
    trp_task_t task;                    /* Points to `payload`. */
    uint64_t mask[TRP_LINK_MASK_WORDS]; /* Dispatchers that still need the task. */
    uint64_t payload[TRP_TASK_RETRY_SIZE_MAX / sizeof(uint64_t)];
} trp_task_retry_task_t;

typedef struct trp_task_retry {
    trp_channel_set_t *channel_set; /* Borrowed. */
    trp_task_retry_task_t ring[TRP_TASK_RETRY_LEN_MAX];
    uint32_t first;
    uint32_t len;
} trp_task_retry_t;

void trp_task_retry_init(trp_task_retry_t *task_retry, trp_channel_set_t *channel_set);

/* Posts the task to each dispatcher in the mask, behind any pending retries. EFULL: too many are pending, and
 * nothing was posted. */
troupe_err_t trp_task_retry_post(trp_task_retry_t *task_retry, const uint64_t mask[TRP_LINK_MASK_WORDS],
                                 const trp_task_t *task);

/* Retries pending tasks. True: none is left. Call every TRP_TASK_RETRY_MS. */
bool trp_task_retry_run(trp_task_retry_t *task_retry);

/* Abandons the pending tasks. Call after the dispatchers have ended. */
void trp_task_retry_fini(trp_task_retry_t *task_retry);

#endif
