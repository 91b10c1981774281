/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Audiences: all members hear the same, in order, whoever of them reads slowly, comes or goes. */

#include <pthread.h>
#include <stdio.h>

#include <troupe/gateway.h>

#include "gateway/listener/listener.h"
#include "gateway/output/audience.h"
#include "lobby.h"

#define CROWD 8u
#define KEYS 10u /* Of news. */

static lobby_t lobby;
static lobby_book_t book;
static troupe_audience_t *hall, *yard;
static troupe_ref_t flooder;
static _Atomic bool joins_at_once; /* Guests do, before they have said a word. */

/* ---- a session that does what the first letter of a frame says ------------------------------- */

typedef struct flood {
    char letter;
    uint32_t len;
    uint32_t size; /* Bytes of a body, four at least: they hold its number. */
} flood_t;

static troupe_err_t guest_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    atomic_fetch_add(&book.opened, 1);
    return atomic_load(&joins_at_once) ? troupe_audience_join(self, hall) : TROUPE_OK;
}

static troupe_err_t say(troupe_actor_t *self, const char *text)
{
    return troupe_audience_send(self, hall, text, strlen(text));
}

static troupe_err_t guest_cross_borders(troupe_actor_t *self)
{
    CHECK_OK(say(self, "before"));
    CHECK_OK(troupe_audience_join(self, hall));
    CHECK_OK(say(self, "within"));
    CHECK_OK(troupe_audience_leave(self, hall));
    CHECK_OK(say(self, "after"));
    return troupe_session_send(self, "end", 3);
}

static troupe_err_t guest_mix(troupe_actor_t *self)
{
    static uint8_t large[100000];
    memset(large, 'L', sizeof(large));
    CHECK_OK(troupe_session_send(self, "1", 1));
    CHECK_OK(say(self, "2"));
    CHECK_OK(troupe_session_send(self, "3", 1));
    CHECK_OK(say(self, "4"));
    CHECK_OK(troupe_audience_send(self, hall, large, sizeof(large)));
    CHECK_OK(say(self, "5"));
    return troupe_session_send(self, "6", 1);
}

/* What its audience was sent last is more than may wait, and comes when the actor has ended. */
static troupe_err_t guest_overfill(troupe_actor_t *self)
{
    static const uint8_t body[20000];
    CHECK_OK(troupe_audience_join(self, hall));
    CHECK_OK(troupe_session_send(self, body, sizeof(body)));
    CHECK_OK(troupe_audience_send(self, hall, body, sizeof(body)));
    return troupe_session_close(self);
}

static troupe_err_t guest_err(troupe_actor_t *self)
{
    char other = 0;
    CHECK_EQ_I64(troupe_audience_leave(self, hall), TROUPE_ENOENT);
    CHECK_OK(troupe_audience_join(self, hall));
    CHECK_EQ_I64(troupe_audience_join(self, hall), TROUPE_EBUSY);
    CHECK_EQ_I64(troupe_audience_join(self, NULL), TROUPE_EINVAL);
    CHECK_EQ_I64(troupe_audience_send(self, hall, NULL, 1), TROUPE_EINVAL);
    CHECK_EQ_I64(troupe_audience_send(self, hall, &other, (size_t)1 << 30), TROUPE_ETOOBIG);
    return troupe_session_send(self, "done", 4);
}

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)state;
    const char *body = message->body;
    switch (message->size == 0 ? ' ' : body[0]) {
    case 'j':
        CHECK_OK(troupe_audience_join(self, hall));
        break;
    case 'J':
        CHECK_OK(troupe_audience_join(self, yard));
        break;
    case 'l':
        CHECK_OK(troupe_audience_leave(self, hall));
        break;
    case 's':
        return troupe_audience_send(self, hall, body, message->size);
    case 'S':
        return troupe_audience_send(self, yard, body, message->size);
    case 'b':
        return guest_cross_borders(self);
    case 'm':
        return guest_mix(self);
    case 'e':
        return guest_err(self);
    case 'o':
        return guest_overfill(self);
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
    .init = guest_init,
    .receive = guest_receive,
    .stop = guest_stop,
};

