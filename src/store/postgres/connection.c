/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Drives libpq: the URL, the choice of a host, timeouts and errors. */

#include "store/postgres/connection.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <poll.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/clock.h"
#include "base/text.h"
#include "store/engine.h"

#define PG_SILENCE_NS (3 * TRP_NS_PER_S)
#define PG_OPTIONS_LEN_MAX 96 /* libpq has about 50. */

/* SQLSTATEs, or their classes. Others are ESYSTEM. */
static const struct {
    const char *state;
    troupe_err_t err;
} pg_errors[] = {
    {"08", TROUPE_EUNREACHABLE},    /* connection_exception */
    {"22012", TROUPE_EREFUSED},     /* division_by_zero: a fence has missed */
    {"23505", TROUPE_EBODY},        /* unique_violation */
    {"25006", TROUPE_EPERM},        /* read_only_sql_transaction */
    {"28", TROUPE_EAUTH},           /* invalid_authorization_specification */
    {"3D000", TROUPE_ENOENT},       /* invalid_catalog_name */
    {"3F000", TROUPE_ENOENT},       /* invalid_schema_name */
    {"40P01", TROUPE_EBUSY},        /* deadlock_detected */
    {"42501", TROUPE_EPERM},        /* insufficient_privilege */
    {"42", TROUPE_EBODY},           /* The SQL is fixed, so the tables are not what it expects. */
    {"53100", TROUPE_EFULL},        /* disk_full */
    {"53300", TROUPE_EUNREACHABLE}, /* too_many_connections */
    {"55P03", TROUPE_EBUSY},        /* lock_not_available */
    {"57", TROUPE_EUNREACHABLE},    /* operator_intervention */
    {"XX001", TROUPE_EBODY},        /* data_corrupted */
    {"XX002", TROUPE_EBODY},        /* index_corrupted */
};

/* These options hold one element for each host. */
static const char *const pg_host_keywords[] = {"host", "hostaddr", "port"};

static const int pg_binary[TRP_PG_PARAMS_LEN_MAX] = {1, 1, 1, 1, 1, 1, 1, 1, 1};

/* ---- errors ---------------------------------------------------------------------------------- */

/* Keeps the first error. `state` is NULL if the error is not the server's. */
static void pg_fail(trp_pg_t *pg, const char *state, const char *text)
{
    if (pg->err != TROUPE_OK) {
        return;
    }
    troupe_err_t err = state == NULL ? TROUPE_EUNREACHABLE : TROUPE_ESYSTEM;
    for (size_t i = 0; i < TRP_ARRAY_LEN(pg_errors) && err == TROUPE_ESYSTEM; i++) {
        if (strncmp(state, pg_errors[i].state, strlen(pg_errors[i].state)) == 0) {
            err = pg_errors[i].err;
        }
    }
    trp_text_copy(pg->state, sizeof(pg->state), state != NULL ? state : "");
    pg->err = trp_engine_fail(pg->store, err, text);
}

static troupe_err_t pg_take_error(trp_pg_t *pg)
{
    const troupe_err_t err = pg->err;
    pg->err = TROUPE_OK;
    return err;
}

/* Keeps notices off standard error. If a wait for the standby is cancelled, the commit succeeds with a mere warning. */
static void pg_on_notice(void *context, const PGresult *notice)
{
    const char *function = PQresultErrorField(notice, PG_DIAG_SOURCE_FUNCTION);
    if (function != NULL && strcmp(function, "SyncRepWaitForLSN") == 0) {
        pg_fail(context, NULL, PQresultErrorMessage(notice));
    }
}

/* Returns false if the server stays silent. The next host is then the first to try. */
static bool pg_wait(trp_pg_t *pg, short events)
{
    const uint64_t deadline_ns = trp_clock_now() + PG_SILENCE_NS;
    struct pollfd socket = {.fd = PQsocket(pg->conn), .events = events};
    int ready = 0;
    do {
        ready = poll(&socket, 1, (int)trp_clock_left_ms(deadline_ns));
    } while (ready < 0 && errno == EINTR);
    if (ready <= 0) {
        char text[TROUPE_STORE_PROBLEM_SIZE];
        trp_text_format(text, sizeof(text), "the server at %s, port %s, was silent for 3 s",
                        PQhost(pg->conn), PQport(pg->conn));
        pg_fail(pg, NULL, text);
        pg->host = (pg->host + 1) % pg->hosts_len;
    }
    return ready > 0;
}

/* ---- the URL --------------------------------------------------------------------------------- */

/* Messages quote the host, the port, the user and the database. So a URL is refused if an unencoded character could
 * move a part of the password there. */
static bool pg_url_is_clear(const char *url)
{
    const char *authority = strstr(url, "://");
    if (authority == NULL || strstr(url, "postgres") != url) {
        return strchr(url, '=') != NULL; /* The form host=... has no encoding. */
    }
    authority += strlen("://");
    const char *at = strrchr(authority, '@');
    return at == NULL || at == authority + strcspn(authority, "@/?");
}

