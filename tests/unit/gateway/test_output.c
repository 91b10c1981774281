/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What becomes of frames whose client does not read: whatever happens, each is written, waits, or is counted
 * by the reason for which it never left. */

#include <stdio.h>

#include <troupe/gateway.h>

#include "base/clock.h"
#include "gateway/listener/listener.h"
#include "gateway/output/output.h"
#include "gateway/shard.h"
#include "tls_client.h"

/* ---- a session that sends as many frames as it is asked for ----------------------------------- */

#define FRAME_SIZE_MAX 100000u

/* What a client asks for; anything else comes back.
 *
 *     'f'  frames
 *     's'  the same by reference, each a body of its own
 *     'a'  the same to an audience that the session joins
 *     'c'  the same, and the session closes */
typedef struct order {
    char what;
    uint32_t len;
    uint32_t size;
} order_t;

typedef struct record {
    lobby_book_t book;
    _Atomic uint64_t orders;
    _Atomic uint64_t refused;
    _Atomic uint64_t most; /* That waited for all clients after a frame was sent. */
    _Atomic uint64_t ends[TROUPE_SESSION_SLOW + 1];
} record_t;

static record_t record;
static troupe_audience_t *audience;

typedef struct speaker {
    uint32_t next; /* Number of the next frame. */
} speaker_t;

static troupe_err_t speaker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    atomic_fetch_add(&record.book.opened, 1);
    return TROUPE_OK;
}

static uint64_t sum_unsent(const troupe_frames_sent_t *sent)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < TROUPE_UNSENT_LEN; i++) {
        sum += sent->unsent[i];
    }
    return sum;
}

static void check_session(troupe_actor_t *self)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_session_get(self, &info));
    CHECK_EQ_U64(info.frames_out, info.sent.written + info.sent.waiting + sum_unsent(&info.sent));
    CHECK_EQ_I64(info.waiting_size > 0, info.sent.waiting > 0);
}

/* A frame is full of its number. */
static void frame_fill(uint32_t *frame, uint32_t size, uint32_t number)
{
    for (uint32_t i = 0; i < size / sizeof(number); i++) {
        frame[i] = number;
    }
}

static void note_waiting(const troupe_actor_t *self)
{
    const trp_gateway_shard_t *front = trp_gateway_session_of(self)->shard;
    uint64_t size = atomic_load(&front->memory.pool->depot->output);
    uint64_t most = atomic_load(&record.most);
    while (size > most && !atomic_compare_exchange_weak(&record.most, &most, size)) {
    }
}

static troupe_err_t speaker_send_shared(troupe_actor_t *self, const void *frame, size_t size)
{
    troupe_body_t *body = NULL;
    troupe_err_t err = troupe_body_create(self, TROUPE_TYPE_BYTES, frame, size, &body);
    if (err == TROUPE_OK) {
        err = troupe_session_send_shared(self, body);
        troupe_body_unref(&body);
    }
    return err;
}

static troupe_err_t speaker_send_frame(troupe_actor_t *self, char what, const void *frame,
                                       size_t size)
{
    switch (what) {
    case 's':
        return speaker_send_shared(self, frame, size);
    case 'a':
        return troupe_audience_send(self, audience, frame, size);
    default:
        return troupe_session_send(self, frame, size);
    }
}

static troupe_err_t speaker_send(troupe_actor_t *self, speaker_t *speaker, const order_t *order)
{
    uint32_t frame[FRAME_SIZE_MAX / sizeof(uint32_t)];
    if (order->what == 'a') {
        CHECK_OK(troupe_audience_join(self, audience));
    }
    for (uint32_t i = 0; i < order->len; i++) {
        frame_fill(frame, order->size, speaker->next++);
        troupe_err_t err = speaker_send_frame(self, order->what, frame, order->size);
        atomic_fetch_add(&record.refused, err != TROUPE_OK ? 1 : 0);
        note_waiting(self);
    }
    check_session(self);
    atomic_fetch_add(&record.orders, 1);
    return order->what == 'c' ? troupe_session_close(self) : TROUPE_OK;
}

