/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Crowds of senders and subscribers lose nothing on nodes with little memory. */

#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define MIB ((size_t)1024 * 1024)
#define MEMORY (32 * MIB)
#define PATIENCE_MS 300000u

/* Senders on the first nodes publish numbered messages to receivers on the last node. */
typedef struct load {
    uint32_t nodes;
    uint32_t dispatchers;
    uint32_t senders; /* On each of their nodes. */
    uint32_t receivers;
    uint32_t len;   /* Messages of each sender. */
    uint32_t batch; /* Messages of one callback; 0: one. */
    size_t size;
    size_t first_size; /* Not 0: the size of each sender's first message. */
    uint32_t hold_ms;  /* After each message. */
    uint32_t work_ms;
    uint32_t delay_ms;
    uint32_t stash_len; /* After so many messages, a receiver stashes for a moment. */
    bool uses_threads;
    bool uses_pattern;
    bool uses_groups; /* Each receiver is a group of its own. Only with threads. */
    bool is_mutual;   /* Two nodes publish to each other. */
    bool also_tells;  /* The first receiver gets a tell after each publish. */
    bool may_refuse;
} load_t;

typedef struct member {
    uint32_t node;
    uint64_t count;
    bool is_stashing;
} member_t;

static troupe_sim_t *sim;
static load_t load;
static troupe_type_t news; /* The same on all nodes. */
static troupe_ref_t first_receiver;
static uint64_t received;
static uint64_t refused;
static uint64_t disordered;
static uint64_t body[8 * MIB / sizeof(uint64_t)];

static const char *topic_name(uint32_t node)
{
    return load.is_mutual && node == 0 ? "news.back" : "news.all";
}

static troupe_err_t receiver_init(troupe_actor_t *self, void *state, const void *args)
{
    const uint64_t group = troupe_self(self).id;
    const troupe_subscribe_options_t options = {.size = sizeof(options),
                                                .group = load.uses_groups ? &group : NULL,
                                                .group_size = load.uses_groups ? sizeof(group) : 0,
                                                .no_ack = true};
    const char *name = topic_name(*(const uint32_t *)args);
    troupe_topic_t topic;
    (void)state;
    if (load.uses_pattern) {
        return troupe_subscribe_pattern(self, "news.*", strlen("news.*"), &options);
    }
    REQUIRE_OK(troupe_topic_open(troupe_actor_node(self), name, strlen(name), NULL, &topic));
    return troupe_subscribe(self, topic, &options);
}

static troupe_err_t receiver_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    member_t *member = state;
    uint64_t number = 0;
    if (message->size == 0) {
        member->is_stashing = false;
        troupe_unstash_all(self);
        return TROUPE_OK;
    }
    if (member->is_stashing) {
        return troupe_stash(self);
    }
    memcpy(&number, message->body, sizeof(number));
    member->count += message->type.id == news.id ? 1 : 0;
    disordered += load.senders == 1 && load.nodes <= 2 && number != member->count ? 1 : 0;
    received++;
    if (load.work_ms > 0) {
        troupe_sim_sleep(sim, load.work_ms);
    }
    if (load.stash_len > 0 && member->count % load.stash_len == 0) {
        member->is_stashing = true;
        return troupe_timer_once(self, 1, 50, TROUPE_TYPE_BYTES, NULL, 0);
    }
    return load.hold_ms > 0 ? troupe_hold(self, load.hold_ms) : TROUPE_OK;
}

static troupe_err_t sender_init(troupe_actor_t *self, void *state, const void *args)
{
    ((member_t *)state)->node = *(const uint32_t *)args;
    return troupe_timer_once(self, 1, 1, TROUPE_TYPE_BYTES, NULL, 0);
}

