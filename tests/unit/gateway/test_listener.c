/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Listeners: where they listen, whom they let in, and what is wrong with their options. */

#include <pthread.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "lobby.h"

static _Atomic uint64_t opened;
static _Atomic uint64_t opened_at[2]; /* By dispatcher. */
static char last_client[TROUPE_CLIENT_ADDRESS_SIZE];
static pthread_mutex_t last_client_mutex = PTHREAD_MUTEX_INITIALIZER; /* Two doors open sessions. */

static troupe_err_t echo_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    troupe_session_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_session_get(self, &info));
    (void)pthread_mutex_lock(&last_client_mutex);
    (void)snprintf(last_client, sizeof(last_client), "%s", info.client);
    (void)pthread_mutex_unlock(&last_client_mutex);
    atomic_fetch_add(&opened_at[troupe_dispatcher(self) % 2], 1);
    atomic_fetch_add(&opened, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t echo_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "echo",
    .init = echo_init,
    .receive = lobby_echo,
};

static lobby_t lobby;

static void begin_at(const char *address)
{
    atomic_store(&opened, 0);
    atomic_store(&opened_at[0], 0);
    atomic_store(&opened_at[1], 0);
    lobby_prepare(&lobby, &echo_behavior);
    lobby.options.address = address;
    lobby_start(&lobby);
}

static bool is_echoed(int client)
{
    char body[8];
    return client_send(client, "hello", 5) && client_receive(client, body, sizeof(body)) == 5 &&
           memcmp(body, "hello", 5) == 0;
}

static void end(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

/* ---- where ----------------------------------------------------------------------------------- */

static void both_families_are_served_at_a_star(void)
{
    begin_at("*:0");
    const char *port = strrchr(lobby_info(&lobby).address, ':');
    char address[64];
    (void)snprintf(address, sizeof(address), "127.0.0.1%s", port);
    int four = client_connect_to(address);
    CHECK_TRUE(is_echoed(four));
    CHECK_EQ_BYTES(last_client, 18, "[::ffff:127.0.0.1]", 18);
    (void)snprintf(address, sizeof(address), "[::1]%s", port);
    int six = client_connect_to(address);
    CHECK_TRUE(is_echoed(six));
    CHECK_EQ_BYTES(last_client, 5, "[::1]", 5);
    (void)close(four);
    (void)close(six);
    end();
}

static void a_unix_socket_s_clients_are_handed_out(void)
{
    char address[64];
    int clients[10];
    struct stat status;
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-test-%d.sock", (int)getpid());
    begin_at(address);
    CHECK_STR(lobby_info(&lobby).address, address);
    /* The first door serves while the second is not there yet. */
    while (atomic_load(&opened_at[1]) == 0) {
        int early = client_connect(&lobby);
        CHECK_TRUE(is_echoed(early));
        (void)close(early);
    }
    uint64_t before[2] = {atomic_load(&opened_at[0]), atomic_load(&opened_at[1])};
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        clients[i] = client_connect(&lobby);
        CHECK_TRUE(is_echoed(clients[i]));
    }
    CHECK_STR(last_client, "unix");
    CHECK_EQ_U64(atomic_load(&opened_at[0]) - before[0], 5);
    CHECK_EQ_U64(atomic_load(&opened_at[1]) - before[1], 5);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        (void)close(clients[i]);
    }
    end();
    CHECK_EQ_I64(stat(address + 5, &status), -1);
}

static void a_dead_listener_s_unix_socket_is_taken_over_and_a_living_one_s_is_not(void)
{
    char address[64];
    troupe_ref_t second;
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-test-%d.sock", (int)getpid());
    trp_sockaddr_t place;
    int dead = -1;
    REQUIRE_OK(trp_sockaddr_parse(address, &place));
    REQUIRE_OK(trp_sockaddr_listen(
        &place, &(trp_gateway_listening_t){.backlog = 1, .shares = false}, &dead));
    (void)close(dead); /* Its file stays. */
    begin_at(address);
    int client = client_connect(&lobby);
    CHECK_TRUE(is_echoed(client));
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &second), TROUPE_EADDRINUSE);
    CHECK_TRUE(is_echoed(client));
    (void)close(client);
    end();
}

static void a_port_is_one_listener_s(void)
{
    troupe_ref_t second;
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    int other = -1;
    trp_sockaddr_t place;
    REQUIRE_OK(trp_sockaddr_parse("127.0.0.1:0", &place));
    REQUIRE_OK(trp_sockaddr_listen(
        &place, &(trp_gateway_listening_t){.backlog = 1, .shares = false}, &other));
    trp_sockaddr_format((const void *)&place.address, place.size, address, sizeof(address));
    begin_at("127.0.0.1:0");
    lobby.options.address = address;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &second), TROUPE_EADDRINUSE);
    (void)close(other);
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &second));
    int client = client_connect_to(address);
    CHECK_TRUE(is_echoed(client));
    (void)close(client);
    end();
}

static void addresses_that_are_none_are_refused(void)
{
    static const char *const bad[] = {
        "",
        ":7",
        "127.0.0.1",
        "127.0.0.1:",
        "127.0.0.1:65536",
        "127.0.0.1:x",
        "a.b.c.d:1",
        "example.org:1",
        "[::1:7",
        "[:::1]:7",
        "unix:",
        "::1:7000",
        "127.0.0.1:-1",
        "1.2.3.4.5:7",
        "[127.0.0.1]:7",
    };
    trp_sockaddr_t place;
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        if (!CHECK_ERR(trp_sockaddr_parse(bad[i], &place), TROUPE_EINVAL)) {
            printf("  %s\n", bad[i]);
        }
    }
}

