/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The program with which test_queue.py and test_letters.py record what no command can write.
 *
 * As a server, it has an entity that publishes a delayed entry and an entry with an id through its outbox. As a guest,
 * it has three workers: one gives its entries up, one chooses the delay of a retry, and one stays in the first entry of
 * its batch. */

#include <pthread.h>

#include "expect.h"

#define HOUR_MS 3600000u
#define RETRY_MS (49u * 24u * HOUR_MS)

typedef struct worker {
    const char *topic;
    troupe_entry_fn take;
    troupe_node_t *node;
} worker_t;

static troupe_err_t worker_give_up(const troupe_entry_t *entry, void *context)
{
    (void)context;
    (void)troupe_entry_fail(entry, "no price in €");
    return troupe_entry_give_up(entry);
}

static troupe_err_t worker_retry(const troupe_entry_t *entry, void *context)
{
    (void)context;
    return troupe_entry_retry(entry, RETRY_MS);
}

static troupe_err_t worker_stay(const troupe_entry_t *entry, void *context)
{
    (void)entry;
    (void)context;
    (void)sleep(HOUR_MS / 1000); /* NOLINT(concurrency-mt-unsafe): Linux uses no signal for it. */
    return TROUPE_OK;
}

static void *worker_main(void *context)
{
    const worker_t *worker = context;
    const troupe_consumer_options_t options = {
        .size = sizeof(options), .topic = worker->topic, .name = "work", .batch_len = 8, .ack_timeout_ms = HOUR_MS};
    EXPECT_OK(troupe_consumer_run(worker->node, &options, HOUR_MS, worker->take, NULL));
    return NULL;
}

static void workers_start(troupe_node_t *node)
{
    static worker_t workers[] = {{.topic = "dead", .take = worker_give_up},
                                 {.topic = "retried", .take = worker_retry},
                                 {.topic = "leased", .take = worker_stay}};
    for (size_t i = 0; i < sizeof(workers) / sizeof(workers[0]); i++) {
        pthread_t thread;
        workers[i].node = node;
        EXPECT(pthread_create(&thread, NULL, worker_main, &workers[i]) == 0);
    }
}

static troupe_err_t clerk_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const troupe_entry_options_t delayed = {.size = sizeof(delayed), .delay_ms = TROUPE_ENTRY_DELAY_MAX_MS};
    const troupe_entry_options_t with_id = {.size = sizeof(with_id), .id = troupe_text_from("notice")};
    (void)state;
    (void)message;
    TROUPE_TRY(troupe_entity_publish(self, "held", &delayed, TROUPE_TYPE_TEXT, "next year", 9));
    return troupe_entity_publish(self, "held", &with_id, TROUPE_TYPE_TEXT, "now", 3);
}

static troupe_err_t clerk_restore(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static void clerk_start(troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .name = "clerk", .receive = clerk_receive};
    const troupe_kind_options_t options = {
        .size = sizeof(options), .name = "clerk", .behavior = &behavior, .is_durable = true, .restore = clerk_restore};
    troupe_kind_t *clerks = NULL;
    troupe_inbox_t *inbox = NULL;
    EXPECT_OK(troupe_kind_offer(node, &options, &clerks));
    EXPECT_OK(troupe_inbox_open(node, NULL, &inbox));
    EXPECT_OK(troupe_inbox_entity_tell(inbox, troupe_entity(clerks, "ann"), TROUPE_TYPE_TEXT, "go", 2, WAIT_MS));
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)user;
    if (troupe_config_node_options(config)->guest) {
        workers_start(node);
    } else {
        clerk_start(node);
    }
    return TROUPE_OK;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
