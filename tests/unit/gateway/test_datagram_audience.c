/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Audiences whose members talk UDP: each frame is a datagram, in order, also beside members that talk TCP. */

#include <stdio.h>

#include <troupe/gateway.h>

#include "base/random.h"
#include "udp.h"

#define CROWD 20u
#define KEYS 10u
#define HEAD 4u /* Bytes of the framing, where there is one. */

static lobby_t lobby;
static lobby_book_t book;
static troupe_audience_t *hall;
static troupe_ref_t speaker;

/* ---- a session that does what the first letter of a datagram says ------------------------------ */

static troupe_err_t say(troupe_actor_t *self, const char *text)
{
    return troupe_audience_send(self, hall, text, strlen(text));
}

static troupe_err_t guest_cross_borders(troupe_actor_t *self)
{
    CHECK_OK(say(self, "before"));
    CHECK_OK(troupe_audience_join(self, hall));
    CHECK_ERR(troupe_audience_join(self, hall), TROUPE_EBUSY);
    CHECK_OK(say(self, "within"));
    CHECK_OK(troupe_audience_leave(self, hall));
    CHECK_OK(say(self, "after"));
    return troupe_session_send(self, "end", 3);
}

static troupe_err_t guest_mix(troupe_actor_t *self)
{
    CHECK_OK(troupe_session_send(self, "1", 1));
    CHECK_OK(say(self, "2"));
    CHECK_OK(troupe_session_send(self, "3", 1));
    CHECK_OK(troupe_audience_send_latest(self, hall, 7, "4", 1));
    CHECK_OK(say(self, "5"));
    return troupe_session_send(self, "6", 1);
}

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)state;
    const char *body = message->body;
    CHECK_OK(troupe_session_confirm(self));
    switch (message->size == 0 ? ' ' : body[0]) {
    case 'j':
        CHECK_OK(troupe_audience_join(self, hall));
        break;
    case 's':
        return troupe_audience_send(self, hall, body, message->size);
    case 'b':
        return guest_cross_borders(self);
    case 'm':
        return guest_mix(self);
    case 'q':
        return troupe_session_close(self);
    default:
        break;
    }
    return troupe_session_send(self, message->body, message->size);
}

static void guest_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&book, self);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .receive = guest_receive,
    .stop = guest_stop,
};

/* ---- an actor that speaks to the hall ---------------------------------------------------------- */

typedef struct speech {
    bool has_keys;
    uint32_t len;
    uint32_t sizes[500]; /* In turn; a body begins with its number, if it has room. */
    uint32_t sizes_len;
} speech_t;

static _Atomic uint64_t spoken; /* Frames. */

static troupe_err_t speak(troupe_actor_t *self, const speech_t *speech, uint32_t number)
{
    static uint8_t body[70000];
    uint32_t size = speech->sizes[number % speech->sizes_len];
    memset(body, (int)number, size);
    memcpy(body, &number, size < sizeof(number) ? size : sizeof(number));
    atomic_fetch_add(&spoken, 1);
    return speech->has_keys ? troupe_audience_send_latest(self, hall, number % KEYS, body, size)
                            : troupe_audience_send(self, hall, body, size);
}

static troupe_err_t speaker_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    speech_t speech;
    (void)state;
    REQUIRE_EQ_U64(message->size, sizeof(speech));
    memcpy(&speech, message->body, sizeof(speech));
    for (uint32_t i = 0; i < speech.len; i++) {
        CHECK_OK(speak(self, &speech, i));
    }
    return TROUPE_OK;
}

static const troupe_behavior_t speaker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "speaker",
    .receive = speaker_receive,
};

static void tell_speaker(const speech_t *speech)
{
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, speaker, troupe_ref_none(), TROUPE_TYPE_BYTES,
                                speech, sizeof(*speech), 1000));
}

/* ---- the scene ------------------------------------------------------------------------------- */

static void prepare(void)
{
    memset(&book, 0, sizeof(book));
    atomic_store(&spoken, 0);
    kernel_reset();
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
}

static void begin(bool is_paced)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    lobby_start(&lobby);
    options.framing = lobby.options.session.framing;
    options.is_paced = is_paced;
    options.patience_ms = STAGE_PATIENCE_MS;
    REQUIRE_OK(troupe_audience_open(&lobby.stage.node, &options, &hall));
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &speaker_behavior, NULL, &speaker));
    (void)stage_stats(&lobby.stage); /* So that every dispatcher sees `hall` and `speaker`. */
}

static troupe_audience_info_t hall_info(void)
{
    troupe_audience_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_audience_get(hall, &info));
    return info;
}

