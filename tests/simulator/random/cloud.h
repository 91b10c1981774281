/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A cloud's effects on a cluster: its plans, the foreign node that gets a lost address, and the cases in which the
 * rules of src/cluster/README.md let nodes wait. */

#ifndef TROUPE_SIMULATOR_CLOUD_H
#define TROUPE_SIMULATOR_CLOUD_H

#include "simulator/random/record.h"

/* Replaces the plan's faults, and the way in which its nodes find each other. */
void cloud_draw(trp_random_t *random, plan_t *plan);
/* The same, with the loss of most machines, and at most a partition besides. The survivors then usually have to wait. */
void cloud_draw_lost_majority(trp_random_t *random, plan_t *plan);

/* With PLAN_NAMES_FOREIGN, the host after the last one runs a cluster of its own. */
void cloud_run_foreign(void);

/* True if no node is up, and too few of the seeds or of the members are left to found a cluster. */
bool cloud_must_wait(void);

#endif
