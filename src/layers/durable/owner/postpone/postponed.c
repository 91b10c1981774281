/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/postpone/postponed.h"

#include "base/memory.h"

/* In `retry_of_key`: the retry was dropped. */
constexpr uint64_t POSTPONED_NO_RETRY = UINT64_MAX;

void trp_postponed_init(trp_postponed_t *postponed)
{
    *postponed = (trp_postponed_t){.due_ms = UINT64_MAX};
    trp_list_init(&postponed->ready);
}

void trp_postponed_fini(trp_postponed_t *postponed)
{
    TRP_MAP_FOREACH (entry, &postponed->queue_of_key) {
        trp_free((void *)(uintptr_t)entry->value);
    }
    trp_map_fini(&postponed->queue_of_key);
    trp_map_fini(&postponed->retry_of_key);
    trp_seq_set_fini(&postponed->retries);
    trp_seq_set_fini(&postponed->blocked);
}

troupe_err_t trp_postponed_add_retry(trp_postponed_t *postponed, uint64_t seq, uint64_t key, uint64_t due_ms)
{
    if (key != 0) {
        TROUPE_TRY(trp_map_put(&postponed->retry_of_key, key, seq));
    }
    postponed->due_ms = trp_min(postponed->due_ms, due_ms);
    return trp_seq_set_add(&postponed->retries, seq);
}

/* A new queue is ready, because after a load it is not known whether its key has items in the window. */
troupe_err_t trp_postponed_add_blocked(trp_postponed_t *postponed, uint64_t seq, uint64_t key)
{
    trp_postponed_queue_t *queue = trp_map_get(&postponed->queue_of_key, key);
    if (queue == nullptr) {
        queue = trp_alloc(sizeof(*queue));
        if (queue == nullptr || trp_map_put(&postponed->queue_of_key, key, (uintptr_t)queue) != TROUPE_OK) {
            trp_free(queue);
            return TROUPE_ENOMEM;
        }
        *queue = (trp_postponed_queue_t){.key = key, .first = seq, .last = seq};
        trp_list_push_back(&postponed->ready, &queue->ready);
    }

    queue->first = trp_min(queue->first, seq);
    queue->last = trp_max(queue->last, seq);
    return trp_seq_set_add(&postponed->blocked, seq);
}

static void postponed_remove_queue(trp_postponed_t *postponed, trp_postponed_queue_t *queue)
{
    trp_list_unlink(&queue->ready);
    (void)trp_map_remove(&postponed->queue_of_key, queue->key, nullptr);
    trp_free(queue);
}

bool trp_postponed_take_retry(trp_postponed_t *postponed, uint64_t seq, uint64_t key)
{
    const bool was_postponed = trp_seq_set_remove(&postponed->retries, seq);
    if (was_postponed && key != 0) {
        (void)trp_map_remove(&postponed->retry_of_key, key, nullptr);
    }
    return was_postponed;
}

bool trp_postponed_take_blocked(trp_postponed_t *postponed, uint64_t seq, uint64_t key)
{
    trp_postponed_queue_t *queue = trp_map_get(&postponed->queue_of_key, key);
    if (queue == nullptr || !trp_seq_set_remove(&postponed->blocked, seq)) {
        return false;
    }

    queue->first = seq + 1;
    if (queue->first > queue->last) {
        postponed_remove_queue(postponed, queue);
    }
    return true;
}

bool trp_postponed_blocks(const trp_postponed_t *postponed, uint64_t seq, uint64_t key)
{
    const uint64_t *retry = trp_map_find(&postponed->retry_of_key, key);
    if (retry != nullptr && *retry < seq) {
        return true;
    }

    const trp_postponed_queue_t *queue = trp_map_get(&postponed->queue_of_key, key);
    return queue != nullptr && queue->first <= seq;
}

void trp_postponed_wake(trp_postponed_t *postponed, uint64_t key)
{
    trp_postponed_queue_t *queue = trp_map_get(&postponed->queue_of_key, key);
    if (queue != nullptr && !trp_list_is_linked(&queue->ready)) {
        trp_list_push_back(&postponed->ready, &queue->ready);
    }
}

/* Frees the keys whose retries were dropped. A walk cannot remove from its map, so it makes a new one. Without memory
 * for that, the marked entries stay. */
static void postponed_free_keys(trp_postponed_t *postponed)
{
    trp_map_t kept = {0};
    troupe_err_t err = TROUPE_OK;
    TRP_MAP_FOREACH (entry, &postponed->retry_of_key) {
        if (!trp_seq_set_has(&postponed->retries, entry->value)) {
            entry->value = POSTPONED_NO_RETRY;
            trp_postponed_wake(postponed, entry->key);
        } else if (err == TROUPE_OK) {
            err = trp_map_put(&kept, entry->key, entry->value);
        }
    }

    if (err != TROUPE_OK) {
        trp_map_fini(&kept);
        return;
    }

    trp_map_fini(&postponed->retry_of_key);
    postponed->retry_of_key = kept;
}

static void postponed_cut_queues(trp_postponed_t *postponed, uint64_t expired)
{
    trp_list_t empty;
    trp_list_init(&empty);

    TRP_MAP_FOREACH (entry, &postponed->queue_of_key) {
        trp_postponed_queue_t *queue = (void *)(uintptr_t)entry->value;
        queue->first = trp_max(queue->first, expired + 1);
        if (queue->first > queue->last) {
            trp_list_unlink(&queue->ready);
            trp_list_push_back(&empty, &queue->ready);
        }
    }

    TRP_LIST_FOREACH_SAFE (link, &empty) {
        postponed_remove_queue(postponed, TRP_CONTAINER_OF(link, trp_postponed_queue_t, ready));
    }
}

uint64_t trp_postponed_skip(trp_postponed_t *postponed, uint64_t expired)
{
    if (trp_postponed_lowest(postponed) > expired) {
        return 0;
    }

    const uint64_t len =
        trp_seq_set_remove_up_to(&postponed->retries, expired) + trp_seq_set_remove_up_to(&postponed->blocked, expired);
    postponed->skipped = expired;
    postponed->has_dropped = true;
    postponed_cut_queues(postponed, expired);
    postponed_free_keys(postponed);
    return len;
}
