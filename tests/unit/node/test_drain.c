/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node that stops while it has clients, or mail on its way between dispatchers. */

#include <troupe/troupe.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actor/api/dispatcher.h"
#include "actor/api/runtime.h"
#include "base/clock.h"
#include "support/check.h"

#define PATIENCE_MS 20000
#define FLOOD_FRAMES 128u
#define FLOOD_SIZE (64u * 1024u)

static _Atomic uint32_t asked;
static _Atomic uint32_t ended;

/* ---- the node ---------------------------------------------------------------------------------- */

/* Answers each line with more than the kernel takes for a client that does not read. */
static troupe_err_t source_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    static const char body[FLOOD_SIZE];
    troupe_err_t err = TROUPE_OK;
    (void)state;
    (void)message;
    for (uint32_t i = 0; i < FLOOD_FRAMES && err == TROUPE_OK; i++) {
        err = troupe_session_send(self, body, sizeof(body));
    }
    atomic_fetch_add(&asked, 1);
    return err;
}

static void source_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    atomic_fetch_add(&ended, 1);
}

static const troupe_behavior_t source_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "source",
    .receive = source_receive,
    .stop = source_stop,
};

static troupe_node_t *node_start(const troupe_node_options_t *options, struct sockaddr_in *address)
{
    troupe_node_t *node = NULL;
    troupe_ref_t listener;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_listener_options_t listening = TROUPE_LISTENER_OPTIONS_INIT;
    listening.address = "127.0.0.1:0";
    listening.session.behavior = &source_behavior;
    listening.session.framing.kind = TROUPE_FRAMING_NONE;
    listening.session.send_size_max = 2 * (size_t)FLOOD_FRAMES * FLOOD_SIZE;
    atomic_store(&asked, 0);
    atomic_store(&ended, 0);
    REQUIRE_OK(troupe_node_create(options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_listen(node, &listening, &listener));
    REQUIRE_OK(troupe_listener_get(node, listener, &info));
    memset(address, 0, sizeof(*address));
    address->sin_family = AF_INET;
    address->sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address->sin_port = htons((uint16_t)strtoul(strrchr(info.address, ':') + 1, NULL, 10));
    return node;
}

static int client_connect(const struct sockaddr_in *address)
{
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(connect(fd, (const struct sockaddr *)address, sizeof(*address)) == 0);
    return fd;
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void *stop_main(void *user)
{
    CHECK_OK(troupe_node_stop(user, 60000));
    return NULL;
}

/* Connects a client that asks for a flood and does not read it, and begins to stop the node: it waits for
 * that client when this returns. */
static int stop_begin(troupe_node_t *node, const struct sockaddr_in *address, pthread_t *ret_thread)
{
    int client = client_connect(address);
    CHECK_EQ_I64(send(client, "x", 1, 0), 1);
    CHECK_EVENTUALLY(atomic_load(&asked) == 1, PATIENCE_MS);
    REQUIRE(pthread_create(ret_thread, NULL, stop_main, node) == 0);
    CHECK_EVENTUALLY(atomic_load(&ended) == 1, PATIENCE_MS);
    return client;
}

/* Reads to the end, which lets the node go on. */
static void flood_read(int client)
{
    static char body[FLOOD_SIZE];
    uint64_t size = 0;
    ssize_t got = 0;
    while ((got = recv(client, body, sizeof(body), 0)) > 0) {
        size += (uint64_t)got;
    }
    CHECK_EQ_I64(got, 0);
    CHECK_EQ_U64(size, (uint64_t)FLOOD_FRAMES * FLOOD_SIZE);
    (void)close(client);
}

static void a_stop_waits_for_what_clients_have_still_to_read(void)
{
    struct sockaddr_in address;
    pthread_t thread;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.gateway_drain_ms = 30000;
    troupe_node_t *node = node_start(&options, &address);
    int client = stop_begin(node, &address, &thread);
    CHECK_FALSE(CHECK_WAIT(troupe_node_state(node) == TROUPE_NODE_STOPPED, 300));
    flood_read(client);
    REQUIRE(pthread_join(thread, NULL) == 0);
    troupe_node_destroy(&node);
}

static bool is_seen_up(troupe_node_t *node, uint64_t uid)
{
    troupe_member_t member;
    return troupe_cluster_member(node, uid, &member) == TROUPE_OK &&
           member.state == TROUPE_MEMBER_UP;
}

static void a_node_is_a_member_until_its_clients_are_served(void)
{
    struct sockaddr_in address;
    pthread_t thread;
    const char *seed = NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = "127.0.0.1:0";
    options.gateway_drain_ms = 30000;
    troupe_node_t *other = node_start(&options, &address);
    seed = troupe_node_address(other);
    options.seeds = (troupe_string_list_t){&seed, 1};
    troupe_node_t *node = node_start(&options, &address);
    const uint64_t uid = troupe_node_uid(node);
    CHECK_EVENTUALLY(is_seen_up(other, uid), PATIENCE_MS);
    int client = stop_begin(node, &address, &thread);
    CHECK_FALSE(CHECK_WAIT(!is_seen_up(other, uid), 300));
    flood_read(client);
    CHECK_EVENTUALLY(!is_seen_up(other, uid), PATIENCE_MS);
    REQUIRE(pthread_join(thread, NULL) == 0);
    troupe_node_destroy(&node);
    troupe_node_destroy(&other);
}

static void a_client_that_does_not_read_has_its_time_and_no_more(void)
{
    struct sockaddr_in address;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.gateway_drain_ms = 200;
    troupe_node_t *node = node_start(&options, &address);
    int client = client_connect(&address);
    CHECK_EQ_I64(send(client, "x", 1, 0), 1);
    CHECK_EVENTUALLY(atomic_load(&asked) == 1, PATIENCE_MS);
    CHECK_ERR(troupe_node_stop(node, 3600000), TROUPE_ETIMEOUT);
    CHECK_EQ_U64(atomic_load(&ended), 1);
    (void)close(client);
    troupe_node_destroy(&node);
}

static void a_node_has_a_bound_for_the_clients_of_all_its_listeners(void)
{
    char byte = 0;
    struct sockaddr_in address;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.gateway_connections_max = 1;
    troupe_node_t *node = node_start(&options, &address);
    int first = client_connect(&address);
    CHECK_EQ_I64(send(first, "x", 1, 0), 1);
    CHECK_EVENTUALLY(atomic_load(&asked) == 1, PATIENCE_MS);
    int second = client_connect(&address);
    CHECK_TRUE(recv(second, &byte, 1, 0) <= 0);
    (void)close(first);
    (void)close(second);
    troupe_node_destroy(&node);
}

/* ---- mail between dispatchers ------------------------------------------------------------------ */

#define PAUSE_US 20000

static _Atomic troupe_err_t work_result;

static troupe_err_t worker_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_topic_t topic;
    (void)state;
    (void)args;
    TROUPE_TRY(troupe_topic_open(troupe_actor_node(self), "jobs", 4, NULL, &topic));
    const troupe_err_t err = troupe_subscribe(self, topic, NULL);
    troupe_topic_close(troupe_actor_node(self), &topic);
    return err;
}

static troupe_err_t worker_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)state;
    if (message->type.id != TROUPE_TYPE_TEXT.id) {
        atomic_store(&work_result, TROUPE_EAGAIN); /* The subscription is acknowledged. */
        return TROUPE_OK;
    }
    (void)usleep(PAUSE_US); /* A stop that has missed the job now refuses its work. */
    atomic_store(&work_result, troupe_node_work_begin(troupe_actor_node(self)));
    troupe_node_work_end(troupe_actor_node(self));
    return TROUPE_OK;
}

