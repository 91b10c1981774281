/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What is read, and when: a stream has no holes, whatever its actor or the node is short of. */

#include "gateway/limits.h"
#include "gateway/session/session.h"
#include "lobby.h"

#define MIB ((size_t)1024 * 1024)
#define LARGE_SIZE 3000u /* Of a frame that is put aside. */

/* ---- a session that takes numbers ------------------------------------------------------------ */

typedef struct record {
    lobby_book_t book;
    _Atomic uint64_t frames;
    _Atomic uint64_t unordered;
    _Atomic uint32_t next;
    _Atomic uint64_t allocs;  /* Of the dispatcher, when last asked. */
    _Atomic uint32_t starved; /* What was left of earlier times without memory. */
    _Atomic uint64_t bytes;   /* That came to the last that closed. */
    latest_t who;             /* Session that opened. */
    troupe_ref_t hog;         /* The end of which a session waits for. */
} record_t;

static record_t record;

static troupe_err_t taker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    latest_set(&record.who, troupe_self(self));
    atomic_fetch_add(&record.book.opened, 1);
    return TROUPE_OK;
}

static troupe_err_t taker_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)state;
    uint32_t number = 0;
    atomic_fetch_add(&record.frames, 1);
    if (message->size == 1) {
        atomic_store(&record.allocs, trp_memory_allocs());
        return troupe_session_send(self, message->body, message->size);
    }
    if (message->size == 2) { /* As after the last time without memory that is borne in a row. */
        trp_gateway_session_t *session = trp_gateway_session_of(self);
        atomic_store(&record.starved, session->starved);
        session->starved = TRP_GATEWAY_STARVED_MAX;
        return troupe_session_send(self, message->body, message->size);
    }
    if (message->size == LARGE_SIZE) {
        return troupe_stash(self);
    }
    if (message->size != sizeof(number)) { /* An order to wait. */
        CHECK_OK(troupe_watch(self, record.hog));
        return troupe_hold(self, 60000);
    }
    memcpy(&number, message->body, sizeof(number));
    if (atomic_exchange(&record.next, number + 1) != number) {
        atomic_fetch_add(&record.unordered, 1);
    }
    return TROUPE_OK;
}

static troupe_err_t taker_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)state;
    CHECK_EQ_I64(signal->kind, TROUPE_SIGNAL_TERMINATED);
    troupe_release(self);
    return TROUPE_OK;
}

static void taker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)state;
    (void)reason;
    CHECK_OK(troupe_session_get(self, &info));
    atomic_store(&record.bytes, info.bytes_in);
    lobby_note_end(&record.book, self);
}

static const troupe_behavior_t taker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "taker",
    .init = taker_init,
    .receive = taker_receive,
    .signal = taker_signal,
    .stop = taker_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static lobby_t lobby;
static probe_t hog_probe;

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    memset(&hog_probe, 0, sizeof(hog_probe));
    lobby_prepare(&lobby, &taker_behavior);
}

static int enter(void)
{
    uint64_t before = atomic_load(&record.book.opened);
    int client = client_connect(&lobby);
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&record.book.opened) == before + 1, STAGE_PATIENCE_MS));
    return client;
}

static void finish(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), atomic_load(&record.book.opened));
    lobby_close(&lobby);
}

static void send_numbers(int client, uint32_t from, uint32_t len)
{
    static uint8_t block[8 * 5000];
    REQUIRE((size_t)len * 8 <= sizeof(block));
    for (uint32_t i = 0; i < len; i++) {
        const uint32_t number = from + i;
        memcpy(block + (size_t)8 * i, (const uint8_t[]){4, 0, 0, 0}, 4);
        memcpy(block + (size_t)8 * i + 4, &number, sizeof(number));
    }
    CHECK_TRUE(client_write(client, block, (size_t)8 * len));
}

/* ---- the node's ceiling ---------------------------------------------------------------------- */

/* Its own mail fills the node's memory; nothing of it is taken. */
static troupe_err_t hog_fill(troupe_actor_t *self, probe_t *probe, void *argument)
{
    static char body[4000];
    uint64_t *sent = argument;
    (void)probe;
    CHECK_OK(troupe_hold(self, 60000));
    while (troupe_tell(self, troupe_self(self), TROUPE_TYPE_BYTES, body, sizeof(body)) ==
           TROUPE_OK) {
        (*sent)++;
    }
    return TROUPE_OK;
}

static void a_stream_waits_while_the_node_has_no_memory_for_it(void)
{
    const uint32_t len = 5000;
    uint64_t hogged = 0;
    prepare();
    lobby.runtime.ceiling = 32 * MIB;
    lobby_start(&lobby);
    record.hog = stage_puppet(&lobby.stage, &hog_probe, NULL);
    int client = enter();
    CHECK_OK(stage_do(&lobby.stage, record.hog, hog_fill, &hogged));
    CHECK_GT_U64(hogged, 0);
    uint64_t refused = stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_OVERLOAD];
    CHECK_TRUE(client_send(client, "wait", 5));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 1, STAGE_PATIENCE_MS);
    send_numbers(client, 0, len);
    (void)CHECK_WAIT(false, 500); /* What was read meanwhile finds no memory. */
    troupe_port_kill(lobby.stage.port, record.hog);
    CHECK_EVENTUALLY(atomic_load(&record.frames) == len + 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    CHECK_EQ_U64(stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_OVERLOAD], refused);
    (void)close(client);
    finish();
}

/* A frame that is taken on the spot has no cell of its own before that. One of a session that was slow, which on a busy
 * machine may be any, waits for memory instead: then the next client has its turn. */
