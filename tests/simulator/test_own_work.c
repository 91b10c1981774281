/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Work that an entity begins by itself, from timers, subscriptions and consumers: after a failure, and in a move. */

#include "actor/api/runtime.h"
#include "actor/api/stats.h"
#include "simulator/counter.h"

#define TOPIC "news"
#define KEYS 12u
#define KEY_SIZE 16u
#define ENTRIES 1000u
#define SLOW_MS 16000u

typedef enum source { EVERY, AGAIN, DURABLE_TIMER, TOPICS, CONSUMER, SOURCES, NONE, SLEEPS } source_t;

static struct own_work_seen {
    source_t source;
    uint32_t work_ms;     /* 0: the handler does not wait. */
    uint32_t slow_ms;     /* For the command "slow". */
    uint32_t failures;    /* So many further handlers fail, */
    uint32_t bad_starts;  /* and so many further starts. */
    bool tells_itself;    /* In each start. */
    bool hears_news;      /* Each start subscribes to TOPIC. */
    uint32_t fails_every; /* One in so many handlers fails; 0: none. */
    bool asks_first;      /* Each start makes an ask that succeeds. */
    bool fails_later;     /* Each handler succeeds, but the callback of its ask fails. */
    uint64_t log_records;
    uint64_t begun;
    uint64_t ended;
} seen;

static troupe_err_t work_end(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                             void *context TRP_UNUSED)
{
    seen.ended++;
    troupe_release(self);
    if (seen.source == TOPICS) {
        return troupe_publish_name(self, troupe_entity_self(self).key.data, troupe_entity_self(self).key.size,
                                   TROUPE_TYPE_TEXT, "work", 4);
    }
    return seen.source == AGAIN ? troupe_timer_once(self, 1, 0, TROUPE_TYPE_TEXT, "work", 4) : TROUPE_OK;
}

static troupe_err_t work_fail(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_reply_t *reply,
                              void *context TRP_UNUSED)
{
    return reply->error;
}

static troupe_err_t work_begin(troupe_actor_t *self)
{
    seen.begun++;
    if (seen.fails_later) {
        return troupe_sleep(self, 120, work_fail, NULL);
    }
    if (seen.failures > 0) {
        seen.failures--;
        return TROUPE_ETIMEOUT;
    }
    if (seen.fails_every != 0 && seen.begun % seen.fails_every == 0) {
        troupe_abort(self, TROUPE_ABORT_CRASH, TROUPE_EFAILED, NULL);
        return TROUPE_EFAILED;
    }
    if (seen.work_ms == 0) {
        return TROUPE_OK;
    }
    CHECK_OK(troupe_hold(self, UINT32_MAX));
    return troupe_sleep(self, seen.work_ms, work_end, NULL);
}

static troupe_err_t work_after_sleep(troupe_actor_t *self, void *state TRP_UNUSED,
                                     const troupe_reply_t *reply TRP_UNUSED, void *context TRP_UNUSED)
{
    CHECK_OK(troupe_sleep(self, 50, work_after_sleep, NULL));
    return work_begin(self);
}

static troupe_err_t slow_end(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                             void *context TRP_UNUSED)
{
    troupe_release(self);
    return TROUPE_OK;
}

static troupe_err_t take_entry(const troupe_entry_t *entry TRP_UNUSED, void *self)
{
    return work_begin(self);
}

static troupe_err_t worker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (troupe_consumer_receive(self, message, take_entry, self)) {
        return TROUPE_OK;
    }
    for (uint32_t i = 0; is_command(message, "fill") && i < ENTRIES; i++) {
        CHECK_OK(troupe_entity_publish(self, TOPIC, NULL, TROUPE_TYPE_TEXT, "job", 3));
    }
    if (is_command(message, "slow")) {
        CHECK_OK(troupe_hold(self, UINT32_MAX));
        return troupe_sleep(self, seen.slow_ms, slow_end, NULL);
    }
    return is_command(message, "work") ? work_begin(self) : counter_receive(self, state, message);
}

