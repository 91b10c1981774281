/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* From a cast to the shard actors, by the hub's topic: those of all nodes, or with a backplane those of
 * this one.
 *
 * Thread rule: in the callbacks of `self`. */

#ifndef TROUPE_HUB_BROADCAST_PUBLISH_H
#define TROUPE_HUB_BROADCAST_PUBLISH_H

#include "hub/codec/broadcast_message.h"
#include "hub/connection/connection.h"
#include "hub/state.h"

/* The cast is good. Errors of troupe_publish. */
troupe_err_t trp_hub_spread(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_cast_t *cast);

/* ---- back-pressure --------------------------------------------------------------------------- */

/* Who can make work faster than it is done has to wait.
 *
 * Senders on other dispatchers are parked by their channels. Those beside a shard actor have none, and
 * many of them have many turns for its one: they are parked here. A shard actor is never parked, so
 * nobody waits in a target set.
 *
 * A client pays a *toll* in time for short requests that cost much, such as those of presence. Its
 * further requests wait when it owes too much.
 *
 * Thread rule: in a callback on the shard's dispatcher. */

/* The calling actor has sent a cast. */
void trp_hub_pace_sender(trp_hub_shard_t *shard);

/* The shard actor has handled a message. */
void trp_hub_pace_shard_actor(trp_hub_shard_t *shard);

void trp_hub_pace_toll(trp_hub_connection_t *connection, uint64_t toll_ns);

#endif
