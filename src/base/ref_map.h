/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A map from an actor's reference to a number that is not 0.
 *
 * Thread rule: a map belongs to its thread. */

#ifndef TROUPE_BASE_REF_MAP_H
#define TROUPE_BASE_REF_MAP_H

#include <troupe/actor.h>

#include "base/hash_table.h"

/* Zeroed memory is an empty map. trp_hash_table_fini ends it. */
typedef trp_hash_table_t trp_ref_map_t;

typedef struct trp_ref_map_slot {
    size_t value; /* 0: the slot is free. */
    troupe_ref_t ref;
} trp_ref_map_slot_t;

/* 0: the map lacks the reference. */
size_t trp_ref_map_get(const trp_ref_map_t *map, troupe_ref_t ref);
/* The value 0 removes the reference. Returns false if there is no memory for a new one. */
bool trp_ref_map_set(trp_ref_map_t *map, troupe_ref_t ref, size_t value);
/* The slot at an index below trp_hash_table_capacity. */
const trp_ref_map_slot_t *trp_ref_map_at(const trp_ref_map_t *map, size_t at);

#endif
