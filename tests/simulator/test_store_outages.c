/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An accepted tell reaches its durable entity, however long the database is away, and whichever nodes have lost it. */

#include "base/random.h"
#include "entity/fence/proxy.h"
#include "node/node_private.h"
#include "simulator/counter.h"

constexpr uint32_t KEYS = 20;
constexpr uint32_t HOUR_MS = 3600000;
constexpr uint32_t STOP_MS = 30000;
constexpr uint32_t VICTIM = 2; /* The server that loses the database. */
constexpr size_t MIB = (size_t)1024 * 1024;

typedef enum outage : uint8_t { CALLS_FAIL, CALLS_HANG, OUTAGES } outage_t;

static struct outages_seen {
    uint32_t sender; /* If this is not 0, that node has no store and offers nothing. */
    bool is_guest;
    uint64_t told;
    uint64_t records;
    uint64_t proxied;
    uint32_t stuck_ms; /* A writer that logs its first detour hangs for so long. */
    size_t restored_size;
    bool blames_the_name;
} seen;

static const char *key_of(uint64_t number)
{
    static char key[16];
    (void)snprintf(key, sizeof(key), "k%u", (unsigned)(number % KEYS));
    return key;
}

static troupe_node_t *node_at(uint32_t index)
{
    return troupe_sim_node(scene.sim, index);
}

static uint64_t sum_of_keys(uint32_t node)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < KEYS; i++) {
        sum += scene_do(node, key_of(i), "get?").count;
    }
    return sum;
}

static troupe_stats_t stats_of(uint32_t node)
{
    troupe_stats_t stats = {};
    REQUIRE_OK(troupe_node_stats(node_at(node), 1000, &stats));
    return stats;
}

static void note_record(const troupe_log_record_t *record, void *user)
{
    char text[512];
    (void)troupe_log_format_text(record, text, sizeof(text));

    seen.records++;
    seen.proxied += strcmp(record->event, "store.proxied") == 0;
    seen.blames_the_name |= strstr(text, "no member offers") != nullptr;
    scene_log(record, user);

    if (seen.stuck_ms > 0 && strcmp(record->event, "store.proxied") == 0) {
        const uint32_t stuck_ms = seen.stuck_ms;
        seen.stuck_ms = 0;
        troupe_sim_sleep(scene.sim, stuck_ms);
    }
}

static bool is_sender(uint32_t index)
{
    return index != 0 && index == seen.sender;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->log = note_record;
    options->log_level = TROUPE_LOG_INFO;
    options->memory_size_max = 64 * MIB;
    if (seen.sender != 0) {
        options->seeds.len = seen.sender;
    }

    if (is_sender(index)) {
        options->guest = seen.is_guest;
        options->store_url = nullptr;
    }
}

static troupe_err_t on_start(uint32_t index, troupe_node_t *node, void *user)
{
    if (!is_sender(index)) {
        return scene_on_start(index, node, user);
    }

    TROUPE_TRY(scene_open_inbox(index, node));
    return troupe_kind_open(node, KIND, &scene.kinds[index]);
}

static void prepare(uint32_t nodes)
{
    seen = (struct outages_seen){};
    scene_prepare(nodes, true);
    scene.options.configure = configure;
    scene.options.on_start = on_start;
}

static void set_outage(uint32_t node, outage_t outage, bool is_out)
{
    if (outage == CALLS_HANG) {
        REQUIRE_OK(troupe_sim_store_delay(scene.sim, node, is_out ? 600000 : 0));
    } else {
        REQUIRE_OK(troupe_sim_store_outage(scene.sim, node, is_out));
    }
}

/* Node 0 tells the keys in turn, 50 times a second. */
static void tell_for(uint32_t time_ms)
{
    for (uint32_t i = 0; i < time_ms / 20; i++) {
        scene_tell(0, key_of(seen.told), "add");
        seen.told++;
        troupe_sim_sleep(scene.sim, 20);
    }
}

static void begin_with_three_servers(void)
{
    prepare(3);
    scene_begin();
    tell_for(1000);
}

static void check_all_arrived_and_end(void)
{
    CHECK_EQ_U64(sum_of_keys(0), seen.told);
    for (uint32_t node = scene.options.nodes; node-- > 0;) {
        if (node_at(node) != nullptr) {
            scene_check_balance(node);
            CHECK_OK(troupe_node_stop(node_at(node), STOP_MS));
        }
    }
    scene_end();
}

/* ---- all nodes lose the database ------------------------------------------------------------- */

static const char large_add[10000] = "add";

