/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* From a cast to the shard actors, by the hub's topic: those of all nodes, or with a backplane those of
 * this one.
 *
 * Thread rule: in the callbacks of `self`. */

#ifndef TROUPE_HUB_BROADCAST_PUBLISH_H
#define TROUPE_HUB_BROADCAST_PUBLISH_H

#include "hub/codec/broadcast_message.h"
#include "hub/state.h"

/* The cast is good. Errors of troupe_publish. */
troupe_err_t trp_hub_spread(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_cast_t *cast);

#endif
