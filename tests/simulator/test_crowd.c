/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Many guests beside three servers. Their traffic passes the servers, so trouble must not make each guest talk to all
 * others. The bounds are numeric, so the seed is fixed. */

#include <inttypes.h>
#include <stdio.h>

#include <troupe/troupe.h>

#include "base/number.h"
#include "support/check.h"

#define SERVERS 3u
#define GUESTS 48u
#define NODES (SERVERS + GUESTS)
#define JOINING_MAX 8u /* For each server. */

static troupe_sim_t *sim;
static uint32_t downs;

static void on_state(troupe_node_t *node TRP_UNUSED, troupe_node_state_t state, troupe_err_t reason TRP_UNUSED,
                     void *user TRP_UNUSED)
{
    downs += state == TROUPE_NODE_DOWN;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user TRP_UNUSED)
{
    options->guest = index >= SERVERS;
    options->dispatchers = 1;
    options->on_state = on_state;
    options->log_level = TROUPE_LOG_ERROR;
}

static void create(void)
{
    const troupe_sim_options_t options = {.size = sizeof(options), .seed = 1, .nodes = NODES, .configure = configure};
    downs = 0;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
}

static void start_servers(void)
{
    for (uint32_t i = 0; i < SERVERS; i++) {
        REQUIRE_OK(troupe_sim_start(sim, i));
    }
    for (uint32_t i = 0; i < SERVERS; i++) {
        REQUIRE_OK(troupe_node_wait_up(troupe_sim_node(sim, i), 20000));
    }
}

static void start_guests(void)
{
    for (uint32_t i = SERVERS; i < NODES; i++) {
        REQUIRE_OK(troupe_sim_start(sim, i));
    }
}

static void start_crowd(void)
{
    create();
    REQUIRE_OK(troupe_sim_start_all(sim));
    troupe_sim_sleep(sim, 5000);
}

/* Counts the reachable members that the node lists in that state or an earlier one. */
static uint32_t members_up_to(uint32_t index, troupe_member_state_t state)
{
    static troupe_member_t members[NODES];
    size_t len = 0;
    uint32_t count = 0;
    REQUIRE_OK(troupe_cluster_members(troupe_sim_node(sim, index), members, NODES, &len));
    for (size_t i = 0; i < len; i++) {
        count += members[i].state <= state && !members[i].is_unreachable;
    }
    return count;
}

static uint64_t bytes_for_each_guest_in(uint64_t duration_ms)
{
    troupe_sim_stats_t before = {.size = sizeof(before)};
    troupe_sim_stats_t after = before;
    REQUIRE_OK(troupe_sim_stats(sim, &before));
    troupe_sim_sleep(sim, duration_ms);
    REQUIRE_OK(troupe_sim_stats(sim, &after));
    printf("%" PRIu64 " bytes for each guest\n", (after.bytes_sent - before.bytes_sent) / GUESTS);
    return (after.bytes_sent - before.bytes_sent) / GUESTS;
}

static void check_all_list(uint32_t first, uint32_t after_last)
{
    for (uint32_t i = first; i < after_last; i++) {
        CHECK_EQ_U64(members_up_to(i, TROUPE_MEMBER_REMOVED), after_last - first);
    }
    CHECK_EQ_U64(downs, 0);
}

static void pause_servers(bool is_paused)
{
    for (uint32_t i = 0; i < SERVERS; i++) {
        REQUIRE_OK(troupe_sim_pause(sim, i, is_paused));
    }
}

static void guests_do_not_ask_each_other_while_their_servers_stall(void)
{
    start_crowd();
    pause_servers(true);
    troupe_sim_sleep(sim, 9000);
    pause_servers(false);
    CHECK(bytes_for_each_guest_in(15000) < 65000);
    check_all_list(0, NODES);
    troupe_sim_destroy(&sim);
}

static void a_guest_that_hears_no_server_waits_for_no_other_guest(void)
{
    troupe_probe_t *probe = NULL;
    start_crowd();
    REQUIRE_OK(troupe_sim_probe(sim, SERVERS, &probe));
    REQUIRE_OK(troupe_sim_partition(sim, (const uint32_t[]){SERVERS}, 1));
    troupe_sim_sleep(sim, 12000);
    const uint64_t since_ms = troupe_sim_now_ms(sim);
    CHECK_OK(troupe_probe_subscribe(probe, "news"));
    CHECK_LE_U64(troupe_sim_now_ms(sim) - since_ms, 100);
    troupe_sim_destroy(&sim);
}

static void guests_do_not_keep_searching_for_crashed_guests(void)
{
    start_crowd();
    for (uint32_t i = NODES - GUESTS / 2; i < NODES; i++) {
        REQUIRE_OK(troupe_sim_crash(sim, i));
    }
    CHECK(bytes_for_each_guest_in(12000) < 26000);
    check_all_list(0, NODES - GUESTS / 2);
    troupe_sim_destroy(&sim);
}

static void guests_repeat_their_handshakes_less_often_and_still_join_at_once(void)
{
    create();
    start_servers();
    pause_servers(true);
    start_guests();
    CHECK(bytes_for_each_guest_in(60000) < 17000);
    pause_servers(false);
    troupe_sim_sleep(sim, 3000);
    check_all_list(0, NODES);
    troupe_sim_destroy(&sim);
}

static void servers_admit_a_crowd_a_few_at_a_time(void)
{
    create();
    start_servers();
    start_guests();
    uint64_t joining_max = 0;
    for (uint32_t ms = 0; ms < 5000; ms++, troupe_sim_sleep(sim, 1)) {
        joining_max = trp_max(joining_max, members_up_to(0, TROUPE_MEMBER_JOINING));
    }
    printf("at most %" PRIu64 " guests were joining\n", joining_max);
    CHECK(joining_max > 0);
    CHECK(joining_max <= SERVERS * JOINING_MAX);
    CHECK_EQ_U64(members_up_to(0, TROUPE_MEMBER_JOINING), 0);
    check_all_list(0, NODES);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(guests_do_not_ask_each_other_while_their_servers_stall),
    CHECK_CASE(a_guest_that_hears_no_server_waits_for_no_other_guest),
    CHECK_CASE(guests_do_not_keep_searching_for_crashed_guests),
    CHECK_CASE(guests_repeat_their_handshakes_less_often_and_still_join_at_once),
    CHECK_CASE(servers_admit_a_crowd_a_few_at_a_time),
};

CHECK_MAIN("simulator.crowd", cases)
