/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Resolves the names in addresses that are dialled, off the dispatchers and off ZeroMQ's I/O thread,
 * which would do it silently and stand still meanwhile.
 *
 *     cluster: where is "db:7001"? --> table --> known: 10.0.0.5:7001
 *                                        |       not known: not yet; ask again
 *                                      actor --> offload: getaddrinfo --> table, log
 *
 * A name is looked up again whenever it is dialled again, so that one which has moved is followed. One
 * that nobody knows is told in the log once.
 *
 * Thread rule: made and destroyed by who makes the node; between that the system dispatcher's. */

#ifndef TROUPE_NODE_DISCOVERY_RESOLVER_H
#define TROUPE_NODE_DISCOVERY_RESOLVER_H

#include <stdbool.h>
#include <stddef.h>

#include <troupe/error.h>

typedef struct trp_node trp_node_t;
typedef struct trp_resolver trp_resolver_t;

#define TRP_RESOLVER_NAMES_MAX 128u /* Seeds and peers; further names are left to ZeroMQ. */

/* Whether there is a name to resolve in the address. Any thread. */
bool trp_resolver_is_for(const char *address);

/* Until it is started it takes every address for one without a name. ENOMEM. */
troupe_err_t trp_resolver_create(trp_node_t *node, trp_resolver_t **ret_resolver);

/* Spawns the actor that looks names up. Before anything is dialled, not on a dispatcher. */
troupe_err_t trp_resolver_start(trp_resolver_t *resolver);

/* What to dial for an address: the same when there is no name in it. False: not known yet, or not any
 * more. Doesn't block. Of several hosts each has its turn. */
bool trp_resolver_target(trp_resolver_t *resolver, const char *address, char *ret_target,
                         size_t capacity);

/* NULL is fine. After the dispatchers have ended. */
void trp_resolver_destroy(trp_resolver_t **resolver_p);

#endif
