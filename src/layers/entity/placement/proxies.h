/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Chooses the proxy for this node's writer, and passes the members' calls to that writer (fence/proxy.h).
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_ENTITY_PLACEMENT_PROXIES_H
#define TROUPE_ENTITY_PLACEMENT_PROXIES_H

#include "entity/state.h"

/* Tells the writer which member could be its proxy, and whether the node still has durable shards. */
void trp_proxies_step(trp_entities_t *entities);

/* Whether this node's own engine works, so that it can be a member's proxy. */
bool trp_proxies_can_serve(trp_entities_t *entities);

/* Whether a takeover would discard writes or mail that this node can still save, through its engine or a proxy. */
bool trp_proxies_has_unsaved(trp_entities_t *entities);

/* Takes a part of a member's call, or its request for a part of the answer. */
void trp_proxies_on_call(trp_entities_t *entities, trp_entity_peer_t *peer, const trp_control_t *part);

/* Takes a part of the answer to this node's call. */
void trp_proxies_on_answer(trp_entities_t *entities, const trp_entity_peer_t *peer, const trp_control_t *part);

#endif
