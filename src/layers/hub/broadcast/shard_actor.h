/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shard actor: the actor that takes the hub's broadcasts on one dispatcher, and delivers them to the
 * connections there. Its args are a pointer to the hub. */

#ifndef TROUPE_HUB_BROADCAST_SHARD_ACTOR_H
#define TROUPE_HUB_BROADCAST_SHARD_ACTOR_H

#include <troupe/actor.h>

extern const troupe_behavior_t trp_hub_shard_actor_behavior;

#endif
