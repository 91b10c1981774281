/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Datagrams that the socket does not take: which of them wait, and what becomes of the others. */

#include <troupe/gateway.h>

#include "udp.h"

#define KEYS 10u

/* ---- a session that sends what it is asked for ------------------------------------------------- */

typedef struct order {
    char what;
    uint32_t len;
    uint32_t size; /* Bytes of a datagram, four at least: they hold its number. */
} order_t;

typedef struct record {
    _Atomic uint64_t orders;
    _Atomic uint64_t closed;
    _Atomic uint32_t number; /* Of the next datagram without a key. */
    _Atomic int err;
    _Atomic uint64_t waiting_size;
    _Atomic uint64_t overtaken;
    _Atomic uint64_t replaced;
} record_t;

static record_t record;
static lobby_t lobby;

typedef struct news {
    uint32_t key;
    uint32_t value;
} news_t;

static troupe_err_t send_plain(troupe_actor_t *self, uint32_t len, uint32_t size)
{
    static thread_local uint8_t body[TRP_DATAGRAM_SIZE_MAX];
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < len && err == TROUPE_OK; i++) {
        uint32_t number = atomic_fetch_add(&record.number, 1);
        memcpy(body, &number, sizeof(number));
        err = troupe_session_send(self, body, size);
    }
    return err;
}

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

/* Each with a key of its own. */
static troupe_err_t send_all_keys(troupe_actor_t *self, uint32_t len, uint32_t size)
{
    static uint8_t body[TRP_DATAGRAM_SIZE_MAX];
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < len && err == TROUPE_OK; i++) {
        err = troupe_session_send_latest(self, i, body, size);
    }
    return err;
}

static troupe_err_t obey(troupe_actor_t *self, const order_t *order)
{
    switch (order->what) {
    case 'l':
        return send_news(self, order->len);
    case 'k':
        return send_all_keys(self, order->len, order->size);
    case 'n':
        return troupe_session_send_latest(self, 0, "", 0);
    case 'q':
        return troupe_session_close(self);
    default:
        return send_plain(self, order->len, order->size);
    }
}

static troupe_err_t sender_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    order_t order;
    troupe_session_info_t info = {.size = sizeof(info)};
    uint64_t unsent = 0;
    (void)state;
    REQUIRE_EQ_U64(message->size, sizeof(order));
    memcpy(&order, message->body, sizeof(order));
    atomic_store(&record.err, (int)obey(self, &order));
    CHECK_OK(troupe_session_get(self, &info));
    for (size_t i = 0; i < TROUPE_UNSENT_LEN; i++) {
        unsent += info.sent.unsent[i];
    }
    CHECK_EQ_U64(info.frames_out, info.sent.written + info.sent.waiting + unsent);
    atomic_store(&record.waiting_size, info.waiting_size);
    atomic_store(&record.overtaken, info.sent.unsent[TROUPE_UNSENT_OVERTAKEN]);
    atomic_store(&record.replaced, info.sent.unsent[TROUPE_UNSENT_REPLACED]);
    atomic_fetch_add(&record.orders, 1);
    return TROUPE_OK;
}

static void sender_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    atomic_fetch_add(&record.closed, 1);
}

static const troupe_behavior_t sender_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "sender",
    .receive = sender_receive,
    .stop = sender_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

/* `output_size_max`: for all clients together; 0: the default. */
static int begin_within(troupe_slow_client_t slow_client, size_t send_size_max,
                        size_t output_size_max)
{
    memset(&record, 0, sizeof(record));
    kernel_reset();
    lobby_prepare(&lobby, &sender_behavior);
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby.options.amplification_max = TROUPE_AMPLIFICATION_ANY;
    lobby.options.session.slow_client = slow_client;
    lobby.options.session.send_size_max = send_size_max;
    lobby.output_size_max = output_size_max;
    lobby_start(&lobby);
    return udp_open_to(lobby_info(&lobby).address);
}

static int begin(troupe_slow_client_t slow_client, size_t send_size_max)
{
    return begin_within(slow_client, send_size_max, 0);
}

static void finish(int client)
{
    (void)close(client);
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
    REQUIRE(udp_send(client, &order, sizeof(order)));
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&record.orders) == before + 1, STAGE_PATIENCE_MS));
    return (troupe_err_t)atomic_load(&record.err);
}

