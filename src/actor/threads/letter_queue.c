/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/threads/letter_queue.h"

#include "base/memory.h"

#define QUEUE_CAPACITY_MIN 64u
#define QUEUE_PREFETCH 8u /* Messages ahead of the one that is popped. */

static trp_letter_slot_t *queue_at(const trp_letter_queue_t *queue, uint32_t index)
{
    return &queue->slots[(queue->head + index) & (queue->capacity - 1)];
}

static TRP_NOINLINE bool queue_grow(trp_letter_queue_t *queue)
{
    uint32_t capacity = queue->capacity == 0 ? QUEUE_CAPACITY_MIN : 2 * queue->capacity;
    trp_letter_slot_t *slots = capacity > 0 ? trp_alloc(capacity * sizeof(*slots)) : NULL;
    if (slots == NULL) {
        return false;
    }
    for (uint32_t i = 0; i < queue->len; i++) {
        slots[i] = *queue_at(queue, i);
    }
    trp_free(queue->slots);
    queue->slots = slots;
    queue->capacity = capacity;
    queue->head = 0;
    return true;
}

bool trp_letter_queue_reserve(trp_letter_queue_t *queue)
{
    return TRP_LIKELY(queue->len + queue->borrowed < queue->capacity) || queue_grow(queue);
}

void trp_letter_queue_push(trp_letter_queue_t *queue, trp_message_t *message)
{
    *queue_at(queue, queue->len++) = (trp_letter_slot_t){message, message->size};
    queue->size += message->size;
}

static trp_letter_slot_t queue_take(trp_letter_queue_t *queue)
{
    const trp_letter_slot_t slot = *queue_at(queue, 0);
    queue->head++;
    queue->len--;
    queue->size -= slot.size;
    return slot;
}

trp_message_t *trp_letter_queue_pop(trp_letter_queue_t *queue)
{
    if (queue->len > QUEUE_PREFETCH) {
        trp_letter_prefetch(queue_at(queue, QUEUE_PREFETCH)->message);
    }
    return queue_take(queue).message;
}

uint32_t trp_letter_queue_borrow(trp_letter_queue_t *queue, trp_letter_slot_t *ret_batch,
                                 uint32_t len_max)
{
    const uint32_t len = queue->len < len_max ? queue->len : len_max;
    for (uint32_t i = 0; i < len; i++) {
        ret_batch[i] = queue_take(queue);
    }
    queue->borrowed += len;
    return len;
}

void trp_letter_queue_return(trp_letter_queue_t *queue, const trp_letter_slot_t *batch,
                             uint32_t len, uint32_t taken)
{
    queue->borrowed -= len;
    for (; len > taken; len--) {
        queue->head--;
        queue->len++;
        queue->size += batch[len - 1].size;
        *queue_at(queue, 0) = batch[len - 1];
    }
}

void trp_letter_queue_fini(trp_letter_queue_t *queue, trp_runtime_t *runtime)
{
    trp_message_t *first = NULL;
    while (queue->len > 0) {
        trp_message_t *message = trp_letter_queue_pop(queue);
        message->next = first;
        first = message;
    }
    trp_messages_free(runtime, first);
    trp_free(queue->slots);
}
