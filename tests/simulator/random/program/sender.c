/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Senders: an actor, a series of actors, or a thread with a port. Each sends a burst on every tick. A sender that is
 * held back still sends all its bursts. */

#include <string.h>

#include "simulator/random/program/deliveries.h"

#define SENDER_TICK_MS 10u
#define SENDER_REQUEST_MS 400u

typedef struct sender {
    step_t *step;
    uint32_t ticks_left;
    uint32_t requests_open;
    bool has_child;
} sender_t;

static uint32_t sender_burst(const step_t *step)
{
    static const uint32_t lens[] = {1, 10, 50};
    const uint32_t len = lens[step->choices[STEP_SPEED]];
    return step->choices[STEP_TOPIC] == TOPIC_REQUESTS && len > 10 ? 10 : len;
}

static uint32_t sender_ticks(const step_t *step)
{
    const uint32_t ticks = (uint32_t)(step->end_ms - step->begin_ms) / SENDER_TICK_MS + 1;
    const uint32_t ticks_max = PROGRAM_SENDS_MAX / sender_burst(step);
    return ticks < ticks_max ? ticks : ticks_max;
}

static const troupe_publish_options_t *sender_options(const step_t *step)
{
    static const troupe_publish_options_t jobs = {.size = sizeof(jobs), .to = TROUPE_TO_GROUPS};
    return step->choices[STEP_TOPIC] == TOPIC_JOBS ? &jobs : NULL;
}

static const troupe_history_retention_t retention = {.len_max = 4 * PROGRAM_SENDS_MAX};

static size_t sender_size(const step_t *step)
{
    return step->choices[STEP_POLICY] ? sizeof(body_t) : sizeof(uint32_t);
}

/* A step sends one message at a time. */
static const body_t *sender_body(const step_t *step, uint32_t number)
{
    static body_t bodies[TRP_PLAN_FAULTS_MAX];
    bodies[step->index].number = number;
    return &bodies[step->index];
}

/* ---- an actor -------------------------------------------------------------------------------- */

static troupe_err_t actor_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *number)
{
    (void)self;
    ((sender_t *)state)->requests_open--;
    deliveries_answer((uint32_t)(uintptr_t)number, reply->error);
    return TROUPE_OK;
}

static void actor_send(troupe_actor_t *self, sender_t *sender)
{
    const step_t *step = sender->step;
    const uint32_t number = deliveries_begin(step);
    if (step->choices[STEP_TOPIC] == TOPIC_REQUESTS) {
        sender->requests_open +=
            STEP_TRY(step, troupe_request(self, step_topic(step), NULL, TROUPE_TYPE_BYTES, &number, sizeof(number),
                                          SENDER_REQUEST_MS, actor_on_reply, (void *)(uintptr_t)number));
    } else if (step->choices[STEP_TOPIC] == TOPIC_HISTORY
                   ? STEP_TRY(step,
                              troupe_history_append(self, (troupe_text_t){step_topic(step), strlen(step_topic(step))},
                                                    &retention, TROUPE_TYPE_BYTES, &number, sizeof(number)))
                   : STEP_TRY(step, troupe_publish_with(self, step->topic, sender_options(step), TROUPE_TYPE_BYTES,
                                                        sender_body(step, number), sender_size(step)))) {
        deliveries_accept(number);
    }
}

static troupe_err_t actor_init(troupe_actor_t *self, void *state, const void *args)
{
    step_t *step = *(step_t *const *)args;
    *(sender_t *)state = (sender_t){.step = step, .ticks_left = sender_ticks(step)};
    return troupe_timer_every(self, 1, SENDER_TICK_MS, TROUPE_TYPE_TEXT, "", 0);
}

/* A brief actor sends one burst, and stops. */
static troupe_err_t brief_init(troupe_actor_t *self, void *state, const void *args)
{
    sender_t sender = {.step = *(step_t *const *)args};
    (void)state;
    for (uint32_t i = 0; i < sender_burst(sender.step); i++) {
        actor_send(self, &sender);
    }
    troupe_stop(self);
    return TROUPE_OK;
}

