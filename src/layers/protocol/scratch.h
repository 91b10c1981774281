/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Scratch memory that is reused between messages, so that decoding and encoding need no allocation.
 *
 * Each dispatcher index has one slot. A user takes the slot's scratch, or creates one if the slot is empty, and puts
 * it back afterwards. If the slot is occupied by then, one of the two is freed. So two nodes can share a slot, and
 * uses can nest.
 *
 * Thread rule: any thread may use a pool. A scratch belongs to the thread that has taken it. */

#ifndef TROUPE_PROTOCOL_SCRATCH_H
#define TROUPE_PROTOCOL_SCRATCH_H

#include <stdatomic.h>

#include <troupe/error.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/unpack.h"
#include "protocol/limits.h"

typedef struct trp_message_room trp_message_room_t; /* See pipeline.c. */

typedef struct trp_scratch {
    trp_buf_t frame;
    trp_unpack_zone_t *zone;  /* NULL: not needed so far. */
    trp_message_room_t *room; /* The same. */
} trp_scratch_t;

/* Each slot has its own cache line. */
typedef struct trp_scratch_place {
    alignas(TRP_CACHE_LINE) _Atomic(trp_scratch_t *) scratch;
} trp_scratch_place_t;

typedef struct trp_scratch_pool {
    trp_scratch_place_t *places; /* TRP_PROTOCOL_SCRATCHES. */
} trp_scratch_pool_t;

/* ENOMEM. */
troupe_err_t trp_scratch_pool_init(trp_scratch_pool_t *pool);
void trp_scratch_pool_fini(trp_scratch_pool_t *pool);

/* Returns an empty scratch, or NULL without memory. */
trp_scratch_t *trp_scratch_take(const trp_scratch_pool_t *pool, uint32_t dispatcher);
/* Gives it back and nulls the pointer; NULL is allowed. */
void trp_scratch_give(const trp_scratch_pool_t *pool, uint32_t dispatcher, trp_scratch_t **scratch);

#endif
