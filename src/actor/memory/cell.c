/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finding and inspecting cells, for code that does not see their extra part. */

#include "actor/memory/cell_extra.h"

constexpr uint32_t CELL_PREFETCH_SLOTS = 16;

troupe_actor_t *trp_cell_next(trp_dispatcher_t *d, uint32_t *slot)
{
    const trp_slot_t *entry = nullptr;
    do {
        *slot += 1;
        entry = trp_slot_table_entry(&d->slots, *slot);
    } while (entry != nullptr && entry->actor == nullptr);

    const trp_slot_t *ahead = trp_slot_table_entry(&d->slots, *slot + CELL_PREFETCH_SLOTS);
    if (ahead != nullptr && ahead->actor != nullptr) {
        __builtin_prefetch(ahead->actor);
        __builtin_prefetch(&ahead->actor->behavior);
    }

    return entry != nullptr ? entry->actor : nullptr;
}

size_t trp_cell_size(const troupe_actor_t *cell, size_t *ret_stash_size)
{
    if (cell->extra == nullptr) {
        *ret_stash_size = 0;
        return cell->cell_size;
    }

    *ret_stash_size = cell->extra->stash_size;
    return cell->cell_size + sizeof(*cell->extra);
}

void trp_cell_count_taken(troupe_actor_t *cell)
{
    (void)trp_extra_get(cell);
}

uint32_t trp_cell_children(const troupe_actor_t *cell)
{
    return cell->extra != nullptr ? cell->extra->children.alive : 0;
}

bool trp_cell_awaits_result(const troupe_actor_t *cell)
{
    return trp_cell_has_asks(cell) || (cell->extra != nullptr && cell->extra->offloads > 0);
}

bool trp_cell_has_asks(const troupe_actor_t *cell)
{
    return cell->extra != nullptr && !trp_list_is_empty(&cell->extra->asks);
}

bool trp_cell_owns_name(const troupe_actor_t *cell)
{
    return (cell->flags & TRP_CELL_NAMED) != 0 || (cell->name != nullptr && cell->name->id == cell->id);
}

bool trp_cell_has_mail(const troupe_actor_t *cell)
{
    return cell->head != nullptr || cell->urgent != nullptr || trp_mailbox_has_stash(cell);
}

bool trp_cell_is_idle(const troupe_actor_t *cell)
{
    if (trp_cell_has_mail(cell) || trp_cell_awaits_result(cell)) {
        return false;
    }
    return (cell->flags & (TRP_CELL_BLOCKED & ~(TRP_CELL_PARKED | TRP_CELL_PAUSED))) == 0;
}

void trp_cell_begin_entity(troupe_actor_t *cell, bool is_stateful, bool has_args)
{
    cell->flags |= TRP_CELL_ENTITY;
    if (is_stateful) {
        cell->flags |= TRP_CELL_STATEFUL;
    }
    trp_cell_set(cell, TRP_CELL_ARGS, has_args);
}

void trp_cell_end_entity(troupe_actor_t *cell)
{
    trp_cell_set(cell, TRP_CELL_ENTITY | TRP_CELL_STATEFUL, false);
    cell->dispatcher->attention = false;
    trp_parking_cancel(cell->dispatcher);
}
