/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The guest with which test_guests.py records leases. For each topic, a thread takes the first entries, and says so.
 * Three threads keep their entries and never settle them. The fourth takes one entry alone, and stays in its
 * callback. */

#include <pthread.h>

#include "expect.h"

#define HOUR_MS 3600000u

typedef struct holder {
    const char *topic;
    troupe_entry_fn take;
    uint32_t batch_len;
    uint64_t last_seq;
    troupe_node_t *node;
} holder_t;

static troupe_err_t holder_keep(const troupe_entry_t *entry, void *context)
{
    const holder_t *holder = context;
    troupe_lease_t lease;
    EXPECT_OK(troupe_entry_keep(entry, &lease));
    return entry->seq == holder->last_seq ? TROUPE_EEND : TROUPE_OK;
}

static troupe_err_t holder_work(const troupe_entry_t *entry, void *context)
{
    (void)entry;
    (void)context;
    (void)fputs("the worker has begun\n", stderr);
    (void)pause();
    return TROUPE_EEND;
}

static void *holder_main(void *context)
{
    const holder_t *holder = context;
    const troupe_consumer_options_t options = {.size = sizeof(options),
                                               .topic = holder->topic,
                                               .name = "work",
                                               .batch_len = holder->batch_len,
                                               .ack_timeout_ms = HOUR_MS};
    EXPECT_OK(troupe_consumer_run(holder->node, &options, HOUR_MS, holder->take, context));
    (void)fprintf(stderr, "the worker of %s has ended\n", holder->topic);
    return NULL;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static holder_t holders[] = {{.topic = "alone", .take = holder_work},
                                 {.topic = "kept", .take = holder_keep, .batch_len = 1, .last_seq = 1},
                                 {.topic = "run", .take = holder_keep, .batch_len = 8, .last_seq = 8},
                                 {.topic = "many", .take = holder_keep, .batch_len = 1, .last_seq = 80}};
    (void)config;
    (void)user;
    for (size_t i = 0; i < sizeof(holders) / sizeof(holders[0]); i++) {
        pthread_t thread;
        holders[i].node = node;
        EXPECT(pthread_create(&thread, NULL, holder_main, &holders[i]) == 0);
    }
    return TROUPE_OK;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
