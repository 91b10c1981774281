/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Memory that is kept between messages, so that the next one allocates nothing: where msgpack-c
 * builds bodies, where messages of contracts lie, and where frames are put together.
 *
 * Each dispatcher has a place for one, by its index. It takes what is there, or makes a new one,
 * and puts it back; so it does no harm that dispatchers of two nodes have the same index, or that a
 * handler uses another one within the first: whoever finds the place taken frees his.
 *
 * Thread rule: a pool by any, a scratch by who has taken it. */

#ifndef TROUPE_PROTOCOL_SCRATCH_H
#define TROUPE_PROTOCOL_SCRATCH_H

#include <stdatomic.h>

#include <troupe/error.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/unpack.h"
#include "net/protocol/limits.h"

typedef struct trp_message_room trp_message_room_t; /* See body.c. */

typedef struct trp_scratch {
    trp_buf_t frame;
    trp_unpack_zone_t *zone;  /* NULL: not needed so far. */
    trp_message_room_t *room; /* The same. */
} trp_scratch_t;

/* What is written by different dispatchers lies on different lines. */
typedef struct trp_scratch_place {
    TRP_ALIGNED(TRP_CACHE_LINE) _Atomic(trp_scratch_t *) scratch;
} trp_scratch_place_t;

typedef struct trp_scratch_pool {
    trp_scratch_place_t *places; /* TRP_PROTOCOL_SCRATCHES. */
} trp_scratch_pool_t;

/* ENOMEM. */
troupe_err_t trp_scratch_pool_init(trp_scratch_pool_t *pool);
void trp_scratch_pool_fini(trp_scratch_pool_t *pool);

/* NULL: no memory. What it holds is empty. */
trp_scratch_t *trp_scratch_take(const trp_scratch_pool_t *pool, uint32_t dispatcher);
/* Gives it back and nulls the pointer; NULL is allowed. */
void trp_scratch_give(const trp_scratch_pool_t *pool, uint32_t dispatcher, trp_scratch_t **scratch);

#endif
