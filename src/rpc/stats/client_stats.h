/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the proxies of a node have called: counters by service and method. Each thread counts in a place of its own, which no
 * other one writes.
 *
 *     usage of a service -> places: thread that has it -> counters by method
 *                           the last one: shared by all threads that found none
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_STATS_CLIENT_STATS_H
#define TROUPE_RPC_STATS_CLIENT_STATS_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

#include <troupe/services.h>

#define TRP_CLIENT_STATS_TABLE_MAX                                                                 \
    4096u /* Services, in all versions; what is beyond is called all the same. */

typedef struct trp_client_stats trp_client_stats_t;

/* What is counted of a call when it ends. */
typedef struct trp_service_stats {
    uint64_t bytes_out;
    uint64_t bytes_in;
    uint32_t retries; /* How often it was sent once more. */
    bool is_open;     /* It wasn't counted yet. */
    uint32_t dump;    /* Its number in the log; 0: it isn't there. */
} trp_service_stats_t;

typedef struct trp_client_stats_table {
    pthread_mutex_t mutex;
    trp_client_stats_t *first; /* They stay until the node ends. */
    uint32_t len;
} trp_client_stats_table_t;

void trp_client_stats_table_init(trp_client_stats_table_t *client_stats_table);
void trp_client_stats_table_fini(trp_client_stats_table_t *client_stats_table);
void trp_client_stats_table_visit(trp_client_stats_table_t *client_stats_table,
                                  troupe_proxy_stats_fn fn, void *user);

/* That of a service in its version. NULL without memory, or when there are too many. */
trp_client_stats_t *trp_client_stats_open(trp_client_stats_table_t *client_stats_table,
                                          const troupe_service_t *service);

/* Whether its calls are written to the log, and the number of one that is. */
bool trp_client_stats_is_dumped(trp_client_stats_t *client_stats);
uint32_t trp_client_stats_dump_number(trp_client_stats_t *client_stats);
/* From now on, or no longer. NULL: all services. False: none of that name was called. */
bool trp_client_stats_table_dump(trp_client_stats_table_t *client_stats_table, const char *service,
                                 bool is_on);

/* A call of its method with that index has ended. `begun_ns` is 0 for one that nobody has waited for. */
void trp_client_stats_count(trp_client_stats_t *client_stats, uint32_t method,
                            const trp_service_stats_t *tally, uint64_t begun_ns,
                            troupe_err_t error);

#endif
