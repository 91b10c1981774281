/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Clients that take their time, come in crowds, or do not read: each has a bound, and nobody else feels it. */

#include "base/clock.h"
#include "gateway/listener/listener.h"
#include "lobby.h"

/* ---- a session that does what the first letter of a frame says ------------------------------- */

typedef struct record {
    lobby_book_t book;
    _Atomic uint64_t frames;
    _Atomic uint64_t refused;
} record_t;

static record_t record;

static troupe_err_t speaker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    atomic_fetch_add(&record.book.opened, 1);
    return TROUPE_OK;
}

static troupe_err_t speaker_flood(troupe_actor_t *self)
{
    static uint8_t block[10000];
    for (uint32_t i = 0; i < 2000; i++) {
        troupe_err_t err = troupe_session_send(self, block, sizeof(block));
        atomic_fetch_add(&record.refused, err != TROUPE_OK ? 1 : 0);
    }
    return TROUPE_OK;
}

static troupe_err_t speaker_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    (void)state;
    const uint8_t *body = message->body;
    atomic_fetch_add(&record.frames, 1);
    switch (message->size == 0 ? 'e' : body[0]) {
    case 'n':
        return TROUPE_OK;
    case 'f':
        return speaker_flood(self);
    case 'w': /* Longer than a client may be silent. */
        check_pause(1800);
        return TROUPE_OK;
    case 'h': /* Longer than any patience of these tests. */
        return troupe_hold(self, 3500);
    default:
        return troupe_session_send(self, message->body, message->size);
    }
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
    .init = speaker_init,
    .receive = speaker_receive,
    .stop = speaker_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static lobby_t lobby;

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    lobby_prepare(&lobby, &speaker_behavior);
}

static void finish(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), atomic_load(&record.book.opened));
    lobby_close(&lobby);
}

static void check_echo(int client)
{
    char body[8];
    CHECK_TRUE(client_send(client, "echo", 4));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4);
}

/* Whether the server has taken the connection for good: it answers. */
static bool is_served(int client)
{
    char body[8];
    return client_send(client, "echo", 4) && client_receive(client, body, sizeof(body)) == 4;
}

/* ---- time ------------------------------------------------------------------------------------ */

static void who_is_silent_for_too_long_is_sent_away_and_who_speaks_stays(void)
{
    prepare();
    lobby.options.session.idle_ms =
        2500; /* A machine that is busy may keep the client from speaking. */
    lobby_start(&lobby);
    int silent = client_connect(&lobby);
    int speaking = client_connect(&lobby);
    for (uint64_t end = check_now_ms() + STAGE_PATIENCE_MS;
         check_now_ms() < end && atomic_load(&record.book.closed) == 0;) {
        check_echo(speaking);
        check_pause(100);
    }
    CHECK_TRUE(client_is_closed(silent));
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_IDLE);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 1);
    check_echo(speaking);
    (void)close(silent);
    (void)close(speaking);
    finish();
}

/* The other may be silent for as long as it likes after that. */
/* What it said meanwhile lies in the socket. */
static void who_speaks_while_its_dispatcher_is_busy_was_not_silent(void)
{
    prepare();
    lobby.runtime.dispatchers = 1;
    lobby.options.session.idle_ms = 1200;
    lobby_start(&lobby);
    int busy = client_connect(&lobby);
    int speaking = client_connect(&lobby);
    check_echo(speaking);
    CHECK_TRUE(client_send(busy, "w", 1));
    for (uint32_t i = 0; i < 12; i++) {
        check_pause(150);
        CHECK_TRUE(client_send(speaking, "n", 1));
    }
    check_pause(100);
    check_echo(speaking);
    (void)close(busy);
    (void)close(speaking);
    finish();
}

