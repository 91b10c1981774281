/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The SQLite engine (docs/internals/store.md). Its one connection holds the file's lock until it is destroyed. */

#include <errno.h>
#include <limits.h>
#include <sqlite3.h>
#include <unistd.h>

#include "base/memory.h"
#include "base/text.h"
#include "store/engine.h"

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
    SQLITE_SQL_NEXT_KEY,
    SQLITE_SQL_TURN,
    SQLITE_SQL_ADD_WRITER,
    SQLITE_SQL_END,
    SQLITE_SQL_WRITERS,
    SQLITE_SQL_SHARDS,
    SQLITE_SQL_BEGIN,
    SQLITE_SQL_COMMIT,
    SQLITE_SQL_LEN,
} sqlite_statement_t;

/* Parameters: ?1 writer, ?2 shard, ?3 seq, ?4 time_ms, ?5 version, ?6 key, ?7 name, ?8 type, ?9 body. */
static const char *const sqlite_sql[SQLITE_SQL_LEN] = {
    [SQLITE_SQL_FENCE] = "UPDATE troupe_writers SET turn = turn + 1 WHERE id = ?1 AND turn = ?3",
    [TROUPE_STORE_APPEND] = "INSERT INTO troupe_log VALUES (?2, ?6, ?3, ?4, ?8, ?5, ?9)",
    [TROUPE_STORE_PUT] = "INSERT INTO troupe_cells VALUES (?2, ?6, ?7, ?3, ?4, ?8, ?5, ?9)"
                         " ON CONFLICT (shard, key, name) DO UPDATE"
                         " SET seq = ?3, time_ms = ?4, type = ?8, version = ?5, body = ?9",
    [TROUPE_STORE_DELETE] = "DELETE FROM troupe_cells WHERE shard = ?2 AND key = ?6 AND name = ?7",
    [TROUPE_STORE_TRIM] = "DELETE FROM troupe_log WHERE shard = ?2 AND key = ?6 AND seq <= ?3",
    [TROUPE_STORE_CLAIM] =
        "REPLACE INTO troupe_shards SELECT ?2, ?6, ?1, max(?3 + 1, ?4)"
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
    [SQLITE_SQL_NEXT_KEY] =
        "SELECT * FROM (SELECT shard, key FROM troupe_cells WHERE (shard, key) >= (?2, ?6)"
        " ORDER BY shard, key LIMIT 1) UNION ALL"
        " SELECT * FROM (SELECT shard, key FROM troupe_log WHERE (shard, key) >= (?2, ?6)"
        " ORDER BY shard, key LIMIT 1) ORDER BY shard, key LIMIT 1",
    [SQLITE_SQL_TURN] = "SELECT coalesce(max(turn), 0) FROM troupe_writers WHERE id = ?1",
    [SQLITE_SQL_ADD_WRITER] = "INSERT INTO troupe_writers VALUES (?1, ?5, 1)",
    [SQLITE_SQL_END] = "DELETE FROM troupe_writers WHERE id = ?1 AND turn = ?3",
    [SQLITE_SQL_WRITERS] = "SELECT id, node, turn FROM troupe_writers",
    [SQLITE_SQL_SHARDS] = "SELECT id, writer, epoch FROM troupe_shards WHERE id BETWEEN ?2 AND ?3",
    [SQLITE_SQL_BEGIN] = "BEGIN IMMEDIATE",
    [SQLITE_SQL_COMMIT] = "COMMIT",
};

typedef struct sqlite_store {
    troupe_store_t base;
    sqlite3 *db; /* NULL until the schema has been accepted. */
    uint64_t id;
    sqlite3_stmt *statements[SQLITE_SQL_LEN];
    char path[];
} sqlite_store_t;

static const troupe_store_row_t sqlite_no_row;

/* ---- statements ------------------------------------------------------------------------------ */

