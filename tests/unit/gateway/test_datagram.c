/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sessions over UDP, with real sockets. */

#include <stdio.h>

#include "base/clock.h"
#include "udp.h"

/* ---- a session that does what the first letter of a datagram says ----------------------------- */

#define RECORD_IDS 60u

typedef struct record {
    _Atomic uint64_t opened;
    _Atomic uint64_t closed;
    _Atomic uint64_t frames;
    _Atomic uint64_t unordered;
    _Atomic uint64_t idle;
    _Atomic uint64_t refused;
    _Atomic uint64_t waiting;
    _Atomic uint64_t busy; /* Of the last that closed. */
    _Atomic uint64_t frames_in;
    _Atomic int last_end;
    _Atomic int last_error;
    _Atomic bool gate;                /* Shut while 'b' waits. */
    _Atomic bool says_bye;            /* In `stop`. */
    _Atomic uint64_t who;             /* Id of the last that opened. */
    _Atomic uint64_t ids[RECORD_IDS]; /* Of the first that opened. */
    _Atomic uint64_t at[2];           /* Opened, by dispatcher. */
} record_t;

static record_t record;

typedef struct talker {
    uint32_t next;  /* Number expected of the client. */
    uint32_t count; /* Frames so far. */
} talker_t;

static troupe_err_t talker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    atomic_store(&record.who, troupe_self(self).id);
    atomic_fetch_add(&record.at[troupe_dispatcher(self) % 2], 1);
    uint64_t at = atomic_fetch_add(&record.opened, 1);
    if (at < RECORD_IDS) {
        atomic_store(&record.ids[at], troupe_self(self).id);
    }
    return TROUPE_OK;
}

/* Sizes follow: each becomes a datagram of so many bytes, the first of which say its number. */
static troupe_err_t talker_flood(troupe_actor_t *self, const uint8_t *body, size_t size)
{
    static thread_local uint8_t block[TRP_DATAGRAM_SIZE_MAX + 1];
    for (uint32_t i = 0; i < (size - 1) / 4; i++) {
        uint32_t wanted = 0;
        memcpy(&wanted, body + 1 + i * sizeof(wanted), sizeof(wanted));
        memcpy(block, &i, sizeof(i));
        troupe_err_t err = troupe_session_send(self, block, wanted);
        if (err != TROUPE_OK) {
            atomic_store(&record.last_error, (int)err);
            atomic_fetch_add(&record.refused, 1);
        }
    }
    troupe_session_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_session_get(self, &info));
    atomic_store(&record.waiting, info.waiting_size);
    return TROUPE_OK;
}

static troupe_err_t talker_number(talker_t *talker, const uint8_t *body)
{
    uint32_t number = 0;
    memcpy(&number, body + 1, sizeof(number));
    atomic_fetch_add(&record.unordered, number != talker->next ? 1 : 0);
    talker->next = number + 1;
    return TROUPE_OK;
}

static troupe_err_t talker_client(troupe_actor_t *self)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_session_get(self, &info));
    return troupe_session_send(self, info.client, strlen(info.client));
}

static troupe_err_t talker_wait(void)
{
    while (atomic_load(&record.gate)) {
        check_rest();
    }
    return TROUPE_OK;
}

static troupe_err_t talker_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    talker_t *talker = state;
    const uint8_t *body = message->body;
    atomic_fetch_add(&record.frames, 1);
    talker->count++;
    switch (message->size == 0 ? 'e' : body[0]) {
    case 'n':
        return talker_number(talker, body);
    case 'c':
        return troupe_session_send(self, &talker->count, sizeof(talker->count));
    case 'a':
        return talker_client(self);
    case 'f':
        return talker_flood(self, body, message->size);
    case 'h':
        return troupe_hold(self, 60000);
    case 'b':
        return talker_wait();
    case 'q':
        CHECK_OK(troupe_session_send(self, "bye", 3));
        return troupe_session_close(self);
    case 'x':
        return TROUPE_EFAILED;
    case 's':
        return troupe_stash(self);
    case 'u':
        troupe_unstash_all(self);
        return TROUPE_OK;
    default:
        return troupe_session_send(self, message->body, message->size);
    }
}

static void talker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    troupe_session_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_session_get(self, &info));
    if (atomic_load(&record.says_bye)) {
        CHECK_OK(troupe_session_send(self, "gone", 4));
    }
    atomic_store(&record.last_end, (int)info.end);
    atomic_store(&record.busy, info.dropped.busy);
    atomic_store(&record.frames_in, info.frames_in);
    atomic_fetch_add(&record.idle, info.end == TROUPE_SESSION_IDLE ? 1 : 0);
    atomic_fetch_add(&record.closed, 1);
}

static const troupe_behavior_t talker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "talker",
    .state_size = sizeof(talker_t),
    .init = talker_init,
    .receive = talker_receive,
    .stop = talker_stop,
};

static lobby_t lobby;

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    kernel_reset();
    lobby_prepare(&lobby, &talker_behavior);
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby.options.amplification_max = TROUPE_AMPLIFICATION_ANY;
}

static void begin(void)
{
    prepare();
    lobby_start(&lobby);
}

static troupe_ref_t last_who(void)
{
    return (troupe_ref_t){lobby.listener.node, atomic_load(&record.who)};
}

