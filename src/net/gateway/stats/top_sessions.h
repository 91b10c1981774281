/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Top sessions: a node's sessions, the busiest first, for the tools. Each dispatcher looks through its own.
 * Thread rule: any thread but a dispatcher's. */

#ifndef TROUPE_GATEWAY_STATS_TOP_SESSIONS_H
#define TROUPE_GATEWAY_STATS_TOP_SESSIONS_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/session.h>
#include <troupe/traffic.h>

#include "net/gateway/gateway.h"

#define TRP_TOP_SESSIONS_LEN_MAX 10000u

typedef struct trp_top_sessions_row {
    char client[TROUPE_CLIENT_ADDRESS_SIZE];
    char source[TROUPE_CLIENT_ADDRESS_SIZE]; /* The listener's or connector's address. */
    troupe_ref_t who;                        /* None: its actor has ended, and its output leaves. */
    uint64_t id; /* The actor's id, even after its end; 0: no actor yet. */
    uint64_t age_ns;
    troupe_traffic_t traffic;
    troupe_datagram_drops_t dropped;
} trp_top_sessions_row_t;

typedef struct trp_top_sessions {
    trp_top_sessions_row_t *rows; /* By frames in and out, the most first. */
    size_t len;
    uint64_t total; /* Sessions that there are. */
} trp_top_sessions_t;

/* At most `len_max` of those whose source has that address; NULL: of all. ETIMEOUT: a dispatcher does not
 * answer; ENOMEM; ESTOPPED. */
troupe_err_t trp_top_sessions_take(trp_gateway_t *gateway, const char *source, size_t len_max,
                                   uint64_t deadline_ns, trp_top_sessions_t *ret_top);
void trp_top_sessions_fini(trp_top_sessions_t *top);

/* Puts the rows into the order in which trp_top_sessions_find looks for them. */
void trp_top_sessions_index(trp_top_sessions_t *top);
/* The row of the same session in an earlier list, which has its index; NULL: it is not there. */
const trp_top_sessions_row_t *trp_top_sessions_find(const trp_top_sessions_t *earlier,
                                                    const trp_top_sessions_row_t *row);

#endif
