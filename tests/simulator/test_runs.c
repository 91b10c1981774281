/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Like messages in a row cross a link as one envelope, and behave as if each had come alone. A name that is
 * used once crosses it without being interned. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define SENT 3000u
#define BODY_MAX 2100u
#define TOPIC "runs"

typedef enum habit { HABIT_READ, HABIT_STASH, HABIT_FORWARD, HABIT_STOP, HABIT_FAIL } habit_t;

typedef struct receiver {
    habit_t habit;
    bool subscribes;
    const char *pattern;
    bool with_topic;
    troupe_ref_t ref;
    troupe_ref_t next;
    uint32_t calls;
    uint32_t received;
} receiver_t;

static troupe_sim_t *sim;
static struct {
    troupe_ref_t ref;
    troupe_ref_t to; /* None: it publishes. */
    troupe_type_t type;
    size_t size;
    uint32_t uses;     /* Not 0: it publishes so often to each of many names. */
    bool is_thread;    /* It does so through a port. */
    uint64_t names[2]; /* Interned on each node in the end. */
} sender;

static void fill(uint8_t *body, uint32_t number)
{
    for (size_t i = 0; i < sender.size; i++) {
        body[i] = (uint8_t)((number >> i % 4 * 8) + i);
    }
}

static troupe_topic_t topic_of(troupe_actor_t *self)
{
    troupe_topic_t topic;
    REQUIRE_OK(troupe_topic_open(troupe_actor_node(self), TOPIC, strlen(TOPIC), NULL, &topic));
    return topic;
}

static troupe_err_t sender_init(troupe_actor_t *self, void *state, const void *args)
{
    const troupe_topic_t topic = topic_of(self);
    uint8_t body[BODY_MAX];
    (void)state;
    (void)args;
    sender.ref = troupe_self(self);
    for (uint32_t i = 0; i < SENT; i++) {
        char name[16];
        fill(body, i);
        if (sender.uses > 0) {
            const int size = snprintf(name, sizeof(name), "once.%u", i / sender.uses);
            CHECK_OK(troupe_publish_name(self, name, (size_t)size, sender.type, body, sender.size));
            continue;
        }
        CHECK_OK(troupe_ref_is_none(sender.to) ? troupe_publish(self, topic, sender.type, body, sender.size)
                                               : troupe_tell(self, sender.to, sender.type, body, sender.size));
    }
    return TROUPE_OK;
}

static troupe_err_t receiver_init(troupe_actor_t *self, void *state, const void *args)
{
    receiver_t *receiver = *(receiver_t **)state = *(receiver_t *const *)args;
    const troupe_subscribe_options_t options = {
        .size = sizeof(options), .no_ack = true, .with_topic = receiver->with_topic};
    if (receiver->pattern != NULL) {
        return troupe_subscribe_pattern(self, receiver->pattern, strlen(receiver->pattern), &options);
    }
    return receiver->subscribes ? troupe_subscribe(self, topic_of(self), &options) : TROUPE_OK;
}

static troupe_err_t receiver_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    receiver_t *receiver = *(receiver_t **)state;
    uint8_t body[BODY_MAX];
    receiver->calls++;
    if (receiver->habit == HABIT_FORWARD) {
        return troupe_forward(self, receiver->next);
    }
    if (receiver->habit == HABIT_STASH && receiver->calls > 40 && receiver->calls <= 90) {
        CHECK_OK(troupe_stash(self));
        return TROUPE_OK;
    }
    uint32_t number = receiver->received++;
    if (receiver->habit == HABIT_STASH && number >= 40 && number <= 90) {
        number = number == 40 ? 90 : number - 1; /* The one that ends the stash overtakes it. */
        troupe_unstash_all(self);
    }
    fill(body, number);
    REQUIRE(message->size == sender.size && memcmp(message->body, body, sender.size) == 0);
    REQUIRE(troupe_ref_equal(message->sender, sender.ref) && (uintptr_t)message->body % 8 == 0);
    if (receiver->habit == HABIT_STOP && receiver->received == 50) {
        troupe_stop(self);
    }
    return receiver->habit == HABIT_FAIL && receiver->received == 50 ? TROUPE_EFAILED : TROUPE_OK;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->dispatchers = 3;
    options->log_level = TROUPE_LOG_ERROR;
}

