/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Guests come, work and die beside servers. All nodes use one kind of entities, which only the servers offer. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "base/array.h"
#include "base/number.h"
#include "base/random.h"
#include "support/check.h"

#define NODES_MAX 32u
#define KEYS 12u

typedef enum fault { CRASH, PAUSE, CUT, FAULTS } fault_t;

typedef struct world {
    uint32_t servers;
    uint32_t guests;
    troupe_split_policy_t policy;
    uint64_t seed; /* 0: check_seed(). */
    troupe_sim_t *sim;
    uint32_t downs[NODES_MAX];
    uint32_t advice[NODES_MAX]; /* Log lines that name the option. */
    uint32_t differences;
    uint64_t count; /* For the actors of a case. */
    uint64_t appended;
} world_t;

static world_t world;

static troupe_node_t *node_at(uint32_t index)
{
    return troupe_sim_node(world.sim, index);
}

static uint32_t nodes_len(void)
{
    return world.servers + world.guests;
}

static uint64_t now_ms(void)
{
    return troupe_sim_now_ms(world.sim);
}

static void pass(uint64_t ms)
{
    troupe_sim_sleep(world.sim, ms);
}

/* A guest that loses its membership is joining again. */
static void on_state(troupe_node_t *node TRP_UNUSED, troupe_node_state_t state, troupe_err_t reason, void *downs)
{
    *(uint32_t *)downs += state == TROUPE_NODE_DOWN || (state == TROUPE_NODE_JOINING && reason == TROUPE_EUNREACHABLE);
}

static void on_log(const troupe_log_record_t *record, void *advice)
{
    *(uint32_t *)advice += strcmp(record->event, "cluster.no_majority") == 0;
    world.differences += strcmp(record->event, "cluster.setting_differs") == 0;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user TRP_UNUSED)
{
    options->guest = index >= world.servers;
    options->seeds.len = trp_min(world.servers, 3);
    options->dispatchers = 1;
    options->split_policy = world.policy;
    options->quorum_len = world.policy == TROUPE_SPLIT_STATIC_QUORUM ? world.servers / 2 + 1 : 0;
    options->on_state = on_state;
    options->on_state_user = &world.downs[index];
    options->log = on_log;
    options->log_user = &world.advice[index];
}

static troupe_err_t echo_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    return troupe_reply(self, message->type, message->body, message->size);
}

static const troupe_behavior_t echo = {.size = sizeof(echo), .name = "echo", .receive = echo_receive};

static bool has_store(void)
{
    return world.policy == TROUPE_SPLIT_LEASE || world.policy == TROUPE_SPLIT_KEEP_ALL;
}

static troupe_err_t on_start(uint32_t index, troupe_node_t *node, void *user TRP_UNUSED)
{
    const troupe_kind_options_t kind = {
        .size = sizeof(kind), .name = "echo", .behavior = &echo, .is_durable = has_store()};
    CHECK_ERR(troupe_kind_offer(node, &kind, NULL), index < world.servers ? TROUPE_OK : TROUPE_ECONFIG);
    return TROUPE_OK;
}

static void begin(world_t plan)
{
    world = plan;
    const troupe_sim_options_t options = {.size = sizeof(options),
                                          .seed = plan.seed != 0 ? plan.seed : check_seed(),
                                          .nodes = nodes_len(),
                                          .rejoin = true,
                                          .configure = configure,
                                          .on_start = on_start,
                                          .has_store = has_store()};
    REQUIRE_OK(troupe_sim_create(&options, &world.sim));
    REQUIRE_OK(troupe_sim_start_all(world.sim));
    pass(3000);
}

static void end(void)
{
    troupe_sim_destroy(&world.sim);
}

static size_t members_at(uint32_t index)
{
    size_t len = 0;
    return troupe_cluster_members(node_at(index), NULL, 0, &len) == TROUPE_OK ? len : 0;
}

static uint32_t downs_of(uint32_t first, uint32_t after_last)
{
    uint32_t sum = 0;
    for (uint32_t i = first; i < after_last; i++) {
        sum += world.downs[i];
    }
    return sum;
}

