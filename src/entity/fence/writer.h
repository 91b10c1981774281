/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The writer: the one thread of a node that uses the store. It commits what entities write, keeps the lease, and runs
 * their reads. docs/internals/entity.md has the rules of the fence.
 *
 *     dispatchers --append--> queue --one batch at a time--> store
 *                 <--task---- confirmed position
 *
 * Each append gets a *position*. Its upper bits are the *generation*, which rises when another node has ended this
 * writer. What was appended in an earlier generation may or may not be stored.
 *
 * Thread rule: any thread, unless a function says otherwise. */

#ifndef TROUPE_ENTITY_FENCE_WRITER_H
#define TROUPE_ENTITY_FENCE_WRITER_H

#include <troupe/entity.h>

#include "actor/runtime.h"
#include "base/buf.h"
#include "base/clock.h"
#include "base/list.h"

#define TRP_LEASE_NS (5 * TRP_NS_PER_S)
#define TRP_LEASE_WAIT_NS (TRP_LEASE_NS + TRP_LEASE_NS / 20) /* Clocks may differ in rate by 5 %. */
#define TRP_LEASE_RENEW_NS TRP_NS_PER_S
#define TRP_GENERATION_SHIFT 48u

typedef struct trp_writer trp_writer_t;

/* What dispatchers read without a lock. */
typedef struct trp_writer_status {
    _Atomic uint64_t confirmed;   /* The last position that is stored. */
    _Atomic uint64_t lease_until; /* Of trp_clock_boot. */
    _Atomic uint64_t store_id;    /* 0: the store has not been open yet. */
    _Atomic bool is_full;         /* Entities must wait until the queue is shorter. */
    _Atomic bool has_failed;      /* For good: the database has lost commits. */
} trp_writer_status_t;

typedef struct trp_writer_options {
    trp_runtime_t *runtime;
    const char *url;
    troupe_store_create_fn create;
    trp_writer_status_t *status; /* Zeroed; outlives the writer. */
    trp_task_fn
        on_confirmed; /* For a dispatcher that has appended, when `confirmed` has changed. */
    trp_task_fn
        on_change; /* For the system dispatcher, when the lease begins or shards were freed. */
} trp_writer_options_t;

/* A page or a look that a dispatcher asks for. It sees all that was appended before. */
typedef struct trp_read trp_read_t;
struct trp_read {
    trp_node_link_t link;
    /* With the range 0, a look at the kind whose id is `from.shard`. Each shard becomes a row with its epoch as `seq`.
     * `op` is CLAIM if this writer owns it, FREE if nobody does, and otherwise 0, with the owner's node as `version`. */
    troupe_store_query_t query;
    /* Runs in a task of the dispatcher, and takes the read over. */
    void (*done)(trp_dispatcher_t *d, trp_read_t *read);
    uint64_t owner; /* These three are the caller's. */
    void (*fn)(void);
    void *context;
    /* The result. */
    troupe_err_t error; /* EBODY: the database is corrupt; ENOMEM. */
    trp_buf_t rows;
    bool is_full; /* More rows may follow. */
    uint64_t generation;
    /* The writer's. */
    uint32_t dispatcher;
    uint32_t len;
    size_t size;
    uint64_t after;
    char texts[];
};

/* Copies the query with its key and name. NULL: no memory. */
trp_read_t *trp_read_create(const troupe_store_query_t *query);
void trp_read_destroy(trp_read_t *read);

/* Loads the engine, tries to open the store, and starts the thread. Only an unreachable server is no error. The log
 * and `problem` give the reason of an error. */
troupe_err_t trp_writer_start(const trp_writer_options_t *options, trp_writer_t **ret_writer,
                              char problem[TROUPE_STORE_PROBLEM_SIZE]);
/* Commits what is queued, until the deadline, frees all shards and joins the thread. NULL is allowed. */
void trp_writer_stop(trp_writer_t *writer, uint64_t deadline_ns);
/* After the stop, and after the dispatchers have ended. */
void trp_writer_destroy(trp_writer_t **writer_p);

/* Queues rows (rows.h) that must be stored together, unless the generation has ended. ENOMEM, ETOOBIG. */
troupe_err_t trp_writer_append(trp_writer_t *writer, uint32_t dispatcher, uint64_t generation,
                               trp_view_t rows, uint64_t *ret_position);
/* Takes the read over. */
void trp_writer_read(trp_writer_t *writer, uint32_t dispatcher, trp_read_t *read);

/* Names the nodes whose writers must not be ended. No writer is ended before the first call. ENOMEM. */
troupe_err_t trp_writer_spare(trp_writer_t *writer, const uint64_t *nodes, size_t len);

void trp_writer_info(trp_writer_t *writer, troupe_store_info_t *ret_info);

/* Acquire: pairs with the writer's release, so that a new generation is never seen with the old lease. */
static inline uint64_t trp_writer_confirmed(const trp_writer_status_t *status)
{
    return atomic_load_explicit(&status->confirmed, memory_order_acquire);
}

static inline uint64_t trp_writer_generation(const trp_writer_status_t *status)
{
    return trp_writer_confirmed(status) >> TRP_GENERATION_SHIFT;
}

#endif
