/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Copying a few bytes, for which a call of memcpy costs more than the copy.
 *
 * Loaded by words, which overlap where the size asks for it, and stored by pairs of words. A load that spans two
 * stores has to wait until they are in the cache: a sender has mostly just stored its message field by field, and a
 * receiver may load it in any way. And many processors do one store a cycle, but two loads.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_BASE_COPY_H
#define TROUPE_BASE_COPY_H

#include <stdint.h>
#include <string.h>

#include "base/attr.h"

constexpr uint32_t TRP_COPY_SHORT_MAX = 32;

typedef uint64_t trp_word_pair_t __attribute__((vector_size(16)));

/* Two words by one store. */
static TRP_ALWAYS_INLINE void trp_store_pair(void *target, uint64_t first, uint64_t second)
{
    const trp_word_pair_t pair = {first, second};
    memcpy(target, &pair, sizeof(pair));
}

static TRP_ALWAYS_INLINE void trp_copy_pair(uint8_t *to, const uint8_t *from)
{
    uint64_t first, second;
    memcpy(&first, from, sizeof(first));
    memcpy(&second, from + sizeof(first), sizeof(second));
    trp_store_pair(to, first, second);
}

/* At most TRP_COPY_SHORT_MAX bytes; makes no call. `source` may be NULL when there are none. */
static TRP_ALWAYS_INLINE void trp_copy_short(void *target, const void *source, size_t size)
{
    uint8_t *to = target;
    const uint8_t *from = source;
    if (TRP_LIKELY(size >= 16)) {
        trp_copy_pair(to, from);
        trp_copy_pair(to + size - 16, from + size - 16);
    } else if (size >= 8) {
        memcpy(to, from, 8);
        memcpy(to + size - 8, from + size - 8, 8);
    } else if (size >= 4) {
        memcpy(to, from, 4);
        memcpy(to + size - 4, from + size - 4, 4);
    } else if (size > 0) {
        to[0] = from[0];
        to[size / 2] = from[size / 2];
        to[size - 1] = from[size - 1];
    }
}

/* Any number of bytes, where they are mostly few. */
static TRP_ALWAYS_INLINE void trp_copy(void *target, const void *source, size_t size)
{
    if (TRP_LIKELY(size <= TRP_COPY_SHORT_MAX)) {
        trp_copy_short(target, source, size);
    } else {
        memcpy(target, source, size); /* NOLINT(clang-analyzer-core.NonNullParamChecker): NULL has the size 0. */
    }
}

#endif
