/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Inboxes and ports of application threads, in virtual time. */

#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define PATIENCE_MS 60000u

static troupe_sim_t *sim;
static troupe_node_t *node;
static troupe_port_t *port;
static troupe_inbox_t *inbox;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->dispatchers = 1;
}

static void start(uint32_t bound)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    troupe_inbox_options_t inbox_options = TROUPE_INBOX_OPTIONS_INIT;
    options.nodes = 2;
    options.configure = configure;
    inbox_options.queue_len_max = bound;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    node = troupe_sim_node(sim, 0);
    REQUIRE_OK(troupe_port_open(node, &port));
    REQUIRE_OK(troupe_inbox_open(node, &inbox_options, &inbox));
}

static void finish(void)
{
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
    troupe_sim_destroy(&sim);
}

static void subscribe(const char *topic, troupe_slow_t slow, uint32_t len_max)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.slow = slow;
    options.queue_len_max = len_max;
    options.cluster = true;
    REQUIRE_OK(troupe_inbox_subscribe(inbox, topic, &options));
}

/* Each number has time to reach the inbox's queue. */
static void publish(const char *topic, uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        REQUIRE_OK(troupe_port_publish(port, topic, TROUPE_TYPE_BYTES, &i, sizeof(i), PATIENCE_MS));
        troupe_sim_sleep(sim, 1);
    }
}

static uint32_t number_of(const troupe_letter_t *letter)
{
    return *(const uint32_t *)troupe_letter_message(letter)->body;
}

static void expect(uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        troupe_letter_t *letter = NULL;
        REQUIRE_OK(troupe_inbox_receive(inbox, 0, &letter));
        CHECK_EQ_U64(number_of(letter), i);
        troupe_letter_free(&letter);
    }
}

static void expect_nothing(void)
{
    troupe_letter_t *letter = NULL;
    CHECK_ERR(troupe_inbox_receive(inbox, 0, &letter), TROUPE_EAGAIN);
}

/* Also checks the balance. */
static troupe_flow_t flow(void)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    troupe_sim_sleep(sim, 100);
    REQUIRE_OK(troupe_node_stats(node, PATIENCE_MS, &stats));
    uint64_t ended = stats.user.taken + stats.user.handed_over + stats.user.in_flight;
    for (size_t i = 0; i < TROUPE_DROP_LEN; i++) {
        ended += stats.user.dropped[i];
    }
    CHECK_EQ_U64(stats.user.made + stats.user.received, ended);
    return stats.user;
}

/* ---- one queue ------------------------------------------------------------------------------- */

static void a_message_is_in_flight_until_the_program_takes_it(void)
{
    start(0);
    subscribe("t", TROUPE_SLOW_MAILBOX, 0);
    const uint64_t taken = flow().taken;
    publish("t", 1, 100);
    CHECK_EQ_U64(flow().in_flight, 100);
    expect(1, 30);
    CHECK_EQ_U64(flow().in_flight, 70);
    CHECK_EQ_U64(flow().taken - taken, 30);
    troupe_inbox_close(&inbox);
    CHECK_EQ_U64(flow().dropped[TROUPE_DROP_STOPPED], 70);
    finish();
}

static void what_a_stopped_inbox_holds_can_be_read_or_is_counted(void)
{
    start(0);
    subscribe("t", TROUPE_SLOW_MAILBOX, 0);
    publish("t", 1, 10);
    troupe_port_kill(port, troupe_inbox_ref(inbox));
    CHECK_EQ_U64(flow().in_flight, 10);
    expect(1, 3);
    CHECK_EQ_U64(flow().in_flight, 7);
    troupe_inbox_close(&inbox);
    CHECK_EQ_U64(flow().dropped[TROUPE_DROP_STOPPED], 7);
    finish();
}

static void policies_keep_the_newest_whatever_the_bound(void)
{
    static const struct {
        uint32_t bound;
        troupe_slow_t slow;
        uint32_t first; /* Of those that stay. */
        uint32_t last;
    } rows[] = {{0, TROUPE_SLOW_KEEP_LATEST, 100, 100},
                {1, TROUPE_SLOW_KEEP_LATEST, 100, 100},
                {0, TROUPE_SLOW_DROP_OLDEST, 96, 100},
                {3, TROUPE_SLOW_DROP_OLDEST, 98, 100},
                {0, TROUPE_SLOW_DROP_NEWEST, 1, 5}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        start(rows[i].bound);
        subscribe("t", rows[i].slow, 5);
        publish("t", 1, 100);
        CHECK_EQ_U64(troupe_inbox_dropped(inbox), 99 - (rows[i].last - rows[i].first));
        expect(rows[i].first, rows[i].last);
        expect_nothing();
        CHECK_EQ_U64(flow().in_flight, 0);
        finish();
    }
}

static void a_policy_leaves_other_subscriptions_alone(void)
{
    start(0);
    subscribe("price", TROUPE_SLOW_KEEP_LATEST, 0);
    subscribe("orders", TROUPE_SLOW_MAILBOX, 0);
    publish("orders", 1, 50);
    publish("price", 1000, 1010);
    publish("orders", 51, 100);
    publish("price", 1011, 1020);
    expect(1, 100);
    expect(1020, 1020);
    expect_nothing();
    finish();
}

/* While it handles 20, which is in the middle of a batch, the price changes. */
static bool change_price(const troupe_letter_t *letter, void *last)
{
    *(uint32_t *)last = number_of(letter);
    if (number_of(letter) == 20) {
        publish("price", 1001, 1001);
        CHECK_EQ_U64(flow().in_flight, 6);
    }
    return number_of(letter) < 1000;
}

static void a_run_takes_each_message_only_at_its_turn(void)
{
    uint32_t last = 0;
    start(0);
    subscribe("price", TROUPE_SLOW_KEEP_LATEST, 0);
    subscribe("orders", TROUPE_SLOW_MAILBOX, 0);
    publish("orders", 1, 25);
    publish("price", 1000, 1000);
    CHECK_OK(troupe_inbox_run(inbox, 0, change_price, &last));
    CHECK_EQ_U64(last, 1001);
    expect_nothing();
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_message_is_in_flight_until_the_program_takes_it),
    CHECK_CASE(what_a_stopped_inbox_holds_can_be_read_or_is_counted),
    CHECK_CASE(policies_keep_the_newest_whatever_the_bound),
    CHECK_CASE(a_policy_leaves_other_subscriptions_alone),
    CHECK_CASE(a_run_takes_each_message_only_at_its_turn),
};

CHECK_MAIN("simulator.inbox", cases)
