/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Seeds by DNS and by a file, which change. The program's own getaddrinfo stands before the C library's:
 * it lets one name wait, forgets another one, and answers for a third with the addresses that a test wants. */

#include <troupe/troupe.h>

#include <arpa/inet.h>
#include <dlfcn.h>
#include <netdb.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "support/check.h"

#define SLOW_HOST "slow.invalid"
#define LOST_HOST "lost.invalid"  /* Known once, and then no name server answers. */
#define MANY_HOST ".many.invalid" /* After the number of the node that asks. */
#define UP_MS 20000u
#define LOST_ASKED 16u /* Times, in which somebody struck off is forgotten: 8 s. */
#define HOSTS_LEN 4u   /* 127.0.0.1 and on. Nobody is at the first one. */

static _Atomic bool is_answering;
static _Atomic uint32_t asked;
static _Atomic uint32_t ended; /* Of those that were asked for SLOW_HOST. */
static _Atomic uint32_t lost;  /* Questions for LOST_HOST. */
static _Atomic uint32_t told;
static _Atomic uint32_t first_host;          /* Of those that MANY_HOST has. */
static _Atomic uint32_t answered[HOSTS_LEN]; /* By the node that asked. */

typedef int (*lookup_fn)(const char *, const char *, const struct addrinfo *, struct addrinfo **);

/* All hosts from the first one on; each answer begins with another, as those of name services do. The C
 * library gives each element memory of its own, so answers can be joined. */
static int lookup_many(lookup_fn next, uint32_t asker, const struct addrinfo *hints,
                       struct addrinfo **ret_found)
{
    uint32_t first = atomic_load(&first_host);
    uint32_t len = HOSTS_LEN - first;
    uint32_t begin = asker + atomic_fetch_add(&answered[asker], 1);
    struct addrinfo **end = ret_found;
    for (uint32_t i = 0; i < len; i++) {
        char host[INET_ADDRSTRLEN];
        (void)snprintf(host, sizeof(host), "127.0.0.%u", first + (begin + i) % len + 1);
        int error = next(host, NULL, hints, end);
        if (error != 0) {
            return error;
        }
        end = &(*end)->ai_next;
    }
    return 0;
}

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
                struct addrinfo **ret_found)
{
    lookup_fn next = NULL;
    void *found = dlsym(RTLD_NEXT, "getaddrinfo");
    memcpy(&next, &found, sizeof(next));
    if (host != NULL && strcmp(host, SLOW_HOST) == 0) {
        atomic_fetch_add(&asked, 1);
        (void)CHECK_WAIT(atomic_load(&is_answering), UP_MS);
        atomic_fetch_add(&ended, 1);
        host = "127.0.0.1";
    }
    if (host != NULL && strcmp(host, LOST_HOST) == 0) {
        if (atomic_fetch_add(&lost, 1) > 0) {
            return EAI_AGAIN;
        }
        host = "127.0.0.2";
    }
    if (host != NULL && strcmp(host + 1, MANY_HOST) == 0) {
        return lookup_many(next, (uint32_t)(host[0] - '0'), hints, ret_found);
    }
    return next(host, service, hints, ret_found);
}

static void log_take(const troupe_log_record_t *record, void *user)
{
    (void)user;
    if (strcmp(record->event, "node.name_unknown") == 0) {
        atomic_fetch_add(&told, 1);
    }
}

/* Either may be NULL. */
static troupe_node_t *node_start_with(const char *bind, const char *seed, const char *seeds_dns)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = bind;
    options.seeds = (troupe_string_list_t){&seed, seed != NULL ? 1 : 0};
    options.seeds_dns = seeds_dns;
    options.dispatchers = 1;
    options.log = log_take;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    return node;
}

static troupe_node_t *node_start(const char *bind, const char *seeds_dns)
{
    return node_start_with(bind, NULL, seeds_dns);
}

