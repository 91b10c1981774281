/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Flow control between whole nodes: pressure reaches its cause, and only its cause. */

#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define BODY_SIZE 8192u
#define FLOOD_LEN 16000u /* Twice what a default mailbox holds of these bodies. */
#define STALL_MS 1000u
#define PATIENCE_MS 60000u

/* One actor's orders and observations. */
typedef struct part {
    const char *name;
    const char *subscribes;
    const char *publishes; /* Or it sends to `next`, if that is set. */
    troupe_ref_t next;
    uint64_t floods;  /* Messages that it makes itself. */
    uint32_t work_ms; /* For each 4 messages. */
    bool bursts;      /* Makes them all in one callback, where nothing can park it. */
    bool forwards;
    bool replies;
    bool holds;
    troupe_ref_t ref;
    uint64_t sent;
    uint64_t received;
    uint64_t gaps;
    uint64_t received_at_ms;
    uint64_t stalls;
    char stall_text[TROUPE_EVENT_TEXT_SIZE];
} part_t;

static troupe_sim_t *sim;
static uint64_t body[BODY_SIZE / sizeof(uint64_t)];

static troupe_err_t part_send(troupe_actor_t *self, part_t *part)
{
    body[0] = part->sent++;
    if (part->publishes != NULL) {
        return troupe_publish_name(self, part->publishes, strlen(part->publishes), TROUPE_TYPE_BYTES, body,
                                   sizeof(body));
    }
    return troupe_tell(self, part->next, TROUPE_TYPE_BYTES, body, sizeof(body));
}

static troupe_err_t part_flood(troupe_actor_t *self, part_t *part)
{
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; (i < 50 || part->bursts) && part->sent < part->floods && err == TROUPE_OK; i++) {
        err = part_send(self, part);
    }
    bool is_done = err != TROUPE_OK || part->sent == part->floods;
    return is_done ? err : troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t part_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_topic_t topic;
    part_t *part = *(part_t *const *)args;
    *(part_t **)state = part;
    troupe_err_t err = TROUPE_OK;
    if (part->subscribes != NULL) {
        err = troupe_topic_open(troupe_actor_node(self), part->subscribes, strlen(part->subscribes), NULL, &topic);
        err = err == TROUPE_OK ? troupe_subscribe(self, topic, NULL) : err;
    }
    if (err == TROUPE_OK && strcmp(part->name, "watcher") == 0) {
        err = troupe_events_subscribe(self, TROUPE_EVENT_STALLED);
    }
    return err == TROUPE_OK && part->floods > 0 ? part_flood(self, part) : err;
}

static troupe_err_t part_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    part_t *part = *(part_t **)state;
    if (message->type.id == TROUPE_TYPE_EVENT.id) {
        part->stalls++;
        memcpy(part->stall_text, ((const troupe_event_t *)message->body)->text, sizeof(part->stall_text));
        return TROUPE_OK;
    }
    if (message->type.id != TROUPE_TYPE_BYTES.id) {
        return message->type.id == TROUPE_TYPE_TEXT.id ? part_flood(self, part) : TROUPE_OK;
    }
    part->gaps += *(const uint64_t *)message->body != part->received++ ? 1 : 0;
    part->received_at_ms = troupe_sim_now_ms(sim);
    if (part->work_ms > 0 && part->received % 4 == 0) {
        troupe_sim_sleep(sim, part->work_ms);
    }
    if (part->holds) {
        return troupe_hold(self, 10 * PATIENCE_MS);
    }
    if (part->forwards) {
        return troupe_forward(self, part->next);
    }
    if (part->replies) {
        return troupe_reply(self, message->type, message->body, message->size);
    }
    bool relays = part->floods == 0 && (part->publishes != NULL || part->next.id != 0);
    return relays ? part_send(self, part) : TROUPE_OK;
}

static const troupe_behavior_t part_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "part",
    .state_size = sizeof(part_t *),
    .init = part_init,
    .receive = part_receive,
};

static void spawn(part_t *part, uint32_t node, uint32_t dispatcher)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.name = part->name;
    options.args = &part;
    options.args_size = sizeof(part_t *);
    options.place = TROUPE_PLACE(dispatcher);
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, node), &part_behavior, &options, &part->ref));
    if (part->subscribes != NULL) {
        troupe_sim_sleep(sim, 100);
    }
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->dispatchers = 2;
    options->flow_stall_ms = STALL_MS;
}

static void start(void)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.seed = 7;
    options.nodes = 2;
    options.configure = configure;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
}

static void await(const uint64_t *counter, uint64_t value)
{
    for (uint32_t ms = 0; ms < PATIENCE_MS && *counter < value; ms += 10) {
        troupe_sim_sleep(sim, 10);
    }
    CHECK_GE_U64(*counter, value);
}

static troupe_stats_t stats_of(uint32_t node)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(troupe_sim_node(sim, node), PATIENCE_MS, &stats));
    return stats;
}

static void check_all_arrive(const part_t *sink)
{
    await(&sink->received, FLOOD_LEN);
    CHECK_EQ_U64(sink->gaps, 0);
    troupe_sim_sleep(sim, 100);
    CHECK_EQ_U64(stats_of(0).parked + stats_of(1).parked, 0);
    troupe_sim_destroy(&sim);
}