static void check_entities(uint32_t index, uint32_t timeout_ms)
{
    troupe_inbox_t *inbox = NULL;
    troupe_kind_t *kind = NULL;
    REQUIRE_OK(troupe_kind_open(node_at(index), "echo", &kind));
    REQUIRE_OK(troupe_inbox_open(node_at(index), NULL, &inbox));
    for (uint32_t i = 0; i < KEYS; i++) {
        const char key[] = {(char)('a' + i), '\0'};
        troupe_letter_t *reply = NULL;
        CHECK_OK(
            troupe_inbox_entity_ask(inbox, troupe_entity(kind, key), TROUPE_TYPE_TEXT, "?", 1, timeout_ms, &reply));
        troupe_letter_free(&reply);
    }
    troupe_inbox_close(&inbox);
}

static bool is_whole(void)
{
    for (uint32_t i = 0; i < nodes_len(); i++) {
        if (!troupe_node_is_up(node_at(i)) || members_at(i) != nodes_len()) {
            return false;
        }
    }
    return true;
}

/* A verdict may be under way while all lists are still complete, so they must stay so. */
static void check_recovery(uint64_t timeout_ms)
{
    const uint64_t until = now_ms() + timeout_ms;
    for (uint32_t whole_s = 0; whole_s < 8 && now_ms() < until; pass(1000)) {
        whole_s = is_whole() ? whole_s + 1 : 0;
    }
    REQUIRE(is_whole());
    check_entities(nodes_len() - 1, 15000);
}

/* `victims` has a bit for each node. */
static void hit(fault_t fault, uint32_t victims)
{
    uint32_t side[NODES_MAX];
    uint32_t len = 0;
    for (uint32_t i = 0; i < nodes_len(); i++) {
        if ((victims >> i & 1) != 0) {
            side[len++] = i;
        }
    }
    if (fault == CUT) {
        REQUIRE_OK(troupe_sim_partition(world.sim, side, len));
    }
    for (uint32_t i = 0; i < len && fault != CUT; i++) {
        REQUIRE_OK(fault == CRASH ? troupe_sim_crash(world.sim, side[i]) : troupe_sim_pause(world.sim, side[i], true));
    }
}

static void mend(void)
{
    REQUIRE_OK(troupe_sim_heal(world.sim));
    for (uint32_t i = 0; i < nodes_len(); i++) {
        if (troupe_sim_pause(world.sim, i, false) == TROUPE_ESTOPPED) {
            REQUIRE_OK(troupe_sim_start(world.sim, i));
        }
    }
}

static uint32_t all_guests(void)
{
    return UINT32_MAX << world.servers;
}

/* Each of these two returns the time that it took. */
static uint64_t stop(uint32_t index)
{
    const uint64_t since = now_ms();
    while (troupe_sim_stop(world.sim, index) == TROUPE_OK) {
        pass(1);
    }
    return now_ms() - since;
}

static uint64_t start(uint32_t index)
{
    const uint64_t since = now_ms();
    REQUIRE_OK(troupe_sim_start(world.sim, index));
    REQUIRE_OK(troupe_node_wait_up(node_at(index), 10000));
    return now_ms() - since;
}

/* ---- faults ---------------------------------------------------------------------------------- */

static void servers_outlive_all_guests_under_every_strategy(void)
{
    for (uint32_t policy = TROUPE_SPLIT_KEEP_MAJORITY; policy <= TROUPE_SPLIT_LEASE; policy++) {
        for (uint32_t servers = 1; servers <= 3; servers += 2) {
            begin((world_t){.servers = servers, .guests = 4, .policy = (troupe_split_policy_t)policy});
            for (fault_t fault = CRASH; fault < FAULTS; fault++) {
                hit(fault, all_guests());
                pass(policy == TROUPE_SPLIT_KEEP_ALL && fault != CRASH ? 36000 : 8000);
                CHECK_EQ_U64(members_at(0), servers);
                mend();
                check_recovery(40000);
            }
            CHECK_EQ_U64(downs_of(0, servers), 0);
            CHECK_EQ_U64(world.differences, 0);
            end();
        }
    }
}

