/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Both ends of both kinds of workers. */

#include "entity_workers.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "entity_load.h"
#include "harness/clock.h"
#include "harness/host.h"
#include "harness/say.h"
#include "harness/settings.h"

#define DATABASE_TAG 1u
#define DATABASE_SCRIPT "troupe-bench-postgres" /* A copy of examples/orders/postgres.sh. */
#define MEMBER_SETTLE_NS (30 * BENCH_NS_PER_S)
#define MEMBER_POLL_NS (10 * BENCH_NS_PER_MS)
#define MEMBER_WINDOW 1000u

typedef struct member_setup {
    uint64_t dispatchers;
    bool has_links;
    char seed[TROUPE_NODE_ADDRESS_SIZE];
    char url[BENCH_ENTITY_URL_SIZE];
} member_setup_t;

typedef struct member {
    bench_node_t node;
    bench_entity_load_t load;
} member_t;

/* ---- the database ----------------------------------------------------------------------------- */

const char *bench_engine_name(bench_engine_t engine)
{
    static const char *const names[] = {"none", "sqlite", "postgres"};
    return names[engine];
}

/* Runs a program with two arguments, and waits for its end. `ret_line` gets the first line of its output. */
static bool database_run(char *program, const char *verb, char *folder, char ret_line[BENCH_ENTITY_URL_SIZE])
{
    char word[16];
    char *arguments[] = {program, word, folder, NULL};
    posix_spawn_file_actions_t actions;
    int output[2];
    int status = 1;
    pid_t pid = 0;
    (void)snprintf(word, sizeof(word), "%s", verb);
    if (pipe2(output, O_CLOEXEC) != 0) {
        return false;
    }
    (void)posix_spawn_file_actions_init(&actions);
    (void)posix_spawn_file_actions_adddup2(&actions, output[1], STDOUT_FILENO);
    if (posix_spawnp(&pid, program, &actions, NULL, arguments, environ) == 0) {
        (void)waitpid(pid, &status, 0);
    }
    (void)posix_spawn_file_actions_destroy(&actions);
    (void)close(output[1]);
    memset(ret_line, 0, BENCH_ENTITY_URL_SIZE);
    const bool ok = read(output[0], ret_line, BENCH_ENTITY_URL_SIZE - 1) >= 0 && status == 0;
    ret_line[strcspn(ret_line, "\n")] = '\0';
    (void)close(output[0]);
    return ok;
}

int bench_entity_store_worker(int fd)
{
    const char *parent = getenv("TMPDIR"); /* NOLINT(concurrency-mt-unsafe): there is one thread. */
    char folder[BENCH_ENTITY_URL_SIZE / 2];
    char script[BENCH_WORKER_PATH_SIZE];
    char url[BENCH_ENTITY_URL_SIZE] = "";
    char remover[] = "rm";
    bench_engine_t engine;
    /* The worker outlives its parent, to clean up. The server must not inherit the order socket. */
    (void)prctl(PR_SET_PDEATHSIG, 0);
    (void)signal(SIGHUP, SIG_IGN);
    (void)signal(SIGINT, SIG_IGN);
    (void)signal(SIGTERM, SIG_IGN);
    (void)fcntl(fd, F_SETFD, FD_CLOEXEC);
    (void)snprintf(folder, sizeof(folder), "%s/troupe-bench-XXXXXX", parent != NULL ? parent : "/var/tmp");
    if (!bench_worker_receive(fd, DATABASE_TAG, &engine, sizeof(engine)) || mkdtemp(folder) == NULL) {
        return BENCH_EXIT_FAILED;
    }
    const bool has_server = engine == BENCH_ENGINE_POSTGRES && bench_worker_find_peer(DATABASE_SCRIPT, script) &&
                            database_run(script, "start", folder, url);
    if (engine == BENCH_ENGINE_SQLITE) {
        (void)snprintf(url, sizeof(url), "%s/store.db", folder);
    }
    if (url[0] != '\0' && bench_worker_send(fd, DATABASE_TAG, url, sizeof(url))) {
        (void)!read(fd, url, 1); /* Returns when the parent closes the socket. */
    }
    const bool is_stopped = !has_server || database_run(script, "stop", folder, url);
    return is_stopped && database_run(remover, "-rf", folder, url) ? BENCH_EXIT_OK : BENCH_EXIT_FAILED;
}

bool bench_database_start(bench_engine_t engine, bench_database_t *ret_database)
{
    bench_database_t database = {0};
    if (engine != BENCH_ENGINE_NONE && (!bench_worker_start(BENCH_ENTITY_STORE_KIND, &database.worker) ||
                                        !bench_worker_ask(&database.worker, DATABASE_TAG, &engine, sizeof(engine),
                                                          database.url, sizeof(database.url)))) {
        bench_complain("no %s database could be made; a server needs " DATABASE_SCRIPT " from the build folder",
                       bench_engine_name(engine));
        bench_worker_stop(&database.worker);
        return false;
    }
    *ret_database = database;
    return true;
}

/* ---- the node --------------------------------------------------------------------------------- */

