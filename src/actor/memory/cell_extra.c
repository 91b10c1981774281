/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/memory/cell_extra.h"

#include <string.h>

TRP_NOINLINE trp_extra_t *trp_extra_get(troupe_actor_t *cell)
{
    if (cell->extra == nullptr) {
        trp_extra_t *extra = trp_cell_slab_take(&trp_core(cell->dispatcher)->cells, sizeof(*extra));
        if (extra == nullptr) {
            return nullptr;
        }

        memset(extra, 0, sizeof(*extra));
        extra->cell = cell;
        trp_list_init(&extra->asks);
        cell->extra = extra;
    }

    return cell->extra;
}

void trp_extra_pend(troupe_actor_t *cell, uint32_t pending)
{
    cell->extra->pending |= pending;
    cell->flags |= TRP_CELL_PENDING;
    trp_schedule(cell->dispatcher, cell);
}
