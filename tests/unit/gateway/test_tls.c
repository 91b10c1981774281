/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Encrypted sessions, with clients that are OpenSSL's own. */

#include <fcntl.h>

#include "gateway/listener/listener.h"
#include "gateway/shard.h"
#include "tls_client.h"

/* ---- a session that does what the first letter of a frame says ------------------------------- */

typedef struct record {
    lobby_book_t book;
    _Atomic uint64_t numbers;
    _Atomic uint64_t unordered;
    _Atomic uint64_t looks;
    _Atomic bool is_warm;
    _Atomic bool may_shut;
    troupe_tls_info_t info; /* Of the last that was asked 'i'; read after the answer. */
    latest_t who;           /* Session that opened. */
    char principal[TROUPE_TLS_SUBJECT_SIZE];
} record_t;

static record_t record;

typedef struct speaker {
    uint32_t next; /* Number expected of the client. */
} speaker_t;

static troupe_err_t speaker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    latest_set(&record.who, troupe_self(self));
    atomic_fetch_add(&record.book.opened, 1);
    return TROUPE_OK;
}

static troupe_err_t speaker_flood(troupe_actor_t *self, const uint8_t *body)
{
    static uint8_t block[1000];
    uint32_t len = 0;
    memcpy(&len, body + 1, sizeof(len));
    for (uint32_t i = 0; i < len; i++) {
        memcpy(block, &i, sizeof(i));
        CHECK_OK(troupe_session_send(self, block, sizeof(block)));
    }
    return TROUPE_OK;
}

static troupe_err_t speaker_number(speaker_t *speaker, const uint8_t *body)
{
    uint32_t number = 0;
    memcpy(&number, body + 1, sizeof(number));
    atomic_fetch_add(&record.unordered, number != speaker->next ? 1 : 0);
    speaker->next = number + 1;
    atomic_fetch_add(&record.numbers, 1);
    return TROUPE_OK;
}

/* Once it may; as if the socket had just refused something, and then taken it without a word from epoll. */
static troupe_err_t speaker_shut_late(troupe_actor_t *self)
{
    CHECK_EVENTUALLY(atomic_load(&record.may_shut), STAGE_PATIENCE_MS);
    trp_gateway_session_of(self)->wants_out = true;
    return troupe_session_shut(self);
}

static troupe_err_t speaker_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    const uint8_t *body = message->body;
    if (message->type.id == TROUPE_TYPE_TEXT.id && body[0] == 's') {
        return speaker_shut_late(self);
    }
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        atomic_store(
            &record.is_warm,
            !trp_list_is_empty(&trp_gateway_shard_of(self->dispatcher)->idle_buffers.entries));
        atomic_fetch_add(&record.looks, 1);
        return TROUPE_OK;
    }
    switch (message->size == 0 ? 'e' : body[0]) {
    case 'f':
        return speaker_flood(self, body);
    case 'n':
        return speaker_number(state, body);
    case 'l':
        atomic_fetch_add(&record.looks, 1);
        return lobby_answer_too_late(self);
    case 'i':
        record.info.size = sizeof(record.info);
        CHECK_OK(troupe_session_get_tls(self, &record.info));
        CHECK_ERR(troupe_session_get_principal(self, NULL), TROUPE_EINVAL);
        CHECK_ERR(troupe_session_get_principal(self, record.principal),
                  record.info.fingerprint[0] != '\0' ? TROUPE_OK : TROUPE_ENOENT);
        break;
    case 'x':
        CHECK_OK(troupe_session_send(self, "so", 2));
        return troupe_session_shut(self);
    case 'q':
        CHECK_OK(troupe_session_send(self, "bye", 3));
        return troupe_session_close(self);
    default:
        break;
    }
    return troupe_session_send(self, message->body, message->size);
}

static void speaker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&record.book, self);
}

static const troupe_behavior_t speaker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "speaker",
    .state_size = sizeof(speaker_t),
    .init = speaker_init,
    .receive = speaker_receive,
    .stop = speaker_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static lobby_t lobby;
static paper_t authority;
static paper_t server;
static troupe_tls_identity_t identities[3];
static troupe_tls_options_t tls;
static const tls_wish_t plain_wish;

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    papers_open();
    paper_make(&authority, "authority", "Test Authority", NULL);
    paper_make(&server, "server", "chat.test", &authority);
    memset(identities, 0, sizeof(identities));
    identities[0].certificate_file = server.certificate_file;
    identities[0].key_file = server.key_file;
    tls = (troupe_tls_options_t)TROUPE_TLS_OPTIONS_INIT;
    tls.identities = identities;
    tls.identities_len = 1;
    lobby_prepare(&lobby, &speaker_behavior);
    lobby.options.tls = &tls;
}

static void begin(void)
{
    prepare();
    lobby_start(&lobby);
}

