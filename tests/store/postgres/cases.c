/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The PostgreSQL engine on a real server: the conformance suite, bad URLs, stalled writers and a failover.
 * test_postgres.sh starts the server, and passes its folder and URL in the environment. */

#include <arpa/inet.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <libpq-fe.h>
#include <netdb.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/text.h"
#include "store/conformance.h"
#include "store/postgres/proxy.h"
#include "store/rows.h"

#define URL_SIZE 256
#define WAIT_MS 10000
#define STALLED                                                                                                        \
    "SELECT count(*) FROM pg_stat_activity"                                                                            \
    " WHERE backend_xid IS NOT NULL AND wait_event = 'ClientRead'"

static PGconn *admin;
static char server_url[URL_SIZE];
static char password[URL_SIZE];
static uint16_t port;

/* Runs statements that must succeed. Returns the first field of the result, which is valid until the next call. */
static const char *sql(const char *text)
{
    static char field[64];
    PGresult *result = PQexec(admin, text);
    CHECK_STR(PQresultErrorMessage(result), "");
    trp_text_copy(field, sizeof(field), PQntuples(result) > 0 ? PQgetvalue(result, 0, 0) : "");
    PQclear(result);
    return field;
}

static void drop_tables(void)
{
    sql("SET client_min_messages = error; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
}

static void load_version_1(void)
{
    drop_tables();
    sql(read_fixture("postgres/version-1.sql"));
}

/* Runs a command of postgres.sh. A URL that it prints becomes `server_url`. */
static void control(const char *command)
{
    char line[URL_SIZE];
    trp_text_format(line, sizeof(line), "\"$POSTGRES_SCRIPT\" %s \"$POSTGRES_DIR\"", command);
    FILE *output = popen(line, "r");
    REQUIRE_NOT_NULL(output);
    if (fgets(server_url, sizeof(server_url), output) != NULL) {
        server_url[strcspn(server_url, "\n")] = '\0';
    }
    REQUIRE(pclose(output) == 0);
}

static troupe_store_t *create(const char *url)
{
    troupe_store_t *store = NULL;
    REQUIRE_OK(troupe_postgres_create(url, &store));
    return store;
}

/* An engine for a URL with two hosts on 127.0.0.1, or with one if `second` is 0. */
static troupe_store_t *create_at(uint16_t first, uint16_t second)
{
    char url[URL_SIZE];
    size_t size = trp_text_format(url, sizeof(url), "postgresql://troupe:%s@127.0.0.1:%u", password, first);
    if (second != 0) {
        size += trp_text_format(url + size, sizeof(url) - size, ",127.0.0.1:%u", second);
    }
    trp_text_copy(url + size, sizeof(url) - size, "/postgres");
    return create(url);
}

/* An engine for the server's URL with these parameters. */
static troupe_store_t *create_with(const char *parameters)
{
    char url[URL_SIZE];
    trp_text_format(url, sizeof(url), "%s?sslmode=prefer&%s", server_url, parameters);
    return create(url);
}

troupe_store_t *engine_create_empty(void)
{
    drop_tables();
    return create(server_url);
}

troupe_store_t *engine_restart(troupe_store_t *store)
{
    store->destroy(store);
    return create(server_url);
}

/* Destroys the engine. Its problem must have that part. */
static void check_refusal(troupe_store_t *store, troupe_err_t expected, const char *part)
{
    CHECK_ERR(try_open(store), expected);
    if (strstr(store->problem, part) == NULL || strstr(store->problem, "secret") != NULL ||
        strstr(store->problem, password) != NULL) {
        CHECK_FAIL("%s", store->problem);
    }
    store->destroy(store);
}

/* ---- the schema ------------------------------------------------------------------------------ */

static void a_database_of_version_1_opens(void)
{
    load_version_1();
    check_version_1(create(server_url));
}

static void a_newer_schema_is_refused_untouched(void)
{
    load_version_1();
    sql("UPDATE troupe_meta SET version = 1000");
    check_refusal(create(server_url), TROUPE_EVERSION, "version 1000");
    CHECK_STR(sql("SELECT version + (SELECT count(*) FROM troupe_writers) FROM troupe_meta"), "1001");
}

static void a_read_creates_no_table(void)
{
    troupe_store_t *store = engine_create_empty();
    CHECK_ERR(store->read(store, &QUERY(LOG, 0), 1, NULL, NULL), TROUPE_ENOENT);
    CHECK_STR(sql("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"), "0");
    CHECK_OK(try_open(store));
    store->destroy(store);
}

static void a_batch_that_takes_a_missing_cell_from_the_outbox_is_refused(void)
{
    writer_t writer = writer_open(engine_create_empty(), 1);
    const troupe_store_row_t take = ROW(DELETE, .shard = TRP_STORE_OUTBOX_SHARD);
    CHECK_OK(writer_commit(&writer, ROWS(ROW(PUT, .shard = TRP_STORE_OUTBOX_SHARD))));
    CHECK_OK(writer_commit(&writer, ROWS(take, ROW(DELETE, .shard = 1), ROW(APPEND, .seq = 1))));
    CHECK_ERR(writer_commit(&writer, ROWS(take, ROW(APPEND, .seq = 2))), TROUPE_EREFUSED);
    CHECK_EQ_U64(writer.found_turn, writer.turn);
    CHECK_STR(show_page(writer.store, QUERY(LOG, 0)), "/#1=");
    writer.store->destroy(writer.store);
}

static void a_failed_migration_leaves_nothing(void)
{
    troupe_store_t *store = engine_create_empty();
    sql("CREATE TABLE troupe_cells ()");
    check_refusal(store, TROUPE_EBODY, "troupe_cells");
    CHECK_STR(sql("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"), "1");
}

static void *open_in_thread(void *argument)
{
    writer_t *writer = argument;
    CHECK_OK(writer->store->open(writer->store, writer->id, 0, &writer->database));
    return NULL;
}

static void nodes_may_create_the_schema_at_once(void)
{
    writer_t writers[4];
    pthread_t threads[TRP_ARRAY_LEN(writers)];
    drop_tables();
    sql("BEGIN; CREATE TABLE troupe_meta ()"); /* All wait for this transaction, and then race. */
    for (size_t i = 0; i < TRP_ARRAY_LEN(writers); i++) {
        writers[i] = (writer_t){.store = create(server_url), .id = i + 1};
        REQUIRE(pthread_create(&threads[i], NULL, open_in_thread, &writers[i]) == 0);
    }
    CHECK_EVENTUALLY(strcmp(sql("SELECT count(*) >= 2 FROM pg_locks WHERE NOT granted"), "t") == 0, WAIT_MS);
    sql("ROLLBACK");
    for (size_t i = 0; i < TRP_ARRAY_LEN(writers); i++) {
        (void)pthread_join(threads[i], NULL);
        CHECK_EQ_U64(writers[i].database, writers[0].database);
        writers[i].store->destroy(writers[i].store);
    }
}

static void a_reconnect_notices_another_database(void)
{
    writer_t writer = writer_open(engine_create_empty(), 1);
    sql("UPDATE troupe_meta SET id = id # 1;"
        "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity"
        " WHERE application_name = 'troupe-0000000000000001'");
    CHECK_ERR(writer_commit(&writer, NULL, 0), TROUPE_EUNREACHABLE);
    CHECK_ERR(writer_commit(&writer, NULL, 0), TROUPE_EBODY);
    sql("UPDATE troupe_meta SET id = id # 1, version = 1000");
    CHECK_ERR(writer_commit(&writer, NULL, 0), TROUPE_EVERSION);
    drop_tables();
    check_refusal(writer.store, TROUPE_EBODY, "replaced");
    CHECK_STR(sql("SELECT to_regclass('troupe_meta')"), "");
}

/* ---- servers that refuse --------------------------------------------------------------------- */

static void a_locked_table_is_an_outage(void)
{
    load_version_1();
    sql("BEGIN; LOCK troupe_writers");
    check_refusal(create(server_url), TROUPE_EUNREACHABLE, "");
    sql("ROLLBACK");
}

static void each_refusal_has_its_error(void)
{
    load_version_1();
    check_refusal(create_with("password=secret"), TROUPE_EAUTH, "password authentication");
    check_refusal(create_with("password=&passfile=/nonexistent"), TROUPE_EAUTH, "no password");
    /* Where that name has two addresses, libpq's first line says that the connection was refused. */
    check_refusal(create_with("host=localhost&password=secret"), TROUPE_EAUTH, "password authentication");
    check_refusal(create_with("dbname=missing"), TROUPE_ENOENT, "missing");
    sql("CREATE ROLE guest LOGIN PASSWORD 'secret'; GRANT USAGE ON SCHEMA public TO guest");
    check_refusal(create_with("user=guest&password=secret"), TROUPE_EPERM, "permission denied");
    check_refusal(create_with("options=-cdefault_transaction_read_only%3Don"), TROUPE_EUNREACHABLE, "read-only");
    uint16_t closed_port = 0;
    const int closed = proxy_bind(false, &closed_port);
    check_refusal(create_at(closed_port, 0), TROUPE_EUNREACHABLE, "refused");
    (void)close(closed);
}

/* Runs PL/pgSQL in the engine's session whenever the log gets a row. */
static void add_trigger(const char *body)
{
    char text[512];
    trp_text_format(text, sizeof(text),
                    "CREATE FUNCTION hook() RETURNS trigger LANGUAGE plpgsql AS"
                    " $$ BEGIN %s RETURN NEW; END $$;"
                    "CREATE TRIGGER hook BEFORE INSERT ON troupe_log EXECUTE FUNCTION hook()",
                    body);
    sql(text);
}

static void a_full_disk_loses_nothing(void)
{
    writer_t writer = writer_open(engine_create_empty(), 1);
    add_trigger("RAISE disk_full;");
    CHECK_ERR(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1))), TROUPE_EFULL);
    sql("DROP TRIGGER hook ON troupe_log");
    CHECK_OK(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1))));
    writer.store->destroy(writer.store);
}

