/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Joining in a simulated world: always one cluster, and soon. TROUPE_SIM_VERBOSE shows what happens,
 * and TROUPE_TEST_FULL runs more seeds. */

#include <string.h>

#include "support/check.h"
#include "support/cluster_core.h"
#include "world.h"

static uint64_t base_seed(void)
{
    return 20250101;
}

static void a_node_without_seeds_is_up_at_once(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 1});
    world_start(&world, 0);
    CHECK(world_settle(&world, 1, 100 * WORLD_MS));
    world_fini(&world);
}

static void one_seed_of_three_waits_for_a_second(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 3, .seeds_len = 3});
    world_start(&world, 0);
    world_run(&world, 60 * WORLD_S);
    CHECK_EQ_U64(world_clusters(&world), 0);
    world_start(&world, 2);
    CHECK(world_settle(&world, 2, 7 * WORLD_S));
    world_fini(&world);
}

static void a_hundred_nodes_join_by_three_seeds(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 100, .seeds_len = 3});
    world_start_all(&world);
    CHECK(world_settle(&world, 100, 15 * WORLD_S));
    CHECK_EQ_U64(world_clusters(&world), 1);
    CHECK_EQ_U64(world.counts.down, 0);
    CHECK_EQ_U64(world.counts.unreachable, 0);
    world_fini(&world);
}

static void twenty_nodes_at_once_are_all_up(void)
{
    uint64_t runs = check_count(10, 100);
    for (uint64_t i = 0; i < runs; i++) {
        world_t world;
        world_init(&world, &(world_options_t){.seed = base_seed() + i, .len = 20, .seeds_len = 3});
        world_start_all(&world);
        CHECK(world_settle(&world, 20, 10 * WORLD_S));
        CHECK_EQ_U64(world.counts.down, 0);
        world_fini(&world);
    }
}

/* Runs on while never more than one cluster may be there. */
static bool stays_one_cluster(world_t *world, uint64_t duration)
{
    for (uint64_t spent = 0; spent < duration; spent += 50 * WORLD_MS) {
        world_run(world, 50 * WORLD_MS);
        if (!CHECK_LE_U64(world_clusters(world), 1)) {
            CHECK_FAIL("two clusters with seed %" PRIu64, world->options.seed);
            world_print(world);
            return false;
        }
    }
    return true;
}

/* Each process has the three seeds in an order of its own. */
static void give_orders(world_t *world)
{
    for (size_t i = 0; i < world->options.len; i++) {
        size_t order[] = {0, 1, 2};
        trp_random_shuffle(trp_sim_random(world->sim), order, 3, sizeof(order[0]));
        world_set_seeds(world, i, order, 3);
    }
}

static void seeds_started_together_form_one_cluster_in_any_order(void)
{
    uint64_t runs = check_count(200, 2000);
    for (uint64_t i = 0; i < runs; i++) {
        world_t world;
        world_init(&world, &(world_options_t){.seed = base_seed() + i, .len = 5, .seeds_len = 3});
        give_orders(&world);
        /* At least one must be its own first seed, or nobody may form: that is the rule. */
        world_set_seeds(&world, i % 3, (size_t[]){i % 3, (i + 1) % 3, (i + 2) % 3}, 3);
        world_start_all(&world);
        bool one = stays_one_cluster(&world, 5 * WORLD_S);
        if (!one || !CHECK(world_settle(&world, 5, 10 * WORLD_S))) {
            world_fini(&world);
            return;
        }
        world_fini(&world);
    }
}