static void tell(troupe_ref_t who, const char *text)
{
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, who, troupe_ref_none(), TROUPE_TYPE_TEXT, text,
                                strlen(text), 0));
}

static void end(void)
{
    lobby_close(&lobby);
}

/* ---- clients --------------------------------------------------------------------------------- */

static int udp_open(void)
{
    return udp_open_to(lobby_info(&lobby).address);
}

/* Asks for datagrams of those sizes. */
static void ask_flood(int fd, const uint32_t *sizes, size_t len)
{
    static uint8_t order[40000];
    REQUIRE(1 + len * sizeof(*sizes) <= sizeof(order));
    order[0] = 'f';
    memcpy(order + 1, sizes, len * sizeof(*sizes));
    CHECK_TRUE(udp_send(fd, order, 1 + len * sizeof(*sizes)));
}

static void check_flood(int fd, const uint32_t *sizes, size_t len)
{
    static uint8_t body[TRP_DATAGRAM_SIZE_MAX + 1];
    for (uint32_t i = 0; i < len; i++) {
        uint32_t number = i;
        ssize_t got = recv(fd, body, sizeof(body), 0);
        REQUIRE(CHECK_EQ_I64(got, (ssize_t)sizes[i]));
        if (got >= (ssize_t)sizeof(number)) {
            memcpy(&number, body, sizeof(number));
        }
        CHECK_EQ_U64(number, i);
    }
}

/* ---- datagrams ------------------------------------------------------------------------------- */

static void a_datagram_comes_back_as_it_was(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "echo");
    check_echo(client, "");
    check_echo(client, "e and a longer one");
    CHECK_EQ_U64(atomic_load(&record.opened), 1);
    CHECK_EQ_U64(atomic_load(&record.frames), 3);
    troupe_listener_info_t info = lobby_info(&lobby);
    CHECK_EQ_U64(info.accepted, 1);
    CHECK_EQ_U64(info.connections, 1);
    (void)close(client);
    end();
    CHECK_EQ_I64(atomic_load(&record.last_end), TROUPE_SESSION_BY_ACTOR);
}

static void a_session_knows_its_client_s_address(void)
{
    struct sockaddr_storage name;
    socklen_t size = sizeof(name);
    char text[TROUPE_CLIENT_ADDRESS_SIZE];
    begin();
    int client = udp_open();
    REQUIRE(getsockname(client, (struct sockaddr *)&name, &size) == 0);
    trp_sockaddr_format((const void *)&name, size, text, sizeof(text));
    CHECK_TRUE(udp_send(client, "a", 1));
    check_answer(client, text, strlen(text));
    (void)close(client);
    end();
}

static void each_address_has_a_session_of_its_own(void)
{
    int clients[100];
    begin();
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        clients[i] = udp_open();
    }
    for (uint32_t round = 1; round <= 20; round++) {
        for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
            CHECK_TRUE(udp_send(clients[i], "c", 1));
        }
        for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
            check_answer(clients[i], &round, sizeof(round));
        }
    }
    CHECK_EQ_U64(atomic_load(&record.opened), TRP_ARRAY_LEN(clients));
    CHECK_GT_U64(atomic_load(&record.at[0]), 0); /* The kernel spreads them over the doors. */
    CHECK_GT_U64(atomic_load(&record.at[1]), 0);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        (void)close(clients[i]);
    }
    end();
}

/* So few at a time that the kernel has room for them. */
static void send_numbers(int client, uint32_t len, uint16_t cut)
{
    uint64_t before = atomic_load(&record.frames);
    for (uint32_t i = 0; i < len; i += 50) {
        uint8_t block[50 * 5];
        for (uint32_t k = 0; k < 50; k++) {
            uint32_t number = i + k;
            block[k * 5] = 'n';
            memcpy(block + k * 5 + 1, &number, sizeof(number));
        }
        if (cut != 0) {
            REQUIRE(udp_send_cut(client, block, sizeof(block), cut));
        }
        for (uint32_t k = 0; k < 50 && cut == 0; k++) {
            REQUIRE(udp_send(client, block + k * 5, 5));
        }
        REQUIRE(CHECK_EVENTUALLY(atomic_load(&record.frames) + 200 >= before + i + 50,
                                 STAGE_PATIENCE_MS));
    }
    CHECK_EVENTUALLY(atomic_load(&record.frames) == before + len, STAGE_PATIENCE_MS);
}

static void datagrams_of_a_client_keep_their_order(void)
{
    begin();
    int client = udp_open();
    send_numbers(client, (uint32_t)check_count(20000, 1000000), 0);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    (void)close(client);
    end();
}

static void what_the_kernel_put_together_keeps_its_order(void)
{
    begin();
    int client = udp_open();
    send_numbers(client, (uint32_t)check_count(100000, 5000000), 5);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    (void)close(client);
    end();
}

static void datagrams_keep_their_order_while_other_actors_are_busy(void)
{
    begin();
    lobby_make_busy(&lobby);
    int client = udp_open();
    send_numbers(client, (uint32_t)check_count(20000, 1000000), 0);
    int other = udp_open();
    send_numbers(other, (uint32_t)check_count(20000, 1000000), 5);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    for (int i = 0; i < 100; i++) {
        check_echo(client, "e1");
        check_echo(other, "e2");
    }
    CHECK_EQ_U64(lobby_info(&lobby).dropped.busy, 0);
    (void)close(client);
    (void)close(other);
    end();
}

