/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The rules of src/cluster/README.md, where a random plan cannot tell what is right. */

#include <string.h>

#include <troupe/testkit.h>
#include <troupe/troupe.h>

#include "support/check.h"

#define LARGE_SIZE 300000u
#define CEILING (UINT64_C(24) << 20)

static troupe_sim_t *sim;
static bool is_strict;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->form_quorum = 2;
    options->peers_file = "peers";
    options->strict_founding = is_strict;
    options->log_level = TROUPE_LOG_OFF;
}

static void start(uint32_t nodes, bool strict)
{
    const troupe_sim_options_t options = {
        .size = sizeof(options), .seed = 1, .nodes = nodes, .use_names = true, .rejoin = true, .configure = configure};
    is_strict = strict;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    troupe_sim_sleep(sim, 5000);
}

static uint64_t uid_of(uint32_t index)
{
    return troupe_node_uid(troupe_sim_node(sim, index));
}

static size_t members_of(uint32_t index)
{
    size_t len = 0;
    troupe_node_t *node = troupe_sim_node(sim, index);
    return troupe_node_is_up(node) && troupe_cluster_members(node, NULL, 0, &len) == TROUPE_OK ? len : 0;
}

static void seeds_that_lose_a_split_found_nothing_beside_a_hidden_majority(void)
{
    for (uint32_t strict = 0; strict < 2; strict++) {
        start(7, strict != 0);
        const uint64_t serving = uid_of(5);
        REQUIRE_OK(troupe_sim_partition(sim, (uint32_t[]){0, 1, 2}, 3));
        troupe_sim_sleep(sim, 45000);
        CHECK_EQ_U64(members_of(0), 0);
        CHECK_EQ_U64(members_of(5), 4);
        REQUIRE_OK(troupe_sim_heal(sim));
        troupe_sim_sleep(sim, 20000);
        CHECK_EQ_U64(members_of(0), 7);
        CHECK_EQ_U64(uid_of(5), serving);
        troupe_sim_destroy(&sim);
    }
}

static void pods_that_cannot_be_dialled_back_wait_for_the_serving_one(void)
{
    start(3, false);
    const uint64_t serving = uid_of(0);
    REQUIRE_OK(troupe_sim_plan_run(sim, "scale@0+20000:12/=0 dns-missing@10000+50000:0/12=0"));
    CHECK_EQ_U64(members_of(1) + members_of(2), 0);
    troupe_sim_sleep(sim, 10000);
    CHECK_EQ_U64(members_of(1), 3);
    CHECK_EQ_U64(uid_of(0), serving);
    troupe_sim_destroy(&sim);
}

static void a_larger_new_cluster_gives_way_to_the_serving_one(void)
{
    start(3, false);
    const uint64_t serving = uid_of(0);
    REQUIRE_OK(troupe_sim_plan_run(sim, "scale@0+20000:12/=0 partition@10000+30000:0/12=0"));
    CHECK_EQ_U64(members_of(1), 2);
    troupe_sim_sleep(sim, 20000);
    CHECK_EQ_U64(members_of(1), 3);
    CHECK_EQ_U64(uid_of(0), serving);
    troupe_sim_destroy(&sim);
}

static void a_serving_cluster_does_not_give_way_to_a_node_that_wakes_up(void)
{
    start(3, false);
    REQUIRE_OK(troupe_sim_plan_run(sim, "crash@100+500:01/=0 pause@0+15000:2/=0"));
    CHECK_EQ_U64(members_of(0), 2);
    const uint64_t serving = uid_of(0);
    troupe_sim_sleep(sim, 20000);
    CHECK_EQ_U64(members_of(0), 3);
    CHECK_EQ_U64(uid_of(0), serving);
    troupe_sim_destroy(&sim);
}

