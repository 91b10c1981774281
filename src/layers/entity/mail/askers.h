/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The askers that an entity has not answered. An entity may keep an asker's reference and answer later, but that memory
 * does not move. So a move fails these asks, which would otherwise wait for their timeouts.
 *
 * An entity may also have passed the reference on, for another actor to answer. So an entry can outlive its ask, and is
 * removed after its deadline.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_MAIL_ASKERS_H
#define TROUPE_ENTITY_MAIL_ASKERS_H

#include "entity/local.h"

/* The hooks `keeps_asker` and `answers`. */
void trp_askers_add(troupe_actor_t *cell, troupe_ref_t asker, trp_deadline_t deadline);
void trp_askers_remove(troupe_actor_t *cell, troupe_ref_t asker);

/* The entity has ended. If it moves, its askers get ESTOPPED. */
void trp_askers_end(trp_entity_t *entity, bool is_moving);

#endif
