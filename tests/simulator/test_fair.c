/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Dropping is fair to each topic, and keeps each topic's order and the bounds. test_many.c has the exact places. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "base/number.h"
#include "base/random.h"
#include "support/check.h"

constexpr uint32_t PATIENCE_MS = 60000;
constexpr uint32_t TOPICS_MAX = 400;

typedef struct price {
    uint32_t topic;
    uint32_t number;
    uint8_t filling[3000];
} price_t;

constexpr size_t SMALL = offsetof(price_t, filling);

static troupe_sim_t *sim;
static troupe_node_t *node;
static troupe_port_t *port;
static troupe_inbox_t *inbox;
static struct scene {
    uint32_t number;
    uint32_t taken;
    uint32_t published[TOPICS_MAX]; /* Each topic's last number. */
    uint32_t seen[TOPICS_MAX];
} scene;

static void configure(uint32_t, troupe_node_options_t *options, void *)
{
    options->dispatchers = 2;
}

static void start(const troupe_inbox_options_t *options)
{
    scene = (struct scene){0};
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .nodes = 1, .configure = configure), &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));

    node = troupe_sim_node(sim, 0);
    REQUIRE_OK(troupe_port_open(node, &port));
    REQUIRE_OK(troupe_inbox_open(node, options, &inbox));
}

static void finish(void)
{
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
    troupe_sim_destroy(&sim);
}

static const char *name_of(uint32_t topic)
{
    static char name[16];
    (void)snprintf(name, sizeof(name), "px.%u", topic);
    return name;
}

static troupe_topic_t topic_of(uint32_t index)
{
    troupe_topic_t topic = {0};
    CHECK_OK(troupe_topic_open(node, name_of(index), strlen(name_of(index)), nullptr, &topic));
    return topic;
}

static price_t next_price(uint32_t topic)
{
    scene.number++;
    scene.published[topic] = scene.number;
    return (price_t){.topic = topic, .number = scene.number};
}

static void publish(uint32_t topic, bool never_wait, size_t size)
{
    const price_t price = next_price(topic);
    CHECK_OK(troupe_port_publish_with(port, topic_of(topic), TROUPE_WITH(publish, .never_wait = never_wait),
                                      TROUPE_TYPE_BYTES, &price, size, PATIENCE_MS));
}

static void see(const troupe_message_t *message)
{
    const uint32_t *words = message->body;
    CHECK_GT_U64(words[1], scene.seen[words[0]]);
    scene.seen[words[0]] = words[1];
    scene.taken++;
}

/* Takes up to `len` messages, once all have arrived. Returns the size of their bodies. */
static size_t take(uint32_t len)
{
    size_t size = 0;
    troupe_letter_t *letter = nullptr;
    troupe_sim_sleep(sim, 2);

    for (; len > 0 && troupe_inbox_receive(inbox, 0, &letter) == TROUPE_OK; len--) {
        see(troupe_letter_message(letter));
        size += troupe_letter_message(letter)->size;
        troupe_letter_free(&letter);
    }
    return size;
}

static void expect_last_values(void)
{
    CHECK(memcmp(scene.seen, scene.published, sizeof(scene.seen)) == 0);
}

/* ---- mailboxes ------------------------------------------------------------------------------- */

static void a_busy_subscription_does_not_shut_out_a_quiet_one(void)
{
    const troupe_subscribe_options_t options = {.slow = TROUPE_SLOW_DROP_OLDEST, .queue_len_max = 8};
    start(nullptr);
    REQUIRE_OK(troupe_inbox_subscribe(inbox, name_of(0), &options));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, name_of(1), &options));

    for (uint32_t i = 1; i <= 100; i++) {
        publish(i % 20 == 0, false, SMALL);
    }

    take(UINT32_MAX);
    expect_last_values();
    CHECK_EQ_U64(scene.taken, 9);
    finish();
}