/* Returns once a tell has waited for a second. */
static void tell_until_slowed(uint32_t node)
{
    for (uint32_t i = 0; i < 4000; i++) {
        const troupe_entity_t to = troupe_entity(scene.kinds[node], key_of(seen.told));
        if (troupe_inbox_entity_tell(scene.inboxes[node], to, TROUPE_TYPE_BLOB, large_add, sizeof(large_add), 1000) !=
            TROUPE_OK) {
            return;
        }
        seen.told++;
    }
    CHECK_FAIL("the sender is not slowed");
}

static void begin_with_a_sender(bool is_guest)
{
    prepare(2);
    seen.sender = 1;
    seen.is_guest = is_guest;
    scene_begin();
    CHECK_EQ_U64(sum_of_keys(1), 0);
    set_outage(0, CALLS_FAIL, true);
}

static void a_guest_is_slowed_through_an_outage_of_an_hour(void)
{
    begin_with_a_sender(true);
    troupe_sim_sleep(scene.sim, 15000);
    seen.records = 0;
    while (troupe_sim_now_ms(scene.sim) < HOUR_MS) {
        tell_until_slowed(1);
    }

    CHECK_LT_U64(stats_of(1).pool_bytes, 32 * MIB);
    CHECK_LT_U64(seen.records, 1000);
    CHECK_FALSE(seen.blames_the_name);

    set_outage(0, CALLS_FAIL, false);
    troupe_sim_sleep(scene.sim, 10000);
    check_all_arrived_and_end();
}

static troupe_err_t flooder_receive(troupe_actor_t *self, void *, const troupe_message_t *)
{
    const troupe_entity_t to = troupe_entity(scene.kinds[1], key_of(seen.told));
    CHECK_OK(troupe_entity_tell(self, to, TROUPE_TYPE_BLOB, large_add, sizeof(large_add)));
    seen.told++;
    return seen.told < 10000 ? troupe_timer_once(self, 1, 1, TROUPE_TYPE_TEXT, "", 0) : TROUPE_OK;
}

static troupe_err_t flooder_init(troupe_actor_t *self, void *state, const void *)
{
    return flooder_receive(self, state, nullptr);
}

static void an_actor_on_a_server_without_the_kind_is_slowed_too(void)
{
    static const troupe_behavior_t flooder = {.init = flooder_init, .receive = flooder_receive};
    troupe_ref_t ref;
    begin_with_a_sender(false);
    REQUIRE_OK(troupe_node_spawn(node_at(1), &flooder, nullptr, &ref));
    troupe_sim_sleep(scene.sim, 300000);
    CHECK_LT_U64(seen.told, 10000);

    set_outage(0, CALLS_FAIL, false);
    troupe_sim_sleep(scene.sim, 60000);
    CHECK_EQ_U64(seen.told, 10000);
    check_all_arrived_and_end();
}

static void a_guest_that_joins_during_the_outage_keeps_its_tells(void)
{
    begin_with_a_sender(true);
    scene_stop(1);
    troupe_sim_sleep(scene.sim, 15000);
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    tell_until_slowed(1);
    troupe_sim_sleep(scene.sim, 100000);

    set_outage(0, CALLS_FAIL, false);
    troupe_sim_sleep(scene.sim, 10000);
    check_all_arrived_and_end();
}

/* ---- one server loses the database ----------------------------------------------------------- */

static void a_server_without_the_database_hands_its_writes_over_before_its_keys_move(void)
{
    for (outage_t outage = 0; outage < OUTAGES; outage++) {
        begin_with_three_servers();
        set_outage(VICTIM, outage, true);
        tell_for(20000);
        CHECK_EQ_U64(scene_info(VICTIM).shards, 0);
        CHECK_EQ_U64(sum_of_keys(0), seen.told);
        CHECK_GT_U64(seen.proxied, 0);

        set_outage(VICTIM, outage, false);
        tell_for(10000);
        CHECK_GT_U64(scene_info(VICTIM).shards, 0);
        check_all_arrived_and_end();
    }
}

static void an_hour_without_the_database_on_one_server_harms_no_other(void)
{
    begin_with_three_servers();
    set_outage(VICTIM, CALLS_FAIL, true);
    tell_for(20000);
    const uint64_t moved = scene_info(0).moved;
    seen.records = 0;
    for (uint32_t i = 0; i < 12; i++) {
        CHECK_OK(scene_ask(VICTIM, key_of(i), "get?", 100, nullptr));
        troupe_sim_sleep(scene.sim, HOUR_MS / 12);
    }

    CHECK_EQ_U64(scene_info(0).moved, moved);
    CHECK_LT_U64(seen.records, 800);
    check_all_arrived_and_end();
}

