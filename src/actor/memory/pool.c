/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/memory/pool.h"

#include "base/assert.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/spin_lock.h"

#define SLAB_SIZE ((size_t)256 * 1024) /* Blocks of one class. */
#define REGION_SIZE (8 * SLAB_SIZE)    /* A huge page. */
#define SYSTEM_RESERVE_SHARE 16u       /* System messages may go 1/16 above the ceiling. */
#define SHED_END_NUM 4u                /* Shedding ends at 4/5 of the ceiling. */
#define SHED_END_DEN 5u
/* A shelf of the smallest class holds about as much as a core's cache, and each larger class half as many bytes.
 * Shelves are smaller under a low ceiling, or together they could keep shedding from ending. */
#define SHELF_SIZE_MAX ((size_t)512 * 1024)
#define SHELF_CEILING_SHARE 2048u

static uint32_t magazine_capacity(uint32_t class_index)
{
    size_t fit = (SLAB_SIZE / 4) / trp_pool_block_size(class_index);
    if (fit > TRP_MAGAZINE_LEN_MAX) {
        return TRP_MAGAZINE_LEN_MAX;
    }
    return fit < 2 ? 2 : (uint32_t)fit;
}

static void magazines_push(trp_magazine_t **first, trp_magazine_t *magazine)
{
    magazine->next = *first;
    *first = magazine;
}

static trp_magazine_t *magazines_pop(trp_magazine_t **first)
{
    trp_magazine_t *magazine = *first;
    if (magazine != NULL) {
        *first = magazine->next;
    }
    return magazine;
}

/* A magazine from the depot is in another core's cache, so fetch all its lines at once. */
static void magazine_prefetch(const trp_magazine_t *magazine)
{
    for (size_t at = 0; at < sizeof(*magazine); at += TRP_CACHE_LINE) {
        trp_prefetch_write((const char *)magazine + at);
    }
}

/* ---- depot ----------------------------------------------------------------------------------- */

troupe_err_t trp_depot_init(trp_depot_t *depot, size_t ceiling)
{
    *depot = (trp_depot_t){.ceiling = ceiling};
    trp_mutex_init_brief(&depot->mutex);
    for (uint32_t i = 0; i < TRP_TRAYS; i++) {
        trp_mutex_init_brief(&depot->trays[i].mutex);
    }
    return TROUPE_OK;
}

static void magazines_free(trp_magazine_t *magazine)
{
    while (magazine != NULL) {
        trp_magazine_t *next = magazine->next;
        trp_free(magazine);
        magazine = next;
    }
}

void trp_depot_fini(trp_depot_t *depot)
{
    for (uint32_t i = 0; i < TRP_POOL_CLASSES; i++) {
        magazines_free(depot->classes[i].full);
        magazines_free(depot->classes[i].empty);
    }
    while (depot->regions != NULL) {
        trp_region_t *region = depot->regions;
        depot->regions = region->next;
        trp_free(region->bytes);
        trp_free(region);
    }
    for (uint32_t i = 0; i < TRP_TRAYS; i++) {
        (void)pthread_mutex_destroy(&depot->trays[i].mutex);
    }
    (void)pthread_mutex_destroy(&depot->mutex);
}

static size_t depot_limit(const trp_depot_t *depot, bool is_system)
{
    return is_system ? depot->ceiling + depot->ceiling / SYSTEM_RESERVE_SHARE : depot->ceiling;
}

/* A charge is relaxed: it bounds memory, and orders nothing. */
bool trp_depot_charge(trp_depot_t *depot, size_t size, bool is_system)
{
    if (!is_system && atomic_load_explicit(&depot->is_shedding, memory_order_relaxed)) {
        return false;
    }
    size_t before = atomic_fetch_add_explicit(&depot->used, size, memory_order_relaxed);
    if (before + size <= depot_limit(depot, is_system)) {
        return true;
    }
    if (!is_system && !atomic_exchange_explicit(&depot->is_shedding, true, memory_order_relaxed)) {
        atomic_fetch_add_explicit(&depot->episodes, 1, memory_order_relaxed);
    }
    /* Discharge last: if only this request was too large, that ends the shedding. No other free may ever come. */
    trp_depot_discharge(depot, size);
    return false;
}