static troupe_err_t speaker_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    order_t order;
    if (message->size != sizeof(order)) {
        return troupe_session_send(self, message->body, message->size);
    }
    memcpy(&order, message->body, sizeof(order));
    return speaker_send(self, state, &order);
}

static void speaker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)state;
    (void)reason;
    CHECK_OK(troupe_session_get(self, &info));
    atomic_fetch_add(&record.ends[info.end], 1);
    check_session(self);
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
static char unix_address[64];

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    lobby_prepare(&lobby, &speaker_behavior);
}

/* Unix sockets hold little: what their clients don't read waits in the session. */
static void prepare_unix(void)
{
    prepare();
    (void)snprintf(unix_address, sizeof(unix_address), "unix:/tmp/troupe-output-%d", (int)getpid());
    lobby.options.address = unix_address;
}

static void ask(int client, char what, uint32_t len, uint32_t size)
{
    order_t order;
    memset(&order, 0, sizeof(order));
    order.what = what;
    order.len = len;
    order.size = size;
    REQUIRE(client_send(client, &order, sizeof(order)));
}

static void check_echo(int client)
{
    char body[8];
    CHECK_TRUE(client_send(client, "echo", 4));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4);
}

/* When all sessions have ended nothing waits any more; what is left must be of that reason. */
static troupe_traffic_t check_all_gone(uint64_t reasons)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    troupe_traffic_t traffic = lobby_traffic(&lobby);
    CHECK_EQ_U64(traffic.frames_out, traffic.sent.written + sum_unsent(&traffic.sent));
    CHECK_EQ_U64(traffic.sent.waiting, 0);
    for (uint32_t i = 0; i < TROUPE_UNSENT_LEN; i++) {
        CHECK_EQ_I64(traffic.sent.unsent[i] > 0, (reasons >> i & 1) != 0);
    }
    return traffic;
}

#define REASON(name) (UINT64_C(1) << TROUPE_UNSENT_##name)

/* ---- ends of all kinds ----------------------------------------------------------------------- */

static void what_a_client_takes_is_written(void)
{
    static uint8_t body[10000];
    prepare();
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    ask(client, 'f', 1000, 8);
    ask(client, 'c', 100, sizeof(body));
    for (uint32_t i = 0; i < 1100; i++) {
        CHECK_TRUE(client_receive(client, body, sizeof(body)) > 0);
    }
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    CHECK_EQ_U64(check_all_gone(0).frames_out, 1100);
    lobby_close(&lobby);
}

static void what_waited_for_a_broken_connection_is_lost(void)
{
    prepare_unix();
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    ask(client, 'f', 2000, 1000);
    CHECK_EVENTUALLY(atomic_load(&record.orders) == 1, STAGE_PATIENCE_MS);
    (void)close(client);
    CHECK_EQ_U64(check_all_gone(REASON(LOST)).frames_out, 2000);
    lobby_close(&lobby);
}

static void what_waited_for_a_client_that_is_sent_away_is_counted(void)
{
    prepare_unix();
    lobby.options.session.slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    lobby.options.session.send_size_max = 1000000;
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    ask(client, 'f', 2000, 1000);
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(check_all_gone(REASON(SLOW)).frames_out, 2000 - atomic_load(&record.refused));
    (void)close(client);
    lobby_close(&lobby);
}

/* It is given 10 s for what is left. */
static void what_a_client_does_not_take_after_the_end_is_late(void)
{
    prepare_unix();
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    ask(client, 'c', 2000, 1000);
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(check_all_gone(REASON(LATE)).frames_out, 2000);
    (void)close(client);
    lobby_close(&lobby);
}