static troupe_err_t actor_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)self;
    (void)signal;
    ((sender_t *)state)->has_child = false;
    return TROUPE_OK;
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    sender_t *sender = state;
    (void)message;
    if (sender->has_child) {
        return TROUPE_OK;
    }
    if (sender->ticks_left > 0 && sender->step->choices[STEP_STYLE] == SENDER_BRIEF_ACTORS &&
        sender->step->choices[STEP_TOPIC] != TOPIC_REQUESTS) {
        static const troupe_behavior_t brief = {.size = sizeof(brief), .init = brief_init, .receive = actor_receive};
        const troupe_spawn_options_t options = {
            .size = sizeof(options), .args = &sender->step, .args_size = sizeof(step_t *)};
        sender->ticks_left--;
        sender->has_child = STEP_TRY(sender->step, troupe_spawn(self, &brief, &options, NULL));
    } else if (sender->ticks_left > 0) {
        sender->ticks_left--;
        for (uint32_t i = 0; i < sender_burst(sender->step); i++) {
            actor_send(self, sender);
        }
    } else if (sender->requests_open == 0) {
        troupe_stop(self);
    }
    return TROUPE_OK;
}

static void actor_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    sender_t *sender = state;
    (void)reason;
    if (sender->step->choices[STEP_VARIANT] && sender->step->choices[STEP_TOPIC] != TOPIC_REQUESTS) {
        actor_send(self, sender);
    }
    sender->step->has_actor = false;
}

static const troupe_behavior_t actor_behavior = {.size = sizeof(troupe_behavior_t),
                                                 .state_size = sizeof(sender_t),
                                                 .init = actor_init,
                                                 .receive = actor_receive,
                                                 .signal = actor_signal,
                                                 .stop = actor_stop};

/* ---- a thread -------------------------------------------------------------------------------- */

/* Whether a fault can have made a member unlinked. A confirmed publish must then report that. */
static bool may_be_unlinked(void)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        if (fault->kind < PLAN_READER && fault->duration_ms >= PROGRAM_UNLINKED_MS &&
            record_now() >= fault->at_ms + PROGRAM_UNLINKED_MS) {
            return true;
        }
    }
    return false;
}

/* Returns false if the node takes no more. */
static bool thread_send(const step_t *step, troupe_port_t *port)
{
    const troupe_confirm_options_t confirm = {
        .size = sizeof(confirm), .timeout_ms = PROGRAM_PATIENCE_MS / 2, .to_groups = sender_options(step) != NULL};
    const uint32_t number = deliveries_begin(step);
    const body_t *body = sender_body(step, number);
    troupe_err_t err = TROUPE_OK;
    if (step->choices[STEP_TOPIC] == TOPIC_HISTORY) {
        err = troupe_port_history_append(port, step_topic(step), &retention, TROUPE_TYPE_BYTES, body, sender_size(step),
                                         PROGRAM_PATIENCE_MS);
    } else if (step->choices[STEP_STYLE] == SENDER_CONFIRMED) {
        err = troupe_port_publish_confirmed(port, step->topic, &confirm, TROUPE_TYPE_BYTES, body, sender_size(step),
                                            NULL);
        if (err == TROUPE_EUNREACHABLE && may_be_unlinked()) {
            return true;
        }
    } else {
        err = troupe_port_publish_with(port, step->topic, sender_options(step), TROUPE_TYPE_BYTES, body,
                                       sender_size(step), PROGRAM_PATIENCE_MS);
    }
    if (err == TROUPE_OK) {
        deliveries_accept(number);
    }
    return err == TROUPE_ENOSUBSCRIBER || (err == TROUPE_ETIMEOUT && program.quitting != 0) ||
           step_try(step, err, "a port's publish");
}

void sender_run(step_t *step, troupe_node_t *node)
{
    if (step->choices[STEP_STYLE] == SENDER_ACTOR || step->choices[STEP_STYLE] == SENDER_BRIEF_ACTORS ||
        step->choices[STEP_TOPIC] == TOPIC_REQUESTS) {
        step_run_actor(step, node, &actor_behavior);
        return;
    }
    troupe_port_t *port = NULL;
    bool goes_on = true;
    for (uint32_t left = sender_ticks(step); left > 0 && goes_on; left--) {
        goes_on = port != NULL || STEP_TRY(step, troupe_port_open(node, &port));
        for (uint32_t i = 0; i < sender_burst(step) && goes_on; i++) {
            goes_on = thread_send(step, port);
        }
        if (step->choices[STEP_STYLE] == SENDER_BRIEF_PORTS) {
            troupe_port_close(&port);
        }
        troupe_sim_sleep(record.sim, SENDER_TICK_MS);
    }
    troupe_port_close(&port);
}
