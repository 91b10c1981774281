/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scheduler/time_slice.h"

#include "actor/memory/cell_extra.h"
#include "base/attr.h"
#include "base/clock.h"

constexpr uint32_t SHORT_DIVISOR = 16; /* An activation is short when it takes less than this part of a slice. */

void trp_time_slices_init(trp_time_slices_t *slices, trp_slots_t *slots, uint64_t slice_ns)
{
    slices->slots = slots;
    slices->slice_ns = slice_ns;
    slices->entity_mutex = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
    slices->checked_at = trp_clock_now();
}

/* Marks the actors that ran since the last check as timed, except the current one. */
static void time_slice_blame(trp_time_slices_t *slices, uint64_t end)
{
    bool are_kept = end - slices->checked_turn <= TRP_TIME_SLICES_KEPT;
    const uint64_t first = are_kept ? slices->checked_turn : end - TRP_TIME_SLICES_KEPT;
    for (uint64_t at = first; at != end; at++) {
        uint64_t id = atomic_load_explicit(&slices->ids[at % TRP_TIME_SLICES_KEPT], memory_order_relaxed);
        const trp_slot_t *entry = trp_slot_table_entry(slices->slots, trp_id_slot(id));
        if (entry != nullptr && entry->actor != nullptr && entry->actor->id == id) {
            entry->actor->flags |= TRP_CELL_TIMED;
        }
    }
}

void trp_time_slice_check(trp_time_slices_t *slices)
{
    uint64_t now = trp_clock_now();
    uint64_t turn = atomic_load_explicit(&slices->turn, memory_order_relaxed) / 2;
    if (TRP_UNLIKELY(now - slices->checked_at >= TRP_ROUND_NS)) {
        time_slice_blame(slices, turn);
    }
    slices->checked_at = now;
    slices->checked_turn = turn;
}

void trp_time_slice_start(trp_time_slices_t *slices)
{
    trp_time_slice_check(slices);
    slices->began = slices->checked_at;
}

bool trp_time_slice_is_over(trp_time_slices_t *slices, troupe_actor_t *cell)
{
    trp_time_slice_end(slices);
    trp_time_slice_check(slices);
    trp_time_slice_begin(slices, cell);
    slices->pass_end += 2; /* It is still the same activation. */

    if (slices->checked_at - slices->began < slices->slice_ns) {
        return false;
    }

    cell->flags |= TRP_CELL_TIMED;
    return true;
}

void trp_time_slice_end_timed(trp_time_slices_t *slices, troupe_actor_t *cell)
{
    trp_time_slice_check(slices);
    if (slices->checked_at >= slices->round_end) {
        slices->left = 1; /* Ends the round after this activation. */
    }

    const bool is_inbox = cell->extra != nullptr && cell->extra->queue != nullptr; /* It runs no user code. */
    if (is_inbox || slices->checked_at - slices->began < slices->slice_ns / SHORT_DIVISOR) {
        cell->flags &= ~(uint32_t)(TRP_CELL_TIMED | TRP_CELL_SLOW);
    } else {
        cell->flags |= TRP_CELL_SLOW;
    }
}