/* Prolongs its dispatcher's round, as a busy host does. The other tasks still run in between. */
static void prolong_round(trp_dispatcher_t *d, void *payload, size_t size)
{
    const uint32_t left = TRP_PAYLOAD(uint32_t, payload, size) - 1;
    (void)usleep(2000);
    if (left > 0) {
        CHECK_OK(trp_runtime_post(d->runtime, d->index, prolong_round, &left, sizeof(left)));
    }
}

static void pause_briefly(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)payload;
    (void)size;
    (void)usleep(PAUSE_US);
}

static void pause_first_dispatcher(trp_dispatcher_t *d, void *payload, size_t size)
{
    CHECK_OK(trp_dispatcher_post(d, 0, pause_briefly, payload, size));
}

/* A port's first publish spawns an actor. The spawn waits on the system dispatcher, and then the actor for its turn. */
static void a_stop_waits_for_mail_that_a_dispatcher_has_collected(void)
{
    static const troupe_behavior_t worker = {.size = sizeof(troupe_behavior_t),
                                             .name = "worker",
                                             .init = worker_init,
                                             .receive = worker_receive};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.dispatchers = 1;
    const uint32_t pauses = 100;
    troupe_node_t *node = NULL;
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_port_open(node, &port));
    REQUIRE_OK(troupe_node_spawn(node, &worker, NULL, NULL));
    CHECK_EVENTUALLY(atomic_load(&work_result) == TROUPE_EAGAIN, PATIENCE_MS);
    trp_runtime_t *runtime = trp_node_runtime(node);
    const uint32_t system = trp_runtime_system_index(runtime);
    CHECK_OK(trp_runtime_post(runtime, system, prolong_round, &pauses, sizeof(pauses)));
    CHECK_OK(troupe_port_publish(port, "jobs", TROUPE_TYPE_TEXT, "job", 3, 0));
    CHECK_OK(trp_runtime_post(runtime, system, pause_first_dispatcher, NULL, 0));
    CHECK_OK(troupe_node_stop(node, PATIENCE_MS));
    CHECK_OK(atomic_load(&work_result));
    troupe_port_close(&port);
    troupe_node_destroy(&node);
}

