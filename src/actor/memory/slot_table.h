/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A dispatcher's slot table maps the slot and generation of an id to the actor.
 *
 *     chunks[slot >> 12] -> entries[slot & 4095] = {actor, generation, next free or parent}
 *
 * Any thread may *reserve* free slots (with their present generations) in batches, and so make a
 * reference to an actor of this dispatcher before the dispatcher has heard of it. So if an id has the current
 * generation of an empty entry, its spawn has yet to arrive. Freed slots go to the back of the free list with the
 * next generation. A slot whose generations are used up is retired.
 *
 * Unnamed actors are not in the directory, so their entry's `next` holds the parent. A parent outlives its
 * children, so its generation is not needed.
 *
 * Thread rule: look-up, bind and free belong to the owner dispatcher; reserving takes the mutex. The free
 * list's links are only touched under the mutex, `actor` only by the owner. Any thread may ask for a child. */

#ifndef TROUPE_ACTOR_MEMORY_SLOT_TABLE_H
#define TROUPE_ACTOR_MEMORY_SLOT_TABLE_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

#include <troupe/actor.h>

#include "actor/api/dispatcher.h"

constexpr uint32_t TRP_SLOT_RESERVE_LEN = 128; /* The slots that are reserved at once. */
constexpr uint32_t TRP_GENERATION_MAX = UINT32_MAX;

typedef struct trp_slot_table {
    trp_slots_t *entries; /* Borrowed. */
    uint32_t dispatcher;  /* Index, part of every id. */
    pthread_mutex_t mutex;
    uint32_t fresh;      /* Lowest slot never used. */
    uint32_t free_first; /* First in, first out. */
    uint32_t free_last;
    /* Owner only: freed slots that are not in the list yet. */
    uint32_t freed_len;
    uint32_t freed[TRP_SLOT_RESERVE_LEN];
} trp_slot_table_t;

/* Ids that one thread has reserved on one dispatcher. */
typedef struct trp_slot_reserve {
    uint32_t len;
    uint64_t ids[TRP_SLOT_RESERVE_LEN];
} trp_slot_reserve_t;

troupe_err_t trp_slot_table_init(trp_slot_table_t *slots, trp_slots_t *entries, uint32_t dispatcher);
void trp_slot_table_fini(trp_slot_table_t *slots);

/* Fills an empty reserve. EFULL when no slot is left, ENOMEM. Any thread. */
troupe_err_t trp_slot_table_reserve(trp_slot_table_t *slots, trp_slot_reserve_t *reserve);

static inline uint32_t trp_slot_generation(const trp_slot_t *entry)
{
    return atomic_load_explicit(&entry->generation, memory_order_relaxed);
}

/* Records the parent of an unnamed actor. Owner only, when it binds the slot. */
void trp_slot_table_set_parent(trp_slot_t *entry, uint64_t parent);
/* Whether `id` is a living, unnamed child of `parent`. Any thread. */
bool trp_slot_table_has_child(trp_slot_table_t *slots, uint64_t id, uint64_t parent);

/* Frees the slot of an actor that has ended: its references are stale from now on. Owner. */
void trp_slot_table_free(trp_slot_table_t *slots, uint32_t slot);

#endif
