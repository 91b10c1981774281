/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether this node may run the entities of a shard at this moment.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STATE_LEASE_H
#define TROUPE_ENTITY_STATE_LEASE_H

#include "entity/local.h"

constexpr uint64_t TRP_LEASE_POLL_NS = 10 * TRP_NS_PER_MS;
constexpr size_t TRP_DEFERRED_SIZE_FULL = (size_t)4 * 1024 * 1024; /* A quarter of what a link queues. */

/* The writer that claimed the shard was ended, so the lease never comes back. */
static inline bool trp_shard_is_lost(const trp_local_t *local, const trp_shard_t *shard)
{
    return shard->region->config->options.is_durable &&
           shard->generation != trp_writer_generation(&local->entities->store);
}

/* The boot clock when this round began. Reading it again would cost as much as a message. */
static inline uint64_t trp_lease_now(trp_local_t *local)
{
    if (TRP_UNLIKELY(local->boot_read_at != local->d->now)) {
        local->boot_read_at = local->d->now;
        local->boot_ns = trp_clock_boot();
    }
    return local->boot_ns;
}

static inline bool trp_lease_held_from_peers(trp_local_t *local)
{
    return trp_lease_now(local) < atomic_load(&local->entities->lease_until);
}

/* Whether the lease held when this round began. */
static inline bool trp_lease_held(trp_local_t *local, const trp_shard_t *shard)
{
    if (!shard->region->config->options.is_durable) {
        return trp_lease_held_from_peers(local);
    }
    /* In this order: a lease of the next generation must not count for this one. */
    return trp_lease_now(local) < atomic_load(&local->entities->store.lease_until) && !trp_shard_is_lost(local, shard);
}

/* For a durable kind, it reads the clock again, and is also false while too much waits for commits. */
bool trp_lease_holds(trp_local_t *local, const trp_shard_t *shard);

/* Serves the hook `may_run`. */
bool trp_lease_may_run(trp_dispatcher_t *d, troupe_actor_t *cell);

#endif
