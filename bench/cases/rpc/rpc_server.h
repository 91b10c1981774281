/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The worker process whose servant is called: a node of a cluster, and an endpoint for clients without one. */

#ifndef TROUPE_BENCH_RPC_SERVER_H
#define TROUPE_BENCH_RPC_SERVER_H

#include <stdint.h>

#include <troupe/node.h>

#include "harness/node.h"

#define BENCH_RPC_KIND "rpc-server"
#define BENCH_RPC_UP_TIMEOUT_MS 20000u

enum { BENCH_RPC_OPEN = 1 };

typedef struct bench_rpc_open {
    uint64_t dispatchers;
    uint64_t port;                       /* Of its endpoint; 0: any. */
    char seed[TROUPE_NODE_ADDRESS_SIZE]; /* A node of the cluster. */
} bench_rpc_open_t;

typedef struct bench_rpc_opened {
    uint64_t port; /* Of the endpoint. */
} bench_rpc_opened_t;

/* Opens a node that stays when servers die; `seed` is NULL for the first. */
bool bench_rpc_open_node(uint64_t dispatchers, const char *seed, bench_node_t *ret_node);

/* The worker's main. */
int bench_rpc_worker(int fd);

#endif
