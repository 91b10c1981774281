/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sessions that others tell a lot, too: what their clients send waits until there is room for it. */

#include <troupe/gateway.h>

#include "gateway/udp/udp.h"
#include "lobby.h"
#include "tls_client.h"
#include "udp.h"

#define FILL_SIZE 65536u  /* Bodies of others, */
#define FILL_LEN 4096u    /* of which so many are four times a mailbox's bound. */
#define ANSWER_SIZE 8192u /* To a frame, where there are answers. */

/* ---- a session that takes numbers, and what others say --------------------------------------- */

typedef struct record {
    lobby_book_t book;
    _Atomic uint64_t numbers;
    _Atomic uint64_t unordered;
    _Atomic uint32_t next;
    _Atomic uint64_t told;        /* By others. */
    _Atomic uint64_t kernel_size; /* Of the buffers of all sessions' sockets. */
    _Atomic bool waits;           /* The session takes nothing. */
    _Atomic bool answers;
    _Atomic bool is_over;
    _Atomic bool is_slow;     /* To stash the messages of others. */
    _Atomic uint32_t stashed; /* Of those messages. */
    latest_t who;
    troupe_ref_t gate; /* The end of which a session waits for. */
} record_t;

static record_t record;

static uint64_t buffer_size(trp_gateway_session_t *session, int name)
{
    int value = 0;
    socklen_t size = sizeof(value);
    const bool is_stream = session->transport->read != NULL;
    const int fd =
        is_stream ? session->poll.fd
                  : TRP_CONTAINER_OF(session, trp_datagram_peer_t, session)->udp_socket->poll.fd;
    CHECK_EQ_I64(getsockopt(fd, SOL_SOCKET, name, &value, &size), 0);
    return (uint64_t)value;
}

static troupe_err_t keeper_init(troupe_actor_t *self, void *state, const void *args)
{
    trp_gateway_session_t *session = trp_gateway_session_of(self);
    (void)state;
    (void)args;
    atomic_fetch_add(&record.kernel_size,
                     buffer_size(session, SO_RCVBUF) + buffer_size(session, SO_SNDBUF));
    CHECK_OK(troupe_session_trust(self)); /* A full mailbox would close it otherwise. */
    latest_set(&record.who, troupe_self(self));
    atomic_fetch_add(&record.book.opened, 1);
    return TROUPE_OK;
}

/* A text goes round for as long as the case lasts. */
static troupe_err_t keeper_told(troupe_actor_t *self, const troupe_message_t *message)
{
    if (message->size == 2 && message->type.id == TROUPE_TYPE_BYTES.id) {
        if (atomic_load(&record.is_slow)) {
            check_pause(10);
        }
        atomic_fetch_add(&record.stashed, 1);
        return troupe_stash(self);
    }
    atomic_fetch_add(&record.told, 1);
    troupe_unstash_all(self);
    if (message->type.id != TROUPE_TYPE_TEXT.id || atomic_load(&record.is_over)) {
        return TROUPE_OK;
    }
    return troupe_tell(self, troupe_self(self), message->type, message->body, message->size);
}

static troupe_err_t keeper_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    static const uint8_t answer[ANSWER_SIZE];
    uint32_t number = 0;
    (void)state;
    if (!message->is_frame) {
        return keeper_told(self, message);
    }
    if (message->size == 2) {
        return atomic_load(&record.told) > 0 ? TROUPE_OK : troupe_stash(self);
    }
    if (message->size < sizeof(number)) { /* An order to wait. */
        CHECK_OK(troupe_watch(self, record.gate));
        atomic_store(&record.waits, true);
        return troupe_hold(self, 600000);
    }
    memcpy(&number, message->body, sizeof(number));
    if (atomic_exchange(&record.next, number + 1) != number) {
        atomic_fetch_add(&record.unordered, 1);
    }
    atomic_fetch_add(&record.numbers, 1);
    return atomic_load(&record.answers) ? troupe_session_send(self, answer, sizeof(answer))
                                        : TROUPE_OK;
}

static troupe_err_t keeper_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)state;
    if (signal->kind == TROUPE_SIGNAL_TERMINATED) {
        troupe_release(self);
    }
    return TROUPE_OK;
}

static void keeper_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&record.book, self);
}

