/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connectors that talk UDP: both ends are sessions, servers come and go. */

#include <stdio.h>

#include <troupe/gateway.h>

#include "gateway/udp/udp.h"
#include "lobby.h"

static lobby_t lobby; /* The server's side. */
static troupe_connect_options_t options;
static troupe_ref_t connector;
static lobby_book_t made;
static _Atomic uint64_t rounds_max;
static _Atomic uint64_t rounds;
static _Atomic uint64_t unordered;
static _Atomic bool is_timed;

/* ---- both ends ------------------------------------------------------------------------------- */

static troupe_err_t server_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)state;
    return troupe_session_send(self, message->body, message->size);
}

static const troupe_behavior_t server_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "server",
    .receive = server_receive,
};

#define FLIGHT 32u /* Datagrams under way: so many always find room. */

typedef struct asker {
    uint64_t next; /* Number expected of the server. */
    uint64_t sent;
} asker_t;

static troupe_err_t asker_ask(troupe_actor_t *self, asker_t *client)
{
    uint64_t number = client->sent++;
    return troupe_session_send(self, &number, sizeof(number));
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state, const void *args)
{
    asker_t *client = state;
    troupe_err_t err = TROUPE_OK;
    (void)args;
    atomic_fetch_add(&made.opened, 1);
    for (uint32_t i = 0; i < FLIGHT && err == TROUPE_OK; i++) {
        err = asker_ask(self, client);
    }
    return err;
}

/* Whether somebody waits for the server's silence to end the session. */
static bool asker_is_timed(const troupe_actor_t *self)
{
    const trp_datagram_peer_t *peer = trp_datagram_peer_of(trp_gateway_session_of(self));
    return trp_wheel_is_armed(&peer->udp_socket->idle.timer);
}

static troupe_err_t asker_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    asker_t *client = state;
    uint64_t number = 0;
    REQUIRE_EQ_U64(message->size, sizeof(number));
    memcpy(&number, message->body, sizeof(number));
    atomic_fetch_add(&unordered, number != client->next ? 1 : 0);
    client->next = number + 1;
    atomic_store(&is_timed, asker_is_timed(self));
    atomic_fetch_add(&rounds, 1);
    return client->sent < atomic_load(&rounds_max) ? asker_ask(self, client) : TROUPE_OK;
}

static void asker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&made, self);
}

static const troupe_behavior_t asker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "asker",
    .state_size = sizeof(asker_t),
    .init = asker_init,
    .receive = asker_receive,
    .stop = asker_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static void prepare(uint64_t rounds_wanted)
{
    memset(&made, 0, sizeof(made));
    atomic_store(&rounds, 0);
    atomic_store(&unordered, 0);
    atomic_store(&rounds_max, rounds_wanted);
    lobby_prepare(&lobby, &server_behavior);
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    options = (troupe_connect_options_t)TROUPE_CONNECT_OPTIONS_INIT;
    options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    options.session.behavior = &asker_behavior;
    options.backoff_min_ms = 1;
    options.backoff_max_ms = 20;
}

static void connect_to(const char *address)
{
    options.address = address;
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
}

static troupe_connector_info_t info_now(void)
{
    troupe_connector_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_connector_get(&lobby.stage.node, connector, &info));
    return info;
}

static void finish(void)
{
    lobby_close(&lobby);
    CHECK_EQ_U64(atomic_load(&made.closed), atomic_load(&made.opened));
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void what_is_sent_comes_back_in_order(void)
{
    uint64_t len = check_count(20000, 1000000);
    prepare(len);
    lobby_start(&lobby);
    connect_to(lobby_info(&lobby).address);
    CHECK_EVENTUALLY(atomic_load(&rounds) == len, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&unordered), 0);
    troupe_connector_info_t info = info_now();
    CHECK_EQ_U64(info.state, TROUPE_CONNECTOR_CONNECTED);
    CHECK_EQ_U64(info.connections, 1);
    CHECK_EQ_U64(info.dropped.unsent, 0);
    CHECK_FALSE(troupe_ref_is_none(info.session));
    CHECK_EQ_U64(lobby_info(&lobby).accepted, 1);
    finish();
}

static void names_are_looked_up_and_frames_cut(void)
{
    char address[64];
    prepare(100);
    lobby.options.session.framing.kind = TROUPE_FRAMING_LENGTH;
    lobby.options.session.framing.length_size = 2;
    options.session.framing = lobby.options.session.framing;
    lobby_start(&lobby);
    (void)snprintf(address, sizeof(address), "localhost%s",
                   strrchr(lobby_info(&lobby).address, ':'));
    connect_to(address);
    CHECK_EVENTUALLY(atomic_load(&rounds) >= 100, STAGE_PATIENCE_MS);
    finish();
}

