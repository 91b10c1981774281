/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Entities under much data, and entities that misbehave: nothing is lost, and nothing runs without bounds. */

#include "simulator/counter.h"

#define BULKY_SIZE 16384u

static uint64_t bulky[BULKY_SIZE / sizeof(uint64_t)];
static uint64_t replies;
static uint64_t failures;
static troupe_ref_t silent;

static troupe_behavior_t behavior_with(troupe_receive_fn receive)
{
    troupe_behavior_t behavior = counter_behavior;
    behavior.receive = receive;
    replies = 0;
    failures = 0;
    return behavior;
}

/* ---- much data ------------------------------------------------------------------------------- */

static troupe_err_t bulky_restore(troupe_actor_t *self, void *state, const troupe_message_t *saved)
{
    (void)self;
    memcpy(state, saved->body, sizeof(uint64_t));
    return TROUPE_OK;
}

/* Its state and its reply are large. Both begin with the count. */
static troupe_err_t bulky_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    bulky[0] = ++*(uint64_t *)state;
    size_t size = is_command(message, "grow") ? sizeof(bulky) : sizeof(bulky[0]);
    CHECK_OK(troupe_entity_save(self, TROUPE_TYPE_BYTES, bulky, size));
    return troupe_reply(self, TROUPE_TYPE_BYTES, bulky, is_command(message, "read") ? sizeof(bulky) : sizeof(answer_t));
}

static void a_move_keeps_more_states_than_a_link_can_queue(void)
{
    const troupe_behavior_t behavior = behavior_with(bulky_receive);
    char key[16];
    scene_prepare(2, false);
    scene.kind.behavior = &behavior;
    scene.kind.restore = bulky_restore;
    scene_begin();
    for (uint64_t round = 1; round <= 2; round++) {
        for (uint32_t i = 0; i < 5000; i++) {
            (void)snprintf(key, sizeof(key), "key%u", i);
            failures += scene_do(0, key, round == 1 ? "grow" : "add").count != round;
        }
        if (round == 1) {
            REQUIRE_OK(troupe_sim_bandwidth(scene.sim, 1, 0, 20000000));
            scene_stop(1);
        }
    }
    CHECK_EQ_U64(failures, 0);
    scene_end();
}

static troupe_err_t reader_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    replies++;
    failures += reply->error != TROUPE_OK;
    return TROUPE_OK;
}

static troupe_err_t reader_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    for (uint32_t i = 0; i < 3000; i++) {
        CHECK_OK(troupe_entity_ask(self, troupe_entity(scene.kinds[0], args), TROUPE_TYPE_TEXT, "read", 4, PATIENCE_MS,
                                   reader_on_reply, NULL));
    }
    return TROUPE_OK;
}

static void replies_that_wait_for_a_commit_do_not_overrun_a_slow_link(void)
{
    const troupe_behavior_t behavior = behavior_with(bulky_receive);
    const troupe_behavior_t reader = {
        .size = sizeof(reader), .name = "reader", .init = reader_init, .receive = counter_receive};
    char key[16];
    troupe_ref_t ref;
    scene_prepare(2, true);
    scene.kind.behavior = &behavior;
    scene_begin();
    for (uint32_t i = 0; scene_info(1).entities == 0; i++) {
        (void)snprintf(key, sizeof(key), "key%u", i);
        (void)scene_do(0, key, "add");
    }
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = key, .args_size = sizeof(key)};
    REQUIRE_OK(troupe_sim_store_delay(scene.sim, 1, 50));
    REQUIRE_OK(troupe_sim_bandwidth(scene.sim, 1, 0, 10000000));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, 0), &reader, &spawn, &ref));
    troupe_sim_sleep(scene.sim, PATIENCE_MS + 1000);
    CHECK_EQ_U64(replies, 3000);
    CHECK_EQ_U64(failures, 0);
    scene_end();
}

static void count_row(void *context, size_t index, const troupe_store_row_t *row)
{
    (void)index;
    (void)row;
    ++*(uint64_t *)context;
}

/* A server that needs too long for the removal looks like one that is away. */
static void a_removal_of_events_that_gets_no_answer_is_repeated_in_steps(void)
{
    const troupe_text_t key = troupe_text_from("ann");
    const troupe_store_query_t query = {
        TROUPE_STORE_LOG,
        {.shard = trp_shard_first_id(KIND, strlen(KIND)) + trp_shard_of_key(key), .key = key},
        UINT32_MAX,
        UINT32_MAX};
    troupe_store_info_t before = {.size = sizeof(before)};
    troupe_store_info_t after = before;
    uint64_t rows = 0;
    scene_prepare(0, true);
    scene_begin();
    for (uint32_t i = 0; i < 5000; i++) {
        scene_tell(0, "ann", "add");
    }
    (void)scene_do(0, "ann", "get?");
    CHECK_OK(troupe_store_info(troupe_sim_node(scene.sim, 0), &before));
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, true));
    scene_tell(0, "ann", "compact");
    troupe_sim_sleep(scene.sim, 3100);
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, false));
    CHECK_EQ_U64(scene_do(0, "ann", "add?").count, 5001);
    troupe_sim_sleep(scene.sim, 500);
    CHECK_OK(troupe_store_info(troupe_sim_node(scene.sim, 0), &after));
    CHECK_GE_U64(after.commits - before.commits, 20);
    troupe_store_t *store = troupe_sim_store(scene.sim);
    CHECK_OK(store->read(store, &query, 1, count_row, &rows));
    CHECK_EQ_U64(rows, 1);
    scene_end();
}

