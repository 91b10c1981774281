/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Entities and singletons on whole nodes: one owner, moves, and what a program may get wrong. */

#include <stdlib.h>

#include "simulator/counter.h"

/* ---- a client that never rests --------------------------------------------------------------- */

#define LOAD_KEYS 8u

static struct {
    uint64_t asked;
    uint64_t results;
    uint64_t failures;
    uint64_t counts[LOAD_KEYS];
    uint64_t epochs[LOAD_KEYS];
    bool is_over;
} load;

static troupe_err_t load_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    uint64_t *count = context;
    answer_t answer;
    (void)self;
    (void)state;
    load.results++;
    load.failures += reply->error != TROUPE_OK;
    if (reply->error == TROUPE_OK) {
        uint64_t *epoch = &load.epochs[count - load.counts];
        memcpy(&answer, reply->message.body, sizeof(answer));
        CHECK_GE_U64(answer.epoch, *epoch);
        *count = answer.count > *count ? answer.count : *count;
        *epoch = answer.epoch;
    }
    return TROUPE_OK;
}

static troupe_err_t load_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const char key[] = {(char)('a' + load.asked % LOAD_KEYS), '\0'};
    (void)state;
    (void)message;
    return load.is_over ? TROUPE_OK
                        : troupe_entity_ask(self, troupe_entity(scene.kinds[0], key), TROUPE_TYPE_TEXT, "add?", 4,
                                            PATIENCE_MS, load_on_reply, &load.counts[load.asked++ % LOAD_KEYS]);
}

static troupe_err_t load_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_timer_every(self, 1, 15, TROUPE_TYPE_TEXT, NULL, 0);
}

/* Nodes 1 and 2 leave and join in turn, while node 0 adds. No addition may be lost. */
static void churn(uint64_t moves)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "load", .init = load_init, .receive = load_receive};
    troupe_ref_t ref;
    uint64_t sum = 0;
    memset(&load, 0, sizeof(load));
    scene_begin();
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, 0), &behavior, NULL, &ref));
    for (uint32_t i = 0; i < moves / 2; i++) {
        scene_stop(1 + i % 2);
        REQUIRE_OK(troupe_sim_start_all(scene.sim));
        troupe_sim_sleep(scene.sim, i * 37 % 300);
    }
    load.is_over = true;
    troupe_sim_sleep(scene.sim, 3000);
    for (uint32_t i = 0; i < LOAD_KEYS; i++) {
        sum += load.counts[i];
    }
    CHECK_EQ_U64(load.results, load.asked);
    CHECK_EQ_U64(load.failures, 0);
    CHECK_EQ_U64(sum, load.asked);
    CHECK_LE_U64(scene.alive_max, LOAD_KEYS);
    CHECK_GT_U64(scene.starts, moves / 2);
    for (uint32_t node = 0; node < 3; node++) {
        scene_check_balance(node);
    }
    scene_end();
}

/* ---- moves ----------------------------------------------------------------------------------- */

static void fifty_joins_and_leaves_never_give_a_key_two_lives(void)
{
    scene_prepare(3, false);
    churn(50);
}

static void entities_that_stop_after_a_millisecond_lose_no_call_in_moves(void)
{
    scene_prepare(3, true);
    scene.kind.idle_ms = 1;
    churn(check_count(10, 50));
}

static void a_broken_link_moves_nothing(void)
{
    scene_prepare(2, false);
    scene_begin();
    const char *key = scene_key_on(1);
    const answer_t before = scene_do(0, key, "add?");
    REQUIRE_OK(troupe_sim_partition(scene.sim, (uint32_t[]){1}, 1));
    for (uint32_t i = 0; i < 16; i++) {
        (void)!troupe_sim_break_connection(scene.sim, i % 2, 1 - i % 2);
    }
    scene_tell(0, key, "add");
    troupe_sim_sleep(scene.sim, 800);
    REQUIRE_OK(troupe_sim_heal(scene.sim));
    const answer_t after = scene_do(0, key, "add?");
    CHECK_EQ_U64(after.count, 3);
    CHECK_EQ_U64(after.epoch, before.epoch);
    scene_end();
}

static void ask_twice_after_a_crash(uint64_t seed)
{
    scene_prepare(3, false);
    scene.options.seed = seed;
    scene_begin();
    const char *key = scene_key_on(2);
    const answer_t before = scene_do(0, key, "add?");
    REQUIRE_OK(troupe_sim_crash(scene.sim, 2));
    CHECK_ERR(scene_ask(0, key, "add?", PATIENCE_MS, NULL), TROUPE_EUNREACHABLE);
    uint64_t down_ms = troupe_sim_now_ms(scene.sim);
    const answer_t after = scene_do(0, key, "add?");
    CHECK_LT_U64(troupe_sim_now_ms(scene.sim) - down_ms, 2000);
    CHECK_EQ_U64(after.count, 1);
    CHECK_GT_U64(after.epoch, before.epoch);
    scene_end();
}

