/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/behavior/ask_table.h"

#include <string.h>

#include "base/array.h"
#include "base/assert.h"
#include "base/memory.h"

static_assert(TRP_ASK_TABLE_MAX <= TRP_ASK_COPY >> 32, "an ask's index leaves room for the marks");
static_assert(TRP_ASK_AGAIN >> 32 < TRP_SLOT_ASK, "the marks are beside the bit of all asks");

void trp_ask_table_init(trp_ask_table_t *asks, uint32_t dispatcher)
{
    memset(asks, 0, sizeof(*asks));
    asks->dispatcher = dispatcher;
}

void trp_ask_table_fini(trp_ask_table_t *asks)
{
    trp_free(asks->started_ns);
    trp_free(asks->waiters);
    trp_free(asks->traces);
    for (uint32_t i = 0; i < TRP_ASK_CHUNKS; i++) {
        trp_free(asks->chunks[i]);
    }
}

static TRP_NOINLINE trp_ask_t *ask_table_take_fresh(trp_ask_table_t *asks)
{
    if (asks->fresh == TRP_ASK_TABLE_MAX) {
        return nullptr;
    }

    trp_ask_t **chunk = &asks->chunks[asks->fresh >> TRP_ASK_CHUNK_BITS];
    if (*chunk == nullptr) {
        /* No huge page for the first chunk: most nodes touch little of it. */
        const size_t size = TRP_ASK_CHUNK_LEN * sizeof(**chunk);
        if (asks->fresh == 0) {
            *chunk = trp_alloc_aligned(sizeof(**chunk), size);
        } else {
            *chunk = trp_alloc_large(size);
        }
        if (*chunk == nullptr) {
            return nullptr;
        }
    }

    uint32_t index = asks->fresh++;
    trp_ask_t *ask = trp_ask_table_at(asks, index);
    *ask = (trp_ask_t){.id = trp_id_make(asks->dispatcher, index | TRP_SLOT_ASK, 1)};
    return ask;
}

trp_ask_t *trp_ask_table_take(trp_ask_table_t *asks)
{
    trp_ask_t *ask = asks->free_first;
    if (TRP_LIKELY(ask != nullptr)) {
        asks->free_first = ask->next_free;
    } else {
        ask = ask_table_take_fresh(asks);
    }

    if (ask != nullptr) {
        __atomic_store_n(&asks->len, asks->len + 1, __ATOMIC_RELAXED);
        ask->is_answered = false;
        ask->kind = TRP_ASK_PLAIN;
        ask->on_abandon = nullptr;
        ask->later = 0;
        ask->copies = 0;
        ask->refusals = 0;
    }

    return ask;
}

void trp_ask_table_put(trp_ask_table_t *asks, trp_ask_t *ask)
{
    TRP_ASSERT_DEBUG(!trp_wheel_is_armed(&ask->alarm.timer));
    TRP_ASSERT_DEBUG(!trp_list_is_linked(&ask->owner_link));

    ask->owner = nullptr;
    __atomic_store_n(&asks->len, asks->len - 1, __ATOMIC_RELAXED);
    if (TRP_UNLIKELY(trp_id_generation(ask->id) == UINT32_MAX)) {
        return; /* Retired. */
    }

    ask->id++; /* Advances the generation. */
    ask->next_free = nullptr;
    if (asks->free_first == nullptr) {
        asks->free_first = ask;
    } else {
        asks->free_last->next_free = ask;
    }
    asks->free_last = ask;
}

TRP_NOINLINE void trp_ask_table_set_waiter(trp_ask_table_t *asks, uint64_t id, troupe_ref_t waiter)
{
    uint32_t at = asks->waiters_capacity;
    if (TRP_ARRAY_RESERVE(asks->waiters, asks->waiters_capacity, asks->fresh, 64) != TROUPE_OK) {
        return;
    }

    for (; at < asks->waiters_capacity; at++) {
        asks->waiters[at].ask = 0;
    }

    asks->waiters[trp_id_slot(id) - TRP_SLOT_ASK] = (trp_ask_waiter_t){.ask = id, .ref = waiter};
}

troupe_ref_t trp_ask_table_waiter(const trp_ask_table_t *asks, uint64_t id)
{
    const uint32_t index = trp_id_slot(id) - TRP_SLOT_ASK;
    if (index >= asks->waiters_capacity || asks->waiters[index].ask != id) {
        return troupe_ref_none();
    }
    return asks->waiters[index].ref;
}