#define BURST_LEN 400000u

static troupe_ref_t row_store;
static uint32_t rows_stored;

static troupe_err_t split_into_rows(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    (void)state;
    (void)message;
    for (uint32_t i = 0; i < BURST_LEN; i++) {
        TROUPE_TRY(troupe_tell(self, row_store, TROUPE_TYPE_BYTES, "", 0));
    }
    return TROUPE_OK;
}

/* Too quick for flow control to take the burst into its mailbox. */
static troupe_err_t store_row(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    for (const uint64_t end_ns = trp_clock_now() + 800; trp_clock_now() < end_ns;) {
    }
    rows_stored++;
    return TROUPE_OK;
}

static void a_stop_waits_for_a_burst_in_its_senders_outbox(void)
{
    static const troupe_behavior_t splitter = {.size = sizeof(splitter),
                                               .receive = split_into_rows};
    static const troupe_behavior_t store = {.size = sizeof(store), .receive = store_row};
    const troupe_spawn_options_t on_first = {.size = sizeof(on_first), .place = TROUPE_PLACE(0)};
    const troupe_spawn_options_t on_second = {.size = sizeof(on_second), .place = TROUPE_PLACE(1)};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.dispatchers = 2;
    troupe_node_t *node = NULL;
    troupe_port_t *port = NULL;
    troupe_ref_t first;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_port_open(node, &port));
    REQUIRE_OK(troupe_node_spawn(node, &store, &on_second, &row_store));
    REQUIRE_OK(troupe_node_spawn(node, &splitter, &on_first, &first));
    CHECK_OK(
        troupe_port_tell(port, first, (troupe_ref_t){0}, TROUPE_TYPE_BYTES, "", 0, PATIENCE_MS));
    troupe_port_close(&port);
    CHECK_OK(troupe_node_stop(node, 10 * PATIENCE_MS));
    troupe_node_destroy(&node);
    CHECK_EQ_U64(rows_stored, BURST_LEN);
}

static troupe_behavior_t successor;

/* Spawns the next actor, until the stop has given up on the node's work. */
static troupe_err_t spawn_successor(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    (void)usleep(2000);
    if (troupe_node_work_begin(troupe_actor_node(self)) == TROUPE_OK) {
        CHECK_OK(troupe_spawn(self, &successor, NULL, NULL));
        troupe_node_work_end(troupe_actor_node(self));
    }
    return TROUPE_OK;
}

static void a_stop_gives_up_on_endless_spawns(void)
{
    successor = (troupe_behavior_t){
        .size = sizeof(successor), .init = spawn_successor, .receive = worker_receive};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.dispatchers = 1;
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_spawn(node, &successor, NULL, NULL));
    CHECK_OK(troupe_node_stop(node, PATIENCE_MS));
    troupe_node_destroy(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_stop_waits_for_what_clients_have_still_to_read),
    CHECK_CASE(a_node_is_a_member_until_its_clients_are_served),
    CHECK_CASE(a_client_that_does_not_read_has_its_time_and_no_more),
    CHECK_CASE(a_node_has_a_bound_for_the_clients_of_all_its_listeners),
    CHECK_CASE(a_stop_waits_for_mail_that_a_dispatcher_has_collected),
    CHECK_CASE(a_stop_waits_for_a_burst_in_its_senders_outbox),
    CHECK_CASE(a_stop_gives_up_on_endless_spawns),
};

CHECK_MAIN("node.drain", cases)