/* Most of nine guests meet a fault, mostly together with one server of three. */
static void random_faults_stop_no_healthy_server(void)
{
    for (uint64_t round = 0; round < check_count(6, 2000); round++) {
        const uint64_t seed = check_fresh_seed() + round;
        trp_random_t random;
        trp_random_seed(&random, seed);
        begin((world_t){.servers = 3, .guests = 9, .seed = seed});
        const uint64_t victim = trp_random_below(&random, 4);
        const fault_t fault = (fault_t)trp_random_below(&random, FAULTS);
        const uint64_t bits = trp_random_next(&random);
        hit(fault, 1u << victim | ((uint32_t)(bits | bits >> 32) & all_guests()));
        pass(2000 + trp_random_below(&random, 40000));
        mend();
        check_recovery(60000);
        for (uint32_t i = 0; i < world.servers; i++) {
            CHECK(i == victim || world.downs[i] == 0);
        }
        end();
    }
}

static uint64_t await_verdict(uint64_t uid)
{
    const uint64_t since = now_ms();
    troupe_member_t member;
    while (troupe_cluster_member(node_at(0), uid, &member) == TROUPE_OK && now_ms() < since + 30000) {
        pass(50);
    }
    return now_ms() - since;
}

static void lost_guests_delay_no_verdict_on_a_server(void)
{
    for (fault_t fault = CRASH; fault < FAULTS; fault++) {
        for (uint32_t guests = 0; guests <= 20; guests += 20) {
            begin((world_t){.servers = 3, .guests = guests});
            const uint64_t uid = troupe_node_uid(node_at(2));
            hit(fault, 1u << 2 | all_guests());
            CHECK_LT_U64(await_verdict(uid), fault == CRASH ? 4500 : 6500);
            mend();
            end();
        }
    }
}

static void guests_that_reach_both_sides_hide_no_split(void)
{
    begin((world_t){.servers = 3, .guests = 4});
    for (uint32_t i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_sim_cut(world.sim, i, 2, true));
        REQUIRE_OK(troupe_sim_cut(world.sim, 2, i, true));
    }
    CHECK_LT_U64(await_verdict(troupe_node_uid(node_at(2))), 6500);
    pass(10000);
    CHECK_EQ_U64(downs_of(0, 2) + downs_of(3, nodes_len()), 0);
    end();
}

/* Cuts the servers from `first` to `last` off from the later servers, but not from the guests. */
static void split_servers(uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        for (uint32_t other = last + 1; other < world.servers; other++) {
            REQUIRE_OK(troupe_sim_cut(world.sim, i, other, true));
            REQUIRE_OK(troupe_sim_cut(world.sim, other, i, true));
        }
    }
}

/* With down-all there are two sides, and otherwise three, of which none has a majority. */
static void guests_that_reach_all_sides_save_no_loser(void)
{
    for (uint64_t round = 0; round < check_count(8, 200); round++) {
        const bool downs_all = round % 2 == 0;
        begin((world_t){.servers = downs_all ? 3 + round % 4 : 7,
                        .guests = 2,
                        .policy = downs_all ? TROUPE_SPLIT_DOWN_ALL : TROUPE_SPLIT_KEEP_MAJORITY,
                        .seed = check_seed() + round});
        split_servers(0, downs_all ? 1 : 2);
        if (!downs_all) {
            split_servers(3, 4);
        }
        pass(45000);
        for (uint32_t i = 0; i < nodes_len(); i++) {
            if (world.downs[i] == 0) {
                CHECK_FAIL("node %u lives on in round %u", i, (unsigned)round);
            }
        }
        mend();
        check_recovery(60000);
        end();
    }
}

static void an_operator_can_down_servers_through_a_guest(void)
{
    begin((world_t){.servers = 3, .guests = 1});
    const uint64_t uids[] = {troupe_node_uid(node_at(1)), troupe_node_uid(node_at(2))};
    hit(PAUSE, 1u << 1 | 1u << 2);
    pass(10000);
    CHECK_OK(troupe_cluster_down(node_at(3), uids[0]));
    pass(1000);
    CHECK_OK(troupe_cluster_down(node_at(3), uids[1]));
    pass(40000);
    CHECK_EQ_U64(world.downs[0], 0);
    CHECK_EQ_U64(members_at(0), 2);
    mend();
    end();
}

