/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Memory that is taken in pieces and given back all at once. It is the public troupe_memory_t with
 * no block of the caller's and no limit: what the owner takes must be bounded by its input.
 *
 * Thread rule: an arena belongs to its owner's thread. */

#ifndef TROUPE_BASE_ARENA_H
#define TROUPE_BASE_ARENA_H

#include <stdint.h>

#include <troupe/contract.h>

typedef troupe_memory_t trp_arena_t;

#define TRP_ARENA_INIT TROUPE_MEMORY_INIT(nullptr, 0, PTRDIFF_MAX)

void trp_arena_init(trp_arena_t *arena);
/* Frees all that was taken. The arena can then be used again. */
void trp_arena_fini(trp_arena_t *arena);

/* `len` elements, zeroed and aligned for any type; NULL when there is no memory. */
void *trp_arena_take(trp_arena_t *arena, size_t len, size_t size);

/* A zero-terminated copy of the bytes; NULL when there is no memory. */
char *trp_arena_keep(trp_arena_t *arena, const char *text, size_t size);

#endif