static bool pg_option_is_clear(const PQconninfoOption *option)
{
    /* libpq checks these only when it connects, and then fails as if the server were unreachable. */
    static const char *const patterns[][2] = {
        {"port", "*([0-9,])"},
        {"sslmode", "?(disable|allow|prefer|require|verify-ca|verify-full)"},
        {"@(gssencmode|channel_binding)", "?(disable|prefer|require)"},
        {"ssl_m??_protocol_version", "?([Tt][Ll][Ss][Vv]1?(.[1-3]))"},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(patterns); i++) {
        if (fnmatch(patterns[i][0], option->keyword, FNM_EXTMATCH) == 0) {
            return fnmatch(patterns[i][1], option->val, FNM_EXTMATCH) == 0;
        }
    }
    return option->dispchar[0] == '*' || (strcasestr(option->val, "password=") == NULL &&
                                          strstr(option->val, "postgresql://") == NULL &&
                                          strstr(option->val, "postgres://") == NULL);
}

troupe_err_t trp_pg_init(trp_pg_t *pg, troupe_store_t *store, const char *url)
{
    if (!pg_url_is_clear(url)) {
        return TROUPE_EINVAL;
    }
    char *message = NULL; /* It quotes the URL. */
    *pg = (trp_pg_t){.store = store, .options = PQconninfoParse(url, &message), .hosts_len = 1};
    troupe_err_t err = pg->options != NULL ? TROUPE_OK
                       : message != NULL   ? TROUPE_EINVAL
                                           : TROUPE_ENOMEM;
    PQfreemem(message);
    for (const PQconninfoOption *at = pg->options; err == TROUPE_OK && at->keyword != NULL; at++) {
        if (at->val == NULL) {
            continue;
        }
        size_t len = 1;
        for (const char *comma = at->val; (comma = strchr(comma, ',')) != NULL; comma++) {
            len++;
        }
        if (strncmp(at->keyword, "host", strlen("host")) == 0 && len > pg->hosts_len) {
            pg->hosts_len = len;
        }
        err = pg_option_is_clear(at) ? TROUPE_OK : TROUPE_EINVAL;
    }
    if (err != TROUPE_OK) {
        trp_pg_fini(pg);
    }
    return err;
}

void trp_pg_fini(trp_pg_t *pg)
{
    trp_pg_disconnect(pg);
    PQconninfoFree(pg->options);
    pg->options = NULL;
}

/* ---- connecting ------------------------------------------------------------------------------ */

/* Copies an element of a list with commas, or the last one if the list is shorter. */
static const char *pg_pick(char out[PATH_MAX], const char *list, size_t index)
{
    for (; index > 0 && strchr(list, ',') != NULL; index--) {
        list = strchr(list, ',') + 1;
    }
    trp_text_format(out, PATH_MAX, "%.*s", (int)strcspn(list, ","), list);
    return out;
}

/* libpq gets one host at a time, because PQconnectPoll cannot be told to leave a silent one. */
static PGconn *pg_start(const trp_pg_t *pg, const char *application_name)
{
    char elements[TRP_ARRAY_LEN(pg_host_keywords)][PATH_MAX];
    const char *keywords[PG_OPTIONS_LEN_MAX + 3] = {0};
    const char *values[PG_OPTIONS_LEN_MAX + 3] = {0};
    size_t len = 0;
    for (; len < PG_OPTIONS_LEN_MAX && pg->options[len].keyword != NULL; len++) {
        keywords[len] = pg->options[len].keyword;
        values[len] = pg->options[len].val;
        for (size_t i = 0; i < TRP_ARRAY_LEN(pg_host_keywords) && values[len] != NULL; i++) {
            if (strcmp(keywords[len], pg_host_keywords[i]) == 0) {
                values[len] = pg_pick(elements[i], values[len], pg->host);
            }
        }
    }
    /* The last value of a keyword counts. */
    keywords[len] = "application_name";
    values[len] = application_name;
    keywords[len + 1] = "target_session_attrs";
    values[len + 1] = "read-write";
    return PQconnectStartParams(keywords, values, 0);
}