static uint64_t handled_or_dropped(void)
{
    return atomic_load(&record.frames) + lobby_info(&lobby).dropped.busy;
}

/* Its actor is not born yet when the last of them is read. All keep their sockets: who got the port of one before
 * would get its session, too. The time slice is so long that the actor never counts as busy, however slow the build. */
static void a_burst_that_begins_a_session_is_not_dropped(void)
{
    static uint8_t burst[64 * 5];
    int clients[20];
    uint32_t whole = 0;
    prepare();
    lobby.runtime.slice_ns = 1000 * TRP_NS_PER_S;
    lobby_start(&lobby);
    for (uint32_t round = 0; round < TRP_ARRAY_LEN(clients); round++) {
        uint64_t before = handled_or_dropped();
        uint64_t frames = atomic_load(&record.frames);
        const int client = udp_open();
        clients[round] = client;
        for (uint32_t i = 0; i < 32 * 64; i++) {
            burst[i % 64 * 5] = 'n';
            memcpy(burst + i % 64 * 5 + 1, &i, sizeof(i));
            if (i % 64 == 63) {
                CHECK_TRUE(udp_send_cut(client, burst, sizeof(burst), 5));
            }
        }
        CHECK_EVENTUALLY(handled_or_dropped() == before + 32 * 64, STAGE_PATIENCE_MS);
        whole += atomic_load(&record.frames) == frames + 32 * 64;
    }
    for (uint32_t round = 0; round < TRP_ARRAY_LEN(clients); round++) {
        (void)close(clients[round]);
    }
    CHECK_LE_U64(atomic_load(&record.unordered), lobby_info(&lobby).dropped.busy); /* Gaps. */
    CHECK_EQ_U64(whole, TRP_ARRAY_LEN(clients));
    end();
}

static void a_cut_burst_comes_back_in_the_same_pieces(void)
{
    static uint8_t burst[64 * 1000];
    begin();
    int client = udp_open();
    memset(burst, 'e', sizeof(burst));
    for (uint32_t round = 0; round < 20; round++) {
        CHECK_TRUE(udp_send_cut(client, burst, sizeof(burst) - 300, 1000));
        for (uint32_t i = 0; i < 64; i++) {
            check_answer(client, burst, i < 63 ? 1000 : 700);
        }
    }
    CHECK_EQ_U64(atomic_load(&record.frames), 20 * 64);
    CHECK_EQ_U64(lobby_info(&lobby).accepted, 1);
    (void)close(client);
    end();
}

static void the_largest_datagram_comes_back_and_a_larger_one_is_refused(void)
{
    static uint8_t body[TRP_DATAGRAM_SIZE_MAX];
    uint32_t larger = TRP_DATAGRAM_SIZE_MAX + 1;
    begin();
    int client = udp_open();
    for (size_t i = 0; i < sizeof(body); i++) {
        body[i] = (uint8_t)(i * 7 + (i >> 8));
    }
    body[0] = 'e';
    for (int i = 0; i < 5; i++) {
        CHECK_TRUE(udp_send(client, body, sizeof(body)));
        check_answer(client, body, sizeof(body));
    }
    ask_flood(client, &larger, 1);
    check_echo(client, "e");
    CHECK_EQ_U64(atomic_load(&record.refused), 1);
    CHECK_EQ_I64(atomic_load(&record.last_error), TROUPE_ETOOBIG);
    (void)close(client);
    end();
}

static void a_datagram_larger_than_a_frame_may_be_is_dropped(void)
{
    prepare();
    lobby.options.session.framing.frame_size_max = 10;
    lobby_start(&lobby);
    int client = udp_open();
    CHECK_TRUE(udp_send(client, "e2345678901", 11));
    check_echo(client, "e234567890");
    CHECK_EVENTUALLY(lobby_info(&lobby).dropped.bad == 1, STAGE_PATIENCE_MS);
    (void)close(client);
    end();
}

/* ---- what an activation sends ------------------------------------------------------------------ */

static void datagrams_of_all_sizes_leave_together(void)
{
    uint32_t sizes[400];
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    begin();
    int client = udp_open();
    for (uint32_t round = 0; round < 20; round++) {
        uint32_t size = 0;
        for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
            size = trp_random_below(&random, 10) == 0 ? (uint32_t)trp_random_below(&random, 1400)
                                                      : size;
            sizes[i] = size;
        }
        ask_flood(client, sizes, TRP_ARRAY_LEN(sizes));
        check_flood(client, sizes, TRP_ARRAY_LEN(sizes));
    }
    (void)close(client);
    end();
}

static void many_small_ones_take_few_system_calls(void)
{
    uint32_t sizes[640];
    begin();
    int client = udp_open();
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        sizes[i] = 32;
    }
    check_echo(client, "e");
    uint64_t before = atomic_load(&sent_calls);
    ask_flood(client, sizes, TRP_ARRAY_LEN(sizes));
    check_flood(client, sizes, TRP_ARRAY_LEN(sizes));
    CHECK_EQ_U64(atomic_load(&sent_calls) - before, 1);
    CHECK_EQ_U64(atomic_load(&cut_calls), 1);
    (void)close(client);
    end();
}