/* ---- an actor that floods the hall ----------------------------------------------------------- */

typedef struct flooder_state {
    flood_t left;
    uint32_t number;
} flooder_state_t;

static _Atomic uint32_t flooded;

#define WORK_MS 400u /* Before it floods. */

/* With the letter 'k' frames have keys, in turn. */
static troupe_err_t flooder_send(troupe_actor_t *self, const flooder_state_t *own,
                                 const uint8_t *body)
{
    return own->left.letter == 'k'
               ? troupe_audience_send_latest(self, hall, own->number % KEYS, body, own->left.size)
               : troupe_audience_send(self, hall, body, own->left.size);
}

/* No two share a round: each sends the one before on its way. */
static uint8_t large_body[40000];

/* Until the member is behind. */
static void flooder_fill(troupe_actor_t *self)
{
    while (atomic_load(&hall->waited_len) == 0) {
        CHECK_OK(troupe_audience_send(self, hall, large_body, sizeof(large_body)));
    }
}

/* And on, in the same turn, until it has caught up. */
static void flooder_outlast(troupe_actor_t *self)
{
    flooder_fill(self);
    while (atomic_load(&hall->waited_len) > 0) {
        (void)usleep(5000); /* The client reads faster than that. */
        CHECK_OK(troupe_audience_send(self, hall, large_body, sizeof(large_body)));
    }
}

static troupe_err_t flooder_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    static uint8_t bodies[TRP_DISPATCHERS_MAX][65536];
    flooder_state_t *own = state;
    uint8_t *body = bodies[trp_id_dispatcher(troupe_self(self).id)];
    if (message->size == sizeof(flood_t)) {
        memcpy(&own->left, message->body, sizeof(own->left));
        own->number = 0;
    }
    if (own->left.letter == 'o') {
        flooder_outlast(self);
        own->left.len = 0;
    }
    if (own->left.letter == 'w') {
        check_pause(WORK_MS);
        flooder_fill(self);
    }
    for (uint32_t i = 0; i < 50 && own->number < own->left.len; i++) {
        memcpy(body, &own->number, sizeof(own->number));
        CHECK_OK(flooder_send(self, own, body));
        own->number++;
    }
    if (own->number < own->left.len) {
        return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "more", 4);
    }
    atomic_fetch_add(&flooded, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t flooder_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "flooder",
    .state_size = sizeof(flooder_state_t),
    .receive = flooder_receive,
};

static void flood_with(char letter, uint32_t len, uint32_t size)
{
    const flood_t order = {letter, len, size};
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, flooder, troupe_ref_none(), TROUPE_TYPE_BYTES,
                                &order, sizeof(order), 1000));
}

static void flood(uint32_t len, uint32_t size)
{
    flood_with('f', len, size);
}

/* ---- the scene ------------------------------------------------------------------------------- */

static void begin_with(bool is_paced, uint32_t patience_ms)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    memset(&book, 0, sizeof(book));
    atomic_store(&flooded, 0);
    if (lobby.options.session.behavior == NULL) {
        lobby_prepare(&lobby, &guest_behavior);
    }
    lobby_start(&lobby);
    options.framing = lobby.options.session.framing;
    options.is_paced = is_paced;
    options.patience_ms = patience_ms;
    REQUIRE_OK(troupe_audience_open(&lobby.stage.node, &options, &hall));
    REQUIRE_OK(troupe_audience_open(&lobby.stage.node, &options, &yard));
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &flooder_behavior, NULL, &flooder));
}

static void begin(bool is_paced)
{
    begin_with(is_paced, 0);
}

static void finish(void)
{
    troupe_audience_info_t info = {.size = sizeof(info)};
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_OK(troupe_audience_get(hall, &info));
    CHECK_EQ_U64(info.members, 0);
    troupe_audience_close(&hall);
    CHECK_TRUE(hall == NULL);
    troupe_audience_close(&yard);
    lobby_close(&lobby);
    lobby.options.session.behavior = NULL;
}

