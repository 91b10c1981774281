/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who may come in by datagrams, who stays, and how both sides know that the other is there. */

#include <troupe/gateway.h>

#include "udp.h"

typedef struct record {
    _Atomic uint64_t opened;
    _Atomic uint64_t closed;
    _Atomic uint64_t beats; /* Heartbeats that came. */
    _Atomic uint64_t ended[TROUPE_SESSION_ENDS];
} record_t;

static record_t record;
static lobby_t lobby;

/* ---- a session that counts what its client has said -------------------------------------------- */

static troupe_err_t guest_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    atomic_fetch_add(&record.opened, 1);
    return TROUPE_OK;
}

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    uint32_t *count = state;
    const char *body = message->body;
    (*count)++;
    if (message->size == 0) {
        atomic_fetch_add(&record.beats, 1);
        return TROUPE_OK;
    }
    return body[0] == 'q' ? troupe_session_close(self)
                          : troupe_session_send(self, count, sizeof(*count));
}

static void guest_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)state;
    (void)reason;
    CHECK_OK(troupe_session_get(self, &info));
    atomic_fetch_add(&record.ended[info.end], 1);
    atomic_fetch_add(&record.closed, 1);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .state_size = sizeof(uint32_t),
    .init = guest_init,
    .receive = guest_receive,
    .stop = guest_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    kernel_reset();
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
}

/* A client at 127.0.0.0 + `host`. */
static int client_at(uint32_t host)
{
    trp_sockaddr_t place;
    struct sockaddr_in from = {.sin_family = AF_INET};
    struct timeval patience = {LOBBY_PATIENCE_S, 0};
    from.sin_addr.s_addr = htonl((127u << 24) + host);
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    REQUIRE_OK(trp_sockaddr_parse(lobby_info(&lobby).address, &place));
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    REQUIRE(bind(fd, (const struct sockaddr *)&from, sizeof(from)) == 0);
    REQUIRE(connect(fd, (const struct sockaddr *)&place.address, place.size) == 0);
    return fd;
}

/* Its session knows all that it has said. */
static void check_count_of(int client, uint32_t count)
{
    CHECK_TRUE(udp_send(client, "c", 1));
    check_answer(client, &count, sizeof(count));
}

/* ---- who comes in ---------------------------------------------------------------------------- */

static void the_sessions_of_an_address_are_bounded(void)
{
    prepare();
    lobby.options.connections_per_address_max = 2;
    lobby_start(&lobby);
    int own[3] = {client_at(1), client_at(1), client_at(1)};
    int other = client_at(2);
    check_count_of(own[0], 1);
    check_count_of(own[1], 1);
    CHECK_TRUE(udp_send(own[2], "c", 1));
    CHECK_EVENTUALLY(lobby_info(&lobby).refused_address == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(lobby_info(&lobby).refused, 1);
    check_count_of(other, 1);
    check_count_of(own[0], 2);
    CHECK_TRUE(udp_send(own[0], "q", 1));
    /* The listener frees the address's slot only after the session's actor has stopped. */
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 2, STAGE_PATIENCE_MS);
    check_count_of(own[2], 1);
    for (size_t i = 0; i < 3; i++) {
        (void)close(own[i]);
    }
    (void)close(other);
    lobby_close(&lobby);
}

static void sessions_begin_no_faster_than_they_may(void)
{
    int clients
        [500]; /* Open until the end: a port that is used again is a session's that is there. */
    prepare();
    lobby.options.accepts_per_second_max = 10;
    lobby_start(&lobby);
    for (uint64_t i = 0; i < 500; i++) {
        clients[i] = client_at(1);
        CHECK_TRUE(udp_send(clients[i], "c", 1));
        CHECK_EVENTUALLY(lobby_info(&lobby).accepted + lobby_info(&lobby).refused_rate == i + 1,
                         STAGE_PATIENCE_MS);
    }
    CHECK_GE_U64(lobby_info(&lobby).accepted, 5);
    CHECK_GT_U64(lobby_info(&lobby).refused_rate, 0);
    CHECK_EQ_U64(lobby_info(&lobby).refused, lobby_info(&lobby).refused_rate);
    for (size_t i = 0; i < 500; i++) {
        (void)close(clients[i]);
    }
    lobby_close(&lobby);
}

static uint32_t usher(const struct sockaddr *client, size_t size, void *context)
{
    const struct sockaddr_in *in = (const void *)client;
    (void)context;
    CHECK_EQ_U64(size, sizeof(*in));
    return (ntohl(in->sin_addr.s_addr) & 0xff) == 66 ? TROUPE_PLACE_NOWHERE : TROUPE_PLACE(0);
}

static void an_usher_keeps_clients_out(void)
{
    prepare();
    lobby.options.usher = usher;
    lobby_start(&lobby);
    int good = client_at(1);
    int bad = client_at(66);
    CHECK_TRUE(udp_send(bad, "c", 1));
    CHECK_EVENTUALLY(lobby_info(&lobby).refused == 1, STAGE_PATIENCE_MS);
    check_count_of(good, 1);
    CHECK_EQ_U64(atomic_load(&record.opened), 1);
    (void)close(good);
    (void)close(bad);
    lobby_close(&lobby);
}

/* ---- who stays ------------------------------------------------------------------------------- */

