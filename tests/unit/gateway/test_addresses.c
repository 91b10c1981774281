/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connectors to a name that has several addresses, where not everybody is who they should be. The program's own
 * getaddrinfo stands before the C library's, and answers for the name with two hosts of this machine. */

#include <dlfcn.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>

#include <troupe/gateway.h>

#include "base/clock.h"
#include "gateway/connector/connector.h"
#include "lobby.h"
#include "papers.h"

#define NAME "both.test"
#define BAD_HOST "127.0.0.1" /* The first answer. */
#define GOOD_HOST "127.0.0.2"
#define STAND_MS 50u /* After which a session was a good one. */

static lobby_t lobby; /* The good host. */
static troupe_connect_options_t options;
static troupe_ref_t connector;
static _Atomic uint64_t echoes;
static uint16_t port; /* Of both. */
static int bad_fd;
static _Atomic uint64_t bad_accepted;

typedef int (*lookup_fn)(const char *, const char *, const struct addrinfo *, struct addrinfo **);

/* The C library gives each element memory of its own, so answers can be joined. */
int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
                struct addrinfo **ret_found)
{
    lookup_fn next = NULL;
    void *found = dlsym(RTLD_NEXT, "getaddrinfo");
    memcpy(&next, &found, sizeof(next));
    if (strcmp(host, NAME) != 0) {
        return next(host, service, hints, ret_found);
    }
    int error = next(BAD_HOST, service, hints, ret_found);
    return error == 0 ? next(GOOD_HOST, service, hints, &(*ret_found)->ai_next) : error;
}

/* ---- the bad host ---------------------------------------------------------------------------- */

