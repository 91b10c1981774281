/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who is slow, and who is not: whoever reads what it is sent gets all of it, however much leaves in one turn. */

#include <troupe/gateway.h>

#include "gateway/output/writer.h"
#include "tls_client.h"

#define ANSWERS 30u
#define ANSWER_SIZE 4096u
#define WAITING_SIZE_MAX ((size_t)64 * 1024) /* About half of the answers. */

/* ---- a session that gives as many answers in the way that it is asked for ---------------------- */

typedef struct record {
    _Atomic uint64_t refused;
    _Atomic uint64_t unsent;
    _Atomic uint64_t closed;
    _Atomic uint64_t bytes_out; /* That the kernel had when it was full. */
    _Atomic uint64_t frames;    /* Taken from an actor that goes on until it is refused. */
    _Atomic bool has_read;      /* All that the kernel had. */
} record_t;

static record_t record;
static troupe_audience_t *hall;

static troupe_err_t clerk_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_audience_join(self, hall);
}

static void clerk_answer(troupe_actor_t *self, char way)
{
    static const uint8_t answer[ANSWER_SIZE];
    troupe_err_t err = way == 'a' ? troupe_audience_send(self, hall, answer, sizeof(answer))
                                  : troupe_session_send(self, answer, sizeof(answer));
    atomic_fetch_add(&record.refused, err != TROUPE_OK ? 1 : 0);
}

/* Until nothing more is taken, and again once the client has read: all in one callback. */
static troupe_err_t clerk_fill(troupe_actor_t *self)
{
    static const uint8_t answer[ANSWER_SIZE];
    while (troupe_session_send(self, answer, sizeof(answer)) == TROUPE_OK) {
        atomic_fetch_add(&record.frames, 1);
    }
    atomic_store(&record.bytes_out, trp_gateway_session_of(self)->bytes_out);
    CHECK_EVENTUALLY(atomic_load(&record.has_read), STAGE_PATIENCE_MS);
    clerk_answer(self, 's');
    return TROUPE_OK;
}

/* Its kernel is full, and half of what may wait does. What can't be sent at all costs none of it. */
static troupe_err_t clerk_blunder(troupe_actor_t *self)
{
    static const uint8_t answer[TROUPE_FRAME_SIZE_DEFAULT + 1];
    const troupe_part_t parts[] = {{answer, 1}, {answer, TROUPE_FRAME_SIZE_DEFAULT}};
    trp_gateway_session_t *session = trp_gateway_session_of(self);
    uint64_t frames = 0;
    for (; session->output.size < WAITING_SIZE_MAX / 2; frames++) {
        CHECK_OK(troupe_session_send(self, answer, ANSWER_SIZE));
        trp_writer_push(session);
    }
    CHECK_ERR(troupe_session_send(self, answer, sizeof(answer)), TROUPE_ETOOBIG);
    CHECK_ERR(troupe_session_send_parts(self, parts, 2), TROUPE_ETOOBIG);
    CHECK_ERR(troupe_session_send_latest(self, 1, answer, sizeof(answer)), TROUPE_ETOOBIG);
    CHECK_GE_U64(session->output.size, WAITING_SIZE_MAX / 2);
    atomic_store(&record.frames, frames);
    return TROUPE_OK;
}

/* 'f', 'b': see above; 'q': one to each question; 't': one to each message that actors tell it; 's', 'a': all in one callback, and that
 * to its audience. */
static troupe_err_t clerk_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    const char way = *(const char *)message->body;
    (void)state;
    if (way == 'f') {
        return clerk_fill(self);
    }
    if (way == 'b') {
        return clerk_blunder(self);
    }
    if (!message->is_frame || way == 'q') {
        clerk_answer(self, way);
        return TROUPE_OK;
    }
    for (uint32_t i = 0; i < ANSWERS; i++) {
        if (way == 't') {
            CHECK_OK(troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, &way, 1));
        } else {
            clerk_answer(self, way);
        }
    }
    return TROUPE_OK;
}

static void clerk_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)state;
    (void)reason;
    CHECK_OK(troupe_session_get(self, &info));
    atomic_fetch_add(&record.unsent, info.frames_out - info.sent.written);
    atomic_fetch_add(&record.closed, 1);
}

static const troupe_behavior_t clerk_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "clerk",
    .init = clerk_init,
    .receive = clerk_receive,
    .stop = clerk_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static lobby_t lobby;

static void begin(troupe_slow_client_t slow_client, const char *address,
                  const troupe_tls_options_t *tls)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    memset(&record, 0, sizeof(record));
    lobby_prepare(&lobby, &clerk_behavior);
    lobby.options.address = address;
    lobby.options.tls = tls;
    lobby.options.session.send_size_max = WAITING_SIZE_MAX;
    lobby.options.session.slow_client = slow_client;
    options.framing = lobby.options.session.framing;
    lobby_begin(&lobby);
    REQUIRE_OK(troupe_audience_open(&lobby.stage.node, &options, &hall));
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
}

static void finish(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.closed), 1);
    CHECK_EQ_U64(atomic_load(&record.refused), 0);
    CHECK_EQ_U64(atomic_load(&record.unsent), 0);
    troupe_audience_close(&hall);
    lobby_close(&lobby);
}

