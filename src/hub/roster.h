/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The roster: the actor that drives a hub's census. It gives it the time, sends its bulletins, and
 * has its changes told.
 *
 * Thread rule: in the steward's init, before it spawns the couriers. */

#ifndef TROUPE_HUB_ROSTER_H
#define TROUPE_HUB_ROSTER_H

#include "hub/state.h"

/* Does nothing for a hub without presence. Errors of troupe_spawn. */
troupe_err_t trp_roster_spawn(troupe_actor_t *self, troupe_hub_t *hub);

#endif
