/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A map from a 64-bit key to the elements that have it, oldest first. Each element embeds a link.
 *
 *     key -> {len, first} -> link <-> link <-> link       a ring
 *
 * Thread rule: a multimap belongs to its thread, or its owner locks. */

#ifndef TROUPE_BASE_MULTIMAP_H
#define TROUPE_BASE_MULTIMAP_H

#include "base/hash_table.h"

/* Zeroed memory is an empty multimap. trp_hash_table_fini ends it. */
typedef trp_hash_table_t trp_multimap_t;

/* Zeroed memory is a link that is in no multimap. */
typedef struct trp_multimap_link {
    struct trp_multimap_link *prev, *next;
    uint64_t key;
} trp_multimap_link_t;

typedef struct trp_multimap_ring {
    trp_multimap_link_t *first; /* NULL: no element has the key. */
    uint64_t key;
    size_t len;
} trp_multimap_ring_t;

/* Makes sure that the next `len` additions succeed. Returns false without memory. */
bool trp_multimap_reserve(trp_multimap_t *map, size_t len);
void trp_multimap_add(trp_multimap_t *map, trp_multimap_link_t *link, uint64_t key);
/* Does nothing if the link is in no multimap. */
void trp_multimap_remove(trp_multimap_t *map, trp_multimap_link_t *link);
trp_multimap_ring_t trp_multimap_find(const trp_multimap_t *map, uint64_t key);

#endif
