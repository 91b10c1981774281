/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The tables of numbers and of names. */

#include "protocol/key_table.h"

#include "base/memory.h"
#include "protocol/limits.h"

/* The seed need not be secret, because no peer chooses the table's keys. */
constexpr uint64_t KEY_TABLE_SEED = 0x9e3779b97f4a7c15;

/* ---- numbers --------------------------------------------------------------------------------- */

troupe_err_t trp_key_numbers_init(trp_key_numbers_t *numbers, size_t len, uint32_t number_max)
{
    *numbers = (trp_key_numbers_t){};
    if (number_max >= TRP_PROTOCOL_DENSE_MIN && number_max / TRP_PROTOCOL_SPARSE_MAX >= len) {
        return trp_hash_table_reserve(&numbers->sparse, &trp_key_slot_kind, len, nullptr);
    }

    numbers->places = trp_calloc((size_t)number_max + 1, sizeof(*numbers->places));
    if (numbers->places == nullptr) {
        return TROUPE_ENOMEM;
    }

    numbers->place_len = (size_t)number_max + 1;
    return TROUPE_OK;
}

void trp_key_numbers_fini(trp_key_numbers_t *numbers)
{
    trp_free(numbers->places);
    trp_hash_table_fini(&numbers->sparse);
    *numbers = (trp_key_numbers_t){};
}

void trp_key_numbers_add(trp_key_numbers_t *numbers, uint32_t number, uint32_t row)
{
    TRP_ASSERT(trp_key_numbers_find(numbers, number) == TRP_ROW_NONE);

    if (numbers->places != nullptr) {
        TRP_ASSERT(number < numbers->place_len);
        numbers->places[number] = row + 1;
    } else {
        trp_key_slot_t *slot = trp_hash_table_add(&numbers->sparse, &trp_key_slot_kind, trp_hash_u64(number));
        *slot = (trp_key_slot_t){.place = row + 1, .number = number};
    }
}

/* ---- names ----------------------------------------------------------------------------------- */

/* The stored hash rejects most unknown names without a comparison. */
typedef struct key_table_name {
    uint32_t place; /* Row + 1; 0: free. */
    uint32_t hash;
    trp_view_t name;
} key_table_name_t;

static const trp_hash_kind_t key_table_kind = {
    .slot_size = sizeof(key_table_name_t), .tag_size = sizeof(uint32_t), .hash = nullptr, .is_dense = false};

static key_table_name_t key_table_name(trp_view_t name, uint32_t place)
{
    return (key_table_name_t){
        .place = place, .hash = (uint32_t)trp_hash_bytes(name.data, name.size, KEY_TABLE_SEED), .name = name};
}

static bool key_table_matches(const void *slot, const void *key)
{
    const key_table_name_t *a = slot;
    const key_table_name_t *b = key;
    return a->hash == b->hash && trp_view_equal(a->name, b->name);
}

troupe_err_t trp_key_names_init(trp_key_names_t *names, size_t len)
{
    *names = (trp_key_names_t){};
    return trp_hash_table_reserve(names, &key_table_kind, len, nullptr);
}

void trp_key_names_add(trp_key_names_t *names, trp_view_t name, uint32_t row)
{
    const key_table_name_t entry = key_table_name(name, row + 1);
    *(key_table_name_t *)trp_hash_table_add(names, &key_table_kind, entry.hash) = entry;
}

uint32_t trp_key_names_find(const trp_key_names_t *names, trp_view_t name)
{
    if (names->len == 0) {
        return TRP_ROW_NONE;
    }

    const key_table_name_t key = key_table_name(name, 0);
    const key_table_name_t *slot = trp_hash_table_probe(names, &key_table_kind, key.hash, key_table_matches, &key);
    return slot->place - 1u;
}