static void a_missing_link_or_a_blackout_restarts_no_guest(void)
{
    begin((world_t){.servers = 3, .guests = 3});
    REQUIRE_OK(troupe_sim_cut(world.sim, 0, 3, true));
    pass(40000);
    mend();
    pass(15000);
    REQUIRE_OK(troupe_sim_cut(world.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, true));
    pass(20000);
    mend();
    pass(30000);
    CHECK_EQ_U64(downs_of(0, nodes_len()), 0);
    end();
}

static void cut_link(uint32_t one, uint32_t other)
{
    REQUIRE_OK(troupe_sim_cut(world.sim, one, other, true));
    REQUIRE_OK(troupe_sim_cut(world.sim, other, one, true));
}

static troupe_probe_t *subscribe_at(uint32_t index, const char *name)
{
    troupe_probe_t *probe = NULL;
    REQUIRE_OK(troupe_sim_probe(world.sim, index, &probe));
    CHECK_OK(troupe_probe_subscribe(probe, name));
    return probe;
}

static troupe_err_t confirm_at(uint32_t index, const char *name)
{
    troupe_port_t *port = NULL;
    troupe_topic_t topic;
    REQUIRE_OK(troupe_port_open(node_at(index), &port));
    REQUIRE_OK(troupe_topic_open(node_at(index), name, strlen(name), NULL, &topic));
    const troupe_err_t err = troupe_port_publish_confirmed(port, topic, NULL, TROUPE_TYPE_TEXT, "!", 1, NULL);
    troupe_port_close(&port);
    return err;
}

/* Follows a history, subscribes and drains. */
static troupe_err_t drainer_init(troupe_actor_t *self, void *state, const void *args TRP_UNUSED)
{
    troupe_ref_t follower;
    troupe_topic_t *topic = state;
    CHECK_OK(troupe_history_subscribe(self, troupe_text_from("log"), NULL, &follower));
    CHECK_OK(troupe_topic_open(troupe_actor_node(self), "brief", 5, NULL, topic));
    return troupe_subscribe(self, *topic, TROUPE_WITH(subscribe, .cluster = true));
}

static troupe_err_t drainer_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const troupe_topic_t *topic = state;
    if (message->type.id != TROUPE_TYPE_PUBSUB_ACK.id) {
        return TROUPE_OK;
    }
    CHECK_OK((troupe_err_t)((const troupe_pubsub_ack_t *)message->body)->error);
    return ++world.count == 1 ? troupe_unsubscribe(self, *topic, TROUPE_WITH(subscribe, .drain = true)) : TROUPE_OK;
}

static const troupe_behavior_t drainer = {.size = sizeof(drainer),
                                          .name = "drainer",
                                          .state_size = sizeof(troupe_topic_t),
                                          .init = drainer_init,
                                          .receive = drainer_receive};

static void check_work_and_stop(uint32_t index)
{
    world.count = 0;
    REQUIRE_OK(troupe_node_spawn(node_at(index), &drainer, NULL, NULL));
    pass(1500);
    CHECK_EQ_U64(world.count, 2);
    CHECK_OK(confirm_at(index, "orders"));
    CHECK_ERR(confirm_at(index, "nothing"), TROUPE_ENOSUBSCRIBER);
    check_entities(index, 1000);
    subscribe_at(index, "news");
    CHECK_OK(troupe_node_stop(node_at(index), 3000));
    (void)stop(index);
}

/* A server and a guest first lose their link to the last guest. After their restart, they have never had one. */
static void a_guest_without_a_link_fails_no_bystander(void)
{
    for (uint32_t bystander = 2; bystander <= 3; bystander++) {
        begin((world_t){.servers = 3, .guests = 2});
        subscribe_at(0, "orders");
        cut_link(bystander, 4);
        pass(20000);
        check_work_and_stop(bystander);
        (void)start(bystander);
        check_work_and_stop(bystander);
        CHECK_EQ_U64(downs_of(0, nodes_len()), 0);
        end();
    }
}