static troupe_audience_info_t hall_info(void)
{
    troupe_audience_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_audience_get(hall, &info));
    return info;
}

/* Whether the next frame is that text. */
static bool hears(int fd, const char *text)
{
    char body[256];
    ssize_t size = client_receive(fd, body, sizeof(body));
    return size == (ssize_t)strlen(text) && memcmp(body, text, (size_t)size) == 0;
}

static bool tells(int fd, const char *text)
{
    return client_send(fd, text, strlen(text));
}

/* A client in the hall. */
static int enter(void)
{
    int fd = client_connect(&lobby);
    CHECK_TRUE(tells(fd, "j") && hears(fd, "j"));
    return fd;
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void all_members_hear_what_each_says_in_its_order(void)
{
    int fds[CROWD];
    begin(false);
    for (uint32_t i = 0; i < CROWD; i++) {
        fds[i] = enter();
    }
    for (uint32_t round = 0; round < 50; round++) {
        CHECK_TRUE(tells(fds[round % CROWD], "s1") && tells(fds[round % CROWD], "s2"));
        for (uint32_t i = 0; i < CROWD; i++) {
            CHECK_TRUE(hears(fds[i], "s1") && hears(fds[i], "s2"));
        }
    }
    CHECK_EQ_U64(hall_info().members, CROWD);
    CHECK_EQ_U64(hall_info().frames, 100);
    CHECK_EQ_U64(hall_info().deliveries, 100 * CROWD);
    CHECK_EQ_U64(hall_info().dropped, 0);
    for (uint32_t i = 0; i < CROWD; i++) {
        (void)close(fds[i]);
    }
    finish();
}

static void who_joins_hears_nothing_of_before_and_who_leaves_nothing_of_after(void)
{
    begin(false);
    int fd = client_connect(&lobby);
    CHECK_TRUE(tells(fd, "b") && hears(fd, "within") && hears(fd, "end"));
    (void)close(fd);
    finish();
}

static void what_a_session_says_itself_keeps_its_place(void)
{
    static char large[100000];
    begin(false);
    int fd = enter();
    for (uint32_t i = 0; i < 10; i++) {
        CHECK_TRUE(tells(fd, "m") && hears(fd, "1") && hears(fd, "2") && hears(fd, "3"));
        CHECK_TRUE(hears(fd, "4"));
        CHECK_EQ_I64(client_receive(fd, large, sizeof(large)), sizeof(large));
        CHECK_TRUE(large[0] == 'L' && large[sizeof(large) - 1] == 'L');
        CHECK_TRUE(hears(fd, "5") && hears(fd, "6"));
    }
    (void)close(fd);
    finish();
}

static void audiences_are_apart(void)
{
    begin(false);
    int one = enter();
    int two = client_connect(&lobby);
    CHECK_TRUE(tells(two, "J") && hears(two, "J"));
    CHECK_TRUE(tells(one, "S of one") && hears(two, "S of one"));
    CHECK_TRUE(tells(two, "s of two") && hears(one, "s of two"));
    CHECK_TRUE(tells(one, "J") && hears(one, "J") && tells(one, "l") && hears(one, "l"));
    CHECK_TRUE(tells(two, "s to none") && tells(two, "S to both"));
    CHECK_TRUE(hears(one, "S to both") && hears(two, "S to both"));
    (void)close(one);
    (void)close(two);
    finish();
}

static void what_can_t_be_is_refused(void)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    troupe_audience_t *none = NULL;
    begin(false);
    int fd = client_connect(&lobby);
    CHECK_TRUE(tells(fd, "e") && hears(fd, "done"));
    (void)close(fd);
    options.framing.kind = (troupe_framing_kind_t)99;
    CHECK_EQ_I64(troupe_audience_open(&lobby.stage.node, &options, &none), TROUPE_EINVAL);
    CHECK_EQ_I64(troupe_audience_open(NULL, &options, &none), TROUPE_EINVAL);
    CHECK_EQ_I64(troupe_audience_get(NULL, NULL), TROUPE_EINVAL);
    troupe_audience_close(NULL);
    troupe_audience_close(&none);
    finish();
}

