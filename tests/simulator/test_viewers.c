/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A subscriber that needs only the last value slows nobody from behind a slow link, and gets that value. */

#include "net/link/link.h"
#include "node/node_private.h"
#include "pubsub/shard.h"
#include "simulator/stage.h"

enum { SOURCE, NEAR, FAR };

#define LINE_BYTES_PER_S 100000u
#define SIZE 10000u
#define STEP_MS 10u
#define FEED_LEN 150u
#define SETTLE_MS 12000u
#define KEPT_TOPICS_LEN 38u /* Half of them fill the link, and the publisher keeps the others. */

static const troupe_subscribe_options_t latest = {sizeof(latest), .cluster = true, .slow = TROUPE_SLOW_KEEP_LATEST};

static struct viewers_scene {
    uint64_t sent; /* Also the last value. */
    size_t size;
    bool never_wait;
} scene;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->link_window = 3 * MIB / 16;
    options->link_queue_size_max = 3 * MIB / 4;
}

static void begin(void)
{
    scene = (struct viewers_scene){.size = SIZE};
    stage_begin_with(3, 32 * MIB, configure);
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, FAR, LINE_BYTES_PER_S));
}

static troupe_inbox_t *view(const char *name, const troupe_subscribe_options_t *options)
{
    troupe_inbox_t *inbox = stage_inbox(FAR, NULL);
    REQUIRE_OK(
        (strchr(name, '*') != NULL ? troupe_inbox_subscribe_pattern : troupe_inbox_subscribe)(inbox, name, options));
    return inbox;
}

static void publish(const char *name)
{
    const troupe_publish_options_t options = {sizeof(options), .never_wait = scene.never_wait};
    troupe_topic_t topic;
    scene.sent++;
    memcpy(zeros, &scene.sent, sizeof(scene.sent));
    REQUIRE_OK(troupe_topic_open(stage_node(SOURCE), name, strlen(name), NULL, &topic));
    CHECK_OK(
        troupe_port_publish_with(stage.ports[SOURCE], topic, &options, TROUPE_TYPE_BLOB, zeros, scene.size, 60000));
    CHECK_OK(troupe_port_flush(stage.ports[SOURCE], 60000));
    troupe_topic_close(stage_node(SOURCE), &topic);
}

/* Returns whether the feed has kept its pace. */
static bool feed(uint64_t len)
{
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    for (uint64_t i = 0; i < len; i++) {
        stage_sleep(STEP_MS);
        publish("prices.tea");
    }
    return troupe_sim_now_ms(stage.sim) - begin_ms < len * STEP_MS * 21 / 20;
}

/* Fills the retries' reserve too, so that the last value stays with its publisher for a while. */
static void fill(void)
{
    CHECK(feed(2 * (uint64_t)FEED_LEN));
}

typedef struct values {
    uint64_t len;
    uint64_t last;
} values_t;

static values_t take(troupe_inbox_t *inbox)
{
    values_t values = {0};
    for (troupe_letter_t *letter = NULL; troupe_inbox_receive(inbox, 0, &letter) == TROUPE_OK;
         troupe_letter_free(&letter)) {
        const troupe_message_t *message = troupe_letter_message(letter);
        if (message->type.id == TROUPE_TYPE_BLOB.id) {
            values.len++;
            memcpy(&values.last, message->body, sizeof(values.last));
        }
    }
    return values;
}

static uint64_t refusals(void)
{
    trp_link_peer_info_t info = {0};
    CHECK_OK(trp_link_peer(trp_node_of(stage_node(SOURCE))->link, troupe_node_uid(stage_node(FAR)), &info));
    return info.queue_full;
}

static uint64_t drops(troupe_drop_t reason)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_node_stats(stage_node(SOURCE), 1000, &stats));
    return stats.user.dropped[reason];
}

static void settle(void)
{
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, FAR, 0));
    stage_sleep(SETTLE_MS);
}

