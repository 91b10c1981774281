/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One node of the pub/sub stress: its publishers and subscribers, and the orders they are led by.
 *
 * The same orders are obeyed by a place in this process (the shape `node`) and by places in worker
 * processes (the cluster shapes):
 *
 *     OPEN -> SUBSCRIBE -> PUBLISHERS -> { ARM -> GO -> WAIT | ARM -> PROBE -> WAIT }...
 */

#ifndef TROUPE_BENCH_PUBSUB_PLACE_H
#define TROUPE_BENCH_PUBSUB_PLACE_H

#include <stdint.h>

#include "cases/link/link_pair.h"
#include "harness/histogram.h"
#include "harness/node.h"

#define BENCH_PUBSUB_KIND "pubsub-node"
#define BENCH_PUBSUB_CLIENTS_MAX 10000
#define BENCH_STAGE_NODES_MAX 16

typedef enum bench_place_tag {
    BENCH_PLACE_OPEN = 1,
    BENCH_PLACE_SUBSCRIBE,
    BENCH_PLACE_PUBLISHERS,
    BENCH_PLACE_ARM,   /* `count`: messages that each subscriber will get. */
    BENCH_PLACE_GO,    /* `count`: messages that each publisher publishes. */
    BENCH_PLACE_PROBE, /* `count`: messages that each publisher publishes at a pace. */
    BENCH_PLACE_WAIT, /* For all that this place's actors are to be DONE with, while patience lasts. */
    BENCH_PLACE_COUNT, /* Nothing but the answer: when all places are done, what each has counted. */
} bench_place_tag_t;

typedef struct bench_place_setup {
    uint64_t clients;
    uint64_t dispatchers;
    uint32_t shape, load, by, placement; /* One bit of each of the options' choices. */
    uint32_t nodes;                      /* Of the cluster; 1: no links at all. */
    uint32_t index;                      /* Which of them this is. */
    uint32_t patience_ms; /* After so long without an answer the rest counts as lost. */
    bool has_monitor;     /* On a free port. */
    bool has_keys;
    bool is_direct;
    bool has_contract;
} bench_place_setup_t;

typedef struct bench_place_order {
    bench_place_setup_t setup; /* OPEN alone. */
    char seed[TROUPE_NODE_ADDRESS_SIZE];
    char secret_key[TROUPE_KEY_SIZE];
    char public_keys[BENCH_STAGE_NODES_MAX][TROUPE_KEY_SIZE];
    uint64_t count;
    uint64_t pace_ns; /* PROBE: between two messages of this place. */
} bench_place_order_t;

typedef struct bench_place_answer {
    char address[TROUPE_NODE_ADDRESS_SIZE];
    bench_tally_t tally;
    bench_counts_t counts;
    uint64_t memory_size; /* Bytes of the process. */
    uint64_t threads;
    uint64_t overdue;            /* Places whose patience ended before all was there. */
    bench_histogram_t histogram; /* After WAIT: of the messages that carried a time. */
} bench_place_answer_t;

static_assert(sizeof(bench_place_answer_t) <= BENCH_WORKER_RECORD_MAX, "an answer is one record");

typedef struct bench_place bench_place_t;

/* NULL when memory is out. */
bench_place_t *bench_place_create(void);
/* Stops the node. NULL is allowed; nulls the pointer. */
void bench_place_destroy(bench_place_t **place);

/* The node of a place that has obeyed OPEN. */
bench_node_t *bench_place_node(bench_place_t *place);

/* Obeys an order. */
bool bench_place_obey(bench_place_t *place, bench_place_tag_t tag, const bench_place_order_t *order,
                      bench_place_answer_t *ret_answer);

/* The worker's main. */
int bench_place_worker(int fd);

#endif