static const troupe_behavior_t keeper_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "keeper",
    .init = keeper_init,
    .receive = keeper_receive,
    .signal = keeper_signal,
    .stop = keeper_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static lobby_t lobby;
static probe_t gate_probe;
static probe_t other_probe;
static troupe_ref_t other; /* Who fills mailboxes. */

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    memset(&gate_probe, 0, sizeof(gate_probe));
    memset(&other_probe, 0, sizeof(other_probe));
    lobby_prepare(&lobby, &keeper_behavior);
}

static void begin(void)
{
    lobby_start(&lobby);
    record.gate = stage_puppet(&lobby.stage, &gate_probe, NULL);
    other = stage_puppet(&lobby.stage, &other_probe, NULL);
}

static void finish(void)
{
    atomic_store(&record.is_over, true);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), atomic_load(&record.book.opened));
    lobby_close(&lobby);
}

static uint64_t full_drops(void)
{
    return stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_MAILBOX_FULL];
}

static troupe_err_t other_fill(troupe_actor_t *self, probe_t *probe, void *argument)
{
    static const uint8_t data[FILL_SIZE];
    troupe_body_t *body = NULL;
    (void)probe;
    (void)argument;
    CHECK_OK(troupe_body_create(self, TROUPE_TYPE_BYTES, data, sizeof(data), &body));
    for (uint32_t i = 0; i < FILL_LEN; i++) {
        CHECK_OK(troupe_tell_shared(self, latest_ref(&record.who), body));
    }
    troupe_body_unref(&body);
    return TROUPE_OK;
}

/* The session takes nothing, and others have filled its mailbox. */
static void fill_mailbox(void)
{
    CHECK_OK(stage_do(&lobby.stage, other, other_fill, NULL));
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).user.in_flight >= FILL_LEN, STAGE_PATIENCE_MS);
}

/* Numbers as frames of `size` bytes of body each; to be freed. */
static uint8_t *make_numbers(uint32_t len, uint32_t size, size_t *ret_size)
{
    const size_t step = size + sizeof(size);
    uint8_t *block = calloc(len, step);
    REQUIRE_NOT_NULL(block);
    for (uint32_t i = 0; i < len; i++) {
        const uint8_t head[] = {(uint8_t)size, (uint8_t)(size >> 8), 0, 0};
        memcpy(block + step * i, head, sizeof(head));
        memcpy(block + step * i + sizeof(head), &i, sizeof(i));
    }
    *ret_size = step * len;
    return block;
}

static const uint8_t wait_order[] = {1, 0, 0, 0, 'w'};

/* ---- a full mailbox -------------------------------------------------------------------------- */

typedef bool (*write_fn)(void *client, const void *data, size_t size);

static bool write_plain(void *client, const void *data, size_t size)
{
    return client_write(*(int *)client, data, size);
}

static bool write_tls(void *client, const void *data, size_t size)
{
    tls_client_t *tls = client;
    return SSL_write(tls->ssl, data, (int)size) == (int)size;
}