static void who_never_says_anything_is_sent_away(void)
{
    prepare();
    lobby.options.session.first_frame_ms = 2500;
    lobby_start(&lobby);
    int speaking = client_connect(&lobby);
    check_echo(speaking);
    int silent = client_connect(&lobby);
    CHECK_TRUE(client_is_closed(silent));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_IDLE);
    check_echo(speaking);
    (void)close(silent);
    (void)close(speaking);
    finish();
}

/* By default both sides have to be silent; for 10 min, which nobody waits for here. */
static void who_neither_speaks_nor_listens_any_more_is_sent_away(void)
{
    prepare();
    lobby_start(&lobby);
    trp_gateway_listener_t *listener = trp_gateway_find(lobby.gateway, lobby.listener.id);
    REQUIRE(listener != NULL);
    listener->source.rules.timeouts.idle_ns = 1500 * TRP_NS_PER_MS;
    trp_gateway_listener_unref(&listener);
    int client = client_connect(&lobby);
    check_echo(client);
    CHECK_TRUE(client_is_closed(client));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_IDLE);
    (void)close(client);
    finish();
}

static void a_stream_without_an_idle_time_may_be_silent(void)
{
    prepare();
    lobby.options.session.frame_ms = 1500;
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    check_echo(client);
    check_pause(2000);
    check_echo(client);
    (void)close(client);
    finish();
}

/* Slowloris: a byte now and then keeps no frame alive. */
static void a_frame_that_drips_in_ends_the_session(void)
{
    static const uint8_t head[4] = {200, 0, 0, 0};
    prepare();
    lobby.options.session.frame_ms = 2000;
    lobby_start(&lobby);
    int slow = client_connect(&lobby);
    int other = client_connect(&lobby);
    CHECK_TRUE(client_write(slow, head, sizeof(head)));
    for (uint64_t end = check_now_ms() + STAGE_PATIENCE_MS;
         check_now_ms() < end && atomic_load(&record.book.closed) == 0;) {
        (void)client_write(slow, "x", 1);
        check_echo(other);
        check_pause(60);
    }
    CHECK_TRUE(client_is_closed(slow));
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_FRAME_SLOW);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 1);
    (void)close(slow);
    (void)close(other);
    finish();
}

/* The head may drip, too. */
static void half_a_head_is_the_beginning_of_a_frame(void)
{
    prepare();
    lobby.options.session.frame_ms = 300;
    lobby_start(&lobby);
    int slow = client_connect(&lobby);
    CHECK_TRUE(client_write(slow, "\4", 1));
    CHECK_TRUE(client_is_closed(slow));
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_FRAME_SLOW);
    (void)close(slow);
    finish();
}

/* The client may send one frame a second: the beginning of the third waits behind the second, unread. */
static void half_a_frame_is_not_forgotten_when_its_client_was_held_back(void)
{
    static const uint8_t frames[] = {1, 0, 0, 0, 'n', 1, 0, 0, 0, 'n', 1, 0};
    prepare();
    lobby.options.session.frames_per_second_max = 1;
    lobby.options.session.frame_ms = 300;
    lobby_start(&lobby);
    int slow = client_connect(&lobby);
    CHECK_TRUE(client_write(slow, frames, sizeof(frames)));
    CHECK_TRUE(client_is_closed(slow));
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_FRAME_SLOW);
    CHECK_EQ_U64(atomic_load(&record.frames), 2);
    (void)close(slow);
    finish();
}

/* Each read ends in the midst of a frame, but never for long in that of the same. */
static void frames_that_come_in_time_may_go_on_for_ever(void)
{
    static const uint8_t one[] = {4, 0, 0, 0, 'e', 'c', 'h', 'o'};
    char body[8];
    prepare();
    lobby.options.session.frame_ms = 2500;
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_write(client, one, 3));
    for (uint32_t i = 0; i < 20; i++) {
        check_pause(150);
        CHECK_TRUE(client_write(client, one + 3, 5));
        CHECK_TRUE(client_write(client, one, 3));
        CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4);
    }
    CHECK_EQ_U64(atomic_load(&record.book.closed), 0);
    (void)close(client);
    finish();
}