static void weaker_settings_are_overridden_and_notices_stay_unseen(void)
{
    drop_tables();
    writer_t writer = writer_open(create_with("options=-csynchronous_commit%3Doff%20-cclient_min_messages%3Derror%20"
                                              "-cdefault_transaction_isolation%3Dserializable"),
                                  1);
    add_trigger("RAISE WARNING 'stray notice';" /* test_postgres.sh looks for this text. */
                "ASSERT current_setting('synchronous_commit') = 'on';"
                "ASSERT current_setting('client_min_messages') = 'warning';"
                "ASSERT current_setting('transaction_isolation') = 'read committed';");
    CHECK_OK(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1), ROW(CLAIM, .shard = 5))));
    writer.store->destroy(writer.store);
}

/* ---- beside other sessions ------------------------------------------------------------------- */

/* The pages and index entries that the server reads for 50 batches, after `len` others. */
static uint64_t cost_after(writer_t *writer, uint64_t len)
{
    static const char total[] = "SELECT (SELECT sum(heap_blks_hit + heap_blks_read) FROM pg_statio_user_tables)"
                                " + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes)";
    uint64_t before = 0;
    for (uint64_t i = 1; i <= len + 50; i++) {
        const uint64_t seq = writer->turn;
        (void)show_page(writer->store, QUERY(LOG, .op = TROUPE_STORE_TRIM));
        /* The trigger of the last row has its session report what it has counted. */
        const troupe_text_t type = i == len || i == len + 50 ? TEXT("report") : TEXT("");
        REQUIRE_OK(writer_commit(
            writer, ROWS(ROW(APPEND, .seq = seq, .type = type), ROW(PUT, .seq = seq), ROW(TRIM, .seq = seq - 1))));
        before = i == len ? strtoull(sql(total), NULL, 10) : before;
    }
    return strtoull(sql(total), NULL, 10) - before;
}

