/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* With keep-majority, a database that the servers share decides a tie. */

#include "simulator/counter.h"
#include "testkit/store/store_client.h"

constexpr uint32_t HOUR_MS = 3600000;

static uint32_t without_swap; /* A bit for each node whose engine cannot swap. */
static bool is_strict;
static bool is_read_only;
static uint64_t uids[NODES_MAX];
static troupe_store_t client; /* The functions of the simulator's engine. */

static troupe_err_t swap_unless_read_only(troupe_store_t *store, const troupe_store_row_t *cell, uint64_t seq)
{
    return is_read_only ? TROUPE_EFULL : client.swap(store, cell, seq);
}

static troupe_err_t create_with_swap(const char *url, troupe_store_t **ret_store)
{
    REQUIRE_OK(trp_store_client_create(url, ret_store));
    client = **ret_store;
    (*ret_store)->swap = swap_unless_read_only;
    return TROUPE_OK;
}

static troupe_err_t create_without_swap(const char *url, troupe_store_t **ret_store)
{
    REQUIRE_OK(trp_store_client_create(url, ret_store));
    (*ret_store)->swap = nullptr;
    return TROUPE_OK;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->strict_founding = is_strict;
    options->store_create = (without_swap >> index & 1) != 0 ? create_without_swap : create_with_swap;
}

static bool is_up(uint32_t index)
{
    troupe_node_t *node = troupe_sim_node(scene.sim, index);
    return node != nullptr && troupe_node_is_up(node);
}

static bool comes_up(uint32_t index, uint32_t within_ms)
{
    for (uint32_t ms = 0; ms < within_ms && !is_up(index); ms += 100) {
        troupe_sim_sleep(scene.sim, 100);
    }
    return is_up(index);
}

/* A bit for each node that is up in the incarnation that it had at the last call. */
static uint32_t survivors(void)
{
    uint32_t nodes = 0;
    for (uint32_t i = 0; i < scene.options.nodes; i++) {
        const uint64_t uid = is_up(i) ? troupe_node_uid(troupe_sim_node(scene.sim, i)) : 0;
        nodes |= (uint32_t)(uid != 0 && uid == uids[i]) << i;
        uids[i] = uid;
    }
    return nodes;
}

static void begin_with(uint32_t nodes, bool is_durable, uint32_t nodes_without_swap)
{
    scene_prepare(nodes, is_durable);
    scene.options.configure = configure;
    scene.options.has_store = true;
    scene.options.rejoin = true;
    without_swap = nodes_without_swap;
    is_strict = false;
    is_read_only = false;

    scene_begin();
    (void)survivors();
}

/* The entities are in memory, so no fence hides a second owner. */
static void begin(uint32_t nodes)
{
    begin_with(nodes, false, 0);
}

static void set_outage(uint32_t nodes)
{
    for (uint32_t i = 0; i < scene.options.nodes; i++) {
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, i, (nodes >> i & 1) != 0));
    }
}

static void cut_off(uint32_t index)
{
    REQUIRE_OK(troupe_sim_partition(scene.sim, &index, 1));
}

static void crash(uint32_t index, uint32_t then_ms)
{
    REQUIRE_OK(troupe_sim_crash(scene.sim, index));
    troupe_sim_sleep(scene.sim, then_ms);
}

/* ---- ties ------------------------------------------------------------------------------------- */

static void either_server_of_two_outlives_the_other(void)
{
    for (uint32_t i = 0; i < 8; i++) {
        const uint32_t lost = i & 1;
        begin_with(2, (i & 2) != 0, 0);
        const char *key = scene_key_on(lost);
        if ((i & 4) != 0) {
            cut_off(lost); /* The machine loses its power, so no connection is closed. */
        }

        crash(lost, 12000);
        CHECK_OK(scene_ask(1 - lost, key, "add?", 100, nullptr));
        CHECK_EQ_U64(survivors(), 1u << (1 - lost));
        scene_end();
    }
}

static void three_servers_outlive_two_crashes_in_turn(void)
{
    begin(3);
    crash(1, 15000);
    crash(0, 15000);
    CHECK_EQ_U64(survivors(), 4);
    scene_end();
}

static void a_minority_stops_although_it_has_the_database(void)
{
    begin(3);
    crash(1, 0);
    crash(2, 60000);
    CHECK_FALSE(is_up(0));
    scene_end();
}

static void a_majority_needs_no_database(void)
{
    begin(4);
    const char *key = scene_key_on(0);
    set_outage(0xf);
    crash(0, 12000);
    CHECK_OK(scene_ask(1, key, "add?", 100, nullptr));

    troupe_sim_sleep(scene.sim, 400000);
    CHECK_EQ_U64(survivors(), 0xe);
    scene_end();
}