static troupe_err_t worker_start(troupe_actor_t *self, void *state TRP_UNUSED)
{
    const troupe_text_t key = troupe_entity_self(self).key;
    const troupe_subscribe_options_t options = {.size = sizeof(options), .no_ack = true};
    char name[KEY_SIZE] = "";
    troupe_topic_t topic;
    memcpy(name, key.data, key.size);
    if (seen.bad_starts > 0) {
        seen.bad_starts--;
        return TROUPE_ETIMEOUT;
    }
    if (seen.tells_itself) {
        CHECK_OK(troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "get", 3));
    }
    if (seen.asks_first) {
        CHECK_OK(troupe_sleep(self, 1, slow_end, NULL));
    }
    if (seen.hears_news) {
        CHECK_OK(troupe_subscribe_pattern(self, TOPIC, strlen(TOPIC), NULL));
    }
    switch (seen.source) {
    case SLEEPS:
        return troupe_sleep(self, 50, work_after_sleep, NULL);
    case NONE:
        return TROUPE_OK;
    case DURABLE_TIMER:
        return troupe_entity_timer_every(self, 1, 50, TROUPE_TYPE_TEXT, "work", 4);
    case TOPICS:
        CHECK_OK(troupe_topic_open(troupe_actor_node(self), key.data, key.size, NULL, &topic));
        CHECK_OK(troupe_subscribe(self, topic, &options));
        return troupe_timer_once(self, 1, 50, TROUPE_TYPE_TEXT, "work", 4);
    case CONSUMER:
        return troupe_consumer_spawn(
            self, &(troupe_consumer_options_t){.size = sizeof(troupe_consumer_options_t), .topic = TOPIC, .name = name},
            NULL);
    case AGAIN:
        return troupe_timer_once(self, 1, 50, TROUPE_TYPE_TEXT, "work", 4);
    default:
        return troupe_timer_every(self, 1, 50, TROUPE_TYPE_TEXT, "work", 4);
    }
}

static void prepare(uint32_t nodes, bool is_durable, source_t source)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .state_size = sizeof(uint64_t),
                                               .init = counter_init,
                                               .receive = worker_receive,
                                               .stop = counter_stop};
    seen = (struct own_work_seen){.source = source};
    scene_prepare(nodes, is_durable);
    scene.kind.behavior = &behavior;
    scene.kind.start = worker_start;
}

static uint64_t count_work(uint32_t time_ms)
{
    const uint64_t before = seen.begun;
    troupe_sim_sleep(scene.sim, time_ms);
    return seen.begun - before;
}

/* Publishes ten jobs a second, and returns how many handlers have begun meanwhile. */
static uint64_t feed(uint32_t len)
{
    troupe_node_t *node = troupe_sim_node(scene.sim, 0);
    troupe_producer_t *producer = NULL;
    troupe_port_t *port = NULL;
    const uint64_t before = seen.begun;
    REQUIRE_OK(seen.source == CONSUMER ? troupe_producer_open(node, TOPIC, 0, &producer)
                                       : troupe_port_open(node, &port));
    for (uint32_t i = 0; i < len; i++) {
        CHECK_OK(port != NULL ? troupe_port_publish(port, TOPIC, TROUPE_TYPE_TEXT, "work", 4, PATIENCE_MS)
                              : troupe_producer_publish(producer, TROUPE_TYPE_TEXT, "job", 3, PATIENCE_MS, NULL));
        troupe_sim_sleep(scene.sim, 100);
    }
    troupe_producer_close(&producer);
    troupe_port_close(&port);
    return seen.begun - before;
}

/* ---- failures -------------------------------------------------------------------------------- */

static void a_failed_entity_is_replaced_without_mail(void)
{
    for (uint32_t way = 0; way < 3; way++) {
        prepare(1, way == 0, EVERY);
        scene_begin();
        (void)scene_do(0, "a", way == 2 ? "add?" : "get?");
        seen.failures = 1;
        seen.bad_starts = way == 2 ? 0 : 2;
        troupe_sim_sleep(scene.sim, 2000);
        CHECK_GE_U64(count_work(1000), 19);
        CHECK_EQ_U64(scene.starts, way == 2 ? 2 : 4);
        CHECK_EQ_U64(scene_do(0, "a", "get?").count, way == 2);
        scene_check_balance(0);
        scene_end();
    }
}