static troupe_err_t tell_all(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (size_t i = 0; i < RECORD_IDS; i++) {
        troupe_ref_t who = {lobby.listener.node, atomic_load(&record.ids[i])};
        CHECK_OK(troupe_tell(self, who, TROUPE_TYPE_TEXT, "enews", 5));
    }
    return TROUPE_OK;
}

/* Each is an activation of its own. */
static void what_many_sessions_say_leaves_together(void)
{
    static probe_t probe;
    int clients[RECORD_IDS];
    begin();
    for (size_t i = 0; i < RECORD_IDS; i++) {
        clients[i] = udp_open();
        check_echo(clients[i], "e");
    }
    uint64_t before = atomic_load(&sent_calls);
    troupe_ref_t puppet = stage_puppet(&lobby.stage, &probe, NULL);
    CHECK_OK(stage_do(&lobby.stage, puppet, tell_all, NULL));
    for (size_t i = 0; i < RECORD_IDS; i++) {
        check_answer(clients[i], "enews", 5);
        (void)close(clients[i]);
    }
    CHECK_LT_U64(atomic_load(&sent_calls) - before, RECORD_IDS / 2);
    end();
}

/* EIO: a device that can't; EINVAL and EMSGSIZE: a datagram that does not fit the path. */
static void a_kernel_that_does_not_cut_is_given_one_by_one(void)
{
    static const int errors[] = {EIO, EINVAL, EMSGSIZE, EOPNOTSUPP};
    uint32_t sizes[300];
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        sizes[i] = i % 100 == 99 ? 10 : 32;
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(errors); i++) {
        begin();
        int client = udp_open();
        atomic_store(&refuse_cut, errors[i]);
        ask_flood(client, sizes, TRP_ARRAY_LEN(sizes));
        check_flood(client, sizes, TRP_ARRAY_LEN(sizes));
        atomic_store(&refuse_cut, 0);
        ask_flood(client, sizes, TRP_ARRAY_LEN(sizes));
        check_flood(client, sizes, TRP_ARRAY_LEN(sizes));
        CHECK_EQ_U64(atomic_load(&cut_calls), 0); /* It is not asked again. */
        CHECK_EQ_U64(lobby_info(&lobby).dropped.unsent, 0);
        (void)close(client);
        end();
    }
}

static void what_a_full_socket_refuses_waits_up_to_the_limit(void)
{
    uint32_t sizes[200];
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        sizes[i] = 1000;
    }
    prepare();
    lobby.options.session.send_size_max = 150500;
    lobby_start(&lobby);
    int client = udp_open();
    check_echo(client, "e");
    atomic_store(&refuse_all, EAGAIN);
    ask_flood(client, sizes, TRP_ARRAY_LEN(sizes));
    CHECK_EVENTUALLY(atomic_load(&record.refused) == 50, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.last_error), TROUPE_EFULL);
    CHECK_EVENTUALLY(atomic_load(&record.waiting) == 150000, STAGE_PATIENCE_MS);
    check_rest();
    atomic_store(&refuse_all, 0);
    check_flood(client, sizes, 150);
    check_echo(client, "e");
    CHECK_EQ_U64(lobby_info(&lobby).dropped.unsent, 0);
    (void)close(client);
    end();
}

static void empty_datagrams_are_bounded_as_well(void)
{
    uint32_t sizes[5000] = {0};
    prepare();
    lobby.options.session.send_size_max = 100 * sizeof(trp_datagram_run_t);
    lobby_start(&lobby);
    int client = udp_open();
    check_echo(client, "e");
    atomic_store(&refuse_all, EAGAIN);
    ask_flood(client, sizes, TRP_ARRAY_LEN(sizes));
    CHECK_EVENTUALLY(atomic_load(&record.refused) == TRP_ARRAY_LEN(sizes) - 101, STAGE_PATIENCE_MS);
    atomic_store(&refuse_all, 0);
    check_flood(client, sizes, 101);
    check_echo(client, "e");
    (void)close(client);
    end();
}

static void a_kernel_without_memory_is_asked_again(void)
{
    begin();
    int client = udp_open();
    atomic_store(&refuse_once, ENOBUFS);
    check_echo(client, "e1");
    check_echo(client, "e2");
    (void)close(client);
    end();
}

static void an_error_costs_a_datagram_and_is_counted(void)
{
    begin();
    int client = udp_open();
    int other = udp_open();
    check_echo(client, "e1");
    atomic_store(&refuse_once, ECONNREFUSED);
    CHECK_TRUE(udp_send(client, "e2", 2));
    CHECK_EVENTUALLY(lobby_info(&lobby).dropped.unsent == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(lobby_info(&lobby).errors, 1);
    check_echo(client, "e3");
    check_echo(other, "e4");
    (void)close(client);
    (void)close(other);
    end();
}

static void what_is_told_to_be_a_part_is_dropped_and_counted(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "e1");
    atomic_store(&truncate_next, true);
    CHECK_TRUE(udp_send(client, "e2", 2));
    CHECK_EVENTUALLY(lobby_info(&lobby).dropped.truncated == 1, STAGE_PATIENCE_MS);
    check_echo(client, "e3");
    CHECK_EQ_U64(atomic_load(&record.frames), 2);
    (void)close(client);
    end();
}

static void an_error_of_the_socket_ends_nothing(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "e1");
    atomic_store(&fail_next, EHOSTUNREACH);
    check_echo(client, "e2");
    CHECK_EQ_U64(lobby_info(&lobby).errors, 1);
    CHECK_EQ_U64(atomic_load(&record.opened), 1);
    (void)close(client);
    end();
}