static void batches_scan_no_table_and_cost_no_more_beside_a_long_snapshot(void)
{
    writer_t writer = writer_open(engine_create_empty(), 1);
    sql("CREATE FUNCTION hook() RETURNS trigger LANGUAGE plpgsql AS"
        " $$ BEGIN PERFORM pg_stat_force_next_flush(); RETURN NEW; END $$;"
        "CREATE TRIGGER hook BEFORE INSERT ON troupe_log FOR EACH ROW"
        " WHEN (NEW.type = 'report') EXECUTE FUNCTION hook()");
    PGconn *dump = PQconnectdb(server_url);
    PQclear(PQexec(dump, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1"));
    const uint64_t early = cost_after(&writer, 10);
    CHECK_LE_U64(cost_after(&writer, 1000), 2 * early);
    CHECK_STR(sql("SELECT sum(seq_tup_read) FROM pg_stat_user_tables WHERE relname <> 'troupe_meta'"), "0");
    PQfinish(dump);
    writer.store->destroy(writer.store);
}

/* ---- faults of the network ------------------------------------------------------------------- */

static void a_silent_host_is_passed_over(void)
{
    uint16_t silent_port = 0;
    const int silent = proxy_bind(true, &silent_port);
    drop_tables();
    troupe_store_t *store = create_at(silent_port, port);
    CHECK_ERR(try_open(store), TROUPE_EUNREACHABLE);
    CHECK_NOT_NULL(strstr(store->problem, "silent"));
    CHECK_OK(try_open(store));
    store->destroy(store);
    (void)close(silent);
}

static void a_login_takes_as_long_as_connect_timeout_allows(void)
{
    char parameters[64];
    uint16_t silent_port = 0;
    const int silent = proxy_bind(true, &silent_port);
    trp_text_format(parameters, sizeof(parameters), "port=%u&connect_timeout=1", silent_port);
    check_refusal(create_with(parameters), TROUPE_EUNREACHABLE, "silent for 1 s");
    (void)close(silent);
}

static void an_interrupt_ends_the_wait_for_a_silent_host(void)
{
    uint16_t silent_port = 0;
    const int silent = proxy_bind(true, &silent_port);
    troupe_store_t *store = create_at(silent_port, 0);
    store->interrupt(store);
    check_refusal(store, TROUPE_EUNREACHABLE, "stopping");
    (void)close(silent);
}

/* libpq reads the service file in the same call in which it looks the name up. */
static void nobody_waits_for_a_start_that_libpq_blocks_in(void)
{
    char path[256];
    trp_text_format(path, sizeof(path), "%s/services", getenv("POSTGRES_DIR")); /* NOLINT(concurrency-mt-unsafe) */
    FILE *file = fopen(path, "we");
    REQUIRE(file != nullptr && fputs("[shop]\n", file) >= 0 && fclose(file) == 0);
    REQUIRE(setenv("PGSERVICEFILE", path, 1) == 0); /* NOLINT(concurrency-mt-unsafe) */
    troupe_store_t *store = create_with("service=shop");

    REQUIRE(unlink(path) == 0 && mkfifo(path, 0600) == 0);
    store->interrupt(store);
    check_refusal(store, TROUPE_EUNREACHABLE, "stopping");
    (void)close(open(path, O_WRONLY | O_CLOEXEC));
}

static writer_t open_behind(proxy_t *proxy)
{
    drop_tables();
    proxy_start(proxy, port);
    return writer_open(create_at(proxy->port, 0), 1);
}

static void a_server_that_stops_reading_blocks_nobody(void)
{
    static const char body[TROUPE_STORE_BODY_SIZE_MAX];
    troupe_store_row_t rows[4]; /* More than the sockets can hold. */
    for (size_t i = 0; i < TRP_ARRAY_LEN(rows); i++) {
        rows[i] = ROW(APPEND, .seq = i, .body = {body, sizeof(body)});
    }
    proxy_t proxy;
    writer_t writer = open_behind(&proxy);
    atomic_store(&proxy.fault, PROXY_SILENCE);
    CHECK_ERR(writer_commit(&writer, rows, TRP_ARRAY_LEN(rows)), TROUPE_EUNREACHABLE);
    CHECK_OK(writer_commit(&writer, rows, TRP_ARRAY_LEN(rows)));
    writer.store->destroy(writer.store);
    proxy_stop(&proxy);
}

static void a_batch_whose_answer_was_lost_is_stored_once(void)
{
    proxy_t proxy;
    writer_t writer = open_behind(&proxy);
    atomic_store(&proxy.fault, PROXY_LOSE_ANSWER);
    CHECK_ERR(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1))), TROUPE_EUNREACHABLE);
    CHECK_ERR(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1))), TROUPE_EREFUSED);
    CHECK_EQ_U64(writer.found_turn, 2);
    CHECK_STR(show_page(writer.store, QUERY(LOG, 0)), "/#1=");
    writer.store->destroy(writer.store);
    proxy_stop(&proxy);
}