static void finish(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), atomic_load(&record.book.opened));
    lobby_close(&lobby);
    paper_free(&authority);
    paper_free(&server);
    papers_close();
}

static bool enter(tls_client_t *client, const tls_wish_t *wish)
{
    return tls_client_enter(client, lobby_info(&lobby).address, wish);
}

static void check_echo(tls_client_t *client, const char *text)
{
    char body[64];
    CHECK_TRUE(tls_client_send(client, text, strlen(text)));
    ssize_t size = tls_client_receive(client, body, sizeof(body));
    CHECK_EQ_BYTES(body, size < 0 ? 0 : (size_t)size, text, strlen(text));
}

/* Whether somebody with that wish is let in. */
static bool may_enter(const tls_wish_t *wish)
{
    tls_client_t client;
    bool is_in = enter(&client, wish);
    tls_client_leave(&client);
    return is_in;
}

/* ---- places ---------------------------------------------------------------------------------- */

/* The first clients may come before the other dispatcher has its door. */
static void connections_are_spread_in_turn(void)
{
    uint64_t before = 0;
    uint32_t changes = 0;
    prepare();
    lobby.options.spread = TROUPE_SPREAD_IN_TURN;
    lobby_start(&lobby);
    for (uint32_t i = 0; i < 10 || (changes < 8 && i < 100000); i++) {
        tls_client_t client;
        REQUIRE(enter(&client, &plain_wish));
        check_echo(&client, "echo");
        uint64_t place = trp_id_dispatcher(latest_ref(&record.who).id);
        changes = i > 0 && place != before ? changes + 1 : 0; /* In a row. */
        before = place;
        tls_client_leave(&client);
    }
    CHECK_GE_U64(changes, 8);
    finish();
}

/* ---- frames ---------------------------------------------------------------------------------- */

static void frames_come_back_by_each_version(void)
{
    static const int versions[] = {TLS1_2_VERSION, TLS1_3_VERSION};
    static const char *const names[] = {"TLSv1.2", "TLSv1.3"};
    begin();
    for (size_t i = 0; i < TRP_ARRAY_LEN(versions); i++) {
        tls_client_t client;
        const tls_wish_t wish = {.version = versions[i], .authority = &authority};
        REQUIRE(enter(&client, &wish));
        check_echo(&client, "echo");
        check_echo(&client, "");
        check_echo(&client, "info");
        CHECK_STR(record.info.version, names[i]);
        CHECK_TRUE(record.info.cipher[0] != '\0');
        CHECK_STR(record.info.server_name, "");
        CHECK_STR(record.info.protocol, "");
        CHECK_STR(record.info.subject, "");
        CHECK_FALSE(record.info.is_resumed);
        tls_client_leave(&client);
    }
    finish();
}

static void frames_may_come_a_byte_a_record(void)
{
    static const uint8_t stream[] = {3, 0, 0, 0, 'e', '1', '2', 0, 0, 0, 0, 1, 0, 0, 0, 'e'};
    uint8_t body[8];
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    for (uint32_t round = 0; round < 200; round++) {
        for (size_t i = 0; i < sizeof(stream); i++) {
            REQUIRE(SSL_write(client.ssl, stream + i, 1) == 1);
        }
    }
    for (uint32_t round = 0; round < 200; round++) {
        CHECK_EQ_I64(tls_client_receive(&client, body, sizeof(body)), 3);
        CHECK_EQ_I64(tls_client_receive(&client, body, sizeof(body)), 0);
        CHECK_EQ_I64(tls_client_receive(&client, body, sizeof(body)), 1);
    }
    tls_client_leave(&client);
    finish();
}

static void many_frames_keep_their_order(void)
{
    static uint8_t block[9 * 1000];
    uint32_t len = (uint32_t)check_count(200000, 3000000);
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    for (uint32_t i = 0; i < len; i++) {
        uint8_t frame[9] = {5, 0, 0, 0, 'n'};
        memcpy(frame + 5, &i, sizeof(i));
        memcpy(block + (size_t)(i % 1000) * 9, frame, sizeof(frame));
        if (i % 1000 == 999) {
            REQUIRE(SSL_write(client.ssl, block, sizeof(block)) == (int)sizeof(block));
        }
    }
    check_echo(&client, "echo"); /* Behind them all: numbers are not echoed. */
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    tls_client_leave(&client);
    finish();
}

static void large_frames_come_as_a_whole(void)
{
    static uint8_t body[900000];
    static uint8_t back[sizeof(body)];
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    for (size_t i = 0; i < sizeof(body); i++) {
        body[i] = (uint8_t)(i * 7 + (i >> 8));
    }
    body[0] = 'e';
    for (size_t size = 1; size <= sizeof(body); size = size * 3 + 1) {
        REQUIRE(tls_client_send(&client, body, size));
        CHECK_EQ_I64(tls_client_receive(&client, back, sizeof(back)), (ssize_t)size);
        CHECK_EQ_I64(memcmp(body, back, size), 0);
    }
    tls_client_leave(&client);
    finish();
}