static troupe_err_t sqlite_error_of(int code, int system_error)
{
    switch (code) {
    case SQLITE_FULL:
        return TROUPE_EFULL;
    case SQLITE_READONLY:
    case SQLITE_PERM:
        return TROUPE_EPERM;
    case SQLITE_BUSY:
        return TROUPE_EBUSY;
    case SQLITE_NOMEM:
        return TROUPE_ENOMEM;
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
    case SQLITE_CONSTRAINT:
    case SQLITE_ERROR: /* The SQL is fixed, so the tables are not what it expects. */
        return TROUPE_EBODY;
    default:
        break;
    }
    switch (system_error) {
    case ENOENT:
        return TROUPE_ENOENT;
    case EACCES:
    case EROFS:
        return TROUPE_EPERM;
    case ENOSPC:
    case EDQUOT:
        return TROUPE_EFULL;
    default:
        return TROUPE_ESYSTEM;
    }
}

/* Turns SQLite's result into ours. The problem leaves the path out, which may be a mistyped URL with a password. */
static troupe_err_t sqlite_check(sqlite_store_t *self, int code)
{
    if (code == SQLITE_OK || code == SQLITE_ROW || code == SQLITE_DONE) {
        return TROUPE_OK;
    }
    const int system_error =
        code == SQLITE_CANTOPEN || code == SQLITE_IOERR ? sqlite3_system_errno(self->db) : 0;
    char text[TROUPE_STORE_PROBLEM_SIZE];
    trp_text_format(
        text, sizeof(text), "%s%s%s",
        code == SQLITE_BUSY ? "another process uses the file; a cluster needs PostgreSQL"
                            : sqlite3_errmsg(self->db),
        system_error != 0 ? ": " : "", system_error != 0 ? trp_text_of_errno(system_error) : "");
    return trp_engine_fail(&self->base, sqlite_error_of(code, system_error), text);
}

static troupe_err_t sqlite_exec(sqlite_store_t *self, const char *sql)
{
    return sqlite_check(self, sqlite3_exec(self->db, sql, NULL, NULL, NULL));
}

/* Gives a statement its parameters. The row is borrowed until the statement is reset. */
static sqlite3_stmt *sqlite_bind(const sqlite_store_t *self, unsigned which, uint64_t writer,
                                 const troupe_store_row_t *row)
{
    sqlite3_stmt *statement = self->statements[which];
    const uint64_t numbers[] = {writer, row->shard, row->seq, row->time_ms, row->version};
    const troupe_text_t texts[] = {row->key, row->name, row->type, row->body};
    const int numbers_len = TRP_ARRAY_LEN(numbers);
    const int len = sqlite3_bind_parameter_count(statement);
    /* A bind that fails leaves NULL, which no column accepts. */
    for (int i = 0; i < len && i < numbers_len; i++) {
        (void)sqlite3_bind_int64(statement, i + 1, (sqlite3_int64)numbers[i]);
    }
    for (int i = 0; i < len - numbers_len && i < (int)TRP_ARRAY_LEN(texts); i++) {
        (void)sqlite3_bind_blob64(statement, numbers_len + i + 1,
                                  texts[i].size > 0 ? texts[i].data : "", texts[i].size,
                                  SQLITE_STATIC);
    }
    return statement;
}

/* Runs a statement that gives no rows. */
static troupe_err_t sqlite_run(sqlite_store_t *self, unsigned which, uint64_t writer,
                               const troupe_store_row_t *row)
{
    sqlite3_stmt *statement = sqlite_bind(self, which, writer, row);
    (void)sqlite3_step(statement);
    return sqlite_check(self, sqlite3_reset(statement)); /* It repeats the step's error. */
}

static uint64_t sqlite_number(sqlite3_stmt *statement, int column)
{
    return (uint64_t)sqlite3_column_int64(statement, column);
}

static troupe_text_t sqlite_text(sqlite3_stmt *statement, int column)
{
    const char *data = sqlite3_column_blob(statement, column);
    return (troupe_text_t){data, (size_t)sqlite3_column_bytes(statement, column)};
}

