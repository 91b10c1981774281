/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Growing and shrinking open-addressed tables. */

#include "base/hash_table.h"

#include "base/memory.h"
#include "base/number.h"

constexpr uint32_t HASH_TABLE_LEN_MIN = 8; /* A table that allocates has space for so many entries. */

void trp_hash_table_fini(trp_hash_table_t *table)
{
    trp_free(table->slots);
    *table = (trp_hash_table_t){};
}

size_t trp_hash_table_slots_for(const trp_hash_kind_t *kind, size_t len)
{
    size_t capacity = 2;
    while (trp_hash_table_len_max(kind, capacity) < len) {
        capacity *= 2;
    }
    return capacity;
}

troupe_err_t trp_hash_table_resize(trp_hash_table_t *table, const trp_hash_kind_t *kind, size_t len,
                                   const void *context)
{
    TRP_ASSERT(len >= table->len);

    const size_t capacity = trp_hash_table_slots_for(kind, trp_max(len, HASH_TABLE_LEN_MIN));
    trp_hash_table_t other = {.slots = trp_calloc(capacity, kind->slot_size), .mask = capacity - 1, .len = 0};
    if (other.slots == nullptr) {
        return TROUPE_ENOMEM;
    }

    for (size_t at = 0; other.len < table->len; at++) {
        const void *slot = trp_hash_table_at(table, kind, at);
        if (trp_hash_table_is_used(kind, slot)) {
            void *moved = trp_hash_table_add(&other, kind, kind->hash(slot, context));
            memcpy(moved, slot, kind->slot_size);
        }
    }

    trp_free(table->slots);
    *table = other;
    return TROUPE_OK;
}
