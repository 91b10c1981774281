/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The root actor is the parent of a hub's other actors on a node. It broadcasts for plain threads, and collects
 * receipts. Its args are a pointer to the hub. */

#ifndef TROUPE_HUB_ROOT_ACTOR_H
#define TROUPE_HUB_ROOT_ACTOR_H

#include <troupe/actor.h>

extern const troupe_behavior_t trp_hub_root_actor_behavior;

#endif
