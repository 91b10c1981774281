/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Posts tasks, and retries after allocation failures. */

#include "net/link/task_retry.h"

#include <string.h>

#include "base/assert.h"

void trp_task_retry_init(trp_task_retry_t *task_retry, trp_channel_set_t *channel_set)
{
    task_retry->channel_set = channel_set;
    task_retry->first = 0;
    task_retry->len = 0;
}

/* Posts the task to the dispatchers in the mask, clearing their bits. Returns false if memory runs out. */
static bool task_retry_give(trp_channel_set_t *channel_set, uint64_t mask[TRP_LINK_MASK_WORDS], const trp_task_t *task)
{
    for (uint32_t word = 0; word < TRP_LINK_MASK_WORDS; word++) {
        for (; mask[word] != 0; mask[word] &= mask[word] - 1) {
            uint32_t index = word * 64u + (uint32_t)__builtin_ctzll(mask[word]);
            trp_message_t *message = trp_task_make(channel_set->pool, task);
            if (message == nullptr) {
                return false;
            }

            message->target = trp_id_make(index, TRP_SLOT_DISPATCHER, 0);
            (void)trp_channel_set_put(channel_set, index, message);
        }
    }

    return true;
}

static trp_task_retry_task_t *task_retry_first(trp_task_retry_t *task_retry)
{
    return &task_retry->ring[task_retry->first];
}

static void task_retry_pop(trp_task_retry_t *task_retry)
{
    task_retry->first = (task_retry->first + 1) % TRP_TASK_RETRY_LEN_MAX;
    task_retry->len--;
}

troupe_err_t trp_task_retry_post(trp_task_retry_t *task_retry, const uint64_t mask[TRP_LINK_MASK_WORDS],
                                 const trp_task_t *task)
{
    TRP_ASSERT(task->size <= TRP_TASK_RETRY_SIZE_MAX);

    uint64_t left[TRP_LINK_MASK_WORDS];
    memcpy(left, mask, sizeof(left));

    if (task_retry->len == 0 && task_retry_give(task_retry->channel_set, left, task)) {
        return TROUPE_OK;
    }
    if (task_retry->len == TRP_TASK_RETRY_LEN_MAX) {
        return TROUPE_EFULL;
    }

    trp_task_retry_task_t *last = &task_retry->ring[(task_retry->first + task_retry->len) % TRP_TASK_RETRY_LEN_MAX];
    task_retry->len++;
    last->task = *task;
    last->task.payload = last->payload;
    memcpy(last->mask, left, sizeof(left));
    memcpy(last->payload, task->payload, task->size);
    return TROUPE_OK;
}

bool trp_task_retry_run(trp_task_retry_t *task_retry)
{
    while (task_retry->len > 0) {
        trp_task_retry_task_t *first = task_retry_first(task_retry);
        if (!task_retry_give(task_retry->channel_set, first->mask, &first->task)) {
            break;
        }
        task_retry_pop(task_retry);
    }

    return task_retry->len == 0;
}

void trp_task_retry_fini(trp_task_retry_t *task_retry)
{
    for (; task_retry->len > 0; task_retry_pop(task_retry)) {
        trp_task_retry_task_t *first = task_retry_first(task_retry);
        for (uint32_t word = 0; word < TRP_LINK_MASK_WORDS; word++) {
            for (; first->mask[word] != 0; first->mask[word] &= first->mask[word] - 1) {
                if (first->task.abandon != nullptr) {
                    first->task.abandon(nullptr, first->payload, first->task.size);
                }
            }
        }
    }
}
