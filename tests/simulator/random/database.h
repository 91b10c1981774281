/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Faults of the database as a whole: a full disk, a copy and a restore. An operator restarts the nodes that they stop,
 * and then resumes the store. */

#ifndef TROUPE_SIMULATOR_DATABASE_H
#define TROUPE_SIMULATOR_DATABASE_H

#include "simulator/random/record.h"

/* Adds such faults to some plans, and replaces the faults of a few. */
void database_draw(trp_random_t *random, plan_t *plan);

/* The plan's last fault of that kind, or NULL. */
const trp_fault_t *database_fault(trp_fault_kind_t kind);

/* Whether the present or recent blackout has met a store that is away or slow for only some nodes, or that became so
 * during the blackout. A node on a copy is away from the original. */
bool database_has_failed_in_blackout(void);

void database_on_begin(const trp_fault_t *fault);
/* Notes whether that host runs on a copy that no member could expose. */
void database_follow_copy(const trp_plan_player_t *player, uint32_t index);

/* Before the plan is played. Keeps each database that a restore, or the end of a copy, is about to discard. */
void database_keep(const trp_plan_player_t *player);
void database_clean_up(void);

/* Whether `test` holds for a database that one of the `hosts` can have written to at `since_ms` or later: the original,
 * the original as a restore found it, or a copy that no older member could expose in time. */
bool database_any(uint32_t hosts, uint64_t since_ms, bool (*test)(troupe_store_t *store, const void *context),
                  const void *context);
/* Whether a fault can have kept that life from committing, at `since_ms` or later. */
bool database_was_hindered(const life_t *life, uint64_t since_ms);

/* Whether a life may have written to a copy, or the database was restored. */
excuse_t database_may_lose(void);

/* Whether the plan has no fault that keeps a verdict from the database, or undoes one. */
bool database_is_healthy(void);

/* Checks that the node has a reason if it has given its store up. True: the operator restarts it now. */
bool database_must_restart(const trp_plan_player_t *player, uint32_t index);

#endif