static void check_viewer(const char *name, const troupe_subscribe_options_t *options, size_t size)
{
    begin();
    scene.size = size;
    troupe_inbox_t *viewer = view(name, options);
    CHECK(feed(FEED_LEN));
    settle();
    const values_t values = take(viewer);
    CHECK_EQ_U64(values.last, scene.sent);
    CHECK_EQ_U64(values.len + troupe_inbox_dropped(viewer), scene.sent);
    CHECK_GT_U64(drops(TROUPE_DROP_SLOW_SUBSCRIBER), 0);
    CHECK_EQ_U64(drops(TROUPE_DROP_LINK_QUEUE_FULL) + refusals(), 0);
    stage_end();
}

static void a_viewer_slows_nobody_gets_the_last_value_and_counts_the_rest(void)
{
    const troupe_subscribe_options_t one = {sizeof(one), .cluster = true, .slow = TROUPE_SLOW_DROP_OLDEST,
                                            .queue_len_max = 1};
    check_viewer("prices.tea", &latest, SIZE);
    check_viewer("prices.*", &latest, 200000);
    check_viewer("prices.tea", &one, SIZE);
}

static void any_other_subscriber_of_its_node_keeps_the_link_lossless(void)
{
    for (troupe_slow_t slow = TROUPE_SLOW_MAILBOX; slow < TROUPE_SLOW_KEEP_LATEST; slow++) {
        const troupe_subscribe_options_t options = {sizeof(options), .cluster = true, .slow = slow};
        begin();
        (void)view("prices.tea", &latest);
        troupe_inbox_t *other = view(slow == TROUPE_SLOW_DROP_NEWEST ? "prices.*" : "prices.tea", &options);
        CHECK(!feed(FEED_LEN));
        stage_sleep(SETTLE_MS);
        CHECK_EQ_U64(take(other).len, FEED_LEN);
        troupe_inbox_close(&stage.inboxes[1]);
        stage_sleep(1000);
        CHECK(feed(FEED_LEN));
        stage_end();
    }
}

static void the_last_publish_that_never_waits_arrives(void)
{
    begin();
    troupe_inbox_t *inbox = stage_inbox(FAR, "prices.tea");
    scene.never_wait = true;
    fill();
    settle();
    CHECK_EQ_U64(take(inbox).last, scene.sent);
    stage_end();
}

static void a_quiet_topic_gets_its_turn_beside_a_flood(void)
{
    begin();
    (void)view("prices.tea", &latest);
    troupe_inbox_t *quiet = view("status", &latest);
    fill();
    publish("status");
    for (uint32_t i = 0; i < SETTLE_MS / 2; i++, stage_sleep(2)) {
        for (uint32_t j = 0; j < 4; j++) {
            publish("prices.tea");
        }
    }
    CHECK_EQ_U64(take(quiet).len, 1);
    stage_end();
}

static void fill_without_viewers(void)
{
    (void)stage_inbox(FAR, "prices.tea");
    scene.never_wait = true;
    fill();
    scene.never_wait = false;
}

static void a_viewer_gets_values_while_other_mail_fills_the_queue(void)
{
    begin();
    troupe_inbox_t *viewer = view("status", &latest);
    fill_without_viewers();
    const uint64_t refused = refusals();
    publish("status");
    stage_sleep(STEP_MS);
    CHECK_EQ_U64(refusals(), refused);
    scene.never_wait = true;
    CHECK(feed(SETTLE_MS / STEP_MS));
    CHECK_EQ_U64(take(viewer).len, 1);
    stage_end();
}

/* A lossless feed would queue two windows, which take 4 s. */
static void other_mail_and_a_stop_wait_behind_few_values(void)
{
    begin();
    troupe_inbox_t *viewer = view("prices.tea", &latest);
    troupe_inbox_t *orders = stage_inbox(FAR, "orders");
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    for (uint32_t i = 0; i < 100; i++) {
        CHECK_OK(stage_publish(SOURCE, "orders", sizeof(scene.sent)));
        (void)feed(10);
    }
    CHECK_LT_U64(troupe_sim_now_ms(stage.sim) - begin_ms, 10500);
    CHECK_OK(troupe_node_stop(stage_node(SOURCE), 4000));
    CHECK_EQ_U64(take(orders).len, 100);
    CHECK_EQ_U64(take(viewer).last, scene.sent);
    stage_end();
}