/* ---- mail ------------------------------------------------------------------------------------ */

static void a_busy_actor_s_datagrams_are_dropped_beyond_the_mark_and_counted(void)
{
    uint32_t len = 3000;
    begin();
    int client = udp_open();
    int other = udp_open();
    CHECK_TRUE(udp_send(client, "h", 1));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 1, STAGE_PATIENCE_MS);
    troupe_ref_t who = last_who();
    for (uint32_t i = 1; i <= len; i++) {
        CHECK_TRUE(udp_send(client, "e", 1));
        if (i % 100 == 0) {
            CHECK_EVENTUALLY(
                stage_stats(&lobby.stage).user.in_flight + lobby_info(&lobby).dropped.busy == i,
                STAGE_PATIENCE_MS);
        }
    }
    CHECK_EQ_U64(stage_stats(&lobby.stage).user.in_flight, 1024);
    CHECK_EQ_U64(lobby_info(&lobby).dropped.busy, len - 1024);
    check_echo(other, "e"); /* The others don't notice. */
    troupe_port_kill(lobby.stage.port, who);
    CHECK_EVENTUALLY(atomic_load(&record.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.busy), len - 1024);
    CHECK_EQ_U64(atomic_load(&record.frames_in), 1024 + 1);
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_STOPPED] == 1024,
                     STAGE_PATIENCE_MS);
    (void)close(client);
    (void)close(other);
    end();
}

/* The dispatcher is stuck: the kernel's buffer overflows, and says by how much. */
static void datagrams_beyond_the_rate_are_dropped_and_counted(void)
{
    const uint32_t len = 1000;
    prepare();
    lobby.options.session.frames_per_second_max = 10;
    lobby_start(&lobby);
    int client = udp_open();
    for (uint32_t i = 1; i <= len; i++) {
        CHECK_TRUE(udp_send(client, "e", 1));
        CHECK_EVENTUALLY(atomic_load(&record.frames) + lobby_info(&lobby).dropped.hasty == i,
                         STAGE_PATIENCE_MS);
    }
    CHECK_TRUE(atomic_load(&record.frames) >= 10);
    CHECK_GT_U64(lobby_info(&lobby).dropped.hasty, 0);
    (void)close(client);
    end();
}

static void what_the_kernel_had_no_room_for_is_counted(void)
{
    static uint8_t body[1000] = {'n'};
    uint64_t sent = 0;
    begin();
    int client = udp_open();
    if (setsockopt(client, SOL_SOCKET, SO_RXQ_OVFL, &(int){0}, sizeof(int)) != 0) {
        check_skip("no SO_RXQ_OVFL here, as under qemu-user");
        (void)close(client);
        end();
        return;
    }
    check_echo(client, "e");
    atomic_store(&record.gate, true);
    CHECK_TRUE(udp_send(client, "b", 1));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 2, STAGE_PATIENCE_MS);
    for (; sent < 20000; sent++) {
        CHECK_TRUE(udp_send(client, body, sizeof(body)));
    }
    atomic_store(&record.gate, false);
    CHECK_EVENTUALLY(atomic_load(&record.frames) > 500, STAGE_PATIENCE_MS); /* There is room. */
    check_echo(client, "e");
    /* The last one told how many had been lost before it. */
    CHECK_EVENTUALLY(atomic_load(&record.frames) - 3 + lobby_info(&lobby).dropped.busy +
                             lobby_info(&lobby).dropped.overrun ==
                         sent,
                     STAGE_PATIENCE_MS);
    CHECK_GT_U64(lobby_info(&lobby).dropped.overrun, 0);
    (void)close(client);
    end();
}

static void a_stashed_datagram_comes_back(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "e0");
    CHECK_TRUE(udp_send(client, "s1", 2));
    check_echo(client, "e2");
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).user.in_flight == 1, STAGE_PATIENCE_MS);
    (void)close(client);
    end();
}

static void any_actor_can_tell_a_session(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "e");
    for (int i = 0; i < 100; i++) {
        tell(last_who(), "enews");
        check_answer(client, "enews", 5);
    }
    (void)close(client);
    end();
}

/* ---- framing --------------------------------------------------------------------------------- */

static void a_datagram_may_hold_several_frames_and_what_is_cut_off_is_dropped(void)
{
    prepare();
    lobby.options.session.framing.kind = TROUPE_FRAMING_LENGTH;
    lobby.options.session.framing.length_size = 2;
    lobby_start(&lobby);
    int client = udp_open();
    CHECK_TRUE(udp_send(client, "\2\0e1\0\0\3\0e22", 11));
    check_answer(client, "\2\0e1", 4);
    check_answer(client, "\0\0", 2);
    check_answer(client, "\3\0e22", 5);
    CHECK_TRUE(udp_send(client, "\2\0e3\3\0e4", 8)); /* A byte is missing. */
    check_answer(client, "\2\0e3", 4);
    CHECK_TRUE(udp_send(client, "5", 1)); /* It is not in the next one. */
    CHECK_TRUE(udp_send(client, "", 0));
    CHECK_TRUE(udp_send(client, "\2\0e6", 4));
    check_answer(client, "\2\0e6", 4);
    CHECK_EVENTUALLY(lobby_info(&lobby).dropped.bad == 3, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.opened), 1);
    (void)close(client);
    end();
}

