/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Traffic that may be dropped slows neither its publisher nor a bystander, whichever subscriber or link is behind. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define MIB ((size_t)1024 * 1024)
#define MEMORY (64 * MIB)
#define PATIENCE_MS 60000u
#define TICK_MS 20u
#define TICK_LEN 400u
#define TOPICS_MAX 32u

/* In each tick, a thread of node 0 publishes to all topics. Readers on node 1 share the topics out. */
typedef struct feed {
    uint32_t topics;
    uint32_t readers;
    uint32_t read_ms; /* For each message, until the feed ends. */
    size_t size;
    uint64_t bytes_per_s;
    troupe_slow_t slow;
    troupe_slow_node_t slow_node;
    bool never_wait;
    bool is_history;
    /* The bystander sends one ordinary message in each tick. */
    size_t bystander_size;
    bool bystander_tells;
} feed_t;

static troupe_sim_t *sim;
static feed_t feed;
static uint64_t body[MIB / sizeof(uint64_t)];
static struct outcome {
    troupe_ref_t bystander;
    uint32_t readers;
    uint32_t ticks;
    uint32_t last_ticks; /* Messages of the last tick that were read. */
    uint32_t bystander_len;
    uint32_t caught_up;
} seen;

typedef struct topic_name {
    char text[16];
} topic_name_t;

static topic_name_t name_of(uint32_t topic)
{
    topic_name_t name;
    (void)snprintf(name.text, sizeof(name.text), "feed.%u", topic);
    return name;
}

static void feed_thread(troupe_node_t *node, void *user)
{
    const troupe_topic_options_t opening = {.size = sizeof(opening), .slow_node = feed.slow_node};
    const troupe_publish_options_t options = {.size = sizeof(options), .never_wait = feed.never_wait};
    const troupe_history_retention_t retention = {.len_max = 2};
    troupe_topic_t topics[TOPICS_MAX] = {0};
    troupe_port_t *port = NULL;
    troupe_err_t err = troupe_port_open(node, &port);
    (void)user;
    for (uint32_t i = 0; i < feed.topics; i++) {
        const topic_name_t name = name_of(i);
        REQUIRE_OK(troupe_topic_open(node, name.text, strlen(name.text), &opening, &topics[i]));
    }
    while (err == TROUPE_OK && seen.ticks < TICK_LEN) {
        body[0] = ++seen.ticks;
        for (uint32_t i = 0; err == TROUPE_OK && i < feed.topics; i++) {
            const topic_name_t name = name_of(i);
            err = feed.is_history ? troupe_port_history_append(port, name.text, &retention, TROUPE_TYPE_BLOB, body,
                                                               feed.size, PATIENCE_MS)
                                  : troupe_port_publish_with(port, topics[i], &options, TROUPE_TYPE_BLOB, body,
                                                             feed.size, PATIENCE_MS);
        }
        troupe_sim_sleep(sim, TICK_MS);
    }
    troupe_port_close(&port);
}

static bool reader_take(const troupe_letter_t *letter, void *inbox)
{
    const troupe_message_t *message = troupe_letter_message(letter);
    troupe_history_event_t event = {.kind = TROUPE_HISTORY_ENTRY, .body = message->body};
    (void)troupe_inbox_history_read(inbox, message, &event);
    seen.caught_up += event.kind == TROUPE_HISTORY_CAUGHT_UP;
    if (event.kind == TROUPE_HISTORY_ENTRY) {
        seen.last_ticks += *(const uint64_t *)event.body == TICK_LEN;
        troupe_sim_sleep(sim, seen.ticks < TICK_LEN ? feed.read_ms : 0);
    }
    return true;
}

static void reader_thread(troupe_node_t *node, void *user)
{
    const troupe_subscribe_options_t options = {.size = sizeof(options), .slow = feed.slow};
    const troupe_history_options_t following = {.size = sizeof(following), .last = 2};
    troupe_inbox_t *inbox = NULL;
    (void)user;
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    for (uint32_t i = seen.readers++ % feed.topics; i < feed.topics; i += feed.readers) {
        const topic_name_t name = name_of(i);
        troupe_ref_t follower;
        REQUIRE_OK(feed.is_history ? troupe_inbox_history_subscribe(inbox, name.text, &following, &follower)
                                   : troupe_inbox_subscribe(inbox, name.text, &options));
    }
    (void)!troupe_inbox_run(inbox, PATIENCE_MS, reader_take, inbox);
    troupe_inbox_close(&inbox);
}

static void bystander_send(troupe_node_t *node, void *user)
{
    const size_t size = feed.bystander_size != 0 ? feed.bystander_size : 2000;
    troupe_port_t *port = NULL;
    troupe_err_t err = troupe_port_open(node, &port);
    (void)user;
    while (err == TROUPE_OK && seen.ticks < TICK_LEN) {
        err = feed.bystander_tells
                  ? troupe_port_tell(port, seen.bystander, troupe_ref_none(), TROUPE_TYPE_BLOB, body, size, PATIENCE_MS)
                  : troupe_port_publish(port, "orders", TROUPE_TYPE_BLOB, body, size, PATIENCE_MS);
        troupe_sim_sleep(sim, TICK_MS);
    }
    troupe_port_close(&port);
}

static void bystander_receive(troupe_node_t *node, void *user)
{
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    (void)user;
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "orders", NULL));
    seen.bystander = troupe_inbox_ref(inbox);
    while (troupe_inbox_receive(inbox, PATIENCE_MS, &letter) == TROUPE_OK) {
        seen.bystander_len++;
        troupe_letter_free(&letter);
    }
    troupe_inbox_close(&inbox);
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->memory_size_max = MEMORY;
    options->dispatchers = 2;
}