/* The announcement of the new cluster reaches a sleeper before any answer of its own members. */
static void a_majority_that_wakes_up_keeps_all_its_members(void)
{
    start(7, false);
    const uint64_t uids[] = {uid_of(3), uid_of(4), uid_of(5), uid_of(6)};
    REQUIRE_OK(troupe_sim_plan_run(sim, "replace@100+500:012/=0 pause@0+9000:3456/=0"));
    CHECK_EQ_U64(members_of(0), 3);
    troupe_sim_sleep(sim, 40000);
    CHECK_EQ_U64(members_of(0), 7);
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_EQ_U64(uid_of(3 + i), uids[i]);
    }
    troupe_sim_destroy(&sim);
}

static void a_set_that_is_scaled_to_one_survives_a_restart(void)
{
    start(3, false);
    REQUIRE_OK(troupe_sim_plan_run(sim, "stop@0+9000:12/=0 loss@8000+0:12/=0 scale@10000+2000:0/=0"));
    troupe_sim_sleep(sim, 20000);
    CHECK_EQ_U64(members_of(0), 1);
    troupe_sim_destroy(&sim);
}

static void a_confirmed_publish_names_the_member_without_a_link(void)
{
    troupe_published_t report;
    troupe_member_t member;
    troupe_topic_t topic;
    troupe_port_t *port = NULL;
    start(3, false);
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, 1), &port));
    REQUIRE_OK(troupe_topic_open(troupe_sim_node(sim, 1), "news", 4, NULL, &topic));
    for (uint32_t round = 0; round < 2; round++) {
        const bool is_cut = round == 0;
        REQUIRE_OK(troupe_sim_cut(sim, 1, 2, is_cut));
        REQUIRE_OK(troupe_sim_cut(sim, 2, 1, is_cut));
        troupe_sim_sleep(sim, 20000);
        CHECK_ERR(troupe_port_publish_confirmed(port, topic, NULL, TROUPE_TYPE_TEXT, "hi", 2, &report),
                  is_cut ? TROUPE_EUNREACHABLE : TROUPE_ENOSUBSCRIBER);
        CHECK_EQ_U64(report.missed_len, is_cut);
        CHECK_EQ_U64(report.missed[0], is_cut ? uid_of(2) : 0);
        REQUIRE_OK(troupe_cluster_member(troupe_sim_node(sim, 1), uid_of(2), &member));
        CHECK_EQ_U64(member.is_unlinked, is_cut);
    }
    troupe_topic_close(troupe_sim_node(sim, 1), &topic);
    troupe_port_close(&port);
    troupe_sim_destroy(&sim);
}

static void an_idle_lane_closes_and_opens_again(void)
{
    troupe_probe_t *from = NULL;
    troupe_probe_t *to = NULL;
    start(3, false);
    REQUIRE_OK(troupe_sim_probe(sim, 0, &from));
    REQUIRE_OK(troupe_sim_probe(sim, 1, &to));
    for (uint32_t round = 0; round < 3; round++) {
        REQUIRE_OK(troupe_probe_tell(from, troupe_probe_ref(to), TROUPE_TYPE_TEXT, "hi", 2));
        CHECK_OK(troupe_probe_expect(to, 100, NULL));
        troupe_sim_sleep(sim, 25000);
    }
    CHECK_OK(troupe_sim_silence_connection(sim, 0, 1)); /* The control lane is the only one. */
    CHECK_ERR(troupe_sim_silence_connection(sim, 0, 1), TROUPE_ENOENT);
    troupe_sim_destroy(&sim);
}

static void configure_keep_all(uint32_t index, troupe_node_options_t *options, void *user)
{
    configure(index, options, user);
    options->split_policy = TROUPE_SPLIT_KEEP_ALL;
    options->memory_size_max = CEILING;
}