static troupe_err_t sender_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    member_t *member = state;
    const char *name = topic_name(1 - member->node);
    (void)message;
    for (uint32_t i = 0; (i == 0 || i < load.batch) && member->count < load.len; i++) {
        const uint64_t number = body[0] = member->count + 1;
        const size_t size = number == 1 && load.first_size > 0 ? load.first_size : load.size;
        if (troupe_publish_name(self, name, strlen(name), news, body, size) != TROUPE_OK) {
            refused++;
            break;
        }
        member->count++;
        if (load.also_tells) {
            REQUIRE_OK(troupe_tell(self, first_receiver, TROUPE_TYPE_BYTES, &number, sizeof(number)));
        }
    }
    return member->count < load.len ? troupe_tell(self, troupe_self(self), TROUPE_TYPE_BYTES, NULL, 0) : TROUPE_OK;
}

static void sender_thread(troupe_node_t *node, void *user)
{
    const troupe_publish_options_t options = {.size = sizeof(options),
                                              .to = load.uses_groups ? TROUPE_TO_GROUPS : TROUPE_TO_SUBSCRIBERS};
    const char *name = topic_name(1);
    troupe_port_t *port = NULL;
    troupe_topic_t topic;
    (void)user;
    REQUIRE_OK(troupe_port_open(node, &port));
    REQUIRE_OK(troupe_topic_open(node, name, strlen(name), NULL, &topic));
    for (uint32_t i = 0; i < load.len; i++) {
        CHECK_OK(troupe_port_publish_with(port, topic, &options, news, body, load.size, PATIENCE_MS));
    }
    troupe_port_close(&port);
}

static const troupe_behavior_t receiver = {.size = sizeof(receiver),
                                           .name = "receiver",
                                           .state_size = sizeof(member_t),
                                           .init = receiver_init,
                                           .receive = receiver_receive};
static const troupe_behavior_t sender = {.size = sizeof(sender),
                                         .name = "sender",
                                         .state_size = sizeof(member_t),
                                         .init = sender_init,
                                         .receive = sender_receive};

typedef struct crowd {
    const troupe_behavior_t *behavior;
    uint32_t len;
    uint32_t node;
} crowd_t;

static troupe_err_t crowd_init(troupe_actor_t *self, void *state, const void *args)
{
    const crowd_t *crowd = args;
    const troupe_spawn_options_t options = {
        .size = sizeof(options), .args = &crowd->node, .args_size = sizeof(crowd->node)};
    (void)state;
    for (uint32_t i = 0; i < crowd->len; i++) {
        troupe_ref_t ref;
        REQUIRE_OK(troupe_spawn(self, crowd->behavior, &options, &ref));
        first_receiver = i == 0 && crowd->behavior == &receiver ? ref : first_receiver;
    }
    return TROUPE_OK;
}

static void spawn_crowd(crowd_t crowd)
{
    static const troupe_behavior_t parent = {
        .size = sizeof(parent), .name = "crowd", .init = crowd_init, .receive = sender_receive};
    const troupe_spawn_options_t options = {.size = sizeof(options), .args = &crowd, .args_size = sizeof(crowd)};
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, crowd.node), &parent, &options, &ref));
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->memory_size_max = MEMORY;
    options->dispatchers = load.dispatchers != 0 ? load.dispatchers : 2;
}

static troupe_err_t on_create(uint32_t index, troupe_node_t *node, void *user)
{
    const troupe_type_options_t options = {.size = sizeof(options), .name = "news", .size_max = sizeof(body)};
    (void)index;
    (void)user;
    return troupe_type_register(node, &options, &news);
}

static void begin(load_t wanted)
{
    const troupe_sim_options_t options = {
        .size = sizeof(options), .nodes = wanted.nodes, .configure = configure, .on_create = on_create};
    load = wanted;
    received = refused = disordered = 0;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_delay(sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, load.delay_ms));
    REQUIRE_OK(troupe_sim_start_all(sim));
}

