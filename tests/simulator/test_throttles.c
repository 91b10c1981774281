/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Senders remember that no throttle limits a topic, and dispatchers that a channel is idle. Neither may miss a change. */

#include <troupe/inbox.h>

#include "actor/flow/notice.h"
#include "actor/flow/sender/throttle.h"
#include "actor/runtime.h"
#include "simulator/stage.h"

#define TOPICS 200u /* Enough for a subscriber to limit them as a set. */
#define SIZE 1024u
#define BURST 200u
#define SENT_MAX 100000u

typedef enum sender_kind { BY_ACTOR, BY_NAME, BY_HANDLE } sender_kind_t;
typedef enum subscription_kind { TO_TOPIC, TO_TOPICS, TO_PATTERN, TO_GROUP } subscription_kind_t;

static struct throttles_scene {
    char names[TOPICS][16];
    troupe_topic_t topics[TOPICS];
    uint32_t topics_len;
    troupe_publish_options_t options;
    uint32_t sent;
    uint32_t got;      /* By the subscriber that keeps up, */
    uint32_t got_cold; /* and by the one that pauses. */
} scene;

static troupe_err_t flood_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_timer_every(self, 0, 1, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t flood_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                  const troupe_message_t *message TRP_UNUSED)
{
    for (uint32_t i = 0; i < BURST && !stage.is_over; i++) {
        const troupe_topic_t topic = scene.topics[scene.sent++ % scene.topics_len];
        CHECK_OK(scene.options.to == TROUPE_TO_GROUPS
                     ? troupe_publish_with(self, topic, &scene.options, TROUPE_TYPE_BLOB, zeros, SIZE)
                     : troupe_publish(self, topic, TROUPE_TYPE_BLOB, zeros, SIZE));
    }
    return TROUPE_OK;
}

/* Ends when flow control has refused a publish for 100 ms. */
static void flood_by_port(sender_kind_t sender)
{
    troupe_err_t err = TROUPE_OK;
    for (; err == TROUPE_OK && scene.sent < SENT_MAX; scene.sent++) {
        const uint32_t at = scene.sent % scene.topics_len;
        err = sender == BY_NAME
                  ? troupe_port_publish(stage.ports[0], scene.names[at], TROUPE_TYPE_BLOB, zeros, SIZE, 100)
                  : troupe_port_publish_with(stage.ports[0], scene.topics[at], &scene.options, TROUPE_TYPE_BLOB, zeros,
                                             SIZE, 100);
        if (scene.sent % BURST == 0) {
            stage_sleep(1);
        }
    }
    CHECK_ERR(err, TROUPE_EFULL);
}

static void subscribe_unread_inbox(subscription_kind_t kind)
{
    const troupe_subscribe_options_t group = {sizeof(group), .group = "g", .group_size = 1};
    troupe_inbox_t *inbox = stage_inbox(0, NULL);
    scene.topics_len = kind == TO_TOPICS || kind == TO_PATTERN ? TOPICS : 1;
    scene.options.to = kind == TO_GROUP ? TROUPE_TO_GROUPS : TROUPE_TO_SUBSCRIBERS;
    for (uint32_t i = 0; i < scene.topics_len; i++) {
        const int size = snprintf(scene.names[i], sizeof(scene.names[i]), "new.%u", i);
        REQUIRE_OK(troupe_topic_open(stage_node(0), scene.names[i], (size_t)size, NULL, &scene.topics[i]));
        REQUIRE_OK(kind == TO_PATTERN
                       ? TROUPE_OK
                       : troupe_inbox_subscribe(inbox, scene.names[i], kind == TO_GROUP ? &group : NULL));
    }
    REQUIRE_OK(kind == TO_PATTERN ? troupe_inbox_subscribe_pattern(inbox, "new.*", NULL) : TROUPE_OK);
}

