/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Handlers by number or by name. Numbers index an array while that wastes little, and are in a hash
 * table otherwise. The keys are the program's: no peer can choose what is in a table.
 *
 *     number 3 --> places[3] = row + 1          dense
 *     number 70000 --> {row + 1, 70000}             sparse
 *
 * Thread rule: built once, then immutable and for any thread. */

#ifndef TROUPE_PROTOCOL_KEY_TABLE_H
#define TROUPE_PROTOCOL_KEY_TABLE_H

#include "base/hash.h"
#include "base/hash_table.h"
#include "base/view.h"

constexpr uint32_t TRP_ROW_NONE = UINT32_MAX;

typedef struct trp_key_slot {
    uint32_t place; /* Row + 1; 0: free. */
    uint32_t number;
} trp_key_slot_t;

static const trp_hash_kind_t trp_key_slot_kind = {
    .slot_size = sizeof(trp_key_slot_t), .tag_size = sizeof(uint32_t), .hash = nullptr, .is_dense = false};

static inline bool trp_key_slot_matches(const void *slot, const void *number)
{
    return ((const trp_key_slot_t *)slot)->number == *(const uint32_t *)number;
}

/* For both tables, zeroed memory is an empty table. */
typedef struct trp_key_numbers {
    uint32_t *places; /* NULL: not dense. */
    size_t place_len;
    trp_hash_table_t sparse;
} trp_key_numbers_t;

typedef trp_hash_table_t trp_key_names_t;

/* Makes room for `len` numbers up to `number_max`. ENOMEM. */
troupe_err_t trp_key_numbers_init(trp_key_numbers_t *numbers, size_t len, uint32_t number_max);
void trp_key_numbers_fini(trp_key_numbers_t *numbers);
/* Adds a new number. The table must have space for it. */
void trp_key_numbers_add(trp_key_numbers_t *numbers, uint32_t number, uint32_t row);

/* TRP_ROW_NONE when there is none. */
static inline uint32_t trp_key_numbers_find(const trp_key_numbers_t *numbers, uint32_t number)
{
    if (number < numbers->place_len) {
        return numbers->places[number] - 1u;
    }
    if (numbers->sparse.slots == nullptr) {
        return TRP_ROW_NONE;
    }

    const trp_key_slot_t *slot =
        trp_hash_table_probe(&numbers->sparse, &trp_key_slot_kind, trp_hash_u64(number), trp_key_slot_matches, &number);
    return slot->place - 1u;
}

/* The same for names, which are borrowed. trp_hash_table_fini frees the table. */
troupe_err_t trp_key_names_init(trp_key_names_t *names, size_t len);
void trp_key_names_add(trp_key_names_t *names, trp_view_t name, uint32_t row);
uint32_t trp_key_names_find(const trp_key_names_t *names, trp_view_t name);

#endif