static void an_address_of_another_machine_is_refused(void)
{
    troupe_ref_t who;
    begin_at("127.0.0.1:0");
    lobby.options.address = "192.0.2.7:0";
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    lobby.options.address = "unix:/nowhere/at/all";
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    end();
}

static void options_that_make_no_sense_are_refused(void)
{
    troupe_ref_t who;
    begin_at("127.0.0.1:0");
    troupe_listener_options_t good = lobby.options;
    lobby.options.session.behavior = NULL;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    lobby.options = good;
    lobby.options.session.args_size = 4;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    lobby.options = good;
    lobby.options.session.framing.length_size = 5;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    lobby.options = good;
    lobby.options.size = 1;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, NULL, &who), TROUPE_EINVAL);
    end();
}

/* ---- whom ------------------------------------------------------------------------------------ */

static void connections_beyond_the_limit_are_closed_and_counted(void)
{
    lobby_prepare(&lobby, &echo_behavior);
    lobby.options.connections_max = 3;
    lobby_start(&lobby);
    int clients[3];
    for (size_t i = 0; i < 3; i++) {
        clients[i] = client_connect(&lobby);
        CHECK_TRUE(is_echoed(clients[i]));
    }
    int late = client_connect(&lobby);
    char byte = 0;
    CHECK_LE_U64(recv(late, &byte, 1, 0) + 1, 1); /* An end or a reset. */
    CHECK_EQ_U64(lobby_info(&lobby).refused, 1);
    (void)close(late);
    (void)close(clients[0]);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 2, STAGE_PATIENCE_MS);
    late = client_connect(&lobby);
    CHECK_TRUE(is_echoed(late));
    (void)close(late);
    (void)close(clients[1]);
    (void)close(clients[2]);
    end();
}

static void without_descriptors_clients_wait_and_others_go_on(void)
{
    struct rlimit before;
    begin_at("127.0.0.1:0");
    int first = client_connect(&lobby);
    CHECK_TRUE(is_echoed(first));
    int waiting = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    trp_sockaddr_t place;
    REQUIRE_OK(trp_sockaddr_parse(lobby_info(&lobby).address, &place));
    REQUIRE(getrlimit(RLIMIT_NOFILE, &before) == 0);
    struct rlimit none = {(rlim_t)waiting + 1, before.rlim_max};
    REQUIRE(setrlimit(RLIMIT_NOFILE, &none) == 0);
    CHECK_EQ_I64(connect(waiting, (const struct sockaddr *)&place.address, place.size), 0);
    for (int i = 0; i < 100; i++) {
        CHECK_TRUE(is_echoed(first));
    }
    CHECK_EQ_U64(atomic_load(&opened), 1);
    REQUIRE(setrlimit(RLIMIT_NOFILE, &before) == 0);
    CHECK_TRUE(is_echoed(waiting));
    (void)close(first);
    (void)close(waiting);
    end();
}

static void sessions_come_and_go_without_a_trace(void)
{
    begin_at("127.0.0.1:0");
    uint64_t len = check_count(500, 20000);
    for (uint64_t i = 0; i < len; i++) {
        int client = client_connect(&lobby);
        if (i % 3 == 0) {
            client_reset(client);
            continue;
        }
        CHECK_TRUE(is_echoed(client));
        (void)close(client);
    }
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(lobby_info(&lobby).accepted == len, STAGE_PATIENCE_MS);
    end();
}

/* What accepted connections inherit is what the kernel says of the listening socket. */
static void check_keepalive(uint32_t stall_ms, uint32_t keepalive_ms, int idle_s, int interval_s)
{
    int timeout = 0;
    trp_sockaddr_t place;
    const trp_gateway_listening_t how = {1, stall_ms, keepalive_ms, 0, false};
    int fd = -1;
    int idle = 0;
    int interval = 0;
    socklen_t size = sizeof(int);
    REQUIRE_OK(trp_sockaddr_parse("127.0.0.1:0", &place));
    REQUIRE_OK(trp_sockaddr_listen(&place, &how, &fd));
    CHECK_EQ_I64(getsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle, &size), 0);
    CHECK_EQ_I64(getsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval, &size), 0);
    CHECK_EQ_I64(getsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout, &size), 0);
    CHECK_EQ_I64(timeout, stall_ms < INT32_MAX ? stall_ms : INT32_MAX);
    CHECK_EQ_I64(idle, idle_s);
    CHECK_EQ_I64(interval, interval_s);
    (void)close(fd);
}

static void a_silent_client_is_asked_several_times_before_it_is_given_up(void)
{
    check_keepalive(30000, 15000, 15, 3);
    check_keepalive(3000, 1500, 2, 1);
    check_keepalive(1000, 500, 1, 1);
    check_keepalive(UINT32_MAX, UINT32_MAX / 2, 32767, 32767);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_silent_client_is_asked_several_times_before_it_is_given_up),
    CHECK_CASE(both_families_are_served_at_a_star),
    CHECK_CASE(a_unix_socket_s_clients_are_handed_out),
    CHECK_CASE(a_dead_listener_s_unix_socket_is_taken_over_and_a_living_one_s_is_not),
    CHECK_CASE(a_port_is_one_listener_s),
    CHECK_CASE(addresses_that_are_none_are_refused),
    CHECK_CASE(an_address_of_another_machine_is_refused),
    CHECK_CASE(options_that_make_no_sense_are_refused),
    CHECK_CASE(connections_beyond_the_limit_are_closed_and_counted),
    CHECK_CASE(without_descriptors_clients_wait_and_others_go_on),
    CHECK_CASE(sessions_come_and_go_without_a_trace),
};

CHECK_MAIN("gateway.listener", cases)
