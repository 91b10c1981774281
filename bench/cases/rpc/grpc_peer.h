/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The same calls with gRPC: two processes of troupe-bench-grpc (peers/grpc), a server and a client. */

#ifndef TROUPE_BENCH_GRPC_PEER_H
#define TROUPE_BENCH_GRPC_PEER_H

#include <stdint.h>

#include "harness/sample.h"
#include "harness/worker.h"
#include "peers/peer_wire.h"

typedef struct bench_grpc {
    bench_worker_t server;
    bench_worker_t client;
    uint64_t port;
} bench_grpc_t;

/* Whether the program was built; complains once when not, and says why. */
bool bench_grpc_is_there(void);

/* Starts both. On failure nothing is left behind. */
bool bench_grpc_open(bench_grpc_t *ret_grpc);
/* Fine on a zeroed one. */
void bench_grpc_close(bench_grpc_t *grpc);

typedef struct bench_grpc_caller {
    const bench_grpc_t *grpc;
    bench_peer_order_t order; /* But port and number of calls. */
} bench_grpc_caller_t;

/* A run of bench_measure; the context is a bench_grpc_caller_t. */
bool bench_grpc_run(void *caller, uint64_t calls, bench_sample_t *ret_sample);

#endif
