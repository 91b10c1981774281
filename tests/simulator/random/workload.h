/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The work of the simulated nodes, and the invariants of their messages. Each node has one worker, which
 * publishes, tells, asks, calls, appends to a history, and changes its subscriptions. */

#ifndef TROUPE_SIMULATOR_WORKLOAD_H
#define TROUPE_SIMULATOR_WORKLOAD_H

#include "simulator/random/record.h"

void workload_start(life_t *life, troupe_node_t *node);
void workload_stop(life_t *life);

/* Fails if the node's message counts do not balance. Lets a few milliseconds pass. */
void workload_audit(uint32_t index, troupe_node_t *node);

/* For a cluster whose views have converged. NULL if every node knows all subscriptions, every message
 * has arrived, every request has its result, and a publish reaches everybody. Otherwise what is missing. */
const char *workload_divergence(void);

/* Fails if a tell between two running members is overdue. */
void workload_check(void);

#endif