static void one_of_two_living_halves_goes_on(void)
{
    begin(4);
    REQUIRE_OK(troupe_sim_partition(scene.sim, (const uint32_t[]){0, 1}, 2));
    troupe_sim_sleep(scene.sim, 60000);
    const uint32_t winners = survivors();
    CHECK(winners == 0x3 || winners == 0xc);
    CHECK_NE_U64(is_up(0), is_up(2));
    scene_end();
}

static void a_blackout_of_two_restarts_nobody(void)
{
    for (uint32_t outage = 0; outage <= 3; outage += 3) {
        begin(2);
        cut_off(0);
        set_outage(outage);
        troupe_sim_sleep(scene.sim, 20000);

        REQUIRE_OK(troupe_sim_heal(scene.sim));
        set_outage(0);
        troupe_sim_sleep(scene.sim, 40000);
        CHECK_EQ_U64(survivors(), 3);
        scene_end();
    }
}

static void a_voter_that_cannot_swap_leaves_the_tie_to_the_lowest_address(void)
{
    for (uint32_t i = 0; i < 6; i++) {
        const uint32_t lost = i % 2;
        begin_with(2, false, 1 + i / 2);
        set_outage(lost == 1 ? 3 : 0);
        crash(lost, 15000);
        CHECK_EQ_U64(survivors(), lost);
        scene_end();
    }
}

/* The other server cannot win, so the owner needs no pong from it. */
static void entities_do_not_pause_in_a_tie_that_the_lowest_address_wins(void)
{
    begin_with(2, false, 2);
    const char *key = scene_key_on(0);
    scene_do(0, key, "add?");
    cut_off(1);

    for (uint32_t second = 0; second < 40; second++) {
        troupe_sim_sleep(scene.sim, 1000);
        REQUIRE_OK(scene_ask(0, key, "get?", 100, nullptr));
    }
    CHECK_EQ_U64(scene_do(0, key, "get?").count, 1);
    CHECK_EQ_U64(survivors(), 1);
    scene_end();
}

static void entities_pause_in_a_tie_once_every_voter_can_swap(void)
{
    begin_with(2, false, 2);
    scene_stop(1);
    without_swap = 0;
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    troupe_sim_sleep(scene.sim, 10000);

    const char *key = scene_key_on(0);
    scene_do(0, key, "add?");
    set_outage(1);
    cut_off(0);
    troupe_sim_sleep(scene.sim, 12000);
    CHECK_OK(scene_ask(1, key, "add?", 100, nullptr));
    CHECK_ERR(scene_ask(0, key, "add?", 1000, nullptr), TROUPE_ETIMEOUT);
    scene_end();
}

/* ---- outages ---------------------------------------------------------------------------------- */

static void the_half_with_the_database_wins_and_the_other_runs_no_entity(void)
{
    begin(2);
    const char *key = scene_key_on(0);
    set_outage(1);
    cut_off(0);
    troupe_sim_sleep(scene.sim, 12000);
    CHECK_OK(scene_ask(1, key, "add?", 100, nullptr));
    CHECK_ERR(scene_ask(0, key, "add?", 1000, nullptr), TROUPE_ETIMEOUT);

    set_outage(0);
    troupe_sim_sleep(scene.sim, 5000);
    CHECK_EQ_U64(survivors(), 2);
    scene_end();
}

static void a_half_that_cannot_learn_the_verdict_is_not_ready_after_a_blackout(void)
{
    begin(2);
    set_outage(1);
    cut_off(0);
    troupe_sim_sleep(scene.sim, 20000);
    CHECK(troupe_node_is_ready(troupe_sim_node(scene.sim, 0)));
    troupe_sim_sleep(scene.sim, 20000);
    CHECK(is_up(0) && !troupe_node_is_ready(troupe_sim_node(scene.sim, 0)));
    CHECK(troupe_node_is_ready(troupe_sim_node(scene.sim, 1)));
    scene_end();

    /* A survivor is ready again when the database has failed over. */
    begin(2);
    set_outage(3);
    crash(0, 60000);
    CHECK_FALSE(troupe_node_is_ready(troupe_sim_node(scene.sim, 1)));
    set_outage(0);
    troupe_sim_sleep(scene.sim, 15000);
    CHECK(troupe_node_is_ready(troupe_sim_node(scene.sim, 1)));
    scene_end();
}

