/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sessions over real sockets: what a client sends, what an actor sends, and how either ends it. */

#include <fcntl.h>
#include <stdio.h>

#include "base/clock.h"
#include "gateway/limits.h"
#include "lobby.h"
#include "support/unsent.h"

/* ---- a session that does what the first letter of a frame says ------------------------------- */

typedef struct record {
    lobby_book_t book;
    _Atomic uint64_t frames;
    _Atomic uint64_t told;
    _Atomic uint64_t unordered;
    _Atomic uint64_t last_size;
    _Atomic uint64_t refused;
    _Atomic uint64_t waiting;
    latest_t who; /* Session that opened. */
    trp_gateway_session_t *_Atomic session;
    _Atomic bool is_skipped;
} record_t;

static record_t record;

typedef struct speaker {
    uint64_t next; /* Number expected of the client. */
} speaker_t;

static troupe_err_t speaker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    CHECK_EQ_I64(memcmp(args, "args", 4), 0);
    latest_set(&record.who, troupe_self(self));
    atomic_store(&record.session, trp_gateway_session_of(self));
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
        troupe_err_t err = troupe_session_send(self, block, sizeof(block));
        atomic_fetch_add(&record.refused, err == TROUPE_EFULL ? 1 : 0);
    }
    troupe_session_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_session_get(self, &info));
    atomic_store(&record.waiting, info.waiting_size);
    return TROUPE_OK;
}

static troupe_err_t speaker_number(speaker_t *speaker, const uint8_t *body)
{
    uint32_t number = 0;
    memcpy(&number, body + 1, sizeof(number));
    atomic_fetch_add(&record.unordered, number != speaker->next ? 1 : 0);
    speaker->next = number + 1;
    return TROUPE_OK;
}

static troupe_err_t speaker_frame(troupe_actor_t *self, speaker_t *speaker,
                                  const troupe_message_t *message)
{
    const uint8_t *body = message->body;
    atomic_fetch_add(&record.frames, 1);
    atomic_store(&record.last_size, message->size);
    switch (message->size == 0 ? 'e' : body[0]) {
    case 'n':
        return speaker_number(speaker, body);
    case 'p': /* Reads nothing more. */
        trp_gateway_session_hold(trp_gateway_session_of(self), true);
        return lobby_answer_too_late(self);
    case 'l':
        return lobby_answer_too_late(self);
    case 'h':
        return troupe_hold(self, 60000);
    case 't': /* For so long that the client is through with sending. */
        return troupe_hold(self, 500);
    case 'f':
        return speaker_flood(self, body);
    case 'q':
        CHECK_OK(troupe_session_send(self, "bye", 3));
        return troupe_session_close(self);
    case 'x':
        return TROUPE_EFAILED;
    case 's':
        return troupe_stash(self);
    case 'u':
        troupe_unstash_all(self);
        return TROUPE_OK;
    case 'w': /* Back to itself, behind what is there. */
        return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, body, message->size);
    default:
        return troupe_session_send(self, message->body, message->size);
    }
}

/* What other actors tell goes to the client. */
static troupe_err_t speaker_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        atomic_fetch_add(&record.told, 1);
        return troupe_session_send(self, message->body, message->size);
    }
    return speaker_frame(self, state, message);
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

static lobby_t lobby;

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    lobby_prepare(&lobby, &speaker_behavior);
    lobby.options.session.args = "args";
    lobby.options.session.args_size = 4;
}

static void begin(void)
{
    prepare();
    lobby_start(&lobby);
}

static void tell(troupe_ref_t who, const char *text)
{
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, who, troupe_ref_none(), TROUPE_TYPE_TEXT, text,
                                strlen(text), 0));
}

static int enter(void)
{
    uint64_t before = atomic_load(&record.book.opened);
    int client = client_connect(&lobby);
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&record.book.opened) == before + 1, STAGE_PATIENCE_MS));
    return client;
}

static void check_all_gone(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), atomic_load(&record.book.opened));
}

