/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A slow screen that drops messages, and its feed of busy and quiet topics. Both are on one node.
 *
 * The feed numbers its messages. So when the screen sees a number, all earlier messages have arrived, and each topic
 * that has an unseen one among them waits. That makes the invariant `fair` independent of time. */

#include <stdio.h>

#include "simulator/random/program/program.h"

constexpr uint32_t SCREEN_TOPICS = 24;
constexpr uint32_t SCREEN_BUSY_TOPICS = 4;
constexpr uint32_t SCREEN_BACKLOG_LEN = 64;
constexpr uint32_t SCREEN_TICKS_MAX = 400;
constexpr uint32_t SCREEN_BURST_MAX = 12;
constexpr uint32_t SCREEN_NAME_SIZE = 32;

typedef struct screen_price {
    uint32_t topic;
    uint32_t number;
    uint8_t filling[32]; /* Sizes vary. */
} screen_price_t;

typedef struct screen {
    step_t *step;
    bool is_subscribed;
    bool has_feed_ended;
    uint32_t published;
    uint32_t arrived;               /* The highest number that the screen has seen. */
    uint32_t seen[SCREEN_TOPICS];   /* Each topic's last number. */
    uint32_t newest[SCREEN_TOPICS]; /* The same among the messages that have arrived. */
    uint32_t passed[SCREEN_TOPICS]; /* The messages that the screen has taken while the topic waits. */
    uint8_t topics[SCREEN_TICKS_MAX * (SCREEN_BUSY_TOPICS * SCREEN_BURST_MAX + 1) + 1]; /* By number. */
} screen_t;

static screen_t screens[TRP_PLAN_FAULTS_MAX];

static troupe_slow_t screen_policy(const step_t *step)
{
    static const troupe_slow_t policies[] = {TROUPE_SLOW_KEEP_LATEST, TROUPE_SLOW_DROP_OLDEST, TROUPE_SLOW_MAILBOX};
    return policies[step->choices[STEP_POLICY]];
}

/* A publish that never waits is dropped at the receiver's own bound, because the test cannot know any other. */
static uint32_t screen_bound(const step_t *step)
{
    return screen_policy(step) == TROUPE_SLOW_MAILBOX ? SCREEN_BACKLOG_LEN : 0;
}

static troupe_subscribe_options_t screen_options(const step_t *step)
{
    return (troupe_subscribe_options_t){.slow = screen_policy(step), .queue_len_max = SCREEN_BACKLOG_LEN};
}

static void screen_see(screen_t *screen, const screen_price_t *price)
{
    const step_t *step = screen->step;
    EXPECT("order", price->number > screen->seen[price->topic], "screen %u sees %u after %u", step->index,
           price->number, screen->seen[price->topic]);
    record.outcome->messages++;
    screen->seen[price->topic] = price->number;
    screen->passed[price->topic] = 0;

    const uint32_t len = screen_policy(step) == TROUPE_SLOW_KEEP_LATEST ? SCREEN_TOPICS : SCREEN_BACKLOG_LEN;
    for (uint32_t topic = 0; topic < SCREEN_TOPICS; topic++) {
        if (topic != price->topic && screen->newest[topic] > screen->seen[topic]) {
            screen->passed[topic]++;
            EXPECT_UNLESS(excuse_if(step_is_cut_short(step), EXCUSE_ENDED), "fair", screen->passed[topic] < len,
                          "screen %u takes %u messages while topic %u waits", step->index, len, topic);
        }
    }

    while (screen->arrived < price->number) {
        screen->arrived++;
        screen->newest[screen->topics[screen->arrived]] = screen->arrived;
    }
}

/* ---- the feed -------------------------------------------------------------------------------- */

static bool screen_publish(screen_t *screen, troupe_node_t *node, troupe_port_t *port, uint32_t index)
{
    const step_t *step = screen->step;
    char name[SCREEN_NAME_SIZE];
    const int size = snprintf(name, sizeof(name), "screen.%u.%u", step->index, index);
    troupe_topic_t topic;
    if (!STEP_TRY(step, troupe_topic_open(node, name, (size_t)size, nullptr, &topic))) {
        return false;
    }

    screen->published++;
    screen->topics[screen->published] = (uint8_t)index;
    const screen_price_t price = {.topic = index, .number = screen->published};
    const troupe_publish_options_t options = {.never_wait = screen_policy(step) == TROUPE_SLOW_MAILBOX};
    const troupe_err_t err = troupe_port_publish_with(port, topic, &options, TROUPE_TYPE_BYTES, &price,
                                                      sizeof(price) - price.number % 5, PROGRAM_PATIENCE_MS);
    troupe_topic_close(node, &topic);
    return step_try(step, err, "a screen's feed");
}

