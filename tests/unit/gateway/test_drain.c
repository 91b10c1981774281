/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Draining: who had come is served to the end, who comes is refused, and who holds it up is cut off. */

#include <linux/sockios.h>
#include <stdio.h>
#include <sys/ioctl.h>

#include <troupe/gateway.h>

#include "base/clock.h"
#include "lobby.h"

#define FLOOD_FRAMES 128u
#define FLOOD_SIZE (64u * 1024u)

static lobby_t lobby;
static lobby_book_t book;
static _Atomic uint64_t frames;
static _Atomic bool says_bye;
static _Atomic bool warns;
static troupe_ref_t clerk;

/* ---- sessions -------------------------------------------------------------------------------- */

static troupe_err_t guest_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    atomic_fetch_add(&book.opened, 1);
    return TROUPE_OK;
}

static troupe_err_t guest_flood(troupe_actor_t *self)
{
    static const uint8_t body[FLOOD_SIZE];
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < FLOOD_FRAMES && err == TROUPE_OK; i++) {
        err = troupe_session_send(self, body, sizeof(body));
    }
    return err;
}

static troupe_err_t guest_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                   void *context)
{
    (void)state;
    (void)context;
    CHECK_OK(reply->error);
    return troupe_session_send(self, "answer", 6);
}

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)state;
    const char *body = message->body;
    atomic_fetch_add(&frames, 1);
    switch (body[0]) {
    case 'h': /* For so long that all the rest has to wait. */
        return troupe_hold(self, 300);
    case 'f':
        return guest_flood(self);
    case 'a':
        return troupe_ask(self, clerk, TROUPE_TYPE_TEXT, "?", 1, 60000, guest_on_reply, NULL);
    default:
        return troupe_session_send(self, body, message->size);
    }
}

static troupe_err_t guest_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)state;
    bool must_warn = signal->kind == TROUPE_SIGNAL_DRAINED && atomic_load(&warns);
    return must_warn ? troupe_session_send(self, "soon", 4) : TROUPE_OK;
}

static void guest_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&book, self);
    if (atomic_load(&says_bye)) {
        CHECK_OK(troupe_session_send(self, "bye", 3));
    }
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .init = guest_init,
    .receive = guest_receive,
    .signal = guest_signal,
    .stop = guest_stop,
};

/* Keeps what it is asked until it is told to go on. */
static troupe_err_t clerk_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    bool *may_answer = state;
    if (memcmp(message->body, "!", 1) == 0) {
        *may_answer = true;
        troupe_unstash_all(self);
        return TROUPE_OK;
    }
    return *may_answer ? troupe_reply(self, TROUPE_TYPE_TEXT, "yes", 3) : troupe_stash(self);
}

static const troupe_behavior_t clerk_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "clerk",
    .state_size = sizeof(bool),
    .receive = clerk_receive,
};

/* ---- draining -------------------------------------------------------------------------------- */

/* Drains on a thread of its own. */
typedef struct drain {
    pthread_t thread;
    uint32_t timeout_ms;
    troupe_err_t result;
    troupe_listener_info_t info;
} drain_t;

static void *drain_main(void *user)
{
    drain_t *drain = user;
    drain->result =
        troupe_listener_drain(&lobby.stage.node, lobby.listener, drain->timeout_ms, &drain->info);
    return NULL;
}

static void drain_begin(drain_t *drain, uint32_t timeout_ms)
{
    memset(drain, 0, sizeof(*drain));
    drain->info.size = sizeof(drain->info);
    drain->timeout_ms = timeout_ms;
    REQUIRE(pthread_create(&drain->thread, NULL, drain_main, drain) == 0);
}

static void drain_end(drain_t *drain, troupe_err_t expected)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    REQUIRE(pthread_join(drain->thread, NULL) == 0);
    CHECK_ERR(drain->result, expected);
    CHECK_TRUE(drain->info.is_draining);
    CHECK_ERR(troupe_listener_get(&lobby.stage.node, lobby.listener, &info), TROUPE_ENOENT);
}

