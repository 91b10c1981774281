/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes broadcasts to the hub's topic. It reaches the shard actors of all nodes, or with a backplane only local
 * ones.
 *
 * Thread rule: in the callbacks of `self`. */

#ifndef TROUPE_HUB_BROADCAST_PUBLISH_H
#define TROUPE_HUB_BROADCAST_PUBLISH_H

#include "hub/codec/broadcast_message.h"
#include "hub/connection/connection.h"
#include "hub/state.h"

/* The broadcast must be valid. Errors of troupe_publish. */
troupe_err_t trp_hub_publish(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast);

/* ---- back-pressure --------------------------------------------------------------------------- */

/* Senders on other dispatchers are parked by their channels. Senders on the shard actor's own dispatcher have no
 * channel, and together get many turns for each of its turns, so they are parked here. A shard actor is never
 * parked, so waiting cannot form a cycle.
 *
 * A client is charged time for short requests that are expensive, such as those of presence. When its credit is used
 * up, its further requests wait.
 *
 * Thread rule: in a callback on the shard's dispatcher. */

/* Call for each broadcast sent. Parks the calling actor if the shard actor is behind. */
void trp_hub_pace_sender(trp_hub_shard_t *shard);

/* Call after each message of the shard actor. Releases the senders once it has caught up. */
void trp_hub_pace_shard_actor(trp_hub_shard_t *shard);

void trp_hub_pace_client(trp_hub_connection_t *connection, uint64_t cost_ns);

#endif