static void a_frame_that_finds_no_memory_to_be_put_aside_is_a_dead_letter(void)
{
    static const char large[LARGE_SIZE];
    int clients[10];
    uint64_t hogged = 0;
    prepare();
    lobby.runtime.ceiling = 32 * MIB;
    lobby_start(&lobby);
    record.hog = stage_puppet(&lobby.stage, &hog_probe, NULL);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        clients[i] = enter();
    }
    CHECK_OK(stage_do(&lobby.stage, record.hog, hog_fill, &hogged));
    uint64_t refused = stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_OVERLOAD];
    bool is_told = false;
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients) && !is_told; i++) {
        CHECK_TRUE(client_send(clients[i], large, sizeof(large)));
        is_told = CHECK_WAIT(
            stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_OVERLOAD] == refused + 1, 2000);
    }
    CHECK_TRUE(is_told);
    troupe_port_kill(lobby.stage.port, record.hog);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        (void)close(clients[i]);
    }
    finish();
}

/* ---- the rate of frames ---------------------------------------------------------------------- */

static void who_sends_too_fast_is_read_at_the_pace_that_was_agreed(void)
{
    const uint32_t per_s = 400;
    const uint32_t len = 1000;
    prepare();
    lobby.options.session.frames_per_second_max = per_s;
    lobby_start(&lobby);
    int client = enter();
    uint64_t begin = check_now_ms();
    send_numbers(client, 0, len);
    CHECK_TRUE(client_write(client, "\4\0", 2)); /* Half a head. */
    CHECK_EVENTUALLY(atomic_load(&record.frames) == len, STAGE_PATIENCE_MS);
    /* A second's worth at once, and 600 more at the pace. */
    CHECK_TRUE(check_now_ms() - begin >= 1400);
    CHECK_TRUE(client_write(client, "\0\0\350\3\0\0", 6)); /* The rest of number 1,000. */
    CHECK_EVENTUALLY(atomic_load(&record.frames) == len + 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    (void)close(client);
    finish();
}

static void a_stream_with_a_rate_keeps_its_order_while_other_actors_are_busy(void)
{
    const uint32_t len = 3000;
    prepare();
    lobby.options.session.frames_per_second_max = len;
    lobby_start(&lobby);
    lobby_make_busy(&lobby);
    int client = enter();
    send_numbers(client, 0, len);
    CHECK_EVENTUALLY(atomic_load(&record.frames) == len, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    (void)close(client);
    finish();
}

/* ---- ends ------------------------------------------------------------------------------------ */

static void a_line_without_an_end_ends_its_session_alone(void)
{
    static char line[300];
    prepare();
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby.options.session.framing.kind = TROUPE_FRAMING_LINE;
    lobby.options.session.framing.frame_size_max = 100;
    lobby_start(&lobby);
    int client = enter();
    int other = enter();
    memset(line, 'x', sizeof(line));
    CHECK_TRUE(client_write(client, line, sizeof(line)));
    CHECK_TRUE(client_is_closed(client));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_FRAME_LARGE);
    (void)close(client);
    (void)close(other);
    finish();
}

/* ---- accounting ------------------------------------------------------------------------------ */

/* In its mailbox, or read and not even there. */
static void what_a_killed_session_was_sent_is_accounted_for(void)
{
    prepare();
    lobby_start(&lobby);
    record.hog = stage_puppet(&lobby.stage, &hog_probe, NULL);
    int client = enter();
    CHECK_TRUE(client_send(client, "wait", 5));
    send_numbers(client, 0, 5000);
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).user.in_flight >= 1024, STAGE_PATIENCE_MS);
    troupe_port_kill(lobby.stage.port, latest_ref(&record.who));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.frames), 1);
    CHECK_EQ_U64(stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_STOPPED],
                 (atomic_load(&record.bytes) - 9) / 8);
    (void)close(client);
    finish();
}

/* ---- steady state ---------------------------------------------------------------------------- */

/* Comes, speaks, and goes; returns what the dispatcher had allocated by then. */
static uint64_t visit(void)
{
    char body[1];
    int client = enter();
    CHECK_TRUE(client_send(client, "m", 1));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 1);
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    return atomic_load(&record.allocs);
}

static void coming_speaking_and_going_allocate_nothing(void)
{
    prepare();
    lobby.runtime.dispatchers = 1;
    lobby.options.connections_per_address_max = 10;
    lobby.options.session.frames_per_second_max = 1000;
    lobby_start(&lobby);
    for (uint32_t i = 0; i < 50; i++) {
        (void)visit();
    }
    uint64_t before = visit();
    for (uint32_t i = 0; i < 200; i++) {
        (void)visit();
    }
    CHECK_EQ_U64(visit(), before);
    finish();
}

static void a_session_that_was_short_of_memory_begins_anew_when_it_reads_again(void)
{
    char body[2];
    prepare();
    lobby_start(&lobby);
    int client = enter();
    for (uint32_t i = 0; i < 2; i++) {
        CHECK_TRUE(client_send(client, "??", 2));
        CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 2);
        CHECK_EQ_U64(atomic_load(&record.starved), 0);
    }
    (void)close(client);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_frame_that_finds_no_memory_to_be_put_aside_is_a_dead_letter),
    CHECK_CASE(coming_speaking_and_going_allocate_nothing),
    CHECK_CASE(who_sends_too_fast_is_read_at_the_pace_that_was_agreed),
    CHECK_CASE(a_stream_with_a_rate_keeps_its_order_while_other_actors_are_busy),
    CHECK_CASE(a_line_without_an_end_ends_its_session_alone),
    CHECK_CASE(what_a_killed_session_was_sent_is_accounted_for),
    CHECK_CASE(a_stream_waits_while_the_node_has_no_memory_for_it),
    CHECK_CASE(a_session_that_was_short_of_memory_begins_anew_when_it_reads_again),
};

CHECK_MAIN("gateway.flow", cases)
