/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Slabs, their pages, and the cache of large blocks. */

#include "actor/memory/heap.h"

#include <string.h>

#include "base/memory.h"
#include "base/number.h"
#include "base/shared_memory.h"

constexpr uint32_t HEAP_PAGES = 64; /* In a slab. */
constexpr size_t HEAP_PAGE_SIZE = TRP_SLAB_SIZE / HEAP_PAGES;
constexpr uint32_t HEAP_EXTENT_SLABS = 8; /* A huge page. */
constexpr uint32_t HEAP_SEARCH_LEN = 32;  /* Cached blocks that are tried for a fit. */
constexpr uint32_t HEAP_SLACK_SHARE = 8;  /* A cached block may be 1/8 too large. */

typedef struct heap_slab {
    trp_list_link_t link; /* In `partial` or `empty`, unless the slab is full. */
    trp_list_link_t idle_link;
    struct heap_extent *extent;
    char *bytes;
    size_t used;
    uint64_t resident; /* A bit for each page, as in the next. */
    uint64_t idle;
    uint64_t free[HEAP_PAGES];
} heap_slab_t;

typedef struct heap_extent {
    trp_list_link_t link;
    char *bytes;
    uint32_t len;
    heap_slab_t slabs[];
} heap_extent_t;

/* The lowest `len` bits, at least one and at most all. */
static uint64_t heap_bits(size_t len)
{
    if (len >= 64) {
        return UINT64_MAX;
    }
    return ((UINT64_C(1) << len) - 1) | 1;
}

static size_t heap_size_of(uint64_t pages)
{
    return (size_t)__builtin_popcountll(pages) * HEAP_PAGE_SIZE;
}

/* To subtract, let `more` wrap around. */
static void heap_count_idle(trp_heap_t *heap, size_t more)
{
    const size_t idle = trp_heap_idle(heap) + more;
    atomic_store_explicit(&heap->idle, idle, memory_order_relaxed);
    heap->idle_low = trp_min(heap->idle_low, idle);
}

static void heap_set_idle(trp_heap_t *heap, heap_slab_t *slab, uint64_t idle)
{
    heap_count_idle(heap, heap_size_of(idle) - heap_size_of(slab->idle));
    slab->idle = idle;
    trp_list_unlink(&slab->idle_link);
    if (idle != 0) {
        trp_list_push_front(&heap->idle_slabs, &slab->idle_link);
    }
}

/* ---- extents --------------------------------------------------------------------------------- */

static void heap_free_extent(trp_heap_t *heap, heap_extent_t *extent)
{
    for (uint32_t i = 0; i < extent->len; i++) {
        (void)trp_map_remove(&heap->slabs, (uintptr_t)extent->slabs[i].bytes, nullptr);
        trp_list_unlink(&extent->slabs[i].link);
    }

    trp_list_remove(&extent->link);
    trp_free_large(extent->bytes, extent->len * TRP_SLAB_SIZE);
    trp_free(extent);
}

/* The first slabs are allocated singly, which keeps small nodes small. Later ones use huge pages, because scattered
 * messages would each cost a TLB miss. */
static bool heap_grow(trp_heap_t *heap)
{
    const uint32_t len = heap->slabs.len < HEAP_EXTENT_SLABS / 2 ? 1 : HEAP_EXTENT_SLABS;
    const size_t size = len * TRP_SLAB_SIZE;
    heap_extent_t *extent = trp_calloc(1, sizeof(*extent) + len * sizeof(heap_slab_t));
    if (extent == nullptr) {
        return false;
    }

    trp_list_push_front(&heap->extents, &extent->link);
    if (len == 1) {
        extent->bytes = trp_alloc_aligned(size, size);
    } else {
        extent->bytes = trp_alloc_large(size);
    }

    for (; extent->bytes != nullptr && extent->len < len; extent->len++) {
        heap_slab_t *slab = &extent->slabs[extent->len];
        slab->extent = extent;
        slab->bytes = extent->bytes + extent->len * TRP_SLAB_SIZE;
        memset(slab->free, 0xff, sizeof(slab->free));
        if (trp_map_put(&heap->slabs, (uintptr_t)slab->bytes, (uintptr_t)slab) != TROUPE_OK) {
            break;
        }
        trp_list_push_back(&heap->empty, &slab->link);
    }

    if (extent->len < len) {
        heap_free_extent(heap, extent);
        return false;
    }
    return true;
}

