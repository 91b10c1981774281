/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What is known of a gateway from outside: counters, the roll of its sessions, and events. */

#include <stdio.h>

#include <troupe/gateway.h>

#include "base/clock.h"
#include "gateway/stats/top_sessions.h"
#include "lobby.h"

static lobby_t lobby;
static lobby_book_t book;

static troupe_err_t echo_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    atomic_fetch_add(&book.opened, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t echo_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "echo",
    .init = echo_init,
    .receive = lobby_echo,
};

static void prepare(void)
{
    memset(&book, 0, sizeof(book));
    lobby_prepare(&lobby, &echo_behavior);
}

static void check_echoes(int client, uint32_t len)
{
    char body[8];
    for (uint32_t i = 0; i < len; i++) {
        CHECK_TRUE(client_send(client, "echo", 4));
        CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 4);
    }
}

static troupe_traffic_t count(void)
{
    troupe_traffic_t traffic = {.size = sizeof(traffic), .sessions = UINT64_MAX};
    CHECK_OK(troupe_listener_count(&lobby.stage.node, lobby.listener, STAGE_PATIENCE_MS, &traffic));
    return traffic;
}

/* ---- counters -------------------------------------------------------------------------------- */

static void those_who_are_there_and_those_who_have_left_are_counted(void)
{
    prepare();
    lobby_start(&lobby);
    int first = client_connect(&lobby);
    int second = client_connect(&lobby);
    check_echoes(first, 10);
    check_echoes(second, 5);
    (void)close(first);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 1, STAGE_PATIENCE_MS);
    troupe_traffic_t traffic = count();
    CHECK_EQ_U64(traffic.sessions, 1);
    CHECK_EQ_U64(traffic.frames_in, 15);
    CHECK_EQ_U64(traffic.frames_out, 15);
    CHECK_EQ_U64(traffic.bytes_in, 15 * 8);
    CHECK_EQ_U64(traffic.bytes_out, 15 * 8);
    CHECK_EQ_U64(traffic.waiting_size, 0);
    CHECK_EQ_U64(lobby_info(&lobby).ended[TROUPE_SESSION_BY_CLIENT], 1);
    (void)close(second);
    lobby_close(&lobby);
}

