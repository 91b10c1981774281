/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The inbound actor passes broadcasts from a backplane to the shard actors, and reports outages and gaps.
 *
 * After each batch it sends a *fence*: a confirmed broadcast without recipients, whose receipt shows that every shard
 * actor has handled the batch. Confirming each broadcast would prevent batched writes. */

#ifndef TROUPE_HUB_BACKPLANE_INBOUND_ACTOR_H
#define TROUPE_HUB_BACKPLANE_INBOUND_ACTOR_H

#include "hub/backplane/bridge_state.h"

/* As a child of `self`, before the backplane is started. Errors of troupe_spawn. */
troupe_err_t trp_inbound_actor_spawn(troupe_actor_t *self, trp_bridge_t *bridge);

/* Makes the actor check the bridge soon. Any thread. */
void trp_inbound_actor_wake(trp_bridge_t *bridge);

#endif