static void a_flood_waits_for_a_client_that_reads_late(void)
{
    static uint8_t block[1000];
    uint32_t len = 8000;
    uint8_t order[5] = {'f'};
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    memcpy(order + 1, &len, sizeof(len));
    CHECK_TRUE(tls_client_send(&client, order, sizeof(order)));
    for (uint32_t i = 0; i < len; i++) {
        uint32_t number = 0;
        REQUIRE(tls_client_receive(&client, block, sizeof(block)) == (ssize_t)sizeof(block));
        memcpy(&number, block, sizeof(number));
        REQUIRE(number == i);
        if (i % 1000 == 0) {
            (void)CHECK_WAIT(false, 50);
        }
    }
    tls_client_leave(&client);
    finish();
}

/* ---- ends ------------------------------------------------------------------------------------ */

static void either_side_ends_in_order(void)
{
    char body[8];
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    CHECK_TRUE(tls_client_send(&client, "q", 1));
    CHECK_EQ_I64(tls_client_receive(&client, body, sizeof(body)), 3);
    CHECK_TRUE(tls_client_is_closed(&client));
    tls_client_leave(&client);
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_ACTOR);
    REQUIRE(enter(&client, &plain_wish));
    CHECK_EQ_I64(SSL_shutdown(client.ssl), 0);
    CHECK_TRUE(tls_client_is_closed(&client));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 2, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_CLIENT);
    tls_client_leave(&client);
    finish();
}

static void tell_speaker(const char *text)
{
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, latest_ref(&record.who), troupe_ref_none(),
                                TROUPE_TYPE_TEXT, text, strlen(text), 0));
}

/* Its end came long before there was room for all that it had asked for. */
static void a_client_that_has_ended_its_side_may_read_slowly(void)
{
    static uint8_t block[1000];
    uint32_t len = 8000;
    uint8_t order[5] = {'f'};
    tls_client_t client;
    prepare();
    lobby.options.session.half_closed_ms = 600000;
    lobby_start(&lobby);
    REQUIRE(enter(&client, &plain_wish));
    memcpy(order + 1, &len, sizeof(len));
    CHECK_TRUE(tls_client_send(&client, order, sizeof(order)));
    CHECK_EQ_I64(SSL_shutdown(client.ssl), 0);
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE(tls_client_receive(&client, block, sizeof(block)) == (ssize_t)sizeof(block));
    }
    tell_speaker("look"); /* It may still have something to say. */
    CHECK_EVENTUALLY(atomic_load(&record.looks) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 0);
    troupe_port_kill(lobby.stage.port, latest_ref(&record.who));
    tls_client_leave(&client);
    finish();
}

static void what_a_client_is_sending_comes_after_the_good_bye_to_it(void)
{
    enum { LEN = 40000 };
    static uint8_t block[LEN * 9];
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    for (uint32_t i = 0; i < LEN; i++) {
        const uint8_t head[5] = {5, 0, 0, 0, 'n'};
        memcpy(block + (size_t)i * 9, head, sizeof(head));
        memcpy(block + (size_t)i * 9 + sizeof(head), &i, sizeof(i));
    }
    tell_speaker("shut");
    REQUIRE(SSL_write(client.ssl, block, sizeof(block)) == (int)sizeof(block));
    atomic_store(&record.may_shut, true);
    CHECK_EVENTUALLY(atomic_load(&record.numbers) == LEN, STAGE_PATIENCE_MS);
    CHECK_TRUE(tls_client_is_closed(&client));
    tls_client_leave(&client);
    finish();
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_CLIENT);
}

/* Without a good-bye nobody knows whether that was all: somebody may have cut the stream. */
static void a_stream_that_ends_without_a_good_bye_is_lost(void)
{
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    (void)shutdown(client.fd, SHUT_WR);
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_LOST);
    tls_client_leave(&client);
    REQUIRE(enter(&client, &plain_wish));
    struct linger linger = {1, 0};
    (void)setsockopt(client.fd, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
    (void)close(client.fd);
    client.fd = -1;
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 2, STAGE_PATIENCE_MS);
    SSL_set_quiet_shutdown(client.ssl, 1);
    tls_client_leave(&client);
    finish();
}