static void finish(int *clients, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        (void)close(clients[i]);
    }
    troupe_port_poison(lobby.stage.port, lobby.listener);
    CHECK_TRUE(stage_is_gone(&lobby.stage, lobby.listener));
    CHECK_EQ_U64(hall_info().members, 0);
    CHECK_EQ_U64(atomic_load(&lobby.stage.node.runtime->depot->output), 0);
    troupe_audience_close(&hall);
    lobby_close(&lobby);
}

/* Clients in the hall. */
static void enter(int *clients, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        clients[i] = udp_open_to(lobby_info(&lobby).address);
        check_echo(clients[i], "j");
    }
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void all_members_hear_what_each_says_in_its_order(void)
{
    int clients[CROWD];
    prepare();
    begin(false);
    enter(clients, CROWD);
    for (uint32_t round = 0; round < 50; round++) {
        CHECK_TRUE(udp_send(clients[round % CROWD], "s1", 2));
        CHECK_TRUE(udp_send(clients[round % CROWD], "s and 2", 7));
        for (uint32_t i = 0; i < CROWD; i++) {
            check_answer(clients[i], "s1", 2);
            check_answer(clients[i], "s and 2", 7);
        }
    }
    CHECK_EQ_U64(hall_info().members, CROWD);
    CHECK_EQ_U64(hall_info().frames, 100);
    CHECK_EQ_U64(hall_info().deliveries, 100 * CROWD);
    CHECK_EQ_U64(hall_info().dropped, 0);
    CHECK_EQ_U64(lobby_traffic(&lobby).frames_out, 101 * CROWD);
    finish(clients, CROWD);
}

static void who_joins_hears_nothing_of_before_and_who_leaves_nothing_of_after(void)
{
    prepare();
    begin(false);
    int client = udp_open_to(lobby_info(&lobby).address);
    CHECK_TRUE(udp_send(client, "b", 1));
    check_answer(client, "within", 6);
    check_answer(client, "end", 3);
    finish(&client, 1);
}

static void what_a_session_says_itself_keeps_its_place(void)
{
    int clients[2];
    prepare();
    begin(false);
    enter(clients, 2);
    for (uint32_t i = 0; i < 10; i++) {
        CHECK_TRUE(udp_send(clients[0], "m", 1));
        for (const char *next = "123456"; *next != '\0'; next++) {
            check_answer(clients[0], next, 1);
        }
        check_answer(clients[1], "2", 1);
        check_answer(clients[1], "4", 1);
        check_answer(clients[1], "5", 1);
    }
    finish(clients, 2);
}

static void check_speech(int client, const speech_t *speech)
{
    static uint8_t body[70000];
    for (uint32_t i = 0; i < speech->len; i++) {
        uint32_t size = speech->sizes[i % speech->sizes_len];
        uint32_t number = i;
        REQUIRE(CHECK_EQ_I64(recv(client, body, sizeof(body), 0), size));
        memcpy(&number, body, size < sizeof(number) ? size : sizeof(number));
        REQUIRE(CHECK_EQ_U64(size < sizeof(number) ? i : number, i));
        REQUIRE(size <= sizeof(number) || body[size - 1] == (uint8_t)i);
    }
}

