/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The traffic of listeners and connectors. Sessions count for themselves, so that the path of a frame
 * writes to nothing that is shared; who wants to know adds them up, on their dispatchers, to what those did
 * that have left. Thread rule: any thread but a dispatcher's. */

#ifndef TROUPE_GATEWAY_STATS_TRAFFIC_H
#define TROUPE_GATEWAY_STATS_TRAFFIC_H

#include <stdbool.h>
#include <stddef.h>

#include <troupe/handler.h>

#include "net/gateway/gateway.h"
#include "net/gateway/session_origin.h"

#define TRP_TRAFFIC_LEN_MAX 1000u

typedef struct trp_traffic_row {
    trp_session_origin_t *source; /* Reference. */
    bool is_connector;
    troupe_traffic_t traffic;
    bool has_protocol;
    uint64_t outcomes[TROUPE_OUTCOME_LEN]; /* Of its protocol. */
} trp_traffic_row_t;

typedef struct trp_traffic_table {
    trp_traffic_row_t *rows;
    size_t len;
    bool is_cut; /* There are more than TRP_TRAFFIC_LEN_MAX. */
} trp_traffic_table_t;

/* Of all sources that there are, listeners first; or of `only` that one. ETIMEOUT: a dispatcher does not
 * answer; ENOMEM; ESTOPPED. */
troupe_err_t trp_traffic_take(trp_gateway_t *gateway, trp_session_origin_t *only,
                              uint64_t deadline_ns, trp_traffic_table_t *ret_table);
void trp_traffic_fini(trp_traffic_table_t *table);

#endif
