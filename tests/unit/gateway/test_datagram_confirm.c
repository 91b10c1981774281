/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Forged addresses: what a client of datagrams is sent before it has shown that it is there. */

#include <troupe/gateway.h>

#include "udp.h"

#define SECRET "x7Kq" /* Stands for random bytes. */

typedef struct record {
    _Atomic uint64_t opened;
    _Atomic uint64_t replaced;
    _Atomic int err; /* Of the last send. */
    _Atomic uint64_t refused;
    _Atomic uint64_t unconfirmed;
} record_t;

static record_t record;
static lobby_t lobby;
static _Atomic(troupe_audience_t *) audience;

/* ---- a session that sends what it is asked for ------------------------------------------------- */

typedef struct order {
    char what;
    uint8_t len;   /* Of datagrams, */
    uint16_t size; /* and their bytes. */
    uint8_t filling[96];
} order_t;

static troupe_err_t send_one(troupe_actor_t *self, const order_t *order, uint32_t number)
{
    static const uint8_t body[TRP_DATAGRAM_SIZE_MAX];
    switch (order->what) {
    case 'a':
        return troupe_audience_send(self, audience, body, order->size);
    case 'k':
        return troupe_session_send_latest(self, number, body, order->size);
    default:
        return troupe_session_send(self, body, order->size);
    }
}

static troupe_err_t send_some(troupe_actor_t *self, const order_t *order)
{
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < order->len && err == TROUPE_OK; i++) {
        err = send_one(self, order, i);
    }
    return err;
}

static troupe_err_t host_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    atomic_fetch_add(&record.opened, 1);
    return audience == NULL ? troupe_session_send(self, SECRET, strlen(SECRET))
                            : troupe_audience_join(self, audience);
}

static troupe_err_t host_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    order_t order;
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)state;
    if (message->size == strlen(SECRET) && memcmp(message->body, SECRET, message->size) == 0) {
        CHECK_OK(troupe_session_confirm(self));
        CHECK_OK(troupe_session_confirm(self));
        return troupe_session_send(self, "welcome", 7);
    }
    if (message->size != sizeof(order)) {
        return TROUPE_OK;
    }
    memcpy(&order, message->body, sizeof(order));
    if (order.what == 'q') {
        return troupe_session_close(self);
    }
    atomic_store(&record.err, (int)send_some(self, &order));
    CHECK_OK(troupe_session_get(self, &info));
    atomic_store(&record.unconfirmed, info.dropped.unconfirmed);
    atomic_store(&record.refused, info.frames_refused);
    return TROUPE_OK;
}

static void host_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)state;
    (void)reason;
    CHECK_OK(troupe_session_get(self, &info));
    atomic_fetch_add(&record.replaced, info.end == TROUPE_SESSION_REPLACED ? 1 : 0);
}

static const troupe_behavior_t host_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "host",
    .init = host_init,
    .receive = host_receive,
    .stop = host_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static void prepare(const char *address)
{
    memset(&record, 0, sizeof(record));
    kernel_reset();
    audience = NULL;
    lobby_prepare(&lobby, &host_behavior);
    lobby.options.address = address;
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
}

/* A client that was welcomed, of the listener at that host. */
static int enter_at(const char *host)
{
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    const troupe_listener_info_t info = lobby_info(&lobby);
    (void)snprintf(address, sizeof(address), "%s%s", host, strrchr(info.address, ':'));
    int client = udp_open_to(address);
    CHECK_TRUE(udp_send(client, "hello", 5));
    check_answer(client, SECRET, strlen(SECRET));
    return client;
}

static int enter(void)
{
    return enter_at("127.0.0.1");
}

static void confirm(int client)
{
    CHECK_TRUE(udp_send(client, SECRET, strlen(SECRET)));
    check_answer(client, "welcome", 7);
}

static void ask(int client, char what, uint8_t len, uint16_t size)
{
    order_t order;
    memset(&order, 0, sizeof(order));
    order.what = what;
    order.len = len;
    order.size = size;
    CHECK_TRUE(udp_send(client, &order, sizeof(order)));
}

