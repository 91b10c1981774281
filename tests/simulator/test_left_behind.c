/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A subscriber that cannot work is left behind, whether it was slow first, keeps failing, or may drop. */

#include "base/hash.h"
#include "simulator/stage.h"

enum { SOURCE, TROUBLED, OTHER };

#define FEED_PER_S 500u
#define STEP_MS 10u
#define SLOW_MS 5u
#define HANG_MS 30000u

typedef enum trouble {
    BLOCKS,
    HOLDS,
    CRAWLS,
    FORWARDS,
    FAILS,
    FAILS_AFTER_OFFLOAD,
    FAILS_IN_TURNS,
    FAILS_AT_RANDOM,
} trouble_t;

static struct scene {
    trouble_t trouble;
    troupe_subscribe_options_t options; /* Of the troubled subscriber. */
    troupe_ref_t database;
    uint32_t bad; /* It fails on so many of `period` messages. */
    uint32_t period;
    uint64_t hang_at_ms;
    uint64_t sent;
    uint64_t taken; /* By the troubled subscriber. */
    uint64_t last;  /* The last number that it has taken. */
    uint64_t got;   /* By the healthy one. */
    uint64_t got_at_ms;
    uint64_t gap_ms;
} scene;

static uint64_t now_ms(void)
{
    return troupe_sim_now_ms(stage.sim);
}

/* The database is slow, then hangs, and then is quick. */
static uint64_t database_ms(void)
{
    const uint64_t end_ms = scene.hang_at_ms + HANG_MS;
    return now_ms() < scene.hang_at_ms ? SLOW_MS : end_ms - trp_min(end_ms, now_ms());
}

static troupe_err_t database_receive(troupe_actor_t *self, void *, const troupe_message_t *)
{
    return database_ms() > 0 ? troupe_hold(self, (uint32_t)database_ms()) : TROUPE_OK;
}

static troupe_err_t refuse(void *)
{
    return TROUPE_EFAILED;
}

static troupe_err_t on_refused(troupe_actor_t *, void *, troupe_err_t err, void *)
{
    return err;
}

static troupe_err_t troubled_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_topic_subscribe(self, "rows", &scene.options);
}

static troupe_err_t troubled_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (message->type.id != TROUPE_TYPE_BYTES.id) {
        return TROUPE_OK;
    }
    scene.taken++;
    memcpy(&scene.last, message->body, sizeof(scene.last));

    switch (scene.trouble) {
    case BLOCKS:
        stage_sleep(database_ms());
        return TROUPE_OK;
    case HOLDS:
        return database_receive(self, state, message);
    case CRAWLS:
        return troupe_hold(self, 1000);
    case FORWARDS:
        return troupe_tell(self, scene.database, TROUPE_TYPE_BYTES, "", 0);
    case FAILS_AFTER_OFFLOAD:
        TROUPE_TRY(troupe_hold(self, 60000));
        return troupe_offload(self, refuse, on_refused, NULL);
    case FAILS_IN_TURNS:
        return scene.taken % scene.period < scene.bad ? TROUPE_EFAILED : TROUPE_OK;
    case FAILS_AT_RANDOM:
        return trp_hash_u64(scene.taken) % scene.period < scene.bad ? TROUPE_EFAILED : TROUPE_OK;
    default:
        return TROUPE_EFAILED;
    }
}

static troupe_err_t healthy_receive(troupe_actor_t *, void *, const troupe_message_t *message)
{
    if (message->type.id == TROUPE_TYPE_BYTES.id) {
        scene.gap_ms = scene.got++ > 0 ? trp_max(scene.gap_ms, now_ms() - scene.got_at_ms) : 0;
        scene.got_at_ms = now_ms();
    }
    return TROUPE_OK;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    static const char *const group = "database=1";
    stage_configure(index, options, user);
    options->groups = (troupe_string_list_t){&group, 1};
}

static void begin(trouble_t trouble, troupe_subscribe_options_t options)
{
    static const troupe_behavior_t database = {.receive = database_receive};
    static const troupe_behavior_t troubled = {.init = troubled_init, .receive = troubled_receive};
    scene = (struct scene){.trouble = trouble, .options = options, .hang_at_ms = UINT32_MAX};
    stage_begin_with(3, 0, configure);

    scene.database = stage_spawn(TROUBLED, &database, NULL);
    REQUIRE_OK(troupe_node_spawn(stage_node(TROUBLED), &troubled, TROUPE_WITH(spawn, .group = "database"), NULL));
    stage_sleep(1000);
}

