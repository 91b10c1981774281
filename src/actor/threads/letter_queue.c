/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/threads/letter_queue.h"

#include "base/memory.h"

#define QUEUE_CAPACITY_MIN 64u

uint32_t trp_letter_queue_take(trp_letter_queue_t *queue, size_t len_max, uint64_t *ret_position)
{
    uint32_t len = 0;
    do {
        *ret_position = trp_letter_queue_head(queue);
        const uint64_t unread = queue->tail - *ret_position;
        len = (uint32_t)(unread < len_max ? unread : len_max);
    } while (len > 0 && !trp_letter_queue_claim(queue, *ret_position, len));
    return len;
}

trp_backlog_t trp_letter_queue_backlog(const trp_letter_queue_t *queue)
{
    const uint64_t head = trp_letter_queue_head(queue);
    const uint64_t size =
        head < queue->tail ? queue->size_total - trp_letter_queue_at(queue, head)->size_before : 0;
    return (trp_backlog_t){.len = (uint32_t)(queue->tail - head),
                           .taken = (uint32_t)(head - queue->removed),
                           .size = size};
}

static TRP_NOINLINE bool queue_grow(trp_letter_queue_t *queue)
{
    uint32_t capacity = queue->capacity == 0 ? QUEUE_CAPACITY_MIN : 2 * queue->capacity;
    trp_letter_slot_t *slots = capacity > 0 ? trp_alloc(capacity * sizeof(*slots)) : NULL;
    if (slots == NULL) {
        return false;
    }
    for (uint64_t at = trp_letter_queue_head(queue); at < queue->tail; at++) {
        slots[at & (capacity - 1)] = *trp_letter_queue_at(queue, at);
    }
    trp_free(queue->slots);
    queue->slots = slots;
    queue->capacity = capacity;
    return true;
}

bool trp_letter_queue_push(trp_letter_queue_t *queue, uint32_t len, trp_message_t *message)
{
    if (TRP_UNLIKELY(len >= queue->capacity) && !queue_grow(queue)) {
        return false;
    }
    *trp_letter_queue_at(queue, queue->tail++) = (trp_letter_slot_t){message, queue->size_total};
    queue->size_total += message->size;
    queue->was_emptied = false;
    return true;
}

/* Claiming the first message keeps the readers from all the others. The older messages then move up by one place. */
trp_message_t *trp_letter_queue_remove(trp_letter_queue_t *queue, trp_message_match_fn matches,
                                       const void *context)
{
    uint64_t first = 0;
    trp_message_t *found = NULL;
    if (trp_letter_queue_head(queue) == queue->tail) {
        return NULL;
    }
    pthread_mutex_lock(&queue->mutex);
    (void)trp_letter_queue_take(queue, 1, &first);
    uint64_t at = first;
    while (at < queue->tail && !matches(trp_letter_queue_at(queue, at)->message, context)) {
        at++;
    }
    if (at == queue->tail) {
        atomic_store_explicit(&queue->head, first, memory_order_release);
    } else {
        found = trp_letter_queue_at(queue, at)->message;
        for (; at > first; at--) {
            const trp_letter_slot_t older = *trp_letter_queue_at(queue, at - 1);
            *trp_letter_queue_at(queue, at) =
                (trp_letter_slot_t){older.message, older.size_before + found->size};
        }
        queue->removed++;
        queue->was_emptied = first + 1 == queue->tail;
    }
    pthread_mutex_unlock(&queue->mutex);
    return found;
}

uint32_t trp_letter_queue_remove_all(trp_letter_queue_t *queue, trp_message_t **ret_first,
                                     trp_message_t **ret_last)
{
    uint64_t first = 0;
    const uint32_t len = trp_letter_queue_take(queue, SIZE_MAX, &first);
    *ret_first = NULL;
    *ret_last = len > 0 ? trp_letter_queue_at(queue, queue->tail - 1)->message : NULL;
    for (uint64_t at = queue->tail; at > first; at--) {
        trp_message_t *message = trp_letter_queue_at(queue, at - 1)->message;
        message->next = *ret_first;
        *ret_first = message;
    }
    queue->removed += len;
    return len;
}
