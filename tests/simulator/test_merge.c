/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Two sides that have both gone on with one cluster id become one cluster again. */

#include "simulator/stage.h"

enum { SERVERS = 5 };

static void run(uint32_t nodes, uint32_t side_len, uint32_t restarts)
{
    static const uint32_t side[] = {0, 1};
    const troupe_sim_options_t options = {
        .size = sizeof(options), .seed = check_seed(), .nodes = nodes, .rejoin = true};
    uint64_t uids[SERVERS];
    REQUIRE_OK(troupe_sim_create(&options, &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    stage_sleep(5000);
    for (uint32_t i = 0; i < nodes; i++) {
        uids[i] = troupe_node_uid(stage_node(i));
    }
    /* Each side has an operator who takes the other side for dead. */
    REQUIRE_OK(troupe_sim_partition(stage.sim, side, side_len));
    for (uint32_t i = 0; i < nodes; i++) {
        CHECK_OK(troupe_cluster_down(stage_node(i < side_len ? nodes - 1 : 0), uids[i]));
    }
    stage_sleep(10000);
    for (uint32_t i = 0; i < nodes; i++) {
        CHECK(troupe_node_is_up(stage_node(i)) && troupe_node_uid(stage_node(i)) == uids[i]);
    }
    for (uint32_t i = 0; i < restarts; i++) {
        const uint32_t node = i == 0 ? 1 : nodes - 1;
        REQUIRE_OK(troupe_sim_stop(stage.sim, node));
        stage_sleep(3000);
        REQUIRE_OK(troupe_sim_start(stage.sim, node));
        stage_sleep(5000);
    }
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(60000);
    for (uint32_t i = 0; i < nodes; i++) {
        size_t len = 0;
        (void)!troupe_cluster_members(stage_node(i), NULL, 0, &len);
        CHECK_EQ_U64(len, nodes);
    }
    troupe_sim_destroy(&stage.sim);
}

static void sides_whose_members_have_all_removed_each_other(void)
{
    for (uint32_t nodes = 2; nodes <= SERVERS; nodes++) {
        run(nodes, nodes / 2, 0);
    }
}

static void sides_with_newer_members(void)
{
    run(4, 2, 1);
    run(4, 2, 2);
    run(SERVERS, 2, 2);
}

static const check_case_t cases[] = {
    CHECK_CASE(sides_whose_members_have_all_removed_each_other),
    CHECK_CASE(sides_with_newer_members),
};

CHECK_MAIN("simulator.merge", cases)