static void start(size_t size)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.nodes = 2;
    options.configure = configure;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    sender.to = troupe_ref_none();
    sender.type = TROUPE_TYPE_BYTES;
    sender.size = size;
    sender.uses = 0;
    sender.is_thread = false;
}

static void spawn(receiver_t *receiver, uint32_t dispatcher)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .state_size = sizeof(receiver_t *),
                                               .init = receiver_init,
                                               .receive = receiver_receive};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &receiver;
    options.args_size = sizeof(receiver_t *);
    options.place = TROUPE_PLACE(dispatcher);
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, 1), &behavior, &options, &receiver->ref));
}

static void sender_run(troupe_node_t *node, void *)
{
    troupe_port_t *port = nullptr;
    REQUIRE_OK(troupe_port_open(node, &port));

    for (uint32_t i = 0; i < SENT; i++) {
        char name[16];
        uint8_t body[BODY_MAX];
        (void)snprintf(name, sizeof(name), "once.%u", i / sender.uses);
        fill(body, i);
        CHECK_OK(troupe_port_publish(port, name, sender.type, body, sender.size, 5000));
    }
    troupe_port_close(&port);
}

/* Sends all, ends the simulation, and returns the drops of the receiving node. */
static uint64_t send_all(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .init = sender_init, .receive = receiver_receive};
    troupe_stats_t stats = {.size = sizeof(stats)};
    uint64_t dropped = 0;
    troupe_sim_sleep(sim, 1000);
    if (sender.is_thread) {
        REQUIRE_OK(troupe_sim_thread(sim, 0, sender_run, nullptr));
    } else {
        REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, 0), &behavior, NULL, NULL));
    }
    troupe_sim_sleep(sim, 5000);
    REQUIRE_OK(troupe_node_stats(troupe_sim_node(sim, 1), 5000, &stats));
    for (size_t i = 0; i < TROUPE_DROP_LEN; i++) {
        dropped += stats.user.dropped[i];
    }
    for (uint32_t i = 0; i < 2; i++) {
        troupe_pubsub_stats_t pubsub = {.size = sizeof(pubsub)};
        REQUIRE_OK(troupe_pubsub_stats(troupe_sim_node(sim, i), &pubsub));
        sender.names[i] = pubsub.names;
    }
    CHECK_EQ_U64(stats.user.in_flight, 0);
    CHECK_EQ_U64(stats.user.made + stats.user.received, stats.user.taken + stats.user.handed_over + dropped);
    troupe_sim_destroy(&sim);
    return dropped;
}

static void bodies_of_any_size_arrive_whole_and_in_order(void)
{
    static const size_t sizes[] = {0, 1, 16, 23, 24, 32, 33, 1001, 2048, 2049};
    for (size_t i = 0; i < 3 * sizeof(sizes) / sizeof(sizes[0]); i++) {
        receiver_t first = {.subscribes = i % 3 > 0};
        receiver_t second = {.subscribes = i % 3 > 1};
        start(sizes[i / 3]);
        spawn(&first, 1);
        spawn(&second, 2);
        sender.to = first.subscribes ? troupe_ref_none() : first.ref;
        CHECK_EQ_U64(send_all(), 0);
        CHECK_EQ_U64(first.received, SENT);
        CHECK_EQ_U64(second.received, second.subscribes ? SENT : 0);
    }
}

