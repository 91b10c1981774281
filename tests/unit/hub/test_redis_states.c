/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hubs over real Redis servers that fail over, are in trouble, or need TLS and a Sentinel. */

#include <sys/stat.h>

#include <troupe/backplane.h>

#include "../gateway/papers.h"
#include "redis_server.h"

#define CHANNEL "test"
#define TLS_PORT "9380"

static redis_server_t first;
static redis_server_t second;
static redis_server_t sentinel;
static outpost_t a;
static outpost_t b;

typedef struct path {
    char text[128];
} path_t;

static path_t path_of(const char *prefix, const char *name)
{
    path_t path;
    (void)snprintf(path.text, sizeof(path.text), "%s%s/%s", prefix, papers_folder, name);
    return path;
}

static void open_with(outpost_t *outpost, troupe_redis_options_t options)
{
    troupe_backplane_t *backplane = NULL;
    options.size = sizeof(options);
    options.channel = CHANNEL;
    options.backoff_max_ms = 50;
    options.timeout_ms = options.timeout_ms != 0 ? options.timeout_ms : PATIENCE_MS;
    REQUIRE_OK(troupe_redis_create(&options, &backplane));
    backplane->policy.queue_wait_ms = PATIENCE_MS;
    outpost_open(outpost, backplane);
}

static void open_at(outpost_t *outpost, const char *address)
{
    open_with(outpost, (troupe_redis_options_t){.address = address});
}

static void start(redis_server_t *server, unsigned index, const char *const *arguments)
{
    redis_server_init_nth(server, index);
    server->arguments = arguments;
    redis_server_start(server);
}

static void close_hubs(void)
{
    outpost_t *const both[] = {&a, &b};
    for (size_t i = 0; i < TRP_ARRAY_LEN(both); i++) {
        if (both[i]->node != NULL) {
            outpost_close(both[i]);
        }
        memset(both[i], 0, sizeof(outpost_t));
    }
}

static void end(void)
{
    close_hubs();
    redis_server_kill(&sentinel);
    redis_server_kill(&second);
    redis_server_kill(&first);
    papers_close();
}

/* Whether the server's answer, or its error, has these words. */
static bool says(redis_server_t *server, const char *command, const char *words)
{
    redisReply *reply = redisCommand(server->admin, command);
    REQUIRE(reply != NULL);
    const bool has = reply->str != NULL && strstr(reply->str, words) != NULL;
    freeReplyObject(reply);
    return has;
}

/* Checks that a broadcast of `a` reaches the client of `b`, maybe behind gaps. */
static void expect_to_cross(const char *data)
{
    SOON(outpost_info(&a).is_connected && outpost_info(&b).is_connected);
    CHECK_OK(outpost_post(&a, data));
    troupe_hub_heard_t heard = outpost_next(&b);
    while (strcmp(heard.text, GAP) == 0) {
        heard = outpost_next(&b);
    }
    CHECK_STR(heard.data, data);
}

/* ---- failover -------------------------------------------------------------------------------- */

static void point_name_at(const char *socket)
{
    REQUIRE(symlink(socket, path_of("", "next").text) == 0);
    REQUIRE(rename(path_of("", "next").text, path_of("", "name").text) == 0);
}

static void start_pair(void)
{
    start(&first, 0,
          (const char *const[]){"--dir", papers_folder, "--unixsocket", "first", "--repl-diskless-sync-delay", "0",
                                NULL});
    start(&second, 1,
          (const char *const[]){"--dir", papers_folder, "--unixsocket", "second", "--dbfilename", "second.rdb", NULL});
    (void)redis_server_do(&second, "CONFIG SET replica-announce-ip %s", second.host);
    (void)redis_server_do(&second, "REPLICAOF %s " REDIS_PORT_TEXT, first.host);
    SOON(says(&second, "INFO replication", "master_link_status:up") &&
         says(&first, "INFO replication", "state=online"));
}

