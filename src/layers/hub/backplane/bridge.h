/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The life cycle of a hub's bridge to its backplane (bridge_state.h). Without a backplane, these functions do
 * nothing.
 *
 * Thread rule: the thread that opens the hub creates and starts the bridge; the root actor stops it. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_H

#include "hub/state.h"

/* Call before spawning the hub's actors. ENOMEM, ESYSTEM. */
troupe_err_t trp_bridge_create(troupe_hub_t *hub);
void trp_bridge_destroy(troupe_hub_t *hub);

/* The last step of opening: the hub owns the backplane only if this succeeds. Waits briefly for the first attempt to
 * connect. The errors of the backplane's `start`. */
troupe_err_t trp_bridge_start(troupe_hub_t *hub);
/* Call after the hub's other actors have ended. Idempotent. */
void trp_bridge_stop(troupe_hub_t *hub);

#endif
