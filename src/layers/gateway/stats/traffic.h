/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Traffic totals of listeners and connectors. Each session has its own counters, so a frame writes to nothing
 * shared. A query adds them, on their dispatchers, to the totals of ended sessions. Thread rule: any thread but a
 * dispatcher's. */

#ifndef TROUPE_GATEWAY_STATS_TRAFFIC_H
#define TROUPE_GATEWAY_STATS_TRAFFIC_H

#include <stddef.h>

#include <troupe/protocol.h>

#include "gateway/gateway.h"
#include "gateway/session_origin.h"

constexpr uint32_t TRP_TRAFFIC_LEN_MAX = 1000;

typedef struct trp_traffic_row {
    trp_session_origin_t *source; /* Reference. */
    bool is_connector;
    troupe_traffic_t traffic;
    bool has_protocol;
    uint64_t outcomes[TROUPE_OUTCOME_LEN]; /* Valid if `has_protocol`. */
} trp_traffic_row_t;

typedef struct trp_traffic_table {
    trp_traffic_row_t *rows;
    size_t len;
    bool is_cut; /* There are more than TRP_TRAFFIC_LEN_MAX. */
} trp_traffic_table_t;

/* Collects all sources, listeners first, or just `only`. ETIMEOUT: a dispatcher does not answer; ENOMEM; ESTOPPED. */
troupe_err_t trp_traffic_take(trp_gateway_t *gateway, trp_session_origin_t *only, uint64_t deadline_ns,
                              trp_traffic_table_t *ret_table);
void trp_traffic_fini(trp_traffic_table_t *table);

#endif