static void large_values_do_not_queue_up_either(void)
{
    begin();
    scene.size = 70000;
    troupe_inbox_t *viewer = view("prices.tea", &latest);
    CHECK(feed(FEED_LEN));
    CHECK_OK(troupe_node_stop(stage_node(SOURCE), 10000));
    CHECK_EQ_U64(take(viewer).last, scene.sent);
    stage_end();
}

static void the_queues_of_many_viewers_leave_memory_for_the_feed(void)
{
    scene = (struct viewers_scene){.size = 60000};
    stage_begin(3, 48 * MIB);
    for (uint32_t node = NEAR; node <= FAR; node++) {
        REQUIRE_OK(troupe_inbox_subscribe(stage_inbox(node, NULL), "prices.tea", &latest));
        REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, node, MIB));
    }
    CHECK(feed(500));
    stage_end();
}

static void a_burst_on_a_healthy_link_ends_with_its_last_value(void)
{
    begin();
    settle();
    troupe_inbox_t *viewer = view("prices.tea", &latest);
    for (uint32_t i = 0; i < 1000; i++) {
        publish("prices.tea");
    }
    stage_sleep(200);
    CHECK_EQ_U64(take(viewer).last, scene.sent);
    stage_end();
}

static void a_priority_topic_passes_the_full_queue(void)
{
    const troupe_topic_options_t options = {sizeof(options), .priority = true};
    begin();
    REQUIRE_OK(troupe_topic_open(stage_node(SOURCE), "alarm", strlen("alarm"), &options, &(troupe_topic_t){0}));
    troupe_inbox_t *alarms = view("alarm", &latest);
    fill_without_viewers();
    const uint64_t refused = refusals();
    const uint64_t dropped = drops(TROUPE_DROP_SLOW_SUBSCRIBER);
    publish("alarm");
    publish("alarm");
    stage_sleep(SETTLE_MS);
    CHECK_EQ_U64(refusals(), refused); /* The retries of the last price do not count either. */
    CHECK_EQ_U64(drops(TROUPE_DROP_SLOW_SUBSCRIBER), dropped);
    CHECK_EQ_U64(take(alarms).len, 1);
    stage_end();
}

static troupe_err_t relay_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                  const troupe_message_t *message TRP_UNUSED)
{
    scene.sent++;
    /* It opens a frame, so that the price can take the shortcut. */
    CHECK_OK(troupe_publish_name(self, "prices.milk", strlen("prices.milk"), TROUPE_TYPE_BLOB, "", 0));
    return troupe_publish_name(self, "prices.tea", strlen("prices.tea"), TROUPE_TYPE_BLOB, &scene.sent,
                               sizeof(scene.sent));
}

static const troupe_behavior_t relay = {sizeof(relay), .receive = relay_receive};

static void a_later_value_replaces_that_of_another_dispatcher(void)
{
    for (uint32_t round = 0; round < 4; round++) {
        const troupe_spawn_options_t options = {sizeof(options), .place = TROUPE_PLACE(round % 2)};
        troupe_ref_t actor;
        begin();
        REQUIRE_OK(troupe_node_spawn(stage_node(SOURCE), &relay, &options, &actor));
        troupe_inbox_t *viewer = view("prices.tea", &latest);
        REQUIRE_OK(troupe_sim_pause(stage.sim, FAR, true));
        CHECK(feed(2 * (uint64_t)FEED_LEN + round));
        CHECK_OK(stage_tell(SOURCE, actor, 0));
        stage_sleep(100);
        REQUIRE_OK(troupe_sim_pause(stage.sim, FAR, false));
        settle();
        CHECK_EQ_U64(take(viewer).last, scene.sent);
        CHECK_EQ_U64(troupe_inbox_dropped(viewer), scene.sent - 1);
        stage_end();
    }
}

/* Returns whether the publisher went on. */
static bool publish_topics(uint32_t len)
{
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    for (uint32_t i = 0; i < len; i++) {
        char name[32];
        (void)snprintf(name, sizeof(name), "prices.%u", (unsigned)scene.sent);
        publish(name);
    }
    return troupe_sim_now_ms(stage.sim) - begin_ms < 1000;
}

