/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The load of the entity benchmarks: receivers, which are entities or plain actors, and one sender that addresses them
 * in turn.
 *
 * Thread rule: the main thread. */

#ifndef TROUPE_BENCH_ENTITY_LOAD_H
#define TROUPE_BENCH_ENTITY_LOAD_H

#include <troupe/entity.h>

#include "harness/node.h"

#define BENCH_ENTITY_KIND_NAME "receiver"
#define BENCH_ENTITY_RUN_TIMEOUT_MS 300000
#define BENCH_ENTITY_STATE_SIZE 64u
#define BENCH_ENTITY_EVENT_SIZE 100u /* A durable receiver appends one event for each message. */

/* Must stay where it is until its node is closed. */
typedef struct bench_entity_load {
    bench_node_t *node;
    troupe_kind_t *kind;        /* The keys are the numbers below `len`, as 8 bytes. */
    const troupe_ref_t *actors; /* The receivers, if `kind` is NULL. */
    uint64_t len;
    uint64_t window; /* Asks in flight. 0: the sender tells, as fast as the node lets it. */
    uint64_t total;  /* Messages of all runs so far. */
    troupe_ref_t sender;
} bench_entity_load_t;

troupe_kind_t *bench_entity_offer(bench_node_t *node, const char *name, uint32_t place, bool is_durable);
/* A durable kind whose receivers save 100 B for each message. With a topic, they also publish them there. */
troupe_kind_t *bench_entity_offer_saving(bench_node_t *node, const char *name, const char *topic);
bool bench_entity_spawn_actors(bench_node_t *node, uint32_t place, troupe_ref_t *ret_actors, size_t len);

/* Spawns the sender, on dispatcher 0. */
bool bench_entity_load_start(bench_entity_load_t *load);
/* A bench_run_fn. Rounds the messages up, so that each receiver gets the same number, and waits until all have been
 * handled. A failed ask and a tell out of order count as lost. */
bool bench_entity_load_run(void *context, uint64_t messages, bench_sample_t *ret_sample);

#endif