static void an_hour_without_the_database_harms_no_pair(void)
{
    begin(2);
    const char *key = scene_key_on(0);
    scene_do(1, key, "add?");
    set_outage(3);
    troupe_sim_sleep(scene.sim, HOUR_MS);
    CHECK_EQ_U64(scene_do(1, key, "get?").count, 1);

    /* An orderly stop is no tie. */
    scene_stop(0);
    troupe_sim_sleep(scene.sim, 400000);
    CHECK_OK(scene_ask(1, key, "add?", 100, nullptr));
    CHECK_EQ_U64(survivors(), 2);
    scene_end();
}

static void the_loser_waits_out_a_cut_of_an_hour(void)
{
    begin(2);
    cut_off(0);
    troupe_sim_sleep(scene.sim, 40000);
    const uint32_t winner = is_up(1);
    const uint32_t loser = 1 - winner;
    CHECK_FALSE(comes_up(loser, HOUR_MS));

    /* A new process remembers no split, but the record names the winner. */
    crash(loser, 100);
    REQUIRE_OK(troupe_sim_start(scene.sim, loser));
    CHECK_FALSE(comes_up(loser, 60000));

    REQUIRE_OK(troupe_sim_heal(scene.sim));
    CHECK(comes_up(loser, 30000));
    CHECK_EQ_U64(survivors(), 1u << winner);
    scene_end();
}

static void a_database_that_takes_no_write_ends_a_tie_like_one_that_is_away(void)
{
    begin(2);
    is_read_only = true;
    cut_off(0);
    troupe_sim_sleep(scene.sim, 280000);
    CHECK_EQ_U64(survivors(), 3);

    troupe_sim_sleep(scene.sim, 40000);
    CHECK_EQ_U64(survivors(), 0);
    scene_end();
}

static void a_survivor_waits_out_a_failover_but_not_an_hour(void)
{
    begin(2);
    const char *key = scene_key_on(0);
    set_outage(3);
    crash(0, 240000);
    set_outage(0);
    CHECK_OK(scene_ask(1, key, "add?", 10000, nullptr));
    CHECK_EQ_U64(survivors(), 2);

    REQUIRE_OK(troupe_sim_start(scene.sim, 0));
    troupe_sim_sleep(scene.sim, 10000);
    set_outage(3);
    crash(0, 320000);
    CHECK_FALSE(is_up(1));

    /* The record still lists the survivor, so nobody has won the tie. */
    CHECK_FALSE(comes_up(1, HOUR_MS));
    set_outage(0);
    REQUIRE(comes_up(1, 25000));
    CHECK_OK(scene_ask(1, key, "add?", 10000, nullptr));

    REQUIRE_OK(troupe_sim_start(scene.sim, 0));
    CHECK(comes_up(0, 10000) && is_up(1));
    scene_end();
}

/* The server that returns has no database either, as on a machine that starts Troupe before PostgreSQL. */
static void a_partner_that_returns_in_an_outage_takes_no_survivor_down(void)
{
    for (uint32_t i = 0; i < 8; i++) {
        const uint32_t lost = i & 1;
        begin(2);
        const char *key = scene_key_on(1 - lost);
        scene_do(1 - lost, key, "add?");
        set_outage(3);
        if ((i & 2) != 0) {
            cut_off(lost);
        }
        crash(lost, (i & 4) != 0 ? 90000 : 10000);

        REQUIRE_OK(troupe_sim_heal(scene.sim));
        REQUIRE_OK(troupe_sim_start(scene.sim, lost));
        troupe_sim_sleep(scene.sim, 60000);
        set_outage(0);
        CHECK(comes_up(lost, 15000));
        CHECK_EQ_U64(survivors(), 1u << (1 - lost));
        CHECK_OK(scene_ask(lost, key, "add?", 10000, nullptr));
        scene_end();
    }
}

/* The survivor says goodbye, or else the restarted server would wait out a blackout too. */
static void a_pair_recovers_from_a_crash_in_a_long_outage(void)
{
    for (uint32_t lost = 0; lost < 2; lost++) {
        begin(2);
        set_outage(3);
        crash(lost, 10000);
        REQUIRE_OK(troupe_sim_start(scene.sim, lost));
        troupe_sim_sleep(scene.sim, 305000);
        CHECK_EQ_U64(survivors(), 0);
        CHECK(is_up(0) && is_up(1));
        scene_end();
    }
}

/* The partner crashes before it can show the newcomer that its database is no copy. */
static void a_server_that_joined_in_an_outage_can_win_a_tie(void)
{
    begin(2);
    scene_stop(1);
    set_outage(2);
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    troupe_sim_sleep(scene.sim, 10000);
    (void)survivors();

    crash(0, 1000);
    set_outage(0);
    CHECK_OK(scene_ask(1, "key", "add?", 20000, nullptr));
    CHECK_EQ_U64(survivors(), 2);
    scene_end();
}

