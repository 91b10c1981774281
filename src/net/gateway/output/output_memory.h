/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The memory of what waits for clients: blocks of the dispatcher's pool, and how many there are.
 *
 * The node's depot has the sum of all dispatchers. It is told in steps, so that sending touches nothing that
 * dispatchers share. Bodies that are sent by reference count themselves (trp_body_enter_output), once for all
 * the clients that wait for them.
 *
 * Thread rule: the dispatcher that the pool belongs to. */

#ifndef TROUPE_GATEWAY_OUTPUT_OUTPUT_MEMORY_H
#define TROUPE_GATEWAY_OUTPUT_OUTPUT_MEMORY_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>

#include "actor/api/memory.h"

#define TRP_OUTPUT_STEP_SIZE ((ptrdiff_t)256 * 1024)

typedef struct trp_output_memory {
    trp_pool_t *pool;
    ptrdiff_t untold; /* Bytes taken, less those given back, that the depot does not know of. */
    size_t size_max;  /* Bytes that all dispatchers may have together. */
    bool is_crowded;  /* An allocation exceeded `size_max`; see memory_pressure.c. */
} trp_output_memory_t;

/* The total of all dispatchers, as reported to the depot. */
static inline size_t trp_output_memory_total(const trp_output_memory_t *memory)
{
    return trp_depot_output(memory->pool->depot);
}

static inline bool trp_output_memory_is_over(const trp_output_memory_t *memory)
{
    return trp_output_memory_total(memory) > memory->size_max;
}

/* The depot has just been told of more. */
static inline void trp_output_memory_look(trp_output_memory_t *memory)
{
    memory->is_crowded = trp_output_memory_is_over(memory);
}

/* Tells the depot now. */
static inline void trp_output_memory_tell(trp_output_memory_t *memory)
{
    /* Wraps to the right sum when it is negative. */
    trp_depot_count_output(memory->pool->depot, (size_t)memory->untold);
    memory->untold = 0;
}

/* As trp_pool_take for user messages. */
static inline void *trp_output_memory_take(trp_output_memory_t *memory, uint32_t block)
{
    void *taken = trp_pool_take(memory->pool, block, false);
    if (taken != NULL) {
        memory->untold += (ptrdiff_t)trp_pool_block_size(block);
        if (TRP_UNLIKELY(memory->untold >= TRP_OUTPUT_STEP_SIZE)) {
            trp_output_memory_tell(memory);
            trp_output_memory_look(memory);
        }
    }
    return taken;
}

static inline void trp_output_memory_put(trp_output_memory_t *memory, uint32_t block, void *taken)
{
    memory->untold -= (ptrdiff_t)trp_pool_block_size(block);
    if (TRP_UNLIKELY(memory->untold <= -TRP_OUTPUT_STEP_SIZE)) {
        trp_output_memory_tell(memory);
    }
    trp_pool_put(memory->pool, block, taken);
}

#endif