static void seeds_started_within_a_second_form_one_cluster(void)
{
    uint64_t runs = check_count(100, 1000);
    for (uint64_t i = 0; i < runs; i++) {
        world_t world;
        world_init(&world, &(world_options_t){.seed = base_seed() + i, .len = 3, .seeds_len = 3});
        for (size_t n = 0; n < 3; n++) { /* Each is its own first seed. */
            world_set_seeds(&world, n, (size_t[]){n, (n + 1) % 3, (n + 2) % 3}, 3);
        }
        for (size_t n = 0; n < 3; n++) {
            world_run(&world, trp_random_below(trp_sim_random(world.sim), 500 * WORLD_MS));
            world_start(&world, n);
        }
        bool one = stays_one_cluster(&world, 5 * WORLD_S);
        if (!one || !CHECK(world_settle(&world, 3, 10 * WORLD_S))) {
            world_fini(&world);
            return;
        }
        world_fini(&world);
    }
}

static void seeds_on_a_lossy_network_form_one_cluster(void)
{
    uint64_t runs = check_count(50, 500);
    for (uint64_t i = 0; i < runs; i++) {
        world_t world;
        world_options_t options = {.seed = base_seed() + i, .len = 4, .seeds_len = 3};
        options.network = (trp_sim_network_t){
            .delay_min = WORLD_MS, .delay_max = 80 * WORLD_MS, .loss = 0.2, .duplication = 0.05};
        world_init(&world, &options);
        give_orders(&world);
        world_set_seeds(&world, 0, (size_t[]){0, 1, 2}, 3);
        world_set_seeds(&world, 1, (size_t[]){1, 2, 0}, 3);
        world_start_all(&world);
        bool one = stays_one_cluster(&world, 8 * WORLD_S);
        if (!one || !CHECK(world_settle(&world, 4, 30 * WORLD_S))) {
            world_fini(&world);
            return;
        }
        world_fini(&world);
    }
}

static void nodes_join_soon_after_an_absent_seed_appears(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 3, .seeds_len = 1});
    world_start(&world, 1);
    world_start(&world, 2);
    world_run(&world, 60 * WORLD_S);
    CHECK_EQ_U64(world_clusters(&world), 0);
    CHECK_NE_U64(world.counts.notes[TRP_NOTE_WAITING_SEED], 0);
    world_start(&world, 0);
    CHECK(world_settle(&world, 3, 5 * WORLD_S));
    world_fini(&world);
}

static void a_list_that_forgets_its_dead_first_seed_gives_a_founder(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 4, .seeds_len = 3});
    for (size_t i = 2; i < 4; i++) {
        world_start(&world, i);
    }
    world_run(&world, 30 * WORLD_S);
    CHECK_EQ_U64(world_clusters(&world), 0);
    for (size_t i = 2; i < 4; i++) {
        world_set_seeds(&world, i, (size_t[]){2, 3}, 2);
    }
    CHECK(world_settle(&world, 2, 3 * WORLD_S));
    world_fini(&world);
}

static void a_node_that_is_no_longer_first_founds_nothing(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 3, .seeds_len = 2});
    world_set_seeds(&world, 1, (size_t[]){1}, 1);
    world_start(&world, 1);
    world_run(&world, WORLD_S);
    world_set_seeds(&world, 1, (size_t[]){0, 1}, 2);
    world_run(&world, 30 * WORLD_S);
    CHECK_EQ_U64(world_clusters(&world), 0);
    world_start(&world, 0);
    CHECK(world_settle(&world, 2, 10 * WORLD_S));
    world_fini(&world);
}

#define DEAD_LEN 2 /* The first so many processes never run, but lists may begin with them. */
#define LISTED_LEN 5
#define LISTS_LEN 6

/* What a name service or a file may say for a while: the dead, some or all of the living, in any order;
 * one of the living always, for nodes that have never heard of each other can't find each other. */
static void give_random_list(world_t *world, size_t index)
{
    trp_random_t *random = trp_sim_random(world->sim);
    size_t list[LISTED_LEN] = {DEAD_LEN};
    size_t len = 1;
    for (size_t i = 0; i < LISTED_LEN; i++) {
        if (i != DEAD_LEN && trp_random_below(random, 3) != 0) {
            list[len] = i;
            len++;
        }
    }
    trp_random_shuffle(random, list, len, sizeof(list[0]));
    world_set_seeds(world, index, list, len);
}

