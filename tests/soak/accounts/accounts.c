/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node of tests/soak/books.py. It offers the durable kind "account", and works on
 * the durable topic "transfers", whose entries are:
 *
 *     ID FROM TO AMOUNT
 *
 * The worker debits one account, credits the other, and then acknowledges the entry. An account stores each booking as
 * the event "ID AMOUNT", and answers a repeat from memory. While the file exists that the last argument
 * names, the worker fails new entries and delays its acknowledgements. */

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define BANK_IDS 65536u
#define BANK_TEXT_SIZE 64
#define BANK_TIMEOUT_MS 3000
#define BANK_DELAY_MS 10
#define BANK_BOOKING_US 2000 /* The work must last until the failover. */

typedef struct account {
    bool is_booked[BANK_IDS];
} account_t;

typedef struct transfer {
    troupe_lease_t lease;
    long id;
    long accounts[2];
    long amount;
    int booked;
} transfer_t;

static const troupe_consumer_options_t consumer = {.size = sizeof(consumer),
                                                   .topic = "transfers",
                                                   .name = "books",
                                                   .window = 16,
                                                   .ack_timeout_ms = 10000,
                                                   .tries_max = TROUPE_CONSUMER_TRIES_UNLIMITED,
                                                   .backoff_ms = 10};
static const char *pause_file;
static troupe_kind_t *accounts; /* Set before the worker of each incarnation starts. */

static void parse(const troupe_message_t *message, long *const *numbers, size_t len)
{
    char text[BANK_TEXT_SIZE];
    char *next = text;
    (void)snprintf(text, sizeof(text), "%.*s", (int)message->size, (const char *)message->body);
    for (size_t i = 0; i < len; i++) {
        *numbers[i] = strtol(next, &next, 10);
    }
}

static bool *account_find(account_t *account, const troupe_message_t *booking)
{
    long id = 0;
    parse(booking, (long *[]){&id}, 1);
    return &account->is_booked[id % BANK_IDS];
}

static troupe_err_t account_apply(troupe_actor_t *self, void *state, const troupe_message_t *event)
{
    (void)self;
    *account_find(state, event) = true;
    return TROUPE_OK;
}

static troupe_err_t account_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)usleep(BANK_BOOKING_US);
    (void)troupe_reply(self, TROUPE_TYPE_TEXT, "ok", 2); /* The worker's node may be gone. */
    return *account_find(state, message) ? TROUPE_OK
                                         : troupe_entity_append(self, TROUPE_TYPE_TEXT, message->body, message->size);
}

static void worker_book(troupe_actor_t *self, transfer_t *transfer);

/* After an error, the entry times out. */
static void worker_acknowledge(troupe_actor_t *self, const troupe_lease_t *lease)
{
    if (access(pause_file, F_OK) == 0) {
        (void)troupe_timer_once(self, (uint32_t)lease->seq, BANK_DELAY_MS, TROUPE_TYPE_BYTES, lease, sizeof(*lease));
    } else {
        (void)troupe_consumer_tell(self, &consumer, *lease, TROUPE_LEASE_DONE);
    }
}

static void worker_retry(troupe_actor_t *self, transfer_t *transfer)
{
    (void)troupe_consumer_tell(self, &consumer, transfer->lease, TROUPE_LEASE_RETRY);
    free(transfer);
}

static troupe_err_t worker_on_booked(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    transfer_t *transfer = context;
    (void)state;
    if (reply->error != TROUPE_OK) {
        worker_retry(self, transfer);
    } else if (++transfer->booked == 2) {
        worker_acknowledge(self, &transfer->lease);
        free(transfer);
    } else {
        worker_book(self, transfer);
    }
    return TROUPE_OK;
}

static void worker_book(troupe_actor_t *self, transfer_t *transfer)
{
    char key[BANK_TEXT_SIZE];
    char booking[BANK_TEXT_SIZE];
    (void)snprintf(key, sizeof(key), "account-%ld", transfer->accounts[transfer->booked]);
    const int size = snprintf(booking, sizeof(booking), "%ld %ld", transfer->id,
                              transfer->booked == 0 ? -transfer->amount : transfer->amount);
    if (troupe_entity_ask(self, troupe_entity(accounts, key), TROUPE_TYPE_TEXT, booking, (size_t)size, BANK_TIMEOUT_MS,
                          worker_on_booked, transfer) != TROUPE_OK) {
        worker_retry(self, transfer);
    }
}

static troupe_err_t worker_on_entry(const troupe_entry_t *entry, void *context)
{
    transfer_t *transfer = access(pause_file, F_OK) != 0 ? calloc(1, sizeof(*transfer)) : NULL;
    if (transfer == NULL || troupe_entry_keep(entry, &transfer->lease) != TROUPE_OK) {
        free(transfer);
        return TROUPE_EFAILED;
    }
    parse(&entry->message, (long *[]){&transfer->id, &transfer->accounts[0], &transfer->accounts[1], &transfer->amount},
          4);
    worker_book(context, transfer);
    return TROUPE_OK;
}

static troupe_err_t worker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_consumer_spawn(self, &consumer, NULL);
}

static troupe_err_t worker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (!troupe_consumer_receive(self, message, worker_on_entry, self)) {
        worker_acknowledge(self, message->body);
    }
    return TROUPE_OK;
}

static troupe_err_t bank_setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t account = {
        .size = sizeof(account), .name = "account", .state_size = sizeof(account_t), .receive = account_receive};
    static const troupe_behavior_t worker = {
        .size = sizeof(worker), .name = "worker", .init = worker_init, .receive = worker_receive};
    const troupe_kind_options_t options = {
        .size = sizeof(options), .name = "account", .behavior = &account, .is_durable = true, .apply = account_apply};
    (void)config;
    (void)user;
    const troupe_err_t err = troupe_kind_offer(node, &options, &accounts);
    return err == TROUPE_OK ? troupe_node_spawn(node, &worker, NULL, NULL) : err;
}

int main(int argc, char **argv)
{
    pause_file = argv[argc - 1];
    return troupe_main(argc, argv, bank_setup, NULL);
}
