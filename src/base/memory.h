/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The only door to the allocator. Every caller checks for NULL and returns TROUPE_ENOMEM; in the test
 * build each allocation can be made to fail, so that tests walk through every such path.
 *
 * Thread rule: any thread; the failure switch of the test build belongs to the calling thread. */

#ifndef TROUPE_BASE_MEMORY_H
#define TROUPE_BASE_MEMORY_H

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"

/* `size` bytes, not zeroed; NULL when there are none. A size of 0 gives a block of one byte. */
void *trp_alloc(size_t size) TRP_MALLOC;

/* `len` elements of `size` bytes, zeroed; NULL also when the product overflows. */
void *trp_calloc(size_t len, size_t size) TRP_MALLOC;

/* As realloc: on NULL the old block is untouched and still the caller's. */
[[nodiscard]] void *trp_realloc(void *block, size_t size);

/* `size` bytes, not zeroed, aligned to `align`, a power of two and a multiple of sizeof(void *). */
void *trp_alloc_aligned(size_t align, size_t size) TRP_MALLOC;
/* Zeroed, and aligned to a cache line. */
void *trp_calloc_aligned(size_t size) TRP_MALLOC;

/* As trp_alloc, at a cache line, for blocks of which most bytes will be written: from 2 MiB on the kernel
 * is asked for huge pages (madvise(2), MADV_HUGEPAGE), as faulting a small page in costs more than
 * copying into it. */
void *trp_alloc_large(size_t size) TRP_MALLOC;

/* The first `size` bytes of `text` (or up to its zero) as a new zero-terminated string. */
char *trp_strndup(const char *text, size_t size) TRP_MALLOC;

/* A zero-terminated string anew. */
char *trp_strdup(const char *text) TRP_MALLOC;

/* A new block with the same `size` bytes. */
void *trp_memdup(const void *data, size_t size) TRP_MALLOC;

/* Frees any of the above; NULL does nothing. */
void trp_free(void *block);

/* As trp_free, but also returns the block's pages to the system. glibc would keep up to 64 MiB for each thread. */
void trp_free_large(void *block, size_t size);

/* Returns the whole pages within a part of a block to the system. The bytes stay usable, but lose their values. */
void trp_memory_release(void *bytes, size_t size);

/* Withdraws trp_alloc_large's request for huge pages, which would make released pages resident again. */
void trp_memory_use_small_pages(void *block, size_t size);

/* Makes the C library keep about twice `size` bytes that are freed instead of giving them back to the
 * kernel, from which they would have to be faulted in anew. glibc returns what is free at an arena's end
 * from 128 KiB on, and raises that bound when a larger block is freed (mallopt(3), M_TRIM_THRESHOLD): so
 * such a block is taken and freed, nothing else. */
void trp_memory_keep(size_t size);

/* For TRP_CLEANUP on a `char *` or any pointer that trp_free frees: frees *block_p and nulls it. */
void trp_free_p(void *block_p);

/* Memory that another library owns, and frees with free(3). */
void *trp_alloc_foreign(size_t size);

#ifdef TRP_TESTING
/* The next `len` allocations of this thread succeed, all after them fail, until _fail_off. */
void trp_memory_fail_after(uint64_t len);

/* The next `len` allocations of this thread succeed, the one after them fails, the rest succeed. */
void trp_memory_fail_once(uint64_t len);

/* No more failures. Returns how many this thread has seen since the switch was set. */
uint64_t trp_memory_fail_off(void);

/* The process's allocation number `count` from now fails, on whichever thread; 0: none. Returns what was left of the last
 * count, so 0 if that allocation has failed. */
uint64_t trp_memory_fail_in(uint64_t count);

/* Blocks that the whole process has allocated and not yet freed. */
int64_t trp_memory_live(void);

/* Allocations that this thread has made so far. */
uint64_t trp_memory_allocs(void);
#endif

#endif