/* Lists change while the nodes join, and differ; at last they are right. */
static bool lists_come_right(world_t *world)
{
    trp_random_t *random = trp_sim_random(world->sim);
    for (size_t turn = 0; turn < LISTS_LEN; turn++) {
        for (size_t i = DEAD_LEN; i < world->options.len; i++) {
            if (trp_random_below(random, 2) == 0) {
                give_random_list(world, i);
            }
            if (world->processes[i].core == NULL && trp_random_below(random, 2) == 0) {
                world_start(world, i);
            }
        }
        if (!stays_one_cluster(world, trp_random_below(random, 2 * WORLD_S))) {
            return false;
        }
    }
    for (size_t i = DEAD_LEN; i < world->options.len; i++) {
        world_set_seeds(world, i, (size_t[]){2, 3, 4}, 3);
        if (world->processes[i].core == NULL) {
            world_start(world, i);
        }
    }
    return stays_one_cluster(world, 8 * WORLD_S);
}

static void lists_that_change_and_differ_give_one_cluster(void)
{
    uint64_t runs = check_count(300, 3000);
    bool is_good = true;
    for (uint64_t i = 0; i < runs && is_good; i++) {
        world_t world;
        world_options_t options = {.seed = base_seed() + i, .len = 6, .seeds_len = LISTED_LEN};
        if (i % 2 == 1) {
            options.network = (trp_sim_network_t){.delay_min = WORLD_MS,
                                                  .delay_max = 80 * WORLD_MS,
                                                  .loss = 0.1,
                                                  .duplication = 0.05};
        }
        world_init(&world, &options);
        is_good = lists_come_right(&world) && CHECK(world_settle(&world, 4, 15 * WORLD_S));
        world_fini(&world);
    }
}

/* Nobody could have told them; but they go on reading their lists. */
static void clusters_whose_lists_left_each_other_out_become_one(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 5, .seeds_len = 2});
    for (size_t i = 0; i < 5; i++) {
        world_set_seeds(&world, i, (size_t[]){i % 2}, 1);
    }
    world_start_all(&world);
    world_run(&world, 10 * WORLD_S);
    CHECK_EQ_U64(world_clusters(&world), 2);
    for (size_t i = 0; i < 5; i++) {
        world_set_seeds(&world, i, (size_t[]){0, 1}, 2);
    }
    CHECK(world_settle(&world, 5, 15 * WORLD_S));
    CHECK_EQ_U64(world.counts.stops[TRP_STOP_YIELDED], 2);
    world_fini(&world);
}

/* Two sides that can't see each other would each form one: a seed that is silent counts as absent. */
static void seeds_that_need_a_quorum_form_no_cluster_on_the_smaller_side(void)
{
    uint64_t runs = check_count(20, 200);
    for (uint64_t i = 0; i < runs; i++) {
        world_t world;
        world_options_t options = {
            .seed = base_seed() + i, .len = 5, .seeds_len = 5, .form_quorum = 3};
        world_init(&world, &options);
        for (size_t n = 0; n < 5; n++) { /* Each is its own first seed. */
            world_set_seeds(&world, n,
                            (size_t[]){n, (n + 1) % 5, (n + 2) % 5, (n + 3) % 5, (n + 4) % 5}, 5);
        }
        trp_sim_partition(world.sim, (uint32_t[]){1, 1, 2, 2, 2});
        world_start_all(&world);
        bool one = stays_one_cluster(&world, 20 * WORLD_S);
        CHECK_EQ_U64(world_up_in(&world, 0, 2), 0);
        CHECK_EQ_U64(world_up_in(&world, 2, 3), 3);
        trp_sim_heal(world.sim);
        if (!one || !CHECK(world_settle(&world, 5, 15 * WORLD_S))) {
            i = runs;
        }
        world_fini(&world);
    }
}