/* Each address speaks once, as forged ones do. */
static void a_flood_takes_no_place_of_who_goes_on_talking(void)
{
    const uint32_t len = (uint32_t)check_count(5000, 50000);
    uint32_t said = 0;
    prepare();
    lobby.options.connections_max = 200;
    lobby.options.replaces_silent = true;
    lobby_start(&lobby);
    int client = client_at(1);
    check_count_of(client, ++said);
    for (uint32_t i = 1; i <= len; i++) {
        int forged = client_at(1 + i);
        CHECK_TRUE(udp_send(forged, "c", 1));
        (void)close(forged);
        if (i % 20 == 0) {
            REQUIRE(CHECK_EVENTUALLY(lobby_info(&lobby).accepted + lobby_info(&lobby).refused > i,
                                     STAGE_PATIENCE_MS));
            check_count_of(client, ++said);
        }
    }
    troupe_listener_info_t info = lobby_info(&lobby);
    CHECK_LT_U64(info.connections, 200 + 200 / 8 + 17);
    CHECK_GT_U64(info.ended[TROUPE_SESSION_REPLACED], len / 2);
    CHECK_EQ_U64(info.accepted + info.refused, len + 1);
    (void)close(client);
    lobby_close(&lobby);
}

/* ---- heartbeats ------------------------------------------------------------------------------ */

static troupe_err_t mute_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

/* The client has nothing to say for longer than the server bears. */
static void a_heartbeat_keeps_a_silent_session(void)
{
    static const troupe_behavior_t mute = {
        .size = sizeof(troupe_behavior_t),
        .name = "mute",
        .receive = mute_receive,
    };
    troupe_connect_options_t options = TROUPE_CONNECT_OPTIONS_INIT;
    troupe_ref_t connector;
    prepare();
    lobby.options.session.idle_ms = 3000;
    lobby_start(&lobby);
    const troupe_listener_info_t info = lobby_info(&lobby);
    options.address = info.address;
    options.session.behavior = &mute;
    options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    options.session.heartbeat = (troupe_heartbeat_t){.after_ms = 100};
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
    CHECK_EVENTUALLY(atomic_load(&record.beats) >= 40, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.opened), 1);
    CHECK_EQ_U64(atomic_load(&record.closed), 0);
    lobby_close(&lobby);
}

static void a_client_that_does_not_answer_is_asked_again_and_has_gone(void)
{
    prepare();
    lobby.options.session.heartbeat = (troupe_heartbeat_t){30, 2000, "there?", 6};
    lobby.options.amplification_max = TROUPE_AMPLIFICATION_ANY;
    lobby_start(&lobby);
    int client = client_at(1);
    check_count_of(client, 1);
    for (int i = 0; i < 5; i++) {
        check_answer(client, "there?", 6);
    }
    CHECK_EVENTUALLY(atomic_load(&record.ended[TROUPE_SESSION_UNANSWERED]) == 1, STAGE_PATIENCE_MS);
    (void)close(client);
    lobby_close(&lobby);
}

/* ---- options --------------------------------------------------------------------------------- */

static void check_listen(const troupe_listener_options_t *options, troupe_err_t expected)
{
    troupe_ref_t who;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, options, &who), expected);
}

static void check_session(const troupe_session_options_t *session, troupe_err_t expected)
{
    troupe_listener_options_t options = lobby.options;
    troupe_connect_options_t other = TROUPE_CONNECT_OPTIONS_INIT;
    troupe_ref_t who;
    options.session = *session;
    check_listen(&options, expected);
    other.address = "127.0.0.1:9";
    other.session = *session;
    CHECK_ERR(troupe_node_connect(&lobby.stage.node, &other, &who), expected);
}

/* Nothing that is asked for is left out silently. */
static void what_means_nothing_for_datagrams_is_refused(void)
{
    const troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    prepare();
    lobby_start(&lobby);
    const troupe_session_options_t good = lobby.options.session;
    troupe_session_options_t bad[6] = {good, good, good, good, good, good};
    bad[0].slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    bad[1].frame_ms = 1;
    bad[2].stall_ms = 60000;
    bad[3].keepalive_ms = 1000;
    bad[4].handshake_ms = 1;
    bad[5].half_closed_ms = 1;
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        check_session(&bad[i], TROUPE_EINVAL);
    }
    check_session(&good, TROUPE_OK);
    troupe_listener_options_t options[4] = {lobby.options, lobby.options, lobby.options,
                                            lobby.options};
    options[0].tls = &tls;
    options[1].backlog = 100;
    options[2].spread = TROUPE_SPREAD_IN_TURN;
    options[3].session.transport = TROUPE_TRANSPORT_STREAM;
    options[3].replaces_silent = true;
    for (size_t i = 0; i < TRP_ARRAY_LEN(options); i++) {
        check_listen(&options[i], TROUPE_EINVAL);
    }
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_sessions_of_an_address_are_bounded),
    CHECK_CASE(sessions_begin_no_faster_than_they_may),
    CHECK_CASE(an_usher_keeps_clients_out),
    CHECK_CASE(a_flood_takes_no_place_of_who_goes_on_talking),
    CHECK_CASE(a_heartbeat_keeps_a_silent_session),
    CHECK_CASE(a_client_that_does_not_answer_is_asked_again_and_has_gone),
    CHECK_CASE(what_means_nothing_for_datagrams_is_refused),
};

CHECK_MAIN("gateway.datagram_guests", cases)
