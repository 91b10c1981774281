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
    const troupe_sim_options_t options = {
        .size = sizeof(options), .nodes = PEERS + 1, .configure = configure};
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

static const check_case_t cases[] = {
    CHECK_CASE(a_dial_takes_a_free_slot_at_once),
};

CHECK_MAIN("simulator.link_pace", cases)
