/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program learns of its guest's outages, and of the messages that they have lost. */

#include "simulator/reconnecting.h"

#define PUBLISHES 10u

static struct feed {
    const char *topic;
    troupe_publish_options_t options;
    bool has_options;
} feed;

static void begin(uint32_t servers)
{
    feed = (struct feed){.options = TROUPE_PUBLISH_OPTIONS_INIT};
    scene_begin((struct scene){.servers = servers}, check_seed());
}

static troupe_inbox_t *subscribe_outages(uint32_t node)
{
    troupe_inbox_t *inbox = stage_inbox(node, NULL);
    REQUIRE_OK(troupe_outage_subscribe(stage_node(node), troupe_inbox_ref(inbox)));
    return inbox;
}

static troupe_outage_t next_outage(troupe_inbox_t *inbox)
{
    TRP_CLEANUP(troupe_letter_free) troupe_letter_t *letter = NULL;
    troupe_outage_t outage = {0};
    REQUIRE_OK(troupe_inbox_receive(inbox, 60000, &letter));
    REQUIRE(troupe_outage_read(stage_node(scene.guest), troupe_letter_message(letter), &outage));
    return outage;
}

static bool is_silent(troupe_inbox_t *inbox)
{
    TRP_CLEANUP(troupe_letter_free) troupe_letter_t *letter = NULL;
    return troupe_inbox_receive(inbox, 100, &letter) == TROUPE_ETIMEOUT;
}

/* Publishes as often as its message has bytes. */
static troupe_err_t publisher_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    for (size_t i = 0; i < message->size; i++) {
        CHECK_OK(feed.has_options ? troupe_topic_publish(self, feed.topic, &feed.options, EMPTY)
                                  : troupe_publish_name(self, feed.topic, strlen(feed.topic), EMPTY));
    }
    return TROUPE_OK;
}

static void publish(const char *topic, size_t times)
{
    static const troupe_behavior_t publisher = {.size = sizeof(publisher), .receive = publisher_receive};
    feed.topic = topic;
    REQUIRE_OK(stage_tell(0, stage_spawn(scene.guest, &publisher, NULL), times));
    stage_sleep(100);
}

/* The servers stop in order, so their subscribers have withdrawn before the outage begins. Returns what it has lost. */
static uint64_t publish_in_outage(const char *topic)
{
    const uint64_t dropped = scene.dropped;
    scene_end_servers(false);
    stage_sleep(20000);
    publish(topic, PUBLISHES);
    scene_start_servers();
    stage_sleep(5000);
    return scene.dropped - dropped;
}

/* ---- the messages ---------------------------------------------------------------------------- */

static void a_subscriber_hears_of_the_beginning_and_the_end_of_each_outage(void)
{
    begin(1);
    troupe_inbox_t *inbox = subscribe_outages(scene.guest);
    for (outage_t kind = 0; kind < OUTAGES; kind++) {
        CHECK(is_silent(inbox) && troupe_node_is_ready(stage_node(scene.guest)));
        (void)scene_outlive(kind);
        CHECK(next_outage(inbox).is_away);
        const troupe_outage_t back = next_outage(inbox);
        CHECK(!back.is_away && back.has_rejoined);
        CHECK_EQ_U64(back.away_ms, scene.away_ms);
        CHECK_EQ_U64(back.lost_total, 0);
    }
    stage_end();
}

static void a_link_that_returns_in_time_is_an_outage_without_a_new_join(void)
{
    begin(1);
    troupe_inbox_t *inbox = subscribe_outages(scene.guest);
    REQUIRE_OK(troupe_sim_break_connection(stage.sim, scene.guest, 0));
    REQUIRE_OK(troupe_sim_break_connection(stage.sim, 0, scene.guest));
    CHECK(next_outage(inbox).is_away);
    const troupe_outage_t back = next_outage(inbox);
    CHECK(!back.is_away && !back.has_rejoined && back.lost == 0);
    CHECK_LE_U64(back.away_ms, 3000);
    CHECK(is_silent(inbox) && scene_is_whole());
    stage_end();
}

static void a_guest_that_is_cut_off_is_up_but_not_ready_and_tells_a_late_subscriber(void)
{
    begin(1);
    troupe_inbox_t *early = subscribe_outages(scene.guest);
    REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
    CHECK(next_outage(early).is_away);
    CHECK(troupe_node_is_up(stage_node(scene.guest)));
    CHECK_FALSE(troupe_node_is_ready(stage_node(scene.guest)));
    troupe_inbox_t *late = subscribe_outages(scene.guest);
    CHECK_OK(troupe_outage_subscribe(stage_node(scene.guest), troupe_inbox_ref(late)));
    CHECK(next_outage(late).is_away && is_silent(late));
    stage_end();
}