/* The publishes that pass before a subscriber that reads nothing has stopped the sender. */
static uint32_t sent_until_limited(sender_kind_t sender, subscription_kind_t kind, bool is_throttled)
{
    static const troupe_behavior_t flood = {.size = sizeof(flood), .init = flood_init, .receive = flood_receive};
    scene = (struct throttles_scene){.options = TROUPE_PUBLISH_OPTIONS_INIT};
    stage_begin(1, 64 * MIB);
    (void)stage_inbox(0, "old");
    while (is_throttled &&
           troupe_port_publish(stage.ports[0], "old", TROUPE_TYPE_BLOB, zeros, SIZE, 100) == TROUPE_OK) {
    }
    subscribe_unread_inbox(kind);
    if (sender == BY_ACTOR) {
        (void)stage_spawn(0, &flood, NULL);
        stage_sleep(SENT_MAX / BURST);
    } else {
        flood_by_port(sender);
    }
    stage_end();
    return scene.sent;
}

static void a_new_throttle_limits_a_sender_as_soon_as_the_first_does(void)
{
    for (sender_kind_t sender = BY_ACTOR; sender <= BY_HANDLE; sender++) {
        const subscription_kind_t last = sender == BY_NAME ? TO_PATTERN : TO_GROUP;
        for (subscription_kind_t kind = TO_TOPIC; kind <= last; kind++) {
            const uint32_t as_first = sent_until_limited(sender, kind, false);
            CHECK_LE_U64(as_first, SENT_MAX / 2);
            CHECK_LE_U64(sent_until_limited(sender, kind, true), as_first + 2 * BURST);
        }
    }
}

static troupe_err_t grant_one_credit(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    const trp_notice_t notice = {
        .kind = TRP_NOTICE_CREDIT, .space = TRP_FLOW_TOPIC, .receiver = self->id, .credits = 1, .lease_ms = 10000};
    trp_notice_send(self->dispatcher, self->dispatcher->uid, &notice, trp_view_from_string("limited"));
    return TROUPE_OK;
}

/* The second publish to the free topic stamps the port as clear. The limited topic has credit for one publish. */
static void a_port_does_not_carry_a_clear_stamp_to_a_limited_topic(void)
{
    static const troupe_behavior_t granter = {sizeof(granter), .init = grant_one_credit, .receive = flood_receive};
    stage_begin(1, 64 * MIB);
    CHECK_OK(stage_publish(0, "other", SIZE));
    (void)stage_spawn(0, &granter, NULL);
    stage_sleep(10);
    CHECK_OK(stage_publish(0, "free", SIZE));
    CHECK_OK(stage_publish(0, "free", SIZE));
    CHECK_OK(stage_publish(0, "limited", SIZE));
    CHECK_ERR(stage_publish(0, "limited", SIZE), TROUPE_EFULL);
    stage_end();
}

/* ---- idle channels --------------------------------------------------------------------------- */

#define DISPATCHERS 70u /* Their channels need more than one word of bits. */

static void configure_many(uint32_t index, troupe_node_options_t *options, void *user TRP_UNUSED)
{
    options->dispatchers = index == 0 ? DISPATCHERS : 1;
    options->log_level = TROUPE_LOG_ERROR;
}

/* Passes the message on to the actor that its body names. */
static troupe_err_t relay_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    troupe_ref_t to;
    memcpy(&to, message->body, sizeof(to));
    scene.sent += troupe_ref_equal(to, troupe_self(self)) ? 1 : 0;
    return troupe_ref_equal(to, troupe_self(self)) ? TROUPE_OK
                                                   : troupe_tell(self, to, TROUPE_TYPE_BLOB, &to, sizeof(to));
}