static void prepare(void)
{
    memset(&book, 0, sizeof(book));
    atomic_store(&frames, 0);
    atomic_store(&says_bye, false);
    atomic_store(&warns, false);
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.send_size_max = 2 * (size_t)FLOOD_FRAMES * FLOOD_SIZE;
}

static void begin(void)
{
    prepare();
    lobby_start(&lobby);
}

static int enter(void)
{
    uint64_t before = atomic_load(&book.opened);
    int client = client_connect(&lobby);
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&book.opened) == before + 1, STAGE_PATIENCE_MS));
    return client;
}

/* The server's kernel has all that the client has sent. */
static bool has_arrived(int client)
{
    int waiting = -1;
    return ioctl(client, SIOCOUTQ, &waiting) == 0 && waiting == 0;
}

static bool has_output(int client)
{
    int waiting = 0;
    return ioctl(client, SIOCINQ, &waiting) == 0 && waiting > 0;
}

static bool is_refused(const char *address)
{
    trp_sockaddr_t place;
    REQUIRE_OK(trp_sockaddr_parse(address, &place));
    int fd = socket(place.address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool refused = connect(fd, (const struct sockaddr *)&place.address, place.size) == -1 &&
                   (errno == ECONNREFUSED || errno == ENOENT);
    (void)close(fd);
    return refused;
}

static void check_flood(int client)
{
    static uint8_t body[FLOOD_SIZE];
    for (uint32_t i = 0; i < FLOOD_FRAMES; i++) {
        if (!CHECK_EQ_I64(client_receive(client, body, sizeof(body)), FLOOD_SIZE)) {
            return;
        }
    }
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void quiet_sessions_end_at_once_and_can_say_good_bye(void)
{
    char body[8];
    drain_t drain;
    begin();
    atomic_store(&says_bye, true);
    int clients[3] = {enter(), enter(), enter()};
    drain_begin(&drain, 60000);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        CHECK_EQ_I64(client_receive(clients[i], body, sizeof(body)), 3);
        CHECK_TRUE(client_is_closed(clients[i]));
        (void)close(clients[i]);
    }
    drain_end(&drain, TROUPE_OK);
    CHECK_EQ_I64(atomic_load(&book.last_end), TROUPE_SESSION_DRAINED);
    CHECK_EQ_U64(drain.info.accepted, 3);
    CHECK_EQ_U64(drain.info.connections, 0);
    CHECK_EQ_U64(drain.info.cut, 0);
    lobby_close(&lobby);
}

/* Keeps the dispatcher from all else. */
static troupe_err_t act_wait(troupe_actor_t *self, probe_t *probe, void *argument)
{
    _Atomic bool *may_go = argument;
    (void)self;
    (void)probe;
    CHECK_EVENTUALLY(atomic_load(may_go), STAGE_PATIENCE_MS);
    return TROUPE_OK;
}

static void all_who_had_connected_are_let_in(void)
{
    enum { LEN = 450 }; /* More than are taken in a few turns. */
    uint64_t served = 0;
    static probe_t probe;
    _Atomic bool may_go = false;
    int clients[LEN];
    char body[8];
    drain_t drain;
    prepare();
    atomic_store(&says_bye, true);
    lobby.runtime.dispatchers = 1;
    lobby_start(&lobby);
    stage_post(&lobby.stage, stage_puppet(&lobby.stage, &probe, NULL), act_wait, &may_go);
    for (size_t i = 0; i < LEN; i++) {
        clients[i] = client_connect(&lobby);
    }
    drain_begin(&drain, 60000);
    CHECK_EVENTUALLY(lobby_info(&lobby).is_draining, STAGE_PATIENCE_MS);
    atomic_store(&may_go, true);
    for (size_t i = 0; i < LEN; i++) {
        served += client_receive(clients[i], body, sizeof(body)) == 3 ? 1 : 0;
        (void)close(clients[i]);
    }
    CHECK_EQ_U64(served, LEN);
    drain_end(&drain, TROUPE_OK);
    CHECK_EQ_U64(drain.info.accepted, LEN);
    lobby_close(&lobby);
}

static void what_clients_had_sent_is_handled(void)
{
    enum { LEN = 5000 }; /* More than a mailbox takes before its socket is left alone. */
    char body[8];
    drain_t drain;
    begin();
    int client = enter();
    CHECK_TRUE(client_send(client, "h", 1));
    for (uint32_t i = 0; i < LEN; i++) {
        CHECK_TRUE(client_send(client, "echo", 4));
    }
    CHECK_EVENTUALLY(has_arrived(client), STAGE_PATIENCE_MS);
    drain_begin(&drain, 60000);
    for (uint32_t i = 0; i < LEN; i++) {
        if (!CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4)) {
            break;
        }
    }
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    drain_end(&drain, TROUPE_OK);
    CHECK_EQ_U64(atomic_load(&frames), LEN + 1);
    lobby_close(&lobby);
}