/* Few schedules let the second ask come before the node has finished with the owner's end. */
static void an_ask_fails_with_its_owner_and_the_next_one_finds_the_successor(void)
{
    for (uint64_t i = 0; i < check_count(60, 500); i++) {
        ask_twice_after_a_crash(check_seed() + i);
    }
}

static void large_mail_keeps_its_place_in_a_move(void)
{
    static char large[200000] = "add";
    const troupe_type_options_t options = {.size = sizeof(options), .name = "large", .size_max = sizeof(large)};
    troupe_type_t type;
    scene_prepare(3, false);
    scene_begin();
    for (uint32_t node = 3; node > 0; node--) {
        REQUIRE_OK(troupe_type_register(troupe_sim_node(scene.sim, node - 1), &options, &type));
    }
    const char *key = scene_key_on(2);
    (void)scene_do(0, key, "get?");
    REQUIRE_OK(troupe_sim_bandwidth(scene.sim, 0, 2, 4000000));
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_OK(troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(scene.kinds[0], key), type, large,
                                          sizeof(large), PATIENCE_MS));
    }
    REQUIRE_OK(troupe_sim_stop(scene.sim, 2));
    troupe_sim_sleep(scene.sim, 20);
    CHECK_EQ_U64(scene_do(0, key, "get?").count, 4);
    scene_end();
}

/* ---- life ------------------------------------------------------------------------------------ */

static void an_entity_starts_on_demand_and_stops_when_idle(void)
{
    scene_prepare(0, false);
    scene.kind.restore = NULL;
    scene.kind.idle_ms = 1000;
    scene_begin();
    CHECK_EQ_U64(scene.starts, 0);
    CHECK_EQ_U64(scene_do(0, "ann", "add?").count, 1);
    troupe_sim_sleep(scene.sim, 990);
    CHECK_EQ_U64(scene_do(0, "ann", "add?").count, 2);
    troupe_sim_sleep(scene.sim, 1300);
    CHECK_EQ_U64(scene.alive, 0);
    scene_tell(0, "ann", "stop");
    CHECK_EQ_U64(scene_do(0, "ann", "add?").count, 1); /* It waited behind the stop, and went to a successor. */
    CHECK_EQ_U64(scene.starts, 3);
    scene_end();
}

static uint32_t offload_results;

static troupe_err_t offload_work(void *context TRP_UNUSED)
{
    troupe_sim_sleep(scene.sim, 3000);
    return TROUPE_OK;
}

static troupe_err_t offload_done(troupe_actor_t *self, void *state TRP_UNUSED, troupe_err_t result,
                                 void *context TRP_UNUSED)
{
    offload_results += self != NULL;
    return result;
}

static troupe_err_t offload_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                    const troupe_message_t *message TRP_UNUSED)
{
    return troupe_offload(self, offload_work, offload_done, NULL);
}

static void an_entity_is_not_idle_while_its_offload_runs(void)
{
    scene_prepare(0, false);
    static troupe_behavior_t behavior;
    behavior = *scene.kind.behavior;
    behavior.receive = offload_receive;
    scene.kind.behavior = &behavior;
    scene.kind.idle_ms = 300;
    scene_begin();
    scene_tell(0, "ann", "work");
    troupe_sim_sleep(scene.sim, 5000);
    CHECK_EQ_U64(offload_results, 1);
    CHECK_EQ_U64(scene.alive, 0);
    scene_end();
}

static void a_failed_receive_leaves_the_saved_state_as_it_was(void)
{
    for (int is_durable = 0; is_durable <= 1; is_durable++) {
        scene_prepare(0, is_durable);
        scene_begin();
        CHECK_EQ_U64(scene_do(0, "ann", "add?").count, 1);
        CHECK_ERR(scene_ask(0, "ann", "fail", 1000, NULL), TROUPE_EPERM);
        CHECK(scene_ask(0, "ann", "fail?", 1000, NULL) != TROUPE_OK);
        scene_tell(0, "ann", "fail");
        CHECK_EQ_U64(scene_do(0, "ann", "oversize?").count, 1);
        CHECK_EQ_U64(scene_info(0).failed, 3);
        scene_check_balance(0);
        scene_end();
    }
}

static void a_singleton_stays_on_the_oldest_node(void)
{
    scene_prepare(3, false);
    scene.kind.is_singleton = true;
    scene_begin();
    CHECK_EQ_U64(scene.alive, 1);
    troupe_member_t oldest;
    REQUIRE_OK(troupe_cluster_oldest(troupe_sim_node(scene.sim, 0), &oldest));
    CHECK_EQ_U64(scene_do(2, NULL, "add?").node, oldest.uid);
    CHECK_ERR(scene_ask(2, "key", "get?", 60000, NULL), TROUPE_ENOACTOR);
    scene_stop(0);
    const answer_t moved = scene_do(2, NULL, "add?");
    CHECK_EQ_U64(moved.count, 2);
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 2000);
    CHECK_EQ_U64(scene_do(0, NULL, "get?").epoch, moved.epoch);
    CHECK_EQ_U64(scene.alive_max, 1);
    scene_end();
}

/* ---- mistakes -------------------------------------------------------------------------------- */