static void a_failed_write_discards_no_input(void)
{
    tls_client_t client;
    uint8_t body[5] = {'n'};
    begin();
    REQUIRE(enter(&client, &plain_wish));
    CHECK_TRUE(tls_client_send(&client, "l", 1));
    CHECK_EVENTUALLY(atomic_load(&record.looks) == 1, STAGE_PATIENCE_MS);
    for (uint32_t i = 0; i < 100; i++) {
        memcpy(body + 1, &i, sizeof(i));
        CHECK_TRUE(tls_client_send(&client, body, sizeof(body)));
    }
    CHECK_EVENTUALLY(client_is_received(client.fd), STAGE_PATIENCE_MS);
    client_reset(client.fd);
    client.fd = -1;
    SSL_set_quiet_shutdown(client.ssl, 1);
    tls_client_leave(&client);
    finish();
    CHECK_EQ_U64(atomic_load(&record.numbers), 100);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_LOST);
}

static void bytes_that_are_no_record_end_the_session(void)
{
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    CHECK_TRUE(client_write(client.fd, "this is not encrypted at all", 28));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_LOST);
    tls_client_leave(&client);
    finish();
}

/* ---- who does not get in --------------------------------------------------------------------- */

static void what_is_no_handshake_never_becomes_a_session(void)
{
    static const char *const junk[] = {"GET / HTTP/1.1\r\n\r\n", "\x16\x03\x01\xff\xff\x01",
                                       "\0\0\0\0\0\0"};
    begin();
    tls_client_t other;
    REQUIRE(enter(&other, &plain_wish));
    for (size_t i = 0; i < TRP_ARRAY_LEN(junk); i++) {
        int fd = client_connect(&lobby);
        CHECK_TRUE(client_write(fd, junk[i], 6));
        (void)shutdown(fd, SHUT_WR);
        char byte = 0;
        while (recv(fd, &byte, 1, 0) > 0) {
        } /* The alert. */
        (void)close(fd);
    }
    client_reset(client_connect(&lobby));
    CHECK_EVENTUALLY(lobby_info(&lobby).handshakes_failed == 4, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.opened), 1);
    check_echo(&other, "echo");
    tls_client_leave(&other);
    finish();
}

static void who_is_silent_has_to_go(void)
{
    prepare();
    lobby.options.session.handshake_ms = 2000; /* The other must make it, on a busy machine too. */
    lobby_start(&lobby);
    tls_client_t other;
    REQUIRE(enter(&other, &plain_wish));
    int silent = client_connect(&lobby);
    int slow = client_connect(&lobby);
    CHECK_TRUE(client_write(slow, "\x16\x03", 2));
    CHECK_TRUE(client_is_closed(silent));
    char byte = 0;
    CHECK_TRUE(recv(slow, &byte, 1, 0) <= 0);
    CHECK_EQ_U64(lobby_info(&lobby).handshakes_failed, 2);
    check_echo(&other, "echo");
    (void)close(silent);
    (void)close(slow);
    tls_client_leave(&other);
    finish();
}

static void old_versions_and_weak_ciphers_are_refused(void)
{
    tls_client_t client;
    begin();
    const tls_wish_t old = {.version = TLS1_1_VERSION};
    CHECK_FALSE(may_enter(&old));
    memset(&client, 0, sizeof(client));
    const tls_wish_t middle = {.version = TLS1_2_VERSION};
    tls_client_prepare(&client, lobby_info(&lobby).address, &middle);
    CHECK_EQ_I64(
        SSL_set_cipher_list(client.ssl, "ECDHE-ECDSA-AES128-SHA:ECDHE-ECDSA-AES256-SHA384"), 1);
    CHECK_TRUE(SSL_connect(client.ssl) != 1);
    tls_client_leave(&client);
    CHECK_EVENTUALLY(lobby_info(&lobby).handshakes_failed == 2, STAGE_PATIENCE_MS);
    finish();
}

static void nobody_renegotiates(void)
{
    tls_client_t client;
    const tls_wish_t wish = {.version = TLS1_2_VERSION};
    begin();
    REQUIRE(enter(&client, &wish));
    CHECK_TRUE(SSL_renegotiate(client.ssl) != 1 || SSL_do_handshake(client.ssl) != 1 ||
               !SSL_renegotiate_pending(client.ssl));
    tls_client_leave(&client);
    finish();
}

/* Each costs the server new keys, and an answer, if the client likes. */
static bool update_keys(tls_client_t *client, uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        if (SSL_key_update(client->ssl, SSL_KEY_UPDATE_REQUESTED) != 1 ||
            SSL_do_handshake(client->ssl) != 1) {
            return false;
        }
    }
    return true;
}

static void new_keys_now_and_then_are_fine_and_a_flood_of_them_ends_the_session(void)
{
    tls_client_t client;
    tls_client_t other;
    char body[8];
    begin();
    REQUIRE(enter(&other, &plain_wish));
    REQUIRE(enter(&client, &plain_wish));
    CHECK_TRUE(update_keys(&client, 10));
    check_echo(&client, "echo");
    for (uint32_t i = 0; i < 100 && update_keys(&client, 1000); i++) {
    }
    (void)tls_client_receive(&client, body, sizeof(body));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_LOST);
    check_echo(&other, "echo");
    tls_client_leave(&client);
    tls_client_leave(&other);
    finish();
}