static void check_sent(int client, uint32_t len, size_t size)
{
    static const uint8_t body[TRP_DATAGRAM_SIZE_MAX];
    for (uint32_t i = 0; i < len; i++) {
        check_answer(client, body, size);
    }
}

/* ---- amplification --------------------------------------------------------------------------- */

/* `headers`: bytes of a datagram's IP and UDP. */
static void check_amplification(const char *address, const char *host, size_t headers)
{
    const size_t welcome = 3 * (5 + headers) - (strlen(SECRET) + headers);
    prepare(address);
    lobby_start(&lobby);
    int client = enter_at(host);
    ask(client, 'p', 4, sizeof(order_t)); /* Three as large as the question. */
    check_sent(client, 3, sizeof(order_t));
    CHECK_EVENTUALLY(atomic_load(&record.refused) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.err), TROUPE_EPERM);
    CHECK_EQ_U64(atomic_load(&record.unconfirmed), 1);
    CHECK_EVENTUALLY(lobby_info(&lobby).dropped.unconfirmed == 1, STAGE_PATIENCE_MS);
    /* What was not used so far is still there, to the byte. */
    const size_t most = 3 * (sizeof(order_t) + headers) + welcome - headers;
    ask(client, 'p', 1, (uint16_t)most);
    check_sent(client, 1, most);
    ask(client, 'p', 1, (uint16_t)(most - welcome + 1));
    CHECK_EVENTUALLY(atomic_load(&record.refused) == 2, STAGE_PATIENCE_MS);
    confirm(client);
    ask(client, 'p', 200, 1000);
    check_sent(client, 200, 1000);
    CHECK_EQ_U64(lobby_info(&lobby).dropped.unconfirmed, 2);
    (void)close(client);
    lobby_close(&lobby);
}

static void an_address_gets_three_times_what_came_from_it_until_it_is_confirmed(void)
{
    check_amplification("127.0.0.1:0", "127.0.0.1", 28);
    check_amplification("[::1]:0", "[::1]", 48);
    check_amplification("*:0", "127.0.0.1", 28); /* IPv4 that looks like IPv6. */
}

static void a_listener_may_do_without_the_bound(void)
{
    prepare("127.0.0.1:0");
    lobby.options.amplification_max = TROUPE_AMPLIFICATION_ANY;
    lobby_start(&lobby);
    int client = enter();
    ask(client, 'p', 200, 1000);
    check_sent(client, 200, 1000);
    (void)close(client);
    lobby_close(&lobby);
}

/* While the socket is full it waits aside, but is bounded as well. */
static void news_are_bounded_too(void)
{
    prepare("127.0.0.1:0");
    lobby_start(&lobby);
    int client = enter();
    atomic_store(&refuse_all, EAGAIN);
    ask(client, 'p', 1, 10);
    CHECK_EVENTUALLY(atomic_load(&refused_calls) > 0, STAGE_PATIENCE_MS);
    ask(client, 'k', 200, 100);
    CHECK_EVENTUALLY(atomic_load(&record.err) == TROUPE_EPERM, STAGE_PATIENCE_MS);
    atomic_store(&refuse_all, 0);
    check_sent(client, 1, 10);
    check_sent(client, 5, 100);
    (void)close(client);
    lobby_close(&lobby);
}

/* Nobody is sent what an audience hears because somebody has written his address on a datagram. */
static void an_audience_is_no_way_around(void)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    troupe_audience_t *opened = NULL;
    prepare("127.0.0.1:0");
    lobby_start(&lobby);
    REQUIRE_OK(troupe_audience_open(&lobby.stage.node, &options, &opened));
    atomic_store(&audience, opened);
    int client = udp_open_to(lobby_info(&lobby).address);
    ask(client, 'a', 4, sizeof(order_t));
    check_sent(client, 3, sizeof(order_t));
    CHECK_EVENTUALLY(lobby_info(&lobby).dropped.unconfirmed == 1, STAGE_PATIENCE_MS);
    ask(client, 'a', 40,
        sizeof(order_t)); /* Together, by reference: none of them, or some at the end. */
    CHECK_EVENTUALLY(lobby_info(&lobby).dropped.unconfirmed >= 38, STAGE_PATIENCE_MS);
    (void)close(client);
    troupe_audience_close(&opened);
    lobby_close(&lobby);
}

