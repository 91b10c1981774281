/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/buffer.h"

#include <string.h>

#include "base/array.h"
#include "base/memory.h"

/* From this size on, a buffer has huge pages, and returns them to the system. */
constexpr size_t BUFFER_LARGE_MIN = (size_t)2 * 1024 * 1024;

uint8_t *trp_rpc_buffer_reserve(trp_rpc_buffer_t *bytes, size_t size)
{
    if (size <= bytes->capacity && bytes->data != nullptr) {
        return bytes->data;
    }
    if (size > UINT32_MAX) {
        return nullptr;
    }

    uint8_t *data;
    if (size < BUFFER_LARGE_MIN) {
        data = trp_alloc(size);
    } else {
        data = trp_alloc_large(size);
    }
    if (data == nullptr) {
        return nullptr;
    }

    trp_free(bytes->data);
    *bytes = (trp_rpc_buffer_t){.data = data, .size = 0, .capacity = (uint32_t)size};
    return data;
}

bool trp_rpc_buffer_set(trp_rpc_buffer_t *bytes, const void *data, size_t size)
{
    if (size > 0) {
        if (trp_rpc_buffer_reserve(bytes, size) == nullptr) {
            return false;
        }
        memcpy(bytes->data, data, size);
    }

    bytes->size = (uint32_t)size;
    return true;
}

bool trp_rpc_buffer_append(trp_rpc_buffer_t *bytes, const void *data, size_t size)
{
    if (size == 0) {
        return true;
    }

    const size_t whole = bytes->size + size;
    if (TRP_ARRAY_RESERVE(bytes->data, bytes->capacity, whole, 2 * whole) != TROUPE_OK) {
        return false;
    }

    memcpy(bytes->data + bytes->size, data, size);
    bytes->size = (uint32_t)whole;
    return true;
}

void trp_rpc_buffer_clear(trp_rpc_buffer_t *bytes, uint32_t keep_max)
{
    bytes->size = 0;
    if (bytes->capacity > keep_max) {
        const size_t large_size = bytes->capacity < BUFFER_LARGE_MIN ? 0 : bytes->capacity;
        trp_free_large(bytes->data, large_size);
        *bytes = (trp_rpc_buffer_t){.data = nullptr, .size = 0, .capacity = 0};
    }
}
