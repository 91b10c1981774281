/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node of test_recovery.py. A singleton turns each entry of `alarms` into a durable timer and an entry of `traced`.
 * With HOLD_A_TASK in the environment, a thread also takes an entry of `tasks`, and never finishes it.
 * With SHOW_TRACED, the singleton also reads `traced`, and prints the trace of each entry. */

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "expect.h"

#define HOUR_MS 3600000u

static void show_trace(const char *subject)
{
    const char *trace = troupe_trace_parent();
    (void)fprintf(stderr, "the %s has the trace %s\n", subject, trace != NULL ? trace : "none");
}

static troupe_err_t clock_set(const troupe_entry_t *entry, void *self)
{
    if (entry->message.size == 3 && memcmp(entry->message.body, "set", 3) == 0) {
        show_trace("entry");
        return TROUPE_OK;
    }
    EXPECT_OK(troupe_entity_timer_once(self, 1, HOUR_MS, TROUPE_TYPE_TEXT, "ring", 4));
    return troupe_entity_publish(self, "traced", NULL, TROUPE_TYPE_TEXT, "set", 3);
}

static troupe_err_t clock_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (!troupe_consumer_receive(self, message, clock_set, self)) {
        show_trace("timer");
    }
    return TROUPE_OK;
}

static troupe_err_t clock_start(troupe_actor_t *self, void *state)
{
    const troupe_consumer_options_t options = {.size = sizeof(options), .topic = "alarms", .name = "clock"};
    troupe_ref_t consumer;
    (void)state;
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): nothing sets a variable. */
    if (getenv("SHOW_TRACED") != NULL) {
        const troupe_consumer_options_t traced = {.size = sizeof(traced), .topic = "traced", .name = "clock"};
        EXPECT_OK(troupe_consumer_spawn(self, &traced, &consumer));
    }
    return troupe_consumer_spawn(self, &options, &consumer);
}

static troupe_err_t worker_hold(const troupe_entry_t *entry, void *context)
{
    (void)entry;
    (void)context;
    (void)fputs("the worker holds a task\n", stderr);
    (void)pause();
    return TROUPE_ESTOPPED;
}

static void *worker_main(void *node)
{
    const troupe_consumer_options_t options = {
        .size = sizeof(options), .topic = "tasks", .name = "own", .ack_timeout_ms = HOUR_MS};
    EXPECT_OK(troupe_consumer_run(node, &options, WAIT_MS, worker_hold, NULL));
    return NULL;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "clock", .state_size = 8, .receive = clock_receive};
    const troupe_kind_options_t options = {.size = sizeof(options),
                                           .name = "clock",
                                           .behavior = &behavior,
                                           .is_durable = true,
                                           .is_singleton = true,
                                           .start = clock_start};
    troupe_kind_t *kind = NULL;
    (void)config;
    (void)user;
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): nothing sets a variable. */
    if (getenv("HOLD_A_TASK") != NULL) {
        pthread_t thread;
        EXPECT(pthread_create(&thread, NULL, worker_main, node) == 0);
    }
    return troupe_kind_offer(node, &options, &kind);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