static troupe_err_t stranger_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    (void)state;
    CHECK_EQ_I64(troupe_audience_join(self, hall), TROUPE_EINVAL);
    return troupe_session_send(self, message->body, message->size);
}

static void a_session_of_another_framing_is_no_member(void)
{
    static const troupe_behavior_t stranger = {
        .size = sizeof(troupe_behavior_t),
        .name = "stranger",
        .receive = stranger_receive,
    };
    troupe_listener_options_t options = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    char line[8];
    begin(false);
    options.address = "127.0.0.1:0";
    options.session.behavior = &stranger;
    options.session.framing.kind = TROUPE_FRAMING_LINE;
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &options, &listener));
    REQUIRE_OK(troupe_listener_get(&lobby.stage.node, listener, &info));
    int fd = client_connect_to(info.address);
    CHECK_TRUE(client_write(fd, "hello\r\n", 7) && client_read(fd, line, 6));
    (void)close(fd);
    finish();
}

/* Takes numbered frames until one has waited in vain for half a second or the stream ends; their numbers
 * rise. Returns how many came. */
static uint32_t take_numbers(int fd, uint32_t size)
{
    static uint8_t bodies[2][65536];
    static _Atomic uint32_t turn;
    uint8_t *body = bodies[atomic_fetch_add(&turn, 1) % 2];
    struct timeval patience = {0, 500000};
    uint32_t len = 0, next = 0;
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    for (ssize_t got = 0; (got = client_receive(fd, body, 65536)) >= 0; len++) {
        uint32_t number = 0;
        CHECK_EQ_I64(got, size);
        memcpy(&number, body, sizeof(number));
        CHECK_TRUE(number >= next);
        next = number + 1;
    }
    return len;
}

static void who_does_not_read_misses_whole_frames_and_they_are_counted(void)
{
    static const uint32_t sizes[] = {600, 40000};
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        const uint32_t len = 60000000u / sizes[i];
        lobby_prepare(&lobby, &guest_behavior);
        lobby.options.session.send_size_max = 1024 * 1024;
        begin(false);
        int fd = enter();
        flood(len, sizes[i]);
        CHECK_EVENTUALLY(atomic_load(&flooded) == 1, STAGE_PATIENCE_MS);
        uint32_t came = take_numbers(fd, sizes[i]);
        CHECK_TRUE(hall_info().dropped > 0);
        CHECK_EQ_U64(hall_info().frames, len);
        CHECK_EQ_U64(hall_info().deliveries + hall_info().dropped, len);
        CHECK_EVENTUALLY((came += take_numbers(fd, sizes[i])) == hall_info().deliveries,
                         STAGE_PATIENCE_MS);
        (void)close(fd);
        finish();
    }
}

static void who_does_not_read_may_be_sent_away(void)
{
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.send_size_max = 256 * 1024;
    lobby.options.session.slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    begin(false);
    int fd = enter();
    flood(60000, 1000);
    CHECK_EVENTUALLY(atomic_load(&book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&book.last_end), TROUPE_SESSION_SLOW);
    CHECK_EVENTUALLY(atomic_load(&flooded) == 1, STAGE_PATIENCE_MS);
    (void)close(fd);
    finish();
}

typedef struct reader {
    pthread_t thread;
    int fd;
    uint32_t len;
    uint32_t size;
    bool is_whole;
} reader_t;

static void *reader_main(void *argument)
{
    reader_t *reader = argument;
    uint8_t body[2048];
    reader->is_whole = true;
    for (uint32_t i = 0; i < reader->len && reader->is_whole; i++) {
        uint32_t number = 0;
        reader->is_whole = client_receive(reader->fd, body, sizeof(body)) == (ssize_t)reader->size;
        memcpy(&number, body, sizeof(number));
        reader->is_whole = reader->is_whole && number == i;
    }
    return NULL;
}

/* Until each has had all; then they go. */
static void read_all(reader_t *readers, uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE(pthread_create(&readers[i].thread, NULL, reader_main, &readers[i]) == 0);
    }
    for (uint32_t i = 0; i < len; i++) {
        (void)pthread_join(readers[i].thread, NULL);
        CHECK_TRUE(readers[i].is_whole);
    }
    for (uint32_t i = 0; i < len; i++) {
        (void)close(readers[i].fd);
    }
}

