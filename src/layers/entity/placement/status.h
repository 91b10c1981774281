/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* This node's status: what it offers, and whether it may.
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_ENTITY_PLACEMENT_STATUS_H
#define TROUPE_ENTITY_PLACEMENT_STATUS_H

#include "entity/state.h"

/* Computes the status, and sends it to the peers that lack it. False: some still lack it. */
bool trp_status_step(trp_entities_t *entities, uint64_t now);

/* Tells the writer which other writers it must leave alone. */
void trp_status_spare_writers(trp_entities_t *entities);

#endif