/* Nobody can be asked any more then: the counters are looked at directly. */
static void what_waits_when_the_node_stops_is_counted(void)
{
    prepare_unix();
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    ask(client, 'f', 2000, 1000);
    CHECK_EVENTUALLY(atomic_load(&record.orders) == 1, STAGE_PATIENCE_MS);
    trp_gateway_listener_t *listener = trp_gateway_find(lobby.gateway, lobby.listener.id);
    REQUIRE(listener != NULL);
    troupe_port_close(&lobby.stage.port);
    trp_runtime_stop(lobby.stage.node.runtime);
    const trp_session_origin_past_t *past = &listener->source.past;
    uint64_t stopped = atomic_load(&past->unsent[TROUPE_UNSENT_STOPPED]);
    CHECK_GT_U64(stopped, 0);
    CHECK_EQ_U64(atomic_load(&past->frames_out), 2000);
    CHECK_EQ_U64(atomic_load(&past->written) + stopped, 2000);
    trp_gateway_listener_unref(&listener);
    trp_runtime_destroy(&lobby.stage.node.runtime);
    trp_gateway_destroy(&lobby.gateway);
    CHECK_EQ_I64(trp_memory_live(), lobby.memory_before);
    (void)close(client);
}

/* ---- the newest instead of the oldest -------------------------------------------------------- */

/* Where frames come from, whatever is in between. */
typedef ssize_t (*receive_fn)(void *client, void *ret_body, size_t capacity);

static ssize_t receive_plain(void *client, void *ret_body, size_t capacity)
{
    return client_receive(*(int *)client, ret_body, capacity);
}

static ssize_t receive_tls(void *client, void *ret_body, size_t capacity)
{
    return tls_client_receive(client, ret_body, capacity);
}

/* Frames come as a whole, in order, and the last of all is among them. Returns how many came. */
static uint64_t check_newest(void *client, receive_fn receive, uint32_t len, uint32_t size)
{
    static uint32_t frame[FRAME_SIZE_MAX / sizeof(uint32_t)];
    static uint32_t wanted[FRAME_SIZE_MAX / sizeof(uint32_t)];
    uint64_t got = 0;
    uint32_t next = 0;
    while (next < len) {
        REQUIRE(receive(client, frame, sizeof(frame)) == (ssize_t)size);
        CHECK_LE_U64(next, frame[0]);
        next = frame[0] + 1;
        frame_fill(wanted, size, frame[0]);
        REQUIRE(memcmp(frame, wanted, size) == 0);
        got++;
    }
    return got;
}

/* Orders of a few frames each, so that the kernel has a part of something whenever it is full. */
static void check_drop_oldest(uint32_t orders, uint32_t size, size_t size_max)
{
    prepare_unix();
    lobby.options.session.slow_client = TROUPE_SLOW_CLIENT_DROP_OLDEST;
    lobby.options.session.send_size_max = size_max;
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    for (uint32_t i = 0; i < orders; i++) {
        ask(client, 'f', 10, size);
    }
    CHECK_EVENTUALLY(atomic_load(&record.orders) == orders, STAGE_PATIENCE_MS);
    uint64_t got = check_newest(&client, receive_plain, orders * 10, size);
    check_echo(client);
    (void)close(client);
    troupe_traffic_t traffic = check_all_gone(REASON(OVERTAKEN));
    CHECK_EQ_U64(atomic_load(&record.refused), 0);
    CHECK_EQ_U64(traffic.sent.unsent[TROUPE_UNSENT_OVERTAKEN], orders * 10 - got);
    CHECK_GT_U64(got * size, size_max / 2);
    lobby_close(&lobby);
}

static void the_oldest_frames_make_room_for_new_ones(void)
{
    check_drop_oldest(1000, 1000, 1000000);
    check_drop_oldest(5000, 32, 20000);
}

static void frames_larger_than_a_unit_go_as_a_whole(void)
{
    check_drop_oldest(500, 5000, 20000);
    check_drop_oldest(50, 60000, 200000);
    check_drop_oldest(50, 60000, 1000); /* Not even one has room. */
}