static void a_cut_burst_of_framed_datagrams_is_cut_into_frames(void)
{
    uint8_t burst[60 * 9];
    prepare();
    lobby.options.session.framing.kind = TROUPE_FRAMING_LENGTH;
    lobby.options.session.framing.length_size = 4;
    lobby_start(&lobby);
    int client = udp_open();
    for (uint32_t i = 0; i < 60; i++) {
        memcpy(burst + i * 9, "\5\0\0\0n", 5);
        memcpy(burst + i * 9 + 5, &i, sizeof(i));
    }
    CHECK_TRUE(udp_send_cut(client, burst, sizeof(burst), 18)); /* Two frames a datagram. */
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 60, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.unordered), 0);
    (void)close(client);
    end();
}

/* ---- ends ------------------------------------------------------------------------------------ */

static void a_silent_session_ends_and_a_talking_one_stays(void)
{
    prepare();
    lobby.options.session.idle_ms = 1000;
    lobby_start(&lobby);
    int talking = udp_open();
    int silent = udp_open();
    uint64_t start = check_now_ms();
    check_echo(silent, "e");
    while (atomic_load(&record.idle) == 0 && check_now_ms() < start + STAGE_PATIENCE_MS) {
        check_echo(talking, "e");
        check_rest();
    }
    CHECK_GE_U64(check_now_ms() - start, 1000);
    CHECK_EQ_U64(atomic_load(&record.opened), 2);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 1, STAGE_PATIENCE_MS);
    check_echo(silent, "e"); /* Another session. */
    CHECK_EQ_U64(atomic_load(&record.opened), 3);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.idle), 3);
    (void)close(talking);
    (void)close(silent);
    end();
}

static void an_actor_that_stops_comes_back_with_the_next_datagram(void)
{
    begin();
    int client = udp_open();
    for (uint32_t i = 1; i <= 200; i++) {
        uint32_t one = 1;
        CHECK_TRUE(udp_send(client, "c", 1));
        check_answer(client, &one, sizeof(one));
        CHECK_TRUE(udp_send(client, "q", 1));
        check_answer(client, "bye", 3);
        CHECK_EVENTUALLY(atomic_load(&record.closed) == i, STAGE_PATIENCE_MS);
    }
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.last_end), TROUPE_SESSION_BY_ACTOR);
    (void)close(client);
    end();
}

static void what_follows_the_end_in_one_burst_is_another_session_s(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "e");
    CHECK_TRUE(udp_send_cut(client, "qe", 2, 1));
    check_answer(client, "bye", 3);
    check_answer(client, "e", 1);
    CHECK_EQ_U64(atomic_load(&record.opened), 2);
    (void)close(client);
    end();
}

static void what_was_sent_before_the_end_leaves_when_the_socket_has_room(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "e");
    atomic_store(&refuse_all, EAGAIN);
    CHECK_TRUE(udp_send(client, "q", 1));
    CHECK_EVENTUALLY(atomic_load(&record.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_TRUE(udp_send(client, "e2", 2)); /* A second session meanwhile. */
    CHECK_EVENTUALLY(atomic_load(&record.opened) == 2, STAGE_PATIENCE_MS);
    atomic_store(&refuse_all, 0);
    check_answer(client, "bye", 3);
    check_answer(client, "e2", 2);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 1, STAGE_PATIENCE_MS);
    (void)close(client);
    end();
}

static void an_actor_that_fails_ends_its_session_alone(void)
{
    begin();
    int client = udp_open();
    int other = udp_open();
    check_echo(client, "e");
    check_echo(other, "e");
    CHECK_TRUE(udp_send(client, "x", 1));
    CHECK_EVENTUALLY(atomic_load(&record.closed) == 1, STAGE_PATIENCE_MS);
    check_echo(other, "e");
    check_echo(client, "e");
    CHECK_EQ_U64(atomic_load(&record.opened), 3);
    (void)close(client);
    (void)close(other);
    end();
}

static void a_client_that_is_gone_harms_nobody(void)
{
    begin();
    int other = udp_open();
    check_echo(other, "e");
    int client = udp_open();
    check_echo(client, "e");
    troupe_ref_t who = last_who();
    (void)close(client);
    for (int i = 0; i < 200; i++) {
        tell(who, "e for nobody");
        check_echo(other, "e");
    }
    CHECK_EQ_U64(lobby_info(&lobby).connections, 2);
    (void)close(other);
    end();
}

static void a_listener_that_stops_ends_its_sessions(void)
{
    int clients[20];
    troupe_listener_info_t info = {.size = sizeof(info)};
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    begin();
    (void)snprintf(address, sizeof(address), "%s", lobby_info(&lobby).address);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        clients[i] = udp_open();
        check_echo(clients[i], "e");
    }
    atomic_store(&record.says_bye, true);
    troupe_port_kill(lobby.stage.port, lobby.listener);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        check_answer(clients[i], "gone", 4);
    }
    CHECK_TRUE(stage_is_gone(&lobby.stage, lobby.listener));
    CHECK_EQ_U64(atomic_load(&record.closed), TRP_ARRAY_LEN(clients));
    CHECK_ERR(troupe_listener_get(&lobby.stage.node, lobby.listener, &info), TROUPE_ENOENT);
    /* Its port is free. */
    lobby.options.address = address;
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    check_echo(clients[0], "e");
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        (void)close(clients[i]);
    }
    end();
}

