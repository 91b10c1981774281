/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program on troupe_main with a check, metrics, a hub, a service and a singleton. `troupe tell` gives
 * /user/shop these commands:
 *
 *     subscriber NAME TOPIC MICROSECONDS   starts /user/shop/NAME, which takes so long for each message
 *                                          TOPIC may be several, with commas between them
 *     screen NAME PATTERN MICROSECONDS     the same, but it keeps only the latest message of each topic
 *     ticker NAME TOPIC MILLISECONDS       starts /user/shop/NAME, which publishes at that interval
 *     publisher NAME TOPIC 0               starts /user/shop/NAME, which publishes as fast as it may
 *     market NAME PREFIX COUNT             the same, but to so many topics, 20 times a second
 *     worker NAME TOPIC MICROSECONDS       starts a thread as a worker of that consumer, which takes so long for a job
 *     rejecter NAME TOPIC 0                the same, but each job becomes a dead letter
 *     retrier NAME TOPIC 0                 the same, but each job fails and is tried again
 *     hoard - - COUNT                      starts so many actors that never stop
 *     block - - MICROSECONDS               holds its dispatcher, once `troupe tell` has had time to end
 *     unready - - 1                        makes the check fail; 0 lets it pass
 *
 * A subscriber fails on the body "bad", and answers requests. A deposit takes a microsecond for each cent. */

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "bank.troupe.h"

typedef struct order {
    char verb[16];
    char name[64];
    char topic[256];
    unsigned long number;
    troupe_node_t *node; /* For a worker. */
} order_t;

static _Atomic bool is_unready;

static troupe_err_t subscriber_init(troupe_actor_t *self, void *state, const void *args)
{
    order_t *order = memcpy(state, args, sizeof(*order));
    if (strcmp(order->verb, "screen") == 0) {
        return troupe_subscribe_pattern(self, order->topic, strlen(order->topic),
                                        TROUPE_WITH(subscribe, .slow = TROUPE_SLOW_KEEP_LATEST));
    }

    char *rest = order->topic;
    for (const char *name = NULL; (name = strsep(&rest, ",")) != NULL;) {
        troupe_topic_t topic;
        TROUPE_TRY(troupe_topic_open(troupe_actor_node(self), name, strlen(name), NULL, &topic));
        TROUPE_TRY(troupe_subscribe(self, topic, NULL));
    }
    return TROUPE_OK;
}

static troupe_err_t subscriber_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const order_t *order = state;
    if (order->number > 0) {
        (void)usleep((useconds_t)order->number);
    }
    if (troupe_ref_is_ask(message->sender)) {
        return troupe_tell(self, message->sender, TROUPE_TYPE_TEXT, "done", 4);
    }
    return message->size == 3 && memcmp(message->body, "bad", 3) == 0 ? TROUPE_EFAILED : TROUPE_OK;
}

static troupe_err_t publisher_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const order_t *order = state;
    (void)message;
    for (unsigned long i = 0; i < order->number; i++) {
        char name[sizeof(order->topic) + 24];
        const int size = snprintf(name, sizeof(name), "%s.%lu", order->topic, i);
        (void)!troupe_publish_name(self, name, (size_t)size, TROUPE_TYPE_TEXT, "x", 1);
    }
    for (int i = 0; order->number == 0 && i < 100; i++) {
        (void)!troupe_publish_name(self, order->topic, strlen(order->topic), TROUPE_TYPE_TEXT, "x", 1);
    }
    (void)usleep(order->number > 0 ? 50000 : 2000);
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t publisher_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(order_t));
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t ticker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const order_t *order = state;
    (void)message;
    (void)!troupe_publish_name(self, order->topic, strlen(order->topic), TROUPE_TYPE_TEXT, "x", 1);
    return TROUPE_OK;
}