static void bad_bind(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    socklen_t size = sizeof(address);
    int on = 1;
    bad_fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    (void)setsockopt(bad_fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    REQUIRE(bind(bad_fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
    REQUIRE(getsockname(bad_fd, (struct sockaddr *)&address, &size) == 0);
    port = ntohs(address.sin_port);
}

static void *bad_run(void *context)
{
    (void)context;
    for (;;) {
        int fd = accept(bad_fd, NULL, NULL);
        if (fd < 0) {
            return NULL;
        }
        atomic_fetch_add(&bad_accepted, 1);
        (void)close(fd);
    }
}

/* Lets everybody in, and hangs up. */
static pthread_t bad_begin(void)
{
    pthread_t thread;
    REQUIRE(listen(bad_fd, 16) == 0);
    REQUIRE(pthread_create(&thread, NULL, bad_run, NULL) == 0);
    return thread;
}

static void bad_end(pthread_t thread)
{
    (void)shutdown(bad_fd, SHUT_RDWR);
    (void)pthread_join(thread, NULL);
}

/* ---- the scene ------------------------------------------------------------------------------- */

static const troupe_behavior_t server_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "server",
    .receive = lobby_echo,
};

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_session_send(self, "hello", 5);
}

static troupe_err_t client_hear(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    atomic_fetch_add(&echoes, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t client_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "client",
    .init = client_init,
    .receive = client_hear,
};

/* The good host listens at the port that the bad one has. */
static void prepare(void)
{
    static char address[32];
    atomic_store(&echoes, 0);
    atomic_store(&bad_accepted, 0);
    port = 0;
    bad_bind();
    lobby_prepare(&lobby, &server_behavior);
    (void)snprintf(address, sizeof(address), GOOD_HOST ":%u", (unsigned)port);
    lobby.options.address = address;
    options = (troupe_connect_options_t)TROUPE_CONNECT_OPTIONS_INIT;
    options.session.behavior = &client_behavior;
    options.session.framing = lobby.options.session.framing;
    options.backoff_min_ms = 1;
    options.backoff_max_ms = STAND_MS;
}

static void dial(void)
{
    char address[32];
    (void)snprintf(address, sizeof(address), NAME ":%u", (unsigned)port);
    options.address = address;
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
}

static troupe_connector_info_t info(void)
{
    troupe_connector_info_t result = {.size = sizeof(result)};
    CHECK_OK(troupe_connector_get(&lobby.stage.node, connector, &result));
    return result;
}

static bool is_gone(void)
{
    troupe_connector_info_t result = {.size = sizeof(result)};
    return troupe_connector_get(&lobby.stage.node, connector, &result) == TROUPE_ENOENT;
}

static void finish(void)
{
    lobby_close(&lobby);
    (void)close(bad_fd);
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void a_host_that_fails_its_handshake_is_passed_over(void)
{
    paper_t paper;
    troupe_tls_identity_t identity = {0};
    troupe_tls_options_t server_tls = TROUPE_TLS_OPTIONS_INIT;
    troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    prepare();
    papers_open();
    paper_make(&paper, "server", NAME, NULL);
    identity = (troupe_tls_identity_t){NULL, paper.certificate_file, paper.key_file};
    server_tls.identities = &identity;
    server_tls.identities_len = 1;
    lobby.options.tls = &server_tls;
    tls.is_unverified = true;
    options.tls = &tls;
    lobby_start(&lobby);
    pthread_t bad = bad_begin();
    dial();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(info().attempts, 1);
    CHECK_EQ_U64(atomic_load(&bad_accepted), 1);
    bad_end(bad);
    finish();
    paper_free(&paper);
    papers_close();
}

static void a_host_that_hangs_up_is_not_the_next_one(void)
{
    prepare();
    lobby_start(&lobby);
    pthread_t bad = bad_begin();
    dial();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(info().attempts, 2);
    CHECK_EQ_U64(atomic_load(&bad_accepted), 1);
    bad_end(bad);
    finish();
}

/* At first nobody listens at the other one. */
static void a_host_that_was_good_is_the_next_one(void)
{
    prepare();
    lobby_start(&lobby);
    dial();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    uint64_t until = trp_clock_now() + 2 * STAND_MS * TRP_NS_PER_MS;
    CHECK_EVENTUALLY(trp_clock_now() > until, STAGE_PATIENCE_MS);
    pthread_t bad = bad_begin();
    troupe_port_poison(lobby.stage.port, info().session);
    CHECK_EVENTUALLY(atomic_load(&echoes) == 2, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&bad_accepted), 0);
    bad_end(bad);
    finish();
}

/* Their backlogs are full: the kernel answers no more. */
static void silent_hosts_share_the_time(void)
{
    const uint32_t connect_ms = 2000;
    struct sockaddr_in address = {.sin_family = AF_INET};
    int fds[32];
    prepare();
    address.sin_port = htons(port);
    int good_fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(inet_pton(AF_INET, GOOD_HOST, &address.sin_addr) == 1);
    REQUIRE(bind(good_fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
    REQUIRE(listen(good_fd, 0) == 0 && listen(bad_fd, 0) == 0);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        REQUIRE(inet_pton(AF_INET, i % 2 == 0 ? BAD_HOST : GOOD_HOST, &address.sin_addr) == 1);
        fds[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        (void)connect(fds[i], (const struct sockaddr *)&address, sizeof(address));
    }
    lobby_begin(&lobby);
    options.connect_ms = connect_ms;
    options.attempts_max = 1;
    uint64_t begin = trp_clock_now();
    dial();
    CHECK_EVENTUALLY(is_gone(), STAGE_PATIENCE_MS);
    uint64_t ms = (trp_clock_now() - begin) / TRP_NS_PER_MS;
    CHECK_LT_U64(connect_ms - 1, ms);
    CHECK_LT_U64(ms, 2 * connect_ms);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        (void)close(fds[i]);
    }
    (void)close(good_fd);
    finish();
}

/* Nobody is at the first one, and its machine says so; or it says nothing, and the session has had its time. */
static void datagrams_find_the_host_that_answers(void)
{
    for (uint32_t i = 0; i < 2; i++) {
        prepare();
        lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
        options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
        struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        int mute_fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        if (i == 1) {
            REQUIRE(bind(mute_fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
            options.session.idle_ms = 2 * STAND_MS;
        }
        lobby_start(&lobby);
        dial();
        CHECK_EVENTUALLY(atomic_load(&echoes) > 0, STAGE_PATIENCE_MS);
        (void)close(mute_fd);
        finish();
    }
}

static void target_fill(trp_resolve_t *target, const char *hosts)
{
    memset(target, 0, sizeof(*target));
    for (const char *at = hosts; *at != '\0'; at++) {
        char address[32];
        (void)snprintf(address, sizeof(address), "192.0.2.%c:7000", *at);
        REQUIRE_OK(trp_sockaddr_parse(address, &target->endpoints[target->len++]));
    }
}

/* Name services answer in another order each time, and hosts come and go. */
static void addresses_are_turned_to_begin_with_one(void)
{
    static const struct {
        const char *answer, *wish, *turned;
    } turns[] = {{"123", "1", "123"}, {"123", "2", "231"}, {"123", "3", "312"},
                 {"123", "4", "123"}, {"1", "1", "1"},     {"1", "2", "1"}};
    trp_resolve_t answer, wish, turned;
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(turns); i++) {
        target_fill(&answer, turns[i].answer);
        target_fill(&wish, turns[i].wish);
        target_fill(&turned, turns[i].turned);
        trp_resolve_begin_with(&answer, &wish.endpoints[0]);
        CHECK_EQ_U64(answer.len, turned.len);
        CHECK_EQ_BYTES(answer.endpoints, sizeof(answer.endpoints), turned.endpoints,
                       sizeof(turned.endpoints));
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_host_that_fails_its_handshake_is_passed_over),
    CHECK_CASE(a_host_that_hangs_up_is_not_the_next_one),
    CHECK_CASE(a_host_that_was_good_is_the_next_one),
    CHECK_CASE(silent_hosts_share_the_time),
    CHECK_CASE(datagrams_find_the_host_that_answers),
    CHECK_CASE(addresses_are_turned_to_begin_with_one),
};

CHECK_MAIN("gateway.addresses", cases)