/* Ends its session and asks the next one for many datagrams, both in one burst; returns how many it gets. None: the
 * session was busy, and had taken the whole burst when it ended. */
static uint32_t begin_anew(int client)
{
    static uint8_t body[TRP_DATAGRAM_SIZE_MAX];
    order_t orders[2];
    uint32_t len = 0;
    memset(orders, 0, sizeof(orders));
    orders[0].what = 'q';
    orders[1].what = 'p';
    orders[1].len = 20;
    orders[1].size = sizeof(order_t);
    CHECK_TRUE(udp_send_cut(client, orders, sizeof(orders), sizeof(order_t)));
    ask(client, 'p', 1, 7); /* Comes behind all of them. */
    check_answer(client, SECRET, strlen(SECRET));
    while (recv(client, body, sizeof(body), 0) == (ssize_t)sizeof(order_t)) {
        len++;
    }
    return len;
}

/* Datagrams that have come together may be of several sessions, and have earned credit once. */
static void a_new_session_has_what_the_one_before_it_has_left(void)
{
    uint32_t most = 0;
    prepare("127.0.0.1:0");
    lobby_start(&lobby);
    for (uint32_t round = 0; round < 100 && most < 5; round++) {
        int client = enter();
        uint32_t len = begin_anew(client);
        most = len > most ? len : most;
        (void)close(client);
    }
    CHECK_GE_U64(most, 5);
    CHECK_LE_U64(
        most,
        8); /* What asks for the end of them may have come with the burst, and earned as well. */
    lobby_close(&lobby);
}

/* ---- places ---------------------------------------------------------------------------------- */

static void a_flood_takes_no_place_of_who_was_confirmed(void)
{
    int flood
        [400]; /* Open until the end: a port that is used again is a session's that is there. */
    const uint64_t len = TRP_ARRAY_LEN(flood);
    prepare("127.0.0.1:0");
    lobby.runtime.dispatchers = 1;
    lobby.options.unconfirmed_max = 10;
    lobby_start(&lobby);
    int client = enter();
    confirm(client);
    for (uint64_t i = 0; i < len; i++) {
        flood[i] = enter();
    }
    int late = enter(); /* There is always a place to begin with. */
    confirm(late);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections <= 12, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.replaced),
                 len - 9); /* The last one had come for a place, too. */
    confirm(client);
    CHECK_EQ_U64(atomic_load(&record.opened), len + 2);
    for (uint64_t i = 0; i < len; i++) {
        (void)close(flood[i]);
    }
    (void)close(client);
    (void)close(late);
    lobby_close(&lobby);
}

/* ---- options --------------------------------------------------------------------------------- */

static void streams_have_no_such_options(void)
{
    troupe_listener_options_t options[2];
    troupe_ref_t who;
    prepare("127.0.0.1:0");
    lobby_start(&lobby);
    for (size_t i = 0; i < TRP_ARRAY_LEN(options); i++) {
        options[i] = lobby.options;
        options[i].session.transport = TROUPE_TRANSPORT_STREAM;
        options[i].session.framing.kind = TROUPE_FRAMING_LINE;
        CHECK_OK(troupe_node_listen(&lobby.stage.node, &options[i], &who));
    }
    options[0].amplification_max = 3;
    options[1].unconfirmed_max = 1;
    for (size_t i = 0; i < TRP_ARRAY_LEN(options); i++) {
        CHECK_ERR(troupe_node_listen(&lobby.stage.node, &options[i], &who), TROUPE_EINVAL);
    }
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(an_address_gets_three_times_what_came_from_it_until_it_is_confirmed),
    CHECK_CASE(a_listener_may_do_without_the_bound),
    CHECK_CASE(news_are_bounded_too),
    CHECK_CASE(an_audience_is_no_way_around),
    CHECK_CASE(a_new_session_has_what_the_one_before_it_has_left),
    CHECK_CASE(a_flood_takes_no_place_of_who_was_confirmed),
    CHECK_CASE(streams_have_no_such_options),
};

CHECK_MAIN("gateway.datagram_confirm", cases)
