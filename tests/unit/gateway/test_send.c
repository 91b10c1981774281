/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The ways to send: in parts, by reference, and only the latest. */

#include <stdio.h>

#include <troupe/gateway.h>

#include "lobby.h"

#define KEYS 10u
#define BODY_SIZE_MAX 300000u

/* ---- a session that does what its client asks for --------------------------------------------- */

typedef struct order {
    char what;
    uint32_t len;
    uint32_t size;
} order_t;

typedef struct record {
    lobby_book_t book;
    _Atomic uint64_t orders;
    _Atomic uint64_t replaced;
    _Atomic uint64_t waiting;
    _Atomic int err;
} record_t;

static record_t record;

static uint8_t byte_at(size_t i)
{
    return (uint8_t)(i * 7 + (i >> 8));
}

static void body_fill(uint8_t *body, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        body[i] = byte_at(i);
    }
}

/* Parts of 0, 1, 3, 7, 15 ... bytes, and the rest. */
static troupe_err_t send_parts(troupe_actor_t *self, uint32_t size)
{
    static uint8_t body[BODY_SIZE_MAX];
    troupe_part_t parts[TROUPE_PARTS_MAX];
    size_t len = 0;
    size_t at = 0;
    body_fill(body, size);
    for (size_t step = 0; at < size; step = step * 2 + 1) {
        size_t here = step < size - at ? step : size - at;
        parts[len++] = (troupe_part_t){here > 0 ? body + at : NULL, here};
        at += here;
    }
    return troupe_session_send_parts(self, parts, len);
}

static troupe_type_t picture; /* Bytes, as many as they like. */

static troupe_err_t send_shared(troupe_actor_t *self, uint32_t len, uint32_t size)
{
    static uint8_t bytes[BODY_SIZE_MAX];
    troupe_body_t *body = NULL;
    body_fill(bytes, size);
    troupe_err_t err = troupe_body_create(self, picture, bytes, size, &body);
    for (uint32_t i = 0; i < len && err == TROUPE_OK; i++) {
        err = troupe_session_send_shared(self, body);
    }
    troupe_body_unref(&body);
    return err;
}

typedef struct news {
    uint32_t key;
    uint32_t value;
} news_t;

/* All keys in turn, and that so many times. */
static troupe_err_t send_news(troupe_actor_t *self, uint32_t len)
{
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < len * KEYS && err == TROUPE_OK; i++) {
        const news_t news = {i % KEYS, i / KEYS};
        err = troupe_session_send_latest(self, news.key, &news, sizeof(news));
    }
    return err;
}

static troupe_err_t send_plain(troupe_actor_t *self, uint32_t len, uint32_t size)
{
    static const uint8_t body[BODY_SIZE_MAX];
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < len && err == TROUPE_OK; i++) {
        err = troupe_session_send(self, body, size);
    }
    return err;
}

static troupe_err_t send_after_the_end(troupe_actor_t *self)
{
    const news_t news = {0, 0};
    CHECK_OK(troupe_session_shut(self));
    return troupe_session_send_latest(self, news.key, &news, sizeof(news));
}

static troupe_err_t obey(troupe_actor_t *self, const order_t *order)
{
    switch (order->what) {
    case 'e':
        return send_after_the_end(self);
    case 'p':
        return send_parts(self, order->size);
    case 's':
        return send_shared(self, order->len, order->size);
    case 'l':
        return send_news(self, order->len);
    default:
        return send_plain(self, order->len, order->size);
    }
}

static troupe_err_t sender_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    order_t order;
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)state;
    REQUIRE_EQ_U64(message->size, sizeof(order));
    memcpy(&order, message->body, sizeof(order));
    atomic_store(&record.err, (int)obey(self, &order));
    CHECK_OK(troupe_session_get(self, &info));
    atomic_store(&record.replaced, info.sent.unsent[TROUPE_UNSENT_REPLACED]);
    atomic_store(&record.waiting, info.waiting_size);
    CHECK_EQ_U64(info.frames_out,
                 info.sent.written + info.sent.waiting + info.sent.unsent[TROUPE_UNSENT_REPLACED]);
    atomic_fetch_add(&record.orders, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t sender_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "sender",
    .receive = sender_receive,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static lobby_t lobby;
static char unix_address[64];

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    (void)snprintf(unix_address, sizeof(unix_address), "unix:/tmp/troupe-send-%d", (int)getpid());
    lobby_prepare(&lobby, &sender_behavior);
}