static void add_healthy(void)
{
    static const troupe_behavior_t healthy = {.init = troubled_init, .receive = healthy_receive};
    (void)stage_spawn(OTHER, &healthy, NULL);
}

static void feed(uint32_t node, uint64_t ms)
{
    for (const uint64_t end_ms = now_ms() + ms; now_ms() < end_ms; stage_sleep(STEP_MS)) {
        for (uint32_t i = 0; i < FEED_PER_S * STEP_MS / 1000; i++) {
            const uint64_t number = scene.sent + 1;
            const troupe_err_t err =
                troupe_port_publish(stage.ports[node], "rows", TROUPE_TYPE_BYTES, &number, sizeof(number), 0);
            scene.sent += err == TROUPE_OK;
        }
    }
}

/* ---- it was behind, and then hangs ------------------------------------------------------------ */

static void check_hang_after_slowness(trouble_t trouble, uint32_t feed_node)
{
    begin(trouble, (troupe_subscribe_options_t){0});
    add_healthy();
    stage_sleep(1000);
    scene.hang_at_ms = now_ms() + 45000;
    feed(feed_node, 45000);
    const uint64_t got_before = scene.got;
    CHECK_LE_U64(got_before, 40 * FEED_PER_S); /* It limits the feed. */

    feed(feed_node, 9000);
    CHECK_GT_U64(scene.got - got_before, 9 * 100);

    feed(feed_node, HANG_MS);
    stage_sleep(2000);
    CHECK_LE_U64(scene.gap_ms, 1000);
    CHECK_EQ_U64(scene.got, scene.sent);
    CHECK_EQ_U64(scene.taken, scene.sent);
    stage_end();
}

static void the_others_go_on_if_a_slow_subscriber_blocks(void)
{
    check_hang_after_slowness(BLOCKS, SOURCE);
    check_hang_after_slowness(BLOCKS, TROUBLED);
}

static void the_others_go_on_if_a_slow_subscriber_holds(void)
{
    check_hang_after_slowness(HOLDS, SOURCE);
}

static void the_others_go_on_if_a_slow_subscriber_waits_for_a_hung_receiver(void)
{
    check_hang_after_slowness(FORWARDS, SOURCE);
}

static void a_lone_subscriber_that_hangs_still_makes_its_publisher_wait(void)
{
    begin(BLOCKS, (troupe_subscribe_options_t){0});
    scene.hang_at_ms = now_ms() + 25000;
    feed(SOURCE, 26000);
    const uint64_t sent_before = scene.sent;

    feed(SOURCE, 5000);
    CHECK_EQ_U64(scene.sent, sent_before);
    stage_sleep(HANG_MS);
    stage_end();
}

static void a_new_member_takes_over_from_one_that_was_behind_and_blocks(void)
{
    begin(BLOCKS, (troupe_subscribe_options_t){.group = "pool", .group_size = 4});
    scene.hang_at_ms = now_ms() + 25000;
    feed(SOURCE, 26000);

    add_healthy();
    feed(SOURCE, 2000);
    CHECK_GT_U64(scene.got, FEED_PER_S);
    stage_sleep(HANG_MS);
    stage_end();
}

/* ---- it may drop ------------------------------------------------------------------------------ */

static void no_publisher_waits_for_a_lone_subscriber_that_may_drop_and_blocks(void)
{
    static const troupe_slow_t policies[] = {TROUPE_SLOW_KEEP_LATEST, TROUPE_SLOW_DROP_OLDEST};
    for (size_t i = 0; i < TRP_ARRAY_LEN(policies); i++) {
        begin(BLOCKS, (troupe_subscribe_options_t){.slow = policies[i], .queue_len_max = 100});
        scene.hang_at_ms = now_ms();
        feed(TROUBLED, 20000);
        CHECK_GT_U64(scene.sent, 19 * FEED_PER_S);

        stage_sleep(HANG_MS);
        CHECK_EQ_U64(scene.last, scene.sent);
        stage_end();
    }
}

/* ---- it keeps failing ------------------------------------------------------------------------- */

static void begin_failing(trouble_t trouble, uint32_t bad, uint32_t period)
{
    begin(trouble, (troupe_subscribe_options_t){0});
    scene.bad = bad;
    scene.period = period;
    add_healthy();
    stage_sleep(1000);
}

