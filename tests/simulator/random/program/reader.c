/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Readers: an actor, or a thread with an inbox. Both answer requests. */

#include <string.h>

#include "simulator/random/program/deliveries.h"

#define READER_STASH_MS 100u
#define READER_QUIET_MS 200u

enum { READER_TIMER_END = 1, READER_TIMER_UNSTASH };

typedef struct reader {
    step_t *step;
    bool has_read;
    bool is_stashing;
    bool is_leaving;
    troupe_ref_t asker; /* The sender of the request in progress. */
    uint32_t number;
    troupe_history_position_t position;
} reader_t;

static const char *const patterns[TOPICS] = {"news.*", "priority.>", "jobs.*", "requests.>", NULL};

static troupe_subscribe_options_t reader_options(const step_t *step)
{
    const bool has_group = step_has_group(step);
    return (troupe_subscribe_options_t){.size = sizeof(troupe_subscribe_options_t),
                                        .group = has_group ? "g" : NULL,
                                        .group_size = has_group,
                                        .cluster = true,
                                        .slow = (troupe_slow_t)step->choices[STEP_POLICY],
                                        .queue_len_max = 16,
                                        .drain = step->choices[STEP_ENDING] == ENDING_DRAIN};
}

static const troupe_history_options_t follow_options = {.size = sizeof(follow_options), .last = 100};

static bool reader_follows(const step_t *step)
{
    return step->choices[STEP_TOPIC] == TOPIC_HISTORY;
}

/* Whether it ends its subscription and reads the rest. */
static bool reader_is_tidy(const step_t *step)
{
    return !reader_follows(step) &&
           (step->choices[STEP_ENDING] == ENDING_UNSUBSCRIBE || step->choices[STEP_ENDING] == ENDING_DRAIN);
}

static void reader_on_unsubscribed(step_t *step, const troupe_pubsub_ack_t *ack)
{
    step->has_drained = step->choices[STEP_ENDING] == ENDING_DRAIN && ack->error == TROUPE_OK;
}

/* Returns the body of a history's entry, or NULL for another event. */
static const void *reader_follow(reader_t *reader, const troupe_history_event_t *event)
{
    const troupe_history_position_t *last = &reader->position;
    if (event->kind == TROUPE_HISTORY_CAUGHT_UP) {
        deliveries_set_subscribed(reader->step, !reader->is_leaving);
    } else if (event->kind == TROUPE_HISTORY_ENTRY && last->epoch != 0) {
        EXPECT("history", event->position.epoch == last->epoch && event->position.seq == last->seq + 1,
               "reader %u gets an entry out of turn, without a gap", reader->step->index);
    }
    reader->position = event->position;
    return event->kind == TROUPE_HISTORY_ENTRY ? event->body : NULL;
}

/* Returns how long the message takes. `event` is NULL unless it is a history's. */
static uint32_t reader_take(reader_t *reader, const troupe_message_t *message, const troupe_history_event_t *event)
{
    const void *body = event != NULL ? reader_follow(reader, event) : message->body;
    if (body == NULL) {
        return 0;
    }
    const uint32_t speed = reader->step->choices[STEP_SPEED];
    const bool is_stuck = speed == SPEED_STUCK && !reader->has_read;
    reader->has_read = true;
    reader->asker = message->sender;
    reader->number = deliveries_see(reader->step, body);
    return is_stuck ? PROGRAM_STUCK_MS : speed == SPEED_SLOW ? PROGRAM_SLOW_MS : 0;
}

/* ---- an actor -------------------------------------------------------------------------------- */