static void check_echo(int client, const char *text)
{
    char body[64];
    CHECK_TRUE(client_send(client, text, strlen(text)));
    ssize_t size = client_receive(client, body, sizeof(body));
    CHECK_EQ_BYTES(body, size < 0 ? 0 : (size_t)size, text, strlen(text));
}

/* ---- frames ---------------------------------------------------------------------------------- */

static void a_frame_comes_back_as_it_was(void)
{
    begin();
    int client = enter();
    check_echo(client, "echo");
    check_echo(client, "");
    check_echo(client, "e and a longer one");
    CHECK_EQ_U64(atomic_load(&record.frames), 3);
    (void)close(client);
    check_all_gone();
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_CLIENT);
    CHECK_EQ_U64(lobby_info(&lobby).accepted, 1);
    lobby_close(&lobby);
}

static void frames_may_come_one_byte_at_a_time(void)
{
    static const uint8_t stream[] = {3, 0, 0, 0, 'e', '1', '2', 0, 0, 0, 0, 1, 0, 0, 0, 'e'};
    uint8_t body[8];
    begin();
    int client = enter();
    for (size_t i = 0; i < sizeof(stream); i++) {
        CHECK_TRUE(client_write(client, stream + i, 1));
        check_rest();
    }
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 3);
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 0);
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 1);
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

/* Numbered frames, many in one write. */
static void send_numbers(int client, uint32_t from, uint32_t len)
{
    static uint8_t block[9000];
    size_t size = 0;
    for (uint32_t i = from; i < from + len; i++) {
        uint8_t frame[9] = {5, 0, 0, 0, 'n'};
        memcpy(frame + 5, &i, sizeof(i));
        memcpy(block + size, frame, sizeof(frame));
        size += sizeof(frame);
        if (size == sizeof(block) || i + 1 == from + len) {
            REQUIRE(client_write(client, block, size));
            size = 0;
        }
    }
}

static void many_frames_in_one_read_keep_their_order(void)
{
    uint32_t len = (uint32_t)check_count(300000, 5000000);
    begin();
    int client = enter();
    send_numbers(client, 0, len);
    CHECK_EVENTUALLY(atomic_load(&record.frames) == len, 60000);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

/* As if each frame had gone through the mailbox. */
static void what_an_actor_tells_itself_keeps_its_place_among_the_frames(void)
{
    static const uint8_t stream[] = {2, 0, 0, 0, 'w', 0, 2, 0, 0, 0, 'e', 0,
                                     2, 0, 0, 0, 'w', 1, 2, 0, 0, 0, 'e', 1};
    static const char *const answers[] = {"w0", "e0", "e1", "w1"};
    begin();
    int client = enter();
    CHECK_TRUE(client_write(client, stream, sizeof(stream)));
    for (size_t i = 0; i < TRP_ARRAY_LEN(answers); i++) {
        char body[2] = {0, 0};
        CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 2);
        CHECK_EQ_I64(body[0], answers[i][0]);
        CHECK_EQ_I64(body[1] + '0', answers[i][1]);
    }
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

static void frames_keep_their_order_while_other_actors_are_busy(void)
{
    uint32_t len = (uint32_t)check_count(300000, 3000000);
    begin();
    lobby_make_busy(&lobby);
    int client = enter();
    send_numbers(client, 0, len);
    CHECK_EVENTUALLY(atomic_load(&record.frames) == len, 60000);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

/* The input that the session had gathered for it goes with the actor. */
static void an_actor_may_end_with_more_behind_a_large_frame(void)
{
    static uint8_t stream[4 + 10000 + 5 + 5 + 5000];
    static uint8_t body[10000];
    const size_t first = 6004;
    memset(stream, 'e', sizeof(stream));
    memcpy(stream, (const uint8_t[]){0x10, 0x27, 0, 0}, 4);
    memcpy(stream + 10004, (const uint8_t[]){1, 0, 0, 0, 'q', 1, 0, 0, 0}, 9);
    begin();
    int client = enter();
    CHECK_TRUE(client_write(client, stream, first));
    (void)CHECK_WAIT(false, 100);
    CHECK_TRUE(client_write(client, stream + first, sizeof(stream) - first));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), sizeof(body));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 3);
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