/* Its frames come while there is no room in the mailbox, and are all there in the end. */
static void check_no_hole(write_fn write_to, void *client)
{
    const uint32_t len = 3000;
    size_t size = 0;
    uint8_t *numbers = make_numbers(len, 4, &size);
    CHECK_TRUE(write_to(client, wait_order, sizeof(wait_order)));
    CHECK_EVENTUALLY(atomic_load(&record.waits), STAGE_PATIENCE_MS);
    fill_mailbox();
    CHECK_TRUE(write_to(client, numbers, size));
    CHECK_EVENTUALLY(lobby_traffic(&lobby).bytes_in > sizeof(wait_order), STAGE_PATIENCE_MS);
    troupe_port_kill(lobby.stage.port, record.gate);
    CHECK_EVENTUALLY(atomic_load(&record.numbers) == len, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_EVENTUALLY(atomic_load(&record.told) == FILL_LEN, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(full_drops(), 0);
    free(numbers);
}

static void a_mailbox_that_others_have_filled_makes_no_hole_in_a_stream(void)
{
    prepare();
    begin();
    int client = client_connect(&lobby);
    check_no_hole(write_plain, &client);
    (void)close(client);
    finish();
}

static void nor_in_that_of_a_unix_socket(void)
{
    char address[64];
    prepare();
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-mail-%d", (int)getpid());
    lobby.options.address = address;
    begin();
    int client = client_connect(&lobby);
    check_no_hole(write_plain, &client);
    (void)close(client);
    finish();
}

static void nor_in_an_encrypted_one(void)
{
    static const tls_wish_t plain_wish;
    paper_t authority;
    paper_t server;
    tls_client_t client = {0};
    troupe_tls_identity_t identity = {0};
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    prepare();
    papers_open();
    paper_make(&authority, "authority", "Test Authority", NULL);
    paper_make(&server, "server", "chat.test", &authority);
    identity.certificate_file = server.certificate_file;
    identity.key_file = server.key_file;
    tls.identities = &identity;
    tls.identities_len = 1;
    lobby.options.tls = &tls;
    begin();
    tls_client_hold_pipe(true);
    tls_client_prepare(&client, lobby_info(&lobby).address, &plain_wish);
    REQUIRE(SSL_connect(client.ssl) == 1);
    check_no_hole(write_tls, &client);
    tls_client_leave(&client);
    finish();
    paper_free(&authority);
    paper_free(&server);
    papers_close();
}

/* ---- closed windows -------------------------------------------------------------------------- */

/* As much as the two kernels take while the session takes nothing. */
static size_t push(int client, const uint8_t *data, size_t size)
{
    size_t done = 0;
    ssize_t sent = 0;
    while (done < size &&
           (sent = send(client, data + done, size - done, MSG_DONTWAIT | MSG_NOSIGNAL)) > 0) {
        done += (size_t)sent;
    }
    return done;
}

/* First the node does not read, then the client. */
static void nor_do_windows_that_close_meanwhile(void)
{
    static uint8_t body[ANSWER_SIZE];
    const uint32_t len = 3000;
    size_t size = 0;
    uint8_t *numbers = make_numbers(len, 4000, &size);
    prepare();
    lobby.options.session.send_size_max = (size_t)64 * 1024 * 1024;
    lobby.options.session.socket_buffer_size = 65536;
    begin();
    atomic_store(&record.answers, true);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_write(client, wait_order, sizeof(wait_order)));
    CHECK_EVENTUALLY(atomic_load(&record.waits), STAGE_PATIENCE_MS);
    fill_mailbox();
    size_t pushed = push(client, numbers, size);
    CHECK_LT_U64(pushed, size);
    troupe_port_kill(lobby.stage.port, record.gate);
    CHECK_TRUE(client_write(client, numbers + pushed, size - pushed));
    CHECK_EVENTUALLY(atomic_load(&record.numbers) == len, STAGE_PATIENCE_MS);
    CHECK_GT_U64(lobby_traffic(&lobby).waiting_size, 0);
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE(client_receive(client, body, sizeof(body)) == (ssize_t)sizeof(body));
    }
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_EQ_U64(full_drops(), 0);
    free(numbers);
    (void)close(client);
    finish();
}

/* ---- one that is never empty ----------------------------------------------------------------- */

static troupe_err_t other_begin(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (uint32_t i = 0; i < 10; i++) {
        CHECK_OK(troupe_tell(self, latest_ref(&record.who), TROUPE_TYPE_TEXT, "go", 2));
    }
    return TROUPE_OK;
}

