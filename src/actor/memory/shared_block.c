/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Makes, reuses and bounds the blocks in shared memory. */

#include "actor/memory/shared_block.h"

#include "base/shared_memory.h"

void trp_depot_count_readers(trp_depot_t *depot, int more)
{
    atomic_fetch_add_explicit(&depot->heap.shared.readers, (uint32_t)more, memory_order_relaxed);
}

void trp_shared_block_put(trp_depot_t *depot, trp_large_t *large)
{
    if (!trp_shared_memory_is_lent(large->fd)) {
        trp_depot_put_large(depot, large + 1, large->charge);
        return;
    }
    pthread_mutex_lock(&depot->mutex);
    trp_list_push_back(&depot->heap.shared.lent, &large->link);
    pthread_mutex_unlock(&depot->mutex);
}

void trp_shared_block_reclaim(trp_depot_t *depot)
{
    trp_list_t lent;
    trp_list_init(&lent);
    pthread_mutex_lock(&depot->mutex);
    trp_list_append(&lent, &depot->heap.shared.lent);
    pthread_mutex_unlock(&depot->mutex);
    for (trp_node_link_t *link = NULL; (link = trp_list_pop_front(&lent)) != NULL;) {
        trp_shared_block_put(depot, TRP_CONTAINER_OF(link, trp_large_t, link));
    }
}

/* Counts a new block, and frees idle ones to stay within the bounds. Returns false if that is not enough. */
static bool shared_block_reserve(trp_depot_t *depot, size_t size)
{
    trp_shared_blocks_t *blocks = &depot->heap.shared;
    for (;;) {
        pthread_mutex_lock(&depot->mutex);
        const bool fits =
            atomic_load_explicit(&blocks->len, memory_order_relaxed) < TRP_SHARED_BLOCKS_MAX &&
            atomic_load_explicit(&blocks->size, memory_order_relaxed) + size <=
                depot->ceiling / TRP_SHARED_BLOCKS_CEILING_SHARE;
        trp_large_t *oldest = fits ? NULL : trp_heap_evict_shared(&depot->heap);
        if (fits) {
            atomic_fetch_add_explicit(&blocks->len, 1, memory_order_relaxed);
            atomic_fetch_add_explicit(&blocks->size, size, memory_order_relaxed);
        }
        pthread_mutex_unlock(&depot->mutex);
        if (oldest == NULL) {
            return fits;
        }
        trp_heap_free_large(&depot->heap, oldest);
    }
}

static trp_large_t *shared_block_create(trp_depot_t *depot, size_t size)
{
    if (!shared_block_reserve(depot, size)) {
        return NULL;
    }
    int fd = -1;
    trp_large_t *large = trp_shared_memory_create(size, &fd);
    if (large == NULL) {
        atomic_fetch_sub_explicit(&depot->heap.shared.len, 1, memory_order_relaxed);
        atomic_fetch_sub_explicit(&depot->heap.shared.size, size, memory_order_relaxed);
        return NULL;
    }
    *large = (trp_large_t){.size = size, .is_shared = true, .fd = fd};
    return large;
}

void *trp_shared_block_take(trp_depot_t *depot, size_t size)
{
    const size_t whole = sizeof(trp_large_t) + size;
    if (atomic_load_explicit(&depot->heap.shared.readers, memory_order_relaxed) == 0) {
        return NULL;
    }
    trp_shared_block_reclaim(depot);
    if (whole > depot->ceiling / TRP_SHARED_BLOCKS_CEILING_SHARE) {
        return NULL;
    }
    pthread_mutex_lock(&depot->mutex);
    trp_large_t *large = trp_heap_take_large(&depot->heap, whole, true);
    pthread_mutex_unlock(&depot->mutex);
    if (!trp_depot_charge(depot, size, false)) {
        if (large != NULL) {
            trp_heap_free_large(&depot->heap, large);
        }
        return NULL;
    }
    if (large == NULL && (large = shared_block_create(depot, whole)) == NULL) {
        trp_depot_discharge(depot, size);
        return NULL;
    }
    large->charge = size;
    return large + 1;
}