/* Also when its client's bytes are such that OpenSSL has to write in order to read. */
static void an_actor_that_has_ended_its_side_goes_on_reading(void)
{
    tls_client_t client;
    char body[8];
    begin();
    REQUIRE(enter(&client, &plain_wish));
    CHECK_TRUE(tls_client_send(&client, "x", 1));
    CHECK_EQ_I64(tls_client_receive(&client, body, sizeof(body)), 2);
    CHECK_TRUE(tls_client_is_closed(&client));
    CHECK_TRUE(update_keys(&client, 3));
    for (uint32_t i = 0; i < 100; i++) {
        uint8_t frame[5] = {'n'};
        memcpy(frame + 1, &i, sizeof(i));
        CHECK_TRUE(tls_client_send(&client, frame, sizeof(frame)));
    }
    CHECK_EVENTUALLY(atomic_load(&record.numbers) == 100, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 0);
    tls_client_leave(&client);
    finish();
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_CLIENT);
}

static void a_listener_of_1_3_alone_refuses_1_2(void)
{
    const tls_wish_t middle = {.version = TLS1_2_VERSION};
    prepare();
    tls.version_min = TROUPE_TLS_1_3;
    lobby_start(&lobby);
    CHECK_FALSE(may_enter(&middle));
    CHECK_TRUE(may_enter(&plain_wish));
    finish();
}

/* The first bytes of all are there before the first has its turn. */
static void handshakes_that_come_too_fast_wait_and_all_get_in(void)
{
    tls_client_t clients[5];
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    prepare();
    lobby.options.handshakes_per_second_max = 2;
    lobby_start(&lobby);
    (void)snprintf(address, sizeof(address), "%s", lobby_info(&lobby).address);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        memset(&clients[i], 0, sizeof(clients[i]));
        tls_client_prepare(&clients[i], address, &plain_wish);
        (void)fcntl(clients[i].fd, F_SETFL, O_NONBLOCK);
        (void)SSL_connect(clients[i].ssl); /* Its first bytes; the answer may be there at once. */
        (void)fcntl(clients[i].fd, F_SETFL, 0);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        CHECK_EQ_I64(SSL_connect(clients[i].ssl), 1);
        check_echo(&clients[i], "echo");
    }
    CHECK_GT_U64(lobby_info(&lobby).handshakes_delayed, 0);
    CHECK_EQ_U64(lobby_info(&lobby).handshakes_failed, 0);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        tls_client_leave(&clients[i]);
    }
    finish();
}

static void clients_that_gave_up_do_not_use_up_the_rates(void)
{
    for (uint32_t i = 0; i < 2; i++) {
        tls_client_t client;
        prepare();
        lobby.options.spread = TROUPE_SPREAD_IN_TURN;
        lobby.options.handshakes_per_second_max = i == 0 ? 4 : 0;
        lobby.options.accepts_per_second_max = i == 1 ? 4 : 0;
        lobby_start(&lobby);
        for (int gone = 0; gone < 60; gone++) {
            const int fd = client_connect(&lobby);
            CHECK_TRUE(client_write(fd, "\x16", 1));
            (void)close(fd);
        }
        const uint64_t before = check_now_ms();
        CHECK_TRUE(enter(&client, &plain_wish));
        CHECK_LT_U64(check_now_ms() - before, 7000);
        tls_client_leave(&client);
        finish();
    }
}

static void a_listener_that_ends_sends_home_who_still_greets(void)
{
    begin();
    int silent = client_connect(&lobby);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 1, STAGE_PATIENCE_MS);
    troupe_port_kill(lobby.stage.port, lobby.listener);
    char byte = 0;
    CHECK_TRUE(recv(silent, &byte, 1, 0) <= 0);
    (void)close(silent);
    lobby_close(&lobby);
    paper_free(&authority);
    paper_free(&server);
    papers_close();
}

/* ---- clients' certificates ------------------------------------------------------------------- */

