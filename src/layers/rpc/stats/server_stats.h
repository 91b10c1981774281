/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Servants' counters, by method. Each dispatcher writes only its own row.
 *
 * Thread rule: writing on the dispatcher, reading on any thread. */

#ifndef TROUPE_RPC_STATS_SERVER_STATS_H
#define TROUPE_RPC_STATS_SERVER_STATS_H

#include <stdatomic.h>
#include <stdint.h>

#include <troupe/call.h>

#include "actor/api/runtime.h"
#include "base/histogram.h"
#include "base/log.h"

constexpr uint32_t TRP_SERVER_STATS_SAMPLE = 8; /* One call in this many is timed. */

typedef struct trp_method_figures {
    _Atomic uint64_t calls;
    _Atomic uint64_t errors;
    _Atomic uint64_t bytes_in;
    _Atomic uint64_t bytes_out;
    _Atomic uint64_t cancelled; /* Calls cancelled while queued. */
    _Atomic uint64_t expired;   /* Calls that expired while queued. */
    trp_histogram_t times;
} trp_method_figures_t;

/* The counters of one call of troupe_serve. */
typedef struct trp_server_stats {
    _Atomic bool is_dumped; /* Its messages are logged. */
    trp_log_limit_t slow_limit;
    trp_log_limit_t failed_limit;
    /* By method; NULL until used. */
    trp_method_figures_t *_Atomic rows[TRP_DISPATCHERS_MAX];
} trp_server_stats_t;

/* The dispatcher's own row. NULL without memory; the call is then served but not counted. */
trp_method_figures_t *trp_server_stats_row(trp_server_stats_t *counts, uint32_t dispatcher, uint32_t method_len);
void trp_server_stats_free(trp_server_stats_t *counts);

void trp_server_stats_add(trp_method_figures_t *sum, trp_method_figures_t *row);

/* The callbacks of troupe_service_stats and troupe_proxy_stats get the first member of this struct. */
typedef struct trp_method_report {
    union {
        troupe_method_stats_t served;
        troupe_proxy_stats_t called;
    };
    const trp_histogram_t *times;
} trp_method_report_t;

#endif
