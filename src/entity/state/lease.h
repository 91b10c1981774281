/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether this node may run the entities of a shard at this moment.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STATE_LEASE_H
#define TROUPE_ENTITY_STATE_LEASE_H

#include "entity/local.h"

#define TRP_LEASE_POLL_NS (10 * TRP_NS_PER_MS)

/* The writer that claimed the shard was ended, so the lease never comes back. */
static inline bool trp_shard_is_lost(const trp_local_t *local, const trp_shard_t *shard)
{
    return shard->lane->config->options.is_durable &&
           shard->generation != trp_writer_generation(&local->entities->store);
}

/* Also false while the writer's queue is full. */
bool trp_lease_holds(trp_local_t *local, const trp_shard_t *shard);

/* The hook `may_run`. */
bool trp_lease_may_run(trp_dispatcher_t *d, troupe_actor_t *cell);

#endif