static void replacements_slow_down_and_speed_up_again(void)
{
    for (uint32_t is_durable = 0; is_durable <= 1; is_durable++) {
        prepare(1, is_durable, EVERY);
        scene_begin();
        (void)scene_do(0, "a", "get?");
        seen.failures = UINT32_MAX;
        troupe_sim_sleep(scene.sim, 60000);
        CHECK(scene.starts >= 9 && scene.starts <= 12);
        CHECK_OK(scene_ask(0, "a", "get?", 100, NULL)); /* Mail does not wait for the back-off. */
        seen.failures = 0;
        troupe_sim_sleep(scene.sim, 40000);
        seen.failures = 1;
        CHECK_GE_U64(count_work(1000), 15);
        scene_end();
    }
}

static void an_entity_that_always_fails_still_stops_when_idle(void)
{
    for (uint32_t tells_itself = 0; tells_itself <= 1; tells_itself++) {
        prepare(1, true, EVERY);
        seen.tells_itself = tells_itself;
        scene.kind.idle_ms = 20000;
        scene_begin();
        (void)scene_do(0, "a", "get?");
        seen.failures = UINT32_MAX;
        troupe_sim_sleep(scene.sim, 45000);
        CHECK_EQ_U64(count_work(60000), 0);
        CHECK_EQ_U64(scene.alive, 0);
        scene_end();
    }
}

static void begin_failing(source_t source, uint32_t fails_every)
{
    prepare(1, true, source);
    seen.hears_news = source == NONE;
    seen.fails_every = fails_every;
    scene.kind.idle_ms = 20000;
    scene_begin();
    (void)scene_do(0, "a", "get?");
}

static void an_entity_that_works_between_failures_keeps_working(void)
{
    static const source_t sources[] = {NONE, EVERY, AGAIN, DURABLE_TIMER, CONSUMER};
    for (size_t i = 0; i < TRP_ARRAY_LEN(sources); i++) {
        begin_failing(sources[i], 4);
        seen.work_ms = sources[i] == NONE ? 0 : 10;
        /* With only a plain timer, even a healthy entity is idle after 20 s. */
        (void)feed(sources[i] == EVERY || sources[i] == AGAIN ? 80 : 400);
        CHECK_GE_U64(feed(100), 30);
        scene_end();
    }
}

static void an_entity_that_is_fed_outlasts_a_long_row_of_failures(void)
{
    for (uint32_t is_consumer = 0; is_consumer <= 1; is_consumer++) {
        begin_failing(is_consumer ? CONSUMER : NONE, 1);
        (void)feed(600);
        CHECK_LE_U64(scene.starts, is_consumer ? 70 : 12);
        seen.fails_every = 0;
        CHECK_GE_U64(feed(200), 70);
        scene_end();
    }
}

static void a_row_of_answers_goes_on_only_if_some_succeed(void)
{
    for (uint32_t fails_every = 1; fails_every <= 4; fails_every += 3) {
        begin_failing(SLEEPS, fails_every);
        troupe_sim_sleep(scene.sim, 60000);
        CHECK((count_work(30000) > 0) == (fails_every > 1));
        scene_end();
    }
}

static void failures_keep_no_entity_from_being_idle(void)
{
    for (uint32_t fails_every = 1; fails_every <= 2; fails_every++) {
        begin_failing(EVERY, fails_every);
        seen.tells_itself = true;
        seen.hears_news = true; /* The subscription's acknowledgement is mail too. */
        troupe_sim_sleep(scene.sim, 45000);
        CHECK_EQ_U64(count_work(30000), 0);
        scene_end();
    }
}

static void the_ticks_of_a_replacement_do_not_undo_its_mail(void)
{
    begin_failing(EVERY, 0);
    troupe_sim_sleep(scene.sim, 12000);
    seen.failures = 1;
    troupe_sim_sleep(scene.sim, 4000);
    (void)scene_do(0, "a", "get?");
    troupe_sim_sleep(scene.sim, 18000);
    CHECK_EQ_U64(scene.alive, 1);
    troupe_sim_sleep(scene.sim, 20000);
    CHECK_EQ_U64(scene.alive, 0);
    scene_end();
}

static void a_poller_whose_polls_all_fail_backs_off_and_ends(void)
{
    begin_failing(EVERY, 0);
    seen.fails_later = true;
    seen.asks_first = true;
    troupe_sim_sleep(scene.sim, 45000);
    CHECK_LE_U64(scene.starts, 12);
    CHECK_EQ_U64(count_work(30000), 0);
    scene_end();
}

