/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Collects the members' last writes for this node's writer, which waits for them after an outage (fence/loss/recheck.h).
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_ENTITY_PLACEMENT_LAST_WRITES_H
#define TROUPE_ENTITY_PLACEMENT_LAST_WRITES_H

#include "entity/state.h"

/* Asks the members that have not answered yet. False: call it again soon, because a broken session loses messages. */
bool trp_last_writes_step(trp_entities_t *entities);

void trp_last_writes_on_ask(trp_entities_t *entities, const trp_entity_peer_t *peer,
                            uint64_t round);
void trp_last_writes_on_answer(trp_entities_t *entities, trp_entity_peer_t *peer,
                               const trp_control_t *answer);

#endif