static void only_own_subscribers_and_real_outages_count(void)
{
    troupe_outage_t outage = {.lost_total = UINT64_MAX};
    begin(1);
    troupe_node_t *guest = stage_node(scene.guest);
    troupe_inbox_t *on_server = subscribe_outages(0);
    CHECK_ERR(troupe_outage_subscribe(guest, troupe_inbox_ref(on_server)), TROUPE_EINVAL);
    CHECK_ERR(troupe_outage_subscribe(guest, troupe_ref_none()), TROUPE_EINVAL);
    CHECK_ERR(troupe_outage_subscribe(NULL, scene.counters[1]), TROUPE_EINVAL);
    troupe_message_t message = {.type = TROUPE_TYPE_BYTES, .body = &outage, .size = sizeof(outage)};
    CHECK_FALSE(troupe_outage_read(guest, &message, &(troupe_outage_t){0}));
    CHECK_FALSE(troupe_outage_read(guest, NULL, &outage) || troupe_node_is_ready(NULL));
    (void)scene_outlive(PAUSED);
    CHECK(is_silent(on_server));

    /* A message that is made up excuses no later loss. */
    REQUIRE_OK(troupe_type_find(guest, TROUPE_OUTAGE_TYPE_NAME, &message.type));
    CHECK(troupe_outage_read(guest, &message, &(troupe_outage_t){0}));
    CHECK_EQ_U64(publish_in_outage("news"), PUBLISHES);
    CHECK_ERR(troupe_node_stop(guest, 10000), TROUPE_ETIMEOUT);
    stage_end();
}

static troupe_err_t listener_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    TROUPE_TRY(troupe_cluster_subscribe(self, TROUPE_MEMBER_EVENTS_ALL));
    return troupe_outage_subscribe(troupe_actor_node(self), troupe_self(self));
}

/* Ends its subscription to the members at the first return. */
static troupe_err_t listener_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    troupe_outage_t outage;
    const bool is_outage = troupe_outage_read(troupe_actor_node(self), message, &outage);
    scene.taken[is_outage ? 6 : 7]++;
    return is_outage && !outage.is_away ? troupe_cluster_subscribe(self, 0) : TROUPE_OK;
}

static void an_actor_can_hear_of_members_and_of_outages_apart(void)
{
    static const troupe_behavior_t listener = {
        .size = sizeof(listener), .init = listener_init, .receive = listener_receive};
    begin(1);
    (void)stage_spawn(scene.guest, &listener, NULL);
    stage_sleep(100);
    const uint32_t first_events = scene.taken[7];
    (void)scene_outlive(PAUSED);
    const uint32_t events = scene.taken[7];
    CHECK(events > first_events && scene.taken[6] == 2);
    (void)scene_outlive(PAUSED);
    CHECK(scene.taken[7] == events && scene.taken[6] == 4);
    stage_end();
}

/* ---- the count ------------------------------------------------------------------------------- */

static void a_publish_that_also_has_a_local_subscriber_counts_as_lost(void)
{
    for (uint32_t way = 0; way < 3; way++) {
        begin(1);
        feed.has_options = way > 0;
        feed.options.never_wait = way == 2;
        publish("news", 1);
        CHECK_EQ_U64(publish_in_outage("news"), PUBLISHES);
        CHECK_EQ_U64(scene.taken[scene.guest], 1 + PUBLISHES);
        publish("news", 1);
        CHECK_EQ_U64(scene.taken[0], 2);
        stage_sleep(1000); /* A message counts as lost until it is acknowledged. */
        (void)scene_outlive(PAUSED);
        CHECK_EQ_U64(scene.dropped, PUBLISHES);
        CHECK_ERR(troupe_node_stop(stage_node(scene.guest), 10000), TROUPE_ETIMEOUT);
        stage_end();
    }
}

/* The other subscriber ends after the first outage. */
static void beside_a_local_subscriber_only_one_that_still_exists_counts(void)
{
    begin(1);
    (void)stage_inbox(scene.guest + 1, "cache");
    (void)stage_inbox(scene.guest, "cache");
    (void)stage_inbox(0, "cache");
    CHECK_EQ_U64(publish_in_outage("cache"), PUBLISHES);
    troupe_inbox_close(&stage.inboxes[0]);
    (void)stage_inbox(0, "cache");
    stage_sleep(1000);
    CHECK_EQ_U64(publish_in_outage("cache"), 0);
    stage_end();
}