static void count_record(const troupe_log_record_t *record, void *user TRP_UNUSED)
{
    seen.log_records += record->level >= TROUPE_LOG_INFO;
}

static void configure_counting(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->log = count_record;
    options->log_level = TROUPE_LOG_INFO;
}

static void failing_entities_do_not_flood_the_log(void)
{
    char key[KEY_SIZE];
    prepare(1, true, EVERY);
    scene.options.configure = configure_counting;
    scene_begin();
    seen.failures = UINT32_MAX;
    seen.log_records = 0;
    for (uint32_t i = 0; i < 100; i++) {
        (void)snprintf(key, sizeof(key), "key%u", i);
        scene_tell(0, key, "get");
    }
    CHECK_GE_U64(count_work(3000), 300);
    CHECK(seen.log_records > 0 && seen.log_records < 30);
    scene_end();
}

static void an_entity_with_a_state_in_memory_is_replaced_at_once(void)
{
    prepare(1, false, EVERY);
    scene_begin();
    (void)scene_do(0, "a", "add?");
    seen.failures = UINT32_MAX;
    CHECK_GE_U64(count_work(1000), 15);
    scene_end();
}

static void an_entity_that_has_stopped_itself_is_not_replaced(void)
{
    prepare(1, true, EVERY);
    scene_begin();
    scene_tell(0, "a", "fail");
    troupe_sim_sleep(scene.sim, 50);
    (void)scene_do(0, "a", "stop?");
    troupe_sim_sleep(scene.sim, 5000);
    CHECK_EQ_U64(scene.alive, 0);
    scene_end();
}

static void entities_that_wait_for_their_replacement_hold_up_no_other(void)
{
    char key[KEY_SIZE];
    prepare(1, true, EVERY);
    scene_begin();
    seen.failures = UINT32_MAX;
    for (uint32_t i = 0; i < 1000; i++) {
        (void)snprintf(key, sizeof(key), "key%u", i);
        scene_tell(0, key, "get");
    }
    troupe_sim_sleep(scene.sim, 9000);
    CHECK_OK(scene_ask(0, "a", "get?", 200, NULL));
    scene_end();
}

static void a_timeout_is_counted_but_not_listed_as_an_incident(void)
{
    static trp_incidents_t incidents;
    prepare(1, true, EVERY);
    scene_begin();
    seen.failures = 1;
    (void)scene_do(0, "a", "get?");
    scene_tell(0, "b", "fail");
    troupe_sim_sleep(scene.sim, 1000);
    trp_events_copy_incidents(trp_node_runtime(troupe_sim_node(scene.sim, 0)), &incidents);
    CHECK_EQ_U64(incidents.totals[TRP_INCIDENT_ACTOR_FAILED], 2);
    CHECK_ERR(incidents.latest[TRP_INCIDENT_ACTOR_FAILED][0].error, TROUPE_EPERM);
    CHECK(strstr(incidents.latest[TRP_INCIDENT_ACTOR_FAILED][0].subject.label, "/b") != NULL);
    CHECK_EQ_U64(incidents.latest[TRP_INCIDENT_ACTOR_FAILED][1].count, 0);
    scene_end();
}

/* ---- moves ----------------------------------------------------------------------------------- */

/* The new node takes about half of the keys. */
static void check_move(source_t source, uint32_t work_ms)
{
    char keys[KEYS][KEY_SIZE];
    prepare(2, true, source);
    seen.work_ms = work_ms;
    scene_begin();
    scene_stop(1);
    for (uint32_t i = 0; i < KEYS; i++) {
        (void)snprintf(keys[i], KEY_SIZE, "key%u", i);
        (void)scene_do(0, keys[i], i == 0 && source == CONSUMER ? "fill?" : "get?");
    }
    troupe_sim_sleep(scene.sim, 4000);
    CHECK_GE_U64(count_work(work_ms + 100), KEYS);
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    while (scene_info(1).shards_wanted == 0) {
        troupe_sim_sleep(scene.sim, 10);
    }
    troupe_sim_sleep(scene.sim, 2 * work_ms + 1500);
    if (scene_info(1).shards != scene_info(1).shards_wanted) {
        CHECK_FAIL("source %d with handlers of %u ms holds up the move", source, work_ms);
    }
    CHECK_LE_U64(seen.begun - seen.ended, scene.alive); /* No handler was cut short. */
    scene_check_balance(0);
    scene_end();
}

