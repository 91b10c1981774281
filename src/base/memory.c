/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The allocator's door, and the failure switch of the test build. */

#include "base/memory.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/number.h"

constexpr size_t MEMORY_HUGE_PAGE = (size_t)2 << 20;
constexpr size_t MEMORY_KEEP_MAX = (size_t)24 << 20; /* glibc learns nothing from blocks above 32 MiB. */
constexpr size_t MEMORY_LARGE = MEMORY_HUGE_PAGE;    /* From so much on a block takes huge pages. */

#ifdef TRP_TESTING
#include <stdatomic.h>

enum memory_mode { MEMORY_SOUND, MEMORY_FAIL_ONCE, MEMORY_FAIL_AFTER };

/* The switch of one thread. */
typedef struct memory_switch {
    enum memory_mode mode;
    uint64_t left;   /* Allocations that still succeed. */
    uint64_t failed; /* Since the switch was set. */
    uint64_t allocs; /* Ever. */
} memory_switch_t;

static thread_local memory_switch_t memory_switch;
static _Atomic int64_t memory_live;
static _Atomic uint64_t memory_countdown;

uint64_t trp_memory_fail_in(uint64_t count)
{
    return atomic_exchange(&memory_countdown, count);
}

/* Relaxed, so that ThreadSanitizer sees no order that the library lacks. */
static bool memory_counts_down(void)
{
    uint64_t left = atomic_load_explicit(&memory_countdown, memory_order_relaxed);
    while (left > 0 && !atomic_compare_exchange_weak_explicit(&memory_countdown, &left, left - 1, memory_order_relaxed,
                                                              memory_order_relaxed)) {
    }
    return left == 1;
}

static bool memory_must_fail(void)
{
    memory_switch_t *s = &memory_switch;
    s->allocs++;
    if (s->mode == MEMORY_SOUND) {
        return memory_counts_down();
    }

    if (s->left > 0) {
        s->left--;
        return false;
    }

    if (s->mode == MEMORY_FAIL_ONCE) {
        s->mode = MEMORY_SOUND;
    }
    s->failed++;
    return true;
}

static void *memory_count(void *block)
{
    if (block != nullptr) {
        atomic_fetch_add_explicit(&memory_live, 1, memory_order_relaxed);
    }
    return block;
}

static void memory_uncount(const void *block)
{
    if (block != nullptr) {
        atomic_fetch_sub_explicit(&memory_live, 1, memory_order_relaxed);
    }
}

static void memory_set(enum memory_mode mode, uint64_t left)
{
    memory_switch.mode = mode;
    memory_switch.left = left;
    memory_switch.failed = 0;
}

void trp_memory_fail_after(uint64_t len)
{
    memory_set(MEMORY_FAIL_AFTER, len);
}

void trp_memory_fail_once(uint64_t len)
{
    memory_set(MEMORY_FAIL_ONCE, len);
}

uint64_t trp_memory_fail_off(void)
{
    uint64_t failed = memory_switch.failed;
    memory_set(MEMORY_SOUND, 0);
    return failed;
}

int64_t trp_memory_live(void)
{
    return atomic_load_explicit(&memory_live, memory_order_relaxed);
}

uint64_t trp_memory_allocs(void)
{
    return memory_switch.allocs;
}
#else
#define memory_must_fail() (0)
#define memory_count(block) (block)
#define memory_uncount(block) ((void)(block))
#endif

static size_t memory_at_least_one(size_t size)
{
    return size > 0 ? size : 1;
}

void *trp_alloc(size_t size)
{
    if (memory_must_fail()) {
        return nullptr;
    }
    return memory_count(malloc(memory_at_least_one(size)));
}

void *trp_calloc(size_t len, size_t size)
{
    if (memory_must_fail()) {
        return nullptr;
    }
    return memory_count(calloc(memory_at_least_one(len), memory_at_least_one(size)));
}

void *trp_realloc(void *block, size_t size)
{
    if (memory_must_fail()) {
        return nullptr;
    }

    void *moved = realloc(block, memory_at_least_one(size));
    if (block == nullptr) {
        return memory_count(moved);
    }
    return moved; /* The number of blocks is as before. */
}

void *trp_alloc_aligned(size_t align, size_t size)
{
    TRP_ASSERT(align >= sizeof(void *) && (align & (align - 1)) == 0);

    void *block = nullptr;
    if (memory_must_fail() || posix_memalign(&block, align, memory_at_least_one(size)) != 0) {
        return nullptr;
    }
    return memory_count(block);
}

void *trp_calloc_aligned(size_t size)
{
    void *block = trp_alloc_aligned(TRP_CACHE_LINE, size);
    if (block == nullptr) {
        return nullptr;
    }
    return memset(block, 0, size);
}

void *trp_alloc_large(size_t size)
{
    if (size < MEMORY_LARGE) {
        return trp_alloc_aligned(TRP_CACHE_LINE, size);
    }

    char *block = trp_alloc_aligned(MEMORY_HUGE_PAGE, size);
    if (block != nullptr) {
        /* Whole huge pages only; a kernel that has none says so, and nothing is lost. */
        (void)madvise(block, size - size % MEMORY_HUGE_PAGE, MADV_HUGEPAGE);
    }
    return block;
}

char *trp_strndup(const char *text, size_t size)
{
    TRP_ASSERT(text != nullptr);

    size_t len = strnlen(text, size);
    char *copy = trp_alloc(len + 1);
    if (copy == nullptr) {
        return nullptr;
    }

    memcpy(copy, text, len);
    copy[len] = '\0';
    return copy;
}

char *trp_strdup(const char *text)
{
    TRP_ASSERT(text != nullptr);
    return trp_strndup(text, strlen(text));
}

void *trp_memdup(const void *data, size_t size)
{
    void *copy = trp_alloc(size);
    if (copy != nullptr && size > 0) {
        memcpy(copy, data, size);
    }
    return copy;
}

void trp_free(void *block)
{
    memory_uncount(block);
    free(block);
}

/* Applies to the whole pages within the bytes. If the system refuses, as for locked memory, the pages stay. */
static void memory_advise(char *bytes, size_t size, int advice)
{
    const size_t page = (size_t)getpagesize();
    const size_t skip = (0 - (uintptr_t)bytes) % page;
    if (size >= skip + page) {
        (void)madvise(bytes + skip, (size - skip) / page * page, advice);
    }
}

void trp_memory_release(void *bytes, size_t size)
{
    memory_advise(bytes, size, MADV_DONTNEED);
}

void trp_memory_use_small_pages(void *block, size_t size)
{
    if ((uintptr_t)block % MEMORY_HUGE_PAGE == 0) {
        memory_advise(block, size - size % MEMORY_HUGE_PAGE, MADV_NOHUGEPAGE);
    }
}

void trp_free_large(void *block, size_t size)
{
    trp_memory_use_small_pages(block, size);
    trp_memory_release(block, size);
    trp_free(block);
}

void trp_memory_keep(size_t size)
{
    /* Volatile, or the compiler sees that nobody uses the block and takes it out. */
    void *volatile block = malloc(trp_min(size, MEMORY_KEEP_MAX));
    free(block);
}

void trp_free_p(void *block_p)
{
    void *block = nullptr;
    /* Copied as bytes: the caller's variable may be a pointer of any type. */
    memcpy(&block, block_p, sizeof(block));
    trp_free(block);
    memset(block_p, 0, sizeof(block));
}

void *trp_alloc_foreign(size_t size)
{
    return malloc(size);
}