static void a_topic_that_has_never_had_a_subscriber_elsewhere_loses_nothing(void)
{
    begin(1);
    (void)stage_inbox(0, "status.other");
    REQUIRE_OK(troupe_inbox_subscribe_pattern(stage_inbox(0, NULL), "state.>", NULL));
    CHECK_EQ_U64(publish_in_outage("status"), 0);
    (void)stage_inbox(scene.guest, "status");
    CHECK_EQ_U64(publish_in_outage("status"), 0);
    troupe_inbox_close(&stage.inboxes[2]);
    CHECK_OK(troupe_node_stop(stage_node(scene.guest), 10000));
    stage_end();
}

static void a_pattern_counts_only_for_the_topics_that_it_matches(void)
{
    static const char *const patterns[] = {"*.audit", "cache.*.miss", "cache.*.log.>"};
    static const struct {
        const char *name;
        bool is_matched;
    } topics[] = {{"cache", false},          {"cache.refresh", false}, {"cache.eu.miss.2", false},
                  {"cache.eu.log", false},   {"cache.*.hit", false},   {"cache.audit", true},
                  {"cache.eu.miss", true},   {"cache..miss", true},    {"cache.*.miss", true},
                  {"cache.eu.log.1.2", true}};
    begin(1);
    troupe_inbox_t *inbox = stage_inbox(scene.guest + 1, NULL);
    for (size_t i = 0; i < TRP_ARRAY_LEN(patterns); i++) {
        REQUIRE_OK(troupe_inbox_subscribe_pattern(inbox, patterns[i], NULL));
    }
    REQUIRE_OK(troupe_inbox_subscribe_pattern(stage_inbox(scene.guest, NULL), "cache.>", NULL));
    stage_sleep(1000);
    for (size_t i = 0; i < TRP_ARRAY_LEN(topics); i++) {
        CHECK_EQ_U64(publish_in_outage(topics[i].name), topics[i].is_matched ? PUBLISHES : 0);
    }
    stage_end();
}

/* The first restart has ended the server's subscriptions. */
static void a_subscriber_that_has_gone_long_ago_still_counts(void)
{
    static const char *const topics[] = {"plain", "plain", "orders.eu.paid", "jobs"};
    begin(1);
    (void)stage_inbox(0, "plain");
    REQUIRE_OK(troupe_inbox_subscribe_pattern(stage_inbox(0, NULL), "orders.*.paid", NULL));
    REQUIRE_OK(troupe_inbox_subscribe(stage_inbox(0, NULL), "jobs", TROUPE_WITH(subscribe, .group = "workers")));
    stage_sleep(1000);
    feed.has_options = true;
    feed.options.to = TROUPE_TO_ALL;
    for (size_t i = 0; i < TRP_ARRAY_LEN(topics); i++) {
        CHECK_EQ_U64(publish_in_outage(topics[i]), PUBLISHES);
    }
    stage_end();
}

static void a_job_that_a_local_member_takes_is_not_lost(void)
{
    const troupe_subscribe_options_t *member = TROUPE_WITH(subscribe, .group = TROUPE_QUEUE_GROUP "workers");
    begin(1);
    REQUIRE_OK(troupe_inbox_subscribe(stage_inbox(0, NULL), "jobs", member));
    REQUIRE_OK(troupe_inbox_subscribe(stage_inbox(scene.guest, NULL), "jobs", member));
    stage_sleep(1000);
    CHECK_EQ_U64(publish_in_outage("jobs"), 0);

    /* But a plain subscriber misses it. */
    (void)stage_inbox(scene.guest + 1, "jobs");
    CHECK_EQ_U64(publish_in_outage("jobs"), PUBLISHES);
    feed.has_options = true;
    CHECK_EQ_U64(publish_in_outage("jobs"), PUBLISHES);
    stage_end();
}

/* A link joins such messages into one run. */
static void each_message_of_a_burst_counts(void)
{
    begin(1);
    (void)stage_inbox(0, "burst");
    publish("burst", 2);
    REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
    publish("burst", 1000);
    (void)scene_outlive(CUT_OFF);
    CHECK_EQ_U64(scene.dropped, 1000);
    stage_end();
}

