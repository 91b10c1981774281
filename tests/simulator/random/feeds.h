/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Presence and a followed topic on the simulated nodes, and their invariants. Each node subscribes to names and leaves them
 * again, and watches all names. With a store, it also appends to a durable topic, and follows that. */

#ifndef TROUPE_SIMULATOR_FEEDS_H
#define TROUPE_SIMULATOR_FEEDS_H

#include "simulator/random/record.h"

/* Does nothing unless the plan has `feeds`. */
void feeds_start(life_t *life, troupe_node_t *node);
/* NULL if each node's view and list are true, and each follower has the last entry. Otherwise what is wrong. */
const char *feeds_divergence(void);

#endif