/* Ends the simulation, and returns the milliseconds until all had arrived. */
static uint64_t finish(void)
{
    const uint32_t sending_nodes = load.is_mutual || load.nodes == 1 ? load.nodes : load.nodes - 1;
    const uint64_t all = (uint64_t)sending_nodes * load.senders * load.len * (load.receivers + load.also_tells);
    for (uint32_t node = load.is_mutual ? 0 : load.nodes - 1; node < load.nodes; node++) {
        spawn_crowd((crowd_t){&receiver, load.receivers, node});
    }
    troupe_sim_sleep(sim, 3000);
    for (uint32_t node = 0; node < sending_nodes; node++) {
        spawn_crowd((crowd_t){&sender, load.uses_threads ? 0 : load.senders, node});
        for (uint32_t i = 0; load.uses_threads && i < load.senders; i++) {
            REQUIRE_OK(troupe_sim_thread(sim, node, sender_thread, NULL));
        }
    }
    uint64_t ms = 0;
    for (; ms < PATIENCE_MS && received < all; ms += 50) {
        troupe_sim_sleep(sim, 50);
    }
    CHECK_EQ_U64(received, all);
    CHECK_EQ_U64(disordered, 0);
    CHECK_EQ_U64(refused > 0, load.may_refuse);
    troupe_sim_destroy(&sim);
    return ms;
}

static uint64_t run(load_t wanted)
{
    begin(wanted);
    return finish();
}

static void a_crowd_that_sends_once_waits_for_the_link(void)
{
    (void)run((load_t){.nodes = 2, .senders = 5000, .receivers = 1, .len = 1, .size = 10000});
}

static void a_crowd_waits_for_a_slow_actor_of_its_node(void)
{
    (void)run((load_t){
        .nodes = 1, .dispatchers = 16, .senders = 2000, .receivers = 1, .len = 1, .size = 30000, .hold_ms = 10});
}

static void crowds_of_several_nodes_wait_for_a_slow_actor(void)
{
    (void)run((load_t){.nodes = 4, .senders = 400, .receivers = 1, .len = 1, .size = 60000, .hold_ms = 60});
}

static void crowds_of_two_nodes_do_not_wait_for_each_other(void)
{
    (void)run((load_t){
        .nodes = 2, .senders = 2000, .receivers = 1, .len = 1, .size = 30000, .hold_ms = 1, .is_mutual = true});
}

static void a_crowd_of_threads_waits(void)
{
    (void)run((load_t){
        .nodes = 2, .senders = 40, .receivers = 1, .len = 2, .size = MIB, .hold_ms = 20, .uses_threads = true});
}

static void large_bodies_of_several_nodes_wait_for_memory(void)
{
    (void)run((load_t){
        .nodes = 4, .senders = 4, .receivers = 1, .len = 1, .size = MEMORY / 4, .hold_ms = 3000, .may_refuse = true});
}

static void two_nodes_exchange_large_bodies(void)
{
    (void)run((load_t){
        .nodes = 2, .senders = 6, .receivers = 1, .len = 1, .size = MEMORY / 4, .is_mutual = true, .may_refuse = true});
}

static void a_link_to_many_slow_actors_does_not_stall(void)
{
    (void)run((load_t){.nodes = 2, .senders = 1000, .receivers = 7, .len = 1, .size = 30000, .work_ms = 30});
}

static void a_callback_that_outgrows_the_memory_is_refused(void)
{
    (void)run((load_t){
        .nodes = 2, .senders = 1, .receivers = 1, .len = 2000, .batch = 2000, .size = 30000, .may_refuse = true});
}

static void a_burst_of_one_callback_reaches_a_crowd_in_order(void)
{
    (void)run((load_t){
        .nodes = 1, .senders = 1, .receivers = 1000, .len = 1200, .batch = 1200, .size = 8, .also_tells = true});
}

static void a_burst_from_a_link_reaches_a_pattern_in_order(void)
{
    (void)run((load_t){.nodes = 2,
                       .senders = 1,
                       .receivers = 500,
                       .len = 1200,
                       .batch = 1200,
                       .size = 8,
                       .uses_pattern = true,
                       .also_tells = true});
}

static void a_fan_out_waits_for_a_slow_crowd(void)
{
    (void)run(
        (load_t){.nodes = 2, .senders = 1, .receivers = 1500, .len = 200, .batch = 200, .size = 60, .hold_ms = 20});
}

static void a_crowd_shares_a_large_body(void)
{
    (void)run((load_t){.nodes = 1, .senders = 1, .receivers = 2000, .len = 2, .size = 50000});
}

