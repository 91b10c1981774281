/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What subscribers don't take: it is counted once, with the reason, and never as taken. */

#include <string.h>

#include "town.h"

static town_t town;

static troupe_err_t act_own_path(troupe_actor_t *self, citizen_t *citizen, void *ret_path)
{
    (void)citizen;
    return troupe_path(self, ret_path, 48);
}

static void open_town(uint32_t nodes)
{
    town_options_t options = {.nodes = nodes, .dispatchers = 2};
    town_open(&town, &options);
}

/* Two that wait are taken, the others are not. */
static void check_two_of_five_are_taken(citizen_t *publisher, const town_call_t *call)
{
    uint64_t taken = 0;
    citizen_clear(publisher);
    town_do_often(publisher, act_publish_confirmed, call, 5);
    CHECK_EVENTUALLY(citizen_count(publisher, GOT_PUBLISHED) == 5, TOWN_PATIENCE_MS);
    for (uint32_t i = 0; i < 5; i++) {
        troupe_published_t published = citizen_entry(publisher, i).published;
        CHECK_EQ_U64(published.error, published.subscribers > 0 ? TROUPE_OK : TROUPE_ENOSUBSCRIBER);
        CHECK_EQ_U64(published.nodes, published.subscribers);
        taken += published.subscribers;
    }
    CHECK_EQ_U64(taken, 2);
}

static void a_full_mailbox_does_not_count_as_taking_it(void)
{
    open_town(1);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    town_call_t direct = {.name = "direct"};
    town_call_t special = {.name = "special", .with_topic = true};
    town_subscribe(town_citizen_bounded(&town, 0, 0, 2), &direct);
    town_subscribe(town_citizen_bounded(&town, 0, 0, 2), &special);
    check_two_of_five_are_taken(publisher, &direct);
    check_two_of_five_are_taken(publisher, &special);
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_MAILBOX_FULL), 6);
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_NO_SUBSCRIBER), 0);
    town_close(&town);
}

static void a_subscriber_that_is_too_slow_does_not_count_as_taking_it(void)
{
    open_town(1);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    town_call_t call = {.name = "slow", .slow = TROUPE_SLOW_DROP_NEWEST, .queue_len_max = 2};
    town_subscribe(town_citizen(&town, 0, 0), &call);
    check_two_of_five_are_taken(publisher, &call);
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_SLOW_SUBSCRIBER), 3);
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_NO_SUBSCRIBER), 0);
    town_close(&town);
}

/* Publishes from that node and dispatcher to one slow subscriber of node 0; all are accounted for there. */
static void check_drops_are_counted_once(uint32_t nodes, uint32_t node, uint32_t place)
{
    const uint64_t len = 5000;
    open_town(nodes);
    citizen_t *publisher = town_citizen(&town, node, place);
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    town_call_t call = {.name = "slow", .slow = TROUPE_SLOW_DROP_NEWEST, .queue_len_max = 1};
    call.cluster = nodes > 1;
    town_subscribe(subscriber, &call);
    town_do_often(publisher, act_publish, &call, (uint32_t)len);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) +
                             town_dropped(&town, 0, TROUPE_DROP_SLOW_SUBSCRIBER) ==
                         len,
                     TOWN_PATIENCE_MS);
    CHECK_GE_U64(town_dropped(&town, 0, TROUPE_DROP_SLOW_SUBSCRIBER), 1);
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_NO_SUBSCRIBER), 0);
    CHECK_EQ_U64(town_dropped(&town, node, TROUPE_DROP_NO_SUBSCRIBER), 0);
    town_close(&town);
}

static void a_drop_is_counted_once_wherever_the_publish_came_from(void)
{
    check_drops_are_counted_once(1, 0, 0);
    check_drops_are_counted_once(1, 0, 1);
    check_drops_are_counted_once(2, 1, 0);
}

static void what_the_ceiling_refuses_is_counted_once(void)
{
    const uint64_t len = 200000;
    town_options_t options = {.nodes = 1, .dispatchers = 2, .ceiling = (size_t)4 << 20};
    town_open(&town, &options);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    town_call_t call = {.name = "much"};
    town_subscribe(subscriber, &call);
    town_do_often(publisher, act_publish, &call, (uint32_t)len);
    CHECK_EVENTUALLY(
        citizen_count(subscriber, GOT_NUMBER) + town_dropped(&town, 0, TROUPE_DROP_OVERLOAD) == len,
        TOWN_PATIENCE_MS);
    CHECK_GE_U64(town_dropped(&town, 0, TROUPE_DROP_OVERLOAD), 1);
    CHECK_EQ_U64(town_dropped(&town, 0, TROUPE_DROP_NO_SUBSCRIBER), 0);
    town_close(&town);
}

