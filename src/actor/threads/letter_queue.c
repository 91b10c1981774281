/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/threads/letter_queue.h"

#include "base/memory.h"
#include "base/number.h"

constexpr uint32_t QUEUE_CAPACITY_MIN = 64;
constexpr uint32_t QUEUE_HOLES_SHARE = 3; /* The most holes for each message. */

uint32_t trp_letter_queue_take(trp_letter_queue_t *queue, size_t len_max, uint64_t *ret_position)
{
    uint32_t len = 0;
    do {
        *ret_position = trp_letter_queue_head(queue);
        const uint64_t unread = queue->tail - *ret_position;
        len = (uint32_t)trp_min(unread, len_max);
    } while (len > 0 && !trp_letter_queue_claim(queue, *ret_position, len));
    return len;
}

static uint64_t queue_size_before(const trp_letter_queue_t *queue, uint64_t at)
{
    if (at < queue->tail) {
        return trp_letter_queue_at(queue, at)->size_before;
    }
    return queue->size_total;
}

static uint64_t queue_slot_size(const trp_letter_queue_t *queue, uint64_t at)
{
    return queue_size_before(queue, at + 1) - queue_size_before(queue, at);
}

static uint64_t queue_resized_key(const trp_letter_queue_t *queue, uint64_t at)
{
    return at - queue->skew + 1;
}

/* The slot counts with the size of its push again. */
static void queue_forget_resize(trp_letter_queue_t *queue, uint64_t at)
{
    uint64_t excess = 0;
    if (queue->resized.len > 0 && trp_map_remove(&queue->resized, queue_resized_key(queue, at), &excess)) {
        queue->changed_len--;
        queue->excess_size -= excess;
    }
}

static TRP_NOINLINE void queue_pass_holes(trp_letter_queue_t *queue, uint64_t head)
{
    for (uint64_t at = queue->holes_from; queue->changed_len > 0 && at < head; at++) {
        if (queue->holes_len > 0 && trp_letter_queue_at(queue, at)->message == nullptr) {
            queue->holes_len--;
            queue->changed_len--;
            queue->excess_size -= queue_slot_size(queue, at);
            queue->removed++;
        } else {
            queue_forget_resize(queue, at);
        }
    }

    queue->holes_from = head;
}

trp_backlog_t trp_letter_queue_backlog(trp_letter_queue_t *queue)
{
    const uint64_t head = trp_letter_queue_head(queue);
    if (TRP_UNLIKELY(queue->changed_len > 0)) {
        queue_pass_holes(queue, head);
    }
    return (trp_backlog_t){.len = (uint32_t)(queue->tail - head - queue->holes_len),
                           .taken = (uint32_t)(head - queue->removed),
                           .size = queue->size_total - queue_size_before(queue, head) - queue->excess_size};
}

static TRP_NOINLINE bool queue_grow(trp_letter_queue_t *queue)
{
    uint32_t capacity = queue->capacity == 0 ? QUEUE_CAPACITY_MIN : 2 * queue->capacity;
    if (capacity == 0) {
        return false; /* The doubling has wrapped around. */
    }

    trp_letter_slot_t *slots = trp_alloc(capacity * sizeof(*slots));
    if (slots == nullptr) {
        return false;
    }

    uint64_t at = queue->holes_from;
    if (queue->holes_len == 0) {
        at = trp_letter_queue_head(queue);
    }
    for (; at < queue->tail; at++) {
        slots[at & (capacity - 1)] = *trp_letter_queue_at(queue, at);
    }

    trp_free(queue->slots);
    queue->slots = slots;
    queue->capacity = capacity;
    return true;
}

bool trp_letter_queue_push(trp_letter_queue_t *queue, uint32_t len, trp_message_t *message)
{
    if (TRP_UNLIKELY(len + queue->holes_len >= queue->capacity) && !queue_grow(queue)) {
        return false;
    }

    const uint64_t position = queue->tail++;
    *trp_letter_queue_at(queue, position) = (trp_letter_slot_t){.message = message, .size_before = queue->size_total};
    queue->size_total += message->size;
    if (TRP_UNLIKELY((message->shape & TRP_SHAPE_HEADERS) != 0)) {
        queue->size_total += trp_message_headers(message).size;
    }

    queue->was_emptied = false;
    return true;
}

