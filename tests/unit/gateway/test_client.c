/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connectors: sessions at both ends, servers that are not there, that come and go, and that are not who
 * they should be. */

#include <dirent.h>

#include <troupe/gateway.h>

#include "base/clock.h"
#include "lobby.h"
#include "papers.h"

#define CROWD 100u
/* With an empty label, the lookup fails without a query to a name server. */
#define UNKNOWN_HOST "no-such-host..invalid:7000"

static lobby_t lobby; /* The server's side is its listener. */
static troupe_connect_options_t options;
static troupe_tls_client_options_t tls;
static troupe_tls_identity_t identity;
static troupe_tls_options_t server_tls;
static paper_t authority, server_paper;
static troupe_ref_t connector;

/* ---- both ends ------------------------------------------------------------------------------- */

static lobby_book_t served;
static lobby_book_t made;
static _Atomic uint64_t echoes;
static _Atomic int resumed;
static char agreed[TROUPE_TLS_PROTOCOLS_SIZE];

static troupe_err_t server_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)state;
    if (message->size == 4 && memcmp(message->body, "quit", 4) == 0) {
        return troupe_session_close(self);
    }
    return troupe_session_send(self, message->body, message->size);
}

static void server_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&served, self);
}

static const troupe_behavior_t server_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "server",
    .receive = server_receive,
    .stop = server_stop,
};

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    atomic_fetch_add(&made.opened, 1);
    return troupe_session_send(self, "hello", 5);
}

static troupe_err_t client_receive_one(troupe_actor_t *self, void *state,
                                       const troupe_message_t *message)
{
    troupe_tls_info_t info = {.size = sizeof(info)};
    (void)state;
    if (message->type.id == TROUPE_TYPE_TEXT.id) { /* Told from outside. */
        return troupe_session_send(self, message->body, message->size);
    }
    if (troupe_session_get_tls(self, &info) == TROUPE_OK) {
        atomic_store(&resumed, info.is_resumed);
        memcpy(agreed, info.protocol, sizeof(agreed));
    }
    atomic_fetch_add(&echoes, 1);
    return TROUPE_OK;
}

static void client_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&made, self);
}

static const troupe_behavior_t client_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "client",
    .init = client_init,
    .receive = client_receive_one,
    .stop = client_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static void prepare(void)
{
    memset(&served, 0, sizeof(served));
    memset(&made, 0, sizeof(made));
    atomic_store(&echoes, 0);
    atomic_store(&resumed, 0);
    lobby_prepare(&lobby, &server_behavior);
    options = (troupe_connect_options_t)TROUPE_CONNECT_OPTIONS_INIT;
    options.session.behavior = &client_behavior;
    options.session.framing = lobby.options.session.framing;
    options.backoff_min_ms = 10;
    options.backoff_max_ms = 100;
}

static troupe_connector_info_t info_of(troupe_ref_t who)
{
    troupe_connector_info_t info = {.size = sizeof(info), .state = TROUPE_CONNECTOR_WAITING};
    CHECK_OK(troupe_connector_get(&lobby.stage.node, who, &info));
    return info;
}

static uint64_t attempts_of(const troupe_ref_t *connectors, uint32_t len)
{
    uint64_t attempts = 0;
    for (uint32_t i = 0; i < len; i++) {
        attempts += info_of(connectors[i]).attempts;
    }
    return attempts;
}

static bool is_gone(troupe_ref_t who)
{
    troupe_connector_info_t info = {.size = sizeof(info)};
    return troupe_connector_get(&lobby.stage.node, who, &info) == TROUPE_ENOENT;
}

static void dial(const char *address)
{
    options.address = address;
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
}

/* To the lobby's listener. */
static void dial_lobby(void)
{
    static char address[TROUPE_CLIENT_ADDRESS_SIZE];
    const troupe_listener_info_t info = lobby_info(&lobby);
    memcpy(address, info.address, sizeof(address));
    dial(address);
}

static void begin(void)
{
    prepare();
    lobby_start(&lobby);
}

static void tell_session(const char *text)
{
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, info_of(connector).session, troupe_ref_none(),
                                TROUPE_TYPE_TEXT, text, strlen(text), 1000));
}

static void hang_up(void)
{
    troupe_port_poison(lobby.stage.port, connector);
    CHECK_EVENTUALLY(is_gone(connector), STAGE_PATIENCE_MS);
}