/* Leaves the writer's backend waiting for a Sync, with its locks. */
static void stall(proxy_t *proxy, writer_t *writer, const troupe_store_row_t *rows, size_t len)
{
    atomic_store(&proxy->fault, PROXY_STALL);
    CHECK_ERR(writer_commit(writer, rows, len), TROUPE_EUNREACHABLE);
    CHECK_EVENTUALLY(strcmp(sql(STALLED), "1") == 0, WAIT_MS);
}

static void a_writer_ends_its_own_stalled_backend(void)
{
    proxy_t proxy;
    writer_t writer = open_behind(&proxy);
    stall(&proxy, &writer, ROWS(ROW(APPEND, .seq = 1)));
    CHECK_OK(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1))));
    writer.store->destroy(writer.store);
    proxy_stop(&proxy);
}

static void another_engine_commits_the_batch_in_which_a_writer_has_stalled(void)
{
    proxy_t proxy;
    writer_t writer = open_behind(&proxy);
    writer_t member = writer_open(create(server_url), 2);
    stall(&proxy, &writer, ROWS(ROW(APPEND, .seq = 1)));

    writer_t detour = {.store = member.store, .id = writer.id, .turn = writer.turn};
    CHECK_OK(writer_commit(&detour, ROWS(ROW(APPEND, .seq = 1))));
    CHECK_OK(writer_commit(&member, ROWS(ROW(APPEND, .seq = 2))));
    CHECK_STR(show_look(member.store, 0, 0), "w1@2 w2@2");

    member.store->destroy(member.store);
    writer.store->destroy(writer.store);
    proxy_stop(&proxy);
}

static void a_stalled_writer_keeps_its_shards_until_it_is_ended(void)
{
    proxy_t proxy;
    writer_t old = open_behind(&proxy);
    troupe_store_t *store = create(server_url);
    writer_t next = writer_open(store, 2);
    CHECK_OK(writer_commit(&old, ROWS(ROW(CLAIM, .shard = 5), ROW(CLAIM, .shard = 6))));
    CHECK_OK(writer_commit(&old, ROWS(ROW(FREE, .shard = 6))));
    stall(&proxy, &old, ROWS(ROW(PUT, .shard = 5, .seq = 1), ROW(CLAIM, .shard = 6, .seq = 1)));
    const troupe_store_row_t claims[] = {ROW(CLAIM, .shard = 5, .seq = 1), ROW(CLAIM, .shard = 6, .seq = 1),
                                         ROW(CLAIM, .shard = 7)};
    CHECK_OK(writer_commit(&next, claims, TRP_ARRAY_LEN(claims)));
    CHECK_STR(show_look(store, 0, 9), "w1@3 w2@2 s5:1#1 s6:0#1 s7:2#1");
    CHECK_ERR(store->end(store, 1, 2), TROUPE_EREFUSED);
    CHECK_STR(sql(STALLED), "1");
    CHECK_OK(store->end(store, 1, 3));
    CHECK_OK(writer_commit(&next, claims, TRP_ARRAY_LEN(claims)));
    CHECK_STR(show_look(store, 0, 9), "w2@3 s5:2#2 s6:2#2 s7:2#1");
    CHECK_ERR(writer_commit(&old, ROWS(ROW(PUT, .shard = 5, .seq = 1))), TROUPE_EREFUSED);
    CHECK_STR(show_page(store, QUERY(CELLS, .shard = 5)), "");
    store->destroy(store);
    old.store->destroy(old.store);
    proxy_stop(&proxy);
}