static void a_short_outage_of_one_server_moves_no_key(void)
{
    begin_with_three_servers();
    const uint64_t moved = scene_info(VICTIM).moved;
    set_outage(VICTIM, CALLS_FAIL, true);
    tell_for(6000);
    set_outage(VICTIM, CALLS_FAIL, false);
    tell_for(10000);

    CHECK_EQ_U64(scene_info(VICTIM).moved, moved);
    check_all_arrived_and_end();
}

static void no_tell_is_lost_if_the_database_returns_for_all_but_one(void)
{
    for (outage_t outage = 0; outage < OUTAGES; outage++) {
        begin_with_three_servers();
        set_outage(TROUPE_SIM_ALL, outage, true);
        tell_for(30000);
        set_outage(0, outage, false);
        set_outage(1, outage, false);
        tell_for(25000);

        CHECK_EQ_U64(scene_info(VICTIM).shards, 0);
        check_all_arrived_and_end();
    }
}

static void one_server_with_the_database_saves_the_writes_of_two_without(void)
{
    begin_with_three_servers();
    set_outage(0, CALLS_HANG, true);
    set_outage(1, CALLS_FAIL, true);
    tell_for(25000);

    CHECK_EQ_U64(scene_info(2).shards, TROUPE_KIND_SHARDS);
    CHECK_EQ_U64(sum_of_keys(0), seen.told);
    scene_end();
}

/* The outages overlap, so a proxy loses the database too, and each step of the detour is interrupted. */
static void no_tell_is_lost_while_outages_come_and_go(void)
{
    trp_random_t random;
    trp_random_seed(&random, 20); /* Here a server whose calls hang loses one proxy, and needs the next. */
    begin_with_three_servers();
    for (uint32_t i = 0; i < 30; i++) {
        const uint64_t bits = trp_random_next(&random);
        set_outage((uint32_t)(bits % 3), (bits >> 8) % 2 == 0 ? CALLS_FAIL : CALLS_HANG, (bits >> 16) % 3 == 0);
        tell_for((uint32_t)((bits >> 24) % 6000));
    }

    set_outage(TROUPE_SIM_ALL, CALLS_FAIL, false);
    set_outage(TROUPE_SIM_ALL, CALLS_HANG, false);
    troupe_sim_sleep(scene.sim, 15000);
    check_all_arrived_and_end();
}

static void a_server_can_stop_just_after_it_has_lost_the_database(void)
{
    for (outage_t outage = 0; outage < OUTAGES; outage++) {
        begin_with_three_servers();
        set_outage(VICTIM, outage, true);
        tell_for(1000);
        CHECK_OK(troupe_node_stop(node_at(VICTIM), STOP_MS));

        CHECK_EQ_U64(sum_of_keys(0), seen.told);
        scene_end();
    }
}

static troupe_err_t note_size(troupe_actor_t *, void *, const troupe_message_t *saved)
{
    seen.restored_size = saved->size;
    return TROUPE_OK;
}

/* Both the batch and the page with the state need several parts. */
static void large_states_pass_through_the_proxy_in_both_directions(void)
{
    prepare(3);
    scene.kind.restore = note_size;
    scene_begin();
    const char *key = scene_key_on(VICTIM);
    set_outage(VICTIM, CALLS_FAIL, true);
    scene_tell(0, key, "bloat");
    scene_tell(0, key, "stop");

    troupe_sim_sleep(scene.sim, 4000);
    CHECK_EQ_U64(scene_do(0, key, "get?").node, troupe_node_uid(node_at(VICTIM)));
    CHECK_EQ_U64(seen.restored_size, TROUPE_ENTITY_BODY_SIZE_MAX / 4);
    scene_end();
}

