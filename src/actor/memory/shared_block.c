/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Makes, reuses and bounds the blocks in shared memory. */

#include "actor/memory/shared_block.h"

#include <string.h>

#include "base/assert.h"
#include "base/lock.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/shared_memory.h"

/* A new block costs more than sending its body through a socket. If the bounds cannot hold all sizes and sets of
 * readers that are in use, only one miss in so many replaces idle blocks. */
constexpr uint32_t SHARED_BLOCK_MISSES_PER_EVICTION = 16;

/* ---- readers --------------------------------------------------------------------------------- */

/* Returns the index of the uid, or `len`. */
static size_t shared_block_find_uid(const uint64_t *uids, size_t len, uint64_t uid)
{
    size_t at = 0;
    while (at < len && uids[at] != uid) {
        at++;
    }
    return at;
}

bool trp_depot_add_reader(trp_depot_t *depot, uint64_t uid)
{
    trp_readers_t *readers = &depot->heap.shared.readers;
    TRP_LOCK(&depot->mutex);
    if (readers->len >= TRP_SHARED_READERS_MAX) {
        return false;
    }

    readers->uids[readers->len++] = uid;
    atomic_store_explicit(&depot->heap.shared.has_readers, true, memory_order_relaxed);
    return true;
}

/* The others keep their order, so that equal sets remain equal lists. */
void trp_depot_remove_reader(trp_depot_t *depot, uint64_t uid)
{
    trp_readers_t *readers = &depot->heap.shared.readers;
    TRP_LOCK(&depot->mutex);
    const size_t at = shared_block_find_uid(readers->uids, readers->len, uid);
    TRP_ASSERT(at < readers->len);

    readers->len--;
    memmove(readers->uids + at, readers->uids + at + 1, (readers->len - at) * sizeof(uid));
    atomic_store_explicit(&depot->heap.shared.has_readers, readers->len > 0, memory_order_relaxed);
}

bool trp_depot_may_share(const trp_depot_t *depot, size_t size)
{
    return size >= TRP_SHARED_BODY_SIZE_MIN && size <= depot->ceiling / TRP_SHARED_BLOCKS_CEILING_SHARE &&
           atomic_load_explicit(&depot->heap.shared.has_readers, memory_order_relaxed);
}

bool trp_shared_block_has_reader(const trp_shared_block_t *block, uint64_t uid)
{
    return shared_block_find_uid(block->readers.uids, block->readers.len, uid) < block->readers.len;
}

static void shared_block_find_readers(trp_depot_t *depot, trp_receivers_t receivers, trp_readers_t *ret_readers)
{
    const trp_readers_t *all = &depot->heap.shared.readers;
    ret_readers->len = 0;

    TRP_LOCK(&depot->mutex);
    for (uint32_t i = 0; i < all->len; i++) {
        if (shared_block_find_uid(receivers.uids, receivers.len, all->uids[i]) < receivers.len) {
            ret_readers->uids[ret_readers->len++] = all->uids[i];
        }
    }
}

/* ---- blocks ---------------------------------------------------------------------------------- */

void trp_shared_block_put(trp_shared_block_t *block)
{
    trp_depot_t *depot = block->depot;
    if (!trp_shared_memory_is_lent(block->fd)) {
        trp_depot_put_large(depot, &block->large + 1, block->charge);
        return;
    }

    TRP_LOCK(&depot->mutex);
    trp_list_push_back(&depot->heap.shared.lent, &block->large.link);
}

void trp_depot_reclaim_lent(trp_depot_t *depot)
{
    trp_list_t lent;
    trp_list_init(&lent);
    pthread_mutex_lock(&depot->mutex);
    trp_list_append(&lent, &depot->heap.shared.lent);
    pthread_mutex_unlock(&depot->mutex);

    while (!trp_list_is_empty(&lent)) {
        trp_list_link_t *link = trp_list_pop_front(&lent);
        trp_shared_block_put(TRP_CONTAINER_OF(link, trp_shared_block_t, large.link));
    }
}