static void a_confirmed_publish_reaches_a_guest_that_is_cut_off_from_its_sender(void)
{
    for (uint32_t publisher = 2; publisher <= 3; publisher++) {
        begin((world_t){.servers = 3, .guests = 2});
        subscribe_at(0, "orders");
        troupe_probe_t *subscriber = subscribe_at(4, "orders");
        cut_link(publisher, 4);
        pass(27000); /* A guest pings an unused link every 20 s, and then waits for the answer. */
        CHECK_OK(confirm_at(publisher, "orders"));
        CHECK_OK(troupe_probe_expect(subscriber, 0, NULL));
        subscribe_at(publisher, "news");
        mend();
        pass(15000);
        CHECK_OK(confirm_at(publisher, "orders"));
        CHECK_OK(confirm_at(4, "news"));
        end();
    }
}

/* A host without power closes no connection. */
static void a_guest_waits_out_no_blackout_for_rebooted_servers(void)
{
    for (uint32_t servers = 1; servers <= 3; servers += 2) {
        begin((world_t){.servers = servers, .guests = 1});
        hit(CUT, all_guests());
        hit(CRASH, ~all_guests());
        pass(5000);
        mend();
        pass(10000);
        CHECK(is_whole());
        end();
    }
}

static void guests_do_not_delay_their_only_servers_restart(void)
{
    for (uint64_t away_ms = 0; away_ms <= 4000; away_ms += 500) {
        begin((world_t){.servers = 1, .guests = 2});
        hit(CRASH, ~all_guests());
        pass(away_ms);
        CHECK_LT_U64(start(0), 2500);
        check_recovery(15000);
        end();
    }
}

static void guests_come_back_after_all_servers_have_restarted(void)
{
    static const troupe_split_policy_t policies[] = {TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_ALL,
                                                     TROUPE_SPLIT_LEASE};
    for (size_t i = 0; i < TRP_ARRAY_LEN(policies); i++) {
        begin((world_t){.servers = 3, .guests = 4, .policy = policies[i]});
        hit(CRASH, ~all_guests());
        mend();
        check_recovery(15000);
        for (uint32_t server = 0; server < world.servers; server++) {
            CHECK_LT_U64(stop(server), 2000);
        }
        pass(20000);
        CHECK_ERR(troupe_cluster_found(node_at(3)), TROUPE_EPERM);
        CHECK(troupe_node_is_up(node_at(3)) == (policies[i] == TROUPE_SPLIT_KEEP_ALL));
        mend();
        check_recovery(15000);
        CHECK_EQ_U64(downs_of(0, world.servers), 0);
        end();
    }
}

static void a_guest_ends_by_itself_after_a_long_pause(void)
{
    begin((world_t){.servers = 1, .guests = 1});
    hit(PAUSE, all_guests());
    hit(CUT, all_guests());
    pass(31000);
    REQUIRE_OK(troupe_sim_pause(world.sim, 1, false));
    pass(100);
    CHECK_EQ_U64(world.downs[1], 1);
    end();
}

static void entities_move_while_a_guest_is_silent(void)
{
    begin((world_t){.servers = 3, .guests = 2});
    check_entities(3, 1000);
    hit(PAUSE, 1u << 4);
    REQUIRE_OK(troupe_sim_stop(world.sim, 2));
    pass(200);
    check_entities(3, 500);
    end();
}

static void a_server_without_a_majority_names_the_option(void)
{
    begin((world_t){.servers = 3, .guests = 1});
    hit(CRASH, 1u << 1 | 1u << 2);
    pass(10000);
    CHECK_EQ_U64(world.advice[0], 1);
    CHECK_EQ_U64(world.advice[3], 0);
    end();
}

/* ---- coming and going ------------------------------------------------------------------------ */

static void joins_and_leaves_wait_for_no_timer(void)
{
    begin((world_t){.servers = 4, .guests = 2});
    CHECK_LT_U64(stop(4), 100);
    CHECK_EQ_U64(members_at(0), 5);
    (void)stop(3);
    pass(1000);
    CHECK_LT_U64(start(3), 60);
    hit(CRASH, 1u << 5);
    CHECK_LT_U64(start(4), 60);
    end();
}