static void a_receiver_may_stash_forward_or_fail_within_a_run(void)
{
    static const habit_t habits[] = {HABIT_STASH, HABIT_FORWARD, HABIT_FAIL};
    for (size_t i = 0; i < 6; i++) {
        receiver_t receiver = {.habit = habits[i / 2], .subscribes = i % 2 == 1};
        receiver_t last = {0};
        start(32);
        spawn(&last, i % 2);
        receiver.next = last.ref;
        spawn(&receiver, 0);
        sender.to = receiver.subscribes ? troupe_ref_none() : receiver.ref;
        CHECK_EQ_U64(send_all(), 0);
        CHECK_EQ_U64(receiver.received + last.received, SENT);
    }
}

static void the_rest_of_a_run_is_counted_when_its_receivers_stop(void)
{
    for (uint32_t subscribers = 0; subscribers <= 2; subscribers++) {
        receiver_t first = {.habit = HABIT_STOP, .subscribes = subscribers > 0};
        receiver_t second = {.habit = HABIT_STOP, .subscribes = subscribers > 1};
        start(32);
        spawn(&first, 0);
        spawn(&second, 1);
        sender.to = first.subscribes ? troupe_ref_none() : first.ref;
        const uint64_t dropped = send_all();
        CHECK_EQ_U64(first.received, 50);
        CHECK_GE_U64(dropped, SENT - 50);
        CHECK_LE_U64(dropped, (second.subscribes ? 2u : 1u) * (SENT - 50));
    }
}

static void each_message_of_a_run_without_a_receiver_is_counted(void)
{
    receiver_t receiver = {0};
    start(32);
    spawn(&receiver, 0);
    sender.to = (troupe_ref_t){receiver.ref.node, receiver.ref.id | UINT64_C(100) << 56};
    CHECK_EQ_U64(send_all(), SENT);
}

static void a_name_is_interned_at_its_second_use(void)
{
    for (uint32_t round = 0; round < 6; round++) {
        const uint32_t uses = 1 + round / 2;
        receiver_t receiver = {.pattern = "once.*"};
        start(32);
        spawn(&receiver, 1);
        sender.uses = uses;
        sender.is_thread = round % 2 == 1;
        CHECK_EQ_U64(send_all(), 0);
        CHECK_EQ_U64(receiver.received, SENT);
        CHECK_EQ_U64(sender.names[0] >= SENT / uses, uses > 1);
        CHECK_EQ_U64(sender.names[1] >= SENT / uses, uses > 1);
    }
}

static void a_name_that_is_used_once_reaches_any_subscribers(void)
{
    for (uint32_t kind = 0; kind < 4; kind++) {
        receiver_t first = {.pattern = "once.*", .with_topic = kind == 0};
        receiver_t second = {.pattern = kind == 0 ? "other.*" : kind == 1 ? "once.*" : "once.>"};
        start(32);
        spawn(&first, 1);
        spawn(&second, kind == 3 ? 2 : 1);
        sender.uses = 1;
        CHECK_EQ_U64(send_all(), 0);
        CHECK_EQ_U64(first.received, SENT);
        CHECK_EQ_U64(second.received, kind > 0 ? SENT : 0);
    }
}

static void names_that_are_used_once_are_counted_when_their_subscriber_stops(void)
{
    receiver_t receiver = {.habit = HABIT_STOP, .pattern = "once.*"};
    start(32);
    spawn(&receiver, 1);
    sender.uses = 1;
    CHECK_EQ_U64(send_all(), SENT - 50);
}

static const check_case_t cases[] = {
    CHECK_CASE(bodies_of_any_size_arrive_whole_and_in_order),
    CHECK_CASE(a_receiver_may_stash_forward_or_fail_within_a_run),
    CHECK_CASE(the_rest_of_a_run_is_counted_when_its_receivers_stop),
    CHECK_CASE(each_message_of_a_run_without_a_receiver_is_counted),
    CHECK_CASE(a_name_is_interned_at_its_second_use),
    CHECK_CASE(a_name_that_is_used_once_reaches_any_subscribers),
    CHECK_CASE(names_that_are_used_once_are_counted_when_their_subscriber_stops),
};

CHECK_MAIN("simulator.runs", cases)
