/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node of tests/soak/faults.py. It offers the durable kind "ledger", whose entities store each message as an
 * event, and publish their reply to the durable topic "changes". Its client sends them a new value every 10 ms, never
 * retries, and prints:
 *
 *     sent VALUE
 *     acknowledged KEY COUNT VALUE EPOCH OWNER
 *     waited MILLISECONDS
 *
 * COUNT is the number of events that the entity has applied. The client sends nothing while the file exists that the
 * last argument names. */

#include <inttypes.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define LEDGER_KEYS 32
#define LEDGER_BULK_LEN 500
#define LEDGER_TEXT_SIZE 160
#define CLIENT_PERIOD_MS 10
#define CLIENT_TIMEOUT_MS 40000

typedef struct ledger {
    uint64_t count;
} ledger_t;

typedef struct client {
    uint64_t sent;
} client_t;

/* Set before the actors of each incarnation start. */
static troupe_kind_t *ledgers;
static uint64_t node_uid;
static const char *stop_file;

static uintptr_t now_ms(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uintptr_t)now.tv_sec * 1000 + (uintptr_t)now.tv_nsec / 1000000;
}

static troupe_err_t ledger_apply(troupe_actor_t *self, void *state, const troupe_message_t *event)
{
    (void)self;
    (void)event;
    ((ledger_t *)state)->count++;
    return TROUPE_OK;
}

static troupe_err_t ledger_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const ledger_t *ledger = state;
    const troupe_text_t key = troupe_entity_self(self).key;
    char event[LEDGER_TEXT_SIZE];
    char reply[2 * LEDGER_TEXT_SIZE];
    /* The test puts timers with these two sizes into the database. */
    if (message->size == 1) {
        troupe_err_t err = TROUPE_OK;
        for (int i = 0; i < LEDGER_BULK_LEN && err == TROUPE_OK; i++) {
            err = troupe_entity_publish(self, "bulk", NULL, TROUPE_TYPE_TEXT, "entry", 5);
        }
        return err;
    }
    if (message->size == 0) {
        const troupe_err_t err = ledger->count > 0 ? troupe_entity_delete(self) : TROUPE_OK;
        troupe_stop(self);
        return err;
    }
    int size = snprintf(event, sizeof(event), "%.*s %" PRIu64 " %016" PRIx64, (int)message->size,
                        (const char *)message->body, troupe_entity_epoch(self), node_uid);
    const troupe_err_t err = troupe_entity_append(self, TROUPE_TYPE_TEXT, event, (size_t)size);
    if (err != TROUPE_OK) {
        return err;
    }
    size = snprintf(reply, sizeof(reply), "%.*s %" PRIu64 " %s", (int)key.size, key.data, ledger->count, event);
    (void)troupe_reply(self, TROUPE_TYPE_TEXT, reply, (size_t)size); /* The client's node may be gone. */
    return troupe_entity_publish(self, "changes", NULL, TROUPE_TYPE_TEXT, reply, (size_t)size);
}

static const troupe_behavior_t ledger_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "ledger",
    .state_size = sizeof(ledger_t),
    .receive = ledger_receive,
};

static troupe_err_t client_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self;
    (void)state;
    (void)printf("waited %" PRIuPTR "\n", now_ms() - (uintptr_t)context);
    if (reply->error == TROUPE_OK) {
        (void)printf("acknowledged %.*s\n", (int)reply->message.size, (const char *)reply->message.body);
    }
    return TROUPE_OK;
}

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_timer_every(self, 1, CLIENT_PERIOD_MS, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t client_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    client_t *client = state;
    char key[LEDGER_TEXT_SIZE];
    char value[LEDGER_TEXT_SIZE];
    (void)message;
    if (access(stop_file, F_OK) == 0) {
        return TROUPE_OK;
    }
    client->sent++;
    (void)snprintf(key, sizeof(key), "key-%" PRIu64, client->sent % LEDGER_KEYS);
    const int size = snprintf(value, sizeof(value), "value-%016" PRIx64 "-%" PRIu64, node_uid, client->sent);
    (void)printf("sent %s\n", value);
    /* A refused value is one that is never acknowledged. */
    (void)troupe_entity_ask(self, troupe_entity(ledgers, key), TROUPE_TYPE_TEXT, value, (size_t)size, CLIENT_TIMEOUT_MS,
                            client_on_reply, (void *)now_ms());
    return TROUPE_OK;
}

static const troupe_behavior_t client_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "client",
    .state_size = sizeof(client_t),
    .init = client_init,
    .receive = client_receive,
};

static troupe_err_t ledger_setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    troupe_kind_options_t options = TROUPE_KIND_OPTIONS_INIT;
    (void)config;
    (void)user;
    options.name = "ledger";
    options.behavior = &ledger_behavior;
    options.is_durable = true;
    options.apply = ledger_apply;
    node_uid = troupe_node_uid(node);
    const troupe_err_t err = troupe_kind_offer(node, &options, &ledgers);
    return err == TROUPE_OK ? troupe_node_spawn(node, &client_behavior, NULL, NULL) : err;
}

int main(int argc, char **argv)
{
    stop_file = argv[argc - 1];
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    return troupe_main(argc, argv, ledger_setup, NULL);
}
