/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The inbound actor: the actor that takes what has come over a backplane to the shard actors, and tells of
 * outages and gaps.
 *
 * Behind each batch it spreads a *fence*, a confirmed cast to nobody, whose receipt says that every
 * shard actor has got so far. To confirm each cast would keep them from writing several at once. */

#ifndef TROUPE_HUB_BACKPLANE_INBOUND_ACTOR_H
#define TROUPE_HUB_BACKPLANE_INBOUND_ACTOR_H

#include "hub/backplane/bridge_state.h"

/* As a child of `self`, before the backplane is started. Errors of troupe_spawn. */
troupe_err_t trp_inbound_actor_spawn(troupe_actor_t *self, trp_bridge_t *bridge);

/* Makes it look at the bridge soon. Any thread. */
void trp_inbound_actor_wake(trp_bridge_t *bridge);

#endif