static troupe_err_t ticker_init(troupe_actor_t *self, void *state, const void *args)
{
    const order_t *order = memcpy(state, args, sizeof(*order));
    return troupe_timer_every(self, 1, order->number, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t worker_handle(const troupe_entry_t *entry, void *context)
{
    const order_t *order = context;
    (void)entry;
    (void)usleep((useconds_t)order->number);
    return strcmp(order->verb, "worker") == 0 ? TROUPE_OK : TROUPE_EFAILED;
}

static void *worker_run(void *context)
{
    const order_t *order = context;
    const uint32_t tries_max = strcmp(order->verb, "retrier") == 0 ? 0 : 1;
    const troupe_consumer_options_t *options =
        TROUPE_WITH(consumer, .topic = order->topic, .name = order->name, .tries_max = tries_max);
    (void)!troupe_consumer_run(order->node, options, 3600000, worker_handle, context);
    free(context);
    return NULL;
}

static troupe_err_t worker_start(troupe_actor_t *self, const order_t *order)
{
    pthread_t thread;
    order_t *copy = malloc(sizeof(*copy));
    if (copy == NULL) {
        return TROUPE_ENOMEM;
    }
    *copy = *order;
    copy->node = troupe_actor_node(self);
    if (pthread_create(&thread, NULL, worker_run, copy) != 0) {
        free(copy);
        return TROUPE_ESYSTEM;
    }
    (void)pthread_detach(thread);
    return TROUPE_OK;
}

static troupe_err_t control_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    static const troupe_behavior_t subscriber = {.size = sizeof(troupe_behavior_t),
                                                 .name = "subscriber",
                                                 .state_size = sizeof(order_t),
                                                 .init = subscriber_init,
                                                 .receive = subscriber_receive};
    static const troupe_behavior_t publisher = {.size = sizeof(troupe_behavior_t),
                                                .name = "publisher",
                                                .state_size = sizeof(order_t),
                                                .init = publisher_init,
                                                .receive = publisher_receive};
    static const troupe_behavior_t ticker = {.size = sizeof(troupe_behavior_t),
                                             .name = "ticker",
                                             .state_size = sizeof(order_t),
                                             .init = ticker_init,
                                             .receive = ticker_receive};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    order_t order;
    char text[512];
    int end = 0;
    (void)state;
    (void)snprintf(text, sizeof(text), "%.*s", (int)message->size, (const char *)message->body);
    if (sscanf(text, "%15s %63s %255s %n", order.verb, order.name, order.topic, &end) != 3) {
        return TROUPE_EINVAL;
    }
    order.number = strtoul(text + end, NULL, 10);
    if (strcmp(order.verb, "block") == 0 && message->sender.id != troupe_self(self).id) {
        return troupe_timer_once(self, 1, 300, message->type, message->body, message->size);
    }
    if (strcmp(order.verb, "block") == 0) {
        (void)usleep((useconds_t)order.number);
    } else if (strcmp(order.verb, "hoard") == 0) {
        static const troupe_behavior_t cart = {sizeof(cart), "cart", 4096, .receive = subscriber_receive};
        for (unsigned long i = 0; i < order.number; i++) {
            (void)!troupe_spawn(self, &cart, NULL, &(troupe_ref_t){0});
        }
    } else if (strcmp(order.verb, "worker") == 0 || strcmp(order.verb, "rejecter") == 0 ||
               strcmp(order.verb, "retrier") == 0) {
        return worker_start(self, &order);
    } else if (strcmp(order.verb, "unready") == 0) {
        is_unready = order.number != 0;
    } else {
        options.name = order.name;
        options.args = &order;
        options.args_size = sizeof(order);
        const troupe_behavior_t *sender = order.verb[0] == 't' ? &ticker : &publisher;
        return troupe_spawn(self, order.verb[0] == 's' ? &subscriber : sender, &options, &(troupe_ref_t){0});
    }
    return TROUPE_OK;
}

static const char *check_database(void *user)
{
    (void)user;
    return is_unready ? "no connection" : NULL;
}

static double read_length(void *user)
{
    return (double)strlen(user) / 2;
}

static troupe_err_t add_metric(troupe_node_t *node, const char *name, char *state)
{
    const troupe_metric_t metric = {sizeof(metric), name, "With a \\ and\na line.", read_length, state, "state", state};
    return troupe_monitor_add_metric(node, &metric);
}

static troupe_err_t deposit(troupe_actor_t *self, void *state, troupe_call_t *call, const bank_money_t *money)
{
    (void)self;
    (void)state;
    (void)usleep((useconds_t)money->cents);
    return bank_teller_deposit_reply(call, money);
}

static troupe_err_t sign_in(troupe_actor_t *self, void *state, troupe_call_t *call, const bank_customer_t *customer)
{
    (void)self;
    (void)state;
    (void)call;
    (void)customer;
    return TROUPE_EPERM;
}

/* The singleton is durable if the node has a store. A guest cannot host it. */
static troupe_err_t offer_clock(troupe_node_t *node, troupe_config_t *config)
{
    if (troupe_config_node_options(config)->guest) {
        return TROUPE_OK;
    }
    static const troupe_behavior_t clock = {.size = sizeof(troupe_behavior_t),
                                            .name = "clock",
                                            .receive = subscriber_receive,
                                            .state_size = sizeof(order_t)};
    troupe_store_info_t store = {.size = sizeof(store)};
    troupe_kind_options_t options = TROUPE_KIND_OPTIONS_INIT;
    options.name = "clock";
    options.behavior = &clock;
    options.is_singleton = true;
    options.is_durable = troupe_store_info(node, &store) == TROUPE_OK;
    return troupe_kind_offer(node, &options, NULL);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t control = {
        .size = sizeof(troupe_behavior_t), .name = "control", .receive = control_receive};
    static const bank_teller_methods_t methods = {.sign_in = sign_in, .deposit = deposit, .withdraw = deposit};
    static char paid[] = "paid";
    static char odd[] = "\"\\\n";
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    const troupe_hub_options_t hub_options = TROUPE_HUB_OPTIONS_INIT;
    const troupe_serve_options_t serve_options = TROUPE_SERVE_OPTIONS_INIT;
    const troupe_servant_t servant = bank_teller_servant(&methods, NULL);
    troupe_hub_t *hub = NULL;
    (void)user;
    options.name = "shop";
    options.supervision.restarts_max = 10;
    return troupe_monitor_add_check(node, "database", check_database, NULL) ||
                   add_metric(node, "shop_orders_total", paid) || add_metric(node, "shop_carts", paid) ||
                   add_metric(node, "shop_orders_total", odd) || troupe_hub_open(node, &hub_options, &hub) ||
                   offer_clock(node, config) || troupe_serve(node, &servant, &serve_options, &(troupe_ref_t){0}) ||
                   troupe_node_spawn(node, &control, &options, NULL)
               ? TROUPE_EINVAL
               : TROUPE_OK;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