static PGconn *stall_as_blue(const char *name, const char *statements)
{
    char url[URL_SIZE];
    trp_text_format(url, sizeof(url), "%s?user=blue&password=secret&application_name=%s", server_url, name);
    PGconn *conn = PQconnectdb(url);
    PQclear(PQexec(conn, statements));
    CHECK_STR(PQerrorMessage(conn), "");
    return conn;
}

static void logins_that_assume_a_role_end_stalled_sessions(void)
{
    const troupe_store_row_t cell = ROW(PUT, .shard = 5, .seq = 1);
    drop_tables();
    sql("CREATE ROLE app; GRANT ALL ON SCHEMA public TO app;"
        " CREATE ROLE blue LOGIN NOINHERIT PASSWORD 'secret' IN ROLE app;"
        " CREATE ROLE green LOGIN NOINHERIT PASSWORD 'secret' IN ROLE app;"
        " ALTER ROLE blue SET ROLE app; ALTER ROLE green SET ROLE app");
    troupe_store_t *blue = writer_open(create_with("user=blue&password=secret"), 1).store;
    troupe_store_t *green = writer_open(create_with("user=green&password=secret"), 2).store;
    PGconn *stalled =
        stall_as_blue("troupe-0000000000000002", "BEGIN; UPDATE troupe_writers SET turn = 9 WHERE id = 2");
    green->destroy(green);
    CHECK_OK(blue->end(blue, 2, 1));
    PQfinish(stalled);

    sql("GRANT pg_signal_backend TO app");
    green = create_with("user=green&password=secret");
    CHECK_OK(green->swap(green, &cell, 0));
    stalled = stall_as_blue("troupe-swap", "BEGIN; UPDATE troupe_cells SET seq = 9");
    CHECK_ERR(green->swap(green, &cell, 1), TROUPE_EBUSY);
    CHECK_NOT_NULL(strstr(green->problem, "pg_read_all_stats"));
    sql("GRANT pg_read_all_stats TO app");
    CHECK_EVENTUALLY(green->swap(green, &cell, 1) == TROUPE_OK, WAIT_MS);
    PQfinish(stalled);
    blue->destroy(blue);
    green->destroy(green);
}

static void a_stalled_first_claim_fails_no_other_batch(void)
{
    proxy_t proxy;
    writer_t old = open_behind(&proxy);
    troupe_store_t *store = create(server_url);
    writer_t next = writer_open(store, 2);
    stall(&proxy, &old, ROWS(ROW(CLAIM, .shard = 5)));
    CHECK_OK(writer_commit(&next, ROWS(ROW(CLAIM, .shard = 5))));
    CHECK_STR(show_look(store, 0, 9), "w1@1 w2@2");
    CHECK_OK(store->end(store, 1, 1));
    CHECK_OK(writer_commit(&next, ROWS(ROW(CLAIM, .shard = 5))));
    CHECK_STR(show_look(store, 0, 9), "w2@3 s5:2#1");
    store->destroy(store);
    old.store->destroy(old.store);
    proxy_stop(&proxy);
}

/* ---- the choice of a server ------------------------------------------------------------------ */

static const char *_Atomic name_leads_to; /* The last digits of the addresses of db..invalid. */
static _Atomic bool name_server_is_silent;

/* Replaces the resolver for one name, also in libpq. Each answer begins with another address, as in round-robin DNS. */
int getaddrinfo(const char *name, const char *service,
                const struct addrinfo *hints, /* NOLINT(readability-inconsistent-declaration-parameter-name) */
                struct addrinfo **ret_found)
{
    static _Atomic size_t lookups;
    typeof(getaddrinfo) *real = NULL;
    void *symbol = dlsym(RTLD_NEXT, "getaddrinfo");
    memcpy(&real, &symbol, sizeof(symbol));
    if (name == NULL || strcmp(name, "db..invalid") != 0) {
        return real(name, service, hints, ret_found);
    }
    if (name_server_is_silent) {
        CHECK_EVENTUALLY(!name_server_is_silent, WAIT_MS);
    }
    const char *digits = name_leads_to;
    const size_t first = lookups++;
    for (size_t i = 0; i < strlen(digits); i++, ret_found = &(*ret_found)->ai_next) {
        char address[] = "127.0.0.x";
        address[strlen(address) - 1] = digits[(first + i) % strlen(digits)];
        REQUIRE(real(address, service, hints, ret_found) == 0);
    }
    return 0;
}

/* The server listens only on 127.0.0.1. */
static void each_address_of_a_name_is_tried(void)
{
    const struct sockaddr_in second = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK + 1)}, {0}};
    const int silent = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(bind(silent, (const struct sockaddr *)&second, sizeof(second)) == 0 && listen(silent, 8) == 0);
    drop_tables();
    name_leads_to = "231";
    troupe_store_t *store = create_with("host=db..invalid&connect_timeout=2");
    CHECK_ERR(try_open(store), TROUPE_EUNREACHABLE);
    name_leads_to = "2"; /* The engine goes on in the answer that it has. */
    CHECK_OK(try_open(store));
    name_leads_to = "34"; /* A new login asks again. */
    check_refusal(store, TROUPE_EUNREACHABLE, "refused");
    drop_tables();
    store = create_with("host=db..invalid,127.0.0.1");
    CHECK_OK(try_open(store));
    store->destroy(store);
    (void)close(silent);
}