static void a_stop_and_a_drain_wait_for_the_kept_values(void)
{
    const troupe_subscribe_options_t drain = {sizeof(drain), .drain = true, .timeout_ms = 60000};
    for (int is_stop = 0; is_stop < 2; is_stop++) {
        begin();
        troupe_inbox_t *viewer = view("prices.*", &latest);
        CHECK(publish_topics(KEPT_TOPICS_LEN));
        CHECK_OK(is_stop ? troupe_node_stop(stage_node(SOURCE), 120000)
                         : troupe_inbox_unsubscribe_pattern(viewer, "prices.*", &drain));
        stage_sleep(40000);
        CHECK_EQ_U64(take(viewer).len, scene.sent);
        stage_end();
    }
}

/* A new subscriber renews the topic's entry in the route cache. Once the link is free, publishes take shortcuts. */
static void no_later_publish_overtakes_a_kept_value(void)
{
    begin();
    const troupe_ref_t actor = stage_spawn(SOURCE, &relay, NULL);
    (void)view("prices.*", &latest);
    troupe_inbox_t *viewer = view("prices.tea", &latest);
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, FAR, 0));
    CHECK_OK(stage_tell(SOURCE, actor, 0));
    stage_sleep(100);
    CHECK(publish_topics(100));
    CHECK_OK(stage_tell(SOURCE, actor, 0));
    stage_sleep(1);
    REQUIRE_OK(troupe_inbox_subscribe(stage_inbox(SOURCE, NULL), "prices.tea", NULL));
    stage_sleep(40);
    CHECK_OK(stage_tell(SOURCE, actor, 0));
    stage_sleep(1000);
    CHECK_EQ_U64(take(viewer).last, scene.sent);
    stage_end();
}

/* The publish to the fast node finds no kept value of its own. Each node is the slow one once, so the order in which
 * the publisher serves them does not matter. */
static void a_fast_node_lets_no_publish_overtake_the_kept_value_of_a_slow_one(void)
{
    for (uint32_t slow = NEAR; slow <= FAR; slow++) {
        begin();
        REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, FAR, 0));
        REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, slow, LINE_BYTES_PER_S));
        (void)stage_inbox(slow == FAR ? NEAR : FAR, "prices.tea");
        troupe_inbox_t *inbox = stage_inbox(slow, "prices.tea");
        scene.never_wait = true;
        fill();
        scene.never_wait = false;
        publish("prices.tea");
        stage_sleep(SETTLE_MS);
        CHECK_EQ_U64(take(inbox).last, scene.sent);
        stage_end();
    }
}

/* The simulator runs one thread at a time, so a test may look into an idle dispatcher. */
static bool is_off_the_fast_path(const char *name)
{
    const trp_runtime_t *runtime = trp_node_runtime(stage_node(SOURCE));
    bool is_off = false;
    for (uint32_t i = 0; i < 2; i++) {
        const trp_route_cache_topic_t *topic = trp_route_cache_find(
            &trp_pubsub_shard_of(runtime->dispatchers[i])->cache, TRP_SPACE_TOPIC, trp_view_from_string(name));
        is_off |= topic != NULL && (topic->flags & TRP_ROUTE_CACHE_NEWEST) != 0;
    }
    return is_off;
}

/* The slow path costs only instructions, which virtual time does not show. */
static void a_topic_returns_to_the_fast_path_when_no_value_is_kept(void)
{
    troupe_topic_t topic;
    begin();
    REQUIRE_OK(troupe_topic_open(stage_node(SOURCE), "prices.tea", 10, NULL, &topic));
    (void)stage_inbox(FAR, "prices.tea");
    scene.never_wait = true;
    fill();
    CHECK(is_off_the_fast_path("prices.tea"));
    settle();
    scene.never_wait = false;
    publish("prices.tea");
    CHECK_FALSE(is_off_the_fast_path("prices.tea"));
    troupe_topic_close(stage_node(SOURCE), &topic);
    stage_end();
}