static void what_waits_for_a_client_leaves_while_new_ones_are_refused(void)
{
    drain_t drain;
    begin();
    troupe_listener_info_t info = lobby_info(&lobby);
    int client = enter();
    CHECK_TRUE(client_send(client, "f", 1));
    CHECK_EVENTUALLY(atomic_load(&frames) == 1, STAGE_PATIENCE_MS);
    drain_begin(&drain, 60000);
    CHECK_EVENTUALLY(atomic_load(&book.closed) == 1, STAGE_PATIENCE_MS);
    /* Each dispatcher closes its own socket. */
    CHECK_EVENTUALLY(is_refused(info.address), STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 1, STAGE_PATIENCE_MS);
    check_flood(client);
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    drain_end(&drain, TROUPE_OK);
    CHECK_EQ_U64(drain.info.cut, 0);
    lobby_close(&lobby);
}

static void an_answer_from_another_actor_is_waited_for(void)
{
    char body[8];
    drain_t drain;
    begin();
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &clerk_behavior, &options, &clerk));
    int client = enter();
    int other = enter();
    CHECK_TRUE(client_send(client, "a", 1));
    CHECK_EVENTUALLY(atomic_load(&frames) == 1, STAGE_PATIENCE_MS);
    drain_begin(&drain, 60000);
    CHECK_TRUE(client_is_closed(other));
    CHECK_EQ_U64(atomic_load(&book.closed), 1);
    REQUIRE_OK(
        troupe_port_tell(lobby.stage.port, clerk, troupe_ref_none(), TROUPE_TYPE_TEXT, "!", 1, 0));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 6);
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    (void)close(other);
    drain_end(&drain, TROUPE_OK);
    lobby_close(&lobby);
}

/* Behind all frames that had come, and before its end. */
static void a_session_is_told_that_it_is_drained(void)
{
    char body[8];
    drain_t drain;
    begin();
    atomic_store(&warns, true);
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &clerk_behavior, &options, &clerk));
    int client = enter();
    CHECK_TRUE(client_send(client, "x", 1));
    CHECK_TRUE(client_send(client, "a", 1));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 1);
    CHECK_EVENTUALLY(atomic_load(&frames) == 2, STAGE_PATIENCE_MS);
    drain_begin(&drain, 60000);
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4);
    REQUIRE_OK(
        troupe_port_tell(lobby.stage.port, clerk, troupe_ref_none(), TROUPE_TYPE_TEXT, "!", 1, 0));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 6);
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    drain_end(&drain, TROUPE_OK);
    lobby_close(&lobby);
}

static void who_does_not_read_is_cut_off_at_the_deadline(void)
{
    drain_t drain;
    begin();
    int deaf = enter();
    int good = enter();
    CHECK_TRUE(client_send(deaf, "f", 1));
    CHECK_EVENTUALLY(atomic_load(&frames) == 1, STAGE_PATIENCE_MS);
    /* The deadline is for the client, not for the handler that is still writing to it. */
    CHECK_EVENTUALLY(has_output(deaf), STAGE_PATIENCE_MS);
    drain_begin(&drain, 1000);
    CHECK_TRUE(client_is_closed(good));
    (void)close(good);
    drain_end(&drain, TROUPE_ETIMEOUT);
    CHECK_EQ_U64(drain.info.cut, 1);
    CHECK_EQ_U64(drain.info.connections, 0);
    (void)close(deaf);
    lobby_close(&lobby);
}

