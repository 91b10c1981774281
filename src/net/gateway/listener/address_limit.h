/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How many connections come from each address, and a bound for it. Of IPv6 it is the network of 64 bits
 * that counts, since whoever has one address of it has them all; an IPv4 address in IPv6 clothes is the
 * IPv4 address. Unix sockets come from nowhere, and are not counted.
 *
 * Thread rule: any; it has a mutex, taken once for a connection that comes and one that goes. */

#ifndef TROUPE_GATEWAY_LISTENER_ADDRESS_LIMIT_H
#define TROUPE_GATEWAY_LISTENER_ADDRESS_LIMIT_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

#include "net/gateway/udp/peer_table.h"

typedef struct trp_address_limit {
    pthread_mutex_t mutex;
    trp_peer_table_t table;
    struct address_limit_entry
        *spare; /* Of addresses that have gone; as many as there ever were at once. */
    uint64_t seed;
    uint32_t max; /* Connections from an address; 0: any number, and nothing is counted. */
} trp_address_limit_t;

void trp_address_limit_init(trp_address_limit_t *address_limit, uint32_t max);
void trp_address_limit_fini(trp_address_limit_t *address_limit);

/* False: the address has as many as it may, or there is no memory to count it. */
bool trp_address_limit_enter(trp_address_limit_t *address_limit, const struct sockaddr *address);
/* One that had entered. */
void trp_address_limit_leave(trp_address_limit_t *address_limit, const struct sockaddr *address);

#endif
