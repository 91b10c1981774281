/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The sync actor drives a hub's replication: it supplies ticks, sends the sync messages, and reports the changes.
 *
 * Thread rule: in the root actor's init, before it spawns the shard actors. */

#ifndef TROUPE_HUB_PRESENCE_SYNC_ACTOR_H
#define TROUPE_HUB_PRESENCE_SYNC_ACTOR_H

#include "hub/state.h"

/* Does nothing for a hub without presence. Errors of troupe_spawn. */
troupe_err_t trp_sync_actor_spawn(troupe_actor_t *self, troupe_hub_t *hub);

#endif