static void a_stashed_frame_comes_back(void)
{
    begin();
    int client = enter();
    check_echo(client, "e0");
    CHECK_TRUE(client_send(client, "s1", 2));
    check_echo(client, "e2");
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).user.in_flight == 1, STAGE_PATIENCE_MS);
    (void)close(client);
    check_all_gone();
    CHECK_EQ_U64(stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_STOPPED], 1);
    lobby_close(&lobby);
}

static void large_frames_come_as_a_whole(void)
{
    static uint8_t body[900000];
    static uint8_t back[sizeof(body)];
    begin();
    int client = enter();
    for (size_t i = 0; i < sizeof(body); i++) {
        body[i] = (uint8_t)(i * 7 + (i >> 8));
    }
    for (size_t size = 1; size <= sizeof(body); size = size * 3 + 1) {
        body[0] = 'e';
        CHECK_TRUE(client_send(client, body, size));
        CHECK_EQ_I64(client_receive(client, back, sizeof(back)), (ssize_t)size);
        CHECK_EQ_I64(memcmp(body, back, size), 0);
    }
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

/* ---- back-pressure --------------------------------------------------------------------------- */

static void reading_pauses_while_the_actor_is_held_and_nothing_is_lost(void)
{
    uint32_t len = (uint32_t)check_count(400000, 4000000);
    begin();
    int client = enter();
    CHECK_TRUE(client_send(client, "h", 1));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 1, STAGE_PATIENCE_MS);
    /* As much as the kernel takes: then the client can't go on. */
    (void)fcntl(client, F_SETFL, O_NONBLOCK);
    uint32_t sent = 0;
    uint64_t end = check_now_ms() + 1000;
    while (sent < len && check_now_ms() < end) {
        uint8_t frame[9] = {5, 0, 0, 0, 'n'};
        memcpy(frame + 5, &sent, sizeof(sent));
        ssize_t got = send(client, frame, sizeof(frame), MSG_NOSIGNAL);
        if (got == (ssize_t)sizeof(frame)) {
            sent++;
        } else if (got > 0) { /* The rest of this one, when there is room again. */
            break;
        } else {
            check_rest();
        }
    }
    CHECK_LT_U64(stage_stats(&lobby.stage).user.in_flight, 3000);
    client_reset(client);
    troupe_port_kill(lobby.stage.port, latest_ref(&record.who));
    check_all_gone();
    lobby_close(&lobby);
}

static void a_released_actor_takes_all_that_came_meanwhile(void)
{
    begin();
    int client = enter();
    CHECK_TRUE(client_send(client, "t", 1));
    send_numbers(client, 0, 5000); /* More than the mark, less than the kernel holds. */
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).user.in_flight >= 1024, STAGE_PATIENCE_MS);
    CHECK_LT_U64(stage_stats(&lobby.stage).user.in_flight, 3000);
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 5001, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    check_echo(client, "e");
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

static void who_sends_too_much_is_told_and_the_rest_leaves(void)
{
    static uint8_t body[1000];
    uint8_t order[5] = {'f', 0, 0, 0, 0};
    uint32_t len = 20000;
    prepare();
    lobby.options.session.send_size_max = 1000000;
    lobby_start(&lobby);
    int client = enter();
    int other = enter();
    memcpy(order + 1, &len, sizeof(len));
    CHECK_TRUE(client_send(client, order, sizeof(order)));
    CHECK_EVENTUALLY(atomic_load(&record.waiting) > 0, STAGE_PATIENCE_MS);
    CHECK_LE_U64(atomic_load(&record.waiting), 1000000 + 2000);
    CHECK_GT_U64(atomic_load(&record.refused), 0);
    check_echo(other, "e"); /* The others don't notice. */
    uint64_t got = len - atomic_load(&record.refused);
    int64_t last = -1;
    for (uint64_t i = 0; i < got; i++) { /* There are gaps: a kernel may have room again. */
        uint32_t number = 0;
        REQUIRE(client_receive(client, body, sizeof(body)) == sizeof(body));
        memcpy(&number, body, sizeof(number));
        CHECK_TRUE(number > last);
        last = number;
    }
    check_echo(client, "e");
    (void)close(client);
    (void)close(other);
    check_all_gone();
    lobby_close(&lobby);
}

