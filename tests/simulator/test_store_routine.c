/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Durable entities in routine operations: a wrong clock, a node that joins, a cold start. */

#include "entity/inspect.h"
#include "simulator/counter.h"
#include "testkit/store/store_client.h"
#include "testkit/world.h"

static troupe_store_info_t store_info(uint32_t node)
{
    troupe_store_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_store_info(troupe_sim_node(scene.sim, node), &info));
    return info;
}

static void the_timer_of_a_stopped_entity_goes_on_after_the_clock_is_set_back(void)
{
    scene_prepare(0, true);
    scene.kind.idle_ms = 100;
    scene_begin();
    trp_world.wall_ahead_s = UINT64_C(365) * 86400;
    (void)scene_do(0, "ann", "timers?");
    troupe_sim_sleep(scene.sim, 500);
    trp_world.wall_ahead_s = 0;
    troupe_sim_sleep(scene.sim, 1000);
    CHECK_EQ_U64(scene.alive, 0);
    troupe_sim_sleep(scene.sim, 180000);
    CHECK_GT_U64(scene.ticks[1], 10);
    CHECK_EQ_U64(scene.ticks[0], 0);
    scene_end();
}

static void a_store_is_unverified_until_an_older_member_has_seen_it(void)
{
    scene_prepare(2, true);
    REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
    scene_start_first_alone();
    (void)scene_do(0, "ann", "add?");
    CHECK_FALSE(store_info(0).is_unverified);
    REQUIRE_OK(troupe_sim_store_delay(scene.sim, 0, 1000));
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    for (uint32_t ms = 0; ms < 1000; ms++) {
        REQUIRE(store_info(1).is_unverified);
        troupe_sim_sleep(scene.sim, 1);
    }
    CHECK(troupe_node_is_up(troupe_sim_node(scene.sim, 1)));
    troupe_sim_sleep(scene.sim, 8000);
    CHECK_FALSE(store_info(1).is_unverified);
    REQUIRE_OK(troupe_sim_crash(scene.sim, 1));
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 1, true)); /* As with a wrong port. */
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    CHECK(store_info(1).is_unverified);
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 0, true));
    troupe_sim_sleep(scene.sim, 15000);
    CHECK_FALSE(store_info(1).is_unverified);
    scene_end();
}

static bool is_password_wrong;
static troupe_store_t engine;

static troupe_err_t open_with_password(troupe_store_t *store, uint64_t writer, uint64_t node, uint64_t *ret_id)
{
    return is_password_wrong ? TROUPE_EAUTH : engine.open(store, writer, node, ret_id);
}

static troupe_err_t create_with_password(const char *url, troupe_store_t **ret_store)
{
    REQUIRE_OK(trp_store_client_create(url, ret_store));
    engine = **ret_store;
    (*ret_store)->open = open_with_password;
    return TROUPE_OK;
}

static void configure_password(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->store_create = create_with_password;
}

static void a_node_rejoins_while_its_password_is_rotated(void)
{
    scene_prepare(2, true);
    scene.options.configure = configure_password;
    scene.options.rejoin = true;
    scene_begin();
    is_password_wrong = true;
    REQUIRE_OK(troupe_cluster_down(troupe_sim_node(scene.sim, 0), troupe_node_uid(troupe_sim_node(scene.sim, 1))));
    troupe_sim_sleep(scene.sim, 5000);
    CHECK(troupe_node_is_up(troupe_sim_node(scene.sim, 1)));
    is_password_wrong = false;
    troupe_sim_sleep(scene.sim, 5000);
    CHECK_GT_U64(scene_info(1).shards, 0);
    scene_end();
}

static uint64_t large_len;

static troupe_err_t count_large(troupe_actor_t *self, void *state, const troupe_message_t *saved)
{
    (void)self;
    (void)state;
    (void)saved;
    large_len++;
    return TROUPE_OK;
}

