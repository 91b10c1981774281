/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A worker process with one node. Its one actor subscribes to a topic, publishes to it, and counts
 * what arrives and who becomes unreachable.
 *
 * Thread rule: the main thread. */

#ifndef TROUPE_BENCH_CLUSTER_WORKER_H
#define TROUPE_BENCH_CLUSTER_WORKER_H

#include <stdint.h>

#include <troupe/node.h>

#define BENCH_CLUSTER_KIND "cluster"
#define BENCH_CLUSTER_NODES_MAX 303
#define BENCH_CLUSTER_PATIENCE_MS 160000 /* The longest time that a node waits for anything. */
#define BENCH_CLUSTER_MESSAGES 20        /* That each node publishes, */
#define BENCH_CLUSTER_PERIOD_MS 500      /* one in each period. */

/* The tags of orders. Each is answered with the same tag and a bench_cluster_status_t. */
enum {
    BENCH_CLUSTER_START = 1,
    BENCH_CLUSTER_READY,   /* Wait until all nodes are up and have subscribed. */
    BENCH_CLUSTER_PUBLISH, /* Publish, and wait for the messages of all nodes. */
    BENCH_CLUSTER_DETECT,  /* Wait until a member is unreachable. */
    BENCH_CLUSTER_STOP,    /* Leave the cluster. */
};

typedef struct bench_cluster_order {
    uint64_t index;
    uint64_t nodes;
    uint64_t dispatchers;
    uint64_t guests;                       /* So many of the last nodes. */
    uint64_t keys;                         /* So many are allowed. */
    char seed[TROUPE_MEMBER_ADDRESS_SIZE]; /* Empty: found a cluster. */
    char secret_key[TROUPE_KEY_SIZE];      /* Empty: no keys. */
    char public_keys[BENCH_CLUSTER_NODES_MAX][TROUPE_KEY_SIZE];
} bench_cluster_order_t;

typedef struct bench_cluster_status {
    uint64_t received; /* From other nodes, each in its order. */
    uint64_t log_lines;
    uint64_t downed;
    uint64_t unreachable;
    uint64_t unreachable_ns; /* When that last happened. */
    char address[TROUPE_MEMBER_ADDRESS_SIZE];
} bench_cluster_status_t;

int bench_cluster_worker(int fd);

#endif