/* Commits the transaction, or rolls it back after an error. */
static troupe_err_t sqlite_finish(sqlite_store_t *self, troupe_err_t err)
{
    if (err == TROUPE_OK) {
        err = sqlite_run(self, SQLITE_SQL_COMMIT, 0, &sqlite_no_row);
    }
    if (err != TROUPE_OK && self->db != NULL && !sqlite3_get_autocommit(self->db)) {
        (void)sqlite3_exec(self->db, "ROLLBACK", NULL, NULL, NULL);
    }
    return err;
}

/* ---- the connection -------------------------------------------------------------------------- */

/* Runs a query that must give a row of two numbers. */
static troupe_err_t sqlite_select_pair(sqlite_store_t *self, const char *sql, uint64_t *ret_first,
                                       uint64_t *ret_second)
{
    sqlite3_stmt *statement = NULL;
    troupe_err_t err = sqlite_check(self, sqlite3_prepare_v2(self->db, sql, -1, &statement, NULL));
    if (err != TROUPE_OK) {
        return err;
    }
    const int code = sqlite3_step(statement);
    if (code == SQLITE_ROW) {
        *ret_first = sqlite_number(statement, 0);
        *ret_second = sqlite_number(statement, 1);
    }
    err = code == SQLITE_DONE ? trp_engine_fail(&self->base, TROUPE_EBODY, "troupe_meta is empty")
                              : sqlite_check(self, code);
    (void)sqlite3_finalize(statement);
    return err;
}

static troupe_err_t sqlite_read_meta(sqlite_store_t *self, trp_engine_meta_t *meta)
{
    uint64_t tables = 0;
    troupe_err_t err =
        sqlite_select_pair(self, "SELECT count(*), 0 FROM sqlite_master WHERE name = 'troupe_meta'",
                           &tables, &meta->version);
    if (err == TROUPE_OK && tables > 0) {
        err = sqlite_select_pair(self, "SELECT id, version FROM troupe_meta", &meta->id,
                                 &meta->version);
    }
    return err != TROUPE_OK
               ? err
               : trp_engine_check_meta(&self->base, meta, 0, TRP_ARRAY_LEN(sqlite_migrations));
}

/* After an error, closing the connection rolls the transaction back. */
static troupe_err_t sqlite_migrate(sqlite_store_t *self, const trp_engine_meta_t *meta)
{
    const size_t latest = TRP_ARRAY_LEN(sqlite_migrations);
    troupe_err_t err = sqlite_exec(self, "BEGIN IMMEDIATE");
    for (uint64_t i = meta->version; i < latest && err == TROUPE_OK; i++) {
        err = sqlite_exec(self, sqlite_migrations[i]);
    }
    char sql[128];
    trp_text_format(sql, sizeof(sql),
                    "DELETE FROM troupe_meta; INSERT INTO troupe_meta VALUES (%lld, %zu); COMMIT",
                    (long long)meta->id, latest);
    return err == TROUPE_OK ? sqlite_exec(self, sql) : err;
}

/* `path` holds a slash. */
static bool sqlite_has_folder(const char *path)
{
    char folder[PATH_MAX];
    trp_text_format(folder, sizeof(folder), "%.*s/", (int)(strrchr(path, '/') - path), path);
    return access(folder, F_OK) == 0;
}