/* So many frames for clients that don't read yet. */
static void flood_readers(reader_t *readers, uint32_t len, uint32_t frames)
{
    for (uint32_t i = 0; i < len; i++) {
        readers[i] = (reader_t){.fd = enter(), .len = frames, .size = 1000};
    }
    flood(frames, 1000);
}

/* Far more than may wait for a client; without pace most of it would be dropped. */
static void a_paced_sender_is_as_fast_as_its_clients(void)
{
    reader_t readers[3];
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.send_size_max = 4 * 1024 * 1024;
    begin_with(true, STAGE_PATIENCE_MS);
    flood_readers(readers, TRP_ARRAY_LEN(readers), 60000);
    read_all(readers, TRP_ARRAY_LEN(readers));
    CHECK_EQ_U64(hall_info().dropped, 0);
    finish();
}

/* A crowd that bears one straggler, and never gives it up. */
static void begin_patiently(uint32_t send_size_max, size_t output_size_max)
{
    lobby_prepare(&lobby, &guest_behavior);
    lobby.output_size_max = output_size_max;
    lobby.runtime.dispatchers = 1;
    lobby.options.session.send_size_max = send_size_max;
    begin_with(true, UINT32_MAX);
}

/* More than its socket takes. */
static void a_straggler_holds_nobody_up(void)
{
    reader_t readers[CROWD];
    begin_patiently(24 * 1024 * 1024, 0);
    flood_readers(readers, CROWD, 8000);
    read_all(&readers[1], CROWD - 1);
    read_all(&readers[0], 1);
    finish();
}

static void *read_late(void *argument)
{
    check_pause(500);
    return reader_main(argument);
}

static void check_late_reader(void)
{
    reader_t readers[CROWD];
    flood_readers(readers, CROWD, 10000);
    REQUIRE(pthread_create(&readers[0].thread, NULL, read_late, &readers[0]) == 0);
    read_all(&readers[1], CROWD - 1);
    (void)pthread_join(readers[0].thread, NULL);
    CHECK_TRUE(readers[0].is_whole);
    CHECK_EQ_U64(hall_info().dropped, 0);
    (void)close(readers[0].fd);
    finish();
}

static void a_straggler_is_waited_for_before_it_misses_anything(void)
{
    begin_patiently(2 * 1024 * 1024, 0);
    check_late_reader();
}

static void a_straggler_is_waited_for_before_the_node_has_no_room(void)
{
    begin_patiently(24 * 1024 * 1024, (size_t)3 * 1024 * 1024);
    check_late_reader();
}

static void a_paced_sender_does_not_wait_for_clients_that_take_nothing(void)
{
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.send_size_max = 1024 * 1024;
    begin(true);
    int fd = enter();
    flood(60000, 1000);
    CHECK_EVENTUALLY(atomic_load(&flooded) == 1, STAGE_PATIENCE_MS);
    CHECK_TRUE(hall_info().dropped > 0);
    (void)close(fd);
    finish();
}

static void a_paced_sender_goes_on_when_the_last_client_goes(void)
{
    begin(true);
    for (uint32_t i = 0; i < 5; i++) {
        int fd = enter();
        flood(20000, 1000);
        client_reset(fd);
        CHECK_EVENTUALLY(atomic_load(&flooded) == i + 1, STAGE_PATIENCE_MS);
        CHECK_EVENTUALLY(hall_info().members == 0, STAGE_PATIENCE_MS);
    }
    finish();
}

