/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Allocates output blocks from the dispatcher's pool, and accounts for them.
 *
 * The node's depot holds the total. It is updated in steps, so that most sends touch no shared memory. A shared
 * body is counted once for all its clients (trp_body_enter_output).
 *
 * Thread rule: the pool's dispatcher. */

#ifndef TROUPE_GATEWAY_OUTPUT_OUTPUT_MEMORY_H
#define TROUPE_GATEWAY_OUTPUT_OUTPUT_MEMORY_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>

#include "actor/api/memory.h"

#define TRP_OUTPUT_STEP_SIZE ((ptrdiff_t)256 * 1024)

typedef struct trp_output_memory {
    trp_pool_t *pool;
    ptrdiff_t unreported; /* The net change in bytes since the last report to the depot. */
    size_t size_max;      /* Bytes that all dispatchers may have together. */
    bool is_over_limit;   /* An allocation exceeded `size_max`; see memory_pressure.c. */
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

/* Call after the depot's total has grown. */
static inline void trp_output_memory_check(trp_output_memory_t *memory)
{
    memory->is_over_limit = trp_output_memory_is_over(memory);
}

static inline void trp_output_memory_report(trp_output_memory_t *memory)
{
    /* Wraps to the right sum when it is negative. */
    trp_depot_count_output(memory->pool->depot, (size_t)memory->unreported);
    memory->unreported = 0;
}

/* As trp_pool_take for user messages. */
static inline void *trp_output_memory_take(trp_output_memory_t *memory, uint32_t block)
{
    void *taken = trp_pool_take(memory->pool, block, false);
    if (taken != NULL) {
        memory->unreported += (ptrdiff_t)trp_pool_block_size(block);
        if (TRP_UNLIKELY(memory->unreported >= TRP_OUTPUT_STEP_SIZE)) {
            trp_output_memory_report(memory);
            trp_output_memory_check(memory);
        }
    }
    return taken;
}

static inline void trp_output_memory_put(trp_output_memory_t *memory, uint32_t block, void *taken)
{
    memory->unreported -= (ptrdiff_t)trp_pool_block_size(block);
    if (TRP_UNLIKELY(memory->unreported <= -TRP_OUTPUT_STEP_SIZE)) {
        trp_output_memory_report(memory);
    }
    trp_pool_put(memory->pool, block, taken);
}

#endif