/* An address where nobody listens. Until the socket is closed the kernel gives its port to nobody, but for a listener that
 * names it. */
static int reserve(char ret_address[32])
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    socklen_t size = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    REQUIRE(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    REQUIRE(bind(fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
    REQUIRE(getsockname(fd, (struct sockaddr *)&address, &size) == 0);
    (void)snprintf(ret_address, 32, "127.0.0.1:%u", (unsigned)ntohs(address.sin_port));
    return fd;
}

static uint32_t descriptors(void)
{
    uint32_t len = 0;
    DIR *folder = opendir("/proc/self/fd");
    REQUIRE(folder != NULL);
    while (readdir(folder) != NULL) {
        len++;
    }
    (void)closedir(folder);
    return len;
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void both_ends_are_sessions(void)
{
    begin();
    dial_lobby();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(info_of(connector).state, TROUPE_CONNECTOR_CONNECTED);
    CHECK_EQ_U64(info_of(connector).attempts, 1);
    CHECK_EQ_U64(info_of(connector).connections, 1);
    for (uint32_t i = 0; i < 100; i++) {
        tell_session("more");
    }
    CHECK_EVENTUALLY(atomic_load(&echoes) == 101, STAGE_PATIENCE_MS);
    hang_up();
    CHECK_EQ_U64(atomic_load(&made.closed), 1);
    CHECK_EQ_I64(atomic_load(&made.last_end), TROUPE_SESSION_BY_ACTOR);
    CHECK_EVENTUALLY(atomic_load(&served.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&served.last_end), TROUPE_SESSION_BY_CLIENT);
    lobby_close(&lobby);
}

static troupe_err_t act_connect(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    CHECK_ERR(troupe_connect(self, NULL, &connector), TROUPE_EINVAL);
    return troupe_connect(self, argument, &connector);
}

static void an_actor_s_connector_ends_with_it(void)
{
    static probe_t probe;
    begin();
    const troupe_listener_info_t info = lobby_info(&lobby);
    troupe_connect_options_t own = options;
    own.address = info.address;
    troupe_ref_t parent = stage_puppet(&lobby.stage, &probe, NULL);
    CHECK_OK(stage_do(&lobby.stage, parent, act_connect, &own));
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(info_of(connector).attempts, 1);
    troupe_port_poison(lobby.stage.port, parent);
    CHECK_EVENTUALLY(is_gone(connector), STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&served.closed) == 1, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

static void names_are_looked_up(void)
{
    char address[64];
    begin();
    (void)snprintf(address, sizeof(address), "localhost:%s",
                   strrchr(lobby_info(&lobby).address, ':') + 1);
    dial(address);
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    hang_up();
    lobby_close(&lobby);
}

static void unix_sockets_are_connected_to(void)
{
    char address[64];
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-client-%u.sock", (unsigned)getpid());
    prepare();
    lobby.options.address = address;
    lobby_begin(&lobby);
    dial(address); /* Nobody is there yet. */
    CHECK_EVENTUALLY(info_of(connector).refused > 1, STAGE_PATIENCE_MS);
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    hang_up();
    lobby_close(&lobby);
}

static void a_server_may_come_later_go_and_come_back(void)
{
    char address[32];
    prepare();
    int reserved = reserve(address);
    lobby.options.address = address;
    lobby_begin(&lobby);
    dial(address);
    CHECK_EVENTUALLY(info_of(connector).refused > 1, STAGE_PATIENCE_MS);
    CHECK_TRUE(info_of(connector).error[0] != '\0');
    for (uint32_t i = 1; i <= 3; i++) {
        const uint64_t connections = info_of(connector).connections;
        const uint64_t echoed = atomic_load(&echoes);
        REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
        CHECK_EVENTUALLY(atomic_load(&echoes) == echoed + 1, STAGE_PATIENCE_MS);
        CHECK_EQ_U64(info_of(connector).connections, connections + 1);
        /* A listener ends its sessions before it closes its socket, so a quick client may connect once more. */
        const uint64_t refused = info_of(connector).refused;
        troupe_port_poison(lobby.stage.port, lobby.listener);
        CHECK_EVENTUALLY(info_of(connector).refused > refused, STAGE_PATIENCE_MS);
        CHECK_EVENTUALLY(atomic_load(&made.closed) == atomic_load(&made.opened), STAGE_PATIENCE_MS);
        CHECK_EVENTUALLY(troupe_ref_is_none(info_of(connector).session), STAGE_PATIENCE_MS);
    }
    CHECK_EQ_U64(atomic_load(&made.opened), info_of(connector).connections);
    hang_up();
    lobby_close(&lobby);
    (void)close(reserved);
}

static void a_session_that_ends_is_followed_by_another(void)
{
    begin();
    dial_lobby();
    for (uint64_t i = 1; i <= 5; i++) {
        CHECK_EVENTUALLY(atomic_load(&echoes) == i, STAGE_PATIENCE_MS);
        tell_session("quit");
        CHECK_EVENTUALLY(atomic_load(&made.closed) == i, STAGE_PATIENCE_MS);
        CHECK_EQ_I64(atomic_load(&made.last_end), TROUPE_SESSION_BY_CLIENT);
    }
    hang_up();
    lobby_close(&lobby);
}

static void once_is_once(void)
{
    begin();
    options.is_once = true;
    dial_lobby();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    tell_session("quit");
    CHECK_EVENTUALLY(is_gone(connector), STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&made.opened), 1);
    lobby_close(&lobby);
}

static void who_fails_too_often_gives_up(void)
{
    char address[32];
    begin();
    int reserved = reserve(address);
    options.attempts_max = 3;
    dial(address);
    CHECK_EVENTUALLY(is_gone(connector), STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&made.opened), 0);
    options.attempts_max = 1;
    dial(UNKNOWN_HOST);
    CHECK_EVENTUALLY(is_gone(connector), STAGE_PATIENCE_MS);
    lobby_close(&lobby);
    (void)close(reserved);
}

static troupe_err_t misfit_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    return TROUPE_EINVAL;
}

static void sessions_that_end_at_once_are_failures(void)
{
    static const troupe_behavior_t misfit = {
        .size = sizeof(troupe_behavior_t),
        .name = "misfit",
        .init = misfit_init,
        .receive = client_receive_one,
    };
    begin();
    options.session.behavior = &misfit;
    options.attempts_max = 3;
    dial_lobby();
    CHECK_EVENTUALLY(is_gone(connector), STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(lobby_info(&lobby).accepted == 3, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

static void a_name_that_is_nobody_s_is_told_of(void)
{
    begin();
    dial(UNKNOWN_HOST);
    CHECK_EVENTUALLY(info_of(connector).unresolved > 1, STAGE_PATIENCE_MS);
    CHECK_TRUE(info_of(connector).error[0] != '\0');
    hang_up();
    lobby_close(&lobby);
}

/* Its backlog is full: the kernel answers no more. */
static void nobody_waits_for_ever_for_an_answer(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    socklen_t size = sizeof(address);
    int fillers[16];
    char text[32];
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    REQUIRE(bind(fd, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
            listen(fd, 0) == 0 && getsockname(fd, (struct sockaddr *)&address, &size) == 0);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fillers); i++) {
        fillers[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        (void)connect(fillers[i], (const struct sockaddr *)&address, sizeof(address));
    }
    begin();
    (void)snprintf(text, sizeof(text), "127.0.0.1:%u", (unsigned)ntohs(address.sin_port));
    options.connect_ms = 50;
    dial(text);
    CHECK_EVENTUALLY(info_of(connector).timeouts > 1, STAGE_PATIENCE_MS);
    hang_up();
    lobby_close(&lobby);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fillers); i++) {
        (void)close(fillers[i]);
    }
    (void)close(fd);
}

static void options_that_make_no_sense_are_refused(void)
{
    static const char *const bad[] = {
        "",       "here",     "127.0.0.1",       "127.0.0.1:", "127.0.0.1:0",
        "*:7000", "a b:7000", "127.0.0.1:70000", "[::1:7000",  "unix:"};
    troupe_ref_t none;
    begin();
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        options.address = bad[i];
        CHECK_EQ_I64(troupe_node_connect(&lobby.stage.node, &options, &none), TROUPE_EINVAL);
    }
    options.address = "127.0.0.1:7000";
    options.session.behavior = NULL;
    CHECK_EQ_I64(troupe_node_connect(&lobby.stage.node, &options, &none), TROUPE_EINVAL);
    options.session.behavior = &client_behavior;
    options.backoff_min_ms = 1000;
    CHECK_EQ_I64(troupe_node_connect(&lobby.stage.node, &options, &none), TROUPE_EINVAL);
    options.backoff_min_ms = 10;
    options.tls = &tls;
    tls = (troupe_tls_client_options_t)TROUPE_TLS_CLIENT_OPTIONS_INIT;
    tls.ca_file = "/no/such/file";
    CHECK_EQ_I64(troupe_node_connect(&lobby.stage.node, &options, &none), TROUPE_ENOENT);
    tls.ca_file = NULL;
    tls.certificate_file = "/no/key";
    CHECK_EQ_I64(troupe_node_connect(&lobby.stage.node, &options, &none), TROUPE_EINVAL);
    CHECK_EQ_I64(troupe_node_connect(NULL, &options, &none), TROUPE_EINVAL);
    lobby_close(&lobby);
}

/* So that clients who lost the same server don't come back together. Of a crowd somebody waits for a small part
 * of the back-off only. */
static void waits_are_drawn_from_the_whole_back_off(void)
{
    static troupe_ref_t crowd[CROWD];
    char nobody[32];
    uint64_t attempts = 0;
    begin();
    int reserved = reserve(nobody);
    options.backoff_min_ms = (uint32_t)(4 * STAGE_PATIENCE_MS * check_slowness());
    options.backoff_max_ms = options.backoff_min_ms;
    for (uint32_t i = 0; i < CROWD; i++) {
        dial(nobody);
        crowd[i] = connector;
    }
    CHECK_EVENTUALLY((attempts = attempts_of(crowd, CROWD)) > CROWD, STAGE_PATIENCE_MS);
    CHECK_LT_U64(attempts, 2 * CROWD);
    lobby_close(&lobby);
    (void)close(reserved);
}

/* Wherever it is at. */
static void a_connector_may_be_stopped_at_any_time(void)
{
    char nobody[32];
    begin();
    int reserved = reserve(nobody);
    uint32_t before = descriptors();
    for (uint32_t i = 0; i < 60; i++) {
        if (i % 3 == 0) {
            dial(nobody);
        } else if (i % 3 == 1) {
            dial("localhost:1");
        } else {
            dial_lobby();
        }
        for (uint32_t spin = 0; spin < i * 100; spin++) {
            (void)info_of(connector);
        }
        if (i % 2 == 0) {
            troupe_port_kill(lobby.stage.port, connector);
            CHECK_EVENTUALLY(is_gone(connector), STAGE_PATIENCE_MS);
        } else {
            hang_up();
        }
    }
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(descriptors() <= before, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
    (void)close(reserved);
}

static void many_connect_and_the_node_ends_with_them(void)
{
    begin();
    for (uint32_t i = 0; i < CROWD; i++) {
        dial_lobby();
    }
    CHECK_EVENTUALLY(atomic_load(&echoes) == CROWD, STAGE_PATIENCE_MS);
    dial(UNKNOWN_HOST);
    CHECK_OK(trp_runtime_stop_users(lobby.stage.node.runtime,
                                    trp_clock_now() + STAGE_PATIENCE_MS * TRP_NS_PER_MS));
    /* A connector whose server's session ends first may connect again before it is stopped. */
    CHECK_GE_U64(atomic_load(&made.opened), CROWD);
    CHECK_EQ_U64(atomic_load(&made.closed), atomic_load(&made.opened));
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).timers == 1, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

static void a_runtime_that_ends_without_asking_leaves_nothing(void)
{
    begin();
    dial_lobby();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    dial("127.0.0.1:1");
    dial(UNKNOWN_HOST);
    stage_close_hard(&lobby.stage);
    trp_gateway_destroy(&lobby.gateway);
    CHECK_EQ_I64(trp_memory_live(), lobby.memory_before);
}

/* ---- encrypted ------------------------------------------------------------------------------- */

static void begin_encrypted(void)
{
    papers_open();
    paper_make(&authority, "authority", "Test Authority", NULL);
    paper_make(&server_paper, "server", "localhost", &authority);
    prepare();
    identity = (troupe_tls_identity_t){NULL, server_paper.certificate_file, server_paper.key_file};
    server_tls = (troupe_tls_options_t)TROUPE_TLS_OPTIONS_INIT;
    server_tls.identities = &identity;
    server_tls.identities_len = 1;
    lobby.options.tls = &server_tls;
    tls = (troupe_tls_client_options_t)TROUPE_TLS_CLIENT_OPTIONS_INIT;
    tls.ca_file = authority.certificate_file;
    tls.server_name = "localhost";
    options.tls = &tls;
}

static void finish_encrypted(void)
{
    lobby_close(&lobby);
    paper_free(&authority);
    paper_free(&server_paper);
    papers_close();
}

static void encrypted_sessions_are_resumed(void)
{
    begin_encrypted();
    server_tls.protocols = "chat/2,chat/1";
    tls.protocols = "chat/1";
    lobby_start(&lobby);
    dial_lobby();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&resumed), 0);
    CHECK_EQ_BYTES(agreed, 7, "chat/1", 7);
    tell_session("quit");
    CHECK_EVENTUALLY(atomic_load(&echoes) == 2, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&resumed), 1);
    hang_up();
    finish_encrypted();
}

