/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The tables in PostgreSQL, and their migrations.
 *
 * Thread rule: the engine's thread. */

#ifndef TROUPE_STORE_POSTGRES_SCHEMA_H
#define TROUPE_STORE_POSTGRES_SCHEMA_H

#include "store/postgres/connection.h"

/* Creates the latest schema in an empty database. */
extern const char trp_pg_schema_script[];

/* Checks the schema of a new connection. If `*id` is 0, creates or migrates the schema and sets `*id`. Otherwise the
 * database must have that id and the latest version. ENOENT: it has no tables, and `may_create` is false. */
troupe_err_t trp_pg_schema_open(trp_pg_t *pg, bool may_create, uint64_t *id);

#endif