/* A socket that takes nothing; the door knows it, and datagram 0 waits. */
static void block(int client, int error)
{
    atomic_store(&refuse_all, error);
    CHECK_OK(ask(client, 'p', 1, 100));
    CHECK_EVENTUALLY(atomic_load(&refused_calls) > 0, STAGE_PATIENCE_MS);
}

static void check_number(int client, uint32_t number, size_t size)
{
    static uint8_t body[TRP_DATAGRAM_SIZE_MAX + 1];
    uint32_t came = UINT32_MAX;
    CHECK_EQ_I64(recv(client, body, sizeof(body), 0), (ssize_t)size);
    memcpy(&came, body, sizeof(came));
    CHECK_EQ_U64(came, number);
}

static void check_news(int client, uint32_t value)
{
    for (uint32_t i = 0; i < KEYS; i++) {
        const news_t news = {i, value};
        check_answer(client, &news, sizeof(news));
    }
}

/* ---- the oldest give way --------------------------------------------------------------------- */

static void the_oldest_datagrams_make_room_for_new_ones(void)
{
    int client = begin(TROUPE_SLOW_CLIENT_DROP_OLDEST, 20500);
    block(client, EAGAIN);
    CHECK_OK(ask(client, 'p', 99, 1000));
    CHECK_EQ_U64(atomic_load(&record.overtaken), 80);
    CHECK_EQ_U64(atomic_load(&record.waiting_size), 20000);
    atomic_store(&refuse_all, 0);
    for (uint32_t i = 80; i < 100; i++) {
        check_number(client, i, 1000);
    }
    CHECK_OK(ask(client, 'p', 1, 10)); /* All is as before. */
    check_number(client, 100, 10);
    troupe_traffic_t traffic = lobby_traffic(&lobby);
    CHECK_EQ_U64(traffic.frames_refused, 0);
    CHECK_EQ_U64(traffic.sent.written, 21);
    CHECK_EQ_U64(traffic.sent.unsent[TROUPE_UNSENT_OVERTAKEN], 80);
    CHECK_EQ_U64(atomic_load(&lobby.stage.node.runtime->depot->output), 0);
    finish(client);
}

/* Only the socket can say that there is too much: it is asked before anything is dropped or refused. */
static void a_burst_that_the_socket_takes_loses_nothing(void)
{
    static const troupe_slow_client_t policies[] = {TROUPE_SLOW_CLIENT_REFUSE,
                                                    TROUPE_SLOW_CLIENT_DROP_OLDEST};
    for (size_t i = 0; i < TRP_ARRAY_LEN(policies); i++) {
        int client = begin(policies[i], 3000);
        CHECK_OK(ask(client, 'p', 50, 1000));
        for (uint32_t number = 0; number < 50; number++) {
            check_number(client, number, 1000);
        }
        CHECK_EQ_U64(lobby_traffic(&lobby).sent.written, 50);
        finish(client);
    }
}

/* Runs begin, end and vanish in the middle of the queue, between those of another client. */
static void what_is_left_keeps_its_order_whatever_its_size(void)
{
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    int clients[2] = {begin(TROUPE_SLOW_CLIENT_DROP_OLDEST, 10000), -1};
    clients[1] = udp_open_to(lobby_info(&lobby).address);
    for (uint32_t round = 0; round < 6; round++) {
        uint32_t last[2] = {0, 0};
        block(clients[0], EAGAIN);
        for (uint32_t i = 0; i < 300; i++) {
            uint32_t who = (uint32_t)trp_random_below(&random, 2);
            uint32_t len = 1 + (uint32_t)trp_random_below(&random, 9);
            CHECK_OK(ask(clients[who], 'p', len, 4 + (uint32_t)trp_random_below(&random, 1500)));
            last[who] = atomic_load(&record.number) - 1;
        }
        atomic_store(&refuse_all, 0);
        for (uint32_t who = 0; who < 2; who++) {
            static uint8_t body[2000];
            uint32_t number = 0;
            for (uint32_t before = 0; number != last[who]; before = number) {
                REQUIRE(recv(clients[who], body, sizeof(body), 0) >= (ssize_t)sizeof(number));
                memcpy(&number, body, sizeof(number));
                REQUIRE(number > before && number <= last[who]);
            }
        }
    }
    (void)close(clients[1]);
    finish(clients[0]);
}

