/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Backlogs that are long enough to have an index, and changes that take the mediator several slices. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "base/random.h"
#include "support/check.h"

#define PATIENCE_MS 60000u
#define QUEUE_LEN 60u
#define NAMES 90u
#define MANY 10000u

typedef struct item {
    uint32_t topic, number;
} item_t;

static troupe_sim_t *sim;
static troupe_port_t *port;
static troupe_inbox_t *inbox;
static troupe_subscribe_options_t policy;
static troupe_ref_t silent; /* The inbox, which answers no ask. */
static troupe_ref_t asker;  /* Answering it lets the actor take one message. */
static item_t model[NAMES + 1];
static uint32_t model_len;
static uint32_t published;
static trp_random_t dice;

static void start(uint32_t nodes)
{
    const troupe_sim_options_t options = {.size = sizeof(options), .nodes = nodes};
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, 0), &port));
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, nodes > 0), NULL, &inbox));
}

static void finish(void)
{
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
    troupe_sim_destroy(&sim);
}

static const char *name_of(uint32_t topic)
{
    static char name[32];
    (void)snprintf(name, sizeof(name), "a.%u", topic);
    return name;
}

/* ---- backlogs -------------------------------------------------------------------------------- */

static void model_remove(uint32_t at)
{
    memmove(model + at, model + at + 1, (--model_len - at) * sizeof(*model));
}

/* The first place of the topic from `at` on, or `model_len`. */
static uint32_t model_find(uint32_t topic, uint32_t at)
{
    while (at < model_len && model[at].topic != topic) {
        at++;
    }
    return at;
}

/* The new message is the model's last. Its own topic loses a message if it has several, else the first such topic. */
static void model_drop(void)
{
    uint32_t topic = model[model_len - 1].topic;
    if (model_find(topic, 0) == model_len - 1) {
        uint32_t at = 0;
        while (at < model_len && model_find(model[at].topic, 0) == at) {
            at++;
        }
        if (at == model_len) {
            model_remove(0);
            return;
        }
        topic = model[at].topic;
    }

    const uint32_t first = model_find(topic, 0);
    const uint32_t second = model_find(topic, first + 1);
    model[first] = model[second];
    model_remove(second);
}

static void model_publish(uint32_t names)
{
    const item_t item = {(uint32_t)trp_random_below(&dice, names), ++published};
    const bool must_drop =
        policy.slow == TROUPE_SLOW_KEEP_LATEST ? model_find(item.topic, 0) < model_len : model_len == QUEUE_LEN;
    model[model_len++] = item;
    if (must_drop) {
        model_drop();
    }

    CHECK_OK(troupe_port_publish(port, name_of(item.topic), TROUPE_TYPE_BYTES, &item, sizeof(item), PATIENCE_MS));
}

static void model_take(const troupe_message_t *message)
{
    CHECK_EQ_U64(((const item_t *)message->body)->number, model[0].number);
    model_remove(0);
}

static troupe_err_t reader_resume(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state, (void)reply, (void)context;
    troupe_release(self);
    return TROUPE_OK;
}

/* The answer to its first ask waits at the end of the mailbox, from where the hold must fetch it. */
static troupe_err_t reader_on_own_answer(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state, (void)reply, (void)context;
    CHECK_OK(troupe_ask(self, silent, TROUPE_TYPE_BYTES, "", 0, PATIENCE_MS, reader_resume, NULL));
    asker = troupe_ask_last(self);
    return TROUPE_OK;
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (message->type.id == TROUPE_TYPE_BYTES.id) {
        model_take(message);
    }
    CHECK_OK(troupe_ask(self, silent, TROUPE_TYPE_BYTES, "", 0, PATIENCE_MS, reader_on_own_answer, NULL));
    CHECK_OK(troupe_tell(self, troupe_ask_last(self), TROUPE_TYPE_BYTES, "", 0));
    return troupe_hold(self, PATIENCE_MS);
}

static troupe_err_t reader_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state, (void)args;
    return troupe_subscribe_pattern(self, "a.*", 3, &policy);
}

static void take_by_actor(void)
{
    const uint32_t len = model_len;
    CHECK_OK(troupe_inbox_tell(inbox, asker, TROUPE_TYPE_BYTES, "", 0, PATIENCE_MS));
    troupe_sim_sleep(sim, 1);
    CHECK_EQ_U64(model_len, len - 1);
}

/* Now and then, a message is dropped that the reader has copied already. */
static bool on_letter(const troupe_letter_t *letter, void *context)
{
    (void)context;
    model_take(troupe_letter_message(letter));
    if (trp_random_below(&dice, 3) == 0) {
        model_publish(NAMES);
        troupe_sim_sleep(sim, 1);
    }
    return model_len > 0 && trp_random_below(&dice, 4) != 0;
}

static void take_by_inbox(void)
{
    troupe_letter_t *letter = NULL;
    if (trp_random_below(&dice, 2) == 0) {
        CHECK_OK(troupe_inbox_run(inbox, 0, on_letter, NULL));
        return;
    }
    REQUIRE_OK(troupe_inbox_receive(inbox, 0, &letter));
    model_take(troupe_letter_message(letter));
    troupe_letter_free(&letter);
}