static void refusals_are_counted_by_their_cause(void)
{
    prepare();
    lobby.options.connections_max = 2;
    lobby.options.connections_per_address_max = 1;
    lobby_start(&lobby);
    const troupe_listener_info_t info = lobby_info(&lobby);
    int first = client_connect_to(info.address);
    check_echoes(first, 1);
    int second = client_connect_to(info.address);
    CHECK_EVENTUALLY(lobby_info(&lobby).refused_address == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(lobby_info(&lobby).refused_full, 0);
    CHECK_EVENTUALLY(lobby_info(&lobby).refused == 1, STAGE_PATIENCE_MS);
    (void)close(first);
    (void)close(second);
    lobby_close(&lobby);
}

/* ---- the roll -------------------------------------------------------------------------------- */

static void the_roll_has_the_busiest_sessions_first(void)
{
    enum { LEN = 9 };
    int clients[LEN];
    trp_top_sessions_t roll;
    prepare();
    lobby_start(&lobby);
    for (uint32_t i = 0; i < LEN; i++) {
        clients[i] = client_connect(&lobby);
        check_echoes(clients[i], 1 + i * 4 % LEN); /* In some order. */
    }
    uint64_t deadline = trp_clock_now() + trp_clock_from_ms(STAGE_PATIENCE_MS);
    REQUIRE_OK(trp_top_sessions_take(lobby.gateway, NULL, 4, deadline, &roll));
    CHECK_EQ_U64(roll.total, LEN);
    REQUIRE_EQ_U64(roll.len, 4);
    for (uint32_t i = 0; i < roll.len; i++) {
        CHECK_EQ_U64(roll.rows[i].traffic.frames_in, LEN - i);
        CHECK_EQ_U64(roll.rows[i].traffic.frames_out, LEN - i);
        CHECK_FALSE(troupe_ref_is_none(roll.rows[i].who));
        CHECK_STR(roll.rows[i].source, lobby_info(&lobby).address);
    }
    trp_top_sessions_fini(&roll);
    REQUIRE_OK(trp_top_sessions_take(lobby.gateway, "127.0.0.1:1", 4, deadline, &roll));
    CHECK_EQ_U64(roll.total, 0);
    trp_top_sessions_fini(&roll);
    for (uint32_t i = 0; i < LEN; i++) {
        (void)close(clients[i]);
    }
    lobby_close(&lobby);
}

/* ---- a program's look ------------------------------------------------------------------------ */

typedef struct search {
    const char *client; /* Ends the visit. NULL: nobody. */
    uint32_t len;
    uint64_t frames;
    troupe_ref_t found;
} search_t;

static bool search_visit(troupe_ref_t session, const troupe_session_info_t *info, void *context)
{
    search_t *search = context;
    CHECK_EQ_I64(info->end, TROUPE_SESSION_OPEN);
    search->len++;
    search->frames += info->frames_in;
    if (search->client != NULL && strcmp(search->client, info->client) == 0) {
        search->found = session;
        return false;
    }
    return true;
}

static troupe_err_t search_run(search_t *search)
{
    return troupe_sessions_visit(&lobby.stage.node, lobby.listener, STAGE_PATIENCE_MS, search_visit,
                                 search);
}

static void a_client_is_found_and_sent_away(void)
{
    enum { LEN = 100 };
    int clients[LEN];
    struct sockaddr_in name;
    socklen_t size = sizeof(name);
    char client[TROUPE_CLIENT_ADDRESS_SIZE];
    search_t search = {.client = NULL};
    troupe_ref_t other;
    prepare();
    lobby_start(&lobby);
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &other));
    CHECK_OK(search_run(&search));
    CHECK_EQ_U64(search.len, 0);
    for (uint32_t i = 0; i < LEN; i++) {
        clients[i] = client_connect(&lobby);
        check_echoes(clients[i], 2);
    }
    CHECK_OK(search_run(&search));
    CHECK_EQ_U64(search.len, LEN);
    CHECK_EQ_U64(search.frames, 2 * LEN);
    REQUIRE(getsockname(clients[7], (struct sockaddr *)&name, &size) == 0);
    trp_sockaddr_format((const struct sockaddr *)&name, size, client, sizeof(client));
    search.client = client;
    CHECK_OK(search_run(&search));
    REQUIRE(!troupe_ref_is_none(search.found));
    troupe_port_poison(lobby.stage.port, search.found);
    CHECK_TRUE(client_is_closed(clients[7]));
    (void)close(clients[7]);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == LEN - 1, STAGE_PATIENCE_MS);
    search = (search_t){.client = NULL};
    CHECK_OK(search_run(&search));
    CHECK_EQ_U64(search.len, LEN - 1);
    search = (search_t){.client = NULL};
    CHECK_OK(
        troupe_sessions_visit(&lobby.stage.node, other, STAGE_PATIENCE_MS, search_visit, &search));
    CHECK_EQ_U64(search.len, 0);
    for (uint32_t i = 0; i < LEN; i++) {
        (void)(i != 7 && close(clients[i]));
    }
    lobby_close(&lobby);
}

static void without_memory_nobody_is_visited(void)
{
    search_t search = {.client = NULL};
    prepare();
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    check_echoes(client, 1);
    uint64_t n = 0;
    troupe_err_t err = TROUPE_ENOMEM;
    for (; err != TROUPE_OK && n < 100; n++) {
        trp_memory_fail_once(n);
        err = search_run(&search);
        (void)trp_memory_fail_off();
        CHECK_TRUE(err == TROUPE_OK || err == TROUPE_ENOMEM);
        CHECK_EQ_U64(search.len, err == TROUPE_OK ? 1 : 0);
    }
    CHECK_GT_U64(n, 2);
    (void)close(client);
    lobby_close(&lobby);
}

/* ---- events ---------------------------------------------------------------------------------- */

static _Atomic uint64_t news[2 * TROUPE_NEWS_OVER]; /* Events of each kind. */
static _Atomic uint64_t refused;