static void publishers_wait_rather_than_keep_too_many_values(void)
{
    begin();
    troupe_inbox_t *viewer = view("prices.*", &latest);
    CHECK(!publish_topics(400));
    settle();
    CHECK_EQ_U64(take(viewer).len, scene.sent);
    stage_end();
}

static void the_memory_bounds_the_values_that_never_wait(void)
{
    begin();
    troupe_inbox_t *viewer = view("prices.*", &latest);
    scene.never_wait = true;
    CHECK(publish_topics(400));
    settle();
    CHECK_GT_U64(drops(TROUPE_DROP_SLOW_SUBSCRIBER), 0);
    CHECK_EQ_U64(take(viewer).len + drops(TROUPE_DROP_SLOW_SUBSCRIBER), scene.sent);
    stage_end();
}

/* Without viewers, a stop would have two windows to send, which take 4 s. */
static void a_stop_after_many_topics_has_no_more_to_send_than_without_viewers(void)
{
    begin();
    troupe_inbox_t *viewer = view("prices.*", &latest);
    CHECK(!publish_topics(190));
    CHECK_OK(troupe_node_stop(stage_node(SOURCE), 7000));
    CHECK_EQ_U64(take(viewer).len, scene.sent);
    stage_end();
}

static troupe_err_t snapshot_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                     const troupe_message_t *message TRP_UNUSED)
{
    char name[32];
    const int size = snprintf(name, sizeof(name), "prices.%u", (unsigned)scene.sent++);
    return troupe_publish_name(self, name, (size_t)size, TROUPE_TYPE_BLOB, zeros, SIZE);
}

static const troupe_behavior_t snapshot = {sizeof(snapshot), .receive = snapshot_receive};

/* Returns how many topics eight actors publish before all of them wait. */
static uint64_t publish_snapshot(const troupe_subscribe_options_t *subscription)
{
    troupe_ref_t actors[8];
    begin();
    (void)view("prices.*", subscription);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(actors); i++) {
        const troupe_spawn_options_t options = {sizeof(options), .place = TROUPE_PLACE(i % 2)};
        REQUIRE_OK(troupe_node_spawn(stage_node(SOURCE), &snapshot, &options, &actors[i]));
    }
    for (uint32_t i = 0; i < 200; i++, stage_sleep(1)) {
        CHECK_OK(stage_tell(SOURCE, actors[i % TRP_ARRAY_LEN(actors)], 0));
    }
    const uint64_t sent = scene.sent;
    stage_end();
    return sent;
}

static void the_dispatchers_share_the_bound_on_kept_values(void)
{
    const troupe_subscribe_options_t lossless = {sizeof(lossless), .cluster = true};
    const uint64_t lossless_len = publish_snapshot(&lossless);
    CHECK_LT_U64(publish_snapshot(&latest), lossless_len * 5 / 4);
}

static void a_feed_goes_on_again_after_a_burst_of_many_topics(void)
{
    begin();
    (void)view("prices.*", &latest);
    CHECK(!publish_topics(100));
    (void)feed(FEED_LEN);
    CHECK(feed(FEED_LEN));
    stage_end();
}

static void the_values_for_a_lost_node_are_dropped(void)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    begin();
    (void)view("prices.*", &latest);
    CHECK(publish_topics(KEPT_TOPICS_LEN));
    REQUIRE_OK(troupe_sim_partition(stage.sim, &(uint32_t){FAR}, 1));
    stage_sleep(30000);
    CHECK_OK(troupe_node_stats(stage_node(SOURCE), 1000, &stats));
    CHECK_GE_U64(stats.user.made, scene.sent);
    stage_end();
}

/* With default options, publishes `len` KB on that many topics in turn, `step_len` in each step. A lossless subscriber
 * would cause waits of 4.4 s. Returns the publishes that the viewer's link has not taken. */
