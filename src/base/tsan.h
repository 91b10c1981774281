/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Marks for ThreadSanitizer. In a program that uses it with an ordinary build of the library, the sanitizer sees our
 * mutexes and our calls of memcpy and free, but not our atomics. So where an atomic alone passes memory to another
 * thread, the giver calls trp_tsan_give before it, and the taker calls trp_tsan_take after it, with one address.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_TSAN_H
#define TROUPE_BASE_TSAN_H

#include <stdatomic.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/attr.h"

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl*,readability-identifier-naming): NULL without the sanitizer. */
TRP_WEAK TRP_COLD void __tsan_acquire(const void *address);
TRP_WEAK TRP_COLD void __tsan_release(const void *address);
TRP_WEAK TRP_COLD void __tsan_ignore_thread_begin(void);
TRP_WEAK TRP_COLD void __tsan_ignore_thread_end(void);
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl*,readability-identifier-naming) */

/* False in an instrumented build, where marks would hide a wrong memory order. */
static inline bool trp_tsan_is_marked(void)
{
#ifdef TRP_TSAN
    return false;
#else
    return TRP_UNLIKELY(__tsan_acquire != nullptr);
#endif
}

static inline void trp_tsan_give(const void *address)
{
    if (trp_tsan_is_marked()) {
        __tsan_release(address);
    }
}

static inline void trp_tsan_take(const void *address)
{
    if (trp_tsan_is_marked()) {
        __tsan_acquire(address);
    }
}

/* The same for memory that passes through libzmq, which is never instrumented. */
#define TRP_TSAN_GIVE(address) (__tsan_release != nullptr ? __tsan_release(address) : (void)0)
#define TRP_TSAN_TAKE(address) (__tsan_acquire != nullptr ? __tsan_acquire(address) : (void)0)

/* Hides this thread's memory accesses from the sanitizer, or shows them again. Calls come in pairs. */
static inline void trp_tsan_hide_in_any_build(bool is_hidden)
{
    if (__tsan_ignore_thread_begin == nullptr) {
        return;
    }

    if (is_hidden) {
        __tsan_ignore_thread_begin();
    } else {
        __tsan_ignore_thread_end();
    }
}

/* The same, except in an instrumented build. */
static inline void trp_tsan_hide(bool is_hidden)
{
    if (trp_tsan_is_marked()) {
        trp_tsan_hide_in_any_build(is_hidden);
    }
}

/* Drops a reference. True for the last one; its holder then sees all that the other holders did. */
static inline bool trp_refs_drop(_Atomic uint32_t *refs)
{
    trp_tsan_give(refs);
    uint32_t before = atomic_fetch_sub_explicit(refs, 1, memory_order_acq_rel);
    if (before > 1) {
        return false;
    }

    TRP_ASSERT(before == 1);
    trp_tsan_take(refs);
    return true;
}

#endif
