/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes broadcasts to a backplane. A broadcast that it refuses is counted and dropped. The other nodes later get a
 * gap notice, because they cannot detect an outage that affected only this node.
 *
 * Thread rule: any thread; a function that takes `self` runs in that actor's callbacks. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_OUT_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_OUT_H

#include "hub/backplane/bridge_state.h"

/* Checks that a valid broadcast fits in an envelope. ETOOBIG, which is counted; ENOMEM. */
troupe_err_t trp_bridge_check(trp_bridge_t *bridge, const trp_hub_broadcast_t *broadcast);

/* Delivers the broadcast on this node, and publishes it. After the errors above or those of trp_hub_publish, no client
 * gets it. A disconnected backplane is not an error. */
troupe_err_t trp_bridge_send(troupe_actor_t *self, trp_bridge_t *bridge, const trp_hub_broadcast_t *broadcast);

/* Schedules a gap notice, because envelopes may have been lost. `why` is logged; NULL for an outage, which already
 * was. */
void trp_bridge_owe_notice(trp_bridge_t *bridge, const char *why);

/* Sends a scheduled gap notice, if connected. */
void trp_bridge_send_notice(trp_bridge_t *bridge);

#endif