/* Each channel is idle for hundreds of rounds between its two messages. */
static void a_dispatcher_hears_every_idle_channel_again(void)
{
    static const troupe_behavior_t relay = {.size = sizeof(relay), .receive = relay_receive};
    const troupe_sim_options_t options = {.size = sizeof(options), .nodes = 2, .configure = configure_many};
    troupe_ref_t relays[DISPATCHERS + 1];
    scene.sent = 0;
    stage = (struct stage){0};
    REQUIRE_OK(troupe_sim_create(&options, &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    REQUIRE_OK(troupe_port_open(stage_node(0), &stage.ports[0]));
    for (uint32_t i = 0; i <= DISPATCHERS; i++) {
        const troupe_spawn_options_t spawn = {sizeof(spawn), .place = TROUPE_PLACE(i % DISPATCHERS)};
        REQUIRE_OK(troupe_node_spawn(stage_node(i / DISPATCHERS), &relay, &spawn, &relays[i]));
    }
    for (uint32_t i = 0; i < 2 * TRP_ARRAY_LEN(relays); i++) {
        CHECK_OK(troupe_port_tell(stage.ports[0], relays[i % TRP_ARRAY_LEN(relays)], troupe_ref_none(),
                                  TROUPE_TYPE_BLOB, &relays[1], sizeof(relays[1]), 0));
        stage_sleep(20);
        CHECK_EQ_U64(scene.sent, i + 1);
    }
    stage_end();
}

/* Each grant comes alone, as it does from slow subscribers. */
static troupe_err_t count_settlements(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    const uint32_t receivers = 3200;
    trp_dispatcher_t *d = self->dispatcher;
    trp_throttles_t *throttles = &trp_runtime_core(d->runtime)->throttles;
    trp_notice_t notice = {.kind = TRP_NOTICE_CREDIT, .space = TRP_FLOW_TOPIC, .credits = 1, .lease_ms = 1000};
    trp_throttle_waiters_t waiters;
    trp_notice_request_t fetch;
    for (uint32_t round = 0; round < 2; round++) {
        scene.sent = 0;
        for (notice.receiver = 1; notice.receiver <= receivers; notice.receiver++) {
            (void)trp_throttles_update(throttles, d, d->uid, &notice, trp_view_from_string("news"));
            scene.sent += trp_throttles_settle(throttles, d->now, &waiters, &fetch);
        }
    }
    trp_throttles_miss_sweep(throttles);
    return TROUPE_OK;
}

/* Their node would otherwise be too busy to send its heartbeats. */
static void a_round_of_grants_from_many_receivers_visits_them_only_a_few_times(void)
{
    static const troupe_behavior_t counter = {sizeof(counter), .init = count_settlements, .receive = flood_receive};
    scene = (struct throttles_scene){0};
    stage_begin(1, 64 * MIB);
    REQUIRE_OK(troupe_node_spawn(stage_node(0), &counter, NULL, NULL));
    stage_sleep(10);
    CHECK(scene.sent > 0 && scene.sent <= 64);
    stage_end();
}

static troupe_err_t reader_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return stage_subscribe(self, "feed");
}

static troupe_err_t reader_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    scene.got++;
    return TROUPE_OK;
}

static troupe_err_t cold_wake(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                              void *context TRP_UNUSED)
{
    troupe_release(self);
    return TROUPE_OK;
}

/* Pauses at its first message, as if to load a cache. */
static troupe_err_t cold_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                 const troupe_message_t *message TRP_UNUSED)
{
    if (scene.got_cold++ > 0) {
        return TROUPE_OK;
    }
    TROUPE_TRY(troupe_hold(self, 30000));
    return troupe_sleep(self, 8000, cold_wake, NULL);
}

static void a_new_subscriber_that_pauses_does_not_slow_its_topic(void)
{
    static const troupe_behavior_t reader = {sizeof(reader), .init = reader_init, .receive = reader_receive};
    static const troupe_behavior_t cold = {sizeof(cold), .init = reader_init, .receive = cold_receive};
    scene = (struct throttles_scene){0};
    stage_begin(1, 1024 * MIB);
    (void)stage_spawn(0, &reader, NULL);
    (void)stage_spawn(0, &cold, NULL);
    stage_sleep(1000);
    const uint64_t begin_ns = trp_clock_now();
    while (scene.sent < 50000) { /* 5,000 a second, for 10 s. */
        REQUIRE_OK(stage_publish(0, "feed", 8));
        if (++scene.sent % 50 == 0) {
            stage_sleep(10);
        }
    }
    CHECK(trp_clock_now() - begin_ns < 12 * TRP_NS_PER_S);
    stage_sleep(1000);
    CHECK_EQ_U64(scene.got, scene.sent);
    CHECK_EQ_U64(scene.got_cold, scene.sent);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_new_subscriber_that_pauses_does_not_slow_its_topic),
    CHECK_CASE(a_round_of_grants_from_many_receivers_visits_them_only_a_few_times),
    CHECK_CASE(a_new_throttle_limits_a_sender_as_soon_as_the_first_does),
    CHECK_CASE(a_port_does_not_carry_a_clear_stamp_to_a_limited_topic),
    CHECK_CASE(a_dispatcher_hears_every_idle_channel_again),
};

CHECK_MAIN("simulator.throttles", cases)
