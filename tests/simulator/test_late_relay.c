/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Two guests reach each other only through the cluster's one server, which restarts. Both give up their membership a
 * second later, and the new server may relay for them until then. A tell arrives, or it or the sender's stop fails. */

#include "simulator/stage.h"

enum { SERVER, SENDER, RECEIVER, NODES };

static uint32_t arrived;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 1;
    options->guest = index != SERVER;
}

static troupe_err_t receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                            const troupe_message_t *message TRP_UNUSED)
{
    arrived++;
    return TROUPE_OK;
}

/* Returns the receiver, to which the sender has a link. */
static troupe_ref_t begin(uint64_t seed)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = receive};
    stage = (struct stage){0};
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .seed = seed, .nodes = NODES, .configure = configure), &stage.sim));
    REQUIRE_OK(troupe_sim_nat(stage.sim, SENDER, true));
    REQUIRE_OK(troupe_sim_nat(stage.sim, RECEIVER, true));
    REQUIRE_OK(troupe_sim_delay(stage.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, 10));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    REQUIRE_OK(troupe_port_open(stage_node(SENDER), &stage.ports[SENDER]));
    const troupe_ref_t receiver = stage_spawn(RECEIVER, &behavior, NULL);
    stage_sleep(2000);
    REQUIRE_OK(stage_tell(SENDER, receiver, 1));
    stage_sleep(2000);
    arrived = 0;
    return receiver;
}

static void a_tell_arrives_or_the_stop_fails_whenever_the_relay_returns(void)
{
    uint32_t delivered = 0;
    uint32_t reported = 0;
    for (uint64_t pause_ms = 0; pause_ms < 800; pause_ms += 20) {
        const troupe_ref_t receiver = begin(check_seed() + pause_ms);
        REQUIRE_OK(troupe_sim_stop(stage.sim, SERVER));
        stage_sleep(pause_ms);
        const troupe_err_t sent = stage_tell(SENDER, receiver, 1);
        stage_sleep(800 - pause_ms); /* The server has ended by then. */
        REQUIRE_OK(troupe_sim_start(stage.sim, SERVER));
        stage_sleep(10000);
        const troupe_err_t stopped = troupe_node_stop(stage_node(SENDER), 10000);
        CHECK(arrived == 1 || sent != TROUPE_OK || stopped == TROUPE_ETIMEOUT);
        delivered += arrived == 1 && stopped == TROUPE_OK;
        reported += arrived == 0;
        stage_end();
    }
    CHECK(delivered > 0);
    CHECK(reported > 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_tell_arrives_or_the_stop_fails_whenever_the_relay_returns),
};

CHECK_MAIN("simulator.late_relay", cases)
