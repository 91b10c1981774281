/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A restarted server replaces its old incarnation, whichever member admits it. */

#include "simulator/stage.h"

enum { SERVERS = 3 };

/* No unreachable member is downed during the test. */
static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->stable_after_ms = 600000;
}

static void a_server_that_a_newcomer_has_admitted_replaces_its_old_incarnation(void)
{
    stage_begin_with(SERVERS, 256 * MIB, configure);
    stage_sleep(5000);
    troupe_port_close(&stage.ports[1]);
    troupe_port_close(&stage.ports[2]);
    REQUIRE_OK(troupe_sim_crash(stage.sim, 1));
    REQUIRE_OK(troupe_sim_crash(stage.sim, 2));
    stage_sleep(3000);
    REQUIRE_OK(troupe_sim_start(stage.sim, 1));
    stage_sleep(5000);
    REQUIRE_OK(troupe_sim_cut(stage.sim, 0, 2, true));
    REQUIRE_OK(troupe_sim_cut(stage.sim, 2, 0, true));
    REQUIRE_OK(troupe_sim_start(stage.sim, 2));
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(15000);
    for (uint32_t i = 0; i < SERVERS; i++) {
        size_t len = 0;
        (void)!troupe_cluster_members(stage_node(i), NULL, 0, &len);
        CHECK_EQ_U64(len, SERVERS);
    }
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_server_that_a_newcomer_has_admitted_replaces_its_old_incarnation),
};

CHECK_MAIN("simulator.replacement", cases)