void trp_depot_discharge(trp_depot_t *depot, size_t size)
{
    /* Pairs with itself: a discharge after that of a refused charge must see `is_shedding`, or it stays set. */
    size_t before = atomic_fetch_sub_explicit(&depot->used, size, memory_order_acq_rel);
    TRP_ASSERT(before >= size);
    if (atomic_load_explicit(&depot->is_shedding, memory_order_relaxed) &&
        before - size <= depot->ceiling / SHED_END_DEN * SHED_END_NUM) {
        atomic_store_explicit(&depot->is_shedding, false, memory_order_relaxed);
    }
}

size_t trp_depot_kept(trp_depot_t *depot)
{
    pthread_mutex_lock(&depot->mutex);
    size_t kept = depot->slab_bytes;
    pthread_mutex_unlock(&depot->mutex);
    return kept;
}

static trp_magazine_t *depot_magazine_new(uint32_t class_index)
{
    trp_magazine_t *magazine = trp_alloc_aligned(TRP_CACHE_LINE, sizeof(*magazine));
    if (magazine != NULL) {
        magazine->next = NULL;
        magazine->len = 0;
        magazine->capacity = magazine_capacity(class_index);
    }
    return magazine;
}

/* The first slabs are allocated singly, which keeps small nodes small. Later ones use huge pages, because scattered
 * messages would each cost a TLB miss. */
static bool depot_region_new(trp_depot_t *depot)
{
    const size_t size = depot->slab_bytes < REGION_SIZE / 2 ? SLAB_SIZE : REGION_SIZE;
    trp_region_t *region = trp_alloc(sizeof(*region));
    char *bytes = region != NULL ? trp_alloc_large(size) : NULL;
    if (bytes == NULL) {
        trp_free(region);
        return false;
    }
    *region = (trp_region_t){depot->regions, bytes, size};
    depot->regions = region;
    return true;
}

static bool depot_slab_new(trp_depot_t *depot, uint32_t class_index)
{
    if ((depot->regions == NULL || depot->regions->left == 0) && !depot_region_new(depot)) {
        return false;
    }
    depot->regions->left -= SLAB_SIZE;
    depot->slab_bytes += SLAB_SIZE;
    depot->classes[class_index].cut = depot->regions->bytes + depot->regions->left;
    depot->classes[class_index].cut_len = SLAB_SIZE / trp_pool_block_size(class_index);
    return true;
}

/* Makes a magazine of new blocks. Called with the mutex held; false without memory. */
static bool depot_grow(trp_depot_t *depot, uint32_t class_index)
{
    trp_depot_class_t *class = &depot->classes[class_index];
    size_t block = trp_pool_block_size(class_index);
    if (class->cut_len == 0 && !depot_slab_new(depot, class_index)) {
        return false;
    }
    trp_magazine_t *magazine = depot_magazine_new(class_index);
    if (magazine == NULL) {
        return false;
    }
    size_t len = class->cut_len < magazine->capacity ? class->cut_len : magazine->capacity;
    for (size_t i = len; i-- > 0;) { /* Handed out from the end, so in rising addresses. */
        magazine->items[magazine->len++] = class->cut + i * block;
    }
    class->cut += len * block;
    class->cut_len -= len;
    magazines_push(&class->full, magazine);
    return true;
}

/* Fills a magazine with loose blocks. Otherwise the blocks freed by threads without a pool, such as inbox readers,
 * would never return to the pools. With the mutex held. */
static bool depot_gather(trp_depot_t *depot, uint32_t class_index)
{
    trp_depot_class_t *class = &depot->classes[class_index];
    if (class->loose == NULL) {
        return false;
    }
    trp_magazine_t *magazine = magazines_pop(&class->empty);
    if (magazine == NULL) {
        magazine = depot_magazine_new(class_index);
        if (magazine == NULL) {
            return false;
        }
    }
    while (class->loose != NULL && magazine->len < magazine->capacity) {
        void *block = class->loose;
        class->loose = *(void **)block;
        magazine->items[magazine->len++] = block;
    }
    magazines_push(&class->full, magazine);
    return true;
}

/* Takes a non-empty magazine and charges its blocks. NULL at the ceiling or without memory. */
static trp_magazine_t *depot_take_full(trp_depot_t *depot, uint32_t class_index, bool is_system)
{
    trp_depot_class_t *class = &depot->classes[class_index];
    trp_magazine_t *magazine = NULL;
    pthread_mutex_lock(&depot->mutex);
    if (class->full != NULL || depot_gather(depot, class_index) || depot_grow(depot, class_index)) {
        magazine_prefetch(class->full);
        size_t charge = class->full->len * trp_pool_block_size(class_index);
        if (trp_depot_charge(depot, charge, is_system)) {
            magazine = magazines_pop(&class->full);
        }
    }
    pthread_mutex_unlock(&depot->mutex);
    return magazine;
}

