/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/pending/by_connection.h"

bool trp_pending_table_mark(trp_pending_table_t *pending, uint64_t id, uint64_t mark)
{
    trp_pending_table_shard_t *shard = &pending->shards[trp_pending_table_id_shard(id)];
    (void)pthread_mutex_lock(&shard->mutex);
    troupe_slot_t *slot = trp_pending_table_shard_find(shard, id);
    if (slot != NULL) {
        slot->attempt.servant.id = mark;
    }
    (void)pthread_mutex_unlock(&shard->mutex);
    return slot != NULL;
}

bool trp_pending_table_park(trp_pending_table_t *pending, uint64_t id)
{
    trp_pending_table_shard_t *shard = &pending->shards[trp_pending_table_id_shard(id)];
    (void)pthread_mutex_lock(&shard->mutex);
    troupe_slot_t *slot = trp_pending_table_shard_find(shard, id);
    if (slot != NULL) {
        slot->attempt.servant.id = 0;
        slot->attempt.is_parked = true;
    }
    (void)pthread_mutex_unlock(&shard->mutex);
    return slot != NULL;
}

uint64_t trp_pending_table_find_asker(troupe_slot_t *slot, uint64_t asker)
{
    trp_pending_table_shard_t *shard = slot->shard;
    (void)pthread_mutex_lock(&shard->mutex);
    bool is_his = slot->state == TRP_SLOT_WAITING && slot->attempt.asker == asker;
    uint64_t id = is_his ? slot->id : 0;
    (void)pthread_mutex_unlock(&shard->mutex);
    return id;
}

void trp_pending_table_visit(trp_pending_table_t *pending, trp_slot_visit_fn fn, void *context)
{
    for (uint32_t i = 0; i < TRP_PENDING_TABLE_SHARDS; i++) {
        trp_pending_table_shard_t *shard = &pending->shards[i];
        (void)pthread_mutex_lock(&shard->mutex);
        for (uint32_t index = 0; shard->waiting > 0 && index < shard->fresh; index++) {
            troupe_slot_t *slot = trp_pending_table_shard_at(shard, index);
            if (slot->state == TRP_SLOT_WAITING) {
                fn(slot, context);
            }
        }
        (void)pthread_mutex_unlock(&shard->mutex);
    }
}

uint32_t trp_pending_table_waiting(trp_pending_table_t *pending)
{
    uint32_t waiting = 0;
    for (uint32_t i = 0; i < TRP_PENDING_TABLE_SHARDS; i++) {
        (void)pthread_mutex_lock(&pending->shards[i].mutex);
        waiting += pending->shards[i].waiting;
        (void)pthread_mutex_unlock(&pending->shards[i].mutex);
    }
    return waiting;
}

typedef struct marks_search {
    trp_slot_is_one_fn is_one;
    const void *context;
    bool is_found;
} marks_search_t;

static void slot_match(troupe_slot_t *slot, void *context)
{
    marks_search_t *search = context;
    search->is_found = search->is_found || search->is_one(slot, search->context);
}

bool trp_pending_table_has(trp_pending_table_t *pending, trp_slot_is_one_fn is_one,
                           const void *context)
{
    marks_search_t search = {is_one, context, false};
    trp_pending_table_visit(pending, slot_match, &search);
    return search.is_found;
}

bool trp_pending_table_is_unused(trp_pending_table_t *pending)
{
    bool is_unused = true;
    for (uint32_t i = 0; i < TRP_PENDING_TABLE_SHARDS && is_unused; i++) {
        trp_pending_table_shard_t *shard = &pending->shards[i];
        (void)pthread_mutex_lock(&shard->mutex);
        for (uint32_t index = 0; index < shard->fresh && is_unused; index++) {
            is_unused = trp_pending_table_shard_at(shard, index)->state == TRP_SLOT_FREE;
        }
        (void)pthread_mutex_unlock(&shard->mutex);
    }
    return is_unused;
}
