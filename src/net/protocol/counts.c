/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The counters. */

#include "net/protocol/counts.h"

#include <string.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/memory.h"

/* A whole number of cache lines. */
static size_t counts_size(uint32_t row_len)
{
    size_t size = row_len * sizeof(trp_counts_row_t);
    return (size + TRP_CACHE_LINE - 1) / TRP_CACHE_LINE * TRP_CACHE_LINE;
}

troupe_err_t trp_counts_init(trp_counts_t *counts, uint32_t row_len)
{
    size_t size = counts_size(row_len);
    memset(counts, 0, sizeof(*counts));
    counts->row_len = row_len;
    for (size_t i = 0; i < TRP_PROTOCOL_SHARDS; i++) {
        counts->shards[i] = trp_alloc_aligned(TRP_CACHE_LINE, size);
        if (counts->shards[i] == NULL) {
            trp_counts_fini(counts);
            return TROUPE_ENOMEM;
        }
        memset((void *)counts->shards[i], 0, size);
    }
    return TROUPE_OK;
}

void trp_counts_fini(trp_counts_t *counts)
{
    for (size_t i = 0; i < TRP_PROTOCOL_SHARDS; i++) {
        trp_free(counts->shards[i]);
        counts->shards[i] = NULL;
    }
}

void trp_counts_time(trp_counts_row_t *row, uint64_t ns)
{
    uint64_t max = atomic_load_explicit(&row->ns_max, memory_order_relaxed);
    atomic_fetch_add_explicit(&row->timed, 1, memory_order_relaxed);
    atomic_fetch_add_explicit(&row->ns_total, ns, memory_order_relaxed);
    while (ns > max && !atomic_compare_exchange_weak_explicit(
                           &row->ns_max, &max, ns, memory_order_relaxed, memory_order_relaxed)) {
        /* `max` is what another has written meanwhile. */
    }
}

static uint64_t counts_load(const _Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_relaxed);
}

static void counts_add(const trp_counts_row_t *row, troupe_handler_info_t *info)
{
    uint64_t max = counts_load(&row->ns_max);
    for (size_t i = 0; i < TROUPE_OUTCOME_LEN; i++) {
        info->counts[i] += counts_load(&row->counts[i]);
    }
    info->timed += counts_load(&row->timed);
    info->ns_total += counts_load(&row->ns_total);
    info->ns_max = max > info->ns_max ? max : info->ns_max;
}

void trp_counts_sum(const trp_counts_t *counts, uint32_t row, troupe_handler_info_t *ret_info,
                    uint64_t *ret_lost)
{
    TRP_ASSERT(row < counts->row_len);
    memset(ret_info, 0, sizeof(*ret_info));
    *ret_lost = 0;
    for (size_t i = 0; i < TRP_PROTOCOL_SHARDS; i++) {
        counts_add(&counts->shards[i][row], ret_info);
        *ret_lost += counts_load(&counts->shards[i][row].answers_lost);
    }
}

uint64_t trp_counts_not_frames(const trp_counts_t *counts)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < TRP_PROTOCOL_SHARDS; i++) {
        sum += counts_load(&counts->shards[i][counts->row_len - 1].not_frames);
    }
    return sum;
}