/* The lossless topic 0 puts messages between all others, which may then not move. */
static void topics_that_never_wait_are_served_between_lossless_mail(void)
{
    constexpr uint32_t topics = 12;
    constexpr uint32_t bound = 100;
    uint64_t age_max = 0;
    start(TROUPE_WITH(inbox, .queue_len_max = bound));
    REQUIRE_OK(troupe_inbox_subscribe_pattern(inbox, "px.*", nullptr));

    for (uint32_t round = 0; round < 300; round++) {
        for (uint32_t i = 0; i < 30; i++) {
            publish(1 + i % 3, true, SMALL);
        }
        publish(4 + round % (topics - 4), true, SMALL);
        take(2);

        publish(0, false, SMALL);
        for (uint32_t topic = 1; topic < topics; topic++) {
            age_max = trp_max(age_max, scene.number - scene.seen[topic]);
        }
    }

    /* A pass takes 50 rounds of 32 messages. A topic waits for one, and the value that it then gets is as old. */
    CHECK_LE_U64(age_max, 32 * (bound + topics));
    finish();
}

static void a_publish_that_never_waits_passes_no_lossless_one_of_its_topic(void)
{
    for (uint32_t bound = 8; bound <= 80; bound *= 10) {
        trp_random_t dice;
        trp_random_seed(&dice, bound);
        start(TROUPE_WITH(inbox, .queue_len_max = bound));
        for (uint32_t topic = 0; topic < 3; topic++) {
            REQUIRE_OK(troupe_inbox_subscribe(inbox, name_of(topic), nullptr));
        }

        for (uint32_t round = 0; round < 200; round++) {
            for (uint32_t i = 0; i < 20; i++) {
                publish((uint32_t)trp_random_below(&dice, 3), i > 0, SMALL);
            }
            take(3);
        }
        finish();
    }
}

static void replacements_of_other_sizes_keep_the_bound_on_bytes(void)
{
    constexpr size_t bound = 10000;
    trp_random_t dice;
    trp_random_seed(&dice, 1);
    start(TROUPE_WITH(inbox, .queue_size_max = bound));
    REQUIRE_OK(troupe_inbox_subscribe_pattern(inbox, "px.*", TROUPE_WITH(subscribe, .slow = TROUPE_SLOW_KEEP_LATEST)));

    for (uint32_t round = 0; round < 20; round++) {
        /* Values that change their size but always fit are all kept. */
        for (uint32_t i = 0; i < 300; i++) {
            publish((uint32_t)trp_random_below(&dice, 30), false, SMALL + trp_random_below(&dice, 300));
            take(i % 7 == 0);
        }
        take(UINT32_MAX);
        expect_last_values();

        /* Values that outgrow the bound are not. */
        for (uint32_t i = 0; i < 60; i++) {
            publish(i % 30, false, i < 30 ? SMALL : sizeof(price_t));
        }
        const size_t size = take(UINT32_MAX);
        CHECK_GE_U64(size, bound);
        CHECK_LT_U64(size, bound + sizeof(price_t));
        memcpy(scene.seen, scene.published, sizeof(scene.seen));
    }
    finish();
}

/* ---- a dispatcher that is far behind --------------------------------------------------------- */

static uint32_t feed_ticks;
static bool feed_mixes; /* Some publishes are lossless. */

static troupe_err_t screen_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_subscribe_pattern(self, "px.*", 4, TROUPE_WITH(subscribe, .no_ack = true));
}

/* It blocks its dispatcher while the feed runs. */
static troupe_err_t screen_receive(troupe_actor_t *, void *, const troupe_message_t *message)
{
    see(message);
    if (feed_ticks > 0 && scene.taken % 1000 == 1) {
        troupe_sim_sleep(sim, 400);
    }
    return TROUPE_OK;
}

static troupe_err_t feed_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_timer_every(self, 1, 5, TROUPE_TYPE_TEXT, "", 0);
}

