/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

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

#ifndef TROUPE_HUB_BROADCAST_BACKPRESSURE_H
#define TROUPE_HUB_BROADCAST_BACKPRESSURE_H

#include "hub/connection/connection.h"

/* The calling actor has sent a cast. */
void trp_hub_pace_sender(trp_hub_shard_t *shard);

/* The shard actor has handled a message. */
void trp_hub_pace_shard_actor(trp_hub_shard_t *shard);

void trp_hub_pace_toll(trp_hub_connection_t *connection, uint64_t toll_ns);

#endif