/* OpenSSL has encrypted what the socket did not take, and must be shown the same again. */
static void the_oldest_frames_make_room_within_tls_too(void)
{
    static paper_t authority;
    static paper_t server;
    tls_client_t client;
    const tls_wish_t wish = {.authority = NULL};
    const uint32_t orders = 3000;
    papers_open();
    paper_make(&authority, "authority", "Test Authority", NULL);
    paper_make(&server, "server", "chat.test", &authority);
    const troupe_tls_identity_t identity = {NULL, server.certificate_file, server.key_file};
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    tls.identities = &identity;
    tls.identities_len = 1;
    prepare();
    lobby.options.tls = &tls;
    lobby.options.session.slow_client = TROUPE_SLOW_CLIENT_DROP_OLDEST;
    lobby.options.session.send_size_max = 100000;
    lobby_start(&lobby);
    REQUIRE(tls_client_enter(&client, lobby_info(&lobby).address, &wish));
    for (uint32_t i = 0; i < orders; i++) {
        const order_t order = {'f', 10, 1000};
        REQUIRE(tls_client_send(&client, &order, sizeof(order)));
    }
    CHECK_EVENTUALLY(atomic_load(&record.orders) == orders, STAGE_PATIENCE_MS);
    uint64_t got = check_newest(&client, receive_tls, orders * 10, 1000);
    tls_client_leave(&client);
    troupe_traffic_t traffic = check_all_gone(REASON(OVERTAKEN));
    CHECK_EQ_U64(traffic.sent.unsent[TROUPE_UNSENT_OVERTAKEN], orders * 10 - got);
    lobby_close(&lobby);
    paper_free(&server);
    paper_free(&authority);
    papers_close();
}

/* ---- all clients together -------------------------------------------------------------------- */

#define CROWD 40u
#define CROWD_SIZE_MAX ((size_t)8 * 1024 * 1024)

static size_t waiting_for_all(void)
{
    return atomic_load(&lobby.stage.node.runtime->depot->output);
}

/* Each alone may have all of it, and takes a quarter. */
static void stall_a_crowd(int fds[CROWD])
{
    int reader = client_connect(&lobby);
    for (uint32_t i = 0; i < CROWD; i++) {
        fds[i] = client_connect(&lobby);
        ask(fds[i], 'f', 2000, 1000);
        check_echo(reader);
        CHECK_EVENTUALLY(atomic_load(&record.orders) == i + 1, STAGE_PATIENCE_MS);
    }
    CHECK_EVENTUALLY(waiting_for_all() <= CROWD_SIZE_MAX, STAGE_PATIENCE_MS);
    CHECK_GT_U64(waiting_for_all(), CROWD_SIZE_MAX / 2);
    for (uint32_t i = 0; i < 100; i++) {
        check_echo(reader);
    }
    (void)close(reader);
}

static void leave_as_a_crowd(const int fds[CROWD])
{
    for (uint32_t i = 0; i < CROWD; i++) {
        (void)close(fds[i]);
    }
}

static void when_too_much_waits_for_all_who_has_the_most_goes(void)
{
    int fds[CROWD];
    prepare_unix();
    lobby.output_size_max = CROWD_SIZE_MAX;
    lobby_start(&lobby);
    stall_a_crowd(fds);
    uint64_t gone = atomic_load(&record.ends[TROUPE_SESSION_SLOW]);
    CHECK_GT_U64(gone, CROWD / 2);
    CHECK_LT_U64(gone, CROWD);
    leave_as_a_crowd(fds);
    (void)check_all_gone(REASON(SLOW) | REASON(LOST));
    CHECK_EQ_U64(lobby_info(&lobby).crowded, gone);
    /* What the dispatchers have not told the depot yet is never more than a step each. */
    CHECK_LE_U64(waiting_for_all(), lobby.stage.node.runtime->len * (size_t)TRP_OUTPUT_STEP_SIZE);
    lobby_close(&lobby);
}

static void when_too_much_waits_for_all_old_frames_go_first(void)
{
    int fds[CROWD];
    prepare_unix();
    lobby.output_size_max = CROWD_SIZE_MAX;
    lobby.options.session.slow_client = TROUPE_SLOW_CLIENT_DROP_OLDEST;
    lobby_start(&lobby);
    stall_a_crowd(fds);
    CHECK_EQ_U64(atomic_load(&record.ends[TROUPE_SESSION_SLOW]), 0);
    leave_as_a_crowd(fds);
    (void)check_all_gone(REASON(OVERTAKEN) | REASON(LOST));
    CHECK_GT_U64(lobby_info(&lobby).crowded, 0);
    lobby_close(&lobby);
}