static void a_node_starts_while_the_name_service_is_silent_and_joins_when_it_answers(void)
{
    char name[TROUPE_NODE_ADDRESS_SIZE];
    size_t members = 0;
    troupe_node_t *seed = node_start("127.0.0.1:0", NULL);
    const char *port = strrchr(troupe_node_address(seed), ':');
    REQUIRE_NOT_NULL(port);
    (void)snprintf(name, sizeof(name), "%s%s", SLOW_HOST, port);
    /* It would never come back if it waited for the answer. */
    troupe_node_t *node = node_start("127.0.0.1:0", name);
    CHECK_EVENTUALLY(atomic_load(&asked) == 1, UP_MS);
    CHECK_EQ_U64(troupe_node_state(node), TROUPE_NODE_JOINING);
    CHECK_EVENTUALLY(atomic_load(&told) == 1, UP_MS);
    atomic_store(&is_answering, true);
    CHECK_OK(troupe_node_wait_up(node, UP_MS * (uint32_t)check_slowness()));
    CHECK_OK(troupe_cluster_members(seed, NULL, 0, &members));
    CHECK_EQ_U64(members, 2);
    CHECK_EQ_U64(atomic_load(&told), 1);
    CHECK_OK(troupe_node_stop(node, UP_MS));
    CHECK_OK(troupe_node_stop(seed, UP_MS));
    troupe_node_destroy(&node);
    troupe_node_destroy(&seed);
}

static void stop_unanswered(const char *seed, const char *seeds_dns)
{
    atomic_store(&is_answering, false);
    atomic_store(&asked, 0);
    atomic_store(&ended, 0);
    troupe_node_t *node = node_start_with("127.0.0.1:0", seed, seeds_dns);
    /* A seed's name is looked up for the list of seeds, and again to dial it. */
    uint32_t lookups = seed != NULL ? 2 : 1;
    CHECK_EVENTUALLY(atomic_load(&asked) == lookups, UP_MS);
    CHECK_OK(troupe_node_stop(node, UP_MS));
    troupe_node_destroy(&node);
    CHECK_EQ_U64(atomic_load(&ended), 0);
    atomic_store(&is_answering, true);
    CHECK_EVENTUALLY(atomic_load(&ended) == lookups, UP_MS);
}

static void a_node_stops_while_the_name_service_is_silent(void)
{
    stop_unanswered(NULL, SLOW_HOST ":7000");
    stop_unanswered(SLOW_HOST ":7000", NULL);
}

/* ---- lists that change ------------------------------------------------------------------------------ */

/* Nobody listens at it on 127.0.0.1, and nobody else can; the socket is to be closed. */
static int port_take(unsigned *ret_port)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(fd >= 0);
    REQUIRE(bind(fd, (struct sockaddr *)&address, size) == 0);
    REQUIRE(getsockname(fd, (struct sockaddr *)&address, &size) == 0);
    *ret_port = ntohs(address.sin_port);
    return fd;
}

/* Seeds are in the file, or without one in the name. */
static void nodes_start(unsigned port, const char *file, troupe_node_t *nodes[HOSTS_LEN])
{
    for (uint32_t i = 1; i < HOSTS_LEN; i++) {
        char bind[TROUPE_NODE_ADDRESS_SIZE];
        char name[TROUPE_NODE_ADDRESS_SIZE];
        troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
        (void)snprintf(bind, sizeof(bind), "127.0.0.%u:%u", i + 1, port);
        (void)snprintf(name, sizeof(name), "%u%s:%u", i, MANY_HOST, port);
        atomic_store(&answered[i], 0);
        options.bind = bind;
        options.seeds_file = file;
        options.seeds_dns = file == NULL ? name : NULL;
        options.dispatchers = 1;
        REQUIRE_OK(troupe_node_create(&options, &nodes[i]));
        REQUIRE_OK(troupe_node_start(nodes[i]));
    }
}

static void nodes_join_and_stop(troupe_node_t *nodes[HOSTS_LEN])
{
    for (uint32_t i = 1; i < HOSTS_LEN; i++) {
        CHECK_OK(troupe_node_wait_up(nodes[i], UP_MS * (uint32_t)check_slowness()));
    }
    for (uint32_t i = 1; i < HOSTS_LEN; i++) {
        size_t members = 0;
        CHECK_OK(troupe_cluster_members(nodes[i], NULL, 0, &members));
        CHECK_EQ_U64(members, HOSTS_LEN - 1);
    }
    for (uint32_t i = 1; i < HOSTS_LEN; i++) {
        troupe_node_destroy(&nodes[i]);
    }
}

static void a_name_with_many_addresses_gives_one_cluster(void)
{
    troupe_node_t *nodes[HOSTS_LEN] = {NULL};
    unsigned port = 0;
    int fd = port_take(&port);
    atomic_store(&first_host, 1);
    nodes_start(port, NULL, nodes);
    nodes_join_and_stop(nodes);
    (void)close(fd);
}