/* While the screen takes one message, each busy topic gets a burst. Every other time, a quiet topic gets one message. */
static void screen_feed(troupe_node_t *node, void *user)
{
    static const uint32_t bursts[] = {1, 3, SCREEN_BURST_MAX};
    screen_t *screen = user;
    const step_t *step = screen->step;
    troupe_port_t *port = nullptr;

    bool goes_on = STEP_TRY(step, troupe_port_open(node, &port));
    for (uint32_t tick = 0; goes_on && tick < SCREEN_TICKS_MAX && record_now() < step->end_ms; tick++) {
        for (uint32_t i = 0; goes_on && i < SCREEN_BUSY_TOPICS * bursts[step->choices[STEP_SPEED]]; i++) {
            goes_on = screen_publish(screen, node, port, i % SCREEN_BUSY_TOPICS);
        }
        if (goes_on && tick % 2 == 0) {
            const uint32_t quiet = SCREEN_BUSY_TOPICS + tick / 2 % (SCREEN_TOPICS - SCREEN_BUSY_TOPICS);
            goes_on = screen_publish(screen, node, port, quiet);
        }
        troupe_sim_sleep(record.sim, PROGRAM_SLOW_MS);
    }

    troupe_port_close(&port);
    screen->has_feed_ended = true;
}

/* ---- an actor -------------------------------------------------------------------------------- */

static troupe_err_t screen_draw(void *)
{
    troupe_sim_sleep(record.sim, PROGRAM_SLOW_MS);
    return TROUPE_OK;
}

static troupe_err_t screen_on_drawn(troupe_actor_t *self, void *, troupe_err_t, void *)
{
    if (self != nullptr) {
        troupe_release(self);
    }
    return TROUPE_OK;
}

static troupe_err_t screen_init(troupe_actor_t *self, void *state, const void *args)
{
    screen_t *screen = *(screen_t *const *)args;
    *(screen_t **)state = screen;

    char pattern[SCREEN_NAME_SIZE];
    const int size = snprintf(pattern, sizeof(pattern), "screen.%u.*", screen->step->index);
    const troupe_subscribe_options_t options = screen_options(screen->step);
    STEP_TRY(screen->step, troupe_subscribe_pattern(self, pattern, (size_t)size, &options));
    return TROUPE_OK;
}

static troupe_err_t screen_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    screen_t *screen = *(screen_t **)state;
    if (message->type.id != TROUPE_TYPE_BYTES.id) {
        screen->is_subscribed = true;
        return TROUPE_OK;
    }

    screen_see(screen, message->body);
    if (STEP_TRY(screen->step, troupe_offload(self, screen_draw, screen_on_drawn, nullptr))) {
        MUST(troupe_hold(self, PROGRAM_PATIENCE_MS));
    }
    return TROUPE_OK;
}

static void screen_run_actor(screen_t *screen, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {
        .state_size = sizeof(screen_t *), .init = screen_init, .receive = screen_receive};
    const step_t *step = screen->step;
    const troupe_spawn_options_t options = {
        .args = &screen, .args_size = sizeof(screen_t *), .mailbox_len_max = screen_bound(step)};
    if (!STEP_TRY(step, troupe_node_spawn(node, &behavior, &options, nullptr))) {
        return;
    }

    while (!screen->is_subscribed && !step_is_cut_short(step)) {
        troupe_sim_sleep(record.sim, PROGRAM_SLOW_MS);
    }
    screen_feed(node, screen);
}

/* ---- a thread -------------------------------------------------------------------------------- */

static void screen_run_inbox(screen_t *screen, troupe_inbox_t *inbox)
{
    const step_t *step = screen->step;
    char pattern[SCREEN_NAME_SIZE];
    (void)snprintf(pattern, sizeof(pattern), "screen.%u.*", step->index);
    const troupe_subscribe_options_t options = screen_options(step);
    if (!STEP_TRY(step, troupe_inbox_subscribe_pattern(inbox, pattern, &options)) ||
        !STEP_TRY(step, troupe_sim_thread(record.sim, step->host, screen_feed, screen))) {
        return;
    }

    while (!screen->has_feed_ended) {
        troupe_letter_t *letter = nullptr;
        if (troupe_inbox_receive(inbox, 0, &letter) == TROUPE_OK) {
            screen_see(screen, troupe_letter_message(letter)->body);
            troupe_letter_free(&letter);
        }
        troupe_sim_sleep(record.sim, PROGRAM_SLOW_MS);
    }
}

void screen_run(step_t *step, troupe_node_t *node)
{
    screen_t *screen = &screens[step->index];
    *screen = (screen_t){.step = step};

    troupe_inbox_t *inbox = nullptr;
    if (step->choices[STEP_STYLE] == 0) {
        screen_run_actor(screen, node);
    } else if (STEP_TRY(step,
                        troupe_inbox_open(node, TROUPE_WITH(inbox, .queue_len_max = screen_bound(step)), &inbox))) {
        screen_run_inbox(screen, inbox);
        troupe_inbox_close(&inbox);
    }
}