/* Blocks its dispatcher for a minute. If its message has a byte, it first tells the server's counter. */
static troupe_err_t blocker_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    if (message->size > 0) {
        CHECK_OK(troupe_tell(self, scene.counters[0], EMPTY));
    }
    stage_sleep(60000);
    return TROUPE_OK;
}

/* Returns the result of the guest's stop. */
static troupe_err_t block_through_outage(outage_t kind, bool tells)
{
    static const troupe_behavior_t blocker = {.size = sizeof(blocker), .receive = blocker_receive};
    begin(1);
    REQUIRE_OK(stage_tell(0, stage_spawn(scene.guest, &blocker, NULL), tells ? 1 : 0));
    stage_sleep(100);
    if (kind == CUT_OFF) {
        REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
        stage_sleep(40000);
        REQUIRE_OK(troupe_sim_heal(stage.sim));
    } else {
        scene_end_servers(false);
        stage_sleep(20000);
        scene_start_servers();
    }
    stage_sleep(60000);
    CHECK(scene.returns == 1 && scene.taken[0] == 0);
    return troupe_node_stop(stage_node(scene.guest), 10000);
}

/* The link gets the tell only when the callback ends, and the guest is back by then. */
static void a_tell_that_a_callback_holds_through_an_outage_counts(void)
{
    CHECK_ERR(block_through_outage(CUT_OFF, true), TROUPE_ETIMEOUT);
    stage_end();
}

/* The server's stop has asked each dispatcher for a marker, which the blocked one sends too late. */
static void a_callback_that_lasts_through_a_restart_loses_nothing(void)
{
    CHECK_OK(block_through_outage(SERVERS_RESTART, false));
    stage_end();
}

/* ---- the stop -------------------------------------------------------------------------------- */

static void a_loss_fails_the_stop_unless_the_program_has_read_of_it(void)
{
    for (uint32_t read_len = 0; read_len <= 2; read_len++) {
        begin(1);
        troupe_inbox_t *inbox = subscribe_outages(scene.guest);
        CHECK_EQ_U64(publish_in_outage("news") + publish_in_outage("news"), 2 * PUBLISHES);
        for (uint32_t i = 1; i <= read_len; i++) {
            CHECK(next_outage(inbox).is_away);
            const troupe_outage_t back = next_outage(inbox);
            CHECK(back.lost == PUBLISHES && back.lost_total == i * PUBLISHES);
        }
        troupe_inbox_close(&stage.inboxes[0]);
        CHECK_ERR(troupe_node_stop(stage_node(scene.guest), 10000), read_len == 2 ? TROUPE_OK : TROUPE_ETIMEOUT);
        stage_end();
    }
}

static void a_loss_in_the_last_outage_fails_the_stop(void)
{
    begin(1);
    troupe_inbox_t *inbox = subscribe_outages(scene.guest);
    scene_end_servers(false);
    stage_sleep(20000);
    publish("news", 1);
    CHECK(next_outage(inbox).is_away);
    CHECK_ERR(troupe_node_stop(stage_node(scene.guest), 10000), TROUPE_ETIMEOUT);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_subscriber_hears_of_the_beginning_and_the_end_of_each_outage),
    CHECK_CASE(a_link_that_returns_in_time_is_an_outage_without_a_new_join),
    CHECK_CASE(a_guest_that_is_cut_off_is_up_but_not_ready_and_tells_a_late_subscriber),
    CHECK_CASE(only_own_subscribers_and_real_outages_count),
    CHECK_CASE(an_actor_can_hear_of_members_and_of_outages_apart),
    CHECK_CASE(a_publish_that_also_has_a_local_subscriber_counts_as_lost),
    CHECK_CASE(beside_a_local_subscriber_only_one_that_still_exists_counts),
    CHECK_CASE(a_topic_that_has_never_had_a_subscriber_elsewhere_loses_nothing),
    CHECK_CASE(a_pattern_counts_only_for_the_topics_that_it_matches),
    CHECK_CASE(a_subscriber_that_has_gone_long_ago_still_counts),
    CHECK_CASE(a_job_that_a_local_member_takes_is_not_lost),
    CHECK_CASE(each_message_of_a_burst_counts),
    CHECK_CASE(a_tell_that_a_callback_holds_through_an_outage_counts),
    CHECK_CASE(a_callback_that_lasts_through_a_restart_loses_nothing),
    CHECK_CASE(a_loss_fails_the_stop_unless_the_program_has_read_of_it),
    CHECK_CASE(a_loss_in_the_last_outage_fails_the_stop),
};

CHECK_MAIN("simulator.outages", cases)