/* What a dispatcher has not told the depot yet, and what comes before somebody pays. */
static size_t bound_slack(void)
{
    return 2 * lobby.stage.node.runtime->len * (size_t)TRP_OUTPUT_STEP_SIZE + FRAME_SIZE_MAX;
}

static void prepare_crowd(troupe_slow_client_t slow_client)
{
    prepare_unix();
    lobby.output_size_max = CROWD_SIZE_MAX;
    lobby.options.session.slow_client = slow_client;
    lobby.options.session.send_size_max = 8 * CROWD_SIZE_MAX;
    lobby_start(&lobby);
}

/* All are asked at once, for far more than there may be, and send it in a single turn each. */
static void check_crowd(char what, uint32_t clients)
{
    int fds[CROWD];
    for (uint32_t i = 0; i < clients; i++) {
        fds[i] = client_connect(&lobby);
    }
    for (uint32_t i = 0; i < clients; i++) {
        ask(fds[i], what, 4000 / clients, 10000);
    }
    CHECK_EVENTUALLY(atomic_load(&record.orders) == clients, STAGE_PATIENCE_MS);
    CHECK_GT_U64(atomic_load(&record.most), CROWD_SIZE_MAX / 2);
    CHECK_LE_U64(atomic_load(&record.most), CROWD_SIZE_MAX + bound_slack());
    for (uint32_t i = 0; i < clients; i++) {
        (void)close(fds[i]);
    }
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_GT_U64(lobby_info(&lobby).crowded, 0);
}

static void check_bound_within_a_turn(char what, uint32_t clients, troupe_slow_client_t slow_client)
{
    prepare_crowd(slow_client);
    check_crowd(what, clients);
    lobby_close(&lobby);
}

static void the_bound_for_all_holds_within_a_turn(void)
{
    check_bound_within_a_turn('f', 1, TROUPE_SLOW_CLIENT_REFUSE);
    check_bound_within_a_turn('f', 1, TROUPE_SLOW_CLIENT_DROP_OLDEST);
    check_bound_within_a_turn('f', CROWD, TROUPE_SLOW_CLIENT_REFUSE);
    check_bound_within_a_turn('f', CROWD, TROUPE_SLOW_CLIENT_DROP_OLDEST);
}

static void the_bound_for_all_holds_for_shared_frames_too(void)
{
    check_bound_within_a_turn('s', 1, TROUPE_SLOW_CLIENT_REFUSE);
    check_bound_within_a_turn('s', CROWD, TROUPE_SLOW_CLIENT_DROP_OLDEST);
}

/* Its only member is the session that sends, whose input is being handled. */
static void the_bound_for_all_holds_for_an_audience_of_one(void)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    prepare_crowd(TROUPE_SLOW_CLIENT_DROP_OLDEST);
    options.framing = lobby.options.session.framing;
    REQUIRE_OK(troupe_audience_open(&lobby.stage.node, &options, &audience));
    check_crowd('a', 1);
    troupe_audience_close(&audience);
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(what_a_client_takes_is_written),
    CHECK_CASE(what_waited_for_a_broken_connection_is_lost),
    CHECK_CASE(what_waited_for_a_client_that_is_sent_away_is_counted),
    CHECK_CASE(what_a_client_does_not_take_after_the_end_is_late),
    CHECK_CASE(what_waits_when_the_node_stops_is_counted),
    CHECK_CASE(the_oldest_frames_make_room_for_new_ones),
    CHECK_CASE(frames_larger_than_a_unit_go_as_a_whole),
    CHECK_CASE(the_oldest_frames_make_room_within_tls_too),
    CHECK_CASE(when_too_much_waits_for_all_who_has_the_most_goes),
    CHECK_CASE(the_bound_for_all_holds_within_a_turn),
    CHECK_CASE(the_bound_for_all_holds_for_shared_frames_too),
    CHECK_CASE(the_bound_for_all_holds_for_an_audience_of_one),
    CHECK_CASE(when_too_much_waits_for_all_old_frames_go_first),
};

CHECK_MAIN("gateway.output", cases)