/* ---- the latest ------------------------------------------------------------------------------ */

static void while_the_socket_is_full_newer_news_take_the_place_of_older_ones(void)
{
    int client = begin(TROUPE_SLOW_CLIENT_REFUSE, 0);
    CHECK_OK(ask(client, 'l', 2, 0)); /* It has room. */
    check_news(client, 0);
    check_news(client, 1);
    CHECK_EQ_U64(atomic_load(&record.replaced), 0);
    block(client, EAGAIN);
    CHECK_OK(ask(client, 'l', 1000, 0));
    CHECK_EQ_U64(atomic_load(&record.replaced), 999 * KEYS);
    CHECK_EQ_U64(atomic_load(&record.waiting_size), 100 + KEYS * sizeof(news_t));
    atomic_store(&refuse_all, 0);
    check_number(client, 0, 100);
    check_news(client, 999);
    finish(client);
}

static void datagrams_without_a_key_keep_their_place_among_the_news(void)
{
    int client = begin(TROUPE_SLOW_CLIENT_REFUSE, 0);
    block(client, EAGAIN);
    CHECK_OK(ask(client, 'l', 7, 0));
    CHECK_OK(ask(client, 'p', 1, 200));
    CHECK_OK(ask(client, 'l', 9, 0));
    CHECK_OK(ask(client, 'n', 1, 0)); /* An empty one can't wait aside. */
    CHECK_OK(ask(client, 'l', 2, 0));
    atomic_store(&refuse_all, 0);
    check_number(client, 0, 100);
    check_news(client, 6);
    check_number(client, 1, 200);
    check_news(client, 8);
    check_answer(client, "", 0);
    check_news(client, 1);
    finish(client);
}

static void news_are_bounded_as_all_that_waits(void)
{
    int client = begin(TROUPE_SLOW_CLIENT_REFUSE, 200);
    block(client, EAGAIN);
    CHECK_ERR(ask(client, 'l', 1, 0), TROUPE_EFULL);
    CHECK_LT_U64(atomic_load(&record.waiting_size), 201);
    atomic_store(&refuse_all, 0);
    check_number(client, 0, 100);
    finish(client);
    client = begin(TROUPE_SLOW_CLIENT_DROP_OLDEST, 200);
    block(client, EAGAIN);
    CHECK_OK(ask(client, 'l', 100, 0));
    CHECK_LT_U64(atomic_load(&record.waiting_size), 201);
    CHECK_GT_U64(atomic_load(&record.overtaken), 0);
    finish(client);
}

static void news_leave_after_the_end_of_their_session(void)
{
    int client = begin(TROUPE_SLOW_CLIENT_REFUSE, 0);
    block(client, EAGAIN);
    CHECK_OK(ask(client, 'l', 3, 0));
    CHECK_OK(ask(client, 'q', 0, 0));
    CHECK_EVENTUALLY(atomic_load(&record.closed) == 1, STAGE_PATIENCE_MS);
    atomic_store(&refuse_all, 0);
    check_number(client, 0, 100);
    check_news(client, 2);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    finish(client);
}

static void a_listener_that_stops_counts_the_news_that_it_gives_up(void)
{
    int client = begin(TROUPE_SLOW_CLIENT_REFUSE, 0);
    block(client, EAGAIN);
    CHECK_OK(ask(client, 'l', 3, 0));
    troupe_port_kill(lobby.stage.port, lobby.listener);
    CHECK_TRUE(stage_is_gone(&lobby.stage, lobby.listener));
    CHECK_EQ_U64(atomic_load(&lobby.stage.node.runtime->depot->output), 0);
    finish(client);
}

/* ---- all clients together -------------------------------------------------------------------- */

#define CROWD_SIZE_MAX ((size_t)8 * 1024 * 1024)