/* It was told to wait, and then there was nothing to wait for. */
static void a_paced_sender_does_not_wait_for_who_caught_up_in_its_turn(void)
{
    static uint8_t bytes[65536];
    lobby_prepare(&lobby, &guest_behavior);
    lobby.runtime.dispatchers = 1; /* So that the member gets each round at once. */
    begin_with(true, STAGE_PATIENCE_MS);
    int fd = enter();
    flood_with('o', 0, 0);
    CHECK_EVENTUALLY(atomic_load(&hall->waited_len) == 1, STAGE_PATIENCE_MS);
    while (atomic_load(&flooded) == 0) {
        (void)recv(fd, bytes, sizeof(bytes), MSG_DONTWAIT);
    }
    flood(1, 1000);
    CHECK_EVENTUALLY(atomic_load(&flooded) == 2, STAGE_PATIENCE_MS);
    (void)close(fd);
    finish();
}

static void a_client_has_its_patience_from_when_it_fell_behind(void)
{
    const uint32_t patience_ms = 300;
    lobby_prepare(&lobby, &guest_behavior);
    lobby.runtime.dispatchers = 1;
    begin_with(true, patience_ms);
    int fd = enter();
    uint64_t begin = check_now_ms();
    flood_with('w', 0, 0);
    CHECK_EVENTUALLY(atomic_load(&flooded) == 1, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&hall->waited_len) == 0, STAGE_PATIENCE_MS);
    CHECK_GE_U64(check_now_ms() - begin, WORK_MS + patience_ms - 10);
    (void)close(fd);
    finish();
}

static void members_may_end_in_the_middle(void)
{
    begin(false);
    for (uint32_t round = 0; round < 10; round++) {
        int fds[CROWD];
        for (uint32_t i = 0; i < CROWD; i++) {
            fds[i] = enter();
        }
        flood(5000, 100 + 500 * (round % 2));
        for (uint32_t i = 0; i < CROWD; i++) {
            uint8_t body[1000];
            for (uint32_t n = 0; n < i * 50; n++) {
                CHECK_TRUE(client_receive(fds[i], body, sizeof(body)) > 0);
            }
            if (i % 2 == 0) {
                client_reset(fds[i]);
            } else {
                (void)close(fds[i]);
            }
        }
        CHECK_EVENTUALLY(atomic_load(&flooded) == round + 1, STAGE_PATIENCE_MS);
        CHECK_EVENTUALLY(hall_info().members == 0, STAGE_PATIENCE_MS);
    }
    finish();
}

static void a_member_that_ends_may_be_sent_away_for_its_last_round(void)
{
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.send_size_max = 30000;
    lobby.options.session.slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    begin(false);
    for (uint32_t i = 0; i < 20; i++) {
        int fd = client_connect(&lobby);
        CHECK_TRUE(tells(fd, "o"));
        CHECK_EVENTUALLY(atomic_load(&book.closed) == i + 1, STAGE_PATIENCE_MS);
        (void)close(fd);
    }
    int fd = enter();
    (void)close(fd);
    finish();
}

static void a_runtime_that_ends_amid_it_leaves_nothing(void)
{
    begin(false);
    int fds[CROWD];
    for (uint32_t i = 0; i < CROWD; i++) {
        fds[i] = enter();
    }
    flood(1000000, 500);
    CHECK_EVENTUALLY(hall_info().deliveries > 1000, STAGE_PATIENCE_MS);
    lobby.stage.memory_before += 2; /* The audiences outlive it. */
    stage_close_hard(&lobby.stage);
    trp_gateway_destroy(&lobby.gateway);
    for (uint32_t i = 0; i < CROWD; i++) {
        (void)close(fds[i]);
    }
    troupe_audience_close(&hall); /* After the node. */
    troupe_audience_close(&yard);
    CHECK_EQ_I64(trp_memory_live(), lobby.memory_before);
    lobby.options.session.behavior = NULL;
}

/* The default, but for its length. */
static void shorten_the_first_silence(uint32_t ms)
{
    trp_gateway_listener_t *listener = trp_gateway_find(lobby.gateway, lobby.listener.id);
    REQUIRE(listener != NULL && listener->source.rules.timeouts.lets_listen);
    listener->source.rules.timeouts.first_ns = trp_clock_from_ms(ms);
    trp_gateway_listener_unref(&listener);
    (void)lobby_traffic(&lobby); /* Each dispatcher was asked, and sees it. */
}