static void large_states_after_many_small_ones_are_loaded_in_steps(void)
{
    enum { LARGE = 128, SMALL = 1000, CALL_MS = 20 };
    char key[16];
    scene_prepare(0, true);
    scene.kind.restore = count_large;
    scene.kind.apply = NULL;
    scene.kind.idle_ms = 1000;
    scene_begin();
    for (uint32_t i = SMALL; i < SMALL + LARGE; i++) {
        (void)snprintf(key, sizeof(key), "%u", i);
        (void)scene_do(0, key, "bloat?");
    }
    troupe_sim_sleep(scene.sim, 3000);
    REQUIRE_OK(troupe_sim_store_delay(scene.sim, 0, CALL_MS));
    for (uint32_t i = 0; i < SMALL + LARGE; i++) {
        (void)snprintf(key, sizeof(key), "%u", i);
        scene_tell(0, key, "get");
    }
    for (uint32_t i = 0; i < 500; i++) {
        const uint64_t before = large_len;
        troupe_sim_sleep(scene.sim, CALL_MS / 2);
        CHECK_LE_U64(large_len - before, 32); /* 8 MiB */
    }
    CHECK_EQ_U64(large_len, LARGE);
    scene_end();
}

/* The counts that an export gives, for the keys "0" to "99". */
typedef struct export {
    uint64_t counts[100];
    uint64_t seqs[100];
    uint32_t states;
    bool compacts; /* At the first event, the entity moves on and removes its events. */
} export_t;

static troupe_err_t replay_row(void *user, const troupe_store_row_t *row)
{
    export_t *export = user;
    char key[4];
    (void)snprintf(key, sizeof(key), "%.*s", (int)row->key.size, row->key.data);
    const unsigned long at = strtoul(key, NULL, 10);
    if (row->op == TROUPE_STORE_APPEND) {
        CHECK_EQ_U64(row->seq, export->seqs[at] + 1);
        export->counts[at]++;
    } else if (row->type.size > 0) {
        memcpy(&export->counts[at], row->body.data, sizeof(uint64_t));
        export->states++;
    }
    export->seqs[at] = row->seq;
    if (row->op == TROUPE_STORE_APPEND && export->compacts) {
        export->compacts = false;
        (void)scene_do(0, key, "compact?");
        (void)scene_do(0, key, "add?");
    }
    return TROUPE_OK;
}

static void check_export(void)
{
    export_t all = {0};
    export_t one = {.compacts = true};
    char key[4];
    scene_begin();
    for (uint32_t i = 0; i < 100; i++) {
        (void)snprintf(key, sizeof(key), "%u", i);
        for (uint32_t added = 0; added < 3 * i + 1; added++) {
            scene_tell(0, key, "add");
            if (i % 2 == 0 && added == i) {
                scene_tell(0, key, "compact");
            }
        }
        (void)scene_do(0, key, "get?");
    }
    CHECK_OK(trp_inspect(
        &(trp_inspection_t){TRP_INSPECT_STATES, troupe_entity(scene.kinds[1], ""), PATIENCE_MS, replay_row, &all},
        NULL));
    for (uint32_t i = 0; i < 100; i++) {
        CHECK_EQ_U64(all.counts[i], 3 * i + 1);
    }
    CHECK_EQ_U64(all.states, 50);
    CHECK_OK(trp_inspect(
        &(trp_inspection_t){TRP_INSPECT_STATES, troupe_entity(scene.kinds[1], "99"), PATIENCE_MS, replay_row, &one},
        NULL));
    CHECK(one.counts[99] == all.counts[99] + 1 && one.states == 1);
    REQUIRE_OK(troupe_sim_store_outage(scene.sim, 1, true));
    CHECK_ERR(
        trp_inspect(&(trp_inspection_t){TRP_INSPECT_STATES, troupe_entity(scene.kinds[1], ""), 100, replay_row, &all},
                    NULL),
        TROUPE_ETIMEOUT);
    scene_end();
}