static void a_node_follows_its_name_from_a_demoted_server_and_tells_of_the_gap(void)
{
    papers_open();
    start_pair();
    point_name_at("first");
    a.watchword = "replica";
    open_at(&a, path_of("unix:", "name").text);
    (void)redis_server_do(&second, "REPLICAOF NO ONE");
    (void)redis_server_do(&first, "REPLICAOF %s " REDIS_PORT_TEXT, second.host);
    SOON(a.watched == 2); /* It has left the server, and is back for want of a better one. */
    open_at(&b, second.address);
    SOON(outpost_info(&b).is_connected);
    CHECK_OK(outpost_post(&a, "1"));
    SOON(outpost_info(&a).published > 0);
    point_name_at("second");
    CHECK_STR(outpost_next(&b).text, GAP);
    CHECK_EQ_U64(b.causes & TROUPE_BACKPLANE_GAP_REMOTE, TROUPE_BACKPLANE_GAP_REMOTE);
    expect_to_cross("2");
    CHECK_GE_U64(outpost_info(&a).lost, 1);
    end();
}

static void hubs_follow_the_primary_that_a_sentinel_names(void)
{
    char address[128];
    papers_open();
    start_pair();
    const path_t file = path_of("", "sentinel.conf");
    FILE *out = fopen(file.text, "w");
    REQUIRE(out != NULL);
    /* NOLINTNEXTLINE(clang-analyzer-nullability.NullPassedToNonnull): REQUIRE ends the case. */
    (void)fprintf(out, "sentinel monitor shop %s %d 1\n", first.host, REDIS_PORT);
    REQUIRE(fclose(out) == 0);
    start(&sentinel, 2, (const char *const[]){file.text, "--sentinel", NULL});
    /* Keep the default info-period: a failover aborts if the replica's last INFO is three periods old. */
    CHECK(says(&sentinel, "SENTINEL DEBUG publish-period 100 tilt-trigger 60000", "OK"));
    (void)redis_server_do(&sentinel, "ACL SETUSER default >secret");
    (void)snprintf(address, sizeof(address), "%s:1, redis://:secret@%s", sentinel.host, sentinel.address);

    a.watchword = "knows no primary";
    open_with(&a, (troupe_redis_options_t){.address = strchr(address, ' '), .sentinel_master = "x"});
    b.watchword = "set sentinel_master";
    open_at(&b, strchr(address, ' '));
    SOON(a.watched == 1 && b.watched == 1);
    close_hubs();

    open_with(&a, (troupe_redis_options_t){.address = address, .sentinel_master = "shop"});
    open_with(&b, (troupe_redis_options_t){.address = address, .sentinel_master = "shop"});
    expect_to_cross("1");
    SOON(says(&sentinel, "SENTINEL FAILOVER shop", "OK"));
    SOON(a.outage_gaps > 0 && b.outage_gaps > 0);
    CHECK_STR(outpost_next(&b).text, GAP);
    redis_server_kill(&first);
    expect_to_cross("2");
    end();
}

/* ---- servers in trouble ---------------------------------------------------------------------- */

/* Both while the hubs are connected and pinging, and for one that connects then. */
static void expect_to_stay_in_use(void)
{
    const uint64_t outages = outpost_info(&a).outages;
    (void)redis_server_do(&first, "CONFIG RESETSTAT");
    SOON(says(&first, "INFO commandstats", "cmdstat_ping:calls=0,usec=0,usec_per_call=0.00,rejected_calls=2"));
    open_at(&b, first.address);
    expect_to_cross("1");
    CHECK_EQ_U64(outpost_info(&a).outages + outpost_info(&b).outages, outages);
}

static void a_server_that_cannot_save_stays_in_use(void)
{
    papers_open();
    REQUIRE(mkdir(path_of("", "gone").text, 0700) == 0);
    start(&first, 0, (const char *const[]){"--dir", path_of("", "gone").text, NULL});
    open_with(&a, (troupe_redis_options_t){.address = first.address, .timeout_ms = 3000});
    REQUIRE(rmdir(path_of("", "gone").text) == 0);
    (void)redis_server_do(&first, "CONFIG SET save %s maxmemory 1", "3600 1");
    (void)redis_server_do(&first, "BGSAVE");
    SOON(says(&first, "PING", "MISCONF"));
    expect_to_stay_in_use();
    end();
}

static void a_replica_without_its_primary_stays_in_use_with_a_warning(void)
{
    papers_open();
    start(&first, 0, (const char *const[]){"--replicaof", "127.0.0.1", "1", "--replica-serve-stale-data", "no", NULL});
    REQUIRE(says(&first, "PING", "MASTERDOWN"));
    a.watchword = "is a replica";
    open_with(&a, (troupe_redis_options_t){.address = first.address, .timeout_ms = 3000});
    expect_to_stay_in_use();
    CHECK_EQ_U64(a.watched, 1);
    end();
}