/* The server is frozen when the database returns, so the others take its keys over. */
static void writes_that_no_member_can_take_are_counted_and_fail_the_stop(void)
{
    prepare(3);
    scene.policy = TROUPE_SPLIT_KEEP_ALL;
    scene_begin();
    const char *key = scene_key_on(VICTIM);
    set_outage(TROUPE_SIM_ALL, CALLS_FAIL, true);
    for (uint32_t i = 0; i < 5; i++) {
        scene_tell(0, key, "add");
    }
    troupe_sim_sleep(scene.sim, 15000);

    REQUIRE_OK(troupe_sim_pause(scene.sim, VICTIM, true));
    set_outage(TROUPE_SIM_ALL, CALLS_FAIL, false);
    troupe_sim_sleep(scene.sim, 20000);
    REQUIRE_OK(troupe_sim_pause(scene.sim, VICTIM, false));
    troupe_sim_sleep(scene.sim, 10000);

    CHECK_EQ_U64(scene_do(0, key, "get?").count, 0);
    CHECK_EQ_U64(stats_of(VICTIM).user.dropped[TROUPE_DROP_STOPPED], 5);
    CHECK_NOT_NULL(strstr(scene.takeover, " unconfirmed_writes=5 "));
    scene_check_balance(VICTIM);

    troupe_node_t *victim = node_at(VICTIM);
    CHECK_ERR(troupe_node_stop(victim, STOP_MS), TROUPE_ETIMEOUT);
    CHECK(atomic_load(&trp_node_of(victim)->has_lost_mail)); /* The exit code. */
    scene_end();
}

static void a_writer_that_is_stuck_with_its_proxy_keeps_its_keys_for_only_a_minute(void)
{
    prepare(3);
    scene_begin();
    const char *key = scene_key_on(VICTIM);
    const uint64_t shards = scene_info(0).shards + scene_info(1).shards;
    seen.stuck_ms = 200000;
    set_outage(VICTIM, CALLS_FAIL, true);
    scene_tell(0, key, "add");

    troupe_sim_sleep(scene.sim, 55000);
    CHECK_EQ_U64(seen.stuck_ms, 0);
    CHECK_EQ_U64(scene_info(0).shards + scene_info(1).shards, shards);

    troupe_sim_sleep(scene.sim, 35000);
    CHECK_EQ_U64(scene_info(0).shards + scene_info(1).shards, TROUPE_KIND_SHARDS);
    CHECK(scene_do(0, key, "get?").node != troupe_node_uid(node_at(VICTIM)));

    troupe_sim_sleep(scene.sim, 200000);
    scene_end();
}

static void send_part(uint32_t from, uint32_t to, const trp_control_t *part)
{
    REQUIRE_OK(trp_proxy_send_part(trp_node_of(node_at(from))->link, troupe_node_uid(node_at(to)), part));
}

static void late_answers_to_earlier_calls_do_not_disturb_a_detour(void)
{
    begin_with_three_servers();
    set_outage(VICTIM, CALLS_FAIL, true);
    REQUIRE_OK(troupe_sim_store_delay(scene.sim, 0, 30));
    REQUIRE_OK(troupe_sim_store_delay(scene.sim, 1, 30));
    for (uint32_t i = 0; i < 1000; i++) {
        send_part(i % 2, VICTIM, &(trp_control_t){.kind = TRP_CONTROL_ANSWER, .flags = TRP_PART_FAILED});
        tell_for(20);
    }

    CHECK_EQ_U64(scene_info(VICTIM).shards, 0);
    check_all_arrived_and_end();
}

static void a_node_without_a_store_refuses_to_be_a_proxy(void)
{
    begin_with_a_sender(false);
    set_outage(0, CALLS_FAIL, false);
    const trp_control_t call = trp_control_part(TRP_CONTROL_CALL, 1, trp_view_make("call", 4), 0);
    send_part(0, 1, &call);
    tell_for(1000);
    check_all_arrived_and_end();
}

/* ---- a slow database ------------------------------------------------------------------------- */

static void set_delay(uint32_t node, uint32_t delay_ms)
{
    REQUIRE_OK(troupe_sim_store_delay(scene.sim, node, delay_ms));
}

static void heal_and_check_all_arrived(void)
{
    set_outage(TROUPE_SIM_ALL, CALLS_FAIL, false);
    set_delay(TROUPE_SIM_ALL, 0);
    troupe_sim_sleep(scene.sim, 15000);
    check_all_arrived_and_end();
}

static void a_server_hands_its_writes_over_to_a_slow_database(void)
{
    static const uint32_t delays_ms[] = {300, 1000};
    for (size_t i = 0; i < TRP_ARRAY_LEN(delays_ms); i++) {
        begin_with_three_servers();
        set_delay(TROUPE_SIM_ALL, delays_ms[i]);
        tell_for(2000);
        set_outage(VICTIM, CALLS_FAIL, true);
        tell_for(20000);
        troupe_sim_sleep(scene.sim, 100 * delays_ms[i]);

        CHECK_EQ_U64(scene_info(VICTIM).shards, 0);
        heal_and_check_all_arrived();
    }
}