static void an_export_gives_each_state_and_the_events_after_it(void)
{
    scene_prepare(2, true);
    check_export();
}

static troupe_err_t create_with_few_ranges(const char *url, troupe_store_t **ret_store)
{
    REQUIRE_OK(trp_store_client_create(url, ret_store));
    (*ret_store)->range_max = TROUPE_STORE_KEYS;
    return TROUPE_OK;
}

static void configure_few_ranges(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->store_create = create_with_few_ranges;
}

static void an_export_works_on_an_engine_without_ranges_of_many_keys(void)
{
    scene_prepare(2, true);
    scene.options.configure = configure_few_ranges;
    check_export();
}

static troupe_err_t compact_meanwhile(void *last, const troupe_store_row_t *row)
{
    if (row->op == TROUPE_STORE_APPEND && row->seq == 1) {
        (void)scene_do(0, "ann", "compact?");
    }
    *(uint64_t *)last = row->seq;
    return TROUPE_OK;
}

static void an_export_ends_with_the_state_that_has_replaced_its_events(void)
{
    uint64_t last = 0;
    scene_prepare(1, true);
    scene_begin();
    for (uint32_t i = 0; i < 300; i++) { /* More than a page. */
        (void)scene_do(0, "ann", "add?");
    }
    CHECK_OK(trp_inspect(&(trp_inspection_t){TRP_INSPECT_STATES, troupe_entity(scene.kinds[0], ""), PATIENCE_MS,
                                             compact_meanwhile, &last},
                         NULL));
    CHECK_EQ_U64(last, 300);
    scene_end();
}

static bool are_trims_slow;

static troupe_err_t commit_slow_trims(troupe_store_t *store, const troupe_store_batch_t *batch, uint64_t *ret_turn)
{
    for (size_t i = 0; i < batch->len && are_trims_slow; i++) {
        if (batch->rows[i].op == TROUPE_STORE_TRIM) {
            return TROUPE_EUNREACHABLE;
        }
    }
    return engine.commit(store, batch, ret_turn);
}

static troupe_err_t create_with_slow_trims(const char *url, troupe_store_t **ret_store)
{
    REQUIRE_OK(trp_store_client_create(url, ret_store));
    engine = **ret_store;
    (*ret_store)->commit = commit_slow_trims;
    return TROUPE_OK;
}

static void configure_slow_trims(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->store_create = create_with_slow_trims;
}

static troupe_err_t count_event(void *len, const troupe_store_row_t *row)
{
    *(uint64_t *)len += row->op == TROUPE_STORE_APPEND;
    return TROUPE_OK;
}

static void a_short_trim_that_times_out_outlives_its_node(void)
{
    uint64_t len = 0;
    scene_prepare(0, true);
    scene.options.configure = configure_slow_trims;
    scene_begin();
    (void)scene_do(0, "ann", "add?");
    are_trims_slow = true;
    (void)scene_do(0, "ann", "compact?");
    REQUIRE_OK(troupe_sim_crash(scene.sim, 0));
    are_trims_slow = false;
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 30000);
    CHECK_OK(troupe_entity_show(troupe_entity(scene.kinds[0], "ann"), PATIENCE_MS, count_event, &len));
    CHECK_EQ_U64(len, 0);
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(the_timer_of_a_stopped_entity_goes_on_after_the_clock_is_set_back),
    CHECK_CASE(a_store_is_unverified_until_an_older_member_has_seen_it),
    CHECK_CASE(a_node_rejoins_while_its_password_is_rotated),
    CHECK_CASE(large_states_after_many_small_ones_are_loaded_in_steps),
    CHECK_CASE(an_export_gives_each_state_and_the_events_after_it),
    CHECK_CASE(an_export_works_on_an_engine_without_ranges_of_many_keys),
    CHECK_CASE(an_export_ends_with_the_state_that_has_replaced_its_events),
    CHECK_CASE(a_short_trim_that_times_out_outlives_its_node),
};

CHECK_MAIN("simulator.store_routine", cases)