static void an_entity_that_is_being_moved_begins_no_work_of_its_own(void)
{
    for (source_t source = EVERY; source < SOURCES; source++) {
        check_move(source, 60);
        check_move(source, 3000);
    }
}

/* Each entity is slow for a caller when the move begins. Half of them end early, and stay if their shard has to. */
static void an_entity_that_was_slow_for_a_caller_keeps_its_timers_while_it_stays(void)
{
    const uint32_t keys = 200; /* So many that some share a shard. */
    char key[KEY_SIZE];
    prepare(2, true, EVERY);
    scene_begin();
    scene_stop(1);
    for (uint32_t i = 0; i < keys; i++) {
        (void)snprintf(key, KEY_SIZE, "key%u", i);
        seen.slow_ms = i % 2 == 0 ? SLOW_MS : 3 * SLOW_MS;
        (void)scene_do(0, key, "get?");
        CHECK_ERR(scene_ask(0, key, "slow", 2, NULL), TROUPE_ETIMEOUT);
    }
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, SLOW_MS / 2);
    REQUIRE(scene_info(1).shards < scene_info(1).shards_wanted);
    troupe_sim_sleep(scene.sim, SLOW_MS);
    const uint64_t ticks = count_work(500);
    CHECK_GE_U64(ticks, (scene.alive - keys / 2) * 10 - 5);
    scene_end();
}

static void one_slow_handler_costs_a_moving_entity_no_publishes(void)
{
    char key[KEY_SIZE];
    prepare(2, true, NONE);
    seen.hears_news = true;
    seen.slow_ms = SLOW_MS;
    scene_begin();
    scene_stop(1);
    for (uint32_t i = 0; i < KEYS; i++) {
        (void)snprintf(key, KEY_SIZE, "key%u", i);
        (void)scene_do(0, key, "get?");
        scene_tell(0, key, "slow");
    }
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    (void)feed(80);
    REQUIRE(scene_info(1).shards < scene_info(1).shards_wanted);
    CHECK_EQ_U64(count_work(SLOW_MS), KEYS * 80);
    CHECK_EQ_U64(scene_info(1).shards, scene_info(1).shards_wanted);
    scene_end();
}

/* ---- after a move or a restart --------------------------------------------------------------- */

static uint64_t count_entities(uint32_t first_node)
{
    uint64_t len = 0;
    for (uint32_t node = first_node; node < 3; node++) {
        len += scene_info(node).entities;
    }
    return len;
}

static void start_keys_on_one_node(const char *command)
{
    REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
    scene_start_first_alone();
    for (char key[] = "a"; key[0] < 'a' + (int)KEYS; key[0]++) {
        (void)scene_do(0, key, command);
    }
    troupe_sim_sleep(scene.sim, 500);
}

static void an_entity_with_work_of_its_own_starts_again_after_a_move(void)
{
    static const source_t sources[] = {EVERY, AGAIN, TOPICS, CONSUMER, NONE};
    for (uint32_t i = 0; i < 2 * TRP_ARRAY_LEN(sources); i++) {
        prepare(3, i % 2 == 0, sources[i / 2]);
        scene.options.has_store = true;
        seen.work_ms = seen.source == AGAIN; /* Its end sets the next timer. */
        start_keys_on_one_node("get?");
        REQUIRE_OK(troupe_sim_start_all(scene.sim));
        troupe_sim_sleep(scene.sim, 10000);
        CHECK_LT_U64(scene_info(0).entities, KEYS);
        CHECK_EQ_U64(count_entities(0), seen.source == NONE ? scene_info(0).entities : KEYS);
        scene_check_balance(0);
        scene_stop(0);
        troupe_sim_sleep(scene.sim, 3000);
        CHECK_EQ_U64(count_entities(1), seen.source == NONE ? 0 : KEYS);
        scene_end();
    }
}

static troupe_err_t lazy_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    *(uint64_t *)state += is_command(message, "move");
    return counter_receive(self, state, message);
}

static void lazy_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    if (reason == TROUPE_OK) {
        CHECK_OK(troupe_entity_save(self, TROUPE_TYPE_BYTES, state, sizeof(uint64_t)));
    }
}