void trp_heap_init(trp_heap_t *heap)
{
    *heap = (trp_heap_t){.cache_size = 0};
    trp_list_init(&heap->extents);
    trp_list_init(&heap->empty);
    trp_list_init(&heap->idle_slabs);
    trp_list_init(&heap->cache);
    trp_list_init(&heap->shared.cache);
    trp_list_init(&heap->shared.lent);

    for (uint32_t i = 0; i < TRP_POOL_CLASSES; i++) {
        trp_list_init(&heap->partial[i]);
    }
}

void trp_heap_fini(trp_heap_t *heap)
{
    if (!trp_list_is_linked(&heap->extents.head)) {
        return; /* It is only zeroed. */
    }

    TRP_LIST_FOREACH_SAFE (link, &heap->extents) {
        heap_free_extent(heap, TRP_CONTAINER_OF(link, heap_extent_t, link));
    }

    for (trp_large_t *large = trp_heap_evict_large(heap); large != nullptr; large = trp_heap_evict_large(heap)) {
        trp_heap_free_large(heap, large);
    }

    TRP_LIST_FOREACH_SAFE (link, &heap->shared.lent) {
        trp_heap_free_large(heap, TRP_CONTAINER_OF(link, trp_large_t, link));
    }

    trp_map_fini(&heap->slabs);
}

/* ---- blocks ---------------------------------------------------------------------------------- */

/* A block of several pages changes only the word of its first page. */
uint32_t trp_heap_take(trp_heap_t *heap, uint32_t class_index, void **ret_blocks, uint32_t len)
{
    trp_list_t *partial = &heap->partial[class_index];
    if (trp_list_is_empty(partial)) {
        if (trp_list_is_empty(&heap->empty) && !heap_grow(heap)) {
            return 0;
        }
        trp_list_push_front(partial, trp_list_pop_front(&heap->empty));
    }

    heap_slab_t *slab = TRP_CONTAINER_OF(partial->head.next, heap_slab_t, link);
    const size_t size = trp_pool_block_size(class_index);
    const size_t stride = trp_max(size / HEAP_PAGE_SIZE, 1);
    const uint64_t lines = heap_bits(size >> TRP_POOL_BLOCK_MIN_BITS);
    const uint32_t taken = (uint32_t)trp_min(len, (TRP_SLAB_SIZE - slab->used) / size);

    uint64_t pages = 0;
    for (size_t page = 0, left = taken; left > 0; page += stride) {
        uint64_t word = slab->free[page];
        if (word != 0) {
            /* NOLINTNEXTLINE(clang-analyzer-core.BitwiseShift): the slab has `taken` free blocks, so it has `page`. */
            pages |= heap_bits(stride) << page;
        }

        while (word != 0 && left > 0) {
            const size_t line = (size_t)__builtin_ctzll(word);
            word &= ~(lines << line);
            left--;
            ret_blocks[left] = slab->bytes + page * HEAP_PAGE_SIZE + (line << TRP_POOL_BLOCK_MIN_BITS);
        }
        slab->free[page] = word;
    }

    heap->pages_size += heap_size_of(pages & ~slab->resident);
    slab->resident |= pages;
    heap_set_idle(heap, slab, slab->idle & ~pages);
    slab->used += taken * size;

    if (slab->used == TRP_SLAB_SIZE) {
        trp_list_remove(&slab->link);
    }
    return taken;
}

void trp_heap_put(trp_heap_t *heap, uint32_t class_index, void *const *blocks, uint32_t len)
{
    const size_t size = trp_pool_block_size(class_index);
    const uint64_t lines = heap_bits(size >> TRP_POOL_BLOCK_MIN_BITS);
    const uint64_t pages = heap_bits(size / HEAP_PAGE_SIZE);
    for (uint32_t i = 0; i < len;) {
        const uintptr_t base = (uintptr_t)blocks[i] & ~(TRP_SLAB_SIZE - 1);
        const uint64_t *found = trp_map_find(&heap->slabs, base);
        TRP_ASSERT(found != nullptr);

        /* NOLINTNEXTLINE(performance-no-int-to-ptr) */
        heap_slab_t *slab = (heap_slab_t *)(uintptr_t)*found;
        uint64_t idle = slab->idle;
        for (; i < len && (uintptr_t)blocks[i] - base < TRP_SLAB_SIZE; i++) {
            const size_t at = (uintptr_t)blocks[i] - base;
            uint64_t *word = &slab->free[at / HEAP_PAGE_SIZE];
            const uint64_t own = lines << (at % HEAP_PAGE_SIZE >> TRP_POOL_BLOCK_MIN_BITS);
            TRP_ASSERT((*word & own) == 0);

            *word |= own;
            if (*word == UINT64_MAX) {
                idle |= pages << at / HEAP_PAGE_SIZE;
            }
            slab->used -= size;
        }

        if (idle != slab->idle) {
            heap_set_idle(heap, slab, idle);
        }

        trp_list_t *list = slab->used > 0 ? &heap->partial[class_index] : &heap->empty;
        trp_list_unlink(&slab->link);
        trp_list_push_front(list, &slab->link);
    }
}

