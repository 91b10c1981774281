/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The way out over a backplane. What it does not take is counted and not kept: the other nodes are
 * sent a notice of the gap instead, as they can't know of an outage that was this node's alone.
 *
 * Thread rule: any thread; what takes `self` in its callbacks. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_OUT_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_OUT_H

#include "hub/backplane/bridge_state.h"

/* Whether a good cast can be sent later. ETOOBIG, which is counted; ENOMEM. */
troupe_err_t trp_bridge_check(trp_bridge_t *bridge, const trp_hub_cast_t *cast);

/* Spreads it on this node, and publishes it. The errors above and those of trp_hub_spread, after
 * which nobody gets it; that the backplane is away is none. */
troupe_err_t trp_bridge_send(troupe_actor_t *self, trp_bridge_t *bridge,
                             const trp_hub_cast_t *cast);

/* Some envelopes have not reached the other nodes, or may not have. `why` is logged; NULL: it is an
 * outage, which has had its one warning. */
void trp_bridge_owe_notice(trp_bridge_t *bridge, const char *why);

/* If one is owed and can be sent. */
void trp_bridge_send_notice(trp_bridge_t *bridge);

#endif
