/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Lists a node's busiest sessions, for the tools. Each dispatcher scans its own. Thread rule: any thread but a
 * dispatcher's. */

#ifndef TROUPE_GATEWAY_STATS_TOP_SESSIONS_H
#define TROUPE_GATEWAY_STATS_TOP_SESSIONS_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/gateway.h>

#include "gateway/gateway.h"

constexpr uint32_t TRP_TOP_SESSIONS_LEN_MAX = 10000;

typedef struct trp_top_sessions_row {
    char client[TROUPE_CLIENT_ADDRESS_SIZE];
    char source[TROUPE_CLIENT_ADDRESS_SIZE]; /* The listener's or connector's address. */
    troupe_ref_t who;                        /* None if the session has no actor. */
    uint64_t id;                             /* The actor's id, even after its end; 0: no actor yet. */
    char user[64];
    char name[64];
    uint64_t age_ns;
    troupe_traffic_t traffic;
    troupe_datagram_drops_t dropped;
} trp_top_sessions_row_t;

typedef struct trp_top_sessions {
    trp_top_sessions_row_t *rows; /* Sorted by frames in and out, descending. */
    size_t len;
    uint64_t total; /* All matching sessions. */
} trp_top_sessions_t;

/* Lists up to `len_max` sessions of the origin with address `source`, or of all if NULL. ETIMEOUT: a dispatcher does
 * not answer; ENOMEM; ESTOPPED. */
troupe_err_t trp_top_sessions_take(trp_gateway_t *gateway, const char *source, size_t len_max, uint64_t deadline_ns,
                                   trp_top_sessions_t *ret_top);
void trp_top_sessions_fini(trp_top_sessions_t *top);

/* Sorts the rows by id, for trp_top_sessions_find. */
void trp_top_sessions_index(trp_top_sessions_t *top);
/* Finds the same session in an earlier, indexed list. NULL if it is absent. */
const trp_top_sessions_row_t *trp_top_sessions_find(const trp_top_sessions_t *earlier,
                                                    const trp_top_sessions_row_t *row);

#endif