size_t trp_heap_release_pages(trp_heap_t *heap)
{
    trp_list_link_t *oldest = trp_list_last(&heap->idle_slabs);
    if (oldest == nullptr) {
        return 0;
    }

    heap_slab_t *slab = TRP_CONTAINER_OF(oldest, heap_slab_t, idle_link);
    heap_extent_t *extent = slab->extent;
    const size_t size = heap_size_of(slab->idle);
    slab->resident &= ~slab->idle;
    heap->pages_size -= size;
    heap_set_idle(heap, slab, 0);

    uint64_t resident = 0;
    for (uint32_t i = 0; i < extent->len; i++) {
        resident |= extent->slabs[i].resident;
    }

    if (resident == 0) {
        heap_free_extent(heap, extent);
        return size;
    }

    trp_memory_use_small_pages(extent->bytes, extent->len * TRP_SLAB_SIZE);

    /* Whole runs, because the system's pages may be larger. */
    for (size_t first = 0, end = 0; end <= HEAP_PAGES; end++) {
        if (end == HEAP_PAGES || (slab->resident >> end & 1) != 0) {
            trp_memory_release(slab->bytes + first * HEAP_PAGE_SIZE, (end - first) * HEAP_PAGE_SIZE);
            first = end + 1;
        }
    }

    return size;
}

/* ---- large blocks ---------------------------------------------------------------------------- */

static trp_large_t *heap_uncache(trp_heap_t *heap, trp_list_link_t *link)
{
    trp_large_t *large = TRP_CONTAINER_OF(link, trp_large_t, link);
    trp_list_remove(link);
    heap->cache_size -= large->size;
    heap_count_idle(heap, 0 - large->size);
    return large;
}

static bool heap_fits(trp_list_link_t *link, size_t size)
{
    const size_t own = TRP_CONTAINER_OF(link, trp_large_t, link)->size;
    return own >= size && own - size <= size / HEAP_SLACK_SHARE;
}

trp_large_t *trp_heap_take_large(trp_heap_t *heap, size_t size)
{
    uint32_t tries = 0;
    TRP_LIST_FOREACH (link, &heap->cache) {
        if (heap_fits(link, size)) {
            return heap_uncache(heap, link);
        }
        tries++;
        if (tries == HEAP_SEARCH_LEN) {
            break;
        }
    }

    return nullptr;
}

trp_shared_block_t *trp_heap_take_shared(trp_heap_t *heap, size_t size, const trp_readers_t *readers)
{
    TRP_LIST_FOREACH (link, &heap->shared.cache) {
        trp_shared_block_t *block = TRP_CONTAINER_OF(link, trp_shared_block_t, large.link);
        if (heap_fits(link, size) && block->readers.len == readers->len &&
            memcmp(block->readers.uids, readers->uids, readers->len * sizeof(readers->uids[0])) == 0) {
            (void)heap_uncache(heap, link);
            return block;
        }
    }

    return nullptr;
}

void trp_heap_put_large(trp_heap_t *heap, trp_large_t *large)
{
    trp_list_t *cache = large->is_shared ? &heap->shared.cache : &heap->cache;
    trp_list_push_front(cache, &large->link);
    heap->cache_size += large->size;
    heap_count_idle(heap, large->size);
}

trp_large_t *trp_heap_evict_large(trp_heap_t *heap)
{
    trp_list_link_t *oldest = trp_list_last(&heap->cache);
    if (oldest != nullptr) {
        return heap_uncache(heap, oldest);
    }
    return trp_heap_evict_shared(heap);
}

trp_large_t *trp_heap_evict_shared(trp_heap_t *heap)
{
    trp_list_link_t *oldest = trp_list_last(&heap->shared.cache);
    if (oldest == nullptr) {
        return nullptr;
    }
    return heap_uncache(heap, oldest);
}

void trp_heap_free_large(trp_heap_t *heap, trp_large_t *large)
{
    if (!large->is_shared) {
        trp_free_large(large, large->size);
        return;
    }

    trp_shared_block_t *block = TRP_CONTAINER_OF(large, trp_shared_block_t, large);
    atomic_fetch_sub_explicit(&heap->shared.len, 1, memory_order_relaxed);
    atomic_fetch_sub_explicit(&heap->shared.size, large->size, memory_order_relaxed);
    trp_shared_memory_destroy(block->bytes, large->size, block->fd);
    trp_free(block);
}
