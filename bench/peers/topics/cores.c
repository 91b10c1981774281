/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Pairs of a publisher and a subscriber within one node. Each pair has its own dispatcher and its own four topics, so
 * the pairs slow each other only through what the node shares.
 *
 *     PROGRAM LOAD
 *
 * Prints the messages a second that the subscribers get, and the lost ones, as JSON. */

#include <inttypes.h>
#include <stdatomic.h>
#include <string.h>

#include <troupe/troupe.h>

#include "peers/support.h"

#define CORES_PAIRS_MAX 2u
#define CORES_TOPICS 4u
#define CORES_NAME_SIZE 32
#define CORES_BODY_SIZE_MAX 4096u
#define CORES_BURST_LEN 48u /* An actor's publishes in one receive. */
#define CORES_WARM_MS 300u
#define CORES_TIME_MS 500u
#define CORES_WAIT_MS 20000u
#define SLOW_TOPICS 50u
#define SLOW_BODY_SIZE 1000u
#define SLOW_BACKLOG_MIN 100u

typedef enum cores_source { SOURCE_ACTOR, SOURCE_NAMES, SOURCE_HANDLES } cores_source_t;

typedef struct cores_load {
    const char *name;
    cores_source_t source; /* An actor, or a thread that publishes by name or by handle. */
    uint32_t pairs;
    uint32_t size;
    bool has_slow_subscriber;
} cores_load_t;

static const cores_load_t cores_loads[] = {
    {"alone", SOURCE_ACTOR, 2, 32, false},       {"beside-slow", SOURCE_ACTOR, 2, 32, true},
    {"large-one", SOURCE_ACTOR, 1, 4096, false}, {"large-two", SOURCE_ACTOR, 2, 4096, false},
    {"by-name", SOURCE_NAMES, 2, 32, false},     {"by-handle", SOURCE_HANDLES, 2, 32, false},
};

/* A body begins with its number, which also chooses its topic. */
typedef struct cores_pair {
    char names[CORES_TOPICS][CORES_NAME_SIZE];
    troupe_topic_t topics[CORES_TOPICS];
    _Atomic uint32_t subscribed; /* Topics. The publisher starts after acquiring the last. */
    alignas(128) uint64_t body[CORES_BODY_SIZE_MAX / sizeof(uint64_t)];
    atomic_bool has_ended;                  /* Its release publishes body[0], which is then the number sent. */
    alignas(128) _Atomic uint64_t received; /* One writer, and it passes no other memory. */
} cores_pair_t;

static const cores_load_t *cores_load;
static troupe_node_t *cores_node;
static cores_pair_t cores_pairs[CORES_PAIRS_MAX];
static atomic_bool cores_should_stop;
static _Atomic uint32_t slow_backlog;

static void cores_check(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        peer_require(false, troupe_err_text(err));
    }
}

/* One step of a loop that waits for another thread. */
static void cores_wait(uint32_t waited_ms, const char *what)
{
    peer_require(waited_ms < CORES_WAIT_MS, what);
    peer_sleep(1);
}

/* ---- The slow subscriber, which takes a message each millisecond, and its publisher. Both mostly sleep. ---- */

static bool slow_take(const troupe_letter_t *letter, void *context)
{
    (void)letter;
    (void)context;
    peer_sleep(1);
    atomic_fetch_sub_explicit(&slow_backlog, 1, memory_order_relaxed);
    return true;
}

static void *slow_subscribe(void *inbox)
{
    cores_check(troupe_inbox_run(inbox, CORES_WAIT_MS, slow_take, NULL));
    return NULL;
}

static void *slow_publish(void *port)
{
    static const uint8_t body[SLOW_BODY_SIZE];
    for (uint32_t i = 0; !atomic_load_explicit(&cores_should_stop, memory_order_relaxed); i++) {
        char name[CORES_NAME_SIZE];
        (void)snprintf(name, sizeof(name), "slow.topic%u", i % SLOW_TOPICS);
        atomic_fetch_add_explicit(&slow_backlog, 1, memory_order_relaxed);
        cores_check(troupe_port_publish(port, name, TROUPE_TYPE_BYTES, body, sizeof(body), CORES_WAIT_MS));
    }
    return NULL;
}

static void slow_start(void)
{
    troupe_inbox_t *inbox;
    troupe_port_t *port;
    cores_check(troupe_inbox_open(cores_node, NULL, &inbox));
    cores_check(troupe_inbox_subscribe_pattern(inbox, "slow.>", NULL));
    cores_check(troupe_port_open(cores_node, &port));
    peer_thread_start(slow_subscribe, inbox);
    peer_thread_start(slow_publish, port);
    for (uint32_t ms = 0; atomic_load_explicit(&slow_backlog, memory_order_relaxed) < SLOW_BACKLOG_MIN; ms++) {
        cores_wait(ms, "making the slow subscriber fall behind");
    }
}

/* ---- The pairs. An actor's state points to its pair. ---- */

static troupe_err_t subscriber_init(troupe_actor_t *self, void *state, const void *args)
{
    cores_pair_t *pair = *(cores_pair_t *const *)args;
    *(cores_pair_t **)state = pair;
    for (uint32_t i = 0; i < CORES_TOPICS; i++) {
        cores_check(troupe_subscribe(self, pair->topics[i], NULL));
    }
    return TROUPE_OK;
}

static troupe_err_t subscriber_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    cores_pair_t *pair = *(cores_pair_t **)state;
    const uint64_t received = atomic_load_explicit(&pair->received, memory_order_relaxed);
    (void)self;
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        atomic_fetch_add_explicit(&pair->subscribed, 1, memory_order_release);
        return TROUPE_OK;
    }
    peer_require(message->size == cores_load->size && memcmp(message->body, &received, sizeof(received)) == 0,
                 "a message is lost, damaged or out of order");
    atomic_store_explicit(&pair->received, received + 1, memory_order_relaxed);
    return TROUPE_OK;
}