static void depot_put_full(trp_depot_t *depot, uint32_t class_index, trp_magazine_t *magazine)
{
    trp_depot_class_t *class = &depot->classes[class_index];
    size_t charge = magazine->len * trp_pool_block_size(class_index);
    pthread_mutex_lock(&depot->mutex);
    magazines_push(&class->full, magazine);
    pthread_mutex_unlock(&depot->mutex);
    trp_depot_discharge(depot, charge);
}

static trp_magazine_t *depot_take_empty(trp_depot_t *depot, uint32_t class_index)
{
    trp_depot_class_t *class = &depot->classes[class_index];
    pthread_mutex_lock(&depot->mutex);
    trp_magazine_t *magazine = magazines_pop(&class->empty);
    pthread_mutex_unlock(&depot->mutex);
    if (magazine == NULL) {
        return depot_magazine_new(class_index);
    }
    magazine_prefetch(magazine);
    return magazine;
}

static void depot_put_empty(trp_depot_t *depot, uint32_t class_index, trp_magazine_t *magazine)
{
    TRP_ASSERT(magazine->len == 0);
    trp_depot_class_t *class = &depot->classes[class_index];
    pthread_mutex_lock(&depot->mutex);
    magazines_push(&class->empty, magazine);
    pthread_mutex_unlock(&depot->mutex);
}

/* ---- threads without a pool ------------------------------------------------------------------ */

#define TRAY_FEW 4u /* Larger batches bypass the trays. */

/* This and depot_put_block leave the charging to their callers. */
static uint32_t depot_take_blocks(trp_depot_t *depot, uint32_t class_index, void **ret_blocks,
                                  uint32_t len)
{
    trp_depot_class_t *class = &depot->classes[class_index];
    uint32_t taken = 0;
    pthread_mutex_lock(&depot->mutex);
    for (; taken < len && class->loose != NULL; taken++) {
        ret_blocks[taken] = class->loose;
        class->loose = *(void **)class->loose;
    }
    for (; taken < len && (class->full != NULL || depot_grow(depot, class_index)); taken++) {
        ret_blocks[taken] = class->full->items[--class->full->len];
        if (class->full->len == 0) {
            magazines_push(&class->empty, magazines_pop(&class->full));
        }
    }
    pthread_mutex_unlock(&depot->mutex);
    return taken;
}

/* With the mutex held. Prefers a magazine, because gathering loose blocks costs a cache miss for each. */
static void depot_put_block(trp_depot_class_t *class, void *block)
{
    if (class->full == NULL || class->full->len == class->full->capacity) {
        if (class->empty == NULL) {
            *(void **)block = class->loose;
            class->loose = block;
            return;
        }
        magazines_push(&class->full, magazines_pop(&class->empty));
    }
    class->full->items[class->full->len++] = block;
}

static trp_tray_t *tray_lock(trp_depot_t *depot)
{
    trp_tray_t *tray = &depot->trays[trp_hash_u64((uint64_t)pthread_self()) % TRP_TRAYS];
    pthread_mutex_lock(&tray->mutex);
    return tray;
}

static uint32_t tray_take(trp_depot_t *depot, uint32_t class_index, void **ret_blocks, uint32_t len)
{
    trp_tray_t *tray = tray_lock(depot);
    uint32_t *left = &tray->lens[class_index];
    uint32_t taken = 0;
    if (*left < len) {
        *left += depot_take_blocks(depot, class_index, tray->blocks[class_index] + *left,
                                   TRP_TRAY_LEN / 2);
    }
    while (*left > 0 && taken < len) {
        ret_blocks[taken++] = tray->blocks[class_index][--*left];
    }
    pthread_mutex_unlock(&tray->mutex);
    return taken;
}

/* With the tray's mutex held. */
static void tray_put(trp_depot_t *depot, trp_tray_t *tray, trp_block_t block)
{
    uint32_t *len = &tray->lens[block.class_index];
    if (*len == TRP_TRAY_LEN) {
        pthread_mutex_lock(&depot->mutex);
        while (*len > TRP_TRAY_LEN / 2) {
            depot_put_block(&depot->classes[block.class_index],
                            tray->blocks[block.class_index][--*len]);
        }
        pthread_mutex_unlock(&depot->mutex);
    }
    tray->blocks[block.class_index][(*len)++] = block.memory;
}

