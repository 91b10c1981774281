/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds, refreshes and disconnects the connections of a session. An *order* does so on all nodes. It is a broadcast to
 * a connection that does not exist. Its data is the array [session, groups...].
 *
 * Thread rule: in a shard actor's callbacks. */

#ifndef TROUPE_HUB_SESSIONS_H
#define TROUPE_HUB_SESSIONS_H

#include "hub/codec/broadcast_message.h"
#include "hub/state.h"

void trp_hub_sessions_take_order(trp_hub_shard_t *shard, const trp_hub_broadcast_t *broadcast);

#endif
