/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Founding in a simulated world: a cluster comes about when it safely can, and never a second one. */

#include "support/check.h"
#include "world.h"

static uint64_t base_seed(void)
{
    return 20260101;
}

static void start_whole(world_t *world, world_options_t options)
{
    world_init(world, &options);
    world_start(world, 0); /* The oldest. */
    world_run(world, 8 * WORLD_S);
    for (size_t i = 1; i < options.len; i++) {
        world_start(world, i);
    }
    REQUIRE(world_settle(world, options.len, 20 * WORLD_S));
}

static void tell_to_found(world_t *world, size_t index)
{
    trp_cluster_core_t *core = world->processes[index].core;
    REQUIRE_OK(trp_cluster_core_found(core, trp_sim_node_now(world->sim, index)));
    REQUIRE_OK(trp_sim_wake(world->sim, index, trp_cluster_core_wakeup(core)));
}

static void a_first_seed_that_lost_a_split_waits_for_the_others(void)
{
    world_t world;
    start_whole(&world, (world_options_t){.seed = base_seed(), .len = 3, .seeds_len = 3});
    trp_sim_partition(world.sim, (uint32_t[]){1, 0, 0});
    world_run(&world, 120 * WORLD_S);
    CHECK_EQ_U64(world.processes[0].restarts, 1);
    CHECK_EQ_U64(world_clusters(&world), 1);
    CHECK_EQ_U64(world_up_in(&world, 1, 2), 2);
    trp_sim_heal(world.sim);
    CHECK(world_settle(&world, 3, 5 * WORLD_S));
    world_fini(&world);
}

static void a_node_that_lost_a_split_stops_a_seed_that_forgot_it(void)
{
    world_t world;
    start_whole(&world, (world_options_t){.seed = base_seed(), .len = 5, .seeds_len = 3});
    trp_sim_partition(world.sim, (uint32_t[]){1, 1, 0, 0, 0});
    world_run(&world, 30 * WORLD_S);
    world_kill(&world, 0, false);
    world.processes[0].last_view.len = 0;
    world_start(&world, 0);
    world_run(&world, 60 * WORLD_S);
    CHECK_EQ_U64(world_clusters(&world), 1);
    CHECK_EQ_U64(world_up_in(&world, 0, 2), 0);
    world_fini(&world);
}

static void a_majority_that_lost_to_the_oldest_founds_nothing(void)
{
    world_t world;
    start_whole(&world,
                (world_options_t){.seed = base_seed(), .len = 5, .seeds_len = 5, .strategy = TRP_QUORUM_OLDEST});
    trp_sim_partition(world.sim, (uint32_t[]){0, 0, 1, 1, 1});
    world_run(&world, 90 * WORLD_S);
    CHECK_EQ_U64(world_up_in(&world, 0, 2), 2);
    CHECK_EQ_U64(world_clusters(&world), 1);
    world_fini(&world);
}

static void a_majority_founds_again_after_every_side_lost(void)
{
    for (uint64_t i = 0; i < check_count(10, 200); i++) {
        world_t world;
        start_whole(&world, (world_options_t){.seed = base_seed() + i, .len = 5, .seeds_len = 1});
        trp_sim_partition(world.sim, (uint32_t[]){0, 1, 2, 3, 4});
        world_run(&world, 60 * WORLD_S);
        CHECK_EQ_U64(world_clusters(&world), 0);
        trp_sim_partition(world.sim, (uint32_t[]){0, 0, 1, 1, 1});
        world_run(&world, 20 * WORLD_S);
        CHECK_EQ_U64(world_up_in(&world, 0, 2), 0);
        CHECK_EQ_U64(world_up_in(&world, 2, 3), 3);
        trp_sim_heal(world.sim);
        CHECK(world_settle(&world, 5, 10 * WORLD_S));
        world_fini(&world);
    }
}

/* The last node hears the others, and they do not hear it. It must not take them for gone. */
static void a_minority_does_not_outlive_a_majority_that_lost(void)
{
    for (uint64_t i = 0; i < check_count(40, 500); i++) {
        world_t world;
        start_whole(&world, (world_options_t){
                                .seed = base_seed() + i, .len = 5, .seeds_len = 2, .strategy = TRP_QUORUM_DOWN_ALL});
        trp_sim_partition(world.sim, (uint32_t[]){0, 0, 0, 0, 1});
        world_run(&world, i % 5 * WORLD_S);
        trp_sim_heal(world.sim);
        for (size_t to = 0; to < 4; to++) {
            trp_sim_cut(world.sim, 4, to, true);
        }
        world_run(&world, 60 * WORLD_S);
        CHECK_EQ_U64(world_up_in(&world, 0, 4), 4);
        CHECK_EQ_U64(world_up_in(&world, 4, 1), 0);
        world_fini(&world);
    }
}

static void a_node_without_seeds_founds_although_another_calls_before_its_first_tick(void)
{
    const trp_cluster_options_t options = {.uid = 1, .address = "10.0.0.1:7001"};
    trp_cluster_core_t *core = NULL;
    REQUIRE_OK(trp_cluster_core_create(&options, WORLD_S, &core));
    trp_cluster_core_peer_connected(core, WORLD_S, 2, "10.0.0.2:7001");
    CHECK(trp_cluster_core_obstacle(core) == NULL);
    CHECK_ERR(trp_cluster_core_found(core, WORLD_S), TROUPE_EEXIST);
    trp_cluster_core_destroy(&core);
}