/* Each dispatcher has only a few subscribers, but the node has many. */
static void a_fan_out_over_many_dispatchers_waits_for_memory(void)
{
    static const size_t sizes[] = {40, 600, 8000, 30000};
    for (size_t i = 0; i < 2 * TRP_ARRAY_LEN(sizes); i++) {
        const size_t size = sizes[i / 2];
        (void)run((load_t){.nodes = 1 + i % 2,
                           .dispatchers = 16,
                           .senders = 40,
                           .receivers = 7 * 16,
                           .len = (uint32_t)(MEMORY / 1024 / (size + 128)) + 1,
                           .size = size,
                           .hold_ms = 1,
                           .uses_threads = true});
    }
}

static void copies_for_many_groups_fit_the_memory(void)
{
    for (uint32_t nodes = 1; nodes <= 2; nodes++) {
        (void)run((load_t){.nodes = nodes,
                           .dispatchers = 16,
                           .senders = 40,
                           .receivers = 500,
                           .len = 2,
                           .size = 30000,
                           .hold_ms = 1,
                           .uses_threads = true,
                           .uses_groups = true});
    }
}

static void a_stash_slows_its_senders(void)
{
    (void)run((load_t){.nodes = 1, .senders = 1, .receivers = 1, .len = 2000, .size = 30000, .stash_len = 50});
}

/* One MiB for each round trip would take over four seconds. */
static void large_bodies_fill_the_window_of_a_distant_node(void)
{
    begin((load_t){.nodes = 2, .senders = 1, .receivers = 1, .len = 400, .size = 100000, .delay_ms = 50});
    CHECK_LT_U64(finish(), 2500);
}

static void mail_behind_a_large_body_waits_at_its_sender(void)
{
    begin((load_t){.nodes = 2, .senders = 1, .receivers = 1, .len = 800, .size = 30000, .first_size = MEMORY / 4});
    REQUIRE_OK(troupe_sim_delay(sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, 50));
    (void)finish();
}

static void appender_thread(troupe_node_t *node, void *user)
{
    troupe_port_t *port = NULL;
    (void)user;
    REQUIRE_OK(troupe_port_open(node, &port));
    for (uint32_t i = 0; i < load.len; i++) {
        CHECK_OK(troupe_port_history_append(port, "log", &(troupe_history_retention_t){.len_max = 2}, news, body,
                                            load.size, PATIENCE_MS));
    }
    troupe_port_close(&port);
}

static void appends_of_threads_wait_for_a_slow_link(void)
{
    begin((load_t){.nodes = 2, .len = 800, .size = 60000});
    troupe_sim_sleep(sim, 3000);
    REQUIRE_OK(troupe_sim_bandwidth(sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, 10 * MIB));
    REQUIRE_OK(troupe_sim_thread(sim, 0, appender_thread, NULL));
    REQUIRE_OK(troupe_sim_thread(sim, 1, appender_thread, NULL));
    troupe_sim_sleep(sim, 30000);
    for (uint32_t node = 0; node < 2; node++) {
        troupe_history_stats_t stats = {.size = sizeof(stats)};
        REQUIRE_OK(troupe_history_stats(troupe_sim_node(sim, node), &stats));
        received += stats.appended;
    }
    CHECK_EQ_U64(received, 2 * (uint64_t)load.len);
    troupe_sim_destroy(&sim);
}

/* The node also stops while the fan-out waits. */
static void another_topic_passes_a_waiting_fan_out(void)
{
    troupe_inbox_t *inbox = NULL;
    troupe_port_t *port = NULL;
    troupe_letter_t *letter = NULL;
    begin((load_t){.nodes = 2, .len = 2000, .batch = 2000, .size = 8, .hold_ms = 1000, .also_tells = true});
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 1), NULL, &inbox));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "other", NULL));
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, 0), &port));
    spawn_crowd((crowd_t){&receiver, 500, 1});
    troupe_sim_sleep(sim, 3000);
    spawn_crowd((crowd_t){&sender, 1, 0});
    troupe_sim_sleep(sim, 3000);
    REQUIRE_OK(troupe_port_publish(port, "other", news, body, 1000, 0));
    CHECK_OK(troupe_inbox_receive(inbox, 100, &letter));
    troupe_letter_free(&letter);
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
    troupe_sim_destroy(&sim);
}

