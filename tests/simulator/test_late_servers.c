/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Servers whose messages are late, as behind a starved proxy, while their own timers are on time. */

#include "simulator/stage.h"

enum { SEEDS = 6 };

static void begin(uint32_t servers, uint32_t seed)
{
    stage = (struct stage){0};
    REQUIRE_OK(troupe_sim_create(
        TROUPE_WITH(sim, .seed = check_seed() + seed, .nodes = servers, .configure = stage_configure), &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    stage_sleep(5000);
}

/* The delay wavers between a third of `delay_ms` and all of it, so hardly a poll gets its votes in time. */
static void lag(uint32_t seconds, uint32_t delay_ms)
{
    for (uint32_t second = 0; second < seconds; second++) {
        const uint32_t now_ms = delay_ms - second * 823 % (delay_ms * 2 / 3);
        REQUIRE_OK(troupe_sim_delay(stage.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, now_ms));
        stage_sleep(1000);
    }
    REQUIRE_OK(troupe_sim_delay(stage.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, 0));
}

/* The lag lasts longer than the wait for a blackout. */
static void check_that_the_rest_outlast(uint32_t servers, uint32_t crashed)
{
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        begin(servers, seed);
        for (uint32_t i = 0; i < crashed; i++) {
            REQUIRE_OK(troupe_sim_crash(stage.sim, (seed + i) % servers));
        }
        lag(50, seed % 2 == 0 ? 1500 : 1800);
        stage_sleep(45000); /* A vote that the lag has spoilt is repeated late. */
        for (uint32_t i = crashed; i < servers; i++) {
            troupe_node_t *node = stage_node((seed + i) % servers);
            size_t len = 0;
            (void)!troupe_cluster_members(node, NULL, 0, &len);
            CHECK(troupe_node_is_up(node));
            CHECK_EQ_U64(len, servers - crashed);
        }
        stage_end();
    }
}

static void two_late_servers_outlast_the_crash_of_the_third(void)
{
    check_that_the_rest_outlast(3, 1);
}

static void three_late_servers_outlast_the_crash_of_two_others(void)
{
    check_that_the_rest_outlast(5, 2);
}

static void a_late_minority_stops_although_its_members_hear_each_other(void)
{
    static const uint32_t minority[] = {0, 1};
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        begin(5, seed);
        REQUIRE_OK(troupe_sim_partition(stage.sim, minority, TRP_ARRAY_LEN(minority)));
        REQUIRE_OK(troupe_sim_delay(stage.sim, 0, 1, 1500));
        REQUIRE_OK(troupe_sim_delay(stage.sim, 1, 0, 1500));
        stage_sleep(45000);
        for (uint32_t i = 0; i < 5; i++) {
            CHECK(troupe_node_is_up(stage_node(i)) == (i >= TRP_ARRAY_LEN(minority)));
        }
        stage_end();
    }
}

static void configure_patient(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 2;
    options->stable_after_ms = 600000;
}

/* One of the two would lose the tie. */
static void a_newcomer_joins_while_a_silent_server_has_yet_to_be_judged(void)
{
    for (uint32_t silent = 0; silent < 2; silent++) {
        troupe_member_t self = {0};
        stage = (struct stage){0};
        REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .nodes = 3, .configure = configure_patient), &stage.sim));
        REQUIRE_OK(troupe_sim_start(stage.sim, 0));
        REQUIRE_OK(troupe_sim_start(stage.sim, 1));
        stage_sleep(10000);
        REQUIRE_OK(troupe_sim_pause(stage.sim, silent, true));
        stage_sleep(10000);
        REQUIRE_OK(troupe_sim_start(stage.sim, 2));
        stage_sleep(10000);
        CHECK_OK(troupe_cluster_self(stage_node(2), &self));
        CHECK_EQ_U64(self.state, TROUPE_MEMBER_WEAKLY_UP);
        REQUIRE_OK(troupe_sim_pause(stage.sim, silent, false));
        stage_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_newcomer_joins_while_a_silent_server_has_yet_to_be_judged),
    CHECK_CASE(two_late_servers_outlast_the_crash_of_the_third),
    CHECK_CASE(three_late_servers_outlast_the_crash_of_two_others),
    CHECK_CASE(a_late_minority_stops_although_its_members_hear_each_other),
};

CHECK_MAIN("simulator.late_servers", cases)
