/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The counters. */

#include "protocol/stats.h"

#include <string.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/counter.h"
#include "base/memory.h"
#include "base/number.h"

/* A whole number of cache lines. */
static size_t protocol_stats_size(uint32_t row_len)
{
    size_t size = row_len * sizeof(trp_protocol_stats_row_t);
    return (size + TRP_CACHE_LINE - 1) / TRP_CACHE_LINE * TRP_CACHE_LINE;
}

troupe_err_t trp_protocol_stats_init(trp_protocol_stats_t *counts, uint32_t row_len)
{
    size_t size = protocol_stats_size(row_len);
    memset(counts, 0, sizeof(*counts));
    counts->row_len = row_len;

    for (size_t i = 0; i < TRP_PROTOCOL_SHARDS; i++) {
        counts->shards[i] = trp_calloc_aligned(size);
        if (counts->shards[i] == nullptr) {
            trp_protocol_stats_fini(counts);
            return TROUPE_ENOMEM;
        }
    }
    return TROUPE_OK;
}

void trp_protocol_stats_fini(trp_protocol_stats_t *counts)
{
    for (size_t i = 0; i < TRP_PROTOCOL_SHARDS; i++) {
        trp_free(counts->shards[i]);
        counts->shards[i] = nullptr;
    }
}

void trp_protocol_stats_time(trp_protocol_stats_row_t *row, uint64_t ns)
{
    uint64_t max = atomic_load_explicit(&row->ns_max, memory_order_relaxed);
    atomic_fetch_add_explicit(&row->timed, 1, memory_order_relaxed);
    atomic_fetch_add_explicit(&row->ns_total, ns, memory_order_relaxed);
    while (ns > max &&
           !atomic_compare_exchange_weak_explicit(&row->ns_max, &max, ns, memory_order_relaxed, memory_order_relaxed)) {
        /* A failed exchange has reloaded `max`. */
    }
}

static void protocol_stats_add(const trp_protocol_stats_row_t *row, troupe_handler_info_t *info)
{
    uint64_t max = trp_counter_get(&row->ns_max);
    for (size_t i = 0; i < TROUPE_OUTCOME_LEN; i++) {
        info->counts[i] += trp_counter_get(&row->counts[i]);
    }
    info->timed += trp_counter_get(&row->timed);
    info->ns_total += trp_counter_get(&row->ns_total);
    info->ns_max = trp_max(info->ns_max, max);
}

void trp_protocol_stats_sum(const trp_protocol_stats_t *counts, uint32_t row, troupe_handler_info_t *ret_info,
                            uint64_t *ret_lost)
{
    TRP_ASSERT(row < counts->row_len);

    memset(ret_info, 0, sizeof(*ret_info));
    *ret_lost = 0;
    for (size_t i = 0; i < TRP_PROTOCOL_SHARDS; i++) {
        protocol_stats_add(&counts->shards[i][row], ret_info);
        *ret_lost += trp_counter_get(&counts->shards[i][row].answers_lost);
    }
}

uint64_t trp_protocol_stats_not_frames(const trp_protocol_stats_t *counts)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < TRP_PROTOCOL_SHARDS; i++) {
        sum += trp_counter_get(&counts->shards[i][counts->row_len - 1].not_frames);
    }
    return sum;
}
