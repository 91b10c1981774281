/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node makes only a few connections at a time, and none of them waits longer than it must. */

#include <string.h>

#include <troupe/testkit.h>
#include <troupe/troupe.h>

#include "support/check.h"

/* The last node is the one under test. */
enum { PEERS = 30 };

static struct world {
    troupe_sim_t *sim;
    uint32_t sessions;
    uint64_t session_ms; /* When the last one began. */
} world;

static void count_session(const troupe_log_record_t *record, void *user)
{
    (void)user;
    if (strcmp(record->event, "link.up") == 0) {
        world.sessions++;
        world.session_ms = troupe_sim_now_ms(world.sim);
    }
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    options->dispatchers = 1;
    options->log_level = TROUPE_LOG_ERROR;
    if (index == PEERS) {
        options->log = count_session;
        options->log_level = TROUPE_LOG_DEBUG;
    }
}

static void start_peers(void)
{
    const troupe_sim_options_t options = {.size = sizeof(options), .nodes = PEERS + 1, .configure = configure};
    world = (struct world){0};
    REQUIRE_OK(troupe_sim_create(&options, &world.sim));
    for (uint32_t i = 0; i < PEERS; i++) {
        REQUIRE_OK(troupe_sim_start(world.sim, i));
    }
    troupe_sim_sleep(world.sim, 6000);
}

static void a_dial_takes_a_free_slot_at_once(void)
{
    start_peers();
    const uint64_t begin_ms = troupe_sim_now_ms(world.sim);
    REQUIRE_OK(troupe_sim_start_all(world.sim));
    CHECK_GE_U64(world.sessions, PEERS);
    CHECK_LE_U64(world.session_ms - begin_ms, 45);
    troupe_sim_destroy(&world.sim);
}

/* The last node publishes for the first time, while all but a few peers are paused or distant. */
static void publish_beside_slow_peers(bool are_paused)
{
    enum { HEALTHY_EVERY = 7 };
    troupe_probe_t *probes[PEERS];
    troupe_port_t *port = NULL;
    start_peers();
    REQUIRE_OK(troupe_sim_start_all(world.sim));
    for (uint32_t i = 0; i < PEERS; i++) {
        REQUIRE_OK(troupe_sim_probe(world.sim, i, &probes[i]));
        REQUIRE_OK(troupe_probe_subscribe(probes[i], "all"));
    }
    for (uint32_t i = 0; i < PEERS; i++) {
        if (i % HEALTHY_EVERY != 0) {
            REQUIRE_OK(are_paused ? troupe_sim_pause(world.sim, i, true) : troupe_sim_delay(world.sim, PEERS, i, 200));
        }
    }
    world.sessions = 0;
    REQUIRE_OK(troupe_port_open(troupe_sim_node(world.sim, PEERS), &port));
    REQUIRE_OK(troupe_port_publish(port, "all", TROUPE_TYPE_TEXT, "", 0, 1000));
    troupe_sim_sleep(world.sim, 120);
    for (uint32_t i = 0; i < PEERS; i += HEALTHY_EVERY) {
        CHECK_OK(troupe_probe_expect(probes[i], 1, NULL));
    }
    for (uint32_t i = 0; i < PEERS; i++) {
        if (i % HEALTHY_EVERY != 0) {
            REQUIRE_OK(troupe_sim_pause(world.sim, i, false));
            CHECK_OK(troupe_probe_expect(probes[i], 2000, NULL));
        }
    }
    CHECK_EQ_U64(world.sessions, 0);
    troupe_port_close(&port);
    troupe_sim_destroy(&world.sim);
}

static void paused_peers_do_not_hold_up_the_lanes_of_others(void)
{
    publish_beside_slow_peers(true);
}

static void distant_peers_do_not_hold_up_the_lanes_of_others(void)
{
    publish_beside_slow_peers(false);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_dial_takes_a_free_slot_at_once),
    CHECK_CASE(paused_peers_do_not_hold_up_the_lanes_of_others),
    CHECK_CASE(distant_peers_do_not_hold_up_the_lanes_of_others),
};

CHECK_MAIN("simulator.link_pace", cases)
