/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The sync actor: the actor that drives a hub's replication. It gives it the time, sends its sync messages, and
 * has its changes told.
 *
 * Thread rule: in the root actor's init, before it spawns the shard actors. */

#ifndef TROUPE_HUB_PRESENCE_SYNC_ACTOR_H
#define TROUPE_HUB_PRESENCE_SYNC_ACTOR_H

#include "hub/state.h"

/* Does nothing for a hub without presence. Errors of troupe_spawn. */
troupe_err_t trp_sync_actor_spawn(troupe_actor_t *self, troupe_hub_t *hub);

#endif
