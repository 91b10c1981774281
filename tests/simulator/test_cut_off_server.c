/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A server that is cut off from the other two. */

#include "simulator/stage.h"

static bool has_store;

static void begin(void)
{
    stage = (struct stage){0};
    REQUIRE_OK(troupe_sim_create(
        TROUPE_WITH(sim, .seed = check_seed(), .nodes = 3, .has_store = has_store, .configure = stage_configure),
        &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    stage_sleep(5000);
    REQUIRE_OK(troupe_sim_partition(stage.sim, (uint32_t[]){0}, 1));
}

static void it_is_not_ready_while_it_hears_nobody(void)
{
    has_store = false;
    begin();
    stage_sleep(5000);
    CHECK(troupe_node_is_up(stage_node(0)) && !troupe_node_is_ready(stage_node(0)));
    CHECK(troupe_node_is_ready(stage_node(1)));
    stage_end();
}

static void all_are_ready_again_after_a_blackout(void)
{
    has_store = false;
    begin();
    REQUIRE_OK(troupe_sim_cut(stage.sim, 1, 2, true));
    REQUIRE_OK(troupe_sim_cut(stage.sim, 2, 1, true));
    stage_sleep(10000);
    CHECK(!troupe_node_is_ready(stage_node(1)));
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(5000);
    for (uint32_t i = 0; i < 3; i++) {
        CHECK(troupe_node_is_ready(stage_node(i)));
    }
    stage_end();
}

static void it_goes_down_as_soon_as_the_store_proves_its_downing(void)
{
    has_store = true;
    begin();
    stage_sleep(12000);
    CHECK_NOT_NULL(strstr(stage.warnings, "store.downed"));
    CHECK(stage_node(0) == NULL || !troupe_node_is_up(stage_node(0)));
    stage_end();
}

static void the_first_seed_founds_nothing_after_a_reboot(void)
{
    has_store = false;
    begin();
    REQUIRE_OK(troupe_sim_crash(stage.sim, 0));
    REQUIRE_OK(troupe_sim_start(stage.sim, 0));
    CHECK_ERR(troupe_node_wait_up(stage_node(0), 60000), TROUPE_ETIMEOUT);
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    CHECK_OK(troupe_node_wait_up(stage_node(0), 20000));
    stage_end();
}

/* The third seed may hold a lease for its entities that the newest seed's last process has renewed. */
static void a_seed_that_has_just_started_waits_before_it_agrees_to_a_new_cluster(void)
{
    has_store = false;
    begin();
    REQUIRE_OK(troupe_sim_crash(stage.sim, 1));
    REQUIRE_OK(troupe_sim_crash(stage.sim, 2));
    REQUIRE_OK(troupe_sim_start(stage.sim, 1));
    stage_sleep(8000);
    REQUIRE_OK(troupe_sim_start(stage.sim, 2));
    CHECK_ERR(troupe_node_wait_up(stage_node(1), 4900), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_node_wait_up(stage_node(1), 3000));
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(it_is_not_ready_while_it_hears_nobody),
    CHECK_CASE(all_are_ready_again_after_a_blackout),
    CHECK_CASE(it_goes_down_as_soon_as_the_store_proves_its_downing),
    CHECK_CASE(the_first_seed_founds_nothing_after_a_reboot),
    CHECK_CASE(a_seed_that_has_just_started_waits_before_it_agrees_to_a_new_cluster),
};

CHECK_MAIN("simulator.cut_off_server", cases)
