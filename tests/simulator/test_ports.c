/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Many threads with a port each share one link, and lose nothing. */

#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define TOPIC "pages"
#define PATIENCE_MS 60000u
#define THREADS_MAX 400u
#define BODY_MAX 10000u

typedef struct load {
    uint32_t threads;
    uint32_t messages; /* For each thread. */
    size_t size;
    bool confirms_last; /* A confirmed publish must follow the buffered ones. */
} load_t;

static load_t load;
static uint32_t started;
static uint32_t received[THREADS_MAX];

static troupe_topic_t topic_of(troupe_node_t *node)
{
    troupe_topic_t topic;
    REQUIRE_OK(troupe_topic_open(node, TOPIC, strlen(TOPIC), NULL, &topic));
    return topic;
}

static troupe_err_t reader_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_subscribe(self, topic_of(troupe_actor_node(self)), NULL);
}

/* A body begins with the numbers of its thread and of the message. Only messages in order count. */
static troupe_err_t reader_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const uint32_t *body = message->body;
    (void)self;
    (void)state;
    if (message->type.id == TROUPE_TYPE_BYTES.id && received[body[0]] == body[1]) {
        received[body[0]]++;
    }
    return TROUPE_OK;
}

static void writer_run(troupe_node_t *node, void *user)
{
    uint32_t body[BODY_MAX / sizeof(uint32_t)] = {started++};
    troupe_port_t *port = NULL;
    (void)user;
    REQUIRE_OK(troupe_port_open(node, &port));
    for (; body[1] < load.messages - load.confirms_last; body[1]++) {
        CHECK_OK(troupe_port_publish(port, TOPIC, TROUPE_TYPE_BYTES, body, load.size, PATIENCE_MS));
    }
    if (load.confirms_last) {
        CHECK_OK(troupe_port_publish_confirmed(port, topic_of(node), NULL, TROUPE_TYPE_BYTES, body, load.size, NULL));
    }
    troupe_port_close(&port);
}

static void check_load(load_t wanted)
{
    static const troupe_behavior_t reader = {
        .size = sizeof(reader), .name = "reader", .init = reader_init, .receive = reader_receive};
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    troupe_sim_t *sim = NULL;
    troupe_ref_t ref;
    load = wanted;
    started = 0;
    memset(received, 0, sizeof(received));
    options.nodes = 2;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, 1), &reader, NULL, &ref));
    troupe_sim_sleep(sim, 2000);
    for (uint32_t i = 0; i < load.threads; i++) {
        REQUIRE_OK(troupe_sim_thread(sim, 0, writer_run, NULL));
    }
    troupe_sim_sleep(sim, 10000);
    uint64_t sum = 0;
    for (uint32_t i = 0; i < load.threads; i++) {
        sum += received[i];
    }
    CHECK_EQ_U64(sum, (uint64_t)load.threads * load.messages);
    troupe_sim_destroy(&sim);
}

static void large_bodies_of_48_ports_all_arrive(void)
{
    check_load((load_t){.threads = 48, .messages = 250, .size = BODY_MAX});
}

static void small_bodies_of_400_ports_all_arrive(void)
{
    check_load((load_t){.threads = THREADS_MAX, .messages = 100, .size = 2000});
}

static void a_confirmed_publish_waits_for_the_buffered_ones(void)
{
    check_load((load_t){.threads = 48, .messages = 100, .size = BODY_MAX, .confirms_last = true});
}

static const check_case_t cases[] = {
    CHECK_CASE(large_bodies_of_48_ports_all_arrive),
    CHECK_CASE(small_bodies_of_400_ports_all_arrive),
    CHECK_CASE(a_confirmed_publish_waits_for_the_buffered_ones),
};

CHECK_MAIN("simulator.ports", cases)