/* The frames that ask for all answers in that way, as they go into one segment; returns their size. */
static size_t ask_for(char way, uint8_t ret_frames[ANSWERS * 5])
{
    size_t size = 0;
    for (uint32_t i = 0; i < (way == 'q' ? ANSWERS : 1); i++, size += 5) {
        memcpy(ret_frames + size, (const uint8_t[]){1, 0, 0, 0, (uint8_t)way}, 5);
    }
    return size;
}

static const char ways[] = {'q', 't', 's', 'a'};

static void check_stream(troupe_slow_client_t slow_client)
{
    uint8_t frames[ANSWERS * 5];
    uint8_t answer[ANSWER_SIZE];
    begin(slow_client, "127.0.0.1:0", NULL);
    int client = client_connect(&lobby);
    for (size_t i = 0; i < sizeof(ways); i++) {
        CHECK_TRUE(client_write(client, frames, ask_for(ways[i], frames)));
        for (uint32_t k = 0; k < ANSWERS; k++) {
            REQUIRE(client_receive(client, answer, sizeof(answer)) == ANSWER_SIZE);
        }
    }
    (void)close(client);
    finish();
}

static void check_tls(troupe_slow_client_t slow_client, const troupe_tls_options_t *tls)
{
    static const tls_wish_t wish;
    uint8_t frames[ANSWERS * 5];
    uint8_t answer[ANSWER_SIZE];
    tls_client_t client;
    begin(slow_client, "127.0.0.1:0", tls);
    memset(&client, 0, sizeof(client));
    tls_client_hold_pipe(true);
    tls_client_prepare(&client, lobby_info(&lobby).address, &wish);
    REQUIRE(SSL_connect(client.ssl) == 1);
    for (size_t i = 0; i < sizeof(ways); i++) {
        int size = (int)ask_for(ways[i], frames);
        CHECK_EQ_I64(SSL_write(client.ssl, frames, size), size);
        for (uint32_t k = 0; k < ANSWERS; k++) {
            REQUIRE(tls_client_receive(&client, answer, sizeof(answer)) == ANSWER_SIZE);
        }
    }
    tls_client_leave(&client);
    finish();
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void who_reads_is_not_slow_however_much_a_turn_sends(void)
{
    check_stream(TROUPE_SLOW_CLIENT_REFUSE);
    check_stream(TROUPE_SLOW_CLIENT_DROP_OLDEST);
    check_stream(TROUPE_SLOW_CLIENT_CLOSE);
}

static void nor_is_who_reads_by_tls(void)
{
    paper_t server;
    papers_open();
    paper_make(&server, "server", "desk.test", NULL);
    const troupe_tls_identity_t identity = {NULL, server.certificate_file, server.key_file};
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    tls.identities = &identity;
    tls.identities_len = 1;
    check_tls(TROUPE_SLOW_CLIENT_REFUSE, &tls);
    check_tls(TROUPE_SLOW_CLIENT_DROP_OLDEST, &tls);
    check_tls(TROUPE_SLOW_CLIENT_CLOSE, &tls);
    paper_free(&server);
    papers_close();
}

/* Unix sockets hold little, and say at once that there is room. */
static int begin_unix(troupe_slow_client_t slow_client)
{
    static char address[64];
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-writer-%d", (int)getpid());
    begin(slow_client, address, NULL);
    return client_connect(&lobby);
}

static void who_was_slow_and_has_read_since_is_no_longer(void)
{
    static uint8_t bytes[16 * WAITING_SIZE_MAX];
    int client = begin_unix(TROUPE_SLOW_CLIENT_REFUSE);
    CHECK_TRUE(client_send(client, "f", 1));
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&record.bytes_out) > 0, STAGE_PATIENCE_MS));
    size_t size = atomic_load(&record.bytes_out);
    size_t rest = (atomic_load(&record.frames) + 1) * (4 + ANSWER_SIZE) - size;
    REQUIRE(size <= sizeof(bytes) && rest <= sizeof(bytes));
    CHECK_TRUE(client_read(client, bytes, size));
    atomic_store(&record.has_read, true);
    CHECK_TRUE(client_read(client, bytes, rest));
    (void)close(client);
    finish();
}

static void check_blunder(troupe_slow_client_t slow_client)
{
    uint8_t answer[ANSWER_SIZE];
    int client = begin_unix(slow_client);
    CHECK_TRUE(client_send(client, "b", 1));
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&record.frames) > 0, STAGE_PATIENCE_MS));
    for (uint64_t i = 0; i < atomic_load(&record.frames); i++) {
        REQUIRE(client_receive(client, answer, sizeof(answer)) == ANSWER_SIZE);
    }
    (void)close(client);
    finish();
}

static void a_frame_that_can_never_be_sent_costs_no_other(void)
{
    check_blunder(TROUPE_SLOW_CLIENT_REFUSE);
    check_blunder(TROUPE_SLOW_CLIENT_DROP_OLDEST);
    check_blunder(TROUPE_SLOW_CLIENT_CLOSE);
}

static const check_case_t cases[] = {
    CHECK_CASE(who_reads_is_not_slow_however_much_a_turn_sends),
    CHECK_CASE(nor_is_who_reads_by_tls),
    CHECK_CASE(who_was_slow_and_has_read_since_is_no_longer),
    CHECK_CASE(a_frame_that_can_never_be_sent_costs_no_other),
};

CHECK_MAIN("gateway.writer", cases)