static void a_listener_that_stops_gives_up_what_the_socket_does_not_take(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "e");
    atomic_store(&refuse_all, EAGAIN);
    CHECK_TRUE(udp_send(client, "e1", 2));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 2, STAGE_PATIENCE_MS);
    troupe_port_kill(lobby.stage.port, lobby.listener);
    CHECK_TRUE(stage_is_gone(&lobby.stage, lobby.listener));
    (void)close(client);
    end();
}

static void a_node_that_stops_ends_all(void)
{
    begin();
    int client = udp_open();
    check_echo(client, "e");
    CHECK_OK(trp_runtime_stop_users(lobby.stage.node.runtime,
                                    trp_clock_now() + STAGE_PATIENCE_MS * TRP_NS_PER_MS));
    CHECK_EQ_U64(atomic_load(&record.closed), 1);
    CHECK_EVENTUALLY(stage_stats(&lobby.stage).timers == 1,
                     STAGE_PATIENCE_MS); /* The watchdog's. */
    (void)close(client);
    end();
}

static void a_runtime_that_ends_without_asking_leaves_nothing(void)
{
    int clients[20];
    begin();
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        clients[i] = udp_open();
        check_echo(clients[i], "e");
    }
    atomic_store(&refuse_all, EAGAIN);
    CHECK_TRUE(udp_send(clients[0], "e", 1));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == TRP_ARRAY_LEN(clients) + 1, STAGE_PATIENCE_MS);
    stage_close_hard(&lobby.stage);
    trp_gateway_destroy(&lobby.gateway);
    CHECK_EQ_I64(trp_memory_live(), lobby.memory_before);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        (void)close(clients[i]);
    }
}

/* ---- who may come ---------------------------------------------------------------------------- */

static void addresses_beyond_the_limit_are_refused_and_counted(void)
{
    int clients[4];
    prepare();
    lobby.options.connections_max = 3;
    lobby_start(&lobby);
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        clients[i] = udp_open();
    }
    for (size_t i = 0; i < 3; i++) {
        check_echo(clients[i], "e");
    }
    for (int i = 0; i < 10; i++) {
        CHECK_TRUE(udp_send(clients[3], "e", 1));
    }
    CHECK_EVENTUALLY(lobby_info(&lobby).refused == 10, STAGE_PATIENCE_MS);
    for (size_t i = 0; i < 3; i++) {
        check_echo(clients[i], "e");
    }
    CHECK_TRUE(udp_send(clients[1], "q", 1));
    check_answer(clients[1], "bye", 3);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 2, STAGE_PATIENCE_MS);
    check_echo(clients[3], "e");
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        (void)close(clients[i]);
    }
    end();
}

/* Each of them asks once and is gone, as forged addresses are. */
static void flood_from(const struct sockaddr_in *to, uint32_t host)
{
    struct sockaddr_in from = {.sin_family = AF_INET};
    from.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1 + host);
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    REQUIRE(bind(fd, (const struct sockaddr *)&from, sizeof(from)) == 0);
    CHECK_EQ_I64(sendto(fd, "e", 1, 0, (const struct sockaddr *)to, sizeof(*to)), 1);
    (void)close(fd);
}

static void a_flood_of_addresses_comes_and_goes(void)
{
    uint32_t len = (uint32_t)check_count(5000, 20000);
    trp_sockaddr_t place;
    prepare();
    lobby.options.session.idle_ms = 2000;
    lobby_start(&lobby);
    REQUIRE_OK(trp_sockaddr_parse(lobby_info(&lobby).address, &place));
    int client = udp_open();
    check_echo(client, "e");
    for (uint32_t i = 1; i <= len; i++) {
        flood_from((const struct sockaddr_in *)&place.address, i);
        if (i % 50 == 0) {
            REQUIRE(CHECK_EVENTUALLY(lobby_info(&lobby).accepted >= i, STAGE_PATIENCE_MS));
            check_echo(client, "e");
        }
    }
    uint64_t until = check_now_ms() + STAGE_PATIENCE_MS * check_slowness();
    while (lobby_info(&lobby).connections > 1 && check_now_ms() < until) {
        check_echo(client, "e"); /* It stays, and is served. */
        check_rest();
    }
    CHECK_EQ_U64(lobby_info(&lobby).connections, 1);
    CHECK_EQ_U64(lobby_info(&lobby).accepted, len + 1);
    CHECK_EQ_U64(lobby_info(&lobby).refused, 0);
    CHECK_EQ_U64(atomic_load(&record.idle), len);
    (void)close(client);
    end();
}

/* ---- where ----------------------------------------------------------------------------------- */

static void ipv6_is_served_as_well(void)
{
    prepare();
    lobby.options.address = "[::1]:0";
    lobby_start(&lobby);
    int client = udp_open();
    check_echo(client, "e over six");
    CHECK_TRUE(udp_send_cut(client, "e1e2e3", 6, 2));
    check_answer(client, "e1", 2);
    check_answer(client, "e2", 2);
    check_answer(client, "e3", 2);
    (void)close(client);
    end();
}