/* The lowest address is dead, so the others must also agree on a founder. */
static void a_seed_name_stands_for_all_of_its_addresses(void)
{
    troupe_node_t *nodes[HOSTS_LEN] = {NULL};
    unsigned port = 0;
    int fd = port_take(&port);
    atomic_store(&first_host, 0);
    for (uint32_t i = 1; i < HOSTS_LEN; i++) {
        char bind[TROUPE_NODE_ADDRESS_SIZE];
        char name[TROUPE_NODE_ADDRESS_SIZE];
        (void)snprintf(bind, sizeof(bind), "127.0.0.%u:%u", i + 1, port);
        (void)snprintf(name, sizeof(name), "%u%s:%u", i, MANY_HOST, port);
        nodes[i] = node_start_with(bind, name, NULL);
    }
    nodes_join_and_stop(nodes);
    (void)close(fd);
}

static void nodes_join_when_the_name_forgets_an_address_that_is_dead(void)
{
    troupe_node_t *nodes[HOSTS_LEN] = {NULL};
    unsigned port = 0;
    int fd = port_take(&port);
    atomic_store(&first_host, 0);
    nodes_start(port, NULL, nodes);
    for (uint32_t i = 1; i < HOSTS_LEN; i++) {
        CHECK_EVENTUALLY(atomic_load(&answered[i]) > 0, UP_MS);
    }
    atomic_store(&first_host, 1);
    nodes_join_and_stop(nodes);
    (void)close(fd);
}

/* The first seed is dead, so the node waits for the other one, which is late. */
static void a_name_service_that_fails_strikes_nobody_off(void)
{
    char dead[TROUPE_NODE_ADDRESS_SIZE];
    char late[TROUPE_NODE_ADDRESS_SIZE];
    char name[TROUPE_NODE_ADDRESS_SIZE];
    unsigned port = 0;
    int fd = port_take(&port);
    (void)snprintf(dead, sizeof(dead), "127.0.0.1:%u", port);
    (void)snprintf(late, sizeof(late), "127.0.0.2:%u", port);
    (void)snprintf(name, sizeof(name), "%s:%u", LOST_HOST, port);
    troupe_node_t *node = node_start_with("127.0.0.1:0", dead, name);
    CHECK_EVENTUALLY(atomic_load(&lost) >= LOST_ASKED, UP_MS);
    troupe_node_t *seed = node_start(late, NULL);
    CHECK_OK(troupe_node_wait_up(node, UP_MS * (uint32_t)check_slowness()));
    troupe_node_destroy(&node);
    troupe_node_destroy(&seed);
    (void)close(fd);
}

static void file_write(const char *path, unsigned port, unsigned first)
{
    FILE *file = fopen(path, "w");
    REQUIRE_NOT_NULL(file);
    for (unsigned i = first; i < HOSTS_LEN; i++) {
        (void)fprintf(file, "127.0.0.%u:%u\n", i + 1, port);
    }
    REQUIRE(fclose(file) == 0);
}

static void nodes_join_when_the_first_line_of_their_file_is_corrected(void)
{
    char path[] = "/tmp/troupe-seeds-XXXXXX";
    troupe_node_t *nodes[HOSTS_LEN] = {NULL};
    unsigned port = 0;
    int fd = port_take(&port);
    int file = mkstemp(path);
    REQUIRE(file >= 0);
    (void)close(file);
    file_write(path, port, 0);
    nodes_start(port, path, nodes);
    file_write(path, port, 1);
    nodes_join_and_stop(nodes);
    (void)unlink(path);
    (void)close(fd);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_node_starts_while_the_name_service_is_silent_and_joins_when_it_answers),
    CHECK_CASE(a_node_stops_while_the_name_service_is_silent),
    CHECK_CASE(a_name_with_many_addresses_gives_one_cluster),
    CHECK_CASE(a_seed_name_stands_for_all_of_its_addresses),
    CHECK_CASE(nodes_join_when_the_name_forgets_an_address_that_is_dead),
    CHECK_CASE(a_name_service_that_fails_strikes_nobody_off),
    CHECK_CASE(nodes_join_when_the_first_line_of_their_file_is_corrected),
};
CHECK_MAIN("node.seeds", cases)
