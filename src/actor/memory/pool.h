/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Pools of message memory: per-thread magazines in front of a depot that the node's threads share.
 *
 *      thread A            depot (mutex)            thread B
 *     [loaded ]  <---->  full:  [m][m][m]  <---->  [loaded ]
 *     [spare  ]          empty: [m][m]             [spare  ]
 *
 * Blocks that flow one way (A sends, B frees) come back as whole magazines, one lock per magazine, so
 * that a one-way flow allocates nothing in steady state (Bonwick, Adams: "Magazines and Vmem", 2001).
 * What a thread has drawn and frees itself goes to a shelf of its own, up to a bound: through the depot two
 * threads whose mailboxes fill and empty would swap their blocks all the time, and miss the cache for each.
 * The depot also keeps the node's ceiling: what is out of it counts as in use. User messages are
 * refused at the ceiling until use is down to 80 % of it; system messages have 1/16 more.
 *
 * Thread rule: a pool belongs to its thread; the depot may be used by any. */

#ifndef TROUPE_ACTOR_MEMORY_POOL_H
#define TROUPE_ACTOR_MEMORY_POOL_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "actor/api/memory.h"
#include "base/attr.h"

#define TRP_MAGAZINE_LEN_MAX 128u

/* Whole cache lines: each message changes it, and neighbours may belong to other threads. */
struct trp_magazine {
    _Alignas(TRP_CACHE_LINE) struct trp_magazine *next;
    uint32_t len;
    uint32_t capacity;
    void *items[TRP_MAGAZINE_LEN_MAX];
};

typedef struct trp_depot_class {
    trp_magazine_t *full;
    trp_magazine_t *empty;
    void *loose; /* Single blocks given back by threads without a pool; linked through word 0. */
    char *cut;   /* The rest of the newest slab, which becomes a magazine at a time. */
    size_t cut_len;
} trp_depot_class_t;

/* One trip to the system. */
typedef struct trp_region {
    struct trp_region *next;
    char *bytes;
    size_t left; /* Bytes at its front that are no slab yet. */
} trp_region_t;

#define TRP_TRAYS 16u
#define TRP_TRAY_CLASSES 3u
#define TRP_TRAY_LEN 64u

/* Free small blocks for the threads without a pool whose ids fall on this tray, so that they seldom take the depot's
 * mutex. Like the depot's own, these blocks are not charged. */
typedef struct trp_tray {
    pthread_mutex_t mutex;
    uint32_t lens[TRP_TRAY_CLASSES];
    void *blocks[TRP_TRAY_CLASSES][TRP_TRAY_LEN];
} trp_tray_t;

struct trp_depot {
    pthread_mutex_t mutex;
    trp_depot_class_t classes[TRP_POOL_CLASSES];
    trp_region_t *regions; /* The newest first. */
    size_t ceiling;
    size_t slab_bytes;         /* Of all slabs; under the mutex. */
    _Atomic size_t used;       /* Out of the depot, plus bodies charged. */
    _Atomic bool is_shedding;  /* The ceiling was reached and use is not down to 80 % yet. */
    _Atomic uint64_t episodes; /* Times that shedding began. */
    _Atomic size_t output;     /* Of `used`, what waits for clients of gateways; they bound it. */
    trp_tray_t trays[TRP_TRAYS];
};

/* ---- depot ----------------------------------------------------------------------------------- */

troupe_err_t trp_depot_init(trp_depot_t *depot, size_t ceiling);
/* Frees every slab; all pools must have been closed. */
void trp_depot_fini(trp_depot_t *depot);

/* All that was taken from the system for blocks, but for the rest of one region; it stays taken. */
size_t trp_depot_kept(trp_depot_t *depot);

/* One block for a thread without a pool. NULL at the ceiling or without memory. */
void *trp_depot_take(trp_depot_t *depot, uint32_t class_index, bool is_system);
void trp_depot_put(trp_depot_t *depot, uint32_t class_index, void *block);

typedef struct trp_block {
    void *memory;
    uint32_t class_index;
} trp_block_t;

/* The same for many under one lock. Taking may use the system's reserve, and returns how many it got. */
uint32_t trp_depot_take_many(trp_depot_t *depot, uint32_t class_index, void **ret_blocks,
                             uint32_t len);
void trp_depot_put_many(trp_depot_t *depot, const trp_block_t *blocks, size_t len);

/* ---- pools ----------------------------------------------------------------------------------- */

/* That block; NULL when there is none. */
static inline const void *trp_pool_peek(const trp_pool_t *pool, uint32_t class_index)
{
    return trp_pool_has(pool, class_index) ? pool->loaded[class_index].top[-1] : NULL;
}

#endif
