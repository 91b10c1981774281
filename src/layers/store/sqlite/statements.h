/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The SQLite engine's schema and statements. Only sqlite.c includes it.
 *
 * Thread rule: constants. */

#ifndef TROUPE_STORE_SQLITE_STATEMENTS_H
#define TROUPE_STORE_SQLITE_STATEMENTS_H

#include <troupe/store.h>

/* Entry n takes the schema from version n to n + 1. Append only. */
static const char *const sqlite_migrations[] = {
    /* The tables have row ids. WITHOUT ROWID would read a large body whole to compare its key. */
    "CREATE TABLE troupe_meta (id INTEGER NOT NULL, version INTEGER NOT NULL);"
    "CREATE TABLE troupe_writers (id INTEGER PRIMARY KEY, node INTEGER NOT NULL,"
    " turn INTEGER NOT NULL);"
    "CREATE TABLE troupe_shards (id INTEGER PRIMARY KEY, kind BLOB NOT NULL,"
    " writer INTEGER NOT NULL, epoch INTEGER NOT NULL);"
    "CREATE TABLE troupe_log (shard INTEGER NOT NULL, key BLOB NOT NULL, seq INTEGER NOT NULL,"
    " time_ms INTEGER NOT NULL, type BLOB NOT NULL, version INTEGER NOT NULL, body BLOB NOT NULL,"
    " UNIQUE (shard, key, seq));"
    "CREATE TABLE troupe_cells (shard INTEGER NOT NULL, key BLOB NOT NULL, name BLOB NOT NULL,"
    " seq INTEGER NOT NULL, time_ms INTEGER NOT NULL, type BLOB NOT NULL,"
    " version INTEGER NOT NULL, body BLOB NOT NULL, UNIQUE (shard, key, name));"
    "CREATE INDEX troupe_due ON troupe_cells (shard, time_ms, key, name) WHERE time_ms <> 0;",
};

/* The statements from 1 on are those of troupe_store_op_t. */
typedef enum sqlite_statement {
    SQLITE_SQL_FENCE,
    SQLITE_SQL_CELLS = TROUPE_STORE_FREE + 1,
    SQLITE_SQL_LOG,
    SQLITE_SQL_DUE,
    SQLITE_SQL_CELL_KEYS,
    SQLITE_SQL_ALL_CELLS,
    SQLITE_SQL_ALL_LOGS,
    SQLITE_SQL_LOG_KEYS,
    SQLITE_SQL_TURN,
    SQLITE_SQL_ADD_WRITER,
    SQLITE_SQL_END,
    SQLITE_SQL_WRITERS,
    SQLITE_SQL_SHARDS,
    SQLITE_SQL_BEGIN,
    SQLITE_SQL_BEGIN_READ,
    SQLITE_SQL_COMMIT,
    SQLITE_SQL_PAGES,
    SQLITE_SQL_FREE_PAGES,
    SQLITE_SQL_APPEND_RUN,
    SQLITE_SQL_LEN,
} sqlite_statement_t;

/* A run is this many appends with consecutive numbers that differ only in their bodies. */
constexpr int SQLITE_RUN_LEN = 16;
constexpr int SQLITE_RUN_BODY = 9; /* The parameter of the first body. The others follow it. */
#define SQLITE_RUN_ROW(i) ", (?2, ?6, ?3 + " #i ", ?4, ?8, ?5, ?)"
#define SQLITE_RUN_ROWS(a, b, c, d, e)                                                                                 \
    SQLITE_RUN_ROW(a) SQLITE_RUN_ROW(b) SQLITE_RUN_ROW(c) SQLITE_RUN_ROW(d) SQLITE_RUN_ROW(e)

static inline bool sqlite_is_run(const troupe_store_row_t *rows, size_t len)
{
    if (len < SQLITE_RUN_LEN) {
        return false;
    }

    for (size_t i = 0; i < SQLITE_RUN_LEN; i++) {
        const troupe_store_row_t *row = &rows[i];
        if (row->op != TROUPE_STORE_APPEND || row->shard != rows->shard || row->seq != rows->seq + i) {
            return false;
        }
        if (row->time_ms != rows->time_ms || row->version != rows->version || row->body.size == 0) {
            return false;
        }
        if (!troupe_text_equal(row->key, rows->key) || !troupe_text_equal(row->type, rows->type)) {
            return false;
        }
    }

    return true;
}