static void begin(feed_t wanted)
{
    const troupe_sim_options_t options = {.size = sizeof(options), .nodes = 2, .configure = configure};
    feed = wanted;
    seen = (struct outcome){0};
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    REQUIRE_OK(troupe_sim_bandwidth(sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, feed.bytes_per_s));
}

static uint64_t memory_of(uint32_t node)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(troupe_sim_node(sim, node), PATIENCE_MS, &stats));
    return stats.pool_bytes;
}

/* Returns how many messages of the last tick were read. */
static uint32_t run(feed_t wanted)
{
    begin(wanted);
    for (uint32_t i = 0; i < feed.readers; i++) {
        REQUIRE_OK(troupe_sim_thread(sim, 1, reader_thread, NULL));
    }
    REQUIRE_OK(troupe_sim_thread(sim, 1, bystander_receive, NULL));
    troupe_sim_sleep(sim, 1000);
    REQUIRE_OK(troupe_sim_thread(sim, 0, feed_thread, NULL));
    REQUIRE_OK(troupe_sim_thread(sim, 0, bystander_send, NULL));
    troupe_sim_sleep(sim, (uint64_t)TICK_LEN * TICK_MS);
    CHECK_LE_U64(TICK_LEN * 9 / 10, seen.ticks);
    CHECK_LE_U64(TICK_LEN * 2 / 3, seen.bystander_len);
    CHECK_LE_U64(memory_of(0), MEMORY / 2);
    CHECK_LE_U64(memory_of(1), MEMORY / 2);
    troupe_sim_sleep(sim, 4000);
    const uint32_t last_ticks = seen.last_ticks;
    troupe_sim_destroy(&sim);
    return last_ticks;
}

static void slow_subscribers_drop_before_they_fill_the_memory(void)
{
    feed_t cameras = {.topics = 16, .readers = 16, .read_ms = 500, .size = 30000};
    cameras.slow = TROUPE_SLOW_DROP_NEWEST;
    (void)run(cameras);
    cameras.slow = TROUPE_SLOW_DROP_OLDEST;
    CHECK_EQ_U64(run(cameras), 16);
    cameras.slow = TROUPE_SLOW_MAILBOX;
    cameras.never_wait = true;
    CHECK_EQ_U64(run(cameras), 16);
}

static void a_slow_reader_of_many_histories_slows_nobody(void)
{
    const feed_t wanted = {.topics = 16, .readers = 1, .read_ms = 100, .size = 20000, .is_history = true};
    CHECK_EQ_U64(run(wanted), 16);
}

static void many_slow_readers_of_a_history_slow_nobody(void)
{
    const feed_t wanted = {.topics = 1, .readers = 20, .read_ms = 500, .size = 30000, .is_history = true};
    CHECK_EQ_U64(run(wanted), 20);
}

static void other_senders_share_a_link_with_a_flood_that_never_waits(void)
{
    feed_t flood = {.topics = 16, .readers = 1, .size = 50000, .bytes_per_s = 20 * MIB};
    flood.never_wait = true;
    (void)run(flood);
    flood.bystander_tells = true;
    (void)run(flood);
    flood.never_wait = false;
    flood.slow_node = TROUPE_SLOW_NODE_DROP;
    (void)run(flood);
}

static void large_bodies_that_never_wait_are_dropped_at_a_slow_link(void)
{
    feed_t flood = {.topics = 4, .readers = 1, .size = 200000, .bytes_per_s = 20 * MIB};
    flood.bystander_size = 70000;
    flood.never_wait = true;
    (void)run(flood);
    flood.never_wait = false;
    flood.slow_node = TROUPE_SLOW_NODE_DROP;
    flood.bystander_tells = true;
    (void)run(flood);
}

static troupe_history_stats_t histories_of(uint32_t node)
{
    troupe_history_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_history_stats(troupe_sim_node(sim, node), &stats));
    return stats;
}

static void readers_that_wait_for_a_slow_link_get_few_repeated_replays(void)
{
    begin((feed_t){.topics = 1, .readers = 100, .size = MIB / 2, .bytes_per_s = 8 * MIB, .is_history = true});
    seen.ticks = TICK_LEN - 2;
    REQUIRE_OK(troupe_sim_thread(sim, 0, feed_thread, NULL));
    troupe_sim_sleep(sim, 1000);
    const uint32_t owner = histories_of(0).appended > 0 ? 0 : 1;
    for (uint32_t i = 0; i < feed.readers; i++) {
        REQUIRE_OK(troupe_sim_thread(sim, 1 - owner, reader_thread, NULL));
    }
    troupe_sim_sleep(sim, 40000);
    CHECK_EQ_U64(seen.caught_up, feed.readers);
    CHECK_LE_U64(histories_of(owner).replays, feed.readers * 3 / 2);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(slow_subscribers_drop_before_they_fill_the_memory),
    CHECK_CASE(a_slow_reader_of_many_histories_slows_nobody),
    CHECK_CASE(many_slow_readers_of_a_history_slow_nobody),
    CHECK_CASE(other_senders_share_a_link_with_a_flood_that_never_waits),
    CHECK_CASE(large_bodies_that_never_wait_are_dropped_at_a_slow_link),
    CHECK_CASE(readers_that_wait_for_a_slow_link_get_few_repeated_replays),
};

CHECK_MAIN("simulator.lossy", cases)
