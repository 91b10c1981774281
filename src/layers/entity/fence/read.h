/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A read of the store, on its way from a dispatcher to the writer and back.
 *
 * Thread rule: whoever holds it owns it. */

#ifndef TROUPE_ENTITY_FENCE_READ_H
#define TROUPE_ENTITY_FENCE_READ_H

#include <troupe/actor.h>
#include <troupe/store.h>

#include "base/buf.h"
#include "base/latch.h"
#include "base/list.h"

typedef struct trp_dispatcher trp_dispatcher_t;

/* A dispatcher's request for a *page* of rows, or for a *look* at the owners of shards or at one writer. The result
 * includes everything that was appended before the request. */
typedef struct trp_read trp_read_t;
struct trp_read {
    trp_list_link_t link;
    /* With the range 0, a look at the kind whose id is `from.shard`. Each shard becomes a row with its epoch as `seq`.
     * `op` is CLAIM if this writer owns it, FREE if nobody does, and otherwise 0, with the owner's node as `version`.
     * If `from.version` is set, the look is at the writer with that id instead: a row with its turn as `seq`, or none. */
    troupe_store_query_t query;
    trp_buf_t call; /* If it is not empty, the read is a member's call instead, and `rows` gets the answer (proxy.h). */
    /* Runs in a task of the dispatcher, and takes the read over. NULL: a thread waits at `answered` instead. */
    void (*done)(trp_dispatcher_t *d, trp_read_t *read);
    trp_latch_t answered;
    uint64_t owner; /* These four are the caller's. */
    troupe_ref_t asker;
    void (*fn)(void);
    void *context;
    /* The result. */
    troupe_err_t error; /* EBODY: the database is corrupt; EVERSION: the engine lacks the range; ENOMEM. */
    trp_buf_t rows;
    bool is_full; /* More rows may follow. */
    uint64_t generation;
    /* The writer sets this and the following fields. */
    uint32_t dispatcher;
    uint32_t len;
    bool has_failed;   /* The read has failed once, perhaps because the whole store had failed. */
    bool is_abandoned; /* Guarded by the writer's mutex. */
    size_t size;
    uint64_t after;
    char texts[];
};

/* Retention sets `from.op` to TRIM. Such a page of the log is read ahead of the appends that wait, or else a fast writer
 * would outrun it. If the page does not fill, it is read again in its turn. */
static inline bool trp_read_is_eager(const trp_read_t *read)
{
    return read->query.range == TROUPE_STORE_LOG && read->query.from.op == TROUPE_STORE_TRIM;
}

/* Copies the query with its key and name. NULL: no memory. */
trp_read_t *trp_read_create(const troupe_store_query_t *query);
void trp_read_destroy(trp_read_t *read);

#endif