/* A failed connection has no result. Its SQLSTATE is only in the verbose message: "FATAL:  28P01: ...". */
static void pg_fail_to_connect(trp_pg_t *pg)
{
    const char *message = PQerrorMessage(pg->conn);
    const char *state = strstr(message, ":  ");
    if (state != NULL && strspn(state + 3, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == 5) {
        pg_fail(pg, state + 3, message);
    } else {
        pg_fail(pg, PQconnectionNeedsPassword(pg->conn) ? "28P01" : NULL, message);
    }
}

/* Tries the current host. Returns false if it was silent. */
static bool pg_try_host(trp_pg_t *pg, const char *application_name)
{
    pg->conn = pg_start(pg, application_name);
    (void)PQsetNoticeReceiver(pg->conn, pg_on_notice, pg);
    (void)PQsetErrorVerbosity(pg->conn, PQERRORS_VERBOSE);
    PostgresPollingStatusType status =
        PQstatus(pg->conn) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;
    while (status == PGRES_POLLING_READING || status == PGRES_POLLING_WRITING) {
        if (!pg_wait(pg, status == PGRES_POLLING_READING ? POLLIN : POLLOUT)) {
            return false;
        }
        status = PQconnectPoll(pg->conn);
    }
    if (status != PGRES_POLLING_OK || PQsetnonblocking(pg->conn, 1) != 0 ||
        !PQenterPipelineMode(pg->conn)) {
        pg_fail_to_connect(pg);
        pg->host = (pg->host + 1) % pg->hosts_len;
    }
    return true;
}

troupe_err_t trp_pg_connect(trp_pg_t *pg, const char *application_name)
{
    TRP_ASSERT(pg->conn == NULL);
    troupe_err_t err = TROUPE_EUNREACHABLE;
    bool has_answered = true;
    for (size_t i = 0; i < pg->hosts_len && err == TROUPE_EUNREACHABLE && has_answered; i++) {
        has_answered = pg_try_host(pg, application_name);
        err = pg_take_error(pg);
        if (err != TROUPE_OK) {
            trp_pg_disconnect(pg);
        }
    }
    return err;
}

void trp_pg_disconnect(trp_pg_t *pg)
{
    PQfinish(pg->conn);
    pg->conn = NULL;
}

/* ---- statements ------------------------------------------------------------------------------ */

void trp_pg_add_bytes(trp_pg_params_t *params, troupe_text_t bytes)
{
    TRP_ASSERT(params->len < TRP_PG_PARAMS_LEN_MAX);
    params->values[params->len] = bytes.size > 0 ? bytes.data : "";
    params->sizes[params->len] = (int)bytes.size;
    params->len += 1;
}

void trp_pg_add_number(trp_pg_params_t *params, uint64_t number)
{
    trp_pg_add_bytes(params, (troupe_text_t){params->numbers[params->len], sizeof(number)});
    trp_store_be64(params->numbers[params->len - 1], number);
}

static void pg_check_queued(trp_pg_t *pg, int is_queued)
{
    if (!is_queued) {
        pg_fail(pg, NULL, PQerrorMessage(pg->conn));
    }
}

void trp_pg_prepare(trp_pg_t *pg, const char *name, const char *sql)
{
    pg_check_queued(pg, PQsendPrepare(pg->conn, name, sql, 0, NULL));
}

void trp_pg_execute(trp_pg_t *pg, const char *name, const trp_pg_params_t *params)
{
    const trp_pg_params_t none = {0};
    params = params != NULL ? params : &none;
    pg_check_queued(pg, PQsendQueryPrepared(pg->conn, name, params->len, params->values,
                                            params->sizes, pg_binary, 1));
}

void trp_pg_query(trp_pg_t *pg, const char *sql, const trp_pg_params_t *params)
{
    trp_pg_prepare(pg, "", sql);
    trp_pg_execute(pg, "", params);
}

void trp_pg_abort(trp_pg_t *pg, troupe_err_t err, const char *text)
{
    pg->err = trp_engine_fail(pg->store, err, text);
}

/* Sends and receives until the next result is there. Returns false if the connection has failed. */
static bool pg_await(trp_pg_t *pg)
{
    while (PQstatus(pg->conn) == CONNECTION_OK) {
        const int has_unsent = PQflush(pg->conn);
        if (has_unsent < 0) {
            break;
        }
        if (!PQisBusy(pg->conn)) {
            return true;
        }
        if (!pg_wait(pg, has_unsent ? POLLIN | POLLOUT : POLLIN) || !PQconsumeInput(pg->conn)) {
            break;
        }
    }
    pg_fail(pg, NULL, PQerrorMessage(pg->conn));
    return false;
}

troupe_err_t trp_pg_sync(trp_pg_t *pg, trp_pg_rows_fn fn, void *context)
{
    if (pg->err == TROUPE_OK) {
        pg_check_queued(pg, PQpipelineSync(pg->conn));
    }
    const bool is_sent = pg->err == TROUPE_OK;
    ExecStatusType status = PGRES_COMMAND_OK;
    while (is_sent && status != PGRES_PIPELINE_SYNC && pg_await(pg)) {
        PGresult *result = PQgetResult(pg->conn); /* NULL ends the results of one statement. */
        status = result != NULL ? PQresultStatus(result) : PGRES_COMMAND_OK;
        if (status == PGRES_FATAL_ERROR) {
            pg_fail(pg, PQresultErrorField(result, PG_DIAG_SQLSTATE), PQresultErrorMessage(result));
        } else if (status == PGRES_TUPLES_OK && fn != NULL) {
            fn(context, result);
        }
        PQclear(result);
    }
    if (status != PGRES_PIPELINE_SYNC) {
        trp_pg_disconnect(pg);
    }
    return pg_take_error(pg);
}

uint64_t trp_pg_number(const PGresult *result, int row, int column)
{
    const troupe_text_t bytes = trp_pg_bytes(result, row, column);
    return bytes.size == sizeof(uint64_t) ? trp_load_be64(bytes.data) : 0;
}

troupe_text_t trp_pg_bytes(const PGresult *result, int row, int column)
{
    return (troupe_text_t){PQgetvalue(result, row, column),
                           (size_t)PQgetlength(result, row, column)};
}
