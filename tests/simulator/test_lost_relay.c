/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hidden guest can dial only one of three servers, which relays its other sessions. The end of that server is no crash
 * of the guest, and delays no other verdict. */

#include "simulator/stage.h"

#define SERVERS 3u

/* Both are behind NAT. */
enum { RELAYED = SERVERS, OTHER };

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->guest = index >= SERVERS;
}

static void admit_only(uint32_t guest, uint32_t relay)
{
    for (uint32_t i = 0; i < SERVERS; i++) {
        REQUIRE_OK(troupe_sim_firewall(stage.sim, guest, i, i == relay ? TROUPE_SIM_ACCEPT : TROUPE_SIM_DROP));
    }
}

/* The other guest's way leads through the next server. */
static void begin(uint32_t relay)
{
    stage = (struct stage){0};
    REQUIRE_OK(troupe_sim_create(
        TROUPE_WITH(sim, .seed = check_seed() + relay, .nodes = OTHER + 1, .configure = configure), &stage.sim));
    REQUIRE_OK(troupe_sim_nat(stage.sim, RELAYED, true));
    REQUIRE_OK(troupe_sim_nat(stage.sim, OTHER, true));
    admit_only(RELAYED, relay);
    admit_only(OTHER, (relay + 1) % SERVERS);
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    stage_sleep(5000);
}

static bool is_member(uint32_t server, uint64_t uid)
{
    troupe_member_t member;
    return troupe_cluster_member(stage_node(server), uid, &member) == TROUPE_OK && member.state < TROUPE_MEMBER_DOWN;
}

/* As behind a balancer that takes long to send the guest to a healthy server. */
static void a_guest_stays_a_member_until_it_finds_another_server(void)
{
    for (uint32_t i = 0; i < 2 * SERVERS; i++) {
        const uint32_t relay = i % SERVERS;
        const uint32_t next = (relay + 1) % SERVERS;
        begin(relay);
        admit_only(RELAYED, TROUPE_SIM_ALL);
        REQUIRE_OK((i < SERVERS ? troupe_sim_stop : troupe_sim_crash)(stage.sim, relay));
        stage_sleep(2000);
        REQUIRE_OK(troupe_sim_start(stage.sim, relay));
        stage_sleep(16000);
        admit_only(RELAYED, next);
        stage_sleep(40000);
        CHECK(troupe_node_is_up(stage_node(RELAYED)));
        CHECK(is_member(next, troupe_node_uid(stage_node(RELAYED))));
        stage_end();
    }
}

/* The guest's sessions return a round trip before its answer to the suspicion. */
static void a_guest_that_has_found_another_server_gets_time_to_answer(void)
{
    for (uint32_t i = 0; i < 4 * SERVERS; i++) {
        const uint32_t relay = i % SERVERS;
        begin(relay);
        REQUIRE_OK(troupe_sim_delay(stage.sim, RELAYED, TROUPE_SIM_ALL, 150));
        REQUIRE_OK(troupe_sim_stop(stage.sim, relay));
        stage_sleep(8000 + i * 70);
        admit_only(RELAYED, (relay + 1) % SERVERS);
        stage_sleep(40000);
        CHECK(troupe_node_is_up(stage_node(RELAYED)));
        stage_end();
    }
}

/* The guests crash at each stage of the restart. */
static void only_the_guests_behind_that_server_are_spared(void)
{
    for (uint32_t i = 0; i < 3 * SERVERS; i++) {
        const uint32_t relay = i % SERVERS;
        const uint32_t next = (relay + 1) % SERVERS;
        begin(relay);
        const uint64_t relayed = troupe_node_uid(stage_node(RELAYED));
        const uint64_t other = troupe_node_uid(stage_node(OTHER));
        REQUIRE_OK(troupe_sim_stop(stage.sim, relay));
        stage_sleep(2000);
        REQUIRE_OK(troupe_sim_crash(stage.sim, RELAYED));
        REQUIRE_OK(troupe_sim_start(stage.sim, relay));
        stage_sleep(i / SERVERS * UINT64_C(2000));
        REQUIRE_OK(troupe_sim_crash(stage.sim, OTHER));
        stage_sleep(6000);
        CHECK(!is_member(next, other));
        CHECK(is_member(next, relayed));
        stage_sleep(30000);
        CHECK(!is_member(next, relayed));
        stage_end();
    }
}

static void a_guest_that_has_crashed_before_its_relay_stops_is_not_spared(void)
{
    for (uint32_t relay = 0; relay < SERVERS; relay++) {
        begin(relay);
        const uint64_t uid = troupe_node_uid(stage_node(RELAYED));
        REQUIRE_OK(troupe_sim_crash(stage.sim, RELAYED));
        stage_sleep(1500);
        REQUIRE_OK(troupe_sim_stop(stage.sim, relay));
        stage_sleep(5000);
        CHECK(!is_member((relay + 1) % SERVERS, uid));
        stage_end();
    }
}

static void a_guest_stops_waiting_when_its_seed_names_another_cluster(void)
{
    for (uint32_t i = 0; i < 4 * SERVERS; i++) {
        begin(i % SERVERS);
        for (uint32_t server = 0; server < SERVERS; server++) {
            REQUIRE_OK(troupe_sim_crash(stage.sim, server));
        }
        stage_sleep(1000 + i * 900);
        for (uint32_t server = 0; server < SERVERS; server++) {
            REQUIRE_OK(troupe_sim_start(stage.sim, server));
        }
        stage.warnings[0] = '\0';
        REQUIRE_OK(troupe_node_wait_up(stage_node(i % SERVERS), 10000));
        stage_sleep(2500);
        CHECK_NOT_NULL(strstr(stage.warnings, "node.away"));
        stage_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_guest_stays_a_member_until_it_finds_another_server),
    CHECK_CASE(a_guest_that_has_found_another_server_gets_time_to_answer),
    CHECK_CASE(only_the_guests_behind_that_server_are_spared),
    CHECK_CASE(a_guest_that_has_crashed_before_its_relay_stops_is_not_spared),
    CHECK_CASE(a_guest_stops_waiting_when_its_seed_names_another_cluster),
};

CHECK_MAIN("simulator.lost_relay", cases)
