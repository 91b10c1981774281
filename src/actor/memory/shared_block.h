/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large blocks in shared memory, for bodies that nodes of the same host read in place (base/shared_memory.h).
 *
 *     cache --take--> a body --put--> lent --the last reader has unmapped it--> cache
 *     (idle)          (charged)       (charged)
 *
 * A process that has once had a block can keep its pages, and nothing can take them away again. So a block belongs to
 * one set of readers for life. It holds only bodies that are sent to all of them, and is lent to nobody else.
 *
 * A block is never given up while it is lent. So the readers' pages always count towards this node's ceiling.
 *
 * Thread rule: any thread, without the depot's mutex. */

#ifndef TROUPE_ACTOR_MEMORY_SHARED_BLOCK_H
#define TROUPE_ACTOR_MEMORY_SHARED_BLOCK_H

#include "actor/memory/pool.h"

/* A smaller body crosses a socket in less time than lending, mapping and unmapping it take. */
constexpr size_t TRP_SHARED_BODY_SIZE_MIN = (size_t)256 * 1024;

/* The bounds of all shared blocks together. Each block takes a descriptor, and the program needs its own. */
constexpr uint32_t TRP_SHARED_BLOCKS_MAX = 128;
constexpr uint32_t TRP_SHARED_BLOCKS_DESCRIPTOR_SHARE = 32;
constexpr uint32_t TRP_SHARED_BLOCKS_CEILING_SHARE = 4;

/* Returns a block of at least `size` bytes for the readers among the receivers, and charges `charge`. Returns NULL if
 * there are no such readers, at the bounds, and at the ceiling. */
trp_shared_block_t *trp_shared_block_take(trp_depot_t *depot, size_t size, size_t charge, trp_receivers_t receivers);
void trp_shared_block_put(trp_shared_block_t *block);
bool trp_shared_block_has_reader(const trp_shared_block_t *block, uint64_t uid);

#endif