static uint64_t feed_topics_and_stop(uint32_t topics_len, uint32_t len, uint32_t step_len)
{
    static troupe_topic_t topics[20000];
    stage_begin(3, 1024 * MIB);
    REQUIRE_OK(troupe_sim_delay(stage.sim, SOURCE, FAR, 10));
    REQUIRE_OK(troupe_sim_break_connection(stage.sim, SOURCE, FAR)); /* The link forgets that it was short. */
    troupe_inbox_t *viewer = view("prices.*", &latest);
    stage_sleep(3000);
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, FAR, 1000000));
    for (uint32_t i = 0; i < topics_len; i++) {
        char name[32];
        const int size = snprintf(name, sizeof(name), "prices.%u", i);
        REQUIRE_OK(troupe_topic_open(stage_node(SOURCE), name, (size_t)size, NULL, &topics[i]));
    }
    for (uint32_t i = 0; i < len; i++) {
        CHECK_OK(troupe_port_publish_with(stage.ports[SOURCE], topics[i % topics_len], NULL, TROUPE_TYPE_BLOB, zeros,
                                          1000, 5000));
        if (i % step_len == 0) {
            stage_sleep(STEP_MS);
        }
    }
    CHECK_OK(troupe_port_flush(stage.ports[SOURCE], 5000));
    const uint64_t dropped = drops(TROUPE_DROP_SLOW_SUBSCRIBER);
    CHECK_OK(troupe_node_stop(stage_node(SOURCE), 10000));
    const uint64_t got = take(viewer).len;
    CHECK_EQ_U64(got + troupe_inbox_dropped(viewer), len);
    stage_end();
    return dropped;
}

static void a_viewer_of_thousands_of_topics_delays_no_more_than_a_lossless_subscriber(void)
{
    (void)feed_topics_and_stop(5000, 17000, 40);
    (void)feed_topics_and_stop(16000, 16000, 16000);
}

static void a_stop_succeeds_if_the_last_values_arrive_in_time(void)
{
    (void)feed_topics_and_stop(3000, 16000, 40);
}

static void a_burst_below_the_parking_mark_passes_whole(void)
{
    CHECK_EQ_U64(feed_topics_and_stop(1, 7500, 7500), 0);
    CHECK_EQ_U64(feed_topics_and_stop(2000, 7500, 7500), 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_viewer_slows_nobody_gets_the_last_value_and_counts_the_rest),
    CHECK_CASE(any_other_subscriber_of_its_node_keeps_the_link_lossless),
    CHECK_CASE(the_last_publish_that_never_waits_arrives),
    CHECK_CASE(a_quiet_topic_gets_its_turn_beside_a_flood),
    CHECK_CASE(a_later_value_replaces_that_of_another_dispatcher),
    CHECK_CASE(a_stop_and_a_drain_wait_for_the_kept_values),
    CHECK_CASE(publishers_wait_rather_than_keep_too_many_values),
    CHECK_CASE(the_memory_bounds_the_values_that_never_wait),
    CHECK_CASE(a_stop_after_many_topics_has_no_more_to_send_than_without_viewers),
    CHECK_CASE(the_dispatchers_share_the_bound_on_kept_values),
    CHECK_CASE(a_feed_goes_on_again_after_a_burst_of_many_topics),
    CHECK_CASE(the_values_for_a_lost_node_are_dropped),
    CHECK_CASE(a_priority_topic_passes_the_full_queue),
    CHECK_CASE(no_later_publish_overtakes_a_kept_value),
    CHECK_CASE(a_fast_node_lets_no_publish_overtake_the_kept_value_of_a_slow_one),
    CHECK_CASE(a_topic_returns_to_the_fast_path_when_no_value_is_kept),
    CHECK_CASE(a_viewer_gets_values_while_other_mail_fills_the_queue),
    CHECK_CASE(other_mail_and_a_stop_wait_behind_few_values),
    CHECK_CASE(large_values_do_not_queue_up_either),
    CHECK_CASE(the_queues_of_many_viewers_leave_memory_for_the_feed),
    CHECK_CASE(a_burst_on_a_healthy_link_ends_with_its_last_value),
    CHECK_CASE(a_viewer_of_thousands_of_topics_delays_no_more_than_a_lossless_subscriber),
    CHECK_CASE(a_stop_succeeds_if_the_last_values_arrive_in_time),
    CHECK_CASE(a_burst_below_the_parking_mark_passes_whole),
};

CHECK_MAIN("simulator.viewers", cases)
