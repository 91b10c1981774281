/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whole nodes of one process that are linked over loopback: they join, tell, ask, publish, leave and
 * end, each with its own threads beside the others'. What they shared by mistake would show here. */

#include <troupe/troupe.h>

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>

#include "support/check.h"

#define TOPIC "pair.numbers"
#define UP_MS 20000u

static troupe_node_t *node_up(const troupe_node_t *seed)
{
    const char *address = seed != NULL ? troupe_node_address(seed) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = "127.0.0.1:0";
    options.dispatchers = 2;
    options.stable_after_ms = 1000;
    options.seeds = (troupe_string_list_t){&address, seed != NULL};
    CHECK_OK(troupe_node_create(&options, &node));
    CHECK_OK(troupe_node_start(node));
    CHECK_OK(troupe_node_wait_up(node, UP_MS * (uint32_t)check_slowness()));
    return node;
}

static size_t members_len(troupe_node_t *node)
{
    size_t len = 0;
    CHECK_OK(troupe_cluster_members(node, NULL, 0, &len));
    return len;
}

/* ---- actors ------------------------------------------------------------------------------------- */

/* What an actor tells the thread that runs the case. */
typedef struct witness {
    _Atomic uint64_t nodes;    /* That acknowledged its subscription. */
    _Atomic uint64_t received; /* Numbers, which must come in order from 0. */
    _Atomic uint64_t strays;   /* Those that did not. */
    _Atomic uint64_t ends;     /* Of the actor that it watches. */
} witness_t;

static void listener_take(witness_t *witness, const troupe_message_t *message)
{
    uint64_t number = UINT64_MAX;
    if (message->size == sizeof(number)) {
        memcpy(&number, message->body, sizeof(number));
    }
    if (number != atomic_load(&witness->received)) {
        atomic_fetch_add(&witness->strays, 1);
    }
    atomic_fetch_add(&witness->received, 1);
}

static troupe_err_t listener_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    troupe_topic_t topic;
    memcpy(state, args, sizeof(witness_t *));
    options.cluster = true;
    options.timeout_ms = UP_MS;
    troupe_err_t err =
        troupe_topic_open(troupe_actor_node(self), TOPIC, strlen(TOPIC), NULL, &topic);
    if (err == TROUPE_OK) {
        err = troupe_subscribe(self, topic, &options);
        troupe_topic_close(troupe_actor_node(self), &topic);
    }
    return err;
}

static troupe_err_t listener_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    witness_t *witness = *(witness_t **)state;
    (void)self;
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        const troupe_pubsub_ack_t *ack = message->body;
        atomic_store(&witness->nodes, ack->nodes);
    } else {
        listener_take(witness, message);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t listener_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "listener",
    .state_size = sizeof(witness_t *),
    .init = listener_init,
    .receive = listener_receive,
};

/* Publishes as many numbers as it is told, and answers. */
static troupe_err_t speaker_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    uint64_t len = 0;
    (void)state;
    memcpy(&len, message->body, sizeof(len));
    for (uint64_t i = 0; i < len; i++) {
        CHECK_OK(troupe_publish_name(self, TOPIC, strlen(TOPIC), TROUPE_TYPE_BYTES, &i, sizeof(i)));
    }
    return troupe_reply(self, message->type, message->body, message->size);
}

static const troupe_behavior_t speaker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "speaker",
    .receive = speaker_receive,
};

/* Watches whom it is told, and answers. */
static troupe_err_t watcher_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    memcpy(state, args, sizeof(witness_t *));
    return TROUPE_OK;
}

static troupe_err_t watcher_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    troupe_ref_t who;
    (void)state;
    memcpy(&who, message->body, sizeof(who));
    CHECK_OK(troupe_watch(self, who));
    return troupe_reply(self, message->type, message->body, message->size);
}

static troupe_err_t watcher_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)self;
    if (signal->kind == TROUPE_SIGNAL_TERMINATED) {
        atomic_fetch_add(&(*(witness_t **)state)->ends, 1);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t watcher_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "watcher",
    .state_size = sizeof(witness_t *),
    .init = watcher_init,
    .receive = watcher_receive,
    .signal = watcher_signal,
};

static troupe_ref_t spawn(troupe_node_t *node, const troupe_behavior_t *behavior,
                          witness_t *witness)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref = troupe_ref_none();
    options.args = &witness;
    options.args_size = sizeof(witness);
    CHECK_OK(troupe_node_spawn(node, behavior, &options, &ref));
    return ref;
}

/* Asks from that node, and checks that the same bytes come back. */
static void check_ask(troupe_node_t *node, troupe_ref_t to, const void *body, size_t size)
{
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    CHECK_OK(troupe_inbox_open(node, NULL, &inbox));
    if (CHECK_OK(troupe_inbox_ask(inbox, to, TROUPE_TYPE_BYTES, body, size, UP_MS, &letter))) {
        const troupe_message_t *message = troupe_letter_message(letter);
        CHECK_EQ_BYTES(message->body, message->size, body, size);
    }
    troupe_letter_free(&letter);
    troupe_inbox_close(&inbox);
}

/* ---- cases -------------------------------------------------------------------------------------- */

static void tell_numbers(troupe_node_t *node, troupe_ref_t to, uint64_t len)
{
    troupe_port_t *port = NULL;
    CHECK_OK(troupe_port_open(node, &port));
    for (uint64_t i = 0; i < len; i++) {
        CHECK_OK(
            troupe_port_tell(port, to, troupe_ref_none(), TROUPE_TYPE_BYTES, &i, sizeof(i), UP_MS));
    }
    troupe_port_close(&port);
}