/* While its mail waits for the actor nothing is read: that is not the client's silence. */
static void a_client_is_not_blamed_for_a_busy_actor(void)
{
    static uint8_t block[5 * 3000];
    prepare();
    lobby.options.session.idle_ms = 2500;
    lobby.options.session.frame_ms = 2500;
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    for (size_t i = 0; i < sizeof(block); i += 5) {
        memcpy(block + i, (const uint8_t[]){1, 0, 0, 0, 'n'}, 5);
    }
    CHECK_TRUE(client_send(client, "h", 1));
    CHECK_TRUE(client_write(client, block, sizeof(block)));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 3001, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 0);
    (void)close(client);
    finish();
}

/* ---- heartbeats ------------------------------------------------------------------------------ */

static void who_answers_heartbeats_stays_and_who_does_not_has_to_go(void)
{
    char body[8];
    prepare();
    lobby.options.session.heartbeat = (troupe_heartbeat_t){100, 4000, "beat", 4};
    lobby_start(&lobby);
    int silent = client_connect(&lobby);
    int answering = client_connect(&lobby);
    for (uint64_t end = check_now_ms() + STAGE_PATIENCE_MS;
         check_now_ms() < end && atomic_load(&record.book.closed) == 0;) {
        CHECK_EQ_I64(client_receive(answering, body, sizeof(body)), 4);
        CHECK_EQ_BYTES(body, 4, "beat", 4);
        CHECK_TRUE(client_send(answering, "n", 1));
    }
    CHECK_EQ_I64(client_receive(silent, body, sizeof(body)), 4);
    CHECK_TRUE(client_is_closed(silent)); /* It was asked once. */
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_UNANSWERED);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 1);
    (void)close(silent);
    (void)close(answering);
    finish();
}

static void a_heartbeat_must_be_a_frame(void)
{
    static const char large[TROUPE_HEARTBEAT_SIZE_MAX + 1];
    const troupe_heartbeat_t wrong[] = {
        {0, 100, NULL, 0}, {100, 0, NULL, 1}, {100, 0, large, sizeof(large)}, {100, 0, "12345", 5}};
    prepare();
    lobby.options.session.framing.frame_size_max = 4;
    lobby_begin(&lobby);
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        lobby.options.session.heartbeat = wrong[i];
        CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener),
                  TROUPE_EINVAL);
    }
    lobby_close(&lobby);
}

/* ---- clients that do not read ---------------------------------------------------------------- */

static void a_client_that_takes_nothing_for_too_long_is_lost(void)
{
    prepare();
    lobby.options.session.stall_ms = 1000;
    lobby_start(&lobby);
    int stalled = client_connect(&lobby);
    int other = client_connect(&lobby);
    CHECK_TRUE(client_send(stalled, "f", 1));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_LOST);
    CHECK_TRUE(atomic_load(&record.refused) > 0);
    check_echo(other);
    (void)close(stalled);
    (void)close(other);
    finish();
}

static void a_slow_client_may_be_sent_away_instead(void)
{
    prepare();
    lobby.options.session.slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    lobby_start(&lobby);
    int slow = client_connect(&lobby);
    int other = client_connect(&lobby);
    CHECK_TRUE(client_send(slow, "f", 1));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_SLOW);
    check_echo(other);
    (void)close(slow);
    (void)close(other);
    finish();
}

/* ---- crowds ---------------------------------------------------------------------------------- */

static int connect_from(const char *source)
{
    trp_sockaddr_t place;
    struct sockaddr_in from = {.sin_family = AF_INET};
    struct timeval patience = {LOBBY_PATIENCE_S, 0};
    REQUIRE_OK(trp_sockaddr_parse(lobby_info(&lobby).address, &place));
    REQUIRE(inet_pton(AF_INET, source, &from.sin_addr) == 1);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(fd >= 0 && bind(fd, (const struct sockaddr *)&from, sizeof(from)) == 0);
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    REQUIRE(connect(fd, (const struct sockaddr *)&place.address, place.size) == 0);
    return fd;
}