/* ---- ends ------------------------------------------------------------------------------------ */

static void an_actor_that_closes_sends_all_before(void)
{
    static uint8_t body[1000];
    uint8_t order[5] = {'f', 0, 0, 0, 0};
    uint32_t len = 5000;
    begin();
    int client = enter();
    memcpy(order + 1, &len, sizeof(len));
    CHECK_TRUE(client_send(client, order, sizeof(order)));
    CHECK_TRUE(client_send(client, "q", 1));
    CHECK_TRUE(client_send(client, "e", 1)); /* Nobody reads it any more. */
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_ACTOR);
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE(client_receive(client, body, sizeof(body)) == sizeof(body));
    }
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 3);
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

static void what_came_before_the_end_is_handled(void)
{
    begin();
    int client = enter();
    send_numbers(client, 0, 2000);
    (void)close(client);
    check_all_gone();
    CHECK_EQ_U64(atomic_load(&record.frames), 2000);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_CLIENT);
    lobby_close(&lobby);
}

static void a_client_that_only_ends_its_stream_gets_all_answers(void)
{
    uint8_t body[8];
    begin();
    int client = enter();
    for (uint32_t i = 0; i < 1000; i++) {
        CHECK_TRUE(client_send(client, "e", 1));
    }
    CHECK_EQ_I64(shutdown(client, SHUT_WR), 0);
    for (uint32_t i = 0; i < 1000; i++) {
        CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 1);
    }
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

static void a_reset_ends_the_session_as_lost(void)
{
    begin();
    int client = enter();
    check_echo(client, "e");
    client_reset(client);
    check_all_gone();
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_LOST);
    lobby_close(&lobby);
}

/* The session's first write fails while 2,000 frames wait in its socket. */
static void reset_behind_input(const char *first)
{
    int client = enter();
    CHECK_TRUE(client_send(client, first, 1));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 1, STAGE_PATIENCE_MS);
    send_numbers(client, 0, 2000);
    CHECK_EVENTUALLY(client_is_received(client), STAGE_PATIENCE_MS);
    client_reset(client);
}

static void a_failed_write_discards_no_input(void)
{
    begin();
    reset_behind_input("l");
    check_all_gone();
    CHECK_EQ_U64(atomic_load(&record.frames), 2001);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_LOST);
    CHECK_EQ_U64(lobby_traffic(&lobby).sent.unsent[TROUPE_UNSENT_LOST], 1);
    lobby_close(&lobby);
}

static void on_skip(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_gateway_session_t *session = atomic_load(&record.session);
    const uint64_t ns = trp_clock_from_ms(TRP_PAYLOAD(uint64_t, payload, size));
    if (session->close_by_ns != 0) {
        session->close_by_ns -= trp_min(ns, session->close_by_ns - 1);
    }
    session->left_at_check++;
    trp_alarm_cancel(d, &session->deadline);
    session->deadline.fn(d, &session->deadline);
    atomic_store(&record.is_skipped, true);
}

/* Runs the timer of the closing session as if that time had passed, and its client had taken a byte. */
static void skip(uint64_t ms)
{
    const uint32_t index = trp_id_dispatcher(latest_ref(&record.who).id);
    atomic_store(&record.is_skipped, false);
    REQUIRE_OK(trp_runtime_post(lobby.stage.node.runtime, index, on_skip, &ms, sizeof(ms)));
    CHECK_EVENTUALLY(atomic_load(&record.is_skipped), STAGE_PATIENCE_MS);
}

