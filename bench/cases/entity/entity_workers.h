/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The worker processes of the entity benchmarks: a node with receivers, and a temporary database.
 *
 * Thread rule: the main thread. */

#ifndef TROUPE_BENCH_ENTITY_WORKERS_H
#define TROUPE_BENCH_ENTITY_WORKERS_H

#include "harness/node.h"
#include "harness/worker.h"

#define BENCH_ENTITY_NODE_KIND "entity-node"
#define BENCH_ENTITY_STORE_KIND "entity-store"
#define BENCH_ENTITY_URL_SIZE 512
#define BENCH_ENTITY_ACTORS_LEN 1000u /* Spawned by one order. */

typedef enum bench_engine { BENCH_ENGINE_NONE, BENCH_ENGINE_SQLITE, BENCH_ENGINE_POSTGRES } bench_engine_t;

/* An empty database below $TMPDIR, or /var/tmp. It is removed when its worker stops, also if this program dies. */
typedef struct bench_database {
    bench_worker_t worker;
    char url[BENCH_ENTITY_URL_SIZE]; /* Empty without an engine. */
} bench_database_t;

const char *bench_engine_name(bench_engine_t engine);
bool bench_database_start(bench_engine_t engine, bench_database_t *ret_database);

/* The tags of a node's orders. Each order and each answer is a uint64_t, unless its line says otherwise. */
enum {
    BENCH_ENTITY_START = 1, /* The order is private to bench_entity_node_start. */
    BENCH_ENTITY_SETTLE,    /* Waits until so many nodes offer the kind, and this one has its shards. */
    BENCH_ENTITY_SPAWN,     /* Answers with the references of BENCH_ENTITY_ACTORS_LEN plain receivers. */
    BENCH_ENTITY_ALLOCS,    /* Answers with the malloc calls of Troupe's code so far. */
    BENCH_ENTITY_POPULATE,  /* Starts so many entities. Answers with the bytes by which the process grew. */
};

/* Opens a node of the benchmark's cluster. With an empty `seed` the node founds it, and with NULL it has no links. */
bool bench_entity_node_open(const char *seed, const char *url, uint64_t dispatchers, bench_node_t *ret_node);
/* The same in a worker, which offers BENCH_ENTITY_KIND_NAME. The kind is durable unless `url` is empty. */
bool bench_entity_node_start(const char *seed, const char *url, uint64_t dispatchers, bench_worker_t *ret_worker,
                             uint64_t *ret_uid);
bool bench_entity_node_ask(const bench_worker_t *worker, uint32_t tag, uint64_t order, uint64_t *ret_answer);

int bench_entity_node_worker(int fd);
int bench_entity_store_worker(int fd);

#endif