/* Advances all positions by one turn of the ring, so that each message keeps its slot. Returns the new head. */
static uint64_t queue_turn(trp_letter_queue_t *queue)
{
    const uint64_t head = atomic_fetch_add_explicit(&queue->head, queue->capacity, memory_order_relaxed);
    queue_pass_holes(queue, head);
    queue->tail += queue->capacity;
    queue->removed += queue->capacity;
    queue->holes_from += queue->capacity;
    return queue->holes_from;
}

uint64_t trp_letter_queue_lock(trp_letter_queue_t *queue)
{
    pthread_mutex_lock(&queue->mutex);
    const uint64_t head = queue_turn(queue);
    queue->skew += queue->capacity;
    return head;
}

static void queue_close_holes(trp_letter_queue_t *queue)
{
    const uint64_t head = queue_turn(queue);
    const uint64_t end = queue->tail;
    queue->tail = head;
    queue->holes_len = 0;
    queue->changed_len = 0;
    queue->excess_size = 0;
    trp_map_fini(&queue->resized);

    for (uint64_t at = head; at < end; at++) {
        trp_message_t *message = trp_letter_queue_at(queue, at)->message;
        if (message != nullptr) {
            (void)trp_letter_queue_push(queue, 0, message);
        }
    }
}

trp_message_t *trp_letter_queue_remove(trp_letter_queue_t *queue, uint64_t position)
{
    trp_message_t *found = trp_letter_queue_at(queue, position)->message;
    uint64_t head = trp_letter_queue_head(queue);
    trp_letter_queue_at(queue, position)->message = nullptr;
    queue_forget_resize(queue, position);
    queue->holes_len++;
    queue->changed_len++;
    queue->excess_size += queue_slot_size(queue, position);

    while (head < queue->tail && trp_letter_queue_at(queue, head)->message == nullptr) {
        head++;
    }

    atomic_store_explicit(&queue->head, head, memory_order_relaxed);
    const uint32_t len = trp_letter_queue_backlog(queue).len;
    if (queue->holes_len > QUEUE_HOLES_SHARE * (uint64_t)len) {
        queue_close_holes(queue);
    }

    queue->was_emptied = len == 0;
    return found;
}

void trp_letter_queue_replace(trp_letter_queue_t *queue, uint64_t position, trp_message_t *message)
{
    trp_letter_queue_at(queue, position)->message = message;
    queue_forget_resize(queue, position);

    size_t headers_size = 0;
    if ((message->shape & TRP_SHAPE_HEADERS) != 0) {
        headers_size = trp_message_headers(message).size;
    }

    /* Without memory, the slot counts with its old size. */
    const uint64_t excess = queue_slot_size(queue, position) - message->size - headers_size;
    if (excess != 0 && trp_map_put(&queue->resized, queue_resized_key(queue, position), excess) == TROUPE_OK) {
        queue->changed_len++;
        queue->excess_size += excess;
    }
}

uint32_t trp_letter_queue_remove_all(trp_letter_queue_t *queue, trp_message_t **ret_first, trp_message_t **ret_last)
{
    uint64_t first = 0;
    queue_close_holes(queue);
    const uint32_t len = trp_letter_queue_take(queue, SIZE_MAX, &first);

    *ret_first = nullptr;
    *ret_last = nullptr;
    if (len > 0) {
        *ret_last = trp_letter_queue_at(queue, queue->tail - 1)->message;
    }
    for (uint64_t at = queue->tail; at > first; at--) {
        trp_message_t *message = trp_letter_queue_at(queue, at - 1)->message;
        message->next = *ret_first;
        *ret_first = message;
    }

    queue->removed += len;
    return len;
}