static uint32_t depot_take(trp_depot_t *depot, uint32_t class_index, bool is_system,
                           void **ret_blocks, uint32_t len)
{
    TRP_ASSERT(class_index < TRP_POOL_CLASSES);
    size_t block = trp_pool_block_size(class_index);
    if (!trp_depot_charge(depot, len * block, is_system)) {
        return 0;
    }
    const uint32_t taken = class_index < TRP_TRAY_CLASSES && len <= TRAY_FEW
                               ? tray_take(depot, class_index, ret_blocks, len)
                               : depot_take_blocks(depot, class_index, ret_blocks, len);
    if (taken < len) {
        trp_depot_discharge(depot, (len - taken) * block);
    }
    return taken;
}

void *trp_depot_take(trp_depot_t *depot, uint32_t class_index, bool is_system)
{
    void *block = NULL;
    (void)depot_take(depot, class_index, is_system, &block, 1);
    return block;
}

uint32_t trp_depot_take_many(trp_depot_t *depot, uint32_t class_index, void **ret_blocks,
                             uint32_t len)
{
    return depot_take(depot, class_index, true, ret_blocks, len);
}

void trp_depot_put(trp_depot_t *depot, uint32_t class_index, void *block)
{
    TRP_ASSERT(class_index < TRP_POOL_CLASSES);
    trp_depot_put_many(depot, &(trp_block_t){block, class_index}, 1);
}

void trp_depot_put_many(trp_depot_t *depot, const trp_block_t *blocks, size_t len)
{
    size_t size = 0;
    size_t at = 0;
    if (len > 0 && len <= TRAY_FEW && blocks[0].class_index < TRP_TRAY_CLASSES) {
        trp_tray_t *tray = tray_lock(depot);
        for (; at < len && blocks[at].class_index < TRP_TRAY_CLASSES; at++) {
            size += trp_pool_block_size(blocks[at].class_index);
            tray_put(depot, tray, blocks[at]);
        }
        pthread_mutex_unlock(&tray->mutex);
    }
    if (at < len) {
        pthread_mutex_lock(&depot->mutex);
        for (; at < len; at++) {
            size += trp_pool_block_size(blocks[at].class_index);
            depot_put_block(&depot->classes[blocks[at].class_index], blocks[at].memory);
        }
        pthread_mutex_unlock(&depot->mutex);
    }
    trp_depot_discharge(depot, size);
}

/* ---- pools ----------------------------------------------------------------------------------- */

static void cursor_load(trp_pool_cursor_t *cursor, trp_magazine_t *magazine)
{
    void **items = magazine->items;
    *cursor =
        (trp_pool_cursor_t){items + magazine->len, items, items + magazine->capacity, magazine};
}

/* The loaded magazine with its `len` updated, or NULL. */
static trp_magazine_t *cursor_magazine(const trp_pool_cursor_t *cursor)
{
    if (cursor->magazine != NULL) {
        cursor->magazine->len = (uint32_t)(cursor->top - cursor->begin);
    }
    return cursor->magazine;
}

static uint32_t shelf_capacity(const trp_depot_t *depot, uint32_t class_index)
{
    size_t share = depot->ceiling / SHELF_CEILING_SHARE;
    size_t size = (share < SHELF_SIZE_MAX ? share : SHELF_SIZE_MAX) >> class_index;
    return (uint32_t)(size / (magazine_capacity(class_index) * trp_pool_block_size(class_index)));
}

/* Blocks in a pool's magazines count as used, because no other thread can take them. */
troupe_err_t trp_pool_open(trp_pool_t *pool, trp_depot_t *depot)
{
    *pool = (trp_pool_t){.depot = depot};
    for (uint32_t i = 0; i < TRP_POOL_CLASSES; i++) {
        pool->shelves[i].space = shelf_capacity(depot, i);
        pool->spare[i] = depot_take_empty(depot, i);
        trp_magazine_t *loaded = pool->spare[i] != NULL ? depot_take_empty(depot, i) : NULL;
        if (loaded == NULL) {
            trp_pool_close(pool);
            return TROUPE_ENOMEM;
        }
        cursor_load(&pool->loaded[i], loaded);
    }
    return TROUPE_OK;
}

