/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/stats/server_stats.h"

#include "base/counter.h"
#include "base/memory.h"

#define STEP_BITS 2u

/* ---- times ----------------------------------------------------------------------------------- */

static uint32_t time_step(uint64_t ns)
{
    uint32_t octave = 63u - (uint32_t)__builtin_clzll(ns | (1u << STEP_BITS));
    uint32_t step = octave << STEP_BITS | ((uint32_t)(ns >> (octave - STEP_BITS)) & 3u);
    return step < TRP_SERVER_STATS_TIMES ? step : TRP_SERVER_STATS_TIMES - 1;
}

/* The longest time of a step. */
static uint64_t time_of_step(uint32_t step)
{
    uint32_t octave = step >> STEP_BITS;
    uint64_t width = UINT64_C(1) << (octave > STEP_BITS ? octave - STEP_BITS : 0);
    return ((UINT64_C(1) << octave) + ((step & 3u) + 1) * width) - 1;
}

void trp_server_stats_time(trp_method_figures_t *row, uint64_t ns)
{
    _Atomic uint32_t *at = &row->times[time_step(ns)];
    atomic_store_explicit(at, atomic_load_explicit(at, memory_order_relaxed) + 1,
                          memory_order_relaxed);
}

uint64_t trp_server_stats_quantile(trp_method_figures_t *row, uint32_t permille)
{
    uint64_t len = 0;
    for (uint32_t i = 0; i < TRP_SERVER_STATS_TIMES; i++) {
        len += atomic_load_explicit(&row->times[i], memory_order_relaxed);
    }
    uint64_t wanted = (len * permille + 999) / 1000;
    uint64_t seen = 0;
    for (uint32_t i = 0; i < TRP_SERVER_STATS_TIMES && wanted > 0; i++) {
        seen += atomic_load_explicit(&row->times[i], memory_order_relaxed);
        if (seen >= wanted) {
            return time_of_step(i);
        }
    }
    return 0;
}

/* ---- rows ------------------------------------------------------------------------------------ */

trp_method_figures_t *trp_server_stats_row(trp_server_stats_t *counts, uint32_t dispatcher,
                                           uint32_t method_len)
{
    trp_method_figures_t *row =
        atomic_load_explicit(&counts->rows[dispatcher], memory_order_relaxed);
    if (TRP_UNLIKELY(row == NULL)) {
        row = trp_calloc(method_len, sizeof(*row));
        /* Release: pairs with the acquire of who reads. */
        atomic_store_explicit(&counts->rows[dispatcher], row, memory_order_release);
    }
    return row;
}

void trp_server_stats_free(trp_server_stats_t *counts)
{
    if (counts == NULL) {
        return;
    }
    for (uint32_t i = 0; i < TRP_DISPATCHERS_MAX; i++) {
        trp_free(atomic_load_explicit(&counts->rows[i], memory_order_relaxed));
    }
    trp_free(counts);
}

void trp_server_stats_add(trp_method_figures_t *sum, trp_method_figures_t *row)
{
    trp_counter_add(&sum->calls, trp_counter_get(&row->calls));
    trp_counter_add(&sum->errors, trp_counter_get(&row->errors));
    trp_counter_add(&sum->bytes_in, trp_counter_get(&row->bytes_in));
    trp_counter_add(&sum->bytes_out, trp_counter_get(&row->bytes_out));
    trp_counter_add(&sum->cancelled, trp_counter_get(&row->cancelled));
    trp_counter_add(&sum->expired, trp_counter_get(&row->expired));
    for (uint32_t i = 0; i < TRP_SERVER_STATS_TIMES; i++) {
        uint32_t more = atomic_load_explicit(&row->times[i], memory_order_relaxed);
        atomic_fetch_add_explicit(&sum->times[i], more, memory_order_relaxed);
    }
}
