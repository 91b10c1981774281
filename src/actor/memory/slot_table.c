/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/memory/slot_table.h"

#include "actor/api/actor.h"
#include "base/assert.h"
#include "base/lock.h"
#include "base/memory.h"

troupe_err_t trp_slot_table_init(trp_slot_table_t *slots, trp_slots_t *entries, uint32_t dispatcher)
{
    slots->entries = entries;
    for (uint32_t i = 0; i < TRP_SLOT_CHUNKS; i++) {
        atomic_init(&slots->entries->chunks[i], nullptr);
    }

    slots->dispatcher = dispatcher;
    slots->fresh = 1; /* Slot 0 is the dispatcher itself. */
    slots->free_first = 0;
    slots->free_last = 0;
    slots->freed_len = 0;

    if (pthread_mutex_init(&slots->mutex, nullptr) != 0) {
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}

void trp_slot_table_fini(trp_slot_table_t *slots)
{
    for (uint32_t i = 0; i < TRP_SLOT_CHUNKS; i++) {
        trp_free(atomic_load_explicit(&slots->entries->chunks[i], memory_order_relaxed));
    }
    (void)pthread_mutex_destroy(&slots->mutex);
}

static trp_slot_t *slot_table_at(trp_slot_table_t *slots, uint32_t slot)
{
    trp_slot_t *entry = trp_slot_table_entry(slots->entries, slot);
    TRP_ASSERT(entry != nullptr);
    return entry;
}

static bool slot_table_chunk_new(trp_slot_table_t *slots, uint32_t chunk_index)
{
    trp_slot_t *chunk = trp_calloc(TRP_SLOT_CHUNK_LEN, sizeof(*chunk));
    if (chunk == nullptr) {
        return false;
    }

    for (uint32_t i = 0; i < TRP_SLOT_CHUNK_LEN; i++) {
        atomic_init(&chunk[i].generation, 1);
    }

    /* Release: pairs with the acquire in trp_slot_table_entry. */
    atomic_store_explicit(&slots->entries->chunks[chunk_index], chunk, memory_order_release);
    return true;
}

/* With the mutex held. 0 when there is none. */
static uint32_t slot_table_take_fresh(trp_slot_table_t *slots)
{
    if (slots->fresh >= TRP_SLOT_ENTITIES) {
        return 0;
    }

    uint32_t chunk_index = slots->fresh >> TRP_SLOT_CHUNK_BITS;
    if (trp_slot_table_entry(slots->entries, slots->fresh) == nullptr && !slot_table_chunk_new(slots, chunk_index)) {
        return 0;
    }
    return slots->fresh++;
}

static uint32_t slot_table_take_freed(trp_slot_table_t *slots)
{
    uint32_t slot = slots->free_first;
    if (slot != 0) {
        slots->free_first = atomic_load_explicit(&slot_table_at(slots, slot)->next, memory_order_relaxed);
        if (slots->free_first == 0) {
            slots->free_last = 0;
        }
    }
    return slot;
}

troupe_err_t trp_slot_table_reserve(trp_slot_table_t *slots, trp_slot_reserve_t *reserve)
{
    TRP_ASSERT(reserve->len == 0);

    TRP_LOCK(&slots->mutex);
    while (reserve->len < TRP_SLOT_RESERVE_LEN) {
        uint32_t slot = slot_table_take_freed(slots);
        if (slot == 0) {
            slot = slot_table_take_fresh(slots);
        }
        if (slot == 0) {
            break;
        }
        uint32_t generation = trp_slot_generation(slot_table_at(slots, slot));
        reserve->ids[reserve->len++] = trp_id_make(slots->dispatcher, slot, generation);
    }

    if (reserve->len > 0) {
        return TROUPE_OK;
    }
    if (slots->fresh >= TRP_SLOT_ENTITIES) {
        return TROUPE_EFULL;
    }
    return TROUPE_ENOMEM;
}

/* With the mutex held. */
static void slot_table_append(trp_slot_table_t *slots, uint32_t slot)
{
    atomic_store_explicit(&slot_table_at(slots, slot)->next, 0, memory_order_relaxed);
    if (slots->free_last == 0) {
        slots->free_first = slot;
    } else {
        atomic_store_explicit(&slot_table_at(slots, slots->free_last)->next, slot, memory_order_relaxed);
    }
    slots->free_last = slot;
}

static void slot_table_flush_freed(trp_slot_table_t *slots)
{
    pthread_mutex_lock(&slots->mutex);
    for (uint32_t i = 0; i < slots->freed_len; i++) {
        slot_table_append(slots, slots->freed[i]);
    }
    pthread_mutex_unlock(&slots->mutex);
    slots->freed_len = 0;
}

/* ---- children without a name ----------------------------------------------------------------- */

/* The parent's dispatcher and slot, with a bit that tells it from a slot number of the free list. */
static uint32_t slot_table_parent_word(uint64_t parent)
{
    return (uint32_t)(parent >> 32) | TRP_SLOT_ASK;
}

void trp_slot_table_set_parent(trp_slot_t *entry, uint64_t parent)
{
    /* Release: a reader of this also sees the slot's current generation. */
    atomic_store_explicit(&entry->next, slot_table_parent_word(parent), memory_order_release);
}

bool trp_slot_table_has_child(trp_slot_table_t *slots, uint64_t id, uint64_t parent)
{
    const trp_slot_t *entry = trp_slot_table_entry(slots->entries, trp_id_slot(id));
    if (entry == nullptr || trp_id_generation(id) == 0) {
        return false;
    }

    /* Acquire: pairs with slot_table_leave. The first read of the generation rules out the previous occupant's
     * parent, and the second the next occupant's. */
    uint32_t generation = atomic_load_explicit(&entry->generation, memory_order_acquire);
    uint32_t word = atomic_load_explicit(&entry->next, memory_order_acquire);
    return generation == trp_id_generation(id) && word == slot_table_parent_word(parent) &&
           trp_slot_generation(entry) == generation;
}

/* ---- freeing --------------------------------------------------------------------------------- */

/* Clears the entry and returns its next generation. 0, which no id has, retires the slot. */
static uint32_t slot_table_leave(trp_slot_t *entry)
{
    uint32_t generation = trp_slot_generation(entry);
    if (generation == TRP_GENERATION_MAX) {
        generation = 0;
    } else {
        generation++;
    }

    entry->actor = nullptr;
    atomic_store_explicit(&entry->next, 0, memory_order_relaxed);
    /* Release: pairs with the acquire in trp_slot_table_has_child. */
    atomic_store_explicit(&entry->generation, generation, memory_order_release);
    return generation;
}

void trp_slot_table_free(trp_slot_table_t *slots, uint32_t slot)
{
    if (slot_table_leave(slot_table_at(slots, slot)) == 0) {
        return; /* Retired. */
    }

    slots->freed[slots->freed_len++] = slot;
    if (slots->freed_len == TRP_SLOT_RESERVE_LEN) {
        slot_table_flush_freed(slots);
    }
}
