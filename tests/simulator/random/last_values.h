/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Last values on the simulated nodes, and their invariants. On each node, two actors and two ports retain and clear
 * numbered messages. A *screen* subscribes to them with `last`, again and again, with every policy and at every pace. */

#ifndef TROUPE_SIMULATOR_LAST_VALUES_H
#define TROUPE_SIMULATOR_LAST_VALUES_H

#include "simulator/random/record.h"

/* Does nothing unless the plan has `last`. */
void last_values_start(life_t *life, troupe_node_t *node);
/* Called when the fault begins, and while it lasts. */
void last_values_on_fault(const trp_fault_t *fault);
/* NULL once each screen shows the newest values, and has then done so with a fresh subscription. Otherwise what is
 * wrong. */
const char *last_values_divergence(void);

#endif
