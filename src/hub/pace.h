/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who can make work faster than it is done has to wait.
 *
 * Senders on other dispatchers are parked by their channels. Those beside a courier have none, and
 * many of them have many turns for its one: they are parked here. A courier is never parked, so
 * nobody waits in a circle.
 *
 * A client pays a *toll* in time for short requests that cost much, such as those of presence. Its
 * further requests wait when it owes too much.
 *
 * Thread rule: in a callback on the shard's dispatcher. */

#ifndef TROUPE_HUB_PACE_H
#define TROUPE_HUB_PACE_H

#include "hub/connection.h"

/* The calling actor has sent a cast. */
void trp_hub_pace_sender(trp_hub_shard_t *shard);

/* The courier has handled a message. */
void trp_hub_pace_courier(trp_hub_shard_t *shard);

void trp_hub_pace_toll(trp_hub_connection_t *connection, uint64_t toll_ns);

#endif