/* Empty ones, those that are copied, those that share a body, and the largest. */
static void a_frame_of_any_size_is_a_datagram(void)
{
    int clients[3];
    speech_t speech = {.len = 300, .sizes_len = 300};
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    prepare();
    begin(false);
    enter(clients, 3);
    for (uint32_t round = 0; round < 20; round++) {
        uint32_t size = 32;
        for (uint32_t i = 0; i < speech.len; i++) {
            if (trp_random_below(&random, 20) == 0) {
                size = (uint32_t)trp_random_below(&random, 1400);
            }
            speech.sizes[i] = size;
        }
        speech.sizes[trp_random_below(&random, 300)] = 0;
        speech.sizes[trp_random_below(&random, 300)] = TRP_DATAGRAM_SIZE_MAX;
        speech.has_keys = round % 2 == 1;
        tell_speaker(&speech);
        for (uint32_t i = 0; i < 3; i++) {
            check_speech(clients[i], &speech);
        }
    }
    CHECK_EQ_U64(hall_info().dropped, 0);
    speech = (speech_t){.len = 1, .sizes = {TRP_DATAGRAM_SIZE_MAX + 1}, .sizes_len = 1};
    tell_speaker(&speech); /* No datagram can be so large. */
    CHECK_EVENTUALLY(hall_info().dropped == 3, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(lobby_traffic(&lobby).frames_refused, 3);
    finish(clients, 3);
}

static void a_round_to_all_takes_few_system_calls(void)
{
    int clients[CROWD];
    const speech_t speech = {.len = 640, .sizes = {100}, .sizes_len = 1};
    prepare();
    begin(false);
    enter(clients, CROWD);
    uint64_t before = atomic_load(&sent_calls);
    tell_speaker(&speech);
    for (uint32_t i = 0; i < CROWD; i++) {
        check_speech(clients[i], &speech);
    }
    /* Ten runs of 64 datagrams a client, 64 of them a call, on each of the dispatchers. */
    CHECK_LT_U64(atomic_load(&sent_calls) - before, 10 * CROWD / 64 + 10);
    finish(clients, CROWD);
}

/* ---- beside streams -------------------------------------------------------------------------- */

static void streams_and_datagrams_hear_the_same(void)
{
    char bytes[64];
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    int clients[2];
    prepare();
    lobby.options.session.framing.kind = TROUPE_FRAMING_LENGTH;
    lobby.options.session.framing.length_size = HEAD;
    begin(false);
    lobby.options.session.transport = TROUPE_TRANSPORT_STREAM;
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &listener));
    REQUIRE_OK(troupe_listener_get(&lobby.stage.node, listener, &info));
    int stream = client_connect_to(info.address);
    CHECK_TRUE(client_send(stream, "j", 1));
    CHECK_EQ_I64(client_receive(stream, bytes, sizeof(bytes)), 1);
    for (size_t i = 0; i < 2; i++) {
        clients[i] = udp_open_to(lobby_info(&lobby).address);
        CHECK_TRUE(udp_send(clients[i], "\1\0\0\0j", 5));
        check_answer(clients[i], "\1\0\0\0j", 5);
    }
    for (uint32_t round = 0; round < 50; round++) {
        CHECK_TRUE(client_send(stream, "s1", 2) && client_send(stream, "s22", 3));
        CHECK_EQ_I64(client_receive(stream, bytes, sizeof(bytes)), 2);
        CHECK_EQ_I64(client_receive(stream, bytes, sizeof(bytes)), 3);
        check_answer(clients[0], "\2\0\0\0s1", 6);
        check_answer(clients[0], "\3\0\0\0s22", 7);
        check_answer(clients[1], "\2\0\0\0s1", 6);
        check_answer(clients[1], "\3\0\0\0s22", 7);
        CHECK_TRUE(udp_send(clients[round % 2], "\2\0\0\0s3", 6));
        CHECK_EQ_I64(client_receive(stream, bytes, sizeof(bytes)), 2);
        check_answer(clients[0], "\2\0\0\0s3", 6);
        check_answer(clients[1], "\2\0\0\0s3", 6);
    }
    CHECK_EQ_U64(hall_info().deliveries, 3 * 150);
    (void)close(stream);
    CHECK_EVENTUALLY(hall_info().members == 2, STAGE_PATIENCE_MS);
    finish(clients, 2);
}

/* ---- a socket that is full ------------------------------------------------------------------- */

static void what_finds_no_room_is_counted_and_the_rest_comes(void)
{
    static uint8_t body[100];
    int clients[2];
    const speech_t speech = {.len = 10000, .sizes = {100}, .sizes_len = 1};
    prepare();
    lobby.options.session.send_size_max = 100000;
    begin(false);
    enter(clients, 2);
    atomic_store(&refuse_all, EAGAIN);
    tell_speaker(&speech);
    CHECK_EVENTUALLY(hall_info().deliveries + hall_info().dropped == 20000, STAGE_PATIENCE_MS);
    CHECK_GT_U64(hall_info().dropped, 17900);
    troupe_traffic_t traffic = lobby_traffic(&lobby);
    CHECK_EQ_U64(traffic.sent.waiting, hall_info().deliveries);
    CHECK_EQ_U64(traffic.frames_refused, hall_info().dropped);
    atomic_store(&refuse_all, 0);
    for (uint64_t came = 0; came < traffic.sent.waiting; came++) {
        REQUIRE(recv(clients[came % 2], body, sizeof(body), 0) == sizeof(body));
    }
    finish(clients, 2);
}