/* A client that is connected takes answers of no other address. */
static void answers_come_from_the_address_that_was_asked(void)
{
    static const char *const everywhere[] = {"0.0.0.0:0", "*:0", "[::]:0"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(everywhere); i++) {
        char address[64];
        prepare();
        lobby.options.address = everywhere[i];
        lobby_start(&lobby);
        const char *port = strrchr(lobby_info(&lobby).address, ':');
        if (i != 2) {
            (void)snprintf(address, sizeof(address), "127.0.0.77%s", port);
            int four = udp_open_to(address);
            check_echo(four, "e over four");
            CHECK_TRUE(udp_send_cut(four, "e1e2", 4, 2));
            check_answer(four, "e1", 2);
            check_answer(four, "e2", 2);
            (void)close(four);
        }
        if (i != 0) {
            (void)snprintf(address, sizeof(address), "[::1]%s", port);
            int six = udp_open_to(address);
            check_echo(six, "e over six");
            (void)close(six);
        }
        end();
    }
}

static void a_port_is_one_listener_s(void)
{
    troupe_ref_t second;
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    begin();
    (void)snprintf(address, sizeof(address), "%s", lobby_info(&lobby).address);
    lobby.options.address = address;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &second), TROUPE_EADDRINUSE);
    int client = udp_open();
    check_echo(client, "e");
    (void)close(client);
    end();
}

static void options_that_make_no_sense_are_refused(void)
{
    troupe_ref_t who;
    begin();
    troupe_listener_options_t good = lobby.options;
    lobby.options.address = "unix:/tmp/troupe-test-datagram.sock";
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    lobby.options = good;
    lobby.options.session.transport = (troupe_transport_t)7;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    /* What is of streams alone. */
    lobby.options = good;
    lobby.options.session.frame_ms = 1000;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    lobby.options = good;
    lobby.options.backlog = 1;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    const troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    lobby.options = good;
    lobby.options.tls = &tls;
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &who), TROUPE_EINVAL);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_datagram_comes_back_as_it_was),
    CHECK_CASE(a_session_knows_its_client_s_address),
    CHECK_CASE(each_address_has_a_session_of_its_own),
    CHECK_CASE(datagrams_of_a_client_keep_their_order),
    CHECK_CASE(what_the_kernel_put_together_keeps_its_order),
    CHECK_CASE(datagrams_keep_their_order_while_other_actors_are_busy),
    CHECK_CASE(a_burst_that_begins_a_session_is_not_dropped),
    CHECK_CASE(a_cut_burst_comes_back_in_the_same_pieces),
    CHECK_CASE(the_largest_datagram_comes_back_and_a_larger_one_is_refused),
    CHECK_CASE(a_datagram_larger_than_a_frame_may_be_is_dropped),
    CHECK_CASE(datagrams_of_all_sizes_leave_together),
    CHECK_CASE(many_small_ones_take_few_system_calls),
    CHECK_CASE(what_many_sessions_say_leaves_together),
    CHECK_CASE(a_kernel_that_does_not_cut_is_given_one_by_one),
    CHECK_CASE(what_a_full_socket_refuses_waits_up_to_the_limit),
    CHECK_CASE(empty_datagrams_are_bounded_as_well),
    CHECK_CASE(a_kernel_without_memory_is_asked_again),
    CHECK_CASE(an_error_costs_a_datagram_and_is_counted),
    CHECK_CASE(what_is_told_to_be_a_part_is_dropped_and_counted),
    CHECK_CASE(an_error_of_the_socket_ends_nothing),
    CHECK_CASE(a_busy_actor_s_datagrams_are_dropped_beyond_the_mark_and_counted),
    CHECK_CASE(datagrams_beyond_the_rate_are_dropped_and_counted),
    CHECK_CASE(what_the_kernel_had_no_room_for_is_counted),
    CHECK_CASE(a_stashed_datagram_comes_back),
    CHECK_CASE(any_actor_can_tell_a_session),
    CHECK_CASE(a_datagram_may_hold_several_frames_and_what_is_cut_off_is_dropped),
    CHECK_CASE(a_cut_burst_of_framed_datagrams_is_cut_into_frames),
    CHECK_CASE(a_silent_session_ends_and_a_talking_one_stays),
    CHECK_CASE(an_actor_that_stops_comes_back_with_the_next_datagram),
    CHECK_CASE(what_follows_the_end_in_one_burst_is_another_session_s),
    CHECK_CASE(what_was_sent_before_the_end_leaves_when_the_socket_has_room),
    CHECK_CASE(an_actor_that_fails_ends_its_session_alone),
    CHECK_CASE(a_client_that_is_gone_harms_nobody),
    CHECK_CASE(a_listener_that_stops_ends_its_sessions),
    CHECK_CASE(a_listener_that_stops_gives_up_what_the_socket_does_not_take),
    CHECK_CASE(a_node_that_stops_ends_all),
    CHECK_CASE(a_runtime_that_ends_without_asking_leaves_nothing),
    CHECK_CASE(addresses_beyond_the_limit_are_refused_and_counted),
    CHECK_CASE(a_flood_of_addresses_comes_and_goes),
    CHECK_CASE(ipv6_is_served_as_well),
    CHECK_CASE(answers_come_from_the_address_that_was_asked),
    CHECK_CASE(a_port_is_one_listener_s),
    CHECK_CASE(options_that_make_no_sense_are_refused),
};

CHECK_MAIN("gateway.datagram", cases)
