/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides whether a dispatcher that is behind has slow actors. In a *lap*, every runnable actor has one turn.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_SCHEDULER_LAP_H
#define TROUPE_ACTOR_SCHEDULER_LAP_H

#include "actor/api/dispatcher.h"

/* The lap has ended. It began with that backlog. */
void trp_lap_end(trp_dispatcher_t *d, size_t before);

#endif
