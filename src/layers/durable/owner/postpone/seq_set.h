/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A set of entry numbers that knows its lowest. Neighbours share a word of 64 bits, so a million consecutive numbers
 * take half a megabyte. Zeroed memory is an empty set.
 *
 * Thread rule: a set belongs to its thread. */

#ifndef TROUPE_DURABLE_OWNER_POSTPONE_SEQ_SET_H
#define TROUPE_DURABLE_OWNER_POSTPONE_SEQ_SET_H

#include "base/map.h"

typedef struct trp_seq_set {
    trp_map_t words; /* No word is 0. */
    uint64_t len;
    uint64_t lowest; /* Only if the set is not empty. */
} trp_seq_set_t;

/* UINT64_MAX: the set is empty. */
static inline uint64_t trp_seq_set_lowest(const trp_seq_set_t *set)
{
    return set->len > 0 ? set->lowest : UINT64_MAX;
}

void trp_seq_set_fini(trp_seq_set_t *set);
bool trp_seq_set_has(const trp_seq_set_t *set, uint64_t seq);
/* ENOMEM. */
troupe_err_t trp_seq_set_add(trp_seq_set_t *set, uint64_t seq);
/* Returns whether the set had the number. */
bool trp_seq_set_remove(trp_seq_set_t *set, uint64_t seq);
/* Removes the numbers up to and including `seq`, and returns how many there were. */
uint64_t trp_seq_set_remove_up_to(trp_seq_set_t *set, uint64_t seq);

#endif