static void a_restarted_first_seed_joins_what_is_there(void)
{
    uint64_t runs = check_count(100, 1000);
    for (uint64_t i = 0; i < runs; i++) {
        world_t world;
        world_init(&world, &(world_options_t){.seed = base_seed() + i, .len = 3, .seeds_len = 3});
        world_start_all(&world);
        /* Killed at any moment: before it has formed, while others join, later. */
        world_run(&world, trp_random_below(trp_sim_random(world.sim), 4 * WORLD_S));
        world_kill(&world, 0, i % 2 == 0);
        world_run(&world, trp_random_below(trp_sim_random(world.sim), 2 * WORLD_S));
        world_start(&world, 0);
        bool one = stays_one_cluster(&world, 8 * WORLD_S);
        if (!one || !CHECK(world_settle(&world, 3, 15 * WORLD_S))) {
            world_fini(&world);
            return;
        }
        world_fini(&world);
    }
}

static void restart_all_seeds_while_workers_live(bool keep_peers, uint64_t seed)
{
    world_t world;
    world_init(&world, &(world_options_t){
                           .seed = seed, .len = 8, .seeds_len = 3, .keep_peers = keep_peers});
    world_start_all(&world);
    REQUIRE(world_settle(&world, 8, 10 * WORLD_S));
    uint64_t cluster = trp_cluster_core_cluster(world.processes[5].core);
    for (size_t n = 0; n < 3; n++) {
        world_kill(&world, n, false);
    }
    world_run(&world, trp_random_below(trp_sim_random(world.sim), 20 * WORLD_S));
    for (size_t n = 0; n < 3; n++) {
        world_start(&world, n);
    }
    (void)stays_one_cluster(&world, 10 * WORLD_S);
    CHECK(world_settle(&world, 8, 15 * WORLD_S));
    CHECK_EQ_U64(trp_cluster_core_cluster(world.processes[0].core), cluster);
    world_fini(&world);
}

static void seeds_that_all_restart_find_the_living_workers(void)
{
    uint64_t runs = check_count(20, 200);
    for (uint64_t i = 0; i < runs; i++) {
        restart_all_seeds_while_workers_live(i % 2 == 0, base_seed() + i);
    }
}

static void a_node_that_is_restarted_at_once_is_back_within_ten_seconds(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 3, .seeds_len = 3});
    world_start_all(&world);
    REQUIRE(world_settle(&world, 3, 10 * WORLD_S));
    for (size_t i = 0; i < 50; i++) {
        size_t victim = i % 3;
        world_kill(&world, victim, i % 2 == 0);
        world_run(&world, trp_random_below(trp_sim_random(world.sim), 100 * WORLD_MS));
        world_start(&world, victim);
        if (!CHECK(world_settle(&world, 3, 5 * WORLD_S))) {
            break;
        }
        CHECK_EQ_U64(world_clusters(&world), 1);
    }
    CHECK_EQ_U64(world.counts.stops[TRP_STOP_SPLIT], 0);
    world_fini(&world);
}

static void rolling_restarts_keep_one_cluster(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 12, .seeds_len = 3});
    world_start_all(&world);
    REQUIRE(world_settle(&world, 12, 10 * WORLD_S));
    for (size_t i = 0; i < 12; i++) {
        world_leave(&world, i);
        CHECK(world_settle(&world, 11, 5 * WORLD_S));
        world_start(&world, i);
        CHECK(world_settle(&world, 12, 8 * WORLD_S));
        CHECK_EQ_U64(world_clusters(&world), 1);
    }
    CHECK_EQ_U64(world.counts.down, 0);
    world_fini(&world);
}