/* Sends to an inbox that nobody reads, until the node is at its ceiling. */
static void fill_memory(troupe_inbox_t *inbox)
{
    for (size_t size = MIB; size >= 8; size /= 2) {
        while (troupe_inbox_tell(inbox, troupe_inbox_ref(inbox), news, body, size, PATIENCE_MS) == TROUPE_OK) {
        }
    }
}

static troupe_err_t watcher_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_cluster_subscribe(self, TROUPE_MEMBER_EVENT_BIT(TROUPE_MEMBER_EVENT_REMOVED));
}

static troupe_err_t watcher_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)message;
    received++;
    return troupe_hold(self, 30000);
}

static void membership_events_pass_the_ceiling_and_a_full_mailbox(void)
{
    static const troupe_behavior_t watcher = {
        .size = sizeof(watcher), .name = "watcher", .init = watcher_init, .receive = watcher_receive};
    const troupe_spawn_options_t small = {.size = sizeof(small), .mailbox_len_max = 1};
    const troupe_inbox_options_t large = {.size = sizeof(large), .queue_size_max = 2 * MEMORY};
    troupe_inbox_t *inbox = NULL;
    troupe_ref_t ref;
    begin((load_t){.nodes = 4});
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, 0), &watcher, &small, &ref));
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 0), &large, &inbox));
    fill_memory(inbox);
    for (uint32_t node = 1; node < 4; node++) {
        REQUIRE_OK(troupe_sim_stop(sim, node));
        troupe_sim_sleep(sim, 8000);
    }
    troupe_sim_sleep(sim, 70000);
    CHECK_EQ_U64(received, 3);
    troupe_inbox_close(&inbox);
    troupe_sim_destroy(&sim);
}

static void begin_with_priority(load_t wanted)
{
    const troupe_topic_options_t options = {.size = sizeof(options), .priority = true};
    begin(wanted);
    for (uint32_t node = 0; node < load.nodes; node++) {
        troupe_topic_t topic;
        REQUIRE_OK(
            troupe_topic_open(troupe_sim_node(sim, node), topic_name(1), strlen(topic_name(1)), &options, &topic));
    }
}

static void priority_publishes_of_several_nodes_wait_for_memory(void)
{
    begin_with_priority((load_t){.nodes = 4, .senders = 400, .receivers = 1, .len = 1, .size = 60000, .hold_ms = 60});
    (void)finish();
}

static void priority_publishes_wait_for_a_busy_dispatcher(void)
{
    troupe_port_t *port = NULL;
    uint64_t sent = 0;
    begin_with_priority((load_t){.nodes = 2, .senders = 1, .size = 60000, .work_ms = 5000});
    spawn_crowd((crowd_t){&receiver, 1, 1});
    troupe_sim_sleep(sim, 3000);
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, 0), &port));
    for (body[0] = 1; sent * load.size < MEMORY &&
                      troupe_port_publish(port, topic_name(1), news, body, load.size, 1000) == TROUPE_OK;
         body[0]++) {
        sent++;
    }
    CHECK_LT_U64(sent * load.size, MEMORY);
    load.work_ms = 0;
    troupe_sim_sleep(sim, 10000);
    CHECK_EQ_U64(received, sent);
    CHECK_EQ_U64(disordered, 0);
    troupe_port_close(&port);
    troupe_sim_destroy(&sim);
}

static void replier_thread(troupe_node_t *node, void *inbox)
{
    (void)node;
    for (uint32_t i = 0; i < load.len; i++) {
        troupe_letter_t *letter = NULL;
        REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
        refused += troupe_inbox_reply(inbox, troupe_letter_message(letter)->sender, news, body, load.size,
                                      PATIENCE_MS) != TROUPE_OK;
        troupe_letter_free(&letter);
    }
}