static void begin(void)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    options.name = "test.picture";
    options.size_max = BODY_SIZE_MAX;
    lobby_start(&lobby);
    REQUIRE_OK(troupe_type_register(&lobby.stage.node, &options, &picture));
}

/* Unix sockets hold little: their clients are soon behind. */
static int begin_unix(void)
{
    prepare();
    lobby.options.address = unix_address;
    begin();
    return client_connect(&lobby);
}

static void finish(int client)
{
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

/* Waits until it is done. */
static troupe_err_t ask(int client, char what, uint32_t len, uint32_t size)
{
    uint64_t before = atomic_load(&record.orders);
    order_t order;
    memset(&order, 0, sizeof(order));
    order.what = what;
    order.len = len;
    order.size = size;
    REQUIRE(client_send(client, &order, sizeof(order)));
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&record.orders) == before + 1, STAGE_PATIENCE_MS));
    return (troupe_err_t)atomic_load(&record.err);
}

static void check_body(const uint8_t *body, size_t size)
{
    size_t same = 0;
    while (same < size && body[same] == byte_at(same)) {
        same++;
    }
    CHECK_EQ_U64(same, size);
}

static void check_frame(int client, uint32_t size)
{
    static uint8_t body[BODY_SIZE_MAX];
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), size);
    check_body(body, size);
}

/* ---- parts ----------------------------------------------------------------------------------- */

static void a_body_in_parts_is_one_frame(void)
{
    static const uint32_t sizes[] = {0, 1, 100, 16000, 16384, 16385, BODY_SIZE_MAX};
    prepare();
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        CHECK_OK(ask(client, 'p', 1, sizes[i]));
        check_frame(client, sizes[i]);
    }
    finish(client);
}

static void parts_that_are_too_large_together_are_refused(void)
{
    prepare();
    lobby.options.session.framing.frame_size_max = 1000;
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    CHECK_ERR(ask(client, 'p', 1, 1001), TROUPE_ETOOBIG);
    CHECK_OK(ask(client, 'p', 1, 1000));
    check_frame(client, 1000);
    finish(client);
}

static troupe_err_t liner_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    const troupe_part_t broken[] = {{"a\r", 2}, {"\nb", 2}};
    const troupe_part_t good[] = {{"a\r", 2}, {"b", 1}};
    (void)state;
    (void)message;
    CHECK_ERR(troupe_session_send_parts(self, broken, 2), TROUPE_EINVAL);
    return troupe_session_send_parts(self, good, 2);
}

static void a_delimiter_across_two_parts_is_found(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t),
        .name = "liner",
        .receive = liner_receive,
    };
    char line[5];
    lobby_prepare(&lobby, &behavior);
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby.options.session.framing.kind = TROUPE_FRAMING_DELIMITER;
    memcpy(lobby.options.session.framing.delimiter, "\r\n", 2);
    lobby.options.session.framing.delimiter_size = 2;
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_write(client, "go\r\n", 4));
    CHECK_TRUE(client_read(client, line, sizeof(line)));
    CHECK_EQ_BYTES(line, sizeof(line), "a\rb\r\n", 5);
    finish(client);
}

/* ---- shared bodies --------------------------------------------------------------------------- */

static void a_shared_body_waits_in_memory_once(void)
{
    int client = begin_unix();
    const trp_depot_t *depot = lobby.stage.node.runtime->depot;
    size_t before = atomic_load(&depot->used);
    CHECK_OK(ask(client, 's', 40, BODY_SIZE_MAX));
    CHECK_GT_U64(atomic_load(&record.waiting), 39u * BODY_SIZE_MAX);
    CHECK_LT_U64(atomic_load(&depot->used) - before, 3u * BODY_SIZE_MAX);
    CHECK_LT_U64(atomic_load(&depot->output), 3u * BODY_SIZE_MAX);
    CHECK_OK(ask(client, 's', 2, 10));
    for (uint32_t i = 0; i < 40; i++) {
        check_frame(client, BODY_SIZE_MAX);
    }
    check_frame(client, 10);
    check_frame(client, 10);
    finish(client);
}

/* ---- datagrams ------------------------------------------------------------------------------- */

