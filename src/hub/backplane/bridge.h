/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The life of a hub's bridge to its backplane (bridge_state.h). For a hub that has none, all of
 * these do nothing.
 *
 * Thread rule: who opens the hub creates and starts; the root actor stops. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_H

#include "hub/state.h"

/* Before the hub's actors are there. ENOMEM, ESYSTEM. */
troupe_err_t trp_bridge_create(troupe_hub_t *hub);
void trp_bridge_destroy(troupe_hub_t *hub);

/* The last step of opening: the backplane is the hub's only if this succeeds. Waits a while for the
 * first attempt to connect. The errors of the backplane's `start`. */
troupe_err_t trp_bridge_start(troupe_hub_t *hub);
/* When the hub's other actors have ended. Twice is once. */
void trp_bridge_stop(troupe_hub_t *hub);

#endif
