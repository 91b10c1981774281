/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node of the presence benchmarks, in this process or in a worker.
 *
 * Thread rule: the main thread. */

#ifndef TROUPE_BENCH_PRESENCE_NODE_H
#define TROUPE_BENCH_PRESENCE_NODE_H

#include "harness/node.h"
#include "harness/worker.h"

#define BENCH_PRESENCE_KIND "presence-node"
#define BENCH_PRESENCE_TOPIC "flags"
#define BENCH_PRESENCE_ADDRESS_SIZE 128

/* An order is two numbers, and its answer is one. */
typedef enum bench_presence_op {
    BENCH_PRESENCE_START = 1, /* Private to bench_presence_start. */
    /* Subscribes to `b` topics "online.N", from N = `a` on. Answers with the time at which it began. */
    BENCH_PRESENCE_COME,
    BENCH_PRESENCE_FOLLOW, /* Starts `a` followers, and waits until they have caught up. */
    /* Waits until all followers have the entry `a`. Answers with the time at which the last one got it. */
    BENCH_PRESENCE_AWAIT,
    BENCH_PRESENCE_UID,
} bench_presence_op_t;

/* Starts a server. With an empty `seed`, it founds the cluster. `url` may be empty. */
bool bench_presence_start(const char *seed, const char *url, bench_worker_t *ret_worker,
                          char ret_address[BENCH_PRESENCE_ADDRESS_SIZE]);
uint64_t bench_presence_ask(const bench_worker_t *worker, bench_presence_op_t op, uint64_t a, uint64_t b);
/* The same for the node of this process. */
uint64_t bench_presence_obey(bench_node_t *node, bench_presence_op_t op, uint64_t a, uint64_t b);

int bench_presence_worker(int fd);

#endif
