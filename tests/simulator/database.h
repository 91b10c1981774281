/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Faults of the database as a whole: a full disk, a copy and a restore. An operator restarts the nodes that they stop. */

#ifndef TROUPE_SIMULATOR_DATABASE_H
#define TROUPE_SIMULATOR_DATABASE_H

#include "simulator/record.h"

/* Adds such faults to some plans, and replaces the faults of a few. */
void database_draw(trp_random_t *random, plan_t *plan);

/* The plan's last fault of that kind, or NULL. */
const trp_fault_t *database_fault(trp_fault_kind_t kind);

void database_on_begin(const trp_fault_t *fault);

/* Whether that life may have written to a copy. */
excuse_t database_may_use_copy(const life_t *life);
/* Whether any life may have, or the database was restored: confirmed writes may then be missing. */
excuse_t database_may_lose(void);
/* A node may have committed nothing between the backup and the restore, and so goes on. */
excuse_t database_may_miss_restore(void);

/* Checks that the node has a reason if it has given its store up. True: the operator restarts it now. */
bool database_must_restart(const trp_plan_player_t *player, uint32_t index);

#endif