static bool publisher_goes_on(cores_pair_t *pair)
{
    if (!atomic_load_explicit(&cores_should_stop, memory_order_relaxed)) {
        return true;
    }
    atomic_store_explicit(&pair->has_ended, true, memory_order_release);
    return false;
}

static troupe_err_t publisher_init(troupe_actor_t *self, void *state, const void *args)
{
    *(cores_pair_t **)state = *(cores_pair_t *const *)args;
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t publisher_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    cores_pair_t *pair = *(cores_pair_t **)state;
    (void)message;
    for (uint32_t i = 0; i < CORES_BURST_LEN; i++, pair->body[0]++) {
        cores_check(troupe_publish(self, pair->topics[pair->body[0] % CORES_TOPICS], TROUPE_TYPE_BYTES, pair->body,
                                   cores_load->size));
    }
    return publisher_goes_on(pair) ? troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0) : TROUPE_OK;
}

static void *publisher_run(void *argument)
{
    cores_pair_t *pair = argument;
    troupe_port_t *port;
    cores_check(troupe_port_open(cores_node, &port));
    for (; publisher_goes_on(pair); pair->body[0]++) {
        const size_t topic = pair->body[0] % CORES_TOPICS;
        if (cores_load->source == SOURCE_NAMES) {
            cores_check(troupe_port_publish(port, pair->names[topic], TROUPE_TYPE_BYTES, pair->body, cores_load->size,
                                            CORES_WAIT_MS));
        } else {
            cores_check(troupe_port_publish_with(port, pair->topics[topic], NULL, TROUPE_TYPE_BYTES, pair->body,
                                                 cores_load->size, CORES_WAIT_MS));
        }
    }
    return NULL;
}

static void cores_spawn(const troupe_behavior_t *behavior, uint32_t index)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    cores_pair_t *pair = &cores_pairs[index];
    options.args = (const void *)&pair;
    options.args_size = sizeof(void *);
    options.place = TROUPE_PLACE(index);
    cores_check(troupe_node_spawn(cores_node, behavior, &options, NULL));
}

static void cores_pair_start(uint32_t index)
{
    static const troupe_behavior_t subscriber = {.size = sizeof(subscriber),
                                                 .state_size = sizeof(void *),
                                                 .init = subscriber_init,
                                                 .receive = subscriber_receive};
    static const troupe_behavior_t publisher = {
        .size = sizeof(publisher), .state_size = sizeof(void *), .init = publisher_init, .receive = publisher_receive};
    cores_pair_t *pair = &cores_pairs[index];
    for (uint32_t i = 0; i < CORES_TOPICS; i++) {
        (void)snprintf(pair->names[i], CORES_NAME_SIZE, "pair%u.topic%u", index, i);
        cores_check(troupe_topic_open(cores_node, pair->names[i], strlen(pair->names[i]), NULL, &pair->topics[i]));
    }
    cores_spawn(&subscriber, index);
    for (uint32_t ms = 0; atomic_load_explicit(&pair->subscribed, memory_order_acquire) < CORES_TOPICS; ms++) {
        cores_wait(ms, "subscribing");
    }
    if (cores_load->source == SOURCE_ACTOR) {
        cores_spawn(&publisher, index);
    } else {
        peer_thread_start(publisher_run, pair);
    }
}

/* ---- The run ---- */

static uint64_t cores_received(void)
{
    uint64_t len = 0;
    for (uint32_t i = 0; i < cores_load->pairs; i++) {
        len += atomic_load_explicit(&cores_pairs[i].received, memory_order_relaxed);
    }
    return len;
}

/* Stops the publishers, and returns the number of lost messages. */
static uint64_t cores_drain(void)
{
    uint64_t sent = 0;
    uint32_t ms = 0;
    atomic_store_explicit(&cores_should_stop, true, memory_order_relaxed);
    for (uint32_t i = 0; i < cores_load->pairs; i++) {
        for (; !atomic_load_explicit(&cores_pairs[i].has_ended, memory_order_acquire); ms++) {
            cores_wait(ms, "stopping the publishers");
        }
        sent += cores_pairs[i].body[0];
    }
    for (; ms < CORES_WAIT_MS && cores_received() != sent; ms++) {
        peer_sleep(1);
    }
    return sent - cores_received();
}

int main(int argc, char **argv)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    for (size_t i = 0; argc == 2 && i < sizeof(cores_loads) / sizeof(cores_loads[0]); i++) {
        if (strcmp(argv[1], cores_loads[i].name) == 0) {
            cores_load = &cores_loads[i];
        }
    }
    peer_require(cores_load != NULL, "finding the load");
    options.dispatchers = cores_load->pairs;
    options.log_level = TROUPE_LOG_ERROR;
    cores_check(troupe_node_create(&options, &cores_node));
    cores_check(troupe_node_start(cores_node));
    if (cores_load->has_slow_subscriber) {
        slow_start();
    }
    for (uint32_t i = 0; i < cores_load->pairs; i++) {
        cores_pair_start(i);
    }
    peer_sleep(CORES_WARM_MS);
    const uint64_t began_ns = bench_clock_now();
    const uint64_t before = cores_received();
    peer_sleep(CORES_TIME_MS);
    const double rate = (double)(cores_received() - before) * 1e9 / (double)(bench_clock_now() - began_ns);
    (void)printf("{\"msg/s\":%.0f,\"lost\":%" PRIu64 "}\n", rate, cores_drain());
    (void)fflush(stdout);
    _exit(0); /* The slow subscriber still has its backlog. */
}