static void a_server_waits_for_a_proxy_whose_calls_almost_time_out(void)
{
    prepare(2);
    scene_begin();
    tell_for(1000);
    set_delay(TROUPE_SIM_ALL, 2950);
    set_outage(1, CALLS_FAIL, true);
    tell_for(5000);
    troupe_sim_sleep(scene.sim, 300000);
    heal_and_check_all_arrived();
}

/* No call fails, but each lease runs out before the next commit. */
static void a_database_that_is_slow_for_all_loses_no_tell(void)
{
    for (uint32_t delay_ms = 2300; delay_ms < 3000; delay_ms += 200) {
        begin_with_three_servers();
        set_delay(TROUPE_SIM_ALL, delay_ms);
        for (uint32_t i = 0; i < 40; i++) {
            tell_for(400);
            troupe_sim_sleep(scene.sim, 3000);
        }
        heal_and_check_all_arrived();
    }
}

/* A server returns, and the others still have their leases, so they close shards whose entities cannot load. */
static void check_outage_during_a_move(uint32_t away_ms)
{
    prepare(3);
    scene_begin();
    set_outage(VICTIM, CALLS_FAIL, true);
    troupe_sim_sleep(scene.sim, away_ms);

    set_outage(0, CALLS_FAIL, true);
    set_outage(1, CALLS_FAIL, true);
    tell_for(400);
    set_outage(VICTIM, CALLS_FAIL, false);
    troupe_sim_sleep(scene.sim, 1500);

    set_outage(VICTIM, CALLS_FAIL, true);
    troupe_sim_sleep(scene.sim, 30000);
    heal_and_check_all_arrived();
}

/* A server may notice its database's return only after 3 s, so the test tries several moments. */
static void an_outage_during_a_move_drops_no_mail(void)
{
    for (uint32_t away_ms = 30000; away_ms < 34000; away_ms += 1000) {
        check_outage_during_a_move(away_ms);
    }
}

static void no_tell_is_lost_while_outages_and_delays_come_and_go(void)
{
    for (uint64_t seed = 1; seed <= 6; seed++) {
        trp_random_t random;
        trp_random_seed(&random, seed);
        begin_with_three_servers();
        for (uint32_t i = 0; i < 12; i++) {
            const uint32_t node = (uint32_t)trp_random_below(&random, 4);
            const uint32_t target = node < 3 ? node : TROUPE_SIM_ALL;
            const uint32_t delays_ms[] = {0, 500 + (uint32_t)trp_random_below(&random, 3500), 600000};
            set_outage(target, CALLS_FAIL, trp_random_below(&random, 4) == 0);
            set_delay(target, delays_ms[trp_random_below(&random, TRP_ARRAY_LEN(delays_ms))]);
            tell_for(1000);
            troupe_sim_sleep(scene.sim, (uint32_t)trp_random_below(&random, 13000));
        }
        heal_and_check_all_arrived();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_guest_is_slowed_through_an_outage_of_an_hour),
    CHECK_CASE(an_actor_on_a_server_without_the_kind_is_slowed_too),
    CHECK_CASE(a_guest_that_joins_during_the_outage_keeps_its_tells),
    CHECK_CASE(a_server_without_the_database_hands_its_writes_over_before_its_keys_move),
    CHECK_CASE(an_hour_without_the_database_on_one_server_harms_no_other),
    CHECK_CASE(a_short_outage_of_one_server_moves_no_key),
    CHECK_CASE(no_tell_is_lost_if_the_database_returns_for_all_but_one),
    CHECK_CASE(one_server_with_the_database_saves_the_writes_of_two_without),
    CHECK_CASE(no_tell_is_lost_while_outages_come_and_go),
    CHECK_CASE(a_server_can_stop_just_after_it_has_lost_the_database),
    CHECK_CASE(large_states_pass_through_the_proxy_in_both_directions),
    CHECK_CASE(writes_that_no_member_can_take_are_counted_and_fail_the_stop),
    CHECK_CASE(a_writer_that_is_stuck_with_its_proxy_keeps_its_keys_for_only_a_minute),
    CHECK_CASE(a_server_hands_its_writes_over_to_a_slow_database),
    CHECK_CASE(a_server_waits_for_a_proxy_whose_calls_almost_time_out),
    CHECK_CASE(a_database_that_is_slow_for_all_loses_no_tell),
    CHECK_CASE(an_outage_during_a_move_drops_no_mail),
    CHECK_CASE(no_tell_is_lost_while_outages_and_delays_come_and_go),
    CHECK_CASE(late_answers_to_earlier_calls_do_not_disturb_a_detour),
    CHECK_CASE(a_node_without_a_store_refuses_to_be_a_proxy),
};

CHECK_MAIN("simulator.store_outages", cases)
