/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The heaviest keys of a stream, in fixed memory: the Space-Saving algorithm (Metwally, Agrawal and El Abbadi, 2005).
 * A key with more than 1/TRP_TOP_KEYS_LEN of the total weight is always there. Zeroed, the table is empty.
 *
 * Thread rule: a table belongs to its thread. */

#ifndef TROUPE_BASE_TOP_KEYS_H
#define TROUPE_BASE_TOP_KEYS_H

#include <stdint.h>

constexpr uint32_t TRP_TOP_KEYS_LEN = 64;

typedef struct trp_top_key {
    uint64_t key;
    uint64_t weight;    /* Since the key took this place. */
    uint64_t inherited; /* From the keys that had the place before. */
    uint64_t additions; /* That make up `weight`. */
} trp_top_key_t;

typedef struct trp_top_keys {
    uint64_t total;
    uint32_t len;
    trp_top_key_t items[TRP_TOP_KEYS_LEN];
} trp_top_keys_t;

/* Returns the key's item. It keeps its place until a sort, or until another key takes it. */
const trp_top_key_t *trp_top_keys_add(trp_top_keys_t *top, uint64_t key, uint64_t weight);
/* Puts the heaviest first. */
void trp_top_keys_sort(trp_top_keys_t *top);

#endif
