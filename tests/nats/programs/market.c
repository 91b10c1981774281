/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node whose actor notes each message on "m.>" with its type, for the tests of typed clients.
 *
 *     m.probe  replies with the notes, and forgets them
 *     m.order  fills an order, or refuses one without a count; replies to a request of any other type with a text
 *     m.ask    sends an order to the topic in the body, and replies with a text about the answer
 *     m.ticks  publishes as many ticks to "ticks" as the order's count says */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "market.troupe.h"

typedef struct market_point {
    uint32_t x;
} market_point_t;
TROUPE_STRUCT(market_point, "market.point");

typedef struct actor {
    troupe_ref_t asker;
    size_t size;
    char arrived[4096];
} actor_t;

static troupe_err_t actor_init(troupe_actor_t *self, void *, const void *)
{
    TROUPE_TRY(TROUPE_REGISTER(self, market_point));
    TROUPE_TRY(TROUPE_REGISTER(self, market_bulk));
    TROUPE_TRY(troupe_local_type(troupe_actor_node(self), &(troupe_type_t){}));
    return TROUPE_SUBSCRIBE(self, market_order, "m.>", &(troupe_subscribe_options_t){.with_topic = true});
}

static troupe_err_t actor_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *)
{
    const market_fill_t *fill = TROUPE_BODY_OF(self, market_fill, &reply->message);
    char text[512];
    if (fill != nullptr) {
        snprintf(text, sizeof(text), "filled %u", fill->count);
    } else {
        snprintf(text, sizeof(text), "%s %.*s", troupe_err_name(reply->error), (int)reply->message.size,
                 reply->message.size > 0 ? (const char *)reply->message.body : "");
    }
    return troupe_tell(self, ((const actor_t *)state)->asker, TROUPE_TYPE_TEXT, text, strlen(text));
}

static troupe_err_t actor_ask(troupe_actor_t *self, troupe_ref_t *asker, const troupe_message_t *message)
{
    const market_order_t order = {.id = TROUPE_TEXT("c"), .side = MARKET_SIDE_SELL, .count = 3};
    char topic[64];
    snprintf(topic, sizeof(topic), "%.*s", (int)message->size, (const char *)message->body);
    *asker = message->sender;
    return troupe_request(self, topic, nullptr, TROUPE_BODY(self, market_order, &order), 20000, actor_on_reply,
                          nullptr);
}

static troupe_err_t actor_tick(troupe_actor_t *self, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const market_tick_t tick = {.symbol = TROUPE_TEXT("tea"), .cents = i, .change = 0.5};
        TROUPE_TRY(troupe_topic_publish(self, "ticks", nullptr, TROUPE_BODY(self, market_tick, &tick)));
    }
    return TROUPE_OK;
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    actor_t *actor = state;
    troupe_node_t *node = troupe_actor_node(self);
    const market_order_t *order = TROUPE_BODY_OF(self, market_order, message);
    troupe_text_t topic;
    troupe_text_t value;
    if (!troupe_message_subscription(self, nullptr, &topic)) {
        return TROUPE_OK;
    }
    if (strcmp(topic.data, "m.probe") == 0) {
        const size_t size = actor->size;
        actor->size = 0;
        return troupe_reply(self, TROUPE_TYPE_TEXT, actor->arrived, size);
    }

    const bool has_header = troupe_message_header(self, "Troupe-Type", &value);
    if (actor->size < sizeof(actor->arrived) / 2) {
        actor->size +=
            (size_t)snprintf(actor->arrived + actor->size, sizeof(actor->arrived) / 2, "%.64s %.64s%s\n", topic.data,
                             troupe_type_name(node, message->type), has_header ? " with the header" : "");
    }

    if (strcmp(topic.data, "m.ask") == 0) {
        return actor_ask(self, &actor->asker, message);
    }
    if (strcmp(topic.data, "m.ticks") == 0 && order != nullptr) {
        return actor_tick(self, order->count);
    }
    if (!troupe_ref_is_ask(message->sender)) {
        return TROUPE_OK;
    }
    if (order == nullptr) {
        return troupe_reply(self, TROUPE_TYPE_TEXT, "what?", strlen("what?"));
    }
    if (order->count == 0) {
        return troupe_ask_refuse(self, message->sender, TROUPE_EINVAL, "an order needs a count");
    }
    return troupe_reply(self, TROUPE_BODY(self, market_fill, &(market_fill_t){.id = order->id, .count = order->count}));
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *, void *)
{
    static const troupe_behavior_t actor = {
        .name = "market", .state_size = sizeof(actor_t), .init = actor_init, .receive = actor_receive};
    return troupe_node_spawn(node, &actor, nullptr, nullptr);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, nullptr);
}
