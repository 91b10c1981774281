/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Growth and search for plain arrays. The owner keeps the pointer, the length and the capacity, and
 * frees the array with trp_free. A NULL pointer with a capacity of 0 is an empty array.
 *
 * Thread rule: an array belongs to one thread, or its owner locks. */

#ifndef TROUPE_BASE_ARRAY_H
#define TROUPE_BASE_ARRAY_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

/* Makes space for `len` elements, and updates `items` and `capacity`. An empty array starts with a
 * capacity of `first`. New elements are not zeroed. Arguments are evaluated more than once.
 * ENOMEM, also if the capacity would not fit 32 bits; the array is then unchanged. */
#define TRP_ARRAY_RESERVE(items, capacity, len, first)                                                                 \
    ((len) <= (capacity) || (len) <= ((capacity) = trp_array_grow(&(items), sizeof(*(items)), capacity, len, first))   \
         ? TROUPE_OK                                                                                                   \
         : TROUPE_ENOMEM)

/* For the macro. Returns the new capacity, or the old one on failure. */
uint32_t trp_array_grow(void *items_p, size_t item_size, size_t capacity, size_t len, size_t first);

/* Binary search in `len` sorted elements. Sets the size_t `at` to the first index at which the expression `is_before`,
 * which uses `at`, is false; or to `len`. */
#define TRP_ARRAY_SEARCH(at, len, is_before)                                                                           \
    do {                                                                                                               \
        size_t low_ = 0;                                                                                               \
        for (size_t high_ = (len); low_ < high_;) {                                                                    \
            (at) = low_ + (high_ - low_) / 2;                                                                          \
            if (is_before) {                                                                                           \
                low_ = (at) + 1;                                                                                       \
            } else {                                                                                                   \
                high_ = (at);                                                                                          \
            }                                                                                                          \
        }                                                                                                              \
        (at) = low_;                                                                                                   \
    } while (0)

/* Linear search, for short arrays that are not sorted. */
static inline bool trp_array_has(const uint64_t *items, size_t len, uint64_t item)
{
    for (size_t i = 0; i < len; i++) {
        if (items[i] == item) {
            return true;
        }
    }
    return false;
}

#endif