/* The partner may have won before it crashed, so its successor cannot hand the tie to the loser. */
static void a_loser_that_outlives_the_winner_runs_no_stale_entity(void)
{
    begin(2);
    const char *key = scene_key_on(0);
    scene_do(0, key, "add?");
    set_outage(1);
    cut_off(0);
    troupe_sim_sleep(scene.sim, 60000);
    CHECK_EQ_U64(scene_do(1, key, "get?").count, 0);

    crash(1, 100);
    set_outage(3);
    REQUIRE_OK(troupe_sim_heal(scene.sim));
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    troupe_sim_sleep(scene.sim, 40000);
    CHECK_ERR(scene_ask(0, key, "get?", 1000, nullptr), TROUPE_ETIMEOUT);
    troupe_sim_sleep(scene.sim, 220000);
    CHECK_EQ_U64(survivors(), 0);

    /* The two have founded a new cluster without the database. */
    REQUIRE(is_up(0) && is_up(1));
    CHECK_EQ_U64(scene_do(0, key, "get?").count, 0);
    scene_end();
}

/* The winner's next process replaces the record, and with it the verdict. */
static void a_loser_does_not_win_over_the_record_of_a_later_cluster(void)
{
    begin(2);
    set_outage(1);
    cut_off(0);
    troupe_sim_sleep(scene.sim, 15000);
    crash(1, 100);
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    REQUIRE(comes_up(1, 20000));

    set_outage(2);
    troupe_sim_sleep(scene.sim, 60000);
    CHECK(!is_up(0) && is_up(1));
    scene_end();
}

static void a_new_cluster_takes_over_the_record_of_the_last(void)
{
    begin(2);
    crash(0, 0);
    crash(1, 100);
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    (void)survivors();

    crash(0, 15000);
    CHECK_EQ_U64(survivors(), 2);
    scene_end();
}

static void configure_apart(uint32_t index, troupe_node_options_t *options, void *user)
{
    configure(index, options, user);
    options->seeds = (troupe_string_list_t){&options->seeds.items[index], 1};
}

static void two_clusters_on_one_database_do_not_stop_each_other(void)
{
    scene_prepare(2, false);
    scene.options.configure = configure_apart;
    scene.options.has_store = true;
    without_swap = 0;
    is_strict = false;
    is_read_only = false;
    REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
    for (uint32_t i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_sim_start(scene.sim, i));
        REQUIRE(comes_up(i, 20000));
    }
    (void)survivors();

    troupe_sim_sleep(scene.sim, 300000);
    CHECK_EQ_U64(survivors(), 3);
    scene_end();
}

/* ---- founding --------------------------------------------------------------------------------- */

static void a_survivor_restarts_alone(void)
{
    for (uint32_t survivor = 0; survivor < 2; survivor++) {
        begin_with(2, true, 0);
        const char *key = scene_key_on(survivor);
        scene_do(survivor, key, "add?");
        crash(1 - survivor, 15000);

        crash(survivor, 100);
        REQUIRE_OK(troupe_sim_start(scene.sim, survivor));
        REQUIRE(comes_up(survivor, 17000));
        scene_stop(survivor);
        REQUIRE_OK(troupe_sim_start(scene.sim, survivor));
        REQUIRE(comes_up(survivor, 17000));
        CHECK_EQ_U64(scene_do(survivor, key, "get?").count, 1);

        REQUIRE_OK(troupe_sim_start(scene.sim, 1 - survivor));
        REQUIRE(comes_up(1 - survivor, 5000));
        CHECK_EQ_U64(scene_do(1 - survivor, key, "get?").count, 1);
        scene_end();
    }
}

static void a_survivor_that_restarts_in_an_outage_founds_when_that_ends(void)
{
    begin(2);
    crash(0, 15000);
    set_outage(3);
    crash(1, 100);
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    CHECK_FALSE(comes_up(1, HOUR_MS));

    set_outage(0);
    CHECK(comes_up(1, 25000));
    scene_end();
}

static void one_of_two_halves_that_gave_up_founds_when_the_database_returns(void)
{
    begin(2);
    set_outage(3);
    cut_off(0);
    troupe_sim_sleep(scene.sim, 320000);
    REQUIRE(!is_up(0) && !is_up(1));

    set_outage(0);
    troupe_sim_sleep(scene.sim, 25000);
    REQUIRE(is_up(0) != is_up(1));
    CHECK_FALSE(comes_up(is_up(0) ? 1 : 0, 120000));

    REQUIRE_OK(troupe_sim_heal(scene.sim));
    CHECK(comes_up(0, 30000) && comes_up(1, 30000));
    scene_end();
}

