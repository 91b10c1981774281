/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The open-addressed table: one flat array with linear probing. Removal moves the rest of a run up,
 * so there are no tombstones, and a table is as fast after heavy churn as before.
 *
 *     |   | a | b | b' |   | c |  ...      b' wanted the slot of b
 *
 * The user defines the slot and describes it in a `static const` kind. The functions on the path of
 * messages are inline, so the kind and the callbacks fold into a loop for that slot type. If peers
 * choose the keys, the hash must be keyed.
 *
 * Thread rule: a table belongs to its thread, or its owner locks. */

#ifndef TROUPE_BASE_HASH_TABLE_H
#define TROUPE_BASE_HASH_TABLE_H

#include <stdint.h>
#include <string.h>

#include <troupe/error.h>

#include "base/assert.h"
#include "base/attr.h"

/* Zeroed memory is an empty table without slots. */
typedef struct trp_hash_table {
    void *slots;
    size_t mask; /* The number of slots, a power of two, minus one. */
    size_t len;
} trp_hash_table_t;

typedef struct trp_hash_kind {
    size_t slot_size;
    size_t tag_size; /* The size of the slot's first member, which is zero exactly in free slots; 8 at most. */
    /* The hash of a used slot; `context` is what the caller of reserve or remove passed. NULL for a
     * table that is reserved once and never removed from. */
    uint64_t (*hash)(const void *slot, const void *context);
    bool is_dense; /* Fills to three quarters instead of half. */
} trp_hash_kind_t;

typedef bool (*trp_hash_match_fn)(const void *slot, const void *key);

void trp_hash_table_fini(trp_hash_table_t *table);

static TRP_ALWAYS_INLINE size_t trp_hash_table_len_max(const trp_hash_kind_t *kind, size_t capacity)
{
    return kind->is_dense ? capacity / 4 * 3 : capacity / 2;
}

/* How many slots `len` entries need. */
size_t trp_hash_table_slots_for(const trp_hash_kind_t *kind, size_t len);

/* Moves the entries into as many slots as `len` entries need. ENOMEM: the table is as it was. */
troupe_err_t trp_hash_table_resize(trp_hash_table_t *table, const trp_hash_kind_t *kind, size_t len,
                                   const void *context);

/* Makes space for `len` entries in all. ENOMEM: the table is as it was. */
static TRP_ALWAYS_INLINE troupe_err_t trp_hash_table_reserve(trp_hash_table_t *table, const trp_hash_kind_t *kind,
                                                             size_t len, const void *context)
{
    if (table->slots != nullptr && len <= trp_hash_table_len_max(kind, table->mask + 1)) {
        return TROUPE_OK;
    }
    return trp_hash_table_resize(table, kind, len, context);
}

static inline size_t trp_hash_table_capacity(const trp_hash_table_t *table)
{
    return table->slots != nullptr ? table->mask + 1 : 0;
}

static TRP_ALWAYS_INLINE void *trp_hash_table_at(const trp_hash_table_t *table, const trp_hash_kind_t *kind, size_t at)
{
    return (char *)table->slots + at * kind->slot_size;
}

static TRP_ALWAYS_INLINE bool trp_hash_table_is_used(const trp_hash_kind_t *kind, const void *slot)
{
    uint64_t tag = 0;
    memcpy(&tag, slot, kind->tag_size);
    return tag != 0;
}

/* The slot that matches the key, or else the free one that ends the run. The table must have slots.
 * With `matches` NULL, nothing matches. */
static TRP_ALWAYS_INLINE void *trp_hash_table_probe(const trp_hash_table_t *table, const trp_hash_kind_t *kind,
                                                    uint64_t hash, trp_hash_match_fn matches, const void *key)
{
    for (size_t at = (size_t)hash & table->mask;; at = (at + 1) & table->mask) {
        void *slot = trp_hash_table_at(table, kind, at);
        if (!trp_hash_table_is_used(kind, slot) || (matches != nullptr && matches(slot, key))) {
            return slot;
        }
    }
}

/* The slot that matches the key; NULL if there is none. */
static TRP_ALWAYS_INLINE void *trp_hash_table_find(const trp_hash_table_t *table, const trp_hash_kind_t *kind,
                                                   uint64_t hash, trp_hash_match_fn matches, const void *key)
{
    /* An empty table may have no slots to probe. */
    void *slot = table->len > 0 ? trp_hash_table_probe(table, kind, hash, matches, key) : nullptr;
    return slot != nullptr && trp_hash_table_is_used(kind, slot) ? slot : nullptr;
}

/* The slot for a key that is not in the table, which the caller must fill. Space must be reserved. */
static TRP_ALWAYS_INLINE void *trp_hash_table_add(trp_hash_table_t *table, const trp_hash_kind_t *kind, uint64_t hash)
{
    TRP_ASSERT(table->len < table->mask);
    table->len++;
    return trp_hash_table_probe(table, kind, hash, nullptr, nullptr);
}

/* Frees a used slot. Each later entry of the run moves into the gap, unless its home lies behind it. */
static TRP_ALWAYS_INLINE void trp_hash_table_remove(trp_hash_table_t *table, const trp_hash_kind_t *kind, void *slot,
                                                    const void *context)
{
    TRP_ASSERT(trp_hash_table_is_used(kind, slot));

    const trp_hash_table_t same = *table;
    size_t gap = (size_t)((char *)slot - (char *)same.slots) / kind->slot_size;
    for (size_t at = (gap + 1) & same.mask;; at = (at + 1) & same.mask) {
        void *next = trp_hash_table_at(&same, kind, at);
        if (!trp_hash_table_is_used(kind, next)) {
            break;
        }

        const size_t from_home = (at - (size_t)kind->hash(next, context)) & same.mask;
        const size_t from_gap = (at - gap) & same.mask;
        if (from_home >= from_gap) {
            memcpy(slot, next, kind->slot_size);
            slot = next;
            gap = at;
        }
    }

    memset(slot, 0, kind->tag_size);
    table->len = same.len - 1;
}

#endif
