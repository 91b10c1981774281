/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Loads within one node, built against today's library and against the last release.
 *
 *     PROGRAM stress|ping-pong|asks|clients
 *
 * Prints the messages a second that the servers get, as JSON. */

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "harness/alloc_count.h"
#include "harness/clock.h"

#define LOAD_BURST_LEN 256u
#define LOAD_ASK_MS 60000u
#define LOAD_WARM_NS (BENCH_NS_PER_S / 2)

typedef enum load_way { WAY_PUBLISH, WAY_TELL, WAY_ASK } load_way_t;

typedef struct load {
    const char *name;
    load_way_t way; /* Publishers flood the other dispatcher. The rest wait for replies, all on one. */
    uint32_t servers;
    uint32_t clients;
    uint32_t window; /* A client's requests in flight. */
} load_t;

static const load_t loads[] = {
    {"stress", WAY_PUBLISH, 5, 5, 0},
    {"ping-pong", WAY_TELL, 348, 348, 64},
    {"asks", WAY_ASK, 32, 32768, 1},
    {"clients", WAY_TELL, 16, 20000, 1},
};

/* The state of a server, and of its clients. */
typedef struct load_pair {
    troupe_ref_t server;
    troupe_topic_t topic;
    uint32_t dispatcher; /* The server's. */
} load_pair_t;

static const load_t *load;
static const uint64_t load_body[4];
static struct {
    alignas(128) _Atomic uint64_t len; /* One writer. */
} load_served[2];

static void load_check(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s\n", troupe_err_text(err));
        _exit(1);
    }
}

static troupe_err_t server_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    load_pair_t *pair = memcpy(state, args, sizeof(*pair));
    options.no_ack = true;
    return load->way == WAY_PUBLISH ? troupe_subscribe(self, pair->topic, &options) : TROUPE_OK;
}

static troupe_err_t server_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    _Atomic uint64_t *len = &load_served[((const load_pair_t *)state)->dispatcher].len;
    atomic_store_explicit(len, atomic_load_explicit(len, memory_order_relaxed) + 1, memory_order_relaxed);
    return load->way == WAY_PUBLISH ? TROUPE_OK : troupe_reply(self, message->type, message->body, message->size);
}

static troupe_err_t client_ask(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)context;
    load_check(reply != NULL ? reply->error : TROUPE_OK);
    return troupe_ask(self, ((const load_pair_t *)state)->server, TROUPE_TYPE_BYTES, load_body, sizeof(load_body),
                      LOAD_ASK_MS, client_ask, NULL);
}

static troupe_err_t client_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const load_pair_t *pair = state;
    (void)message;
    if (load->way == WAY_TELL) {
        return troupe_tell(self, pair->server, TROUPE_TYPE_BYTES, load_body, sizeof(load_body));
    }
    for (uint32_t i = 0; i < LOAD_BURST_LEN; i++) {
        load_check(troupe_publish(self, pair->topic, TROUPE_TYPE_BYTES, load_body, sizeof(load_body)));
    }
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(load_pair_t));
    for (uint32_t i = 1; i < load->window; i++) {
        load_check(client_receive(self, state, NULL));
    }
    return load->way == WAY_ASK ? client_ask(self, state, NULL, NULL) : client_receive(self, state, NULL);
}

static const troupe_behavior_t server_behavior = {.size = sizeof(troupe_behavior_t),
                                                  .state_size = sizeof(load_pair_t),
                                                  .init = server_init,
                                                  .receive = server_receive};
static const troupe_behavior_t client_behavior = {.size = sizeof(troupe_behavior_t),
                                                  .state_size = sizeof(load_pair_t),
                                                  .init = client_init,
                                                  .receive = client_receive};

static troupe_err_t parent_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    (void)state;
    (void)args;
    for (uint32_t i = 0; i < load->servers; i++) {
        const uint32_t across = load->way == WAY_PUBLISH ? 1 : 0;
        const char name[] = {'t', (char)('a' + i % 26)};
        load_pair_t pair = {.dispatcher = i % 2 * across};
        troupe_ref_t client;
        load_check(troupe_topic_open(troupe_actor_node(self), name, sizeof(name), NULL, &pair.topic));
        options.args = &pair;
        options.args_size = sizeof(pair);
        options.place = TROUPE_PLACE(pair.dispatcher);
        load_check(troupe_spawn(self, &server_behavior, &options, &pair.server));
        options.place = TROUPE_PLACE(pair.dispatcher ^ across);
        for (uint32_t j = 0; j < load->clients / load->servers; j++) {
            load_check(troupe_spawn(self, &client_behavior, &options, &client));
        }
    }
    return TROUPE_OK;
}

static uint64_t load_count(void)
{
    return atomic_load(&load_served[0].len) + atomic_load(&load_served[1].len);
}

int main(int argc, char **argv)
{
    static const troupe_behavior_t parent = {.size = sizeof(parent), .init = parent_init, .receive = server_receive};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    troupe_ref_t ref;
    bench_alloc_start();
    for (size_t i = 0; argc == 2 && i < sizeof(loads) / sizeof(loads[0]); i++) {
        load = strcmp(argv[1], loads[i].name) == 0 ? &loads[i] : load;
    }
    load_check(load != NULL ? TROUPE_OK : TROUPE_EINVAL);
    options.dispatchers = 2;
    options.log_level = TROUPE_LOG_ERROR;
    spawn.place = TROUPE_PLACE(0);
    load_check(troupe_node_create(&options, &node));
    load_check(troupe_node_start(node));
    load_check(troupe_node_spawn(node, &parent, &spawn, &ref));
    bench_clock_sleep_until(bench_clock_now() + LOAD_WARM_NS);
    const uint64_t began_ns = bench_clock_now();
    const uint64_t before = load_count();
    const uint64_t mallocs = bench_alloc_total().troupe;
    bench_clock_sleep_until(began_ns + BENCH_NS_PER_S);
    const double len = (double)(load_count() - before);
    (void)printf("{\"msg/s\":%.0f,\"mallocs/msg\":%g}\n", len * 1e9 / (double)(bench_clock_now() - began_ns),
                 (double)(bench_alloc_total().troupe - mallocs) / (len + 1));
    (void)fflush(stdout);
    _exit(0); /* The actors still run. */
}
