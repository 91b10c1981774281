/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Wards: memory that any actor of a node may use for as long as there are actors, and that
 * therefore belongs to the node.
 *
 * Thread rule: any thread adds; the end comes when no other is left. */

#ifndef TROUPE_ACTOR_WARD_H
#define TROUPE_ACTOR_WARD_H

#include <stdatomic.h>
#include <stddef.h>

/* Embedded in what it stands for. */
typedef struct trp_ward {
    struct trp_ward *next;
    void (*destroy)(struct trp_ward *ward);
} trp_ward_t;

typedef _Atomic(trp_ward_t *) trp_wards_t;

static inline void trp_wards_add(trp_wards_t *wards, trp_ward_t *ward)
{
    ward->next = atomic_exchange(wards, ward);
}

/* The youngest first. */
static inline void trp_wards_end(trp_wards_t *wards)
{
    for (trp_ward_t *ward = atomic_exchange(wards, NULL), *next = NULL; ward != NULL; ward = next) {
        next = ward->next;
        ward->destroy(ward);
    }
}

#endif