/* Opens the file and reads its version, without changing a byte. */
static troupe_err_t sqlite_inspect(sqlite_store_t *self, trp_engine_meta_t *meta)
{
    const int flags =
        SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_PRIVATECACHE;
    const int code = sqlite3_open_v2(self->path, &self->db, flags, NULL);
    troupe_err_t err = sqlite_check(self, code);
    if (err != TROUPE_OK) {
        /* SQLite reports the errno of its second try, which only reads. */
        return err == TROUPE_ENOENT && sqlite_has_folder(self->path)
                   ? trp_engine_fail(&self->base, TROUPE_EPERM,
                                     "the file cannot be created in its folder")
                   : err;
    }
    if (sqlite3_db_readonly(self->db, "main") != 0) {
        return trp_engine_fail(&self->base, TROUPE_EPERM, "the file is read-only");
    }
    (void)sqlite3_db_config(self->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
    err = sqlite_exec(self, "PRAGMA locking_mode = EXCLUSIVE");
    return err == TROUPE_OK ? sqlite_read_meta(self, meta) : err;
}

static void sqlite_disconnect(sqlite_store_t *self)
{
    for (size_t i = 0; i < SQLITE_SQL_LEN; i++) {
        (void)sqlite3_finalize(self->statements[i]);
        self->statements[i] = NULL;
    }
    (void)sqlite3_close(self->db);
    self->db = NULL;
}

static troupe_err_t sqlite_connect(sqlite_store_t *self)
{
    if (self->db != NULL) {
        return TROUPE_OK;
    }
    trp_engine_meta_t meta = {0};
    troupe_err_t err = sqlite_inspect(self, &meta);
    if (err == TROUPE_OK) {
        (void)sqlite3_db_config(self->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, NULL);
        /* With a WAL, EXTRA equals FULL. It also syncs the removal of the journal that the switch to WAL uses.
         * A batch can touch 1,000 pages, which by default would overflow the cache and cause a checkpoint. */
        err = sqlite_exec(self, "PRAGMA synchronous = EXTRA; PRAGMA journal_mode = WAL;"
                                "PRAGMA cache_size = -32768; PRAGMA wal_autocheckpoint = 8192;"
                                "PRAGMA journal_size_limit = 67108864");
    }
    if (err == TROUPE_OK && meta.version < TRP_ARRAY_LEN(sqlite_migrations)) {
        err = sqlite_migrate(self, &meta);
    }
    for (size_t i = 0; i < SQLITE_SQL_LEN && err == TROUPE_OK; i++) {
        err = sqlite_check(
            self, sqlite3_prepare_v2(self->db, sqlite_sql[i], -1, &self->statements[i], NULL));
    }
    self->id = meta.id;
    if (err != TROUPE_OK) {
        sqlite_disconnect(self);
    }
    return err;
}

static troupe_err_t sqlite_begin(sqlite_store_t *self)
{
    troupe_err_t err = sqlite_connect(self);
    if (err != TROUPE_OK) {
        return err;
    }
    /* Commits to a deleted file would succeed, and be gone at the next start. */
    int has_moved = 0;
    (void)sqlite3_file_control(self->db, "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
    return has_moved != 0
               ? trp_engine_fail(&self->base, TROUPE_EBODY, "the file was deleted or replaced")
               : sqlite_run(self, SQLITE_SQL_BEGIN, 0, &sqlite_no_row);
}

/* ---- calls ----------------------------------------------------------------------------------- */

static troupe_err_t sqlite_open(troupe_store_t *store, uint64_t writer, uint64_t node,
                                uint64_t *ret_id)
{
    sqlite_store_t *self = (sqlite_store_t *)store;
    troupe_err_t err = sqlite_begin(self);
    if (err == TROUPE_OK) { /* This connection has the lock, so all earlier writers are gone. */
        err = sqlite_exec(self, "DELETE FROM troupe_writers");
    }
    if (err == TROUPE_OK) {
        err =
            sqlite_run(self, SQLITE_SQL_ADD_WRITER, writer, &(troupe_store_row_t){.version = node});
    }
    err = sqlite_finish(self, err);
    if (err == TROUPE_OK) {
        *ret_id = self->id;
    }
    return err;
}

static troupe_err_t sqlite_read_turn(sqlite_store_t *self, uint64_t writer, uint64_t *ret_turn)
{
    sqlite3_stmt *statement = sqlite_bind(self, SQLITE_SQL_TURN, writer, &sqlite_no_row);
    if (sqlite3_step(statement) == SQLITE_ROW) {
        *ret_turn = sqlite_number(statement, 0);
    }
    return sqlite_check(self, sqlite3_reset(statement));
}

/* Applies either the trims of a batch, or its other rows. */
static troupe_err_t sqlite_apply(sqlite_store_t *self, const troupe_store_batch_t *batch,
                                 bool trims)
{
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; i < batch->len && err == TROUPE_OK; i++) {
        if ((batch->rows[i].op == TROUPE_STORE_TRIM) == trims) {
            err = sqlite_run(self, batch->rows[i].op, batch->writer, &batch->rows[i]);
        }
    }
    return err;
}

static troupe_err_t sqlite_commit(troupe_store_t *store, const troupe_store_batch_t *batch,
                                  uint64_t *ret_turn)
{
    sqlite_store_t *self = (sqlite_store_t *)store;
    troupe_err_t err = sqlite_begin(self);
    if (err == TROUPE_OK) {
        err = sqlite_run(self, SQLITE_SQL_FENCE, batch->writer,
                         &(troupe_store_row_t){.seq = batch->turn});
    }
    if (err == TROUPE_OK && sqlite3_changes(self->db) == 0) {
        err = sqlite_read_turn(self, batch->writer, ret_turn);
        err = err == TROUPE_OK ? trp_engine_refuse(store) : err;
    }
    if (err == TROUPE_OK) {
        err = sqlite_apply(self, batch, false);
    }
    if (err == TROUPE_OK) {
        err = sqlite_apply(self, batch, true);
    }
    return sqlite_finish(self, err);
}

/* Seeks each key, so that the cost does not depend on how many rows a key has. */
static troupe_err_t sqlite_read_keys(sqlite_store_t *self, const troupe_store_query_t *query,
                                     size_t index, troupe_store_row_fn fn, void *context)
{
    char after[TROUPE_STORE_KEY_SIZE_MAX + 1];
    const troupe_text_t prefix = query->from.name;
    troupe_store_row_t row = {.shard = query->from.shard, .key = query->from.key};
    troupe_err_t err = TROUPE_OK;
    for (size_t rows = 0;
         err == TROUPE_OK && rows < query->len_max && row.shard <= query->from.seq;) {
        sqlite3_stmt *statement = sqlite_bind(self, SQLITE_SQL_NEXT_KEY, 0, &row);
        if (sqlite3_step(statement) != SQLITE_ROW ||
            sqlite_number(statement, 0) > query->from.seq) {
            return sqlite_check(self, sqlite3_reset(statement));
        }
        const troupe_text_t key = sqlite_text(statement, 1);
        row = (troupe_store_row_t){.shard = sqlite_number(statement, 0), .key = {after, key.size}};
        if (key.size > 0 && key.size < sizeof(after)) {
            memcpy(after, key.data, key.size);
        }
        err = sqlite_check(self, sqlite3_reset(statement));
        if (key.size >= sizeof(after)) {
            return trp_engine_fail(&self->base, TROUPE_EBODY, "a stored key is too long");
        }
        const size_t common = key.size < prefix.size ? key.size : prefix.size;
        const int order = common > 0 ? memcmp(after, prefix.data, common) : 0;
        if (order == 0 && common == prefix.size) {
            fn(context, index, &row);
            rows++;
            after[row.key.size++] = '\0';
        } else {
            row.shard += order > 0;
            row.key = prefix;
        }
    }
    return err;
}

static troupe_err_t sqlite_read_page(sqlite_store_t *self, const troupe_store_query_t *query,
                                     size_t index, troupe_store_row_fn fn, void *context)
{
    sqlite3_stmt *statement =
        sqlite_bind(self, SQLITE_SQL_CELLS + (query->range - TROUPE_STORE_CELLS), 0, &query->from);
    for (size_t rows = 0, size = 0;
         rows < query->len_max && size < query->size_max && sqlite3_step(statement) == SQLITE_ROW;
         rows++) {
        const troupe_store_row_t row = {.shard = query->from.shard,
                                        .seq = sqlite_number(statement, 0),
                                        .time_ms = sqlite_number(statement, 1),
                                        .version = sqlite_number(statement, 2),
                                        .key = sqlite_text(statement, 3),
                                        .name = sqlite_text(statement, 4),
                                        .type = sqlite_text(statement, 5),
                                        .body = sqlite_text(statement, 6)};
        fn(context, index, &row);
        size += row.body.size;
    }
    return sqlite_check(self, sqlite3_reset(statement));
}

static troupe_err_t sqlite_read(troupe_store_t *store, const troupe_store_query_t *queries,
                                size_t len, troupe_store_row_fn fn, void *context)
{
    sqlite_store_t *self = (sqlite_store_t *)store;
    troupe_err_t err = sqlite_connect(self);
    for (size_t i = 0; i < len && err == TROUPE_OK; i++) {
        err = (queries[i].range == TROUPE_STORE_KEYS ? sqlite_read_keys : sqlite_read_page)(
            self, &queries[i], i, fn, context);
    }
    return err;
}

static troupe_err_t sqlite_visit(sqlite_store_t *self, sqlite3_stmt *statement,
                                 void (*visit)(void *, uint64_t, uint64_t, uint64_t), void *context)
{
    while (sqlite3_step(statement) == SQLITE_ROW) {
        visit(context, sqlite_number(statement, 0), sqlite_number(statement, 1),
              sqlite_number(statement, 2));
    }
    return sqlite_check(self, sqlite3_reset(statement));
}

/* Nobody else can write, so two queries see one snapshot. */
static troupe_err_t sqlite_look(troupe_store_t *store, uint64_t first, uint64_t len,
                                const troupe_store_visitor_t *visitor)
{
    sqlite_store_t *self = (sqlite_store_t *)store;
    const troupe_store_row_t range = {.shard = first, .seq = trp_engine_last_id(first, len)};
    troupe_err_t err = sqlite_connect(self);
    if (err == TROUPE_OK) {
        err = sqlite_visit(self, self->statements[SQLITE_SQL_WRITERS], visitor->writer,
                           visitor->context);
    }
    if (err == TROUPE_OK) {
        err = sqlite_visit(self, sqlite_bind(self, SQLITE_SQL_SHARDS, 0, &range), visitor->shard,
                           visitor->context);
    }
    return err;
}

static troupe_err_t sqlite_end(troupe_store_t *store, uint64_t writer, uint64_t turn)
{
    sqlite_store_t *self = (sqlite_store_t *)store;
    uint64_t turn_left = 0;
    troupe_err_t err = sqlite_begin(self);
    if (err == TROUPE_OK) {
        err = sqlite_run(self, SQLITE_SQL_END, writer, &(troupe_store_row_t){.seq = turn});
    }
    if (err == TROUPE_OK) {
        err = sqlite_read_turn(self, writer, &turn_left);
    }
    return sqlite_finish(self, turn_left != 0 ? trp_engine_refuse(store) : err);
}

static void sqlite_destroy(troupe_store_t *store)
{
    sqlite_disconnect((sqlite_store_t *)store);
    trp_free(store);
}

troupe_err_t troupe_sqlite_create(const char *url, troupe_store_t **ret_store)
{
    if (url == NULL || url[0] == '\0' || ret_store == NULL) {
        return TROUPE_EINVAL;
    }
    const size_t path_size = sizeof("./") + strlen(url);
    sqlite_store_t *self = trp_calloc(1, sizeof(*self) + path_size);
    if (self == NULL) {
        return TROUPE_ENOMEM;
    }
    /* The prefix keeps SQLite from giving ":memory:" and "file:" their special meanings. */
    trp_text_format(self->path, path_size, "%s%s", url[0] == '/' ? "" : "./", url);
    self->base = (troupe_store_t){.size = sizeof(troupe_store_t),
                                  .open = sqlite_open,
                                  .commit = sqlite_commit,
                                  .read = sqlite_read,
                                  .look = sqlite_look,
                                  .end = sqlite_end,
                                  .destroy = sqlite_destroy,
                                  .range_max = TROUPE_STORE_KEYS};
    *ret_store = &self->base;
    return TROUPE_OK;
}
