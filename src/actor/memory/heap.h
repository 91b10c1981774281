/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The depot's source of memory. It knows which pages are resident and unused, and returns them to the system.
 *
 *     extent   [slab][slab] ...     2 MiB from the allocator; freed when no page is resident
 *     slab     [page][page] ...     64 pages of 4 KiB, with blocks of one class; an empty slab takes any class
 *     page     one word of `free`   a bit for each 64 bytes
 *
 * A page is idle if it is resident and holds no used block. Pages are released singly, so a long-lived block keeps
 * only its own page. Larger blocks come from the allocator, and are idle while they wait in a cache.
 *
 * Thread rule: under the depot's mutex. Any thread may read `idle`. */

#ifndef TROUPE_ACTOR_MEMORY_HEAP_H
#define TROUPE_ACTOR_MEMORY_HEAP_H

#include "actor/api/memory.h"
#include "base/list.h"
#include "base/map.h"

constexpr size_t TRP_SLAB_SIZE = (size_t)256 * 1024;

/* Precedes a large block. */
typedef struct trp_large {
    alignas(TRP_CACHE_LINE) trp_list_link_t link;
    size_t size;    /* Including this header. */
    bool is_shared; /* This is the start of a trp_shared_block_t, and no bytes follow. */
} trp_large_t;

/* Nodes of this host that read shared memory. */
typedef struct trp_readers {
    uint32_t len;
    uint64_t uids[TRP_SHARED_READERS_MAX];
} trp_readers_t;

/* A large block in shared memory (shared_block.h). */
typedef struct trp_shared_block {
    trp_large_t large; /* Its `size` is that of `bytes`. */
    trp_depot_t *depot;
    void *bytes;     /* Only for writing the next body. */
    trp_view_t view; /* Where this node reads the present body. */
    int fd;
    size_t charge;
    trp_readers_t readers; /* They never change, so any holder may read them. */
} trp_shared_block_t;

/* The blocks in shared memory. The atomics only count, and are relaxed. */
typedef struct trp_shared_blocks {
    trp_list_t cache; /* Idle blocks. */
    trp_list_t lent;  /* Their bodies are freed here, but other processes may read them. */
    trp_readers_t readers;
    _Atomic bool has_readers;
    uint32_t misses;    /* New blocks that the bounds had no space for. */
    _Atomic size_t len; /* All blocks, in any state. */
    _Atomic size_t size;
} trp_shared_blocks_t;

/* Each list begins with its most recently used member. */
typedef struct trp_heap {
    trp_map_t slabs; /* By address. */
    trp_list_t extents;
    trp_list_t partial[TRP_POOL_CLASSES]; /* Slabs with used and free blocks. */
    trp_list_t empty;
    trp_list_t idle_slabs; /* Slabs with idle pages. */
    trp_list_t cache;      /* Idle large blocks. */
    trp_shared_blocks_t shared;
    size_t cache_size;   /* The size of both caches. */
    size_t pages_size;   /* The resident bytes of all slabs. */
    _Atomic size_t idle; /* Bytes. Relaxed: it orders nothing. */
    size_t idle_low;     /* The lowest `idle` since the depot has reset this. */
} trp_heap_t;

void trp_heap_init(trp_heap_t *heap);
void trp_heap_fini(trp_heap_t *heap);

static inline size_t trp_heap_idle(const trp_heap_t *heap)
{
    return atomic_load_explicit(&heap->idle, memory_order_relaxed);
}

/* Takes up to `len` blocks of one slab, in falling addresses. Returns their number, or 0 without memory. */
uint32_t trp_heap_take(trp_heap_t *heap, uint32_t class_index, void **ret_blocks, uint32_t len);
void trp_heap_put(trp_heap_t *heap, uint32_t class_index, void *const *blocks, uint32_t len);
/* Releases the idle pages of the least recently used slab. Returns their bytes, or 0 if there are none. */
size_t trp_heap_release_pages(trp_heap_t *heap);

/* Takes a cached block of at least `size` bytes, and not much more. NULL if there is none. */
trp_large_t *trp_heap_take_large(trp_heap_t *heap, size_t size);
/* The same for a shared block that has exactly these readers. */
trp_shared_block_t *trp_heap_take_shared(trp_heap_t *heap, size_t size, const trp_readers_t *readers);
void trp_heap_put_large(trp_heap_t *heap, trp_large_t *large);
/* Takes the oldest cached block, or NULL. Shared blocks cost more to make, so they come last. */
trp_large_t *trp_heap_evict_large(trp_heap_t *heap);
trp_large_t *trp_heap_evict_shared(trp_heap_t *heap);
/* Returns a block that is in no list to the system. It needs no mutex. */
void trp_heap_free_large(trp_heap_t *heap, trp_large_t *large);

#endif