/* Parameters: ?1 writer, ?2 shard, ?3 seq, ?4 time_ms, ?5 version, ?6 key, ?7 name, ?8 type, ?9 body. */
static const char *const sqlite_sql[SQLITE_SQL_LEN] = {
    [SQLITE_SQL_FENCE] = "UPDATE troupe_writers SET turn = turn + 1 WHERE id = ?1 AND turn = ?3",
    [TROUPE_STORE_APPEND] = "INSERT INTO troupe_log VALUES (?2, ?6, ?3, ?4, ?8, ?5, ?9)",
    [TROUPE_STORE_PUT] = "INSERT INTO troupe_cells VALUES (?2, ?6, ?7, ?3, ?4, ?8, ?5, ?9)"
                         " ON CONFLICT (shard, key, name) DO UPDATE"
                         " SET seq = ?3, time_ms = ?4, type = ?8, version = ?5, body = ?9",
    [TROUPE_STORE_DELETE] = "DELETE FROM troupe_cells WHERE shard = ?2 AND key = ?6 AND name = ?7",
    [TROUPE_STORE_TRIM] = "DELETE FROM troupe_log WHERE shard = ?2 AND key = ?6 AND seq <= ?3",
    [TROUPE_STORE_CLAIM] = "REPLACE INTO troupe_shards SELECT ?2, ?6, ?1, max(?3 + 1, ?4)"
                           " WHERE ?3 = coalesce((SELECT epoch FROM troupe_shards WHERE id = ?2), 0) AND NOT EXISTS"
                           " (SELECT 1 FROM troupe_shards s JOIN troupe_writers w ON w.id = s.writer WHERE s.id = ?2)",
    [TROUPE_STORE_FREE] = "UPDATE troupe_shards SET writer = 0 WHERE id = ?2 AND writer = ?1",
    [SQLITE_SQL_CELLS] = "SELECT seq, time_ms, version, key, name, type, body FROM troupe_cells"
                         " WHERE shard = ?2 AND key = ?6 AND name >= ?7 ORDER BY name",
    [SQLITE_SQL_LOG] = "SELECT seq, time_ms, version, key, NULL, type, body FROM troupe_log"
                       " WHERE shard = ?2 AND key = ?6 AND seq >= ?3 ORDER BY seq",
    [SQLITE_SQL_DUE] = "SELECT seq, time_ms, version, key, name, NULL, NULL FROM troupe_cells"
                       " WHERE shard = ?2 AND time_ms <> 0 AND (time_ms, key, name) >= (?4, ?6, ?7)"
                       " ORDER BY time_ms, key, name",
    [SQLITE_SQL_CELL_KEYS] = "SELECT shard, key FROM troupe_cells WHERE (shard, key) >= (?2, ?6) ORDER BY shard, key",
    [SQLITE_SQL_LOG_KEYS] = "SELECT shard, key FROM troupe_log WHERE (shard, key) >= (?2, ?6) ORDER BY shard, key",
    [SQLITE_SQL_ALL_CELLS] = "SELECT seq, time_ms, version, key, name, type, body, shard FROM troupe_cells"
                             " WHERE (shard, key) >= (?2, ?6) AND shard <= ?3 ORDER BY shard, key, name",
    [SQLITE_SQL_ALL_LOGS] = "SELECT seq, time_ms, version, key, NULL, type, body, shard FROM troupe_log"
                            " WHERE (shard, key) >= (?2, ?6) AND shard <= ?3 ORDER BY shard, key, seq",
    [SQLITE_SQL_TURN] = "SELECT coalesce(max(turn), 0) FROM troupe_writers WHERE id = ?1",
    [SQLITE_SQL_ADD_WRITER] = "INSERT INTO troupe_writers VALUES (?1, ?5, 1)",
    [SQLITE_SQL_END] = "DELETE FROM troupe_writers WHERE id = ?1 AND turn = ?3",
    [SQLITE_SQL_WRITERS] = "SELECT id, node, turn FROM troupe_writers",
    [SQLITE_SQL_SHARDS] = "SELECT id, writer, epoch FROM troupe_shards WHERE id BETWEEN ?2 AND ?3",
    [SQLITE_SQL_BEGIN] = "BEGIN IMMEDIATE",
    [SQLITE_SQL_BEGIN_READ] = "BEGIN",
    [SQLITE_SQL_COMMIT] = "COMMIT",
    [SQLITE_SQL_PAGES] = "PRAGMA page_count",
    [SQLITE_SQL_FREE_PAGES] = "PRAGMA freelist_count",
    /* A failure rolls the whole batch back, so the statement needs no journal of its own. */
    [SQLITE_SQL_APPEND_RUN] = "INSERT OR FAIL INTO troupe_log VALUES (?2, ?6, ?3, ?4, ?8, ?5, ?9)" SQLITE_RUN_ROWS(
        1, 2, 3, 4, 5) SQLITE_RUN_ROWS(6, 7, 8, 9, 10) SQLITE_RUN_ROWS(11, 12, 13, 14, 15),
};

#endif
