/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Giving up a shard. Its entities must finish their handlers first, and the other keys should not wait for a slow one:
 *
 *     OPEN --> CLOSING --all entities have stopped--> ABSENT
 *               |   ^
 *     a handler |   | it has ended
 *       is slow v   |
 *             reopened: OPEN, and routers find it by probes (mail/router.h)
 *
 * An entity's own work could keep a handler open for ever. So no timer fires in a closing shard. An entity that is
 * still busy with such work after 100 ms also loses its subscriptions and consumers, and its timers stay off if the
 * shard reopens. An entity that is slow for a caller loses nothing while the shard can reopen. A handler from before
 * the move costs no subscriptions.
 *
 * No mail might ever come for an entity that only works by itself, so the old owner has the next one start it.
 *
 * Thread rule: owner dispatcher, outside callbacks. */

#ifndef TROUPE_ENTITY_REGION_MOVE_H
#define TROUPE_ENTITY_REGION_MOVE_H

#include "entity/local.h"

/* Begins to close a shard that placement gives up. */
void trp_move_begin(trp_local_t *local, trp_shard_t *shard);

/* Takes the next step for a shard that is closing or reopened, and sets its alarm. */
void trp_move_step(trp_local_t *local, trp_shard_t *shard);

/* Whether a reopened shard still waits for its slow handler. If not, that handler's caller may already be sending its
 * next request, which belongs to the next owner. May run inside any callback. */
bool trp_move_is_waiting(const trp_local_t *local, trp_shard_t *shard);

/* The hook `stops_timers`. May run inside the entity's activation. */
bool trp_move_stops_timers(const troupe_actor_t *cell);

#endif
