/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "chat_node.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/gateway.h>
#include <troupe/protocol.h>
#include <troupe/topics.h>

#include "cases/gateway/echo/echo_channel.h"
#include "harness/node.h"
#include "harness/worker.h"

#define CHAT_UP_TIMEOUT_MS 20000

static const char chat_room[] = "room";

/* One node a process: its actors find the room here. */
static troupe_audience_t *chat_audience;
static troupe_topic_t chat_topic;

/* ---- actors ---------------------------------------------------------------------------------- */

static troupe_err_t guest_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_audience_join(self, chat_audience);
}

/* The first thing that a client says asks whether it is in. All that follows is for the room. */
static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    bool *is_in = state;
    if (*is_in) {
        return troupe_publish(self, chat_topic, TROUPE_TYPE_BYTES, message->body, message->size);
    }
    *is_in = true;
    return troupe_session_send(self, message->body, message->size);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "bench-guest",
    .state_size = sizeof(bool),
    .init = guest_init,
    .receive = guest_receive,
};

typedef struct relay {
    const bench_node_t *node;
    troupe_ref_t boss;
} relay_t;

static troupe_err_t relay_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    relay_t *relay = state;
    if (message->type.id == TROUPE_TYPE_BYTES.id) {
        return troupe_audience_send(self, chat_audience, message->body, message->size);
    }
    if (message->type.id == relay->node->order.id) {
        troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
        options.cluster = true;
        relay->boss = message->sender;
        return troupe_subscribe(self, chat_topic, &options);
    }
    const bench_order_t ready = {.op = BENCH_OP_READY}; /* Subscribed, on all nodes. */
    bench_send_order(self, relay->node, relay->boss, &ready);
    return TROUPE_OK;
}

static troupe_err_t relay_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    memcpy(&((relay_t *)state)->node, args, sizeof(const bench_node_t *));
    return TROUPE_OK;
}

static const troupe_behavior_t relay_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "bench-relay",
    .state_size = sizeof(relay_t),
    .init = relay_init,
    .receive = relay_receive,
};

/* ---- the node -------------------------------------------------------------------------------- */

static bool chat_join(const bench_chat_order_t *order, bench_node_t *node)
{
    const char *seed = order->seed;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.cluster_name = "bench";
    options.bind = "127.0.0.1:0";
    options.seeds.items = &seed;
    options.seeds.len = seed[0] != '\0' ? 1 : 0;
    if (!bench_node_open(&options, order->dispatchers, node)) {
        return false;
    }
    bench_must(troupe_node_wait_up(node->node, CHAT_UP_TIMEOUT_MS), "join");
    return true;
}

static bool chat_open_room(bench_node_t *node, const troupe_framing_t *framing)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    troupe_ref_t relay = troupe_ref_none();
    options.framing = *framing;
    bench_must(troupe_audience_open(node->node, &options, &chat_audience), "audience");
    bench_must(troupe_topic_open(node->node, chat_room, sizeof(chat_room) - 1, NULL, &chat_topic),
               "topic");
    return bench_node_spawn(node, &relay_behavior, TROUPE_PLACE_DEFAULT, &node, sizeof(node),
                            &relay) &&
           bench_node_order_op(node, relay, BENCH_OP_READY, 0) &&
           bench_node_collect(node, BENCH_OP_READY, 1, NULL);
}

static uint64_t chat_listen(const bench_node_t *node, const bench_echo_papers_t *papers,
                            const troupe_framing_t *framing)
{
    const troupe_tls_identity_t identity = {NULL, papers->certificate_file, papers->key_file};
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    troupe_listener_options_t options = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener = troupe_ref_none();
    tls.identities = &identity;
    tls.identities_len = 1;
    options.address = "127.0.0.1:0";
    options.session.behavior = &guest_behavior;
    options.session.framing = *framing;
    options.tls = &tls;
    bench_must(troupe_node_listen(node->node, &options, &listener), "listen");
    bench_must(troupe_listener_get(node->node, listener, &info), "listener");
    return strtoul(strrchr(info.address, ':') + 1, NULL, 10);
}

static bool chat_open(const bench_chat_order_t *order, bench_node_t *node,
                      bench_chat_opened_t *ret_opened)
{
    troupe_framing_t framing = TROUPE_FRAMING_INIT;
    bench_echo_papers_t papers;
    framing.kind = TROUPE_FRAMING_LENGTH;
    framing.length_size = 4;
    const bool ok = chat_join(order, node) && chat_open_room(node, &framing);
    if (ok && bench_echo_papers_make(&papers)) {
        ret_opened->port = chat_listen(node, &papers, &framing);
        bench_echo_papers_drop(&papers); /* They were read. */
        (void)snprintf(ret_opened->address, sizeof(ret_opened->address), "%s",
                       troupe_node_address(node->node));
    }
    return ok && ret_opened->port != 0;
}

int bench_chat_worker(int fd)
{
    bench_node_t node;
    bench_chat_order_t order;
    bench_chat_opened_t opened;
    char ignored = '\0';
    memset(&node, 0, sizeof(node));
    memset(&opened, 0, sizeof(opened));
    const bool ok = bench_worker_receive(fd, BENCH_CHAT_OPEN, &order, sizeof(order)) &&
                    chat_open(&order, &node, &opened) &&
                    bench_worker_send(fd, BENCH_CHAT_OPEN, &opened, sizeof(opened));
    if (ok) {
        (void)bench_worker_receive(fd, 0, &ignored, sizeof(ignored)); /* Until it is closed. */
    }
    bench_node_close(&node);
    troupe_audience_close(&chat_audience);
    return ok ? 0 : 1;
}