/* Copies a text, in which + stands for the server's port, and - for `other`. */
static const char *with_ports(char out[URL_SIZE], const char *text, uint16_t other)
{
    size_t size = 0;
    for (out[0] = '\0'; *text != '\0'; text++) {
        size += *text == '+' || *text == '-'
                    ? trp_text_format(out + size, URL_SIZE - size, "%u", *text == '+' ? port : other)
                    : trp_text_format(out + size, URL_SIZE - size, "%c", *text);
    }
    return out;
}

/* NOLINTBEGIN(concurrency-mt-unsafe): no other engine exists meanwhile. */
static void hosts_and_ports_may_come_from_any_source(void)
{
    static const char *const variables[] = {"PGHOST", "PGHOSTADDR", "PGPORT"};
    static const struct {
        const char *url;
        const char *values[TRP_ARRAY_LEN(variables)];
        bool is_silent;    /* The other port accepts connections. */
        bool is_not_libpq; /* Only earlier releases have reached that server. */
    } sources[] = {
        {.url = "host=127.0.0.1,127.0.0.1", .values = {[2] = "-,+"}},
        {.url = "port=-,+", .values = {"127.0.0.1,127.0.0.1"}},
        {.url = "host=a..invalid,b..invalid port=+", .values = {[1] = "127.0.0.3,127.0.0.1"}},
        {.url = "host=/nonexistent,127.0.0.1,b..invalid", .values = {NULL, ",,127.0.0.1", "+,-,+"}},
        {.url = "service=shop host=127.0.0.1,127.0.0.1"},
        {.url = "service=shop target_session_attrs=any"},
        {.url = "service=shop connect_timeout=2", .is_silent = true},
        {.url = "postgresql://127.0.0.3,127.0.0.1", .values = {[2] = "+"}, .is_not_libpq = true},
    };
    char path[URL_SIZE];
    char text[URL_SIZE];
    load_version_1();
    trp_text_format(path, sizeof(path), "%s/sources", getenv("POSTGRES_DIR"));
    REQUIRE(setenv("PGSERVICEFILE", path, 1) == 0 && setenv("PGPASSWORD", password, 1) == 0 &&
            setenv("PGUSER", "troupe", 1) == 0 && setenv("PGDATABASE", "postgres", 1) == 0);
    for (size_t i = 0; i < TRP_ARRAY_LEN(sources); i++) {
        uint16_t other = 0;
        const int fd = proxy_bind(sources[i].is_silent, &other);
        FILE *file = fopen(path, "w");
        REQUIRE_NOT_NULL(file);
        (void)fputs(with_ports(text, "[shop]\nhost=127.0.0.1,127.0.0.1\nport=-,+\n", other), file);
        (void)fclose(file);
        for (size_t v = 0; v < TRP_ARRAY_LEN(variables); v++) {
            const char *value = sources[i].values[v];
            REQUIRE(value == NULL || setenv(variables[v], with_ports(text, value, other), 1) == 0);
        }
        troupe_store_t *store = create(with_ports(text, sources[i].url, other));
        if (store->read(store, &QUERY(LOG, 0), 0, NULL, NULL) != TROUPE_OK) {
            CHECK_FAIL("%s: %s", text, store->problem);
        }
        store->destroy(store);
        CHECK(sources[i].is_not_libpq || PQping(text) == PQPING_OK);
        for (size_t v = 0; v < TRP_ARRAY_LEN(variables); v++) {
            (void)unsetenv(variables[v]);
        }
        (void)close(fd);
    }
    troupe_store_t *missing = nullptr;
    CHECK_ERR(troupe_postgres_create("service=missing", &missing), TROUPE_ECONFIG);
    CHECK(unsetenv("PGSERVICEFILE") == 0 && unsetenv("PGPASSWORD") == 0 && unsetenv("PGUSER") == 0 &&
          unsetenv("PGDATABASE") == 0);
}
/* NOLINTEND(concurrency-mt-unsafe) */

static troupe_err_t read_behind(troupe_store_t *follower, troupe_store_t *leader)
{
    follower->follow(follower, leader);
    return follower->read(follower, &QUERY(LOG, 0), 0, NULL, NULL);
}

