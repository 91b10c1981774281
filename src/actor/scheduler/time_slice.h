/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Turns: how long the actors of a dispatcher hold it.
 *
 * Reading the clock costs as much as a short message, so it is not read for each. It is read between
 * activations as a round begins and after its first few, and within a long activation now and then. When
 * callbacks turn out to have taken long, all who ran since the last look are *timed* from then on
 * (TRP_CELL_TIMED): the clock is read before their activation and after each of their messages, until one
 * activation was short. That is a suspicion: the thread may just have lost its processor. Whose timed activation was
 * long is *slow* (TRP_CELL_SLOW).
 *
 * Thread rule: owner dispatcher. The watchdog reads what says so. */

#ifndef TROUPE_ACTOR_SCHEDULER_TIME_SLICE_H
#define TROUPE_ACTOR_SCHEDULER_TIME_SLICE_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "actor/api/actor.h"
#include "actor/memory/slot_table.h"

/* Activations go on for so long before others are looked at. */
#define TRP_ROUND_NS UINT64_C(1000000)
#define TRP_TIME_SLICES_KEPT 64u /* Power of two. */

typedef struct trp_time_slices {
    trp_slots_t *slots; /* The dispatcher's. */
    uint64_t slice_ns;
    uint64_t looked;      /* When the clock was last read between callbacks. */
    uint64_t looked_turn; /* The turn that was on or next then: `turn` / 2. */
    uint64_t began;       /* The present activation, if it is long or timed. */
    uint64_t round_end;   /* When others are to be looked at. */
    uint32_t left;        /* Activations until then, or until a look at the clock. */
    /* For the watchdog, too; relaxed. */
    _Atomic uint64_t turn; /* Even: idle; odd: inside an activation. */
    const trp_name_t *_Atomic name;
    _Atomic uint64_t ids[TRP_TIME_SLICES_KEPT]; /* Whose the last turns were, by `turn` / 2. */
} trp_time_slices_t;

static inline void trp_time_slice_begin(trp_time_slices_t *slices, const troupe_actor_t *cell)
{
    uint64_t turn = atomic_load_explicit(&slices->turn, memory_order_relaxed);
    atomic_store_explicit(&slices->ids[turn / 2 % TRP_TIME_SLICES_KEPT], cell->id,
                          memory_order_relaxed);
    atomic_store_explicit(&slices->name, cell->name, memory_order_relaxed);
    /* Release: pairs with the acquire in watchdog_look. */
    atomic_store_explicit(&slices->turn, turn + 1, memory_order_release);
}

static inline void trp_time_slice_end(trp_time_slices_t *slices)
{
    uint64_t turn = atomic_load_explicit(&slices->turn, memory_order_relaxed);
    atomic_store_explicit(&slices->turn, turn + 1, memory_order_release);
}

void trp_time_slices_init(trp_time_slices_t *slices, trp_slots_t *slots, uint64_t slice_ns);

/* Reads the clock into `looked`. Who ran for too long meanwhile is timed from now on. */
void trp_time_slice_look(trp_time_slices_t *slices);

/* Looks at the clock as an activation begins that is long, or timed. */
void trp_time_slice_start(trp_time_slices_t *slices);
/* Looks at the clock within such an activation: true when its slice is over. To the watchdog what comes next
 * is another turn. */
bool trp_time_slice_is_over(trp_time_slices_t *slices, troupe_actor_t *cell);
/* After the activation of an actor that is timed. */
void trp_time_slice_end_timed(trp_time_slices_t *slices, troupe_actor_t *cell);

#endif