static void linked_nodes_of_one_process_tell_ask_and_publish(void)
{
    enum { LEN = 3 };
    const uint64_t count = 2000;
    troupe_node_t *nodes[LEN];
    witness_t heard[LEN];
    witness_t told;
    memset(heard, 0, sizeof(heard));
    memset(&told, 0, sizeof(told));
    for (size_t i = 0; i < LEN; i++) {
        nodes[i] = node_up(i > 0 ? nodes[0] : NULL);
    }
    for (size_t i = 0; i < LEN; i++) {
        CHECK_EVENTUALLY(members_len(nodes[i]) == LEN, UP_MS);
    }
    for (size_t i = 0; i < LEN; i++) {
        spawn(nodes[i], &listener_behavior, &heard[i]);
        CHECK_EVENTUALLY(atomic_load(&heard[i].nodes) == LEN, UP_MS);
    }
    troupe_ref_t speaker = spawn(nodes[1], &speaker_behavior, NULL);
    check_ask(nodes[2], speaker, &count, sizeof(count));
    for (size_t i = 0; i < LEN; i++) {
        CHECK_EVENTUALLY(atomic_load(&heard[i].received) == count, UP_MS);
        CHECK_EQ_U64(atomic_load(&heard[i].strays), 0);
    }
    tell_numbers(nodes[0], spawn(nodes[2], &listener_behavior, &told), count);
    CHECK_EVENTUALLY(atomic_load(&told.received) == count, UP_MS);
    CHECK_EQ_U64(atomic_load(&told.strays), 0);
    for (size_t i = LEN; i > 0; i--) {
        CHECK_OK(troupe_node_stop(nodes[i - 1], UP_MS));
        troupe_node_destroy(&nodes[i - 1]);
    }
}

static void who_watches_an_actor_of_a_node_that_leaves_is_told(void)
{
    troupe_node_t *here = node_up(NULL);
    troupe_node_t *there = node_up(here);
    witness_t witness;
    memset(&witness, 0, sizeof(witness));
    troupe_ref_t watched = spawn(there, &speaker_behavior, NULL);
    troupe_ref_t watcher = spawn(here, &watcher_behavior, &witness);
    check_ask(here, watcher, &watched, sizeof(watched));
    CHECK_OK(troupe_node_leave(there));
    CHECK_EVENTUALLY(troupe_node_state(there) == TROUPE_NODE_LEFT, UP_MS);
    CHECK_OK(troupe_node_stop(there, UP_MS));
    troupe_node_destroy(&there);
    CHECK_EVENTUALLY(atomic_load(&witness.ends) == 1, UP_MS);
    CHECK(troupe_node_is_up(here));
    CHECK_OK(troupe_node_stop(here, UP_MS));
    troupe_node_destroy(&here);
}

static void a_node_may_be_destroyed_while_others_send_to_it(void)
{
    troupe_node_t *here = node_up(NULL);
    troupe_node_t *there = node_up(here);
    witness_t witness;
    witness_t heard;
    memset(&witness, 0, sizeof(witness));
    memset(&heard, 0, sizeof(heard));
    troupe_ref_t listener = spawn(there, &listener_behavior, &heard);
    troupe_ref_t watcher = spawn(here, &watcher_behavior, &witness);
    check_ask(here, watcher, &listener, sizeof(listener));
    tell_numbers(here, listener, 1000);
    troupe_node_destroy(&there);
    tell_numbers(here, listener, 1000);
    CHECK_EVENTUALLY(atomic_load(&witness.ends) == 1, UP_MS);
    CHECK_EVENTUALLY(members_len(here) == 1, UP_MS);
    CHECK_EQ_U64(atomic_load(&heard.strays), 0);
    CHECK_OK(troupe_node_stop(here, UP_MS));
    troupe_node_destroy(&here);
}

/* The whole life of a node on a thread of its own. */
static void *life_main(void *user)
{
    for (int i = 0; i < 2; i++) {
        troupe_node_t *node = node_up(user);
        uint64_t none = 0;
        check_ask(node, spawn(node, &speaker_behavior, NULL), &none, sizeof(none));
        CHECK_OK(troupe_node_stop(node, UP_MS));
        troupe_node_destroy(&node);
    }
    return NULL;
}

static void nodes_come_and_go_on_threads_of_their_own(void)
{
    troupe_node_t *seed = node_up(NULL);
    pthread_t threads[3];
    for (size_t i = 0; i < TRP_ARRAY_LEN(threads); i++) {
        REQUIRE(pthread_create(&threads[i], NULL, life_main, seed) == 0);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(threads); i++) {
        pthread_join(threads[i], NULL);
    }
    CHECK_EVENTUALLY(members_len(seed) == 1, UP_MS);
    CHECK_OK(troupe_node_stop(seed, UP_MS));
    troupe_node_destroy(&seed);
}

static const check_case_t cases[] = {
    CHECK_CASE(linked_nodes_of_one_process_tell_ask_and_publish),
    CHECK_CASE(who_watches_an_actor_of_a_node_that_leaves_is_told),
    CHECK_CASE(a_node_may_be_destroyed_while_others_send_to_it),
    CHECK_CASE(nodes_come_and_go_on_threads_of_their_own),
};
CHECK_MAIN("node.pair", cases)