static void flood_by_port(troupe_ref_t to)
{
    static uint64_t own[BODY_SIZE / sizeof(uint64_t)];
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, 0), &port));
    for (own[0] = 0; own[0] < FLOOD_LEN; own[0]++) {
        REQUIRE_OK(troupe_port_tell(port, to, troupe_ref_none(), TROUPE_TYPE_BYTES, own, sizeof(own), PATIENCE_MS));
    }
    troupe_port_close(&port);
}

static void a_link_and_a_relay_lose_nothing_before_a_slow_actor(void)
{
    part_t sink = {.name = "sink", .work_ms = 1};
    part_t relay = {.name = "relay", .subscribes = "flood"};
    part_t source = {.name = "source", .publishes = "flood", .floods = FLOOD_LEN};
    start();
    spawn(&sink, 1, 1);
    relay.next = sink.ref;
    spawn(&relay, 1, 0);
    spawn(&source, 0, 0);
    check_all_arrive(&sink);
}

static void a_thread_waits_behind_a_relay_and_a_link(void)
{
    part_t sink = {.name = "sink", .subscribes = "flood", .work_ms = 1};
    part_t relay = {.name = "relay", .publishes = "flood"};
    start();
    spawn(&sink, 1, 0);
    spawn(&relay, 0, 1);
    flood_by_port(relay.ref);
    check_all_arrive(&sink);
}

static void a_thread_waits_behind_forwarders_on_two_nodes(void)
{
    part_t sink = {.name = "sink", .work_ms = 1};
    part_t far = {.name = "far", .forwards = true};
    part_t near = {.name = "near", .forwards = true};
    start();
    spawn(&sink, 1, 1);
    far.next = sink.ref;
    spawn(&far, 1, 0);
    near.next = far.ref;
    spawn(&near, 0, 1);
    flood_by_port(near.ref);
    check_all_arrive(&sink);
}

static void a_sender_waits_for_a_slow_actor_on_its_own_dispatcher(void)
{
    part_t sink = {.name = "sink", .work_ms = 1};
    part_t source = {.name = "source", .floods = FLOOD_LEN};
    start();
    spawn(&sink, 0, 0);
    source.next = sink.ref;
    spawn(&source, 0, 0);
    check_all_arrive(&sink);
}

static void a_quiet_topic_passes_a_slow_subscriber_on_its_dispatcher(void)
{
    part_t slow = {.name = "slow", .subscribes = "flood", .work_ms = 1};
    part_t quiet = {.name = "quiet", .subscribes = "quiet"};
    part_t source = {.name = "source", .publishes = "flood", .floods = FLOOD_LEN};
    part_t pinger = {.name = "pinger", .publishes = "quiet"};
    troupe_probe_t *probe = NULL;
    start();
    REQUIRE_OK(troupe_sim_probe(sim, 0, &probe));
    spawn(&slow, 1, 0);
    spawn(&quiet, 1, 0);
    spawn(&pinger, 0, 0);
    spawn(&source, 0, 0);
    for (uint64_t i = 0; i < 20; i++) {
        troupe_sim_sleep(sim, 150);
        uint64_t sent_at_ms = troupe_sim_now_ms(sim);
        CHECK_OK(troupe_probe_tell(probe, pinger.ref, TROUPE_TYPE_BYTES, &i, sizeof(i)));
        await(&quiet.received, i + 1);
        CHECK_LE_U64(quiet.received_at_ms - sent_at_ms, 30);
    }
    check_all_arrive(&slow);
}

/* The client is paused by the server, and the replies then fill its own mailbox. */
static void actors_that_pause_each_other_do_not_wait_for_the_stall(void)
{
    part_t server = {.name = "server", .replies = true, .work_ms = 1};
    part_t client = {.name = "client", .floods = FLOOD_LEN, .work_ms = 1};
    part_t watcher = {.name = "watcher"};
    start();
    spawn(&watcher, 1, 1);
    spawn(&server, 1, 0);
    client.next = server.ref;
    spawn(&client, 0, 0);
    await(&client.received, FLOOD_LEN);
    CHECK_EQ_U64(watcher.stalls, 0);
    check_all_arrive(&client);
}

static void a_receiver_without_progress_is_reported_and_lets_its_senders_go(void)
{
    part_t stuck = {.name = "stuck", .subscribes = "flood", .holds = true};
    part_t source = {.name = "source", .publishes = "flood", .floods = FLOOD_LEN};
    part_t watchers[2] = {{.name = "watcher"}, {.name = "watcher"}};
    start();
    spawn(&watchers[0], 0, 1);
    spawn(&watchers[1], 1, 1);
    spawn(&stuck, 1, 0);
    spawn(&source, 0, 0);
    troupe_sim_sleep(sim, STALL_MS * 3 / 4);
    CHECK(source.sent < FLOOD_LEN);
    CHECK_EQ_U64(stats_of(1).user.dropped[TROUPE_DROP_MAILBOX_FULL], 0);
    troupe_sim_sleep(sim, (uint64_t)STALL_MS * 4);
    CHECK_EQ_U64(source.sent, FLOOD_LEN);
    troupe_stats_t stats = stats_of(1);
    CHECK_EQ_U64(stats.user.dropped[TROUPE_DROP_MAILBOX_FULL] + stats.user.in_flight, FLOOD_LEN - 1);
    for (size_t i = 0; i < 2; i++) {
        CHECK_EQ_U64(watchers[i].stalls, 1);
        CHECK_EQ_STR(watchers[i].stall_text, "/user/stuck flood");
    }
    troupe_sim_destroy(&sim);
}

