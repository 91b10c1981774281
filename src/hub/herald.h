/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The herald tells joins and leaves on its own node: to the couriers, for the members of the group,
 * and to the program's watchers.
 *
 * Thread rule: in the callbacks of `self`, which is the roster. */

#ifndef TROUPE_HUB_HERALD_H
#define TROUPE_HUB_HERALD_H

#include "hub/attendance.h"
#include "hub/state.h"

typedef struct trp_herald {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_table_t watchers;
    uint64_t number;        /* Of the change that is being told, from 1. */
    uint32_t couriers_told; /* Of that one. */
} trp_herald_t;

void trp_herald_init(trp_herald_t *herald, troupe_actor_t *self, troupe_hub_t *hub);
void trp_herald_fini(trp_herald_t *herald);

/* As troupe_hub_presence_watch and _unwatch. */
void trp_herald_watch(trp_herald_t *herald, troupe_ref_t who, troupe_text_t prefix);
void trp_herald_unwatch(trp_herald_t *herald, troupe_ref_t who);

/* After an error of troupe_tell it must get the same change again, and goes on where it was. */
troupe_err_t trp_herald_tell(trp_herald_t *herald, trp_change_t *change);

#endif
