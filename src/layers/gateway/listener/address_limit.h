/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Limits connections per address. IPv6 is counted by /64 network, since one client can own all of it. An IPv4-mapped
 * address counts as IPv4. Unix sockets are not counted.
 *
 * Thread rule: any. A mutex is taken on each connect and disconnect. */

#ifndef TROUPE_GATEWAY_LISTENER_ADDRESS_LIMIT_H
#define TROUPE_GATEWAY_LISTENER_ADDRESS_LIMIT_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "base/number.h"
#include "gateway/udp/peer_table.h"

typedef struct trp_address_limit {
    pthread_mutex_t mutex;
    trp_peer_table_t table;
    struct address_limit_entry *spare; /* Free entries. They are kept for reuse. */
    uint64_t seed;
    uint32_t max; /* Connections from an address; 0: any number, and nothing is counted. */
} trp_address_limit_t;

void trp_address_limit_init(trp_address_limit_t *address_limit, uint32_t max);
void trp_address_limit_fini(trp_address_limit_t *address_limit);

/* Returns false if the address is at its limit, or there is no memory. */
bool trp_address_limit_enter(trp_address_limit_t *address_limit, const struct sockaddr *address);
/* Undoes a successful enter. */
void trp_address_limit_leave(trp_address_limit_t *address_limit, const struct sockaddr *address);

/* ---- shared rate ----------------------------------------------------------------------------- */

/* A rate limit shared by all dispatchers. A bucket per dispatcher would need at least one token each, which is too
 * many for low rates.
 *
 * `due_ns` is when the next event would occur at an even rate. Events may be early, in bursts of a second's worth:
 *
 *     now              due
 *      |--- ahead ------|        at most one second minus one interval
 *
 * To initialize, zero it and set `per_s`. Any thread. */

typedef struct trp_shared_rate {
    uint32_t per_s;          /* Constant; 0: no limit. */
    _Atomic uint64_t due_ns; /* Relaxed everywhere: it guards nothing else. */
} trp_shared_rate_t;

static inline uint64_t trp_shared_rate_wait_for(uint32_t per_s, uint64_t due_ns, uint64_t now_ns)
{
    uint64_t earliest = now_ns + TRP_NS_PER_S - TRP_NS_PER_S / per_s;
    return trp_sub_or_zero(due_ns, earliest);
}

/* The time until a token is available, or 0. */
static inline uint64_t trp_shared_rate_wait(const trp_shared_rate_t *shared_rate, uint64_t now_ns)
{
    uint64_t due_ns = atomic_load_explicit(&shared_rate->due_ns, memory_order_relaxed);
    if (shared_rate->per_s == 0) {
        return 0;
    }
    return trp_shared_rate_wait_for(shared_rate->per_s, due_ns, now_ns);
}

/* Takes a token if one is available. */
static inline bool trp_shared_rate_take(trp_shared_rate_t *shared_rate, uint64_t now_ns)
{
    if (shared_rate->per_s == 0) {
        return true;
    }

    uint64_t due_ns = atomic_load_explicit(&shared_rate->due_ns, memory_order_relaxed);
    uint64_t next_ns = 0;
    do {
        if (trp_shared_rate_wait_for(shared_rate->per_s, due_ns, now_ns) > 0) {
            return false;
        }
        next_ns = trp_max(due_ns, now_ns) + TRP_NS_PER_S / shared_rate->per_s;
    } while (!atomic_compare_exchange_weak_explicit(&shared_rate->due_ns, &due_ns, next_ns, memory_order_relaxed,
                                                    memory_order_relaxed));

    return true;
}

/* Returns an unused token. */
static inline void trp_shared_rate_return(trp_shared_rate_t *shared_rate)
{
    if (shared_rate->per_s != 0) {
        atomic_fetch_sub_explicit(&shared_rate->due_ns, TRP_NS_PER_S / shared_rate->per_s, memory_order_relaxed);
    }
}

#endif
