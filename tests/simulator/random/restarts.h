/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Plans in which a server starts at the worst moment. Faults that are drawn one by one hardly ever line up so. */

#ifndef TROUPE_SIMULATOR_RESTARTS_H
#define TROUPE_SIMULATOR_RESTARTS_H

#include "simulator/random/plan.h"

/* Replaces the plan's faults and servers. */
void restarts_draw(trp_random_t *random, plan_t *plan);

/* The same, for a tie between two halves of the servers. */
void restarts_draw_tie(trp_random_t *random, plan_t *plan);

#endif