static bool shared_block_fits(const trp_depot_t *depot, size_t size)
{
    const trp_shared_blocks_t *blocks = &depot->heap.shared;
    const size_t descriptors = trp_shared_memory_descriptor_limit() / TRP_SHARED_BLOCKS_DESCRIPTOR_SHARE;
    return atomic_load_explicit(&blocks->len, memory_order_relaxed) < trp_min(descriptors, TRP_SHARED_BLOCKS_MAX) &&
           atomic_load_explicit(&blocks->size, memory_order_relaxed) + size <=
               depot->ceiling / TRP_SHARED_BLOCKS_CEILING_SHARE;
}

/* Counts a new block, and may free idle ones to stay within the bounds. Returns false if the block does not fit. */
static bool shared_block_reserve(trp_depot_t *depot, size_t size)
{
    trp_shared_blocks_t *blocks = &depot->heap.shared;
    pthread_mutex_lock(&depot->mutex);
    bool may_evict = false;
    if (!shared_block_fits(depot, size)) {
        may_evict = blocks->misses % SHARED_BLOCK_MISSES_PER_EVICTION == 0;
        blocks->misses++;
    }

    while (may_evict && !shared_block_fits(depot, size) && !trp_list_is_empty(&blocks->cache)) {
        trp_large_t *oldest = trp_heap_evict_shared(&depot->heap);
        pthread_mutex_unlock(&depot->mutex);
        trp_heap_free_large(&depot->heap, oldest);
        pthread_mutex_lock(&depot->mutex);
    }

    const bool fits = shared_block_fits(depot, size);
    if (fits) {
        atomic_fetch_add_explicit(&blocks->len, 1, memory_order_relaxed);
        atomic_fetch_add_explicit(&blocks->size, size, memory_order_relaxed);
    }
    pthread_mutex_unlock(&depot->mutex);
    return fits;
}

static trp_shared_block_t *shared_block_create(trp_depot_t *depot, size_t size, const trp_readers_t *readers)
{
    if (!shared_block_reserve(depot, size)) {
        return nullptr;
    }

    int fd = -1;
    trp_shared_block_t *block = trp_calloc_aligned(sizeof(*block));
    void *bytes = nullptr;
    if (block != nullptr) {
        bytes = trp_shared_memory_create(size, &fd);
    }
    if (bytes == nullptr) {
        trp_free(block);
        atomic_fetch_sub_explicit(&depot->heap.shared.len, 1, memory_order_relaxed);
        atomic_fetch_sub_explicit(&depot->heap.shared.size, size, memory_order_relaxed);
        return nullptr;
    }

    *block = (trp_shared_block_t){
        .large = {.size = size, .is_shared = true}, .depot = depot, .bytes = bytes, .fd = fd, .readers = *readers};
    return block;
}

static trp_shared_block_t *shared_block_take_idle(trp_depot_t *depot, size_t size, const trp_readers_t *readers)
{
    TRP_LOCK(&depot->mutex);
    return trp_heap_take_shared(&depot->heap, size, readers);
}

trp_shared_block_t *trp_shared_block_take(trp_depot_t *depot, size_t size, size_t charge, trp_receivers_t receivers)
{
    trp_readers_t readers = {};
    shared_block_find_readers(depot, receivers, &readers);
    if (readers.len == 0) {
        return nullptr;
    }

    /* Reclaiming costs a system call for each lent block, so it comes second. */
    trp_shared_block_t *block = shared_block_take_idle(depot, size, &readers);
    if (block == nullptr) {
        trp_depot_reclaim_lent(depot);
        block = shared_block_take_idle(depot, size, &readers);
    }

    /* The cache came first, or the charge could have released the block that fits. */
    if (!trp_depot_charge(depot, charge, false)) {
        if (block != nullptr) {
            trp_heap_free_large(&depot->heap, &block->large);
        }
        return nullptr;
    }

    if (block == nullptr) {
        block = shared_block_create(depot, size, &readers);
    }
    if (block == nullptr) {
        trp_depot_discharge(depot, charge);
        return nullptr;
    }

    block->charge = charge;
    return block;
}