static void only_clients_that_an_authority_knows_get_in(void)
{
    paper_t known;
    paper_t stranger;
    paper_t other;
    begin();
    lobby_close(&lobby);
    paper_make(&known, "known", "device-17", &authority);
    paper_make(&other, "other", "Other Authority", NULL);
    paper_make(&stranger, "stranger", "device-17", &other);
    const tls_wish_t with_known = {.paper = &known};
    const tls_wish_t with_stranger = {.paper = &stranger};
    tls.ca_file = authority.certificate_file;
    for (int verify = TROUPE_TLS_VERIFY_OPTIONAL; verify <= (int)TROUPE_TLS_VERIFY_REQUIRED;
         verify++) {
        tls.verify = (troupe_tls_verify_t)verify;
        lobby_prepare(&lobby, &speaker_behavior);
        lobby.options.tls = &tls;
        lobby_start(&lobby);
        CHECK_EQ_I64(may_enter(&plain_wish), verify == TROUPE_TLS_VERIFY_OPTIONAL);
        CHECK_FALSE(may_enter(&with_stranger));
        tls_client_t client;
        REQUIRE(enter(&client, &with_known));
        check_echo(&client, "info");
        CHECK_STR(record.info.subject, "CN=device-17");
        CHECK_STR(record.principal, "CN=device-17");
        CHECK_EQ_U64(strlen(record.info.fingerprint), 64);
        tls_client_leave(&client);
        CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
        if (verify == TROUPE_TLS_VERIFY_OPTIONAL) {
            lobby_close(&lobby);
        }
    }
    paper_free(&known);
    paper_free(&stranger);
    paper_free(&other);
    finish();
}

/* ---- names and protocols --------------------------------------------------------------------- */

/* The common name that the server shows to who asks for `name`. */
static void check_shown(const char *name, const char *expected)
{
    char shown[64] = "";
    tls_client_t client;
    const tls_wish_t wish = {.server_name = name, .authority = &authority};
    REQUIRE(enter(&client, &wish));
    X509 *certificate = SSL_get1_peer_certificate(client.ssl);
    (void)X509_NAME_oneline(X509_get_subject_name(certificate), shown, sizeof(shown));
    X509_free(certificate);
    CHECK_STR(shown + strlen("/CN="), expected);
    check_echo(&client, "info");
    CHECK_STR(record.info.server_name, name != NULL ? name : "");
    tls_client_leave(&client);
}

static void the_name_that_a_client_asks_for_chooses_the_certificate(void)
{
    paper_t one;
    paper_t many;
    prepare();
    paper_make(&one, "one", "one.test", &authority);
    paper_make(&many, "many", "*.many.test", &authority);
    identities[1] = (troupe_tls_identity_t){"one.test", one.certificate_file, one.key_file};
    identities[2] = (troupe_tls_identity_t){"*.many.test", many.certificate_file, many.key_file};
    tls.identities_len = 3;
    lobby_start(&lobby);
    check_shown(NULL, "chat.test");
    check_shown("one.test", "one.test");
    check_shown("ONE.test", "one.test");
    check_shown("a.many.test", "*.many.test");
    check_shown("a.b.many.test", "chat.test");
    check_shown("many.test", "chat.test");
    check_shown("nobody.test", "chat.test");
    identities[1] = identities[2];
    identities[2] = (troupe_tls_identity_t){"a.many.test", one.certificate_file, one.key_file};
    REQUIRE_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    check_shown("a.many.test", "one.test");
    check_shown("b.many.test", "*.many.test");
    paper_free(&one);
    paper_free(&many);
    finish();
}

static void the_best_protocol_that_both_know_is_chosen(void)
{
    static const unsigned char both[] = "\x06"
                                        "chat/1"
                                        "\x06"
                                        "chat/2";
    static const unsigned char none[] = "\x08"
                                        "http/1.1";
    prepare();
    tls.protocols = "chat/2,chat/1";
    lobby_start(&lobby);
    tls_client_t client;
    const tls_wish_t wish = {.protocols = both, .protocols_size = sizeof(both) - 1};
    REQUIRE(enter(&client, &wish));
    check_echo(&client, "info");
    CHECK_STR(record.info.protocol, "chat/2");
    tls_client_leave(&client);
    const tls_wish_t other = {.protocols = none, .protocols_size = sizeof(none) - 1};
    CHECK_FALSE(may_enter(&other));
    CHECK_TRUE(may_enter(&plain_wish));
    finish();
}

/* ---- tickets and renewal --------------------------------------------------------------------- */

/* Enters with the ticket, and takes a new one; says whether the old was good. */
static bool enter_with_ticket(SSL_SESSION **ticket)
{
    tls_client_t client;
    const tls_wish_t wish = {.ticket = *ticket};
    REQUIRE(enter(&client, &wish));
    check_echo(&client, "info");
    bool is_resumed = SSL_session_reused(client.ssl) == 1;
    CHECK_EQ_I64(record.info.is_resumed, is_resumed);
    SSL_SESSION_free(*ticket);
    *ticket = SSL_get1_session(client.ssl);
    tls_client_leave(&client);
    return is_resumed;
}

static void tickets_are_good_also_after_the_certificate_is_renewed(void)
{
    SSL_SESSION *ticket = NULL;
    begin();
    CHECK_FALSE(enter_with_ticket(&ticket));
    SSL_SESSION *used = ticket;
    REQUIRE(SSL_SESSION_up_ref(used) == 1);
    CHECK_TRUE(enter_with_ticket(&ticket));
    CHECK(ticket != used); /* A client of TLS 1.3 needs a new one each time. */
    SSL_SESSION_free(used);
    CHECK_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    CHECK_TRUE(enter_with_ticket(&ticket));
    SSL_SESSION_free(ticket);
    finish();
}