static void datagrams_go_all_ways_too(void)
{
    static uint8_t body[BODY_SIZE_MAX];
    const order_t orders[] = {{'p', 1, 5000}, {'s', 1, 5000}, {'l', 1, 0}};
    prepare();
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.amplification_max = TROUPE_AMPLIFICATION_ANY;
    begin();
    trp_sockaddr_t place;
    struct timeval patience = {LOBBY_PATIENCE_S, 0};
    REQUIRE_OK(trp_sockaddr_parse(lobby_info(&lobby).address, &place));
    int client = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    (void)setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    REQUIRE(connect(client, (const struct sockaddr *)&place.address, place.size) == 0);
    for (size_t i = 0; i < 2; i++) {
        CHECK_EQ_I64(send(client, &orders[i], sizeof(orders[i]), 0), sizeof(orders[i]));
        CHECK_EQ_I64(recv(client, body, sizeof(body), 0), 5000);
        check_body(body, 5000);
    }
    CHECK_EQ_I64(send(client, &orders[2], sizeof(orders[2]), 0), sizeof(orders[2]));
    for (uint32_t i = 0; i < KEYS; i++) {
        news_t news = {0, 0};
        CHECK_EQ_I64(recv(client, &news, sizeof(news), 0), sizeof(news));
        CHECK_EQ_U64(news.key, i);
    }
    (void)close(client);
    lobby_close(&lobby);
}

/* ---- the latest ------------------------------------------------------------------------------ */

static void check_news(int client, uint32_t value)
{
    for (uint32_t i = 0; i < KEYS; i++) {
        news_t news = {0, 0};
        CHECK_EQ_I64(client_receive(client, &news, sizeof(news)), sizeof(news));
        CHECK_EQ_U64(news.key, i);
        CHECK_EQ_U64(news.value, value);
    }
}

static void who_keeps_up_gets_all_news(void)
{
    int client = begin_unix();
    CHECK_OK(ask(client, 'l', 100, 0));
    for (uint32_t i = 0; i < 100; i++) {
        check_news(client, i);
    }
    CHECK_EQ_U64(atomic_load(&record.replaced), 0);
    finish(client);
}

static void skip_plain(int client, uint32_t len, uint32_t size)
{
    static uint8_t body[BODY_SIZE_MAX];
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE(client_receive(client, body, sizeof(body)) == (ssize_t)size);
    }
}

static void who_is_slow_gets_the_latest_news_of_each_key(void)
{
    int client = begin_unix();
    CHECK_OK(ask(client, 'f', 1000, 1000));
    CHECK_OK(ask(client, 'l', 100, 0));
    CHECK_OK(ask(client, 'l', 100000, 0));
    CHECK_EQ_U64(atomic_load(&record.replaced), 100099u * KEYS);
    CHECK_LT_U64(atomic_load(&record.waiting), 1000u * 1004 + KEYS * 12 + 1);
    skip_plain(client, 1000, 1000);
    check_news(client, 99999);
    CHECK_OK(ask(client, 'l', 1, 0)); /* It keeps up again. */
    check_news(client, 0);
    finish(client);
}

static void frames_without_a_key_keep_their_place_among_the_news(void)
{
    int client = begin_unix();
    CHECK_OK(ask(client, 'f', 1000, 1000));
    CHECK_OK(ask(client, 'l', 7, 0));
    CHECK_OK(ask(client, 'f', 1, 2000));
    CHECK_OK(ask(client, 'l', 9, 0));
    skip_plain(client, 1000, 1000);
    check_news(client, 6);
    skip_plain(client, 1, 2000);
    check_news(client, 8);
    finish(client);
}

/* Without framing an empty body is nothing, whoever is slow. */
static troupe_err_t hollow_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)state;
    (void)message;
    atomic_fetch_add(&record.orders, 1);
    CHECK_OK(troupe_session_send_latest(self, 1, "", 0));
    return send_plain(self, 1000, 1000);
}

static void news_of_nothing_are_nothing(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t),
        .name = "hollow",
        .receive = hollow_receive,
    };
    static uint8_t bytes[3 * 1000 * 1000];
    prepare();
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby.options.session.behavior = &behavior;
    lobby.options.address = unix_address; /* It holds little. */
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    for (uint64_t i = 1; i <= 3; i++) {
        CHECK_TRUE(client_write(client, "go", 2));
        CHECK_EVENTUALLY(atomic_load(&record.orders) == i, STAGE_PATIENCE_MS);
    }
    CHECK_TRUE(client_read(client, bytes, sizeof(bytes)));
    finish(client);
}