static void mail_without_an_owner_does_not_hold_up_other_kinds(void)
{
    troupe_kind_t *other = NULL;
    scene_prepare(0, true);
    scene_begin();
    troupe_kind_options_t options = scene.kind;
    options.name = "other";
    options.is_durable = false;
    REQUIRE_OK(troupe_kind_offer(troupe_sim_node(scene.sim, 0), &options, &other));
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, true));
    troupe_sim_sleep(scene.sim, 6000);
    for (uint32_t i = 0; i < 16500; i++) {
        scene_tell(0, "ann", "add");
    }
    scene.kinds[0] = other;
    CHECK_OK(scene_ask(0, "ann", "get?", 1000, NULL));
    scene_end();
}

/* After that, no member offers the durable kind. */
static void suffer_a_long_outage(uint32_t nodes)
{
    scene_prepare(nodes, true);
    scene_begin();
    for (uint32_t i = 0; i < nodes; i++) {
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, i, true));
    }
    troupe_sim_sleep(scene.sim, 15000);
}

static troupe_err_t stop_and_end(void)
{
    const troupe_err_t err = troupe_node_stop(troupe_sim_node(scene.sim, 0), 10000);
    scene_end();
    return err;
}

static void a_stop_without_the_store_reports_the_tells_that_it_drops(void)
{
    for (uint32_t nodes = 1; nodes <= 3; nodes += 2) {
        suffer_a_long_outage(nodes);
        scene_tell(0, "ann", "add");
        CHECK_ERR(stop_and_end(), TROUPE_ETIMEOUT);
    }
}

static troupe_err_t ticker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_timer_every(self, 1, 1, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t ticker_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    return troupe_entity_tell(self, troupe_entity(scene.kinds[0], "ann"), TROUPE_TYPE_TEXT, "get", 3);
}

static void an_outage_fails_no_stop_for_asks_or_for_kinds_without_a_store(void)
{
    static const troupe_behavior_t ticker = {.size = sizeof(ticker), .init = ticker_init, .receive = ticker_receive};
    troupe_ref_t ref;
    suffer_a_long_outage(1);
    CHECK_ERR(scene_ask(0, "ann", "add?", 100, NULL), TROUPE_ETIMEOUT);
    troupe_node_t *node = troupe_sim_node(scene.sim, 0);
    troupe_kind_options_t plain = scene.kind;
    plain.name = "plain";
    plain.is_durable = false;
    REQUIRE_OK(troupe_kind_offer(node, &plain, &scene.kinds[0]));
    REQUIRE_OK(troupe_node_spawn(node, &ticker, NULL, &ref));
    troupe_sim_sleep(scene.sim, 1000);
    CHECK_OK(stop_and_end());
}

/* ---- entities that misbehave ----------------------------------------------------------------- */

static troupe_err_t poller_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)reply;
    replies++;
    return troupe_ask(self, silent, TROUPE_TYPE_TEXT, "", 0, 100, poller_on_reply, context);
}

static troupe_err_t poller_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)message;
    CHECK_OK(troupe_hold(self, 60000));
    return poller_on_reply(self, state, NULL, NULL);
}

static void an_entity_that_holds_takes_no_reply_without_a_lease(void)
{
    const troupe_behavior_t behavior = behavior_with(poller_receive);
    troupe_probe_t *probe = NULL;
    scene_prepare(0, true);
    scene.kind.behavior = &behavior;
    scene_begin();
    REQUIRE_OK(troupe_sim_probe(scene.sim, 0, &probe));
    silent = troupe_probe_ref(probe);
    scene_tell(0, "ann", "go");
    for (uint32_t round = 0; round < 2; round++) {
        troupe_sim_sleep(scene.sim, 5000);
        CHECK_GT_U64(replies, 5);
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, true));
        troupe_sim_sleep(scene.sim, 5100);
        replies = 0;
        troupe_sim_sleep(scene.sim, 2000);
        CHECK_EQ_U64(replies, 0);
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, round == 1));
    }
    scene_end();
}

static troupe_err_t start_and_fail(troupe_actor_t *self, void *state)
{
    bool fails = *(uint64_t *)state > 0 && scene.starts < 1000;
    return fails ? troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "fail", 4) : TROUPE_OK;
}

static void an_entity_that_always_fails_is_replaced_at_a_bounded_rate(void)
{
    scene_prepare(0, false);
    scene.kind.start = start_and_fail;
    scene_begin();
    (void)scene_do(0, "ann", "add?");
    scene_tell(0, "ann", "fail");
    troupe_sim_sleep(scene.sim, 1000);
    CHECK_LT_U64(scene.starts, 110);
    CHECK_EQ_U64(scene_do(0, "ann", "get?").count, 1);
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_move_keeps_more_states_than_a_link_can_queue),
    CHECK_CASE(replies_that_wait_for_a_commit_do_not_overrun_a_slow_link),
    CHECK_CASE(a_removal_of_events_that_gets_no_answer_is_repeated_in_steps),
    CHECK_CASE(mail_without_an_owner_does_not_hold_up_other_kinds),
    CHECK_CASE(a_stop_without_the_store_reports_the_tells_that_it_drops),
    CHECK_CASE(an_outage_fails_no_stop_for_asks_or_for_kinds_without_a_store),
    CHECK_CASE(an_entity_that_holds_takes_no_reply_without_a_lease),
    CHECK_CASE(an_entity_that_always_fails_is_replaced_at_a_bounded_rate),
};

CHECK_MAIN("simulator.entity_limits", cases)