static void actor_subscribe(troupe_actor_t *self, const step_t *step, bool is_on)
{
    const troupe_subscribe_options_t options = reader_options(step);
    const char *pattern = patterns[step->choices[STEP_TOPIC]];
    if (reader_follows(step)) {
        const troupe_text_t name = {step_topic(step), strlen(step_topic(step))};
        STEP_TRY(step, troupe_history_subscribe(self, name, &follow_options, NULL));
    } else if (step->choices[STEP_VARIANT]) {
        STEP_TRY(step, (is_on ? troupe_subscribe_pattern : troupe_unsubscribe_pattern)(self, pattern, strlen(pattern),
                                                                                       &options));
    } else {
        STEP_TRY(step, (is_on ? troupe_subscribe : troupe_unsubscribe)(self, step->topic, &options));
    }
}

static void actor_set_timer(troupe_actor_t *self, uint8_t key, uint64_t delay_ms)
{
    MUST(troupe_timer_once(self, key, delay_ms, TROUPE_TYPE_TEXT, &key, sizeof(key)));
}

static troupe_err_t actor_init(troupe_actor_t *self, void *state, const void *args)
{
    step_t *step = *(step_t *const *)args;
    *(reader_t *)state = (reader_t){.step = step, .is_stashing = step->choices[STEP_STYLE] == READER_STASH};
    step->ref = troupe_self(self);
    actor_subscribe(self, step, true);
    actor_set_timer(self, READER_TIMER_UNSTASH, READER_STASH_MS);
    if (step->end_ms != UINT64_MAX) {
        actor_set_timer(self, READER_TIMER_END, step->end_ms - step->begin_ms);
    }
    return TROUPE_OK;
}

static troupe_err_t actor_work(void *duration_ms)
{
    troupe_sim_sleep(record.sim, (uintptr_t)duration_ms);
    return TROUPE_OK;
}

static troupe_err_t actor_finish(troupe_actor_t *self, void *state, troupe_err_t result, void *context)
{
    const reader_t *reader = state;
    (void)result;
    (void)context;
    if (self == NULL) {
        return TROUPE_OK;
    }
    troupe_release(self);
    if (reader->step->choices[STEP_TOPIC] == TOPIC_REQUESTS) {
        STEP_TRY(reader->step,
                 troupe_tell(self, reader->asker, TROUPE_TYPE_BYTES, &reader->number, sizeof(reader->number)));
    }
    return TROUPE_OK;
}

static void actor_on_timer(troupe_actor_t *self, reader_t *reader, uint8_t key)
{
    reader->is_stashing = false;
    troupe_unstash_all(self);
    if (key != READER_TIMER_END) {
        return;
    }
    reader->is_leaving = true;
    deliveries_set_subscribed(reader->step, false);
    if (reader_is_tidy(reader->step)) {
        actor_subscribe(self, reader->step, false);
    } else {
        troupe_stop(self);
    }
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    reader_t *reader = state;
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        actor_on_timer(self, reader, *(const uint8_t *)message->body);
    } else if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        const troupe_pubsub_ack_t *ack = message->body;
        deliveries_set_subscribed(reader->step, ack->error == TROUPE_OK && !reader->is_leaving);
        if (ack->answer == TROUPE_PUBSUB_UNSUBSCRIBED) {
            reader_on_unsubscribed(reader->step, ack);
            troupe_stop(self);
        }
    } else if (reader->is_stashing) {
        MUST(troupe_stash(self));
    } else {
        troupe_history_event_t event;
        const uintptr_t duration_ms =
            reader_take(reader, message, troupe_history_read(self, message, &event) ? &event : NULL);
        if (duration_ms == 0) {
            return actor_finish(self, state, TROUPE_OK, NULL);
        }
        if (STEP_TRY(reader->step, troupe_offload(self, actor_work, actor_finish, (void *)duration_ms))) {
            MUST(troupe_hold(self, PROGRAM_PATIENCE_MS));
        }
    }
    return TROUPE_OK;
}

static void actor_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    ((reader_t *)state)->step->has_actor = false;
    ((reader_t *)state)->step->is_ending = true;
}

static const troupe_behavior_t actor_behavior = {.size = sizeof(troupe_behavior_t),
                                                 .state_size = sizeof(reader_t),
                                                 .init = actor_init,
                                                 .receive = actor_receive,
                                                 .stop = actor_stop};