/* ---- who is told ----------------------------------------------------------------------------- */

/* What is dropped for a subscriber of node 0, as it is published from there, is told with its path and the topic. */
static void check_dead_letter_names(uint32_t nodes, uint32_t node, uint32_t place,
                                    troupe_drop_t reason)
{
    char text[64] = {0};
    open_town(nodes);
    citizen_t *watcher = town_citizen(&town, 0, 1);
    citizen_t *publisher = town_citizen(&town, node, place);
    town_call_t call = {.name = "orders.eu", .cluster = nodes > 1};
    if (reason == TROUPE_DROP_SLOW_SUBSCRIBER) {
        call.slow = TROUPE_SLOW_DROP_OLDEST;
        call.queue_len_max = 1;
    }
    citizen_t *subscriber =
        town_citizen_bounded(&town, 0, 0, reason == TROUPE_DROP_MAILBOX_FULL ? 1 : 0);
    town_subscribe(subscriber, &call);
    CHECK_OK(town_do(subscriber, act_own_path, text));
    CHECK_OK(town_do(watcher, act_watch_dead_letters, NULL));
    town_do_often(publisher, act_publish, &call, 1000);
    CHECK_EVENTUALLY(citizen_count(watcher, GOT_EVENT) > 0, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(citizen_entry(watcher, 0).value, reason);
    (void)strncat(text, " orders.eu", sizeof(text) - strlen(text) - 1);
    CHECK_EQ_STR(citizen_entry(watcher, 0).text, text);
    town_close(&town);
}

static void a_dead_letter_names_the_subscriber_and_the_topic(void)
{
    const troupe_drop_t reasons[] = {TROUPE_DROP_MAILBOX_FULL, TROUPE_DROP_SLOW_SUBSCRIBER};
    for (uint32_t i = 0; i < 2; i++) {
        check_dead_letter_names(1, 0, 0, reasons[i]);
        check_dead_letter_names(1, 0, 1, reasons[i]);
        check_dead_letter_names(2, 1, 0, reasons[i]);
    }
}

static uint64_t count_told(citizen_t *watcher)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < citizen_count(watcher, GOT_EVENT); i++) {
        sum += citizen_entry(watcher, i).count;
    }
    return sum;
}

static void all_that_a_slow_subscriber_misses_is_told_in_few_events(void)
{
    open_town(1);
    citizen_t *watcher = town_citizen(&town, 0, 1);
    citizen_t *publisher = town_citizen(&town, 0, 0);
    citizen_t *subscriber = town_citizen(&town, 0, 0);
    town_call_t call = {.name = "slow", .slow = TROUPE_SLOW_DROP_NEWEST, .queue_len_max = 10};
    town_subscribe(subscriber, &call);
    CHECK_OK(town_do(watcher, act_watch_dead_letters, NULL));
    town_do_often(publisher, act_publish, &call, 100);
    CHECK_EVENTUALLY(citizen_count(subscriber, GOT_NUMBER) == 10, TOWN_PATIENCE_MS);
    CHECK_EVENTUALLY(count_told(watcher) == 1, TOWN_PATIENCE_MS);
    town_publish(publisher, "slow", 100); /* It has caught up. */
    CHECK_EVENTUALLY(count_told(watcher) == 90, TOWN_PATIENCE_MS);
    CHECK_EQ_U64(citizen_count(watcher, GOT_EVENT), 2);
    town_do_often(publisher, act_publish, &call, 100);
    CHECK_OK(town_do(subscriber, act_unsubscribe, &call));
    CHECK_EVENTUALLY(count_told(watcher) == town_dropped(&town, 0, TROUPE_DROP_SLOW_SUBSCRIBER),
                     TOWN_PATIENCE_MS);
    CHECK_EQ_U64(citizen_count(watcher, GOT_EVENT), 4);
    town_close(&town);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_full_mailbox_does_not_count_as_taking_it),
    CHECK_CASE(a_subscriber_that_is_too_slow_does_not_count_as_taking_it),
    CHECK_CASE(a_drop_is_counted_once_wherever_the_publish_came_from),
    CHECK_CASE(what_the_ceiling_refuses_is_counted_once),
    CHECK_CASE(a_dead_letter_names_the_subscriber_and_the_topic),
    CHECK_CASE(all_that_a_slow_subscriber_misses_is_told_in_few_events),
};

CHECK_MAIN("pubsub.drops", cases)