static void a_key_of_tickets_is_followed_by_another_and_then_forgotten(void)
{
    SSL_SESSION *first = NULL;
    begin();
    CHECK_FALSE(enter_with_ticket(&first));
    SSL_SESSION *second = first;
    (void)SSL_SESSION_up_ref(first);
    tickets_turn(&lobby, TICKETS_PERIOD_MS + 1000);
    CHECK_TRUE(enter_with_ticket(&second)); /* And gets one of the new key. */
    tickets_turn(&lobby, 2 * TICKETS_PERIOD_MS + 2000);
    CHECK_FALSE(enter_with_ticket(&first));
    CHECK_TRUE(enter_with_ticket(&second));
    SSL_SESSION_free(first);
    SSL_SESSION_free(second);
    finish();
}

static void a_renewed_certificate_is_for_connections_to_come(void)
{
    paper_t next;
    tls_client_t before;
    begin();
    REQUIRE(enter(&before, &plain_wish));
    check_shown(NULL, "chat.test");
    paper_make(&next, "next", "next.test", &authority);
    identities[0].certificate_file = next.certificate_file;
    identities[0].key_file = next.key_file;
    CHECK_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    check_shown(NULL, "next.test");
    check_echo(&before, "echo");
    /* What can't be used changes nothing. */
    identities[0].key_file = server.key_file;
    CHECK_ERR(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls), TROUPE_EINVAL);
    check_shown(NULL, "next.test");
    CHECK_ERR(troupe_listener_renew_tls(&lobby.stage.node, latest_ref(&record.who), &tls),
              TROUPE_ENOENT);
    tls_client_leave(&before);
    paper_free(&next);
    finish();
}

/* ---- a listener that restarts ---------------------------------------------------------------- */

static troupe_err_t faulty_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_ESYSTEM;
}

static const troupe_behavior_t faulty_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "faulty",
    .receive = faulty_receive,
};

static latest_t faulty;
static latest_t housed;

/* The listener's parent. What is the matter with one of its children is with all. */
static troupe_err_t house_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t who;
    (void)state;
    (void)args;
    REQUIRE_OK(troupe_spawn(self, &faulty_behavior, &options, &who));
    latest_set(&faulty, who);
    REQUIRE_OK(troupe_listen(self, &lobby.options, &who));
    latest_set(&housed, who);
    return TROUPE_OK;
}

static const troupe_behavior_t house_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "house",
    .init = house_init,
    .receive = faulty_receive,
};

/* A listener counts from its beginning. */
static bool has_just_begun(void)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    lobby.listener = latest_ref(&housed);
    return troupe_listener_get(&lobby.stage.node, lobby.listener, &info) == TROUPE_OK &&
           info.accepted == 0;
}

static void a_listener_that_restarts_has_its_latest_certificate(void)
{
    paper_t next;
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t house;
    prepare();
    lobby_begin(&lobby);
    options.supervision.all_for_one = true;
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &house_behavior, &options, &house));
    CHECK_EVENTUALLY(has_just_begun(), STAGE_PATIENCE_MS);
    check_shown(NULL, "chat.test");
    paper_make(&next, "next", "next.test", &authority);
    identities[0].certificate_file = next.certificate_file;
    identities[0].key_file = next.key_file;
    CHECK_OK(troupe_listener_renew_tls(&lobby.stage.node, lobby.listener, &tls));
    CHECK_EQ_I64(unlink(server.certificate_file), 0);
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, latest_ref(&faulty), troupe_ref_none(),
                                TROUPE_TYPE_TEXT, "fail", 4, 0));
    CHECK_EVENTUALLY(has_just_begun(), STAGE_PATIENCE_MS);
    check_shown(NULL, "next.test");
    paper_free(&next);
    finish();
}

/* ---- options --------------------------------------------------------------------------------- */

static troupe_err_t try_listen(void)
{
    troupe_ref_t listener;
    return troupe_node_listen(&lobby.stage.node, &lobby.options, &listener);
}