/* Returns and discharges a magazine's blocks one by one. */
static void pool_close_magazine(trp_pool_t *pool, uint32_t class_index, trp_magazine_t *magazine)
{
    if (magazine == NULL) {
        return;
    }
    while (magazine->len > 0) {
        trp_depot_put(pool->depot, class_index, magazine->items[--magazine->len]);
    }
    depot_put_empty(pool->depot, class_index, magazine);
}

void trp_pool_close(trp_pool_t *pool)
{
    for (uint32_t i = 0; i < TRP_POOL_CLASSES; i++) {
        pool_close_magazine(pool, i, cursor_magazine(&pool->loaded[i]));
        pool_close_magazine(pool, i, pool->spare[i]);
        trp_shelf_t *shelf = &pool->shelves[i];
        while (shelf->full != NULL || shelf->empty != NULL) {
            pool_close_magazine(pool, i, magazines_pop(&shelf->full));
            pool_close_magazine(pool, i, magazines_pop(&shelf->empty));
        }
        pool->loaded[i] = (trp_pool_cursor_t){0};
        pool->spare[i] = NULL;
    }
}

/* Exchanges an empty magazine for one with blocks. NULL at the ceiling or without memory: the caller keeps `empty`. */
static trp_magazine_t *pool_trade_empty(trp_pool_t *pool, uint32_t class_index,
                                        trp_magazine_t *empty, bool is_system)
{
    trp_shelf_t *shelf = &pool->shelves[class_index];
    if (shelf->full != NULL) {
        magazines_push(&shelf->empty, empty);
        return magazines_pop(&shelf->full);
    }
    trp_magazine_t *full = depot_take_full(pool->depot, class_index, is_system);
    if (full != NULL) {
        depot_put_empty(pool->depot, class_index, empty);
        shelf->drawn += shelf->drawn < shelf->space ? 1 : 0;
    }
    return full;
}

/* Exchanges a full magazine for an empty one. NULL without memory: the caller keeps `full`. */
static trp_magazine_t *pool_trade_full(trp_pool_t *pool, uint32_t class_index, trp_magazine_t *full)
{
    trp_shelf_t *shelf = &pool->shelves[class_index];
    if (shelf->empty != NULL) {
        magazines_push(&shelf->full, full);
        return magazines_pop(&shelf->empty);
    }
    trp_magazine_t *empty = depot_take_empty(pool->depot, class_index);
    if (empty != NULL && shelf->drawn > 0) {
        shelf->drawn--;
        shelf->space--;
        magazines_push(&shelf->full, full);
    } else if (empty != NULL) {
        depot_put_full(pool->depot, class_index, full);
    }
    return empty;
}

TRP_NOINLINE void *trp_pool_take_slow(trp_pool_t *pool, uint32_t class_index, bool is_system)
{
    trp_pool_cursor_t *cursor = &pool->loaded[class_index];
    trp_magazine_t *full = pool->spare[class_index];
    TRP_ASSERT(cursor->top == cursor->begin);
    if (full->len > 0) {
        pool->spare[class_index] = cursor_magazine(cursor);
    } else {
        full = pool_trade_empty(pool, class_index, cursor_magazine(cursor), is_system);
    }
    if (full == NULL) {
        return NULL;
    }
    cursor_load(cursor, full);
    for (uint32_t i = 1; i <= TRP_POOL_PREFETCH && i <= full->len; i++) {
        trp_pool_prefetch(full->items[full->len - i], class_index);
    }
    return trp_pool_pop(pool, class_index);
}

TRP_NOINLINE void trp_pool_put_slow(trp_pool_t *pool, uint32_t class_index, void *block)
{
    trp_pool_cursor_t *cursor = &pool->loaded[class_index];
    trp_magazine_t *empty = pool->spare[class_index];
    TRP_ASSERT(cursor->top == cursor->end);
    if (empty->len == 0) {
        pool->spare[class_index] = cursor_magazine(cursor);
    } else {
        empty = pool_trade_full(pool, class_index, cursor_magazine(cursor));
    }
    if (empty == NULL) {
        trp_depot_put(pool->depot, class_index, block);
        return;
    }
    cursor_load(cursor, empty);
    *cursor->top++ = block;
}

size_t trp_depot_used(const trp_depot_t *depot)
{
    return atomic_load_explicit(&depot->used, memory_order_relaxed);
}

size_t trp_depot_output(const trp_depot_t *depot)
{
    return atomic_load_explicit(&depot->output, memory_order_relaxed);
}

void trp_depot_count_output(trp_depot_t *depot, size_t more)
{
    atomic_fetch_add_explicit(&depot->output, more, memory_order_relaxed);
}
