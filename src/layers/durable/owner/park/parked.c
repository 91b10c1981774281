/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/park/parked.h"

#include "base/memory.h"

/* In `retry_of_key`: the retry was dropped. */
constexpr uint64_t PARKED_NO_RETRY = UINT64_MAX;

void trp_parked_init(trp_parked_t *parked)
{
    *parked = (trp_parked_t){.due_ms = UINT64_MAX};
    trp_list_init(&parked->ready);
}

void trp_parked_fini(trp_parked_t *parked)
{
    TRP_MAP_FOREACH (entry, &parked->queue_of_key) {
        trp_free((void *)(uintptr_t)entry->value);
    }
    trp_map_fini(&parked->queue_of_key);
    trp_map_fini(&parked->retry_of_key);
    trp_seq_set_fini(&parked->retries);
    trp_seq_set_fini(&parked->blocked);
}

troupe_err_t trp_parked_add_retry(trp_parked_t *parked, uint64_t seq, uint64_t key, uint64_t due_ms)
{
    if (key != 0) {
        TROUPE_TRY(trp_map_put(&parked->retry_of_key, key, seq));
    }
    parked->due_ms = trp_min(parked->due_ms, due_ms);
    return trp_seq_set_add(&parked->retries, seq);
}

/* A new queue is ready, because after a load it is not known whether its key has slots in the window. */
troupe_err_t trp_parked_add_blocked(trp_parked_t *parked, uint64_t seq, uint64_t key)
{
    trp_parked_queue_t *queue = trp_map_get(&parked->queue_of_key, key);
    if (queue == nullptr) {
        queue = trp_alloc(sizeof(*queue));
        if (queue == nullptr || trp_map_put(&parked->queue_of_key, key, (uintptr_t)queue) != TROUPE_OK) {
            trp_free(queue);
            return TROUPE_ENOMEM;
        }
        *queue = (trp_parked_queue_t){.key = key, .first = seq, .last = seq};
        trp_list_push_back(&parked->ready, &queue->ready);
    }
    queue->first = trp_min(queue->first, seq);
    queue->last = trp_max(queue->last, seq);
    return trp_seq_set_add(&parked->blocked, seq);
}

static void parked_remove_queue(trp_parked_t *parked, trp_parked_queue_t *queue)
{
    trp_list_unlink(&queue->ready);
    (void)trp_map_remove(&parked->queue_of_key, queue->key, nullptr);
    trp_free(queue);
}

bool trp_parked_take_retry(trp_parked_t *parked, uint64_t seq, uint64_t key)
{
    const bool was_parked = trp_seq_set_remove(&parked->retries, seq);
    if (was_parked && key != 0) {
        (void)trp_map_remove(&parked->retry_of_key, key, nullptr);
    }
    return was_parked;
}

bool trp_parked_take_blocked(trp_parked_t *parked, uint64_t seq, uint64_t key)
{
    trp_parked_queue_t *queue = trp_map_get(&parked->queue_of_key, key);
    if (queue == nullptr || !trp_seq_set_remove(&parked->blocked, seq)) {
        return false;
    }
    queue->first = seq + 1;
    if (queue->first > queue->last) {
        parked_remove_queue(parked, queue);
    }
    return true;
}

bool trp_parked_blocks(const trp_parked_t *parked, uint64_t seq, uint64_t key)
{
    const uint64_t *retry = trp_map_find(&parked->retry_of_key, key);
    const trp_parked_queue_t *queue = trp_map_get(&parked->queue_of_key, key);
    return (retry != nullptr && *retry < seq) || (queue != nullptr && queue->first <= seq);
}

void trp_parked_wake(trp_parked_t *parked, uint64_t key)
{
    trp_parked_queue_t *queue = trp_map_get(&parked->queue_of_key, key);
    if (queue != nullptr && !trp_list_is_linked(&queue->ready)) {
        trp_list_push_back(&parked->ready, &queue->ready);
    }
}

/* Frees the keys whose retries were dropped. A walk cannot remove from its map, so it makes a new one. Without memory
 * for that, the marked entries stay. */
static void parked_free_keys(trp_parked_t *parked)
{
    trp_map_t kept = {0};
    troupe_err_t err = TROUPE_OK;
    TRP_MAP_FOREACH (entry, &parked->retry_of_key) {
        if (!trp_seq_set_has(&parked->retries, entry->value)) {
            entry->value = PARKED_NO_RETRY;
            trp_parked_wake(parked, entry->key);
        } else if (err == TROUPE_OK) {
            err = trp_map_put(&kept, entry->key, entry->value);
        }
    }
    if (err != TROUPE_OK) {
        trp_map_fini(&kept);
        return;
    }
    trp_map_fini(&parked->retry_of_key);
    parked->retry_of_key = kept;
}

static void parked_cut_queues(trp_parked_t *parked, uint64_t expired)
{
    trp_list_t empty;
    trp_list_init(&empty);
    TRP_MAP_FOREACH (entry, &parked->queue_of_key) {
        trp_parked_queue_t *queue = (void *)(uintptr_t)entry->value;
        queue->first = trp_max(queue->first, expired + 1);
        if (queue->first > queue->last) {
            trp_list_unlink(&queue->ready);
            trp_list_push_back(&empty, &queue->ready);
        }
    }
    TRP_LIST_FOREACH_SAFE (link, &empty) {
        parked_remove_queue(parked, TRP_CONTAINER_OF(link, trp_parked_queue_t, ready));
    }
}

uint64_t trp_parked_skip(trp_parked_t *parked, uint64_t expired)
{
    if (trp_parked_lowest(parked) > expired) {
        return 0;
    }
    const uint64_t len =
        trp_seq_set_remove_up_to(&parked->retries, expired) + trp_seq_set_remove_up_to(&parked->blocked, expired);
    parked->skipped = expired;
    parked->has_dropped = true;
    parked_cut_queues(parked, expired);
    parked_free_keys(parked);
    return len;
}