static void a_half_that_gave_up_founds_nothing_if_the_other_may_go_on(void)
{
    /* The winner has since lost the database, so its record stands still. */
    begin(2);
    set_outage(1);
    cut_off(0);
    troupe_sim_sleep(scene.sim, 320000);
    set_outage(2);
    CHECK_FALSE(comes_up(0, 120000));
    CHECK_EQ_U64(survivors(), 2);
    scene_end();

    /* The two have founded a cluster that the record does not show. Either may win its tie, but not both. */
    begin(2);
    set_outage(3);
    crash(1, 320000);
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    REQUIRE(comes_up(0, 20000) && comes_up(1, 20000));
    cut_off(0);
    crash(0, 100);
    REQUIRE_OK(troupe_sim_start(scene.sim, 0));
    set_outage(2);
    CHECK_FALSE(comes_up(0, 120000));
    scene_end();

    /* Two seeds of three could found a cluster without the database. */
    begin(3);
    crash(0, 15000);
    set_outage(7);
    crash(1, 320000);
    set_outage(0);
    CHECK_FALSE(comes_up(2, 60000));
    scene_end();
}

static void no_other_server_founds_alone(void)
{
    /* The record lists both servers. */
    begin(2);
    crash(0, 0);
    crash(1, 100);
    REQUIRE_OK(troupe_sim_start(scene.sim, 0));
    CHECK_FALSE(comes_up(0, 60000));
    scene_end();

    /* It lists the other server, and then this one with `strict_founding`. */
    begin(2);
    crash(0, 15000);
    crash(1, 100);
    REQUIRE_OK(troupe_sim_start(scene.sim, 0));
    CHECK_FALSE(comes_up(0, 60000));
    crash(0, 100);
    is_strict = true;
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    CHECK_FALSE(comes_up(1, 60000));
    scene_end();

    /* Two seeds of three could have founded a cluster without the database. */
    begin(3);
    crash(0, 15000);
    crash(1, 15000);
    crash(2, 100);
    REQUIRE_OK(troupe_sim_start(scene.sim, 2));
    CHECK_FALSE(comes_up(2, 60000));
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(either_server_of_two_outlives_the_other),
    CHECK_CASE(three_servers_outlive_two_crashes_in_turn),
    CHECK_CASE(a_minority_stops_although_it_has_the_database),
    CHECK_CASE(a_majority_needs_no_database),
    CHECK_CASE(one_of_two_living_halves_goes_on),
    CHECK_CASE(a_blackout_of_two_restarts_nobody),
    CHECK_CASE(a_voter_that_cannot_swap_leaves_the_tie_to_the_lowest_address),
    CHECK_CASE(entities_do_not_pause_in_a_tie_that_the_lowest_address_wins),
    CHECK_CASE(entities_pause_in_a_tie_once_every_voter_can_swap),
    CHECK_CASE(the_half_with_the_database_wins_and_the_other_runs_no_entity),
    CHECK_CASE(a_half_that_cannot_learn_the_verdict_is_not_ready_after_a_blackout),
    CHECK_CASE(an_hour_without_the_database_harms_no_pair),
    CHECK_CASE(the_loser_waits_out_a_cut_of_an_hour),
    CHECK_CASE(a_database_that_takes_no_write_ends_a_tie_like_one_that_is_away),
    CHECK_CASE(a_survivor_waits_out_a_failover_but_not_an_hour),
    CHECK_CASE(a_partner_that_returns_in_an_outage_takes_no_survivor_down),
    CHECK_CASE(a_pair_recovers_from_a_crash_in_a_long_outage),
    CHECK_CASE(a_server_that_joined_in_an_outage_can_win_a_tie),
    CHECK_CASE(a_loser_that_outlives_the_winner_runs_no_stale_entity),
    CHECK_CASE(a_loser_does_not_win_over_the_record_of_a_later_cluster),
    CHECK_CASE(a_new_cluster_takes_over_the_record_of_the_last),
    CHECK_CASE(a_survivor_restarts_alone),
    CHECK_CASE(a_survivor_that_restarts_in_an_outage_founds_when_that_ends),
    CHECK_CASE(one_of_two_halves_that_gave_up_founds_when_the_database_returns),
    CHECK_CASE(a_half_that_gave_up_founds_nothing_if_the_other_may_go_on),
    CHECK_CASE(no_other_server_founds_alone),
    CHECK_CASE(two_clusters_on_one_database_do_not_stop_each_other),
};

CHECK_MAIN("simulator.ties", cases)
