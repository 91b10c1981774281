/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/udp/peer_table.h"

#include "base/assert.h"
#include "base/memory.h"

#define TABLE_CAPACITY_MIN 64u

void trp_peer_table_fini(trp_peer_table_t *table)
{
    trp_free(table->slots);
    *table = (trp_peer_table_t){NULL, 0, 0};
}

static void table_put(trp_peer_table_t *table, uint64_t hash, void *peer)
{
    size_t mask = table->capacity - 1;
    size_t at = (size_t)hash & mask;
    while (table->slots[at].peer != NULL) {
        at = (at + 1) & mask;
    }
    table->slots[at] = (trp_peer_slot_t){hash, peer};
}

static troupe_err_t table_resize(trp_peer_table_t *table, size_t capacity)
{
    trp_peer_table_t other = {trp_calloc(capacity, sizeof(trp_peer_slot_t)), capacity, table->len};
    if (other.slots == NULL) {
        return TROUPE_ENOMEM;
    }
    for (size_t i = 0; i < table->capacity; i++) {
        if (table->slots[i].peer != NULL) {
            table_put(&other, table->slots[i].hash, table->slots[i].peer);
        }
    }
    trp_free(table->slots);
    *table = other;
    return TROUPE_OK;
}

troupe_err_t trp_peer_table_reserve(trp_peer_table_t *table)
{
    if (table->len < table->capacity / 4 * 3) {
        return TROUPE_OK;
    }
    return table_resize(table, table->capacity == 0 ? TABLE_CAPACITY_MIN : table->capacity * 2);
}

void trp_peer_table_add(trp_peer_table_t *table, uint64_t hash, void *peer)
{
    TRP_ASSERT(table->len < table->capacity);
    table_put(table, hash, peer);
    table->len++;
}

/* Whoever probed past the free place comes into it, unless it lies before where they would begin. */
static void table_close_gap(trp_peer_table_t *table, size_t gap)
{
    size_t mask = table->capacity - 1;
    for (size_t at = (gap + 1) & mask; table->slots[at].peer != NULL; at = (at + 1) & mask) {
        size_t wanted = (size_t)table->slots[at].hash & mask;
        if (((at - wanted) & mask) >= ((at - gap) & mask)) {
            table->slots[gap] = table->slots[at];
            gap = at;
        }
    }
    table->slots[gap].peer = NULL;
}

void trp_peer_table_remove(trp_peer_table_t *table, uint64_t hash, const void *peer)
{
    TRP_ASSERT(table->len > 0);
    size_t mask = table->capacity - 1;
    size_t at = (size_t)hash & mask;
    while (table->slots[at].peer != peer) {
        TRP_ASSERT(table->slots[at].peer != NULL);
        at = (at + 1) & mask;
    }
    table_close_gap(table, at);
    table->len--;
    if (table->capacity > TABLE_CAPACITY_MIN && table->len < table->capacity / 8) {
        (void)table_resize(table, table->capacity / 2);
    }
}
