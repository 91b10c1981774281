/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/array.h"

#include <stdckdint.h>
#include <string.h>

#include "base/memory.h"

uint32_t trp_array_grow(void *items_p, size_t item_size, size_t capacity, size_t len, size_t first)
{
    uint64_t wanted = capacity > 0 ? capacity : first;
    while (wanted < len && wanted <= UINT32_MAX) {
        wanted *= 2;
    }

    size_t size = 0;
    if (wanted > UINT32_MAX || ckd_mul(&size, wanted, item_size)) {
        return (uint32_t)capacity;
    }

    /* The owner's pointer has another type than void *, so it is copied and not cast. */
    void *items = nullptr;
    memcpy(&items, items_p, sizeof(items));
    items = trp_realloc(items, size);
    if (items == nullptr) {
        return (uint32_t)capacity;
    }

    memcpy(items_p, &items, sizeof(items));
    return (uint32_t)wanted;
}