bool bench_entity_node_open(const char *seed, const char *url, uint64_t dispatchers, bench_node_t *ret_node)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.cluster_name = "bench";
    options.store_url = url[0] != '\0' ? url : NULL;
    if (seed != NULL) {
        options.bind = "127.0.0.1:0";
        options.seeds = (troupe_string_list_t){&seed, seed[0] != '\0' ? 1 : 0};
    }
    if (!bench_node_open(&options, dispatchers, ret_node)) {
        return false;
    }
    bench_must(troupe_node_wait_up(ret_node->node, BENCH_COLLECT_TIMEOUT_MS), "join");
    return true;
}

bool bench_entity_node_start(const char *seed, const char *url, uint64_t dispatchers, bench_worker_t *ret_worker,
                             uint64_t *ret_uid)
{
    member_setup_t setup = {.dispatchers = dispatchers, .has_links = seed != NULL};
    (void)snprintf(setup.seed, sizeof(setup.seed), "%s", seed != NULL ? seed : "");
    (void)snprintf(setup.url, sizeof(setup.url), "%s", url);
    return bench_worker_start(BENCH_ENTITY_NODE_KIND, ret_worker) &&
           bench_worker_ask(ret_worker, BENCH_ENTITY_START, &setup, sizeof(setup), ret_uid, sizeof(*ret_uid));
}

bool bench_entity_node_ask(const bench_worker_t *worker, uint32_t tag, uint64_t order, uint64_t *ret_answer)
{
    return bench_worker_ask(worker, tag, &order, sizeof(order), ret_answer, sizeof(*ret_answer));
}

static void member_copy_info(void *user, const troupe_kind_info_t *info)
{
    if (strcmp(info->name, BENCH_ENTITY_KIND_NAME) == 0) {
        *(troupe_kind_info_t *)user = *info;
    }
}

static troupe_kind_info_t member_info(const member_t *member)
{
    troupe_kind_info_t info = {0};
    troupe_kinds(member->node.node, member_copy_info, &info);
    return info;
}

static bool member_settle(const member_t *member, uint64_t nodes)
{
    const uint64_t deadline = bench_clock_now() + MEMBER_SETTLE_NS;
    while (bench_clock_now() < deadline) {
        const troupe_kind_info_t info = member_info(member);
        if (info.nodes == nodes && info.shards > 0 && info.shards == info.shards_wanted) {
            return true;
        }
        bench_clock_sleep_until(bench_clock_now() + MEMBER_POLL_NS);
    }
    return false;
}

static bool member_populate(member_t *member, uint64_t len, uint64_t *ret_growth)
{
    const uint64_t before = bench_host_memory(0);
    bench_sample_t sample = {0};
    member->load.len = len;
    member->load.window = MEMBER_WINDOW;
    const bool ok = bench_entity_load_start(&member->load) && bench_entity_load_run(&member->load, len, &sample);
    *ret_growth = bench_host_memory(0) - before;
    return ok && sample.lost == 0 && member_info(member).entities == len;
}

static bool member_obey(member_t *member, int fd, uint32_t tag, uint64_t order)
{
    troupe_ref_t actors[BENCH_ENTITY_ACTORS_LEN];
    uint64_t answer = bench_alloc_total().troupe;
    if (tag == BENCH_ENTITY_SPAWN) {
        return bench_entity_spawn_actors(&member->node, TROUPE_PLACE_DEFAULT, actors, BENCH_ENTITY_ACTORS_LEN) &&
               bench_worker_send(fd, tag, actors, sizeof(actors));
    }
    return (tag != BENCH_ENTITY_SETTLE || member_settle(member, order)) &&
           (tag != BENCH_ENTITY_POPULATE || member_populate(member, order, &answer)) &&
           bench_worker_send(fd, tag, &answer, sizeof(answer));
}

int bench_entity_node_worker(int fd)
{
    member_t member = {0};
    member_setup_t setup;
    if (!bench_worker_receive(fd, BENCH_ENTITY_START, &setup, sizeof(setup)) ||
        !bench_entity_node_open(setup.has_links ? setup.seed : NULL, setup.url, setup.dispatchers, &member.node)) {
        return BENCH_EXIT_FAILED;
    }
    member.load.node = &member.node;
    member.load.kind =
        bench_entity_offer(&member.node, BENCH_ENTITY_KIND_NAME, TROUPE_PLACE_DEFAULT, setup.url[0] != '\0');
    const uint64_t uid = troupe_node_uid(member.node.node);
    bool ok = bench_worker_send(fd, BENCH_ENTITY_START, &uid, sizeof(uid));
    uint64_t order = 0;
    uint32_t tag = 0;
    size_t size = 0;
    while (ok && bench_worker_receive_any(fd, &tag, &order, sizeof(order), &size)) {
        ok = member_obey(&member, fd, tag, order);
    }
    if (!ok) {
        bench_complain("a node with entities could not carry out order %u", tag);
    }
    bench_node_close(&member.node);
    return ok ? BENCH_EXIT_OK : BENCH_EXIT_FAILED;
}