/* With a few other seeds, the link still waits for an acknowledgement. That is a known fault. */
static void a_script_that_has_only_listened_waits_for_no_paused_guest(void)
{
    troupe_inbox_t *inbox = NULL;
    begin((world_t){.servers = 1, .guests = 2});
    REQUIRE_OK(troupe_inbox_open(node_at(1), NULL, &inbox));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "news", NULL));
    hit(PAUSE, 1u << 2);
    troupe_inbox_close(&inbox);
    CHECK_LT_U64(stop(1), 1000);
    end();
}

static void with_keep_all_a_dead_server_keeps_no_crashed_guest(void)
{
    begin((world_t){.servers = 3, .guests = 2, .policy = TROUPE_SPLIT_KEEP_ALL});
    hit(CRASH, 1u << 2 | all_guests());
    pass(5000);
    CHECK_EQ_U64(members_at(0), 3);
    end();
}

static void members_that_are_known_to_be_lost_delay_no_start(void)
{
    begin((world_t){.servers = 4, .guests = 1, .policy = TROUPE_SPLIT_KEEP_ALL});
    (void)stop(4);
    hit(CUT, 1u << 3);
    pass(15000);
    CHECK_LT_U64(start(4), 60);
    end();
}

static void a_first_publish_reaches_every_guest(void)
{
    troupe_probe_t *probes[11];
    const uint32_t visitor = TRP_ARRAY_LEN(probes);
    begin((world_t){.servers = 1, .guests = visitor});
    for (uint32_t i = 0; i < visitor; i++) {
        REQUIRE_OK(troupe_sim_probe(world.sim, i, &probes[i]));
        REQUIRE_OK(troupe_probe_subscribe(probes[i], "news"));
    }
    (void)stop(visitor);
    for (uint32_t visit = 0; visit < 30; visit++) {
        troupe_port_t *port = NULL;
        (void)start(visitor);
        REQUIRE_OK(troupe_port_open(node_at(visitor), &port));
        CHECK_OK(troupe_port_publish(port, "news", TROUPE_TYPE_TEXT, "!", 1, 100));
        troupe_port_close(&port);
        (void)stop(visitor);
        for (uint32_t i = 0; i < visitor; i++) {
            CHECK_OK(troupe_probe_expect(probes[i], 100, NULL));
        }
    }
    end();
}

static void guests_that_start_together_know_each_other_when_up(void)
{
    begin((world_t){.servers = 3, .guests = 4});
    for (uint32_t round = 0; round < 20; round++) {
        for (uint32_t i = world.servers; i < nodes_len(); i++) {
            (void)stop(i);
        }
        mend();
        for (uint32_t i = world.servers; i < nodes_len(); i++) {
            REQUIRE_OK(troupe_node_wait_up(node_at(i), 1000));
        }
        CHECK(is_whole());
    }
    end();
}

