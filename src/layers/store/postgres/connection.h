/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One connection to PostgreSQL, non-blocking and in pipeline mode. The caller queues statements, and then syncs. The
 * statements of one sync are one transaction and one round trip.
 *
 * Behind a pooler, each transaction may get another session. It then brings its own settings and statements.
 *
 * Thread rule: the engine's thread. A follower reads `choice` and the atomics on its own thread. */

#ifndef TROUPE_STORE_POSTGRES_CONNECTION_H
#define TROUPE_STORE_POSTGRES_CONNECTION_H

#include <libpq-fe.h>
#include <pthread.h>
#include <stdatomic.h>

#include <troupe/store.h>

#include "store/postgres/start.h"

constexpr int TRP_PG_PARAMS_LEN_MAX = 9;
constexpr int TRP_PG_NAME_SIZE = 32;
constexpr int TRP_PG_STATE_SIZE = 6;
constexpr int TRP_PG_STARTS_LEN = 32; /* Two for each host. */

/* Where an engine has last logged in. */
typedef struct trp_pg_choice {
    pthread_mutex_t mutex;
    trp_pg_server_t server;
    uint64_t logins;
} trp_pg_choice_t;

typedef struct trp_pg {
    troupe_store_t *store; /* Gets the problems. */
    char *url;
    PGconn *conn;           /* NULL: not connected. */
    trp_pg_server_t server; /* The current one, or the next to try. */
    size_t hosts_len;
    trp_pg_choice_t choice;
    uint64_t followed; /* The leader's `logins` when `server` was taken from it; 0: this engine chooses. */
    /* A follower's logins alternate after each failure between the leader's address and a new lookup of its host. The
     * address may take no new connections, or the name server may be away. */
    bool looks_up;
    trp_pg_start_t *starts[TRP_PG_STARTS_LEN]; /* By host: a start that has outlasted its call. */
    int stop_fd;                               /* Readable after an interrupt. */
    uint64_t login_ns;                         /* The silence that ends a login; 0: no login is under way. */
    _Atomic uint64_t silence_ns;               /* The same for statements. It grows while the server is slow. */
    _Atomic uint64_t node;                     /* The uid that `open` was given. */
    bool is_writer;                            /* `open` was called. */
    bool is_pooled;
    bool has_begun;                /* A pooled transaction is queued. */
    bool lacks_standby;            /* An earlier session was found waiting for the synchronous standby. */
    char name[TRP_PG_NAME_SIZE];   /* The application_name of its transactions. */
    troupe_err_t err;              /* The first error since the last sync. */
    char state[TRP_PG_STATE_SIZE]; /* The SQLSTATE of the last error, or empty. */
} trp_pg_t;

/* A statement's parameters, in binary format. Zeroed memory has none. */
typedef struct trp_pg_params {
    int len;
    const char *values[TRP_PG_PARAMS_LEN_MAX];
    int sizes[TRP_PG_PARAMS_LEN_MAX];
    char numbers[TRP_PG_PARAMS_LEN_MAX][sizeof(uint64_t)];
} trp_pg_params_t;

/* Takes the result of a statement that selects rows. The result is valid for the call. */
typedef void (*trp_pg_rows_fn)(void *context, const PGresult *result);

/* Parses the URL. EINVAL, ENOMEM. After an error, no fini is needed. */
troupe_err_t trp_pg_init(trp_pg_t *pg, troupe_store_t *store, const char *url);
void trp_pg_fini(trp_pg_t *pg);

/* Replaces the URL for later connections. EINVAL; the errors of trp_pg_check_sslmode. */
troupe_err_t trp_pg_set_url(trp_pg_t *pg, const char *url);

/* A commit has taken that long. Later statements may take twice as long. */
void trp_pg_note_commit(trp_pg_t *pg, uint64_t duration_ns);

/* Takes the leader's server and timeout, and disconnects if the leader has logged in anew. */
void trp_pg_follow(trp_pg_t *pg, trp_pg_t *leader);

/* Connects to a server that accepts writes. A writer gives up at a silent one, and its next call begins with the server
 * after it. A follower tries only its leader's. */
troupe_err_t trp_pg_connect(trp_pg_t *pg);
/* Gives the session the engine's settings and `name`, unless it is a pooler's. */
troupe_err_t trp_pg_configure(trp_pg_t *pg);
/* Ends the present wait, and all later ones. Any thread. */
void trp_pg_interrupt(const trp_pg_t *pg);
/* Does nothing without a connection. */
void trp_pg_disconnect(trp_pg_t *pg);

void trp_pg_add_number(trp_pg_params_t *params, uint64_t number);
/* The bytes are borrowed until the statement is queued. */
void trp_pg_add_bytes(trp_pg_params_t *params, troupe_text_t bytes);

/* These queue a statement, and leave errors to the sync. `params` may be NULL. A statement to execute was
 * prepared, unless its name is empty. */
void trp_pg_prepare(trp_pg_t *pg, const char *name, const char *sql);
void trp_pg_execute(trp_pg_t *pg, const char *name, const char *sql, const trp_pg_params_t *params);
void trp_pg_query(trp_pg_t *pg, const char *sql, const trp_pg_params_t *params);
/* Makes the sync fail, so that the queued statements are not committed. */
void trp_pg_abort(trp_pg_t *pg, troupe_err_t err, const char *text);

/* Commits the queued statements, and returns the first error. `fn` may be NULL. A division by zero is EREFUSED. If the
 * server has not answered all statements, the connection is closed. */
troupe_err_t trp_pg_sync(trp_pg_t *pg, trp_pg_rows_fn fn, void *context);

/* Fields of a result. NULL is 0, or empty. */
uint64_t trp_pg_number(const PGresult *result, int row, int column);
troupe_text_t trp_pg_bytes(const PGresult *result, int row, int column);

#endif
