/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The allocator of actor cells. Each dispatcher has its own slabs, so no two dispatchers share a cache line. Freed
 * cells are reused first, and slabs live as long as the dispatcher. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_MEMORY_CELL_SLAB_H
#define TROUPE_ACTOR_MEMORY_CELL_SLAB_H

#include <stddef.h>
#include <stdint.h>

constexpr uint32_t TRP_CELL_CLASSES = 64; /* In steps of one cache line. Larger cells come from the heap. */

typedef struct trp_cell_slab {
    void *free[TRP_CELL_CLASSES]; /* Linked through word 0. */
    void *slabs;                  /* Linked through word 0. */
    char *cut;                    /* The unused rest of the current slab. */
    size_t cut_size;
    size_t slab_size; /* The next slab's. It grows with use. */
} trp_cell_slab_t;

void trp_cell_slab_init(trp_cell_slab_t *cells);
void trp_cell_slab_fini(trp_cell_slab_t *cells);
/* Not zeroed, and aligned to a cache line. NULL without memory. */
void *trp_cell_slab_take(trp_cell_slab_t *cells, size_t size);
void trp_cell_slab_put(trp_cell_slab_t *cells, void *block, size_t size);

#endif