static troupe_err_t asker_on_reply(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_reply_t *reply,
                                   void *context TRP_UNUSED)
{
    CHECK_OK(reply->error);
    world.count++;
    return TROUPE_OK;
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args)
{
    CHECK_OK(troupe_ask(self, *(const troupe_ref_t *)args, TROUPE_TYPE_TEXT, "?", 1, 10000, asker_on_reply, NULL));
    return troupe_timer_once(self, 0, 5, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t asker_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                  const troupe_message_t *message TRP_UNUSED)
{
    pass(3000);
    return TROUPE_OK;
}

static void a_guests_last_reply_reaches_a_busy_asker(void)
{
    static const troupe_behavior_t asker = {
        .size = sizeof(asker), .name = "asker", .init = asker_init, .receive = asker_receive};
    troupe_ref_t worker;
    const troupe_spawn_options_t options = {.size = sizeof(options), .args = &worker, .args_size = sizeof(worker)};
    begin((world_t){.servers = 1, .guests = 1});
    REQUIRE_OK(troupe_sim_delay(world.sim, 0, 1, 20));
    REQUIRE_OK(troupe_node_spawn(node_at(1), &echo, NULL, &worker));
    REQUIRE_OK(troupe_node_spawn(node_at(0), &asker, &options, NULL));
    pass(300);
    CHECK_OK(troupe_cluster_leave(node_at(1), worker.node));
    pass(4000);
    CHECK_EQ_U64(world.count, 1);
    end();
}

/* ---- histories ------------------------------------------------------------------------------- */

static troupe_err_t author_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    const troupe_history_options_t options = {.size = sizeof(options), .last = 1000};
    troupe_ref_t follower;
    CHECK_OK(troupe_history_subscribe(self, troupe_text_from("log"), &options, &follower));
    return troupe_timer_every(self, 0, 1, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t author_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    static const troupe_history_retention_t retention = {.len_max = 10000};
    troupe_history_event_t event;
    if (!troupe_history_read(self, message, &event)) {
        if (world.appended < 6000) {
            world.appended++;
            CHECK_OK(troupe_history_append(self, troupe_text_from("log"), &retention, TROUPE_TYPE_BYTES,
                                           &world.appended, sizeof(world.appended)));
        }
    } else if (event.kind == TROUPE_HISTORY_ENTRY) {
        world.count += *(const uint64_t *)event.body == world.count + 1;
    }
    return TROUPE_OK;
}

static const troupe_behavior_t author = {
    .size = sizeof(author), .name = "author", .init = author_init, .receive = author_receive};

static void a_guests_entries_stay_in_order_while_servers_restart(void)
{
    troupe_history_stats_t stats = {.size = sizeof(stats)};
    begin((world_t){.servers = 3, .guests = 1});
    REQUIRE_OK(troupe_node_spawn(node_at(3), &author, NULL, NULL));
    for (uint32_t i = 0; i < world.servers; i++) {
        REQUIRE_OK(troupe_sim_delay(world.sim, 3, i, 20));
        pass(300);
        (void)stop(i);
        REQUIRE_OK(troupe_sim_delay(world.sim, 3, i, 0));
        (void)start(i);
    }
    pass(10000);
    CHECK_EQ_U64(world.count, 6000);
    CHECK_OK(troupe_history_stats(node_at(3), &stats));
    CHECK_EQ_U64(stats.appended + stats.dropped, 0);
    end();
}

static void a_guest_without_servers_stops_at_once(void)
{
    begin((world_t){.servers = 1, .guests = 1});
    (void)stop(0);
    pass(5000);
    REQUIRE_OK(troupe_node_spawn(node_at(1), &author, NULL, NULL));
    pass(10);
    CHECK_LT_U64(stop(1), 2000);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(servers_outlive_all_guests_under_every_strategy),
    CHECK_CASE(random_faults_stop_no_healthy_server),
    CHECK_CASE(lost_guests_delay_no_verdict_on_a_server),
    CHECK_CASE(guests_that_reach_both_sides_hide_no_split),
    CHECK_CASE(guests_that_reach_all_sides_save_no_loser),
    CHECK_CASE(an_operator_can_down_servers_through_a_guest),
    CHECK_CASE(a_missing_link_or_a_blackout_restarts_no_guest),
    CHECK_CASE(a_guest_without_a_link_fails_no_bystander),
    CHECK_CASE(a_confirmed_publish_reaches_a_guest_that_is_cut_off_from_its_sender),
    CHECK_CASE(a_guest_waits_out_no_blackout_for_rebooted_servers),
    CHECK_CASE(guests_do_not_delay_their_only_servers_restart),
    CHECK_CASE(guests_come_back_after_all_servers_have_restarted),
    CHECK_CASE(a_guest_ends_by_itself_after_a_long_pause),
    CHECK_CASE(entities_move_while_a_guest_is_silent),
    CHECK_CASE(a_server_without_a_majority_names_the_option),
    CHECK_CASE(a_script_that_has_only_listened_waits_for_no_paused_guest),
    CHECK_CASE(joins_and_leaves_wait_for_no_timer),
    CHECK_CASE(members_that_are_known_to_be_lost_delay_no_start),
    CHECK_CASE(a_first_publish_reaches_every_guest),
    CHECK_CASE(guests_that_start_together_know_each_other_when_up),
    CHECK_CASE(a_guests_last_reply_reaches_a_busy_asker),
    CHECK_CASE(a_guests_entries_stay_in_order_while_servers_restart),
    CHECK_CASE(with_keep_all_a_dead_server_keeps_no_crashed_guest),
    CHECK_CASE(a_guest_without_servers_stops_at_once),
};

CHECK_MAIN("simulator.guests", cases)