static void check_queues_of_dead_members(size_t size)
{
    static const char body[LARGE_SIZE];
    const troupe_sim_options_t options = {
        .size = sizeof(options), .seed = 1, .nodes = 5, .configure = configure_keep_all};
    troupe_stats_t stats = {.size = sizeof(stats)};
    troupe_probe_t *probes[5];
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    /* For a near peer, a thread's sends are refused before the queue has reached its share. */
    REQUIRE_OK(troupe_sim_delay(sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, 1));
    REQUIRE_OK(troupe_sim_start_all(sim));
    for (uint32_t i = 0; i < options.nodes; i++) {
        REQUIRE_OK(troupe_sim_probe(sim, i, &probes[i]));
    }
    troupe_sim_sleep(sim, 5000);
    for (uint32_t i = 2; i < options.nodes; i++) {
        REQUIRE_OK(troupe_sim_crash(sim, i));
    }
    troupe_sim_sleep(sim, 10000);
    for (uint32_t i = 0; i < 3 * CEILING / size; i++) {
        (void)!troupe_probe_tell(probes[0], troupe_probe_ref(probes[2 + i % 3]), TROUPE_TYPE_BLOB, body, size);
        troupe_sim_sleep(sim, 20);
    }
    troupe_sim_sleep(sim, 2000);
    REQUIRE_OK(troupe_node_stats(troupe_sim_node(sim, 0), 1000, &stats));
    CHECK_GE_U64(stats.pool_bytes, CEILING / 4);
    CHECK_LE_U64(stats.pool_bytes, CEILING * 3 / 4);
    CHECK_LE_U64(stats.user.in_flight * size, CEILING / 2);
    CHECK_GE_U64(stats.user.dropped[TROUPE_DROP_LINK_QUEUE_FULL] * size, CEILING);
    REQUIRE_OK(troupe_probe_tell(probes[0], troupe_probe_ref(probes[1]), TROUPE_TYPE_BLOB, body, size));
    CHECK_OK(troupe_probe_expect(probes[1], 100, NULL));
    troupe_sim_destroy(&sim);
}

static void the_queues_of_dead_members_share_half_of_the_ceiling(void)
{
    check_queues_of_dead_members(60000);
    check_queues_of_dead_members(LARGE_SIZE);
}

static void configure_balancer(uint32_t index, troupe_node_options_t *options, void *user)
{
    static const char *const balancer[] = {"10.1.0.1:7000"};
    (void)index;
    (void)user;
    options->seeds = (troupe_string_list_t){balancer, 1};
    options->log_level = TROUPE_LOG_OFF;
}

/* Half of its connections lead back to the node itself. */
static void a_node_behind_a_balancer_finds_the_only_member(void)
{
    const troupe_sim_options_t options = {
        .size = sizeof(options), .seed = 1, .nodes = 2, .configure = configure_balancer};
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    for (uint32_t i = 0; i < 150 && members_of(1) == 2; i++) {
        REQUIRE_OK(troupe_sim_stop(sim, 1));
        troupe_sim_sleep(sim, 3000);
        REQUIRE_OK(troupe_sim_start(sim, 1));
        troupe_sim_sleep(sim, 2500);
    }
    CHECK_EQ_U64(members_of(1), 2);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(seeds_that_lose_a_split_found_nothing_beside_a_hidden_majority),
    CHECK_CASE(pods_that_cannot_be_dialled_back_wait_for_the_serving_one),
    CHECK_CASE(a_larger_new_cluster_gives_way_to_the_serving_one),
    CHECK_CASE(a_serving_cluster_does_not_give_way_to_a_node_that_wakes_up),
    CHECK_CASE(a_majority_that_wakes_up_keeps_all_its_members),
    CHECK_CASE(a_set_that_is_scaled_to_one_survives_a_restart),
    CHECK_CASE(a_node_behind_a_balancer_finds_the_only_member),
    CHECK_CASE(a_confirmed_publish_names_the_member_without_a_link),
    CHECK_CASE(the_queues_of_dead_members_share_half_of_the_ceiling),
    CHECK_CASE(an_idle_lane_closes_and_opens_again),
};

CHECK_MAIN("simulator.cloud", cases)