static void an_actor_that_never_ends_its_work_is_cut_off(void)
{
    drain_t drain;
    begin();
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &clerk_behavior, &options, &clerk));
    int client = enter();
    CHECK_TRUE(client_send(client, "a", 1));
    CHECK_EVENTUALLY(atomic_load(&frames) == 1, STAGE_PATIENCE_MS);
    drain_begin(&drain, 200);
    drain_end(&drain, TROUPE_ETIMEOUT);
    CHECK_EQ_U64(drain.info.cut, 1);
    CHECK_EQ_U64(atomic_load(&book.closed), 1);
    CHECK_EQ_I64(atomic_load(&book.last_end), TROUPE_SESSION_DRAINED);
    CHECK_EQ_U64(drain.info.ended[TROUPE_SESSION_DRAINED], 1);
    (void)close(client);
    lobby_close(&lobby);
}

static void check_taken_over(const char *wish)
{
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    char body[8];
    drain_t drain;
    troupe_ref_t next;
    troupe_listener_info_t info = {.size = sizeof(info)};
    prepare();
    lobby.options.address = wish;
    lobby_start(&lobby);
    (void)snprintf(address, sizeof(address), "%s", lobby_info(&lobby).address);
    lobby.options.address = address;
    int client = enter();
    CHECK_TRUE(client_send(client, "f", 1));
    CHECK_EVENTUALLY(atomic_load(&frames) == 1, STAGE_PATIENCE_MS);
    drain_begin(&drain, 60000);
    CHECK_EVENTUALLY(atomic_load(&book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(troupe_node_listen(&lobby.stage.node, &lobby.options, &next) == TROUPE_OK,
                     STAGE_PATIENCE_MS);
    check_flood(client);
    (void)close(client);
    drain_end(&drain, TROUPE_OK);
    client = client_connect_to(address);
    CHECK_TRUE(client_send(client, "echo", 4));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4);
    (void)close(client);
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, next, 60000, &info));
    CHECK_TRUE(is_refused(address));
    lobby_close(&lobby);
}

static void another_listener_can_take_over_meanwhile(void)
{
    char address[64];
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-drain-%d.sock", (int)getpid());
    check_taken_over(address);
    check_taken_over("127.0.0.1:0");
}

/* ---- datagrams ------------------------------------------------------------------------------- */

static void datagrams_that_had_come_are_answered(void)
{
    enum { LEN = 100 };
    char body[8];
    drain_t drain;
    struct timeval patience = {LOBBY_PATIENCE_S, 0};
    trp_sockaddr_t place;
    prepare();
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing.kind = TROUPE_FRAMING_NONE;
    lobby_start(&lobby);
    REQUIRE_OK(trp_sockaddr_parse(lobby_info(&lobby).address, &place));
    int client = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    (void)setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    REQUIRE(connect(client, (const struct sockaddr *)&place.address, place.size) == 0);
    CHECK_EQ_I64(send(client, "h", 1, 0), 1);
    CHECK_EVENTUALLY(atomic_load(&frames) == 1, STAGE_PATIENCE_MS);
    for (uint32_t i = 0; i < LEN; i++) {
        CHECK_EQ_I64(send(client, "echo", 4, 0), 4);
    }
    drain_begin(&drain, 60000);
    for (uint32_t i = 0; i < LEN; i++) {
        if (!CHECK_EQ_I64(recv(client, body, sizeof(body), 0), 4)) {
            break;
        }
    }
    drain_end(&drain, TROUPE_OK);
    CHECK_EQ_I64(atomic_load(&book.last_end), TROUPE_SESSION_DRAINED);
    CHECK_EQ_U64(drain.info.cut, 0);
    (void)close(client);
    lobby_close(&lobby);
}

/* ---- all of a node --------------------------------------------------------------------------- */

static troupe_ref_t dial(const char *address)
{
    troupe_ref_t connector;
    troupe_connect_options_t options = TROUPE_CONNECT_OPTIONS_INIT;
    options.address = address;
    options.session.behavior = &guest_behavior;
    options.session.framing = lobby.options.session.framing;
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
    return connector;
}