static void a_save_in_stop_survives_a_move_and_a_restart(void)
{
    static const troupe_behavior_t lazy = {
        .size = sizeof(lazy), .state_size = sizeof(uint64_t), .receive = lazy_receive, .stop = lazy_stop};
    for (uint32_t is_durable = 0; is_durable < 2; is_durable++) {
        scene_prepare(3, is_durable);
        scene.kind.behavior = &lazy;
        start_keys_on_one_node("move?");
        REQUIRE_OK(troupe_sim_start_all(scene.sim));
        for (uint32_t node = 0; node < (is_durable ? 3 : 1); node++) {
            troupe_sim_sleep(scene.sim, 3000);
            scene_stop(node);
        }
        REQUIRE_OK(troupe_sim_start_all(scene.sim));
        for (char key[] = "a"; key[0] < 'a' + (int)KEYS; key[0]++) {
            CHECK_EQ_U64(scene_do(1, key, "get?").count, 1);
        }
        scene_end();
    }
}

static troupe_err_t daily_start(troupe_actor_t *self, void *state TRP_UNUSED)
{
    return troupe_entity_timer_once(self, 1, 20000, TROUPE_TYPE_TEXT, "tick0", 5);
}

static void a_due_timer_fires_after_a_restart_although_start_sets_it_again(void)
{
    for (uint32_t is_singleton = 0; is_singleton < 2; is_singleton++) {
        scene_prepare(1, true);
        scene.kind.is_singleton = is_singleton;
        scene.kind.start = daily_start;
        scene_begin();
        (void)scene_do(0, "", "get?");
        scene_stop(0);
        troupe_sim_sleep(scene.sim, 30000);
        REQUIRE_OK(troupe_sim_start_all(scene.sim));
        troupe_sim_sleep(scene.sim, 5000);
        CHECK_EQ_U64(scene.ticks[0], 1);
        scene_end();
    }
}

/* ---- consumers ------------------------------------------------------------------------------- */

static void begin_consumers(uint32_t nodes, bool is_durable)
{
    prepare(nodes, is_durable, CONSUMER);
    scene.options.has_store = true;
    scene_begin();
    for (char key[] = "a"; key[0] < 'a' + (int)KEYS; key[0]++) {
        (void)scene_do(0, key, "get?");
    }
    troupe_sim_sleep(scene.sim, 500);
}

/* Returns how many handlers one job begins. Each entity has a consumer of its own. */
static uint64_t count_consumers(void)
{
    const uint64_t begun = feed(1);
    return begun + count_work(5000);
}

static void crash_and_restart(void)
{
    REQUIRE_OK(troupe_sim_crash(scene.sim, 0));
    troupe_sim_sleep(scene.sim, 1000);
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 10000);
}

static void an_entity_that_consumes_is_not_idle(void)
{
    for (uint32_t is_durable = 0; is_durable <= 1; is_durable++) {
        begin_consumers(1, is_durable);
        troupe_sim_sleep(scene.sim, 700000);
        CHECK_EQ_U64(scene.starts, KEYS);
        CHECK_EQ_U64(count_consumers(), KEYS);
        scene_end();
    }
}

static void a_consumer_starts_again_after_a_crash_of_its_server(void)
{
    begin_consumers(3, true);
    const uint32_t victim = scene_info(2).entities > 0 ? 2 : 1;
    REQUIRE_OK(troupe_sim_crash(scene.sim, victim));
    troupe_sim_sleep(scene.sim, 30000);
    CHECK_EQ_U64(count_consumers(), KEYS);
    scene_end();
}

static void a_consumer_starts_again_after_each_restart_of_the_only_server(void)
{
    begin_consumers(1, true);
    scene_stop(0);
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 3000);
    CHECK_EQ_U64(count_consumers(), KEYS);

    /* These are more crashes than a quarantine takes. */
    for (uint32_t i = 0; i < 4; i++) {
        crash_and_restart();
        CHECK_EQ_U64(scene_info(0).entities, KEYS);
    }
    CHECK_EQ_U64(count_consumers(), KEYS);
    scene_end();
}

static troupe_err_t count_key(void *user, const troupe_store_row_t *)
{
    ++*(uint64_t *)user;
    return TROUPE_OK;
}