static void a_hung_dispatcher_holds_its_senders_for_a_bounded_time(void)
{
    part_t hung = {.name = "hung", .work_ms = 10 * STALL_MS};
    part_t source = {.name = "source", .floods = FLOOD_LEN};
    part_t watcher = {.name = "watcher"};
    start();
    spawn(&watcher, 0, 0);
    spawn(&hung, 0, 1);
    source.next = hung.ref;
    spawn(&source, 0, 0);
    troupe_sim_sleep(sim, (uint64_t)STALL_MS * 3);
    CHECK_EQ_U64(source.sent, FLOOD_LEN);
    CHECK_EQ_U64(watcher.stalls, 1);
    hung.work_ms = 0;
    troupe_sim_sleep(sim, (uint64_t)STALL_MS * 10);
    CHECK_EQ_U64(stats_of(0).user.dropped[TROUPE_DROP_MAILBOX_FULL] + hung.received, FLOOD_LEN);
    troupe_sim_destroy(&sim);
}

static void a_topic_that_may_drop_is_not_paused_by_another_node(void)
{
    part_t stuck = {.name = "stuck", .subscribes = "flood", .holds = true};
    part_t source = {.name = "source", .publishes = "flood", .floods = FLOOD_LEN};
    troupe_topic_options_t options = TROUPE_TOPIC_OPTIONS_INIT;
    troupe_topic_t topic;
    options.slow_node = TROUPE_SLOW_NODE_DROP;
    start();
    REQUIRE_OK(troupe_topic_open(troupe_sim_node(sim, 0), "flood", 5, &options, &topic));
    spawn(&stuck, 1, 0);
    spawn(&source, 0, 0);
    troupe_sim_sleep(sim, STALL_MS / 2);
    CHECK_EQ_U64(source.sent, FLOOD_LEN);
    troupe_sim_destroy(&sim);
}

/* The hog's callback does not return, so the link has no credit left. */
static void a_priority_topic_passes_a_link_that_is_full(void)
{
    part_t hog = {.name = "hog", .subscribes = "flood", .work_ms = 500};
    part_t primer = {.name = "primer", .publishes = "flood", .floods = 4};
    part_t flood = {.name = "flood", .publishes = "flood", .floods = 700, .bursts = true};
    part_t sinks[] = {{.name = "a", .subscribes = "plain"}, {.name = "b", .subscribes = "urgent"}};
    part_t sources[] = {{.name = "a", .publishes = "plain", .floods = 1},
                        {.name = "b", .publishes = "urgent", .floods = 1}};
    troupe_topic_options_t options = TROUPE_TOPIC_OPTIONS_INIT;
    troupe_topic_t topic;
    options.priority = true;
    start();
    REQUIRE_OK(troupe_topic_open(troupe_sim_node(sim, 0), "urgent", 6, &options, &topic));
    spawn(&hog, 1, 0);
    spawn(&sinks[0], 1, 1);
    spawn(&sinks[1], 1, 1);
    spawn(&primer, 0, 0); /* Else the dispatcher may take much of the flood before the hog runs. */
    troupe_sim_sleep(sim, 20);
    CHECK_EQ_U64(hog.received, 4);
    spawn(&flood, 0, 0);
    troupe_sim_sleep(sim, 100);
    spawn(&sources[0], 0, 0);
    spawn(&sources[1], 0, 0);
    troupe_sim_sleep(sim, 50);
    CHECK_EQ_U64(sinks[0].received, 0);
    CHECK_EQ_U64(sinks[1].received, 1);
    hog.work_ms = 0;
    await(&sinks[0].received, 1);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_link_and_a_relay_lose_nothing_before_a_slow_actor),
    CHECK_CASE(a_thread_waits_behind_a_relay_and_a_link),
    CHECK_CASE(a_thread_waits_behind_forwarders_on_two_nodes),
    CHECK_CASE(a_sender_waits_for_a_slow_actor_on_its_own_dispatcher),
    CHECK_CASE(a_quiet_topic_passes_a_slow_subscriber_on_its_dispatcher),
    CHECK_CASE(actors_that_pause_each_other_do_not_wait_for_the_stall),
    CHECK_CASE(a_receiver_without_progress_is_reported_and_lets_its_senders_go),
    CHECK_CASE(a_hung_dispatcher_holds_its_senders_for_a_bounded_time),
    CHECK_CASE(a_topic_that_may_drop_is_not_paused_by_another_node),
    CHECK_CASE(a_priority_topic_passes_a_link_that_is_full),
};

CHECK_MAIN("simulator.flow", cases)