static troupe_err_t reader_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_events_subscribe(self, TROUPE_EVENT_GATEWAY);
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    troupe_event_t event;
    (void)self;
    (void)state;
    CHECK_EQ_U64(message->size, sizeof(event));
    memcpy(&event, message->body, sizeof(event));
    CHECK_EQ_U64(event.kind, TROUPE_EVENT_GATEWAY);
    if (event.reason == TROUPE_NEWS_FULL) {
        atomic_fetch_add(&refused, event.count);
    }
    atomic_fetch_add(&news[event.reason], 1);
    return TROUPE_OK;
}

static const troupe_behavior_t reader_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "reader",
    .init = reader_init,
    .receive = reader_receive,
};

static void a_crowd_that_is_refused_is_one_event(void)
{
    enum { LEN = 200 };
    troupe_ref_t reader;
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    atomic_store(&refused, 0);
    prepare();
    lobby.options.connections_max = 1;
    lobby_begin(&lobby);
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &reader_behavior, &options, &reader));
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    CHECK_EVENTUALLY(atomic_load(&news[TROUPE_NEWS_OPENED]) == 1, STAGE_PATIENCE_MS);
    int first = client_connect(&lobby);
    check_echoes(first, 1);
    for (uint32_t i = 0; i < LEN; i++) {
        (void)close(client_connect(&lobby));
    }
    CHECK_EVENTUALLY(lobby_info(&lobby).refused_full == LEN, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&news[TROUPE_NEWS_FULL]) == 1, STAGE_PATIENCE_MS);
    CHECK_GT_U64(atomic_load(&refused), 0);
    (void)close(first);
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, lobby.listener, STAGE_PATIENCE_MS, NULL));
    CHECK_EVENTUALLY(atomic_load(&news[TROUPE_NEWS_CLOSED]) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&news[TROUPE_NEWS_DRAINING]), 1);
    CHECK_EQ_U64(atomic_load(&news[TROUPE_NEWS_FULL]), 1);
    lobby_close(&lobby);
}

/* ---- misuse ---------------------------------------------------------------------------------- */

static troupe_err_t act_count(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_traffic_t traffic = {.size = sizeof(traffic)};
    (void)probe;
    (void)argument;
    return troupe_listener_count(troupe_actor_node(self), lobby.listener, 1, &traffic);
}

static troupe_err_t act_visit(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    return troupe_sessions_visit(troupe_actor_node(self), lobby.listener, 1, search_visit,
                                 argument);
}

static void misuse_is_refused(void)
{
    static probe_t probe;
    troupe_traffic_t traffic = {.size = sizeof(traffic)};
    prepare();
    lobby_start(&lobby);
    troupe_ref_t puppet = stage_puppet(&lobby.stage, &probe, NULL);
    CHECK_ERR(stage_do(&lobby.stage, puppet, act_count, NULL), TROUPE_ETHREAD);
    CHECK_ERR(troupe_listener_count(NULL, lobby.listener, 1, &traffic), TROUPE_EINVAL);
    CHECK_ERR(troupe_listener_count(&lobby.stage.node, lobby.listener, 1, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_listener_count(&lobby.stage.node, puppet, 1, &traffic), TROUPE_ENOENT);
    CHECK_ERR(stage_do(&lobby.stage, puppet, act_visit, NULL), TROUPE_ETHREAD);
    CHECK_ERR(troupe_sessions_visit(NULL, lobby.listener, 1, search_visit, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_sessions_visit(&lobby.stage.node, lobby.listener, 1, NULL, NULL),
              TROUPE_EINVAL);
    CHECK_ERR(troupe_sessions_visit(&lobby.stage.node, puppet, 1, search_visit, NULL),
              TROUPE_ENOENT);
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(those_who_are_there_and_those_who_have_left_are_counted),
    CHECK_CASE(refusals_are_counted_by_their_cause),
    CHECK_CASE(the_roll_has_the_busiest_sessions_first),
    CHECK_CASE(a_client_is_found_and_sent_away),
    CHECK_CASE(without_memory_nobody_is_visited),
    CHECK_CASE(a_crowd_that_is_refused_is_one_event),
    CHECK_CASE(misuse_is_refused),
};

CHECK_MAIN("gateway.traffic", cases)
