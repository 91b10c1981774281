/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who calls whom: a node here with a servant of its own, and a server in another process. */

#ifndef TROUPE_BENCH_RPC_STAGE_H
#define TROUPE_BENCH_RPC_STAGE_H

#include <stdint.h>

#include <troupe/call.h>

#include "harness/node.h"
#include "harness/worker.h"

typedef struct bench_rpc_stage {
    bench_node_t node;
    bench_worker_t server;
    uint64_t port;            /* Of its endpoint. */
    uint32_t timeout_ms;      /* Of calls; 0: as the contract has it. */
    troupe_proxy_t *process;  /* To a servant here. */
    troupe_proxy_t *remote;   /* To the server's, found through the cluster. */
    troupe_proxy_t *endpoint; /* To the same, over a plain TCP connection. */
} bench_rpc_stage_t;

/* False (nothing left behind) when they don't find each other. */
bool bench_rpc_stage_open(uint64_t dispatchers, uint32_t timeout_ms, bench_rpc_stage_t *ret_stage);
/* Starts another server in place of one that has died. */
bool bench_rpc_stage_serve_again(bench_rpc_stage_t *stage);
/* Fine on a zeroed stage. */
void bench_rpc_stage_close(bench_rpc_stage_t *stage);

/* By a way of the options: BENCH_WAY_NODE ... */
troupe_proxy_t *bench_rpc_stage_proxy(const bench_rpc_stage_t *stage, unsigned way);

#endif
