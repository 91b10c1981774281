/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a backplane calls. Envelopes are read on its thread, so that dispatchers spend nothing on
 * what is dropped.
 *
 * Thread rule: as <troupe/backplane.h> says. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_IN_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_IN_H

#include "hub/backplane/bridge_state.h"

/* Fills `host` of a bridge that has its hub and policy. */
void trp_bridge_in_init(trp_bridge_t *bridge);

#endif
