/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who is found by the hash of an address: one flat array with linear probing, twice as large when it is
 * three quarters full, half as large when it is an eighth full. Taking out moves the rest of a run up,
 * so that no graves are left: tables through which a flood of addresses has gone are as fast as before.
 *
 *     |   | a | b | b' |   | c |  ...      b' wanted the place of b
 *
 * The hash is the caller's, and must be keyed: outsiders choose the addresses.
 * Thread rule: a table belongs to its thread. */

#ifndef TROUPE_GATEWAY_UDP_PEER_TABLE_H
#define TROUPE_GATEWAY_UDP_PEER_TABLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

typedef struct trp_peer_slot {
    uint64_t hash;
    void *peer; /* NULL: free. */
} trp_peer_slot_t;

/* Zeroed memory is an empty table that has taken no memory yet. */
typedef struct trp_peer_table {
    trp_peer_slot_t *slots;
    size_t capacity; /* A power of two, or 0. */
    size_t len;
} trp_peer_table_t;

void trp_peer_table_fini(trp_peer_table_t *table);

/* Makes room for one more. ENOMEM: the table is as it was. */
troupe_err_t trp_peer_table_reserve(trp_peer_table_t *table);
/* Enters a peer that isn't there; there is room. */
void trp_peer_table_add(trp_peer_table_t *table, uint64_t hash, void *peer);
/* Takes out a peer that is there. A table that can't be made smaller stays as large as it was. */
void trp_peer_table_remove(trp_peer_table_t *table, uint64_t hash, const void *peer);

/* The peer with that hash of which `is_it` is true; NULL. */
static inline void *trp_peer_table_find(const trp_peer_table_t *table, uint64_t hash,
                                        bool (*is_it)(const void *peer, const void *key),
                                        const void *key)
{
    if (table->capacity == 0) {
        return NULL;
    }
    size_t mask = table->capacity - 1;
    for (size_t at = (size_t)hash & mask; table->slots[at].peer != NULL; at = (at + 1) & mask) {
        const trp_peer_slot_t *slot = &table->slots[at];
        if (slot->hash == hash && is_it(slot->peer, key)) {
            return slot->peer;
        }
    }
    return NULL;
}

#endif