static void a_broken_connection_ends_if_its_input_is_not_read(void)
{
    begin();
    reset_behind_input("p");
    check_all_gone();
    CHECK_EQ_U64(atomic_load(&record.frames), 1);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_LOST);
    lobby_close(&lobby);
}

static void a_trickle_does_not_keep_a_closing_connection(void)
{
    if (skips_without_unsent_count()) {
        return;
    }
    uint8_t order[5] = {'f', 0, 0, 0, 0};
    const uint32_t len = 5000;
    begin();
    int client = enter();
    memcpy(order + 1, &len, sizeof(len));
    CHECK_TRUE(client_send(client, order, sizeof(order)));
    CHECK_TRUE(client_send(client, "q", 1));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    skip(0);
    skip(3600000); /* An hour is not too long for 5 MB. */
    REQUIRE(lobby_info(&lobby).connections == 1);
    skip(3600000);
    CHECK_EQ_U64(lobby_info(&lobby).connections, 0);
    (void)close(client);
    lobby_close(&lobby);
}

static void a_frame_that_is_none_ends_only_its_session(void)
{
    begin();
    int good = enter();
    int client = enter();
    CHECK_TRUE(client_write(client, "\xff\xff\xff\xff", 4));
    CHECK_TRUE(client_is_closed(client));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_FRAME_LARGE);
    check_echo(good, "e");
    (void)close(client);
    (void)close(good);
    check_all_gone();
    lobby_close(&lobby);
}

static void an_actor_that_fails_is_stopped_and_its_client_told(void)
{
    begin();
    int client = enter();
    CHECK_TRUE(client_send(client, "x", 1));
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    check_all_gone();
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_ACTOR);
    lobby_close(&lobby);
}

static void a_killed_session_s_client_is_told(void)
{
    begin();
    int client = enter();
    check_echo(client, "e");
    troupe_port_kill(lobby.stage.port, latest_ref(&record.who));
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

static void flood(int client, uint32_t len)
{
    uint8_t order[5] = {'f', 0, 0, 0, 0};
    memcpy(order + 1, &len, sizeof(len));
    CHECK_TRUE(client_send(client, order, sizeof(order)));
}

static void a_killed_session_waits_for_no_client(void)
{
    begin();
    int client = enter();
    flood(client, 12000); /* More than a kernel takes for a client that does not read. */
    CHECK_EVENTUALLY(atomic_load(&record.waiting) > 0, STAGE_PATIENCE_MS);
    uint64_t before = check_now_ms();
    troupe_port_kill(lobby.stage.port, latest_ref(&record.who));
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_LT_U64(check_now_ms() - before, TRP_GATEWAY_LINGER_MS);
    const troupe_frames_sent_t sent = lobby_traffic(&lobby).sent;
    CHECK_GT_U64(sent.unsent[TROUPE_UNSENT_STOPPED], 0);
    CHECK_EQ_U64(sent.written + sent.unsent[TROUPE_UNSENT_STOPPED], 12000);
    (void)close(client);
    lobby_close(&lobby);
}

static void what_a_killed_session_sent_before_is_there_for_who_reads(void)
{
    static uint8_t body[1000];
    begin();
    int client = enter();
    flood(client, 100);
    CHECK_TRUE(client_receive(client, body, sizeof(body)) == sizeof(body));
    troupe_port_kill(lobby.stage.port, latest_ref(&record.who));
    for (uint32_t i = 1; i < 100; i++) {
        REQUIRE(client_receive(client, body, sizeof(body)) == sizeof(body));
    }
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

static void a_listener_that_stops_ends_its_sessions(void)
{
    int clients[20];
    begin();
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    (void)snprintf(address, sizeof(address), "%s", lobby_info(&lobby).address);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        clients[i] = enter();
    }
    troupe_port_kill(lobby.stage.port, lobby.listener);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        CHECK_TRUE(client_is_closed(clients[i]));
        (void)close(clients[i]);
    }
    CHECK_TRUE(stage_is_gone(&lobby.stage, lobby.listener));
    CHECK_EQ_U64(atomic_load(&record.book.closed), TRP_ARRAY_LEN(clients));
    troupe_listener_info_t info = {.size = sizeof(info)};
    CHECK_ERR(troupe_listener_get(&lobby.stage.node, lobby.listener, &info), TROUPE_ENOENT);
    trp_sockaddr_t place;
    REQUIRE_OK(trp_sockaddr_parse(address, &place));
    int late = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    CHECK_EQ_I64(connect(late, (const struct sockaddr *)&place.address, place.size), -1);
    (void)close(late);
    lobby_close(&lobby);
}