static void a_leaving_leader_is_succeeded(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 5, .seeds_len = 3});
    world_start_all(&world);
    REQUIRE(world_settle(&world, 5, 10 * WORLD_S));
    CHECK_EQ_U64(trp_cluster_core_leader(world.processes[4].core), world.processes[0].uid);
    world_leave(&world, 0);
    CHECK(world_settle(&world, 4, 5 * WORLD_S));
    CHECK_EQ_U64(trp_cluster_core_leader(world.processes[4].core), world.processes[1].uid);
    CHECK_EQ_U64(world.counts.stops[TRP_STOP_LEFT], 1);
    /* Nobody is told twice; who hears of the exit first skips the state before it. */
    CHECK_GE_U64(world.counts.leaving, 2);
    CHECK_LE_U64(world.counts.leaving, 5);
    CHECK_EQ_U64(world.counts.exited, 5);
    CHECK_EQ_U64(world.counts.down, 0);
    world_fini(&world);
}

static void all_may_leave_at_once(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 5, .seeds_len = 3});
    world_start_all(&world);
    REQUIRE(world_settle(&world, 5, 10 * WORLD_S));
    for (size_t i = 0; i < 5; i++) {
        world_leave(&world, i);
    }
    world_run(&world, 5 * WORLD_S);
    CHECK_EQ_U64(world_running(&world), 0);
    CHECK_EQ_U64(world.counts.stops[TRP_STOP_LEFT], 5);
    CHECK_EQ_U64(world.counts.down, 0);
    world_fini(&world);
}

static void a_node_may_leave_while_it_joins(void)
{
    uint64_t runs = check_count(60, 600);
    for (uint64_t i = 0; i < runs; i++) {
        world_t world;
        world_init(&world, &(world_options_t){.seed = base_seed() + i, .len = 4, .seeds_len = 1});
        for (size_t n = 0; n < 3; n++) {
            world_start(&world, n);
        }
        REQUIRE(world_settle(&world, 3, 10 * WORLD_S));
        world_start(&world, 3);
        world_run(&world, trp_random_below(trp_sim_random(world.sim), 60) * 5 * WORLD_MS);
        world_leave(&world, 3);
        if (!CHECK(world_settle(&world, 3, 10 * WORLD_S)) || !CHECK(world.processes[3].has_left)) {
            CHECK_FAIL("seed %" PRIu64, world.options.seed);
            i = runs;
        }
        world_fini(&world);
    }
}

static void nobody_is_up_before_enough_have_joined(void)
{
    world_t world;
    world_init(&world,
               &(world_options_t){.seed = base_seed(), .len = 4, .seeds_len = 1, .members_min = 3});
    world_start(&world, 0);
    world_start(&world, 1);
    world_run(&world, 10 * WORLD_S);
    CHECK_EQ_U64(world.counts.up, 0);
    CHECK_EQ_U64(world_clusters(&world), 1);
    world_start(&world, 2);
    CHECK(world_settle(&world, 3, 5 * WORLD_S));
    world_start(&world, 3);
    CHECK(world_settle(&world, 4, 5 * WORLD_S));
    world_fini(&world);
}

static void a_held_member_waits_until_it_is_ready(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 2, .seeds_len = 1});
    world_start(&world, 0);
    REQUIRE(world_settle(&world, 1, 10 * WORLD_S));
    trp_cluster_core_t *core = NULL;
    world_process_t *process = &world.processes[1];
    process->uid = 77;
    REQUIRE_OK(trp_map_put(&world.indexes, 77, 1));
    trp_cluster_options_t options = {.uid = 77,
                                     .random_seed = 5,
                                     .address = process->address,
                                     .seeds = process->seeds,
                                     .seeds_len = process->seeds_len,
                                     .hold_ready = true};
    trp_sim_start(world.sim, 1);
    REQUIRE_OK(trp_cluster_core_create(&options, trp_sim_node_now(world.sim, 1), &core));
    process->core = core;
    REQUIRE_OK(trp_sim_wake(world.sim, 1, trp_cluster_core_wakeup(core)));
    world_run(&world, 5 * WORLD_S);
    CHECK_EQ_U64(world_member(&world, 0, 1)->state, TROUPE_MEMBER_JOINING);
    trp_cluster_core_ready(core, trp_sim_node_now(world.sim, 1));
    REQUIRE_OK(trp_sim_wake(world.sim, 1, trp_cluster_core_wakeup(core)));
    CHECK(world_settle(&world, 2, 3 * WORLD_S));
    world_fini(&world);
}

