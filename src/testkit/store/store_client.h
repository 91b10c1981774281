/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The engine of simulated nodes: it carries their calls to the simulation's database, with delays and faults.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_STORE_STORE_CLIENT_H
#define TROUPE_TESTKIT_STORE_STORE_CLIENT_H

#include <troupe/store.h>

/* Creates the database `trp_world.store`. */
void trp_store_clients_open(void);
/* Drops the commits that are in flight, and destroys the database if there is one. */
void trp_store_clients_close(void);

/* Makes `*to`, which may be NULL, a copy of a database. If `from` is NULL, destroys it. */
void trp_store_clients_copy(troupe_store_t **to, const troupe_store_t *from);

/* A troupe_store_create_fn. Only simulated processes may call the engine. */
troupe_err_t trp_store_client_create(const char *url, troupe_store_t **ret_store);

#endif
