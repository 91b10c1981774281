/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counts the outcomes of each handler's frames. Each dispatcher has its own set of counters, while enough sets
 * exist, so that no two write to one cache line. A reader adds the sets up.
 *
 *     shard 0: row 0 | row 1 | ... | nobody's      shard 1: ...
 *
 * Counters are relaxed: they order nothing, and nothing is decided by them. Thread rule: any. */

#ifndef TROUPE_PROTOCOL_STATS_H
#define TROUPE_PROTOCOL_STATS_H

#include <stdatomic.h>

#include <troupe/protocol.h>

#include "protocol/limits.h"

typedef struct trp_protocol_stats_row {
    _Atomic uint64_t counts[TROUPE_OUTCOME_LEN];
    _Atomic uint64_t timed;
    _Atomic uint64_t ns_total;
    _Atomic uint64_t ns_max;
    _Atomic uint64_t answers_lost;
    _Atomic uint64_t not_frames; /* Only in the row for frames without a handler. */
} trp_protocol_stats_row_t;

/* Zeroed memory is none. */
typedef struct trp_handler_stats {
    trp_protocol_stats_row_t *shards[TRP_PROTOCOL_SHARDS];
    uint32_t row_len;
} trp_protocol_stats_t;

/* ENOMEM. */
troupe_err_t trp_protocol_stats_init(trp_protocol_stats_t *counts, uint32_t row_len);
void trp_protocol_stats_fini(trp_protocol_stats_t *counts);

/* The row of the dispatcher with that index. */
static inline trp_protocol_stats_row_t *trp_protocol_stats_at(const trp_protocol_stats_t *counts, uint32_t dispatcher,
                                                              uint32_t row)
{
    return &counts->shards[dispatcher % TRP_PROTOCOL_SHARDS][row];
}

static inline void trp_protocol_stats_add(trp_protocol_stats_row_t *row, troupe_outcome_t outcome)
{
    atomic_fetch_add_explicit(&row->counts[outcome], 1, memory_order_relaxed);
}

void trp_protocol_stats_time(trp_protocol_stats_row_t *row, uint64_t ns);

/* Adds up one row of all shards; the lost answers go to ret_lost. */
void trp_protocol_stats_sum(const trp_protocol_stats_t *counts, uint32_t row, troupe_handler_info_t *ret_info,
                            uint64_t *ret_lost);
/* Counts the messages that were not frames. */
uint64_t trp_protocol_stats_not_frames(const trp_protocol_stats_t *counts);

#endif
