/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/session/input.h"

#include <string.h>

#include "base/assert.h"

static uint8_t *block_take(trp_pool_t *pool, size_t capacity, bool may_use_reserve)
{
    if (capacity <= TRP_POOL_BLOCK_MAX) {
        return trp_pool_take(pool, trp_pool_class(capacity), may_use_reserve);
    }
    return trp_depot_take_large(pool->depot, capacity, may_use_reserve);
}

static void block_put(trp_pool_t *pool, uint8_t *block, size_t capacity)
{
    if (block == nullptr) {
        return;
    }

    if (capacity <= TRP_POOL_BLOCK_MAX) {
        trp_pool_put(pool, trp_pool_class(capacity), block);
        return;
    }

    trp_depot_put_large(pool->depot, block, capacity);
}

/* Powers of two keep the amortized cost at two copies per byte. */
static size_t capacity_for(size_t size)
{
    size_t capacity = (size_t)1 << TRP_POOL_BLOCK_MIN_BITS;
    while (capacity < size) {
        capacity *= 2;
    }
    return capacity;
}

static bool input_reserve(trp_input_t *input, trp_pool_t *pool, size_t space, bool may_use_reserve)
{
    if (input->capacity - input->size >= space) {
        return true;
    }

    size_t capacity = capacity_for(input->size + space);
    uint8_t *block = block_take(pool, capacity, may_use_reserve);
    if (block == nullptr) {
        return false;
    }

    if (input->size > 0) {
        memcpy(block, input->data, input->size);
    }
    block_put(pool, input->data, input->capacity);
    input->data = block;
    input->capacity = capacity;
    return true;
}

bool trp_input_reserve(trp_input_t *input, trp_pool_t *pool, size_t space)
{
    return input_reserve(input, pool, space, false);
}

bool trp_input_append(trp_input_t *input, trp_pool_t *pool, trp_view_t bytes, bool may_use_reserve)
{
    if (!input_reserve(input, pool, bytes.size, may_use_reserve)) {
        return false;
    }

    if (bytes.size > 0) {
        memcpy(input->data + input->size, bytes.data, bytes.size);
    }

    input->size += bytes.size;
    return true;
}

void trp_input_consume(trp_input_t *input, trp_pool_t *pool, size_t size)
{
    TRP_ASSERT(size <= input->size);
    input->size -= size;
    if (input->size == 0) {
        trp_input_clear(input, pool);
    } else if (size > 0) {
        memmove(input->data, input->data + size, input->size);
    }
}

void trp_input_clear(trp_input_t *input, trp_pool_t *pool)
{
    block_put(pool, input->data, input->capacity);
    *input = (trp_input_t){};
}
