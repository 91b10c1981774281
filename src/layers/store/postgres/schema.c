/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Nodes may migrate at the same moment. One transaction wins; the others fail, and read the version again. */

#include "store/postgres/schema.h"

#include "base/attr.h"
#include "store/engine.h"

#define SCHEMA_TRIES_MAX 3

#define SCHEMA_META "CREATE TABLE troupe_meta (id int8 PRIMARY KEY, version int8 NOT NULL)"

/* With room in its page, an update of a cell needs no new index entry. */
#define SCHEMA_VERSION_1                                                                           \
    "CREATE TABLE troupe_writers (id int8 PRIMARY KEY, node int8 NOT NULL, turn int8 NOT NULL);\n" \
    "CREATE TABLE troupe_shards (id int8 PRIMARY KEY, kind bytea NOT NULL, writer int8 NOT "       \
    "NULL,\n"                                                                                      \
    "  epoch int8 NOT NULL);\n"                                                                    \
    "CREATE TABLE troupe_log (shard int8, key bytea, seq int8, time_ms int8 NOT NULL,\n"           \
    "  type bytea NOT NULL, version int8 NOT NULL, body bytea NOT NULL,\n"                         \
    "  PRIMARY KEY (shard, key, seq));\n"                                                          \
    "CREATE TABLE troupe_cells (shard int8, key bytea, name bytea, seq int8 NOT NULL,\n"           \
    "  time_ms int8 NOT NULL, type bytea NOT NULL, version int8 NOT NULL, body bytea NOT NULL,\n"  \
    "  PRIMARY KEY (shard, key, name)) WITH (fillfactor = 50);\n"                                  \
    "CREATE INDEX troupe_due ON troupe_cells (shard, time_ms, key, name) WHERE time_ms <> 0;\n"

/* Entry n takes the schema from version n to n + 1. Append only, and keep the script in step. */
static const char *const schema_migrations[] = {"DO $$ BEGIN " SCHEMA_VERSION_1 " END $$"};

const char trp_pg_schema_script[] =
    "-- The nodes' role needs SELECT, INSERT, UPDATE and DELETE on these tables.\n"
    "BEGIN;\n" SCHEMA_META ";\n"
    "INSERT INTO troupe_meta VALUES (1 + (random() * 2 ^ 62)::int8, 1);\n" SCHEMA_VERSION_1
    "COMMIT;\n";

static void schema_take_meta(void *context, const PGresult *result)
{
    if (PQntuples(result) == 1) {
        *(trp_engine_meta_t *)context =
            (trp_engine_meta_t){trp_pg_number(result, 0, 0), trp_pg_number(result, 0, 1)};
    }
}

static troupe_err_t schema_read_meta(trp_pg_t *pg, uint64_t known_id, trp_engine_meta_t *meta)
{
    *meta = (trp_engine_meta_t){0};
    trp_pg_query(pg, "SELECT id, version FROM troupe_meta", NULL);
    troupe_err_t err = trp_pg_sync(pg, schema_take_meta, meta);
    const bool is_new = err != TROUPE_OK && pg->conn != NULL && strcmp(pg->state, "42P01") == 0;
    return err == TROUPE_OK || is_new
               ? trp_engine_check_meta(pg->store, meta, known_id, TRP_ARRAY_LEN(schema_migrations))
               : err;
}

static troupe_err_t schema_migrate(trp_pg_t *pg, const trp_engine_meta_t *meta)
{
    trp_pg_params_t params = {0};
    if (meta->version == 0) {
        trp_pg_add_number(&params, meta->id);
        trp_pg_query(pg, SCHEMA_META, NULL);
        trp_pg_query(pg, "INSERT INTO troupe_meta VALUES ($1, 0)", &params);
    }
    params.len = 0;
    trp_pg_add_number(&params, meta->version);
    trp_pg_add_number(&params, TRP_ARRAY_LEN(schema_migrations));
    trp_pg_query(pg,
                 "WITH fence AS (UPDATE troupe_meta SET version = $2 WHERE version = $1"
                 " RETURNING 1) SELECT 1 / count(*) FROM fence",
                 &params);
    for (uint64_t i = meta->version; i < TRP_ARRAY_LEN(schema_migrations); i++) {
        trp_pg_query(pg, schema_migrations[i], NULL);
    }
    const troupe_err_t err = trp_pg_sync(pg, NULL, NULL);
    return err == TROUPE_EREFUSED ? TROUPE_EBUSY : err;
}

troupe_err_t trp_pg_schema_open(trp_pg_t *pg, bool may_create, uint64_t *id)
{
    for (unsigned tries = 1;; tries++) {
        trp_engine_meta_t meta;
        troupe_err_t err = schema_read_meta(pg, *id, &meta);
        TROUPE_TRY(err);
        if (meta.version == 0 && !may_create) {
            return trp_engine_fail(pg->store, TROUPE_ENOENT, "it has no tables of Troupe");
        }
        if (meta.version < TRP_ARRAY_LEN(schema_migrations)) {
            err = schema_migrate(pg, &meta);
        }
        if (err == TROUPE_OK) {
            *id = meta.id;
        }
        if (err == TROUPE_OK || pg->conn == NULL || tries == SCHEMA_TRIES_MAX) {
            return err;
        }
    }
}