static void follow_the_model(troupe_slow_t slow, void (*take)(void))
{
    static const troupe_behavior_t reader = {.size = sizeof(reader), .init = reader_init, .receive = reader_receive};
    troupe_ref_t ref;
    start(0);
    policy = (troupe_subscribe_options_t){.size = sizeof(policy), .slow = slow, .queue_len_max = QUEUE_LEN};
    model_len = 0;
    silent = troupe_inbox_ref(inbox);
    trp_random_seed(&dice, slow);
    REQUIRE_OK(take == take_by_inbox ? troupe_inbox_subscribe_pattern(inbox, "a.*", &policy)
                                     : troupe_node_spawn(troupe_sim_node(sim, 0), &reader, NULL, &ref));
    for (uint32_t round = 0; round < 40; round++) {
        for (uint64_t left = trp_random_below(&dice, 50); left > 0 && model_len > 0; left--) {
            take();
        }
        troupe_sim_sleep(sim, round % 8 == 0 ? 3000 : 1);
        for (uint64_t left = trp_random_below(&dice, 500); left > 0; left--) {
            model_publish(round % 3 == 0 ? 2 : NAMES);
        }
        troupe_sim_sleep(sim, 5);
    }
    finish();
}

static void keep_latest_keeps_the_newest_of_each_topic_in_its_place(void)
{
    follow_the_model(TROUPE_SLOW_KEEP_LATEST, take_by_actor);
    follow_the_model(TROUPE_SLOW_KEEP_LATEST, take_by_inbox);
}

static void drop_oldest_on_a_pattern_never_drops_the_newest(void)
{
    follow_the_model(TROUPE_SLOW_DROP_OLDEST, take_by_actor);
    follow_the_model(TROUPE_SLOW_DROP_OLDEST, take_by_inbox);
}

/* ---- slices ---------------------------------------------------------------------------------- */

static troupe_topic_t topic_of(troupe_node_t *node, uint32_t number)
{
    troupe_topic_t topic = {0};
    const char *name = name_of(number);
    CHECK_OK(troupe_topic_open(node, name, strlen(name), NULL, &topic));
    return topic;
}

static void expect_subscribers(uint32_t expected)
{
    troupe_node_t *node = troupe_sim_node(sim, 0);
    uint64_t sum = 0;
    for (uint32_t i = 0; i < MANY; i++) {
        troupe_topic_info_t info;
        REQUIRE_OK(troupe_topic_count(node, topic_of(node, i), &info));
        sum += info.subscribers_others;
    }
    CHECK_EQ_U64(sum, expected);
}

static void a_pattern_is_acknowledged_when_all_topics_know_it(void)
{
    const troupe_subscribe_options_t options = {.size = sizeof(options), .cluster = true};
    start(2);
    expect_subscribers(0);
    CHECK_OK(troupe_inbox_subscribe_pattern(inbox, "a.*", &options));
    expect_subscribers(MANY);
    CHECK_OK(troupe_inbox_subscribe_pattern(inbox, ">", NULL));
    CHECK_OK(troupe_inbox_unsubscribe_pattern(inbox, ">", NULL));
    CHECK_OK(troupe_inbox_subscribe_pattern(inbox, ">", NULL));
    CHECK_OK(troupe_inbox_unsubscribe_pattern(inbox, "a.*", NULL));
    CHECK_OK(troupe_inbox_subscribe_pattern(inbox, "*.7", &options));
    expect_subscribers(MANY + 1);
    finish();
}

static troupe_err_t collector_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state, (void)args;
    const troupe_subscribe_options_t options = {.size = sizeof(options), .no_ack = true};
    for (uint32_t i = 0; i < MANY; i++) {
        CHECK_OK(troupe_subscribe(self, topic_of(troupe_actor_node(self), i), &options));
    }
    return TROUPE_OK;
}

static void all_subscriptions_of_a_departed_node_go(void)
{
    static const troupe_behavior_t collector = {
        .size = sizeof(collector), .init = collector_init, .receive = reader_receive};
    troupe_ref_t ref;
    start(3);
    troupe_inbox_close(&inbox);
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, 1), &collector, NULL, &ref));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, 2), &collector, NULL, &ref));
    troupe_sim_sleep(sim, 5000);
    expect_subscribers(2 * MANY);
    REQUIRE_OK(troupe_sim_crash(sim, 2));
    troupe_sim_sleep(sim, 30000);
    expect_subscribers(MANY);
    REQUIRE_OK(troupe_sim_stop(sim, 1));
    troupe_sim_sleep(sim, 300);
    expect_subscribers(0);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(keep_latest_keeps_the_newest_of_each_topic_in_its_place),
    CHECK_CASE(drop_oldest_on_a_pattern_never_drops_the_newest),
    CHECK_CASE(a_pattern_is_acknowledged_when_all_topics_know_it),
    CHECK_CASE(all_subscriptions_of_a_departed_node_go),
};

CHECK_MAIN("simulator.many", cases)