static void a_client_is_read_though_others_always_have_something_to_say(void)
{
    const uint32_t len = 20000;
    size_t size = 0;
    uint8_t *numbers = make_numbers(len, 4, &size);
    prepare();
    begin();
    int client = client_connect(&lobby);
    CHECK_TRUE(client_write(client, wait_order, sizeof(wait_order)));
    CHECK_EVENTUALLY(atomic_load(&record.waits), STAGE_PATIENCE_MS);
    CHECK_OK(stage_do(&lobby.stage, other, other_begin, NULL));
    CHECK_TRUE(client_write(client, numbers, size));
    CHECK_EVENTUALLY(lobby_traffic(&lobby).frames_in >= 1000, STAGE_PATIENCE_MS);
    troupe_port_kill(lobby.stage.port, record.gate);
    CHECK_EVENTUALLY(atomic_load(&record.numbers) == len, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_GT_U64(atomic_load(&record.told), 10);
    free(numbers);
    (void)close(client);
    finish();
}

/* ---- a bound of one's own -------------------------------------------------------------------- */

static troupe_err_t other_tell(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (uint32_t i = 0; i < 10; i++) {
        CHECK_OK(troupe_tell(self, latest_ref(&record.who), TROUPE_TYPE_BYTES, "four", 4));
    }
    return TROUPE_OK;
}

/* Room for ten messages of four bytes: five for the client, and the other five for the others. */
static void check_room_for_ten(uint32_t len_max, size_t size_max)
{
    const uint32_t len = 1000;
    size_t size = 0;
    uint8_t *numbers = make_numbers(len, 4, &size);
    prepare();
    lobby.options.session.mail_len_max = len_max;
    lobby.options.session.mail_size_max = size_max;
    begin();
    int client = client_connect(&lobby);
    CHECK_TRUE(client_write(client, wait_order, sizeof(wait_order)));
    CHECK_EVENTUALLY(atomic_load(&record.waits), STAGE_PATIENCE_MS);
    CHECK_TRUE(client_write(client, numbers, size));
    CHECK_EVENTUALLY(lobby_traffic(&lobby).frames_in == 6, STAGE_PATIENCE_MS);
    CHECK_OK(stage_do(&lobby.stage, other, other_tell, NULL));
    CHECK_EVENTUALLY(full_drops() == 5, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(lobby_traffic(&lobby).frames_in, 6);
    troupe_port_kill(lobby.stage.port, record.gate);
    CHECK_EVENTUALLY(atomic_load(&record.numbers) == len, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_EQ_U64(atomic_load(&record.told), 5);
    free(numbers);
    (void)close(client);
    finish();
}

static void a_client_gets_half_of_a_small_mailbox_and_waits_then(void)
{
    check_room_for_ten(10, 0);
    check_room_for_ten(0, 40);
}

/* What is put aside counts as well, and there is no mail whose end could be waited for. */
static void a_mailbox_that_is_full_of_what_was_put_aside_makes_no_hole_either(void)
{
    const uint32_t len = 100;
    size_t size = 0;
    uint8_t *numbers = make_numbers(len, 4, &size);
    prepare();
    lobby.options.session.mail_len_max = 4;
    begin();
    int client = client_connect(&lobby);
    CHECK_EVENTUALLY(atomic_load(&record.book.opened) == 1, STAGE_PATIENCE_MS);
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_OK(troupe_port_tell(lobby.stage.port, latest_ref(&record.who), troupe_ref_none(),
                                  TROUPE_TYPE_BYTES, "aa", 2, STAGE_PATIENCE_MS));
    }
    (void)stage_stats(&lobby.stage); /* It follows the four to the session's dispatcher. */
    CHECK_TRUE(client_write(client, wait_order, sizeof(wait_order)));
    CHECK_EVENTUALLY(atomic_load(&record.waits), STAGE_PATIENCE_MS);
    const uint64_t before = lobby_traffic(&lobby).bytes_in;
    CHECK_TRUE(client_write(client, numbers, size));
    CHECK_EVENTUALLY(lobby_traffic(&lobby).bytes_in > before, STAGE_PATIENCE_MS);
    troupe_port_kill(lobby.stage.port, record.gate);
    CHECK_EVENTUALLY(atomic_load(&record.numbers) == len, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_EQ_U64(full_drops(), 0);
    free(numbers);
    (void)close(client);
    finish();
}

static void check_slow_session(troupe_transport_t transport)
{
    static const uint8_t frame[] = {4, 0, 0, 0, 0, 0, 0, 0};
    prepare();
    lobby.options.session.mail_len_max = 4;
    lobby.options.session.transport = transport;
    begin();
    const bool is_stream = transport == TROUPE_TRANSPORT_STREAM;
    const int client = is_stream ? client_connect(&lobby) : udp_open_to(lobby_info(&lobby).address);
    CHECK_TRUE(client_write(client, frame, sizeof(frame)));
    CHECK_EVENTUALLY(atomic_load(&record.numbers) == 1, STAGE_PATIENCE_MS);
    atomic_store(&record.is_slow, true);
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_OK(troupe_port_tell(lobby.stage.port, latest_ref(&record.who), troupe_ref_none(),
                                  TROUPE_TYPE_BYTES, "aa", 2, STAGE_PATIENCE_MS));
        CHECK_EVENTUALLY(atomic_load(&record.stashed) == i + 1, STAGE_PATIENCE_MS);
    }
    /* The client repeats its frame, because a datagram may be dropped. */
    CHECK_EVENTUALLY(client_write(client, frame, sizeof(frame)) && atomic_load(&record.numbers) > 1,
                     STAGE_PATIENCE_MS);
    (void)close(client);
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, lobby.listener, STAGE_PATIENCE_MS, NULL));
    lobby_close(&lobby);
}