static void check_failing(trouble_t trouble, uint32_t bad, uint32_t period)
{
    begin_failing(trouble, bad, period);
    feed(SOURCE, 40000);
    CHECK_GT_U64(scene.got, 39 * FEED_PER_S);
    CHECK(strstr(stage.warnings, "receiver.stalled") != NULL);

    const uint64_t stop_ms = now_ms();
    troupe_port_close(&stage.ports[TROUBLED]);
    CHECK_ERR(troupe_node_stop(stage_node(TROUBLED), TROUPE_STOP_DEFAULT), TROUPE_ETIMEOUT);
    CHECK_LE_U64(now_ms() - stop_ms, 15000);
    stage_end();
}

static void the_others_keep_their_rate_beside_a_subscriber_that_always_fails(void)
{
    check_failing(FAILS, 1, 1);
    check_failing(FAILS_AFTER_OFFLOAD, 1, 1);
}

static void the_others_keep_their_rate_beside_a_subscriber_that_mostly_fails(void)
{
    check_failing(FAILS_IN_TURNS, 49, 50);
    check_failing(FAILS_IN_TURNS, 2, 3);
    check_failing(FAILS_AT_RANDOM, 7, 10);
}

static void check_nothing_is_lost_and_end(void)
{
    stage_sleep(120000);
    CHECK_EQ_U64(scene.taken, scene.sent);
    CHECK_NULL(strstr(stage.warnings, "receiver.stalled"));
    stage_end();
}

static void a_subscriber_that_mostly_works_slows_nobody_and_loses_nothing(void)
{
    begin_failing(FAILS_IN_TURNS, 1, 2);
    feed(SOURCE, 40000);
    CHECK_GT_U64(scene.got, 39 * FEED_PER_S);
    check_nothing_is_lost_and_end();

    begin_failing(FAILS_AT_RANDOM, 3, 10);
    feed(SOURCE, 40000);
    CHECK_GT_U64(scene.got, 39 * FEED_PER_S);
    check_nothing_is_lost_and_end();
}

/* It spends nearly all of its time in pauses, so hardly any sample finds it at work. */
static void a_subscriber_that_fails_rarely_but_in_bursts_loses_nothing(void)
{
    begin_failing(FAILS_IN_TURNS, 50, 1000);
    feed(SOURCE, 40000);
    check_nothing_is_lost_and_end();
}

/* It needs longer than a stall to handle as many messages as it has failed on. */
static void a_slow_subscriber_counts_as_working_soon_after_its_last_failure(void)
{
    begin_failing(FAILS, 1, 1);
    feed(SOURCE, 5000);
    scene.trouble = CRAWLS;
    feed(SOURCE, 30000);

    scene.trouble = FAILS_IN_TURNS;
    scene.bad = 0;
    check_nothing_is_lost_and_end();
}

/* To leave it behind would help nobody, and lose the good messages behind the bad ones. */
static void a_lone_subscriber_that_fails_for_long_slows_its_publisher_and_loses_nothing(void)
{
    begin(FAILS, (troupe_subscribe_options_t){0});
    feed(SOURCE, 60000);

    scene.trouble = FAILS_IN_TURNS;
    scene.period = 1;
    check_nothing_is_lost_and_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(the_others_go_on_if_a_slow_subscriber_blocks),
    CHECK_CASE(the_others_go_on_if_a_slow_subscriber_holds),
    CHECK_CASE(the_others_go_on_if_a_slow_subscriber_waits_for_a_hung_receiver),
    CHECK_CASE(a_lone_subscriber_that_hangs_still_makes_its_publisher_wait),
    CHECK_CASE(a_new_member_takes_over_from_one_that_was_behind_and_blocks),
    CHECK_CASE(no_publisher_waits_for_a_lone_subscriber_that_may_drop_and_blocks),
    CHECK_CASE(the_others_keep_their_rate_beside_a_subscriber_that_always_fails),
    CHECK_CASE(the_others_keep_their_rate_beside_a_subscriber_that_mostly_fails),
    CHECK_CASE(a_subscriber_that_mostly_works_slows_nobody_and_loses_nothing),
    CHECK_CASE(a_subscriber_that_fails_rarely_but_in_bursts_loses_nothing),
    CHECK_CASE(a_slow_subscriber_counts_as_working_soon_after_its_last_failure),
    CHECK_CASE(a_lone_subscriber_that_fails_for_long_slows_its_publisher_and_loses_nothing),
};

CHECK_MAIN("simulator.left_behind", cases)