/* It fails as a handshake, with the reason in words. */
static void check_not_believed(const char *reason)
{
    lobby_start(&lobby);
    dial_lobby();
    CHECK_EVENTUALLY(info_of(connector).handshakes > 1, STAGE_PATIENCE_MS);
    CHECK_TRUE(strstr(info_of(connector).error, reason) != NULL);
    CHECK_EQ_U64(atomic_load(&made.opened), 0);
    hang_up();
    finish_encrypted();
}

static void a_server_of_another_name_is_not_believed(void)
{
    begin_encrypted();
    tls.server_name = "other.test";
    check_not_believed("ostname mismatch");
}

static void a_server_that_no_authority_knows_is_not_believed(void)
{
    begin_encrypted();
    tls.ca_file = NULL; /* The system's know nothing of it. */
    check_not_believed("unable to get local issuer certificate");
}

static void a_server_is_believed_when_nobody_looks(void)
{
    begin_encrypted();
    tls.ca_file = NULL;
    tls.server_name = "other.test";
    tls.is_unverified = true;
    lobby_start(&lobby);
    dial_lobby();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    hang_up();
    finish_encrypted();
}

static void a_server_that_asks_is_shown_a_certificate(void)
{
    begin_encrypted();
    server_tls.verify = TROUPE_TLS_VERIFY_REQUIRED;
    server_tls.ca_file = authority.certificate_file;
    lobby_start(&lobby);
    dial_lobby();
    /* By TLS 1.3 the client is through before the server has looked at it. */
    CHECK_EVENTUALLY(lobby_info(&lobby).handshakes_failed > 0, STAGE_PATIENCE_MS);
    hang_up();
    tls.certificate_file = server_paper.certificate_file;
    tls.key_file = server_paper.key_file;
    dial_lobby();
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    hang_up();
    finish_encrypted();
}