/* The one who came first, and would have to go first, is there to listen. */
static void a_member_may_be_silent_from_the_beginning_though_nobody_says_anything(void)
{
    lobby_prepare(&lobby, &guest_behavior);
    lobby.runtime.dispatchers = 1;
    begin(false);
    shorten_the_first_silence(300);
    atomic_store(&joins_at_once, true);
    int member = client_connect(&lobby);
    CHECK_EVENTUALLY(hall_info().members == 1, STAGE_PATIENCE_MS);
    atomic_store(&joins_at_once, false);
    int other = client_connect(&lobby);
    CHECK_TRUE(client_is_closed(other));
    CHECK_EQ_I64(atomic_load(&book.last_end), TROUPE_SESSION_IDLE);
    CHECK_EQ_U64(atomic_load(&book.closed), 1);
    CHECK_TRUE(tells(member, "here") && hears(member, "here"));
    (void)close(member);
    (void)close(other);
    finish();
}

/* Frames of all sizes: such that are copied, such that share a round, and such that are alone in theirs. */
static void a_slow_member_gets_the_latest_of_each_key(void)
{
    static const uint32_t sizes[] = {8, 500, 20000, 65536};
    static uint8_t body[70000];
    static char address[64];
    (void)snprintf(address, sizeof(address), "unix:/tmp/troupe-audience-%d", (int)getpid());
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.address = address; /* It holds little: the member is soon behind. */
    begin(false);
    int fd = enter();
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        flood(1000, 1000);
        CHECK_EVENTUALLY(hall_info().deliveries == 3000 * i + 1000, STAGE_PATIENCE_MS);
        flood_with('k', 2000, sizes[i]);
        CHECK_EVENTUALLY(hall_info().deliveries == 3000 * (i + 1), STAGE_PATIENCE_MS);
        for (uint32_t at = 0; at < 1000; at++) {
            REQUIRE(client_receive(fd, body, sizeof(body)) == 1000);
        }
        for (uint32_t key = 0; key < KEYS; key++) {
            uint32_t number = 0;
            CHECK_TRUE(client_receive(fd, body, sizeof(body)) > 0);
            memcpy(&number, body, sizeof(number));
            CHECK_EQ_U64(number, 2000 - KEYS + key);
        }
    }
    CHECK_EQ_U64(hall_info().dropped, 0);
    (void)close(fd);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(all_members_hear_what_each_says_in_its_order),
    CHECK_CASE(who_joins_hears_nothing_of_before_and_who_leaves_nothing_of_after),
    CHECK_CASE(what_a_session_says_itself_keeps_its_place),
    CHECK_CASE(audiences_are_apart),
    CHECK_CASE(a_slow_member_gets_the_latest_of_each_key),
    CHECK_CASE(what_can_t_be_is_refused),
    CHECK_CASE(a_session_of_another_framing_is_no_member),
    CHECK_CASE(a_member_may_be_silent_from_the_beginning_though_nobody_says_anything),
    CHECK_CASE(who_does_not_read_misses_whole_frames_and_they_are_counted),
    CHECK_CASE(who_does_not_read_may_be_sent_away),
    CHECK_CASE(a_paced_sender_is_as_fast_as_its_clients),
    CHECK_CASE(a_paced_sender_does_not_wait_for_clients_that_take_nothing),
    CHECK_CASE(a_paced_sender_goes_on_when_the_last_client_goes),
    CHECK_CASE(a_paced_sender_does_not_wait_for_who_caught_up_in_its_turn),
    CHECK_CASE(a_straggler_is_waited_for_before_the_node_has_no_room),
    CHECK_CASE(a_straggler_holds_nobody_up),
    CHECK_CASE(a_straggler_is_waited_for_before_it_misses_anything),
    CHECK_CASE(a_client_has_its_patience_from_when_it_fell_behind),
    CHECK_CASE(members_may_end_in_the_middle),
    CHECK_CASE(a_member_that_ends_may_be_sent_away_for_its_last_round),
    CHECK_CASE(a_runtime_that_ends_amid_it_leaves_nothing),
};

CHECK_MAIN("gateway.audience", cases)