static bool is_connected(troupe_ref_t connector)
{
    troupe_connector_info_t info = {.size = sizeof(info)};
    return troupe_connector_get(&lobby.stage.node, connector, &info) == TROUPE_OK &&
           info.state == TROUPE_CONNECTOR_CONNECTED;
}

static void a_connector_ends_after_its_session_and_without_one_at_once(void)
{
    troupe_connector_info_t info = {.size = sizeof(info)};
    begin();
    troupe_ref_t connected = dial(lobby_info(&lobby).address);
    troupe_ref_t waiting = dial("127.0.0.1:1");
    CHECK_EVENTUALLY(is_connected(connected), STAGE_PATIENCE_MS);
    CHECK_OK(troupe_connector_drain(&lobby.stage.node, connected, 60000));
    CHECK_OK(troupe_connector_drain(&lobby.stage.node, waiting, 60000));
    CHECK_ERR(troupe_connector_get(&lobby.stage.node, connected, &info), TROUPE_ENOENT);
    CHECK_ERR(troupe_connector_get(&lobby.stage.node, waiting, &info), TROUPE_ENOENT);
    CHECK_ERR(troupe_connector_drain(&lobby.stage.node, waiting, 1), TROUPE_ENOENT);
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, lobby.listener, 60000, NULL));
    lobby_close(&lobby);
}

static void a_gateway_that_drains_lets_nobody_begin(void)
{
    troupe_ref_t who;
    begin();
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    (void)snprintf(address, sizeof(address), "%s", lobby_info(&lobby).address);
    troupe_ref_t connector = dial(address);
    CHECK_EVENTUALLY(is_connected(connector), STAGE_PATIENCE_MS);
    CHECK_OK(trp_gateway_drain(lobby.gateway, trp_clock_now() + trp_clock_from_ms(60000)));
    CHECK_EQ_U64(atomic_load(&book.closed), 2);
    CHECK_TRUE(is_refused(address));
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_ESTOPPED);
    lobby_close(&lobby);
}

static troupe_err_t act_drain(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    return troupe_listener_drain(troupe_actor_node(self), lobby.listener, 1, NULL);
}

static void misuse_is_refused(void)
{
    static probe_t probe;
    begin();
    troupe_ref_t puppet = stage_puppet(&lobby.stage, &probe, NULL);
    CHECK_ERR(stage_do(&lobby.stage, puppet, act_drain, NULL), TROUPE_ETHREAD);
    CHECK_ERR(troupe_listener_drain(NULL, lobby.listener, 1, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_listener_drain(&lobby.stage.node, puppet, 1, NULL), TROUPE_ENOENT);
    CHECK_ERR(troupe_connector_drain(NULL, puppet, 1), TROUPE_EINVAL);
    CHECK_FALSE(lobby_info(&lobby).is_draining);
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, lobby.listener, 60000, NULL));
    CHECK_ERR(troupe_listener_drain(&lobby.stage.node, lobby.listener, 1, NULL), TROUPE_ENOENT);
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(quiet_sessions_end_at_once_and_can_say_good_bye),
    CHECK_CASE(all_who_had_connected_are_let_in),
    CHECK_CASE(what_clients_had_sent_is_handled),
    CHECK_CASE(what_waits_for_a_client_leaves_while_new_ones_are_refused),
    CHECK_CASE(an_answer_from_another_actor_is_waited_for),
    CHECK_CASE(a_session_is_told_that_it_is_drained),
    CHECK_CASE(who_does_not_read_is_cut_off_at_the_deadline),
    CHECK_CASE(an_actor_that_never_ends_its_work_is_cut_off),
    CHECK_CASE(another_listener_can_take_over_meanwhile),
    CHECK_CASE(datagrams_that_had_come_are_answered),
    CHECK_CASE(a_connector_ends_after_its_session_and_without_one_at_once),
    CHECK_CASE(a_gateway_that_drains_lets_nobody_begin),
    CHECK_CASE(misuse_is_refused),
};

CHECK_MAIN("gateway.drain", cases)