/* ---- a thread -------------------------------------------------------------------------------- */

static troupe_err_t closer_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    troupe_inbox_close(*(troupe_inbox_t * *const *)args);
    troupe_stop(self);
    return TROUPE_OK;
}

static void thread_close_in_callback(const step_t *step, troupe_node_t *node, troupe_inbox_t **inbox)
{
    static const troupe_behavior_t closer = {.size = sizeof(closer), .init = closer_init, .receive = actor_receive};
    const troupe_spawn_options_t options = {.size = sizeof(options), .args = &inbox, .args_size = sizeof(inbox)};
    STEP_TRY(step, troupe_node_spawn(node, &closer, &options, NULL));
}

static troupe_err_t thread_read(reader_t *reader, troupe_inbox_t *inbox)
{
    troupe_letter_t *letter = NULL;
    troupe_err_t err = troupe_inbox_receive(inbox, READER_QUIET_MS, &letter);
    if (err != TROUPE_OK) {
        return err;
    }
    const troupe_message_t *message = troupe_letter_message(letter);
    troupe_history_event_t event;
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        reader_on_unsubscribed(reader->step, message->body);
        troupe_letter_free(&letter);
        return TROUPE_ENOENT;
    }
    troupe_sim_sleep(record.sim,
                     reader_take(reader, message, troupe_inbox_history_read(inbox, message, &event) ? &event : NULL));
    troupe_letter_free(&letter);
    if (reader->step->choices[STEP_TOPIC] == TOPIC_REQUESTS) {
        STEP_TRY(reader->step, troupe_inbox_tell(inbox, reader->asker, TROUPE_TYPE_BYTES, &reader->number,
                                                 sizeof(reader->number), PROGRAM_PATIENCE_MS));
    }
    return TROUPE_OK;
}

static void thread_run(step_t *step, troupe_node_t *node, troupe_inbox_t **inbox)
{
    const troupe_subscribe_options_t options = reader_options(step);
    const bool is_pattern = step->choices[STEP_VARIANT] && !reader_follows(step);
    const char *name = is_pattern ? patterns[step->choices[STEP_TOPIC]] : step_topic(step);
    reader_t reader = {.step = step};
    step->ref = troupe_inbox_ref(*inbox);
    if (reader_follows(step)) {
        STEP_TRY(step, troupe_inbox_history_subscribe(*inbox, name, &follow_options, NULL));
    } else {
        deliveries_set_subscribed(step, STEP_TRY(step, (is_pattern ? troupe_inbox_subscribe_pattern
                                                                   : troupe_inbox_subscribe)(*inbox, name, &options)));
    }
    while (record_now() < step->end_ms && thread_read(&reader, *inbox) != TROUPE_ESTOPPED) {
    }
    deliveries_set_subscribed(step, false);
    if (reader_is_tidy(step)) {
        const bool is_draining = STEP_TRY(step, (is_pattern ? troupe_inbox_unsubscribe_pattern
                                                            : troupe_inbox_unsubscribe)(*inbox, name, &options)) &&
                                 options.drain;
        for (troupe_err_t err = TROUPE_OK; err == TROUPE_OK || (is_draining && err == TROUPE_ETIMEOUT);) {
            err = thread_read(&reader, *inbox);
        }
    } else if (step->choices[STEP_ENDING] == ENDING_CALLBACK) {
        step->is_ending = true;
        thread_close_in_callback(step, node, inbox);
    }
}

void reader_run(step_t *step, troupe_node_t *node)
{
    troupe_inbox_t *inbox = NULL;
    if (step->choices[STEP_STYLE] != READER_INBOX) {
        step_run_actor(step, node, &actor_behavior);
    } else if (STEP_TRY(step, troupe_inbox_open(node, NULL, &inbox))) {
        thread_run(step, node, &inbox);
        step->is_ending = true;
        troupe_inbox_close(&inbox);
    }
}