static void an_operator_lets_the_survivors_found(void)
{
    world_t world;
    start_whole(&world, (world_options_t){.seed = base_seed(), .len = 5, .seeds_len = 3});
    for (size_t i = 0; i < 3; i++) {
        world_kill(&world, i, false);
    }
    world_run(&world, 60 * WORLD_S);
    CHECK_EQ_U64(world_clusters(&world), 0);
    CHECK(trp_cluster_core_obstacle(world.processes[4].core) != NULL);
    tell_to_found(&world, 4);
    CHECK(world_settle(&world, 2, 5 * WORLD_S));
    CHECK_ERR(trp_cluster_core_found(world.processes[4].core, 0), TROUPE_EEXIST);
    world_fini(&world);
}

static void a_majority_of_the_seeds_founds_without_the_first(void)
{
    for (uint64_t i = 0; i < check_count(20, 500); i++) {
        world_t world;
        world_init(&world, &(world_options_t){.seed = base_seed() + i, .len = 6, .seeds_len = 5});
        world_start(&world, 3);
        world_start(&world, 4);
        world_start(&world, 5);
        world_run(&world, 30 * WORLD_S);
        CHECK_EQ_U64(world_clusters(&world), 0);
        world_start(&world, 1 + i % 2);
        CHECK(world_settle(&world, 4, 8 * WORLD_S));
        world_start(&world, 0);
        CHECK(world_settle(&world, 5, 3 * WORLD_S));
        CHECK_EQ_U64(world.counts.stops[TRP_STOP_YIELDED], 0);
        world_fini(&world);
    }
}

static void the_established_cluster_wins_a_tie(void)
{
    for (uint64_t i = 0; i < 16; i++) {
        world_t world;
        world_init(&world, &(world_options_t){.seed = base_seed() + i, .len = 2, .seeds_len = 1});
        world.processes[0].seeds_len = 0;
        world_start_all(&world);
        REQUIRE(world_settle(&world, 2, 5 * WORLD_S));
        world_leave(&world, 0);
        REQUIRE(world_settle(&world, 1, 5 * WORLD_S));
        world_start(&world, 0);
        world.processes[0].seeds_len = 1; /* For its rejoin. */
        CHECK(world_settle(&world, 2, 10 * WORLD_S));
        CHECK_EQ_U64(world.processes[1].restarts, 0);
        world_fini(&world);
    }
}

static void members_with_different_strategies_leave_one_side_at_most(void)
{
    world_t world;
    world_init(&world,
               &(world_options_t){
                   .seed = base_seed(), .len = 5, .seeds_len = 1, .strategy = TRP_QUORUM_OLDEST, .no_restart = true});
    for (size_t i = 0; i < 5; i++) {
        world.options.strategy = i < 2 ? TRP_QUORUM_OLDEST : TRP_QUORUM_MAJORITY;
        world_start(&world, i);
    }
    REQUIRE(world_settle(&world, 5, 20 * WORLD_S));
    trp_sim_partition(world.sim, (uint32_t[]){0, 0, 1, 1, 1});
    world_run(&world, 40 * WORLD_S);
    CHECK(world_up_in(&world, 0, 2) == 0 || world_up_in(&world, 2, 3) == 0);
    world_fini(&world);
}

static void only_a_lasting_cluster_of_two_warns_and_only_once(void)
{
    world_t world;
    start_whole(&world, (world_options_t){.seed = base_seed(), .len = 3, .seeds_len = 1});
    world_run(&world, 60 * WORLD_S);
    CHECK_EQ_U64(world.counts.notes[TRP_NOTE_TWO_MEMBERS], 0);
    world_leave(&world, 2);
    world_run(&world, 60 * WORLD_S);
    CHECK_EQ_U64(world.counts.notes[TRP_NOTE_TWO_MEMBERS], 2);
    world_fini(&world);
}

static void a_waiting_node_says_so_ever_less_often(void)
{
    world_t world;
    world_init(&world, &(world_options_t){.seed = base_seed(), .len = 2, .seeds_len = 1});
    world_start(&world, 1);
    world_run(&world, 300 * WORLD_S);
    CHECK_EQ_U64(world.counts.notes[TRP_NOTE_WAITING_SEED], 5); /* At 10, 20, 40, 80 and 160 s. */
    world_fini(&world);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_first_seed_that_lost_a_split_waits_for_the_others),
    CHECK_CASE(a_node_that_lost_a_split_stops_a_seed_that_forgot_it),
    CHECK_CASE(a_majority_that_lost_to_the_oldest_founds_nothing),
    CHECK_CASE(a_majority_founds_again_after_every_side_lost),
    CHECK_CASE(a_minority_does_not_outlive_a_majority_that_lost),
    CHECK_CASE(a_node_without_seeds_founds_although_another_calls_before_its_first_tick),
    CHECK_CASE(an_operator_lets_the_survivors_found),
    CHECK_CASE(a_majority_of_the_seeds_founds_without_the_first),
    CHECK_CASE(the_established_cluster_wins_a_tie),
    CHECK_CASE(members_with_different_strategies_leave_one_side_at_most),
    CHECK_CASE(only_a_lasting_cluster_of_two_warns_and_only_once),
    CHECK_CASE(a_waiting_node_says_so_ever_less_often),
};

CHECK_MAIN("gossip.cluster_founding", cases)
