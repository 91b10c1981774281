/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who may come in, and to which dispatcher. */

#include "gateway/listener/listener.h"
#include "lobby.h"

#define CLIENTS_LEN 20u

static lobby_t lobby;
static _Atomic uint64_t opened[STAGE_DISPATCHERS]; /* By dispatcher. */
static _Atomic uint32_t answer;                    /* The usher's. */
static _Atomic uint64_t asked;

static troupe_err_t guest_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    atomic_fetch_add(&opened[troupe_dispatcher(self) % STAGE_DISPATCHERS], 1);
    return TROUPE_OK;
}

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)state;
    return troupe_session_send(self, message->body, message->size);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .init = guest_init,
    .receive = guest_receive,
};

static uint32_t usher(const struct sockaddr *client, size_t size, void *context)
{
    struct sockaddr_in address;
    CHECK_EQ_PTR(context, &lobby);
    REQUIRE_EQ_U64(size, sizeof(address));
    memcpy(&address, client, size);
    CHECK_EQ_U64(address.sin_family, AF_INET);
    CHECK_EQ_U64(ntohl(address.sin_addr.s_addr), INADDR_LOOPBACK);
    atomic_fetch_add(&asked, 1);
    return atomic_load(&answer);
}

static bool is_echoed(int client)
{
    char body[8];
    return client_send(client, "hello", 5) && client_receive(client, body, sizeof(body)) == 5;
}

static bool doors_are_open(void)
{
    trp_gateway_listener_t *listener = trp_gateway_find(lobby.gateway, lobby.listener.id);
    bool are_open = listener != NULL;
    for (uint32_t i = 0; are_open && i < listener->acceptors_len; i++) {
        are_open = atomic_load(&listener->acceptors[i]) != 0;
    }
    trp_gateway_listener_unref(&listener);
    return are_open;
}

static void begin(troupe_spread_t spread, troupe_usher_fn fn)
{
    for (size_t i = 0; i < STAGE_DISPATCHERS; i++) {
        atomic_store(&opened[i], 0);
    }
    atomic_store(&asked, 0);
    atomic_store(&answer, TROUPE_PLACE_DEFAULT);
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.spread = spread;
    lobby.options.usher = fn;
    lobby.options.usher_context = &lobby;
    lobby_start(&lobby);
    CHECK_EVENTUALLY(doors_are_open(), STAGE_PATIENCE_MS);
}

static void end(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

/* They stay while others come. */
static void let_in(uint32_t len)
{
    int clients[CLIENTS_LEN];
    for (uint32_t i = 0; i < len; i++) {
        clients[i] = client_connect(&lobby);
        CHECK_TRUE(is_echoed(clients[i]));
    }
    for (uint32_t i = 0; i < len; i++) {
        (void)close(clients[i]);
    }
}

static void connections_are_spread_in_turn(void)
{
    begin(TROUPE_SPREAD_IN_TURN, NULL);
    let_in(CLIENTS_LEN);
    for (size_t i = 0; i < STAGE_DISPATCHERS; i++) {
        CHECK_EQ_U64(atomic_load(&opened[i]), CLIENTS_LEN / STAGE_DISPATCHERS);
    }
    end();
}

/* Also from doors that have a socket of their own. */
static void an_usher_chooses_the_dispatcher(void)
{
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        begin(i % 2 == 0 ? TROUPE_SPREAD_BY_KERNEL : TROUPE_SPREAD_IN_TURN, usher);
        atomic_store(&answer, TROUPE_PLACE(i + 4 * STAGE_DISPATCHERS)); /* Modulo their number. */
        let_in(CLIENTS_LEN);
        CHECK_EQ_U64(atomic_load(&opened[i]), CLIENTS_LEN);
        CHECK_EQ_U64(atomic_load(&asked), CLIENTS_LEN);
        end();
    }
}

static void an_usher_without_a_wish_leaves_it_to_the_listener(void)
{
    begin(TROUPE_SPREAD_IN_TURN, usher);
    let_in(CLIENTS_LEN);
    CHECK_EQ_U64(atomic_load(&opened[0]), CLIENTS_LEN / STAGE_DISPATCHERS);
    end();
}

static void who_may_not_come_in_is_sent_away_and_counted(void)
{
    begin(TROUPE_SPREAD_BY_KERNEL, usher);
    atomic_store(&answer, TROUPE_PLACE_NOWHERE);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    CHECK_EQ_U64(lobby_info(&lobby).refused, 1);
    CHECK_EQ_U64(lobby_info(&lobby).accepted, 0);
    atomic_store(&answer, TROUPE_PLACE_DEFAULT);
    let_in(1);
    end();
}

static void datagrams_are_spread_by_the_kernel_alone(void)
{
    troupe_ref_t listener;
    begin(TROUPE_SPREAD_BY_KERNEL, NULL);
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.spread = TROUPE_SPREAD_IN_TURN;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &listener), TROUPE_EINVAL);
    lobby.options.session.transport = TROUPE_TRANSPORT_STREAM;
    lobby.options.spread = (troupe_spread_t)7;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &listener), TROUPE_EINVAL);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(connections_are_spread_in_turn),
    CHECK_CASE(an_usher_chooses_the_dispatcher),
    CHECK_CASE(an_usher_without_a_wish_leaves_it_to_the_listener),
    CHECK_CASE(who_may_not_come_in_is_sent_away_and_counted),
    CHECK_CASE(datagrams_are_spread_by_the_kernel_alone),
};

CHECK_MAIN("gateway.usher", cases)
