/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How many connections come from each address, and a bound for it. Of IPv6 it is the network of 64 bits
 * that counts, since whoever has one address of it has them all; an IPv4 address in IPv6 clothes is the
 * IPv4 address. Unix sockets come from nowhere, and are not counted.
 *
 * Thread rule: any; the crowd has a mutex, taken once for a connection that comes and one that goes. */

#ifndef TROUPE_GATEWAY_CROWD_H
#define TROUPE_GATEWAY_CROWD_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

#include "net/gateway/peer_table.h"

typedef struct trp_crowd {
    pthread_mutex_t mutex;
    trp_peer_table_t table;
    struct crowd_entry
        *spare; /* Of addresses that have gone; as many as there ever were at once. */
    uint64_t seed;
    uint32_t max; /* Connections from an address; 0: any number, and nothing is counted. */
} trp_crowd_t;

void trp_crowd_init(trp_crowd_t *crowd, uint32_t max);
void trp_crowd_fini(trp_crowd_t *crowd);

/* False: the address has as many as it may, or there is no memory to count it. */
bool trp_crowd_enter(trp_crowd_t *crowd, const struct sockaddr *address);
/* One that had entered. */
void trp_crowd_leave(trp_crowd_t *crowd, const struct sockaddr *address);

#endif
