/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Placement tells other nodes what this node offers, works out which shards it wants, claims those, and gives up the
 * rest. An event only updates the known facts. A *step* then acts on all of them.
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_ENTITY_PLACEMENT_PLACEMENT_H
#define TROUPE_ENTITY_PLACEMENT_PLACEMENT_H

#include "entity/state.h"
#include "net/link/event.h"

/* A task without a payload. */
void trp_placement_on_poke(trp_dispatcher_t *d, void *payload, size_t size);

/* A task with the flags of a RESUME, in one byte. It obeys them, and sends them to all members. */
void trp_placement_on_resume(trp_dispatcher_t *d, void *payload, size_t size);

/* The link's hooks. `context` is the module. */
void trp_placement_on_link(void *context, trp_dispatcher_t *d, const trp_link_event_t *event);
void trp_placement_on_control(void *context, trp_dispatcher_t *d, uint64_t uid, trp_view_t data);

void trp_placement_on_member(trp_entities_t *entities, trp_dispatcher_t *d, const troupe_member_event_t *event);

#endif