static void a_follower_uses_only_the_server_of_its_leader(void)
{
    static const char newest[] = "SELECT pid FROM pg_stat_activity"
                                 " WHERE application_name = 'troupe-lease-0000000000000007'"
                                 " ORDER BY backend_start DESC";
    char parameters[URL_SIZE];
    char session[URL_SIZE];
    uint64_t id = 0;
    proxy_t proxy;
    drop_tables();
    proxy_start(&proxy, port);
    /* The proxy serves one client, and is silent to the others. Each of two nodes makes its own choice. */
    with_ports(parameters, "host=127.0.0.1,127.0.0.1&port=-,+&connect_timeout=2", proxy.port);
    troupe_store_t *first = writer_open(create_with(parameters), 1).store;
    troupe_store_t *second = create_with(parameters);
    CHECK_ERR(second->open(second, 2, 7, &id), TROUPE_EUNREACHABLE);
    CHECK_OK(second->open(second, 3, 7, &id));
    troupe_store_t *followers[] = {create_with(parameters), create_with(parameters)};
    CHECK_ERR(read_behind(followers[0], first), TROUPE_EUNREACHABLE);
    CHECK_OK(read_behind(followers[1], second));

    trp_text_copy(session, sizeof(session), sql(newest));
    CHECK_OK(read_behind(followers[1], second));
    CHECK_STR(sql(newest), session);
    CHECK_OK(second->open(second, 4, 7, &id)); /* A new login. */
    CHECK_OK(read_behind(followers[1], second));
    CHECK(strcmp(sql(newest), session) != 0);
    followers[0]->destroy(followers[0]);
    followers[1]->destroy(followers[1]);
    first->destroy(first);
    second->destroy(second);
    proxy_stop(&proxy);
}

static void a_login_by_address_waits_for_no_lookup(void)
{
    proxy_t proxy;
    drop_tables();
    proxy_start_beside(&proxy, port);
    name_leads_to = "2";
    troupe_store_t *leader = writer_open(create_with("host=db..invalid"), 1).store;
    troupe_store_t *follower = create_with("host=db..invalid");
    REQUIRE(shutdown(proxy.listener, SHUT_RDWR) == 0); /* The leader's connection stays. */
    name_server_is_silent = true;
    for (uint32_t i = 0; i < 3; i++) {
        CHECK_ERR(read_behind(follower, leader), TROUPE_EUNREACHABLE);
        CHECK(strstr(follower->problem, i == 1 ? "lookup" : "refused") != NULL);
    }
    name_leads_to = "1";
    name_server_is_silent = false;
    CHECK_OK(read_behind(follower, leader));
    follower->destroy(follower);
    leader->destroy(leader);
    proxy_stop(&proxy);
}

static void a_follower_leaves_an_address_that_its_name_has_lost(void)
{
    proxy_t proxy;
    drop_tables();
    proxy_start_beside(&proxy, port);
    name_leads_to = "2";
    troupe_store_t *leader = writer_open(create_with("host=db..invalid"), 1).store;
    troupe_store_t *follower = create_with("host=db..invalid");
    REQUIRE(shutdown(proxy.listener, SHUT_RDWR) == 0); /* The leader's connection stays. */
    name_leads_to = "12";
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_ERR(read_behind(follower, leader), TROUPE_EUNREACHABLE);
    }
    name_leads_to = "1";
    CHECK_ERR(read_behind(follower, leader), TROUPE_EUNREACHABLE);
    CHECK_OK(read_behind(follower, leader));
    follower->destroy(follower);
    leader->destroy(leader);
    proxy_stop(&proxy);
}

/* ---- crash and failover ---------------------------------------------------------------------- */

static void *cancel_wait_for_standby(void *unused)
{
    CHECK_EVENTUALLY(strcmp(sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity"
                                " WHERE wait_event = 'SyncRep'"),
                            "t") == 0,
                     WAIT_MS);
    return unused;
}