static void a_node_that_stops_ends_all(void)
{
    begin();
    int client = enter();
    check_echo(client, "e");
    CHECK_OK(trp_runtime_stop_users(lobby.stage.node.runtime,
                                    trp_clock_now() + STAGE_PATIENCE_MS * TRP_NS_PER_MS));
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 1);
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).timers == 1,
                     STAGE_PATIENCE_MS); /* The watchdog's. */
    lobby_close(&lobby);
}

/* ---- other actors ---------------------------------------------------------------------------- */

static void any_actor_can_tell_a_session(void)
{
    char body[16];
    begin();
    int client = enter();
    for (int i = 0; i < 100; i++) {
        tell(latest_ref(&record.who), "news");
        CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4);
        CHECK_EQ_BYTES(body, 4, "news", 4);
    }
    (void)close(client);
    check_all_gone();
    lobby_close(&lobby);
}

static troupe_err_t try_session_calls(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)probe;
    (void)argument;
    CHECK_ERR(troupe_session_send(self, "x", 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_close(self), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_get(self, &info), TROUPE_EINVAL);
    return TROUPE_OK;
}

static void an_actor_that_is_no_session_is_told_so(void)
{
    static probe_t probe;
    begin();
    troupe_ref_t who = stage_puppet(&lobby.stage, &probe, NULL);
    CHECK_OK(stage_do(&lobby.stage, who, try_session_calls, NULL));
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_frame_comes_back_as_it_was),
    CHECK_CASE(frames_may_come_one_byte_at_a_time),
    CHECK_CASE(many_frames_in_one_read_keep_their_order),
    CHECK_CASE(what_an_actor_tells_itself_keeps_its_place_among_the_frames),
    CHECK_CASE(frames_keep_their_order_while_other_actors_are_busy),
    CHECK_CASE(an_actor_may_end_with_more_behind_a_large_frame),
    CHECK_CASE(a_stashed_frame_comes_back),
    CHECK_CASE(large_frames_come_as_a_whole),
    CHECK_CASE(reading_pauses_while_the_actor_is_held_and_nothing_is_lost),
    CHECK_CASE(a_released_actor_takes_all_that_came_meanwhile),
    CHECK_CASE(who_sends_too_much_is_told_and_the_rest_leaves),
    CHECK_CASE(an_actor_that_closes_sends_all_before),
    CHECK_CASE(what_came_before_the_end_is_handled),
    CHECK_CASE(a_client_that_only_ends_its_stream_gets_all_answers),
    CHECK_CASE(a_reset_ends_the_session_as_lost),
    CHECK_CASE(a_failed_write_discards_no_input),
    CHECK_CASE(a_broken_connection_ends_if_its_input_is_not_read),
    CHECK_CASE(a_trickle_does_not_keep_a_closing_connection),
    CHECK_CASE(a_frame_that_is_none_ends_only_its_session),
    CHECK_CASE(an_actor_that_fails_is_stopped_and_its_client_told),
    CHECK_CASE(a_killed_session_s_client_is_told),
    CHECK_CASE(a_killed_session_waits_for_no_client),
    CHECK_CASE(what_a_killed_session_sent_before_is_there_for_who_reads),
    CHECK_CASE(a_listener_that_stops_ends_its_sessions),
    CHECK_CASE(a_node_that_stops_ends_all),
    CHECK_CASE(any_actor_can_tell_a_session),
    CHECK_CASE(an_actor_that_is_no_session_is_told_so),
};

CHECK_MAIN("gateway.session", cases)
