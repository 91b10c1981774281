/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Starts the entities of a shard whose durable timers are due. A running entity fires its timers itself.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STRIPE_WAKE_H
#define TROUPE_ENTITY_STRIPE_WAKE_H

#include "entity/local.h"

/* Asks the store if the shard's `due_ms` has come, and otherwise sets the shard's alarm for it. */
void trp_wake_due(trp_local_t *local, trp_shard_t *shard);

#endif
