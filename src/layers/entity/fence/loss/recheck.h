/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Checks after an outage that the database has not gone back, before the writer commits again.
 *
 * The fence shows only this node's own loss. But this node's next batch may depend on another node's commit: it may
 * acknowledge an entry whose work that node has stored. So the writer asks the members for their last writes
 * (placement/placement.c), and looks for them in the database. If one is missing, the batch is dropped.
 *
 *     failed call --> DUE --the database answers--> ASKING --the members answer--> DONE
 *
 * A new node for which no member can vouch makes the same check once (placement/claim.h).
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_LOSS_RECHECK_H
#define TROUPE_ENTITY_FENCE_LOSS_RECHECK_H

#include "entity/fence/state.h"

/* OK: the writer may commit. EAGAIN: call it again at `recheck.at`, or after a wake-up. The store's errors. */
troupe_err_t trp_recheck_step(trp_writer_t *writer);

#endif