static void a_kind_that_cannot_keep_its_promise_is_refused(void)
{
    scene_prepare(2, false);
    scene.policy = TROUPE_SPLIT_KEEP_ALL;
    REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
    CHECK_ERR(troupe_sim_start(scene.sim, 0), TROUPE_ECONFIG);
    CHECK_NOT_NULL(strstr(scene.errors, "keep-all"));
    scene.kind.is_durable = true;
    CHECK_ERR(troupe_sim_start(scene.sim, 1), TROUPE_ECONFIG);
    CHECK_NOT_NULL(strstr(scene.errors, "store.url"));
    scene_end();
}

static void a_node_that_offers_a_kind_in_another_way_stays_out(void)
{
    scene_prepare(2, false);
    REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
    REQUIRE_OK(troupe_sim_start(scene.sim, 0));
    troupe_sim_sleep(scene.sim, 10000);
    scene.kind.is_singleton = true;
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 2000);
    CHECK_EQ_U64(scene_info(0).shards, TROUPE_KIND_SHARDS);
    CHECK_EQ_U64(scene_do(1, "ann", "add?").count, 1);
    CHECK_NOT_NULL(strstr(scene.errors, "kind.conflict"));
    scene_end();
}

static void wrong_arguments_get_errors(void)
{
    char key[TROUPE_ENTITY_KEY_SIZE_MAX + 2] = "";
    troupe_kind_t *kind = NULL;
    troupe_store_info_t store = {.size = sizeof(store)};
    scene_prepare(0, false);
    scene.kind.entities_max = 1;
    scene_begin();
    troupe_node_t *node = troupe_sim_node(scene.sim, 0);
    memset(key, 'k', sizeof(key) - 1);
    CHECK_ERR(scene_ask(0, key, "get?", 1000, NULL), TROUPE_ETOOBIG);
    CHECK_ERR(troupe_kind_open(node, key, &kind), TROUPE_EINVAL);
    CHECK_EQ_U64(scene_do(0, key + 1, "add?").count, 1);
    CHECK_ERR(scene_ask(0, "another", "get?", 1000, NULL), TROUPE_EFULL);
    CHECK_ERR(scene_ask(0, key + 1, "compact?", 1000, NULL), TROUPE_OK);
    CHECK_ERR(
        troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(scene.kinds[0], "a"), (troupe_type_t){999}, "", 0, 0),
        TROUPE_ETYPE);
    CHECK_ERR(troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(NULL, "a"), TROUPE_TYPE_TEXT, "", 0, 0),
              TROUPE_EINVAL);
    CHECK_ERR(troupe_kind_offer(node, &scene.kind, NULL), TROUPE_EEXIST);
    CHECK_ERR(troupe_kind_offer(node, &(troupe_kind_options_t)TROUPE_KIND_OPTIONS_INIT, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_store_info(node, &store), TROUPE_ENOENT);
    CHECK_ERR(troupe_entity_save(NULL, TROUPE_TYPE_BYTES, "", 0), TROUPE_EINVAL);
    REQUIRE_OK(troupe_kind_open(node, "nobody offers this", &scene.kinds[0]));
    CHECK_ERR(scene_ask(0, "ann", "get?", 60000, NULL), TROUPE_ENOACTOR);
    scene_check_balance(0);
    scene_end();
}

/* Stored data and other nodes depend on these values. */
static void the_hashes_of_keys_and_kinds_never_change(void)
{
    CHECK_EQ_U64(trp_shard_of_key(troupe_text_from("")), 0);
    CHECK_EQ_U64(trp_shard_of_key(troupe_text_from("ann")), 64);
    CHECK_EQ_U64(trp_shard_of_key(troupe_text_from("order-2026-000000017")), 341);
    CHECK_EQ_U64(trp_shard_first_id("cart", 4), 0x1cfdf167d0d45c00);
    CHECK_EQ_U64(trp_shard_rank(7, 1), UINT64_C(0x94ee097d05af9859));
}

static const check_case_t cases[] = {
    CHECK_CASE(fifty_joins_and_leaves_never_give_a_key_two_lives),
    CHECK_CASE(entities_that_stop_after_a_millisecond_lose_no_call_in_moves),
    CHECK_CASE(a_broken_link_moves_nothing),
    CHECK_CASE(an_ask_fails_with_its_owner_and_the_next_one_finds_the_successor),
    CHECK_CASE(large_mail_keeps_its_place_in_a_move),
    CHECK_CASE(an_entity_starts_on_demand_and_stops_when_idle),
    CHECK_CASE(an_entity_is_not_idle_while_its_offload_runs),
    CHECK_CASE(a_failed_receive_leaves_the_saved_state_as_it_was),
    CHECK_CASE(a_singleton_stays_on_the_oldest_node),
    CHECK_CASE(a_kind_that_cannot_keep_its_promise_is_refused),
    CHECK_CASE(a_node_that_offers_a_kind_in_another_way_stays_out),
    CHECK_CASE(wrong_arguments_get_errors),
    CHECK_CASE(the_hashes_of_keys_and_kinds_never_change),
};

CHECK_MAIN("simulator.entities", cases)