/* The replier waits for longer than flow.stall_ms in all. */
static void large_replies_to_small_requests_wait_for_memory(void)
{
    troupe_inbox_t *server = NULL;
    troupe_inbox_t *client = NULL;
    troupe_letter_t *letter = NULL;
    begin((load_t){.nodes = 1, .len = 900, .size = 60000});
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 0), NULL, &server));
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 0), NULL, &client));
    for (uint32_t i = 0; i < load.len; i++) {
        REQUIRE_OK(troupe_inbox_tell(client, troupe_inbox_ref(server), news, body, 8, PATIENCE_MS));
    }
    REQUIRE_OK(troupe_sim_thread(sim, 0, replier_thread, server));
    for (; troupe_inbox_receive(client, 1000, &letter) == TROUPE_OK; received++) {
        troupe_letter_free(&letter);
        troupe_sim_sleep(sim, 40);
    }
    CHECK_EQ_U64(refused, 0);
    CHECK_EQ_U64(received, load.len);
    troupe_inbox_close(&client);
    troupe_inbox_close(&server);
    troupe_sim_destroy(&sim);
}

static void many_ports_share_a_part_of_the_memory(void)
{
    enum { PORTS = 400 };
    troupe_port_t *ports[PORTS];
    size_t buffered = 0;
    begin((load_t){.nodes = 1, .dispatchers = 1, .size = 1000, .work_ms = 5000});
    spawn_crowd((crowd_t){&receiver, 1, 0});
    troupe_sim_sleep(sim, 100);
    for (uint32_t i = 0; i < PORTS; i++) {
        REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, 0), &ports[i]));
        REQUIRE_OK(troupe_port_publish(ports[i], "other", news, body, 8, 0));
    }
    troupe_sim_sleep(sim, 100);
    REQUIRE_OK(troupe_port_publish(ports[0], topic_name(1), news, body, 8, 0));
    troupe_sim_sleep(sim, 100); /* The receiver now blocks the only dispatcher. */
    for (uint32_t i = 0; i < PORTS; i++) {
        while (buffered < MEMORY && troupe_port_publish(ports[i], "other", news, body, load.size, 0) == TROUPE_OK) {
            buffered += load.size;
        }
        troupe_port_close(&ports[i]);
    }
    CHECK_LT_U64(buffered, MEMORY / 8);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_crowd_that_sends_once_waits_for_the_link),
    CHECK_CASE(a_crowd_waits_for_a_slow_actor_of_its_node),
    CHECK_CASE(crowds_of_several_nodes_wait_for_a_slow_actor),
    CHECK_CASE(crowds_of_two_nodes_do_not_wait_for_each_other),
    CHECK_CASE(a_crowd_of_threads_waits),
    CHECK_CASE(large_bodies_of_several_nodes_wait_for_memory),
    CHECK_CASE(two_nodes_exchange_large_bodies),
    CHECK_CASE(a_link_to_many_slow_actors_does_not_stall),
    CHECK_CASE(a_callback_that_outgrows_the_memory_is_refused),
    CHECK_CASE(a_burst_of_one_callback_reaches_a_crowd_in_order),
    CHECK_CASE(a_burst_from_a_link_reaches_a_pattern_in_order),
    CHECK_CASE(a_fan_out_waits_for_a_slow_crowd),
    CHECK_CASE(a_crowd_shares_a_large_body),
    CHECK_CASE(a_fan_out_over_many_dispatchers_waits_for_memory),
    CHECK_CASE(copies_for_many_groups_fit_the_memory),
    CHECK_CASE(a_stash_slows_its_senders),
    CHECK_CASE(large_bodies_fill_the_window_of_a_distant_node),
    CHECK_CASE(mail_behind_a_large_body_waits_at_its_sender),
    CHECK_CASE(appends_of_threads_wait_for_a_slow_link),
    CHECK_CASE(another_topic_passes_a_waiting_fan_out),
    CHECK_CASE(membership_events_pass_the_ceiling_and_a_full_mailbox),
    CHECK_CASE(priority_publishes_of_several_nodes_wait_for_memory),
    CHECK_CASE(priority_publishes_wait_for_a_busy_dispatcher),
    CHECK_CASE(large_replies_to_small_requests_wait_for_memory),
    CHECK_CASE(many_ports_share_a_part_of_the_memory),
};

CHECK_MAIN("simulator.budget", cases)