static void what_a_busy_server_refuses_is_counted_and_told(void)
{
    papers_open();
    start(&first, 0, (const char *const[]){"--lua-time-limit", "1", NULL});
    open_at(&a, first.address);
    open_at(&b, first.address);
    expect_to_cross("1");
    redisContext *script = redisConnect(first.host, REDIS_PORT);
    int is_done = 0;
    REQUIRE(redisAppendCommand(script, "EVAL %s 0", "while true do end") == REDIS_OK &&
            redisBufferWrite(script, &is_done) == REDIS_OK);
    SOON(says(&first, "PING", "BUSY"));
    CHECK_OK(outpost_post(&a, "2"));
    SOON(outpost_info(&a).lost > 0);
    (void)redis_server_do(&first, "SCRIPT KILL");
    CHECK_STR(outpost_next(&b).text, GAP);
    expect_to_cross("3");
    CHECK_EQ_U64(outpost_info(&a).outages, 0);
    redisFree(script);
    end();
}

/* ---- URLs and TLS ---------------------------------------------------------------------------- */

static void a_url_holds_the_login_and_a_user_needs_only_pubsub(void)
{
    char url[128];
    papers_open();
    start(&first, 0, NULL);
    (void)redis_server_do(&first, "ACL SETUSER ann on >%s &" CHANNEL " +publish +subscribe", "secret@/:");
    (void)redis_server_do(&first, "ACL SETUSER default >secret");
    (void)snprintf(url, sizeof(url), "redis://ann:secret%%40%%2F:@%s/3\n", first.address);
    open_at(&a, url);
    (void)snprintf(url, sizeof(url), "redis://:secret@%s", first.address);
    open_at(&b, url);
    expect_to_cross("1");
    end();
}

static void tls_carries_large_bursts_and_checks_the_server(void)
{
    paper_t authority;
    paper_t paper;
    char url[128];
    char *data = json_of_size(100000);
    papers_open();
    paper_make(&authority, "authority", "authority", NULL);
    paper_make(&paper, "server", "cache", &authority);
    start(&first, 0,
          (const char *const[]){"--tls-port", TLS_PORT, "--tls-cert-file", paper.certificate_file, "--tls-key-file",
                                paper.key_file, "--tls-ca-cert-file", authority.certificate_file, NULL});
    (void)snprintf(url, sizeof(url), "rediss://%s:" TLS_PORT, first.host);
    troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    tls.ca_file = authority.certificate_file;
    tls.server_name = "cache";
    a.watchword = "TLS: ";
    open_at(&a, url);

    open_with(&b, (troupe_redis_options_t){.address = url, .tls = &tls});
    SOON(a.watched == 1 && b.warnings == 1);
    close_hubs();

    tls.certificate_file = paper.certificate_file;
    tls.key_file = paper.key_file;
    open_with(&a, (troupe_redis_options_t){.address = url, .tls = &tls});
    open_with(&b, (troupe_redis_options_t){.address = url + strlen("rediss://"), .tls = &tls});
    expect_to_cross("1");
    for (int i = 0; i < 40; i++) {
        CHECK_OK(outpost_post(&a, i % 2 == 0 ? data : "2"));
    }
    SOON(outpost_info(&b).delivered == 41);
    free(data);
    paper_free(&paper);
    paper_free(&authority);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_node_follows_its_name_from_a_demoted_server_and_tells_of_the_gap),
    CHECK_CASE(hubs_follow_the_primary_that_a_sentinel_names),
    CHECK_CASE(a_server_that_cannot_save_stays_in_use),
    CHECK_CASE(a_replica_without_its_primary_stays_in_use_with_a_warning),
    CHECK_CASE(what_a_busy_server_refuses_is_counted_and_told),
    CHECK_CASE(a_url_holds_the_login_and_a_user_needs_only_pubsub),
    CHECK_CASE(tls_carries_large_bursts_and_checks_the_server),
};

int main(int argc, char **argv)
{
    (void)redis_server_is_missing();
    return check_main("hub.redis_states", cases, TRP_ARRAY_LEN(cases), argc, argv);
}