static void a_server_that_does_not_speak_tls_is_none(void)
{
    begin_encrypted();
    lobby.options.tls = NULL;
    lobby_start(&lobby);
    options.session.handshake_ms = 200;
    dial_lobby();
    CHECK_EVENTUALLY(info_of(connector).handshakes > 0, STAGE_PATIENCE_MS);
    hang_up();
    finish_encrypted();
}

static const check_case_t cases[] = {
    CHECK_CASE(both_ends_are_sessions),
    CHECK_CASE(an_actor_s_connector_ends_with_it),
    CHECK_CASE(names_are_looked_up),
    CHECK_CASE(unix_sockets_are_connected_to),
    CHECK_CASE(a_server_may_come_later_go_and_come_back),
    CHECK_CASE(a_session_that_ends_is_followed_by_another),
    CHECK_CASE(once_is_once),
    CHECK_CASE(who_fails_too_often_gives_up),
    CHECK_CASE(sessions_that_end_at_once_are_failures),
    CHECK_CASE(a_name_that_is_nobody_s_is_told_of),
    CHECK_CASE(nobody_waits_for_ever_for_an_answer),
    CHECK_CASE(options_that_make_no_sense_are_refused),
    CHECK_CASE(waits_are_drawn_from_the_whole_back_off),
    CHECK_CASE(a_connector_may_be_stopped_at_any_time),
    CHECK_CASE(many_connect_and_the_node_ends_with_them),
    CHECK_CASE(a_runtime_that_ends_without_asking_leaves_nothing),
    CHECK_CASE(encrypted_sessions_are_resumed),
    CHECK_CASE(a_server_of_another_name_is_not_believed),
    CHECK_CASE(a_server_that_no_authority_knows_is_not_believed),
    CHECK_CASE(a_server_is_believed_when_nobody_looks),
    CHECK_CASE(a_server_that_asks_is_shown_a_certificate),
    CHECK_CASE(a_server_that_does_not_speak_tls_is_none),
};

CHECK_MAIN("gateway.client", cases)
