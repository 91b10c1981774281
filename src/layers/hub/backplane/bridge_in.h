/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The callbacks that a backplane calls. Envelopes are parsed on its thread, so dropped ones cost dispatchers
 * nothing.
 *
 * Thread rule: as <troupe/backplane.h> says. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_IN_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_IN_H

#include "hub/backplane/bridge_state.h"

/* Fills in `bridge->host`. The hub and the policy must be set. */
void trp_bridge_in_init(trp_bridge_t *bridge);

#endif
