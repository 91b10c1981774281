/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/memory/cell_slab.h"

#include "base/assert.h"
#include "base/attr.h"
#include "base/memory.h"

constexpr size_t SLAB_SIZE_MIN = (size_t)64 * 1024;
constexpr size_t SLAB_SIZE_MAX = (size_t)2 * 1024 * 1024;

void trp_cell_slab_init(trp_cell_slab_t *cells)
{
    *cells = (trp_cell_slab_t){.slab_size = SLAB_SIZE_MIN};
}

void trp_cell_slab_fini(trp_cell_slab_t *cells)
{
    while (cells->slabs != nullptr) {
        void *slab = cells->slabs;
        cells->slabs = *(void **)slab;
        trp_free(slab);
    }
}

static size_t cell_lines(size_t size)
{
    return (size + TRP_CACHE_LINE - 1) / TRP_CACHE_LINE;
}

static bool cell_slab_grow(trp_cell_slab_t *cells)
{
    char *slab = trp_alloc_large(cells->slab_size);
    if (slab == nullptr) {
        return false;
    }

    *(void **)(void *)slab = cells->slabs;
    cells->slabs = slab;
    cells->cut = slab + TRP_CACHE_LINE;
    cells->cut_size = cells->slab_size - TRP_CACHE_LINE;

    if (cells->slab_size < SLAB_SIZE_MAX) {
        cells->slab_size *= 2;
    }
    return true;
}

void *trp_cell_slab_take(trp_cell_slab_t *cells, size_t size)
{
    size_t lines = cell_lines(size);
    if (lines >= TRP_CELL_CLASSES) {
        return trp_alloc_aligned(TRP_CACHE_LINE, lines * TRP_CACHE_LINE);
    }

    void *block = cells->free[lines];
    if (block != nullptr) {
        char *next = *(void **)block;
        cells->free[lines] = next;
        for (size_t i = 0; next != nullptr && i < lines; i++) { /* Spawns come in runs. */
            trp_prefetch_write(next + i * TRP_CACHE_LINE);
        }
        return block;
    }

    /* The rest of the old slab is wasted, but it is less than one cell. */
    if (cells->cut_size < lines * TRP_CACHE_LINE && !cell_slab_grow(cells)) {
        return nullptr;
    }

    block = cells->cut;
    cells->cut += lines * TRP_CACHE_LINE;
    cells->cut_size -= lines * TRP_CACHE_LINE;
    return block;
}

void trp_cell_slab_put(trp_cell_slab_t *cells, void *block, size_t size)
{
    size_t lines = cell_lines(size);
    TRP_ASSERT(block != nullptr && lines > 0);

    if (lines >= TRP_CELL_CLASSES) {
        trp_free(block);
        return;
    }

    *(void **)block = cells->free[lines];
    cells->free[lines] = block;
}