static void a_commit_that_no_standby_has_is_not_confirmed(void)
{
    writer_t writer = writer_open(engine_create_empty(), 1);
    pthread_t thread;
    sql("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
    sql("SELECT pg_reload_conf()");
    REQUIRE(pthread_create(&thread, NULL, cancel_wait_for_standby, NULL) == 0);
    CHECK_EVENTUALLY(writer_commit(&writer, NULL, 0) == TROUPE_EUNREACHABLE, WAIT_MS);
    (void)pthread_join(thread, NULL);
    sql("ALTER SYSTEM RESET synchronous_standby_names");
    sql("SELECT pg_reload_conf()");
    writer.store->destroy(writer.store);
}

static void opens_that_wait_for_the_standby_hold_one_session(void)
{
    uint64_t id = 0;
    troupe_store_t *store = engine_restart(writer_open(engine_create_empty(), 1).store);
    sql("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
    sql("SELECT pg_reload_conf()");
    uint64_t writer = 2;
    CHECK_EVENTUALLY(store->open(store, writer++, 0, &id) == TROUPE_EUNREACHABLE, WAIT_MS);
    CHECK_ERR(store->open(store, writer, 0, &id), TROUPE_EUNREACHABLE);
    CHECK_NOT_NULL(strstr(store->problem, "synchronous standby"));
    CHECK_NOT_NULL(strstr(store->problem, "silent for 6 s")); /* A slow commit would have ended. */
    CHECK_STR(sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"), "1");
    sql("ALTER SYSTEM RESET synchronous_standby_names");
    sql("SELECT pg_reload_conf()");
    store->destroy(store);
}

/* NOLINTBEGIN(concurrency-mt-unsafe): no other engine exists meanwhile. */
static void check_hosts_of_the_environment(uint16_t standby_port)
{
    char text[URL_SIZE];
    trp_text_format(text, sizeof(text), "%u,%u", standby_port, port);
    REQUIRE(setenv("PGHOST", "127.0.0.1,127.0.0.1", 1) == 0 && setenv("PGPORT", text, 1) == 0);
    trp_text_format(text, sizeof(text), "user=troupe dbname=postgres password=%s", password);
    troupe_store_t *store = create(text);
    CHECK_OK(try_open(store));
    store->destroy(store);
    CHECK(unsetenv("PGHOST") == 0 && unsetenv("PGPORT") == 0);
}
/* NOLINTEND(concurrency-mt-unsafe) */

/* This case ends the first server, so it comes last. */
static void writes_go_on_after_a_crash_and_a_failover(void)
{
    drop_tables();
    control("standby");
    const uint16_t standby_port = (uint16_t)strtoul(strrchr(server_url, ':') + 1, NULL, 10);
    check_refusal(create_at(standby_port, 0), TROUPE_EUNREACHABLE, "read-only");
    check_hosts_of_the_environment(standby_port);
    writer_t writer = writer_open(create_at(standby_port, port), 1);
    CHECK_OK(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 1))));
    control("crash");
    CHECK_ERR(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 2))), TROUPE_EUNREACHABLE);
    CHECK_ERR(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 2))), TROUPE_EUNREACHABLE);
    control("promote");
    CHECK_OK(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 2))));
    control("crash");
    control("start");
    CHECK_EVENTUALLY(writer_commit(&writer, ROWS(ROW(APPEND, .seq = 3))) == TROUPE_OK, WAIT_MS);
    CHECK_STR(show_page(writer.store, QUERY(LOG, 0)), "/#1= /#2= /#3=");
    writer.store->destroy(writer.store);
}

static const check_case_t cases[] = {
    CONFORMANCE_CASES CHECK_CASE(a_shard_has_one_owner_among_writers),
    CHECK_CASE(a_swap_needs_the_present_seq),
    CHECK_CASE(a_database_of_version_1_opens),
    CHECK_CASE(a_newer_schema_is_refused_untouched),
    CHECK_CASE(a_read_creates_no_table),
    CHECK_CASE(a_batch_that_takes_a_missing_cell_from_the_outbox_is_refused),
    CHECK_CASE(a_failed_migration_leaves_nothing),
    CHECK_CASE(nodes_may_create_the_schema_at_once),
    CHECK_CASE(a_reconnect_notices_another_database),
    CHECK_CASE(a_locked_table_is_an_outage),
    CHECK_CASE(each_refusal_has_its_error),
    CHECK_CASE(a_full_disk_loses_nothing),
    CHECK_CASE(weaker_settings_are_overridden_and_notices_stay_unseen),
    CHECK_CASE(batches_scan_no_table_and_cost_no_more_beside_a_long_snapshot),
    CHECK_CASE(a_silent_host_is_passed_over),
    CHECK_CASE(a_login_takes_as_long_as_connect_timeout_allows),
    CHECK_CASE(an_interrupt_ends_the_wait_for_a_silent_host),
    CHECK_CASE(nobody_waits_for_a_start_that_libpq_blocks_in),
    CHECK_CASE(a_server_that_stops_reading_blocks_nobody),
    CHECK_CASE(a_batch_whose_answer_was_lost_is_stored_once),
    CHECK_CASE(a_writer_ends_its_own_stalled_backend),
    CHECK_CASE(another_engine_commits_the_batch_in_which_a_writer_has_stalled),
    CHECK_CASE(a_stalled_writer_keeps_its_shards_until_it_is_ended),
    CHECK_CASE(logins_that_assume_a_role_end_stalled_sessions),
    CHECK_CASE(a_stalled_first_claim_fails_no_other_batch),
    CHECK_CASE(each_address_of_a_name_is_tried),
    CHECK_CASE(hosts_and_ports_may_come_from_any_source),
    CHECK_CASE(a_follower_uses_only_the_server_of_its_leader),
    CHECK_CASE(a_login_by_address_waits_for_no_lookup),
    CHECK_CASE(a_follower_leaves_an_address_that_its_name_has_lost),
    CHECK_CASE(a_commit_that_no_standby_has_is_not_confirmed),
    CHECK_CASE(opens_that_wait_for_the_standby_hold_one_session),
    CHECK_CASE(writes_go_on_after_a_crash_and_a_failover),
};

int main(int argc, char **argv)
{
    const char *url = getenv("POSTGRES_URL"); /* NOLINT(concurrency-mt-unsafe) */
    if (url == NULL) {
        (void)fputs("Run this program through tests/store/test_postgres.sh.\n", stderr);
        return 2;
    }
    trp_text_copy(server_url, sizeof(server_url), url);
    admin = PQconnectdb(server_url);
    trp_text_copy(password, sizeof(password), PQpass(admin));
    port = (uint16_t)strtoul(PQport(admin), NULL, 10);
    const int status = check_main("store.postgres", cases, TRP_ARRAY_LEN(cases), argc, argv);
    PQfinish(admin);
    return status;
}