/* Each quiet topic ticks only once, after the way to the screen has filled. */
static troupe_err_t feed_receive(troupe_actor_t *self, void *, const troupe_message_t *)
{
    for (uint32_t i = 0; feed_ticks > 0 && i <= 50; i++) {
        const bool is_quiet = i == 50 && feed_ticks < TOPICS_MAX;
        const price_t price = next_price(is_quiet ? feed_ticks : i % 4);
        const troupe_publish_options_t options = {.never_wait = !feed_mixes || feed_ticks % 100 != 0 || i != 7};
        CHECK_OK(troupe_publish_with(self, topic_of(price.topic), &options, TROUPE_TYPE_BYTES, &price, sizeof(price)));
    }

    if (feed_ticks > 0) {
        feed_ticks--;
    }
    return TROUPE_OK;
}

static void a_jammed_dispatcher_gets_the_last_value_of_each_topic(void)
{
    static const troupe_behavior_t screen = {.init = screen_init, .receive = screen_receive};
    static const troupe_behavior_t feed = {.init = feed_init, .receive = feed_receive};
    for (uint32_t mixes = 0; mixes < 2; mixes++) {
        start(nullptr);
        feed_ticks = 2 * TOPICS_MAX;
        feed_mixes = mixes != 0;
        REQUIRE_OK(troupe_node_spawn(node, &screen, TROUPE_WITH(spawn, .place = TROUPE_PLACE(0)), nullptr));
        troupe_sim_sleep(sim, 100);
        REQUIRE_OK(troupe_node_spawn(node, &feed, TROUPE_WITH(spawn, .place = TROUPE_PLACE(1)), nullptr));

        troupe_sim_sleep(sim, 30000);
        CHECK_EQ_U64(feed_ticks, 0);
        CHECK_LT_U64(scene.taken, scene.number / 2);
        expect_last_values();

        troupe_stats_t stats = {0};
        REQUIRE_OK(troupe_node_stats(node, PATIENCE_MS, &stats));
        CHECK_EQ_U64(scene.taken + stats.user.dropped[TROUPE_DROP_SLOW_SUBSCRIBER], scene.number);
        finish();
    }
}

constexpr uint32_t BURST_LEN = 100000;

/* The way to the screen fills with publishes that must all arrive, so the last one finds no place to take. */
static troupe_err_t burst_init(troupe_actor_t *self, void *, const void *)
{
    for (uint32_t i = 0; i <= BURST_LEN; i++) {
        feed_ticks = i < BURST_LEN;
        const price_t price = next_price(i < BURST_LEN ? i % 2 : 2);
        const troupe_publish_options_t options = {.never_wait = i == BURST_LEN};
        CHECK_OK(troupe_publish_with(self, topic_of(price.topic), &options, TROUPE_TYPE_BYTES, &price, sizeof(price)));
    }
    return TROUPE_OK;
}

static void a_publish_that_never_waits_displaces_no_lossless_one(void)
{
    static const troupe_behavior_t screen = {.init = screen_init, .receive = screen_receive};
    static const troupe_behavior_t burst = {.init = burst_init, .receive = feed_receive};
    start(nullptr);
    REQUIRE_OK(troupe_node_spawn(node, &screen, TROUPE_WITH(spawn, .place = TROUPE_PLACE(0)), nullptr));
    troupe_sim_sleep(sim, 100);
    REQUIRE_OK(troupe_node_spawn(node, &burst, TROUPE_WITH(spawn, .place = TROUPE_PLACE(1)), nullptr));
    troupe_sim_sleep(sim, 10000);

    troupe_stats_t stats = {};
    REQUIRE_OK(troupe_node_stats(node, PATIENCE_MS, &stats));
    CHECK_EQ_U64(scene.taken, BURST_LEN);
    CHECK_EQ_U64(stats.user.dropped[TROUPE_DROP_SLOW_SUBSCRIBER], 1);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_busy_subscription_does_not_shut_out_a_quiet_one),
    CHECK_CASE(topics_that_never_wait_are_served_between_lossless_mail),
    CHECK_CASE(a_publish_that_never_waits_passes_no_lossless_one_of_its_topic),
    CHECK_CASE(replacements_of_other_sizes_keep_the_bound_on_bytes),
    CHECK_CASE(a_jammed_dispatcher_gets_the_last_value_of_each_topic),
    CHECK_CASE(a_publish_that_never_waits_displaces_no_lossless_one),
};

CHECK_MAIN("simulator.fair", cases)