/* A client over TCP that is sent so many datagrams' worth, and reads nothing. */
static int stall_stream(uint32_t len, uint32_t size)
{
    troupe_listener_options_t options = lobby.options;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    order_t order;
    options.amplification_max = 0;
    options.session.transport = TROUPE_TRANSPORT_STREAM;
    options.session.slow_client = TROUPE_SLOW_CLIENT_REFUSE;
    options.session.socket_buffer_size = 64 * 1024;
    options.session.framing = (troupe_framing_t){
        .size = sizeof(troupe_framing_t), .kind = TROUPE_FRAMING_LENGTH, .length_size = 4};
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &options, &listener));
    REQUIRE_OK(troupe_listener_get(&lobby.stage.node, listener, &info));
    int client = client_connect_to(info.address);
    memset(&order, 0, sizeof(order));
    order.what = 'p';
    order.len = len;
    order.size = size;
    uint64_t before = atomic_load(&record.orders);
    REQUIRE(client_send(client, &order, sizeof(order)));
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&record.orders) == before + 1, STAGE_PATIENCE_MS));
    return client;
}

static void check_bound(void)
{
    CHECK_LE_U64(atomic_load(&lobby.stage.node.runtime->depot->output),
                 CROWD_SIZE_MAX + 2 * (size_t)TRP_OUTPUT_STEP_SIZE);
}

/* Most waits for the UDP socket: so datagrams go, and not a client of TCP that has less. */
static void when_too_much_waits_for_all_clients_datagrams_pay_too(void)
{
    static const troupe_slow_client_t policies[] = {TROUPE_SLOW_CLIENT_REFUSE,
                                                    TROUPE_SLOW_CLIENT_DROP_OLDEST};
    for (size_t i = 0; i < TRP_ARRAY_LEN(policies); i++) {
        int client = begin_within(policies[i], 4 * CROWD_SIZE_MAX, CROWD_SIZE_MAX);
        int reader = stall_stream(1500, 1000);
        block(client, EAGAIN);
        for (uint32_t round = 0; round < 20; round++) {
            CHECK_OK(ask(client, 'p', 1000, 1000));
            check_bound();
        }
        CHECK_GT_U64(atomic_load(&record.overtaken), 10000);
        CHECK_OK(ask(client, 'k', 20000, 1000)); /* News go as well, when there is nothing else. */
        check_bound();
        CHECK_GT_U64(atomic_load(&record.overtaken), 25000);
        CHECK_GT_U64(lobby_info(&lobby).crowded, 0);
        CHECK_EQ_U64(atomic_load(&record.closed), 0);
        atomic_store(&refuse_all, 0);
        (void)close(reader);
        finish(client);
    }
}

/* ---- no memory ------------------------------------------------------------------------------- */

static void a_datagram_that_the_kernel_never_has_memory_for_is_given_up(void)
{
    int client = begin(TROUPE_SLOW_CLIENT_REFUSE, 0);
    block(client, ENOBUFS);
    CHECK_EVENTUALLY(lobby_info(&lobby).dropped.unsent == 1, STAGE_PATIENCE_MS);
    CHECK_GE_U64(atomic_load(&refused_calls), 100); /* Not at once. */
    atomic_store(&refuse_all, 0);
    CHECK_OK(ask(client, 'p', 1, 100));
    check_number(client, 1, 100);
    CHECK_EQ_U64(lobby_traffic(&lobby).sent.unsent[TROUPE_UNSENT_LOST], 1);
    finish(client);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_oldest_datagrams_make_room_for_new_ones),
    CHECK_CASE(a_burst_that_the_socket_takes_loses_nothing),
    CHECK_CASE(what_is_left_keeps_its_order_whatever_its_size),
    CHECK_CASE(while_the_socket_is_full_newer_news_take_the_place_of_older_ones),
    CHECK_CASE(datagrams_without_a_key_keep_their_place_among_the_news),
    CHECK_CASE(news_are_bounded_as_all_that_waits),
    CHECK_CASE(news_leave_after_the_end_of_their_session),
    CHECK_CASE(a_listener_that_stops_counts_the_news_that_it_gives_up),
    CHECK_CASE(when_too_much_waits_for_all_clients_datagrams_pay_too),
    CHECK_CASE(a_datagram_that_the_kernel_never_has_memory_for_is_given_up),
};

CHECK_MAIN("gateway.datagram_output", cases)