static void a_slow_session_with_a_full_stash_still_gets_frames(void)
{
    check_slow_session(TROUPE_TRANSPORT_STREAM);
    check_slow_session(TROUPE_TRANSPORT_DATAGRAM);
}

static void a_session_that_stashes_its_frames_stops_reading(void)
{
    static const uint8_t aside[] = {2, 0, 0, 0, 'a', 'a'};
    uint8_t frames[100 * sizeof(aside)];
    for (size_t i = 0; i < sizeof(frames); i += sizeof(aside)) {
        memcpy(frames + i, aside, sizeof(aside));
    }
    prepare();
    lobby.options.session.mail_len_max = 10;
    begin();
    int client = client_connect(&lobby);
    CHECK_TRUE(client_write(client, frames, sizeof(frames)));
    CHECK_EVENTUALLY(lobby_traffic(&lobby).frames_in >= 5, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(lobby_traffic(&lobby).frames_in, 5);
    CHECK_OK(troupe_port_tell(lobby.stage.port, latest_ref(&record.who), troupe_ref_none(),
                              TROUPE_TYPE_BYTES, "go!", 3, STAGE_PATIENCE_MS));
    CHECK_EVENTUALLY(lobby_traffic(&lobby).frames_in == 100, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(full_drops(), 0);
    (void)close(client);
    finish();
}

/* ---- the kernel's buffers -------------------------------------------------------------------- */

#define BUFFER_SIZE 20000u
#define KERNEL_SIZE (4 * BUFFER_SIZE) /* There are two, and it says twice the size (socket(7)). */

static void check_buffers(const char *address, troupe_transport_t transport)
{
    troupe_ref_t connector;
    troupe_connect_options_t options = TROUPE_CONNECT_OPTIONS_INIT;
    prepare();
    lobby.options.address = address;
    lobby.options.session.transport = transport;
    lobby.options.session.socket_buffer_size = BUFFER_SIZE;
    begin();
    const troupe_listener_info_t info = lobby_info(&lobby);
    options.address = info.address;
    options.session = lobby.options.session;
    options.session.socket_buffer_size = 2 * BUFFER_SIZE;
    options.session.heartbeat = (troupe_heartbeat_t){.after_ms = 20, .answer_ms = 600000};
    options.session.heartbeat.body = "beat"; /* The first datagram makes the other session. */
    options.session.heartbeat.size = 4;
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
    CHECK_EVENTUALLY(atomic_load(&record.book.opened) == 2, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.kernel_size), 3 * KERNEL_SIZE);
    CHECK_OK(troupe_connector_drain(&lobby.stage.node, connector, STAGE_PATIENCE_MS));
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, lobby.listener, STAGE_PATIENCE_MS, NULL));
    lobby_close(&lobby);
}

static void sockets_have_the_buffers_that_were_asked_for(void)
{
    char address[64];
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-mail-%d", (int)getpid());
    check_buffers("127.0.0.1:0", TROUPE_TRANSPORT_STREAM);
    check_buffers(address, TROUPE_TRANSPORT_STREAM);
    check_buffers("127.0.0.1:0", TROUPE_TRANSPORT_DATAGRAM);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_mailbox_that_others_have_filled_makes_no_hole_in_a_stream),
    CHECK_CASE(nor_in_that_of_a_unix_socket),
    CHECK_CASE(nor_in_an_encrypted_one),
    CHECK_CASE(nor_do_windows_that_close_meanwhile),
    CHECK_CASE(a_client_is_read_though_others_always_have_something_to_say),
    CHECK_CASE(a_client_gets_half_of_a_small_mailbox_and_waits_then),
    CHECK_CASE(a_session_that_stashes_its_frames_stops_reading),
    CHECK_CASE(a_mailbox_that_is_full_of_what_was_put_aside_makes_no_hole_either),
    CHECK_CASE(a_slow_session_with_a_full_stash_still_gets_frames),
    CHECK_CASE(sockets_have_the_buffers_that_were_asked_for),
};

CHECK_MAIN("gateway.mail", cases)
