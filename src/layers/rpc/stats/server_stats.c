/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/stats/server_stats.h"

#include "base/counter.h"
#include "base/memory.h"

trp_method_figures_t *trp_server_stats_row(trp_server_stats_t *counts, uint32_t dispatcher, uint32_t method_len)
{
    trp_method_figures_t *row = atomic_load_explicit(&counts->rows[dispatcher], memory_order_relaxed);
    if (TRP_UNLIKELY(row == nullptr)) {
        row = trp_calloc(method_len, sizeof(*row));
        /* Release: pairs with the acquire in served_sum. */
        atomic_store_explicit(&counts->rows[dispatcher], row, memory_order_release);
    }
    return row;
}

void trp_server_stats_free(trp_server_stats_t *counts)
{
    if (counts == nullptr) {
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
    trp_histogram_merge(&sum->times, &row->times);
}
