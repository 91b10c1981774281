/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Limits connections per address. IPv6 is counted by /64 network, since one client can own all of it. An IPv4-mapped
 * address counts as IPv4. Unix sockets are not counted.
 *
 * Thread rule: any. A mutex is taken on each connect and disconnect. */

#ifndef TROUPE_GATEWAY_LISTENER_ADDRESS_LIMIT_H
#define TROUPE_GATEWAY_LISTENER_ADDRESS_LIMIT_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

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

#endif