static void options_that_can_t_be_used_are_refused(void)
{
    char path[160];
    prepare();
    lobby_begin(&lobby);
    identities[0].key_file = NULL;
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    identities[0].key_file = authority.key_file; /* Of another certificate. */
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    identities[0].key_file = "/nowhere/key.pem";
    CHECK_ERR(try_listen(), TROUPE_ENOENT);
    (void)snprintf(path, sizeof(path), "%s/locked.key", papers_folder);
    FILE *out = fopen(path, "w");
    REQUIRE(out != NULL && PEM_write_PrivateKey(out, server.key, EVP_aes_128_cbc(),
                                                (const unsigned char *)"word", 4, NULL, NULL) == 1);
    REQUIRE(fclose(out) == 0);
    identities[0].key_file = path;
    CHECK_ERR(try_listen(), TROUPE_EINVAL); /* And nobody is asked for the word. */
    EVP_PKEY *other_type = EVP_PKEY_Q_keygen(NULL, NULL, "ED25519");
    out = fopen(path, "w");
    REQUIRE(out != NULL && PEM_write_PrivateKey(out, other_type, NULL, NULL, 0, NULL, NULL) == 1);
    REQUIRE(fclose(out) == 0);
    EVP_PKEY_free(other_type);
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    identities[0].key_file = server.key_file;
    tls.identities_len = 0;
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    tls.identities_len = 1;
    tls.verify = TROUPE_TLS_VERIFY_REQUIRED;
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    tls.ca_file = server.key_file;
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    tls.verify = TROUPE_TLS_VERIFY_NONE;
    tls.ca_file = NULL;
    tls.protocols = "a,,b";
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    tls.protocols = "a,";
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    tls.protocols = NULL;
    tls.size--;
    CHECK_ERR(try_listen(), TROUPE_EINVAL);
    tls.size++;
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    CHECK_TRUE(may_enter(&plain_wish));
    finish();
}

/* ---- memory ---------------------------------------------------------------------------------- */

/* Whether the session's dispatcher has a connection with buffers. */
static bool is_warm(void)
{
    uint64_t before = atomic_load(&record.looks);
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, latest_ref(&record.who), troupe_ref_none(),
                                TROUPE_TYPE_TEXT, "look", 4, 0));
    CHECK_EVENTUALLY(atomic_load(&record.looks) == before + 1, STAGE_PATIENCE_MS);
    return atomic_load(&record.is_warm);
}

static void a_quiet_connection_gives_its_buffers_back(void)
{
    tls_client_t client;
    begin();
    REQUIRE(enter(&client, &plain_wish));
    CHECK_EVENTUALLY(!is_warm(), STAGE_PATIENCE_MS);
    check_echo(&client, "echo");
    CHECK_EVENTUALLY(!is_warm(), STAGE_PATIENCE_MS);
    check_echo(&client, "echo");
    tls_client_leave(&client);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(connections_are_spread_in_turn),
    CHECK_CASE(frames_come_back_by_each_version),
    CHECK_CASE(frames_may_come_a_byte_a_record),
    CHECK_CASE(many_frames_keep_their_order),
    CHECK_CASE(large_frames_come_as_a_whole),
    CHECK_CASE(a_flood_waits_for_a_client_that_reads_late),
    CHECK_CASE(either_side_ends_in_order),
    CHECK_CASE(a_client_that_has_ended_its_side_may_read_slowly),
    CHECK_CASE(what_a_client_is_sending_comes_after_the_good_bye_to_it),
    CHECK_CASE(a_stream_that_ends_without_a_good_bye_is_lost),
    CHECK_CASE(a_failed_write_discards_no_input),
    CHECK_CASE(bytes_that_are_no_record_end_the_session),
    CHECK_CASE(what_is_no_handshake_never_becomes_a_session),
    CHECK_CASE(who_is_silent_has_to_go),
    CHECK_CASE(old_versions_and_weak_ciphers_are_refused),
    CHECK_CASE(nobody_renegotiates),
    CHECK_CASE(new_keys_now_and_then_are_fine_and_a_flood_of_them_ends_the_session),
    CHECK_CASE(an_actor_that_has_ended_its_side_goes_on_reading),
    CHECK_CASE(a_listener_of_1_3_alone_refuses_1_2),
    CHECK_CASE(handshakes_that_come_too_fast_wait_and_all_get_in),
    CHECK_CASE(clients_that_gave_up_do_not_use_up_the_rates),
    CHECK_CASE(a_listener_that_ends_sends_home_who_still_greets),
    CHECK_CASE(only_clients_that_an_authority_knows_get_in),
    CHECK_CASE(the_name_that_a_client_asks_for_chooses_the_certificate),
    CHECK_CASE(the_best_protocol_that_both_know_is_chosen),
    CHECK_CASE(tickets_are_good_also_after_the_certificate_is_renewed),
    CHECK_CASE(a_key_of_tickets_is_followed_by_another_and_then_forgotten),
    CHECK_CASE(a_renewed_certificate_is_for_connections_to_come),
    CHECK_CASE(a_listener_that_restarts_has_its_latest_certificate),
    CHECK_CASE(options_that_can_t_be_used_are_refused),
    CHECK_CASE(a_quiet_connection_gives_its_buffers_back),
};

CHECK_MAIN("gateway.tls", cases)
