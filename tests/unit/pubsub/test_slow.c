/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Policies for slow subscribers: each is one subscription's own, whatever else its actor gets. */

#include <string.h>

#include "town.h"

static town_t town;

static void open_town(void)
{
    town_options_t options = {.nodes = 1, .dispatchers = 2};
    town_open(&town, &options);
}

static void subscribe_pattern(citizen_t *citizen, const town_call_t *call)
{
    town_call_t copy = *call;
    uint64_t acks = citizen_count(citizen, GOT_ACK);
    REQUIRE_OK(town_do(citizen, act_subscribe_pattern, &copy));
    REQUIRE(CHECK_EVENTUALLY(citizen_count(citizen, GOT_ACK) > acks, TOWN_PATIENCE_MS));
}

/* Publishes so many in one go to somebody of the same dispatcher, who takes that many of them. */
static void check_taken(citizen_t *subscriber, town_act_fn act, uint32_t len, uint64_t taken)
{
    citizen_t *publisher = town_citizen(&town, 0, 0);
    town_call_t call = {.name = "price.eu"};
    uint64_t dropped = town_dropped(&town, 0, TROUPE_DROP_SLOW_SUBSCRIBER);
    uint64_t before = citizen_count(subscriber, GOT_NUMBER);
    town_do_often(publisher, act, &call, len);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) - before == taken, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_SLOW_SUBSCRIBER) - dropped, 2 * len - taken);
}

static void the_latest_of_a_pattern_leaves_a_topic_s_messages_alone(void)
{
    town_call_t topic = {.name = "price.eu", .with_topic = true};
    town_call_t pattern = {.name = "price.*", .slow = TROUPE_SLOW_KEEP_LATEST};
    open_town();
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    town_subscribe(subscriber, &topic);
    subscribe_pattern(subscriber, &pattern);
    check_taken(subscriber, act_publish, 1, 2);
    check_taken(subscriber, act_publish, 6, 7);
    town_close(&town);
}

static void the_latest_of_a_topic_leaves_a_pattern_s_messages_alone(void)
{
    town_call_t topic = {.name = "price.eu", .slow = TROUPE_SLOW_KEEP_LATEST};
    town_call_t pattern = {.name = "price.>"};
    open_town();
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    town_subscribe(subscriber, &topic);
    subscribe_pattern(subscriber, &pattern);
    check_taken(subscriber, act_publish, 6, 7);
    /* All of the pattern's, and the latest. */
    CHECK_EQ_U64(atomic_load(&subscriber->sum), 15 + 5);
    town_close(&town);
}

static void a_member_of_two_groups_gets_the_latest_of_each(void)
{
    town_call_t call = {.name = "price.eu", .slow = TROUPE_SLOW_KEEP_LATEST};
    open_town();
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    call.group = "bank";
    town_subscribe(subscriber, &call);
    call.group = "press";
    town_subscribe(subscriber, &call);
    check_taken(subscriber, act_publish_to_groups, 1, 2);
    check_taken(subscriber, act_publish_to_groups, 5, 2);
    town_close(&town);
}

/* The oldest of the pattern's own makes room, though the topic's wait before it. */
static void the_oldest_that_makes_room_is_the_subscription_s_own(void)
{
    town_call_t topic = {.name = "price.eu", .with_topic = true};
    town_call_t pattern = {.name = "price.*"};
    pattern.slow = TROUPE_SLOW_DROP_OLDEST;
    pattern.queue_len_max = 4;
    open_town();
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    town_subscribe(subscriber, &topic);
    subscribe_pattern(subscriber, &pattern);
    check_taken(subscriber, act_publish, 10, 12);
    /* All of the topic's, and the latest. */
    CHECK_EQ_U64(atomic_load(&subscriber->sum), 45 + 8 + 9);
    town_close(&town);
}

/* From another node messages bring their sender's uid along. */
static void what_comes_from_another_node_is_told_apart_as_well(void)
{
    const uint64_t len = 50;
    town_options_t options = {.nodes = 2, .dispatchers = 1};
    town_call_t topic = {.name = "price.eu", .with_topic = true, .cluster = true};
    town_call_t pattern = {.name = "price.*", .slow = TROUPE_SLOW_KEEP_LATEST, .cluster = true};
    town_open(&town, &options);
    citizen_t *publisher = town_citizen(&town, 1, 0);
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    town_subscribe(subscriber, &topic);
    subscribe_pattern(subscriber, &pattern);
    town_publish(publisher, topic.name, 0);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) == 2, TOWN_PATIENCE_MS);
    atomic_store(&subscriber->hold_us, 1000);
    town_do_often(publisher, act_publish, &topic, (uint32_t)len);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) +
                             town_dropped(&town, 0, TROUPE_DROP_SLOW_SUBSCRIBER) ==
                         2 * (len + 1),
                     TOWN_PATIENCE_MS);
    CHECK_GE_U64(town_dropped(&town, 0, TROUPE_DROP_SLOW_SUBSCRIBER), 1);
    CHECK_GE_U64(citizen_count(subscriber, GOT_NUMBER), len + 2);
    town_close(&town);
}

static uint64_t count_told(citizen_t *watcher)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < citizen_count(watcher, GOT_EVENT); i++) {
        sum += citizen_entry(watcher, i).count;
    }
    return sum;
}

static void who_has_room_for_one_is_told_of_as_soon_as_it_has_caught_up(void)
{
    town_call_t call = {.name = "price.eu", .slow = TROUPE_SLOW_DROP_NEWEST, .queue_len_max = 1};
    open_town();
    citizen_t *watcher = town_citizen(&town, 0, 1);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    town_subscribe(subscriber, &call);
    CHECK_OK(town_do(watcher, act_watch_dead_letters, NULL));
    town_do_often(publisher, act_publish, &call, 5);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) == 1, TOWN_PATIENCE_MS);
    CHECK_EVENTUALLY(count_told(watcher) == 1, TOWN_PATIENCE_MS);
    town_publish(publisher, call.name, 5);
    CHECK_EVENTUALLY(count_told(watcher) == 4, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(citizen_count(watcher, GOT_EVENT), 2);
    town_close(&town);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_latest_of_a_pattern_leaves_a_topic_s_messages_alone),
    CHECK_CASE(the_latest_of_a_topic_leaves_a_pattern_s_messages_alone),
    CHECK_CASE(a_member_of_two_groups_gets_the_latest_of_each),
    CHECK_CASE(the_oldest_that_makes_room_is_the_subscription_s_own),
    CHECK_CASE(what_comes_from_another_node_is_told_apart_as_well),
    CHECK_CASE(who_has_room_for_one_is_told_of_as_soon_as_it_has_caught_up),
};

CHECK_MAIN("pubsub.slow", cases)
