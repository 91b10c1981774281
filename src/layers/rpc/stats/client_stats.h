/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counters of a node's outgoing calls, by service and method. Each thread writes only its own stripe.
 *
 *     stats of a service -> stripes: owning thread -> counters by method
 *                           the last one: shared by all threads that found none
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_STATS_CLIENT_STATS_H
#define TROUPE_RPC_STATS_CLIENT_STATS_H

#include <pthread.h>
#include <stdint.h>

#include <troupe/call.h>

#include "base/log.h"

constexpr uint32_t TRP_CLIENT_STATS_TABLE_MAX = 4096; /* Service versions; further ones are not counted. */

typedef struct trp_client_stats trp_client_stats_t;

/* One call's figures, added to the counters when it ends. */
typedef struct trp_service_stats {
    uint64_t bytes_out;
    uint64_t bytes_in;
    uint32_t retries;
    bool is_open;   /* The call has not been counted yet. */
    bool is_traced; /* Its trp_inflight_t has `span` and `trace`. */
    uint32_t dump;  /* The call's number in the log; 0: not logged. */
} trp_service_stats_t;

typedef struct trp_client_stats_table {
    pthread_mutex_t mutex;
    trp_client_stats_t *first;        /* Entries live as long as the node. */
    trp_client_stats_t *buckets[256]; /* By contract. */
    uint32_t len;
} trp_client_stats_table_t;

void trp_client_stats_table_init(trp_client_stats_table_t *client_stats_table);
void trp_client_stats_table_fini(trp_client_stats_table_t *client_stats_table);
void trp_client_stats_table_visit(trp_client_stats_table_t *client_stats_table, troupe_proxy_stats_fn fn, void *user);

/* Finds or creates the counters for this version of the service. NULL without memory, or if the table is full. */
trp_client_stats_t *trp_client_stats_open(trp_client_stats_table_t *client_stats_table,
                                          const troupe_service_t *service);

/* Whether the service's calls are logged, and the number for the next logged call. */
bool trp_client_stats_is_dumped(trp_client_stats_t *client_stats);
uint32_t trp_client_stats_dump_number(trp_client_stats_t *client_stats);
/* Bounds the warnings of slow calls. */
trp_log_limit_t *trp_client_stats_slow_limit(trp_client_stats_t *client_stats);
/* Turns logging on or off for a service, or for all if NULL. False: no such service was called. */
bool trp_client_stats_table_dump(trp_client_stats_table_t *client_stats_table, const char *service, bool is_on);

/* Counts a finished call of the method at that index. `begun_ns` is 0 for a one-way call. */
void trp_client_stats_count(trp_client_stats_t *client_stats, uint32_t method, const trp_service_stats_t *tally,
                            uint64_t begun_ns, troupe_err_t error);

#endif