static void an_address_has_so_many_connections_and_no_more(void)
{
    int fds[5];
    prepare();
    lobby.options.connections_per_address_max = 3;
    lobby_start(&lobby);
    for (uint32_t i = 0; i < 5; i++) {
        fds[i] = connect_from("127.0.0.1");
        CHECK_EQ_I64(is_served(fds[i]), i < 3);
    }
    int other = connect_from("127.0.0.2");
    CHECK_TRUE(is_served(other));
    CHECK_EQ_U64(lobby_info(&lobby).refused, 2);
    /* Who leaves makes room. */
    (void)close(fds[0]);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 3, STAGE_PATIENCE_MS);
    int next = connect_from("127.0.0.1");
    CHECK_TRUE(is_served(next));
    (void)close(next);
    (void)close(other);
    for (uint32_t i = 1; i < 5; i++) {
        (void)close(fds[i]);
    }
    finish();
}

static void connections_that_come_too_fast_wait_and_all_get_in(void)
{
    int fds[60];
    prepare();
    lobby.options.accepts_per_second_max = 20;
    lobby_start(&lobby);
    uint64_t begin = check_now_ms();
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        fds[i] = client_connect(&lobby);
    }
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        CHECK_TRUE(is_served(fds[i]));
    }
    /* A second's worth at once, the rest at the pace; doors need not have the same share of them. */
    CHECK_TRUE(check_now_ms() - begin >= 1000);
    CHECK_EQ_U64(lobby_info(&lobby).refused, 0);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        (void)close(fds[i]);
    }
    finish();
}

/* The kernel spreads them over all dispatchers, each of which might let one in. */
static void fewer_may_come_in_a_second_than_there_are_dispatchers(void)
{
    int fds[16];
    prepare();
    lobby.runtime.dispatchers = 4;
    lobby.options.accepts_per_second_max = 2;
    uint64_t begin = check_now_ms(); /* A dispatcher's clock may be as old as its start. */
    lobby_start(&lobby);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        fds[i] = client_connect(&lobby);
    }
    CHECK_EVENTUALLY(lobby_info(&lobby).accepted >= 4, STAGE_PATIENCE_MS);
    CHECK_GE_U64(check_now_ms() - begin, 990); /* Two at once, and one each half second. */
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        (void)close(fds[i]);
    }
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(who_is_silent_for_too_long_is_sent_away_and_who_speaks_stays),
    CHECK_CASE(who_speaks_while_its_dispatcher_is_busy_was_not_silent),
    CHECK_CASE(who_never_says_anything_is_sent_away),
    CHECK_CASE(who_neither_speaks_nor_listens_any_more_is_sent_away),
    CHECK_CASE(a_stream_without_an_idle_time_may_be_silent),
    CHECK_CASE(a_frame_that_drips_in_ends_the_session),
    CHECK_CASE(half_a_head_is_the_beginning_of_a_frame),
    CHECK_CASE(half_a_frame_is_not_forgotten_when_its_client_was_held_back),
    CHECK_CASE(frames_that_come_in_time_may_go_on_for_ever),
    CHECK_CASE(a_client_is_not_blamed_for_a_busy_actor),
    CHECK_CASE(who_answers_heartbeats_stays_and_who_does_not_has_to_go),
    CHECK_CASE(a_heartbeat_must_be_a_frame),
    CHECK_CASE(a_client_that_takes_nothing_for_too_long_is_lost),
    CHECK_CASE(a_slow_client_may_be_sent_away_instead),
    CHECK_CASE(an_address_has_so_many_connections_and_no_more),
    CHECK_CASE(connections_that_come_too_fast_wait_and_all_get_in),
    CHECK_CASE(fewer_may_come_in_a_second_than_there_are_dispatchers),
};

CHECK_MAIN("gateway.limits", cases)
