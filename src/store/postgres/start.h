/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Starts a connection on a thread of its own, because libpq looks up the host's name in that call, and a lookup
 * cannot be interrupted.
 *
 * Thread rule: the engine's thread. */

#ifndef TROUPE_STORE_POSTGRES_START_H
#define TROUPE_STORE_POSTGRES_START_H

#include <libpq-fe.h>

typedef struct trp_pg_start trp_pg_start_t;

/* The arguments of PQconnectStartParams, which are copied. NULL: no memory, descriptor or thread. */
trp_pg_start_t *trp_pg_start_create(const char *const *keywords, const char *const *values);
/* Becomes readable when the connection can be taken. */
int trp_pg_start_fd(const trp_pg_start_t *start);
/* The caller owns the connection. NULL: no memory. */
PGconn *trp_pg_start_take(trp_pg_start_t *start);
/* Does not wait for the thread. NULL is allowed. */
void trp_pg_start_destroy(trp_pg_start_t **start_p);

#endif