/* The shard has more restart cells than fit a page. */
static void many_consumers_of_one_shard_start_again_and_are_not_listed(void)
{
    constexpr uint32_t len = 200;
    prepare(1, true, CONSUMER);
    scene_begin();
    for (uint32_t i = 0; scene.starts < len; i++) {
        char key[KEY_SIZE];
        (void)snprintf(key, sizeof(key), "k%u", i);
        if (trp_shard_of_key(troupe_text_from(key)) == 7) {
            (void)scene_do(0, key, scene.starts == 0 ? "add?" : "get?");
        }
    }

    crash_and_restart();
    CHECK_EQ_U64(scene_info(0).entities, len);

    uint64_t listed = 0;
    CHECK_OK(troupe_entity_list(troupe_entity(scene.kinds[0], ""), PATIENCE_MS, count_key, &listed));
    CHECK_EQ_U64(listed, 1);
    scene_end();
}

static void a_consumer_that_has_ended_for_good_does_not_start_again(void)
{
    begin_consumers(1, true);
    (void)scene_do(0, "a", "stop?");
    (void)scene_do(0, "b", "delete?");
    CHECK_OK(troupe_inbox_entity_delete(scene.inboxes[0], troupe_entity(scene.kinds[0], "c"), PATIENCE_MS));
    troupe_sim_sleep(scene.sim, 3000);

    /* The others start once more, but are idle without a worker. */
    seen.source = NONE;
    scene.kind.idle_ms = 20000;
    crash_and_restart();
    CHECK_EQ_U64(scene_info(0).entities, KEYS - 3);
    troupe_sim_sleep(scene.sim, 40000);

    crash_and_restart();
    CHECK_EQ_U64(scene_info(0).started, 0);
    scene_end();
}

static void a_consumer_outlasts_an_hour_of_failing_starts(void)
{
    begin_consumers(1, true);
    seen.bad_starts = UINT32_MAX;
    crash_and_restart();
    troupe_sim_sleep(scene.sim, 3600000);
    CHECK_LT_U64(scene.starts, KEYS * 300);

    seen.bad_starts = 0;
    troupe_sim_sleep(scene.sim, 15000);
    CHECK_EQ_U64(count_consumers(), KEYS);
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_failed_entity_is_replaced_without_mail),
    CHECK_CASE(replacements_slow_down_and_speed_up_again),
    CHECK_CASE(an_entity_that_always_fails_still_stops_when_idle),
    CHECK_CASE(an_entity_that_works_between_failures_keeps_working),
    CHECK_CASE(an_entity_that_is_fed_outlasts_a_long_row_of_failures),
    CHECK_CASE(a_row_of_answers_goes_on_only_if_some_succeed),
    CHECK_CASE(failures_keep_no_entity_from_being_idle),
    CHECK_CASE(the_ticks_of_a_replacement_do_not_undo_its_mail),
    CHECK_CASE(a_poller_whose_polls_all_fail_backs_off_and_ends),
    CHECK_CASE(failing_entities_do_not_flood_the_log),
    CHECK_CASE(an_entity_with_a_state_in_memory_is_replaced_at_once),
    CHECK_CASE(an_entity_that_has_stopped_itself_is_not_replaced),
    CHECK_CASE(entities_that_wait_for_their_replacement_hold_up_no_other),
    CHECK_CASE(a_timeout_is_counted_but_not_listed_as_an_incident),
    CHECK_CASE(an_entity_that_is_being_moved_begins_no_work_of_its_own),
    CHECK_CASE(an_entity_that_was_slow_for_a_caller_keeps_its_timers_while_it_stays),
    CHECK_CASE(one_slow_handler_costs_a_moving_entity_no_publishes),
    CHECK_CASE(an_entity_with_work_of_its_own_starts_again_after_a_move),
    CHECK_CASE(a_save_in_stop_survives_a_move_and_a_restart),
    CHECK_CASE(a_due_timer_fires_after_a_restart_although_start_sets_it_again),
    CHECK_CASE(an_entity_that_consumes_is_not_idle),
    CHECK_CASE(a_consumer_starts_again_after_a_crash_of_its_server),
    CHECK_CASE(a_consumer_starts_again_after_each_restart_of_the_only_server),
    CHECK_CASE(many_consumers_of_one_shard_start_again_and_are_not_listed),
    CHECK_CASE(a_consumer_that_has_ended_for_good_does_not_start_again),
    CHECK_CASE(a_consumer_outlasts_an_hour_of_failing_starts),
};

CHECK_MAIN("simulator.own_work", cases)
