/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large blocks in shared memory, for bodies that nodes of the same host read in place (base/shared_memory.h).
 *
 *     cache --take--> a body --put--> lent --the last reader has unmapped it--> cache
 *     (idle)          (charged)       (charged)
 *
 * A block is never given up while it is lent. So the readers' pages always count towards this node's ceiling.
 *
 * Thread rule: any thread, without the depot's mutex. */

#ifndef TROUPE_ACTOR_MEMORY_BODY_H
#define TROUPE_ACTOR_MEMORY_BODY_H

#include "actor/memory/pool.h"

/* The bounds of all shared blocks together. Each block takes a descriptor. */
#define TRP_SHARED_BLOCKS_MAX 128u
#define TRP_SHARED_BLOCKS_CEILING_SHARE 4u

/* As trp_depot_take_large. Also returns NULL without readers, and at the bounds. */
void *trp_shared_block_take(trp_depot_t *depot, size_t size);
/* Moves the lent blocks that nobody reads any more to the cache. */
void trp_shared_block_reclaim(trp_depot_t *depot);

#endif