/* Its machine says that nobody is there; then somebody is. */
static void a_server_that_is_not_there_is_tried_again(void)
{
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    prepare(100);
    lobby_start(&lobby);
    (void)snprintf(address, sizeof(address), "%s", lobby_info(&lobby).address);
    troupe_port_poison(lobby.stage.port, lobby.listener);
    CHECK_TRUE(stage_is_gone(&lobby.stage, lobby.listener));
    connect_to(address);
    CHECK_EVENTUALLY(info_now().refused >= 3, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&made.closed) >= 3, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&made.last_end), TROUPE_SESSION_LOST);
    CHECK_EQ_U64(atomic_load(&rounds), 0);
    lobby.options.address = address;
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    CHECK_EVENTUALLY(atomic_load(&rounds) >= 100, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(info_now().state, TROUPE_CONNECTOR_CONNECTED);
    finish();
}

static void who_is_never_there_is_given_up(void)
{
    prepare(100);
    lobby_start(&lobby);
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    (void)snprintf(address, sizeof(address), "%s", lobby_info(&lobby).address);
    troupe_port_poison(lobby.stage.port, lobby.listener);
    CHECK_TRUE(stage_is_gone(&lobby.stage, lobby.listener));
    options.attempts_max = 3;
    options.backoff_max_ms = 10000; /* No session stands for so long. */
    connect_to(address);
    CHECK_TRUE(stage_is_gone(&lobby.stage, connector));
    CHECK_EQ_U64(atomic_load(&made.opened), 3);
    finish();
}

static void a_server_that_is_silent_for_too_long_has_gone(void)
{
    prepare(0);
    options.session.idle_ms = 20;
    options.is_once = true;
    lobby_start(&lobby);
    connect_to(lobby_info(&lobby).address);
    CHECK_TRUE(stage_is_gone(&lobby.stage, connector));
    CHECK_EQ_I64(atomic_load(&made.last_end), TROUPE_SESSION_IDLE);
    CHECK_EQ_U64(atomic_load(&made.opened), 1);
    finish();
}

static void a_server_may_be_silent_for_ever_unless_it_was_given_a_time(void)
{
    for (uint32_t idle_ms = 0; idle_ms <= 600000; idle_ms += 600000) {
        prepare(1);
        options.session.idle_ms = idle_ms;
        lobby_start(&lobby);
        connect_to(lobby_info(&lobby).address);
        CHECK_EVENTUALLY(atomic_load(&rounds) >= 1, STAGE_PATIENCE_MS);
        CHECK_EQ_I64(atomic_load(&is_timed), idle_ms != 0);
        finish();
    }
}

static void a_connector_that_is_drained_ends_its_session(void)
{
    prepare(100);
    lobby_start(&lobby);
    connect_to(lobby_info(&lobby).address);
    CHECK_EVENTUALLY(atomic_load(&rounds) >= 100, STAGE_PATIENCE_MS);
    CHECK_OK(troupe_connector_drain(&lobby.stage.node, connector, STAGE_PATIENCE_MS));
    CHECK_EQ_U64(atomic_load(&made.closed), 1);
    CHECK_EQ_I64(atomic_load(&made.last_end), TROUPE_SESSION_DRAINED);
    finish();
}

static void check_refused(void)
{
    CHECK_ERR(troupe_node_connect(&lobby.stage.node, &options, &connector), TROUPE_EINVAL);
}

static void what_is_of_streams_alone_is_refused(void)
{
    troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    prepare(0);
    lobby_start(&lobby);
    options.address = "unix:/tmp/troupe-none.sock";
    check_refused();
    options.address = "127.0.0.1:9";
    options.tls = &tls;
    check_refused();
    options.tls = NULL;
    options.connect_ms = 1;
    check_refused();
    options.connect_ms = 0;
    options.session.transport = (troupe_transport_t)7;
    check_refused();
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(what_is_sent_comes_back_in_order),
    CHECK_CASE(names_are_looked_up_and_frames_cut),
    CHECK_CASE(a_server_that_is_not_there_is_tried_again),
    CHECK_CASE(who_is_never_there_is_given_up),
    CHECK_CASE(a_server_that_is_silent_for_too_long_has_gone),
    CHECK_CASE(a_server_may_be_silent_for_ever_unless_it_was_given_a_time),
    CHECK_CASE(a_connector_that_is_drained_ends_its_session),
    CHECK_CASE(what_is_of_streams_alone_is_refused),
};

CHECK_MAIN("gateway.line", cases)