static void news_that_wait_for_a_broken_connection_are_lost(void)
{
    int client = begin_unix();
    CHECK_OK(ask(client, 'f', 1000, 1000));
    CHECK_OK(ask(client, 'l', 7, 0));
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    troupe_traffic_t traffic = lobby_traffic(&lobby);
    CHECK_EQ_U64(traffic.frames_out, 1000 + 7 * KEYS);
    CHECK_EQ_U64(traffic.sent.unsent[TROUPE_UNSENT_REPLACED], 6 * KEYS);
    CHECK_EQ_U64(traffic.sent.written + traffic.sent.unsent[TROUPE_UNSENT_LOST], 1000 + KEYS);
    CHECK_GE_U64(traffic.sent.unsent[TROUPE_UNSENT_LOST], KEYS);
    lobby_close(&lobby);
}

/* ---- misuse ---------------------------------------------------------------------------------- */

static troupe_err_t try_to_send(troupe_actor_t *self, probe_t *probe, void *argument)
{
    const troupe_part_t part = {"x", 1};
    troupe_body_t *body = NULL;
    (void)probe;
    (void)argument;
    CHECK_OK(troupe_body_create(self, TROUPE_TYPE_BYTES, "x", 1, &body));
    CHECK_ERR(troupe_session_send_parts(self, &part, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send_shared(self, body), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send_latest(self, 1, "x", 1), TROUPE_EINVAL);
    troupe_body_unref(&body);
    return TROUPE_OK;
}

static void news_after_the_end_are_refused_though_more_waits(void)
{
    int client = begin_unix();
    CHECK_OK(ask(client, 'x', 10, BODY_SIZE_MAX));
    CHECK_GT_U64(atomic_load(&record.waiting), 0);
    CHECK_ERR(ask(client, 'e', 1, 0), TROUPE_ESTOPPED);
    finish(client);
}

static void an_actor_that_is_no_session_is_told_so(void)
{
    static probe_t probe;
    prepare();
    lobby_start(&lobby);
    troupe_ref_t who = stage_puppet(&lobby.stage, &probe, NULL);
    CHECK_OK(stage_do(&lobby.stage, who, try_to_send, NULL));
    lobby_close(&lobby);
}

static troupe_err_t blunderer_receive(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    static const troupe_part_t parts[TROUPE_PARTS_MAX + 1];
    const troupe_part_t missing = {NULL, 1};
    const troupe_part_t endless[] = {{"x", SIZE_MAX / 2}, {"x", SIZE_MAX / 2}, {"x", 2}};
    (void)state;
    CHECK_ERR(troupe_session_send_parts(self, parts, TRP_ARRAY_LEN(parts)), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send_parts(self, NULL, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send_parts(self, &missing, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send_parts(self, endless, 3), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send_shared(self, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_session_send_latest(self, 1, NULL, 1), TROUPE_EINVAL);
    return troupe_session_send(self, message->body, message->size);
}

static void what_is_no_body_is_refused(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t),
        .name = "blunderer",
        .receive = blunderer_receive,
    };
    char body[8];
    lobby_open(&lobby, &behavior);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_send(client, "echo", 4));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4);
    finish(client);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_body_in_parts_is_one_frame),
    CHECK_CASE(parts_that_are_too_large_together_are_refused),
    CHECK_CASE(a_delimiter_across_two_parts_is_found),
    CHECK_CASE(a_shared_body_waits_in_memory_once),
    CHECK_CASE(datagrams_go_all_ways_too),
    CHECK_CASE(who_keeps_up_gets_all_news),
    CHECK_CASE(who_is_slow_gets_the_latest_news_of_each_key),
    CHECK_CASE(frames_without_a_key_keep_their_place_among_the_news),
    CHECK_CASE(news_of_nothing_are_nothing),
    CHECK_CASE(news_that_wait_for_a_broken_connection_are_lost),
    CHECK_CASE(news_after_the_end_are_refused_though_more_waits),
    CHECK_CASE(an_actor_that_is_no_session_is_told_so),
    CHECK_CASE(what_is_no_body_is_refused),
};

CHECK_MAIN("gateway.send", cases)