/* It takes in the subscriptions of those that it knows before it is up: that must be all. */
static void a_newcomer_can_tell_when_it_knows_all_members(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 3, .seeds_len = 1});
    world_start(&world, 0);
    world_start(&world, 1);
    REQUIRE(world_settle(&world, 2, 10 * WORLD_S));
    world_start(&world, 2);
    const trp_cluster_core_t *core = world.processes[2].core;
    bool knew_too_few = false;
    for (int i = 0; i < 100000 && !trp_cluster_core_knows_settled(core); i++) {
        knew_too_few |= trp_cluster_core_is_member(core) && trp_cluster_core_len(core) < 3;
        world_run(&world, WORLD_S / 20000);
    }
    CHECK(knew_too_few);
    CHECK(trp_cluster_core_knows_settled(core));
    CHECK_EQ_U64(trp_cluster_core_len(core), 3);
    world_fini(&world);
}

static uint64_t trace_of(uint64_t seed)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = seed, .len = 10, .seeds_len = 3});
    world_start_all(&world);
    (void)world_settle(&world, 10, 10 * WORLD_S);
    world_kill(&world, 4, false);
    world_run(&world, 10 * WORLD_S);
    uint64_t trace = trp_sim_trace(world.sim);
    world_fini(&world);
    return trace;
}

static void a_seed_repeats_a_run_exactly(void)
{
    const uint64_t seed = trp_sim_fresh_seed(base_seed());
    CHECK_EQ_U64(trace_of(seed), trace_of(seed));
    CHECK_NE_U64(trace_of(seed), trace_of(seed + 1));
}

static const check_case_t cases[] = {
    CHECK_CASE(a_node_without_seeds_is_up_at_once),
    CHECK_CASE(one_seed_of_three_waits_for_a_second),
    CHECK_CASE(a_hundred_nodes_join_by_three_seeds),
    CHECK_CASE(twenty_nodes_at_once_are_all_up),
    CHECK_CASE(seeds_started_together_form_one_cluster_in_any_order),
    CHECK_CASE(seeds_started_within_a_second_form_one_cluster),
    CHECK_CASE(seeds_on_a_lossy_network_form_one_cluster),
    CHECK_CASE(nodes_join_soon_after_an_absent_seed_appears),
    CHECK_CASE(a_list_that_forgets_its_dead_first_seed_gives_a_founder),
    CHECK_CASE(a_node_that_is_no_longer_first_founds_nothing),
    CHECK_CASE(lists_that_change_and_differ_give_one_cluster),
    CHECK_CASE(clusters_whose_lists_left_each_other_out_become_one),
    CHECK_CASE(seeds_that_need_a_quorum_form_no_cluster_on_the_smaller_side),
    CHECK_CASE(a_restarted_first_seed_joins_what_is_there),
    CHECK_CASE(seeds_that_all_restart_find_the_living_workers),
    CHECK_CASE(a_node_that_is_restarted_at_once_is_back_within_ten_seconds),
    CHECK_CASE(rolling_restarts_keep_one_cluster),
    CHECK_CASE(a_leaving_leader_is_succeeded),
    CHECK_CASE(all_may_leave_at_once),
    CHECK_CASE(a_node_may_leave_while_it_joins),
    CHECK_CASE(nobody_is_up_before_enough_have_joined),
    CHECK_CASE(a_held_member_waits_until_it_is_ready),
    CHECK_CASE(a_newcomer_can_tell_when_it_knows_all_members),
    CHECK_CASE(a_seed_repeats_a_run_exactly),
};

CHECK_MAIN("gossip.cluster_join", cases)