static void a_full_socket_is_for_the_latest_of_each_key(void)
{
    int clients[2];
    speech_t speech = {.has_keys = true, .len = 1000, .sizes = {100, 3000}, .sizes_len = 2};
    prepare();
    begin(false);
    enter(clients, 2);
    atomic_store(&refuse_all, EAGAIN);
    CHECK_TRUE(udp_send(clients[0], "s", 1)); /* So that each door finds out. */
    CHECK_EVENTUALLY(hall_info().deliveries == 2, STAGE_PATIENCE_MS);
    check_rest();
    tell_speaker(&speech);
    CHECK_EVENTUALLY(hall_info().deliveries == 2002, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(lobby_traffic(&lobby).sent.unsent[TROUPE_UNSENT_REPLACED] == 2 * 990,
                     STAGE_PATIENCE_MS);
    atomic_store(&refuse_all, 0);
    for (uint32_t i = 0; i < 2; i++) {
        check_answer(clients[i], "s", 1);
        for (uint32_t key = 0; key < KEYS; key++) {
            static uint8_t body[4000];
            uint32_t number = 0;
            CHECK_EQ_I64(recv(clients[i], body, sizeof(body), 0), speech.sizes[key % 2]);
            memcpy(&number, body, sizeof(number));
            CHECK_EQ_U64(number, 990 + key);
        }
    }
    finish(clients, 2);
}

/* It is parked when it has spoken while a member was behind, which it may find out a speech later. */
static void a_paced_speaker_waits_for_the_socket(void)
{
    int clients[2];
    const speech_t speech = {.len = 300, .sizes = {1000}, .sizes_len = 1};
    prepare();
    begin(true);
    enter(clients, 2);
    atomic_store(&refuse_all, EAGAIN);
    tell_speaker(&speech); /* It is more than a member may be behind by. */
    /* Their dispatcher may be another, and late: by its answer it has found that out. */
    CHECK_EVENTUALLY(lobby_traffic(&lobby).sent.waiting == 600, STAGE_PATIENCE_MS);
    for (uint32_t i = 1; i < 5; i++) {
        tell_speaker(&speech);
    }
    for (int i = 0; i < 50; i++) {
        check_rest();
    }
    CHECK_LT_U64(atomic_load(&spoken), 3 * 300);
    atomic_store(&refuse_all, 0);
    for (uint32_t i = 0; i < 10; i++) {
        check_speech(clients[i % 2], &speech);
    }
    CHECK_EQ_U64(hall_info().dropped, 0);
    finish(clients, 2);
}

/* ---- ends ------------------------------------------------------------------------------------ */

static void members_may_end_in_the_middle(void)
{
    const speech_t speech = {.len = 3000, .sizes = {100, 100, 700}, .sizes_len = 3};
    int clients[CROWD];
    prepare();
    begin(false);
    for (uint64_t round = 1; round <= 10; round++) {
        enter(clients, CROWD);
        tell_speaker(&speech);
        for (uint32_t i = 0; i < CROWD; i++) {
            CHECK_TRUE(udp_send(clients[i], "q", 1));
            (void)close(clients[i]);
        }
        CHECK_EVENTUALLY(atomic_load(&book.closed) == round * CROWD, STAGE_PATIENCE_MS);
    }
    CHECK_EVENTUALLY(hall_info().members == 0, STAGE_PATIENCE_MS);
    finish(NULL, 0);
}

static void a_runtime_that_ends_amid_it_leaves_nothing(void)
{
    const speech_t speech = {.len = 5000, .sizes = {100, 3000}, .sizes_len = 2};
    int clients[CROWD];
    prepare();
    begin(false);
    enter(clients, CROWD);
    atomic_store(&refuse_all, EAGAIN);
    tell_speaker(&speech);
    CHECK_EVENTUALLY(hall_info().deliveries > 1000, STAGE_PATIENCE_MS);
    lobby.stage.memory_before += 1; /* The audience outlives it. */
    stage_close_hard(&lobby.stage);
    trp_gateway_destroy(&lobby.gateway);
    troupe_audience_close(&hall);
    CHECK_EQ_I64(trp_memory_live(), lobby.memory_before);
    for (uint32_t i = 0; i < CROWD; i++) {
        (void)close(clients[i]);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(all_members_hear_what_each_says_in_its_order),
    CHECK_CASE(who_joins_hears_nothing_of_before_and_who_leaves_nothing_of_after),
    CHECK_CASE(what_a_session_says_itself_keeps_its_place),
    CHECK_CASE(a_frame_of_any_size_is_a_datagram),
    CHECK_CASE(a_round_to_all_takes_few_system_calls),
    CHECK_CASE(streams_and_datagrams_hear_the_same),
    CHECK_CASE(what_finds_no_room_is_counted_and_the_rest_comes),
    CHECK_CASE(a_full_socket_is_for_the_latest_of_each_key),
    CHECK_CASE(a_paced_speaker_waits_for_the_socket),
    CHECK_CASE(members_may_end_in_the_middle),
    CHECK_CASE(a_runtime_that_ends_amid_it_leaves_nothing),
};

CHECK_MAIN("gateway.datagram_audience", cases)
