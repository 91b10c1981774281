/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The ferry: the actor that takes what has come over a backplane to the couriers, and tells of
 * outages and gaps.
 *
 * Behind each batch it spreads a *fence*, a confirmed cast to nobody, whose receipt says that every
 * courier has got so far. To confirm each cast would keep them from writing several at once. */

#ifndef TROUPE_HUB_FERRY_H
#define TROUPE_HUB_FERRY_H

#include "hub/bridge_state.h"

/* As a child of `self`, before the backplane is started. Errors of troupe_spawn. */
troupe_err_t trp_ferry_spawn(troupe_actor_t *self, trp_bridge_t *bridge);

/* Makes it look at the bridge soon. Any thread. */
void trp_ferry_wake(trp_bridge_t *bridge);

#endif
