/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A feed of quotes, for screens that come late or are slow. TEA and OIL change at every tick, and JAM keeps its opening
 * price. screen.c shows them, and so can the command line:
 *
 *     $ quotes --node.bind=127.0.0.1:7001 &
 *     $ troupe sub 'quotes.*' --last --once
 *
 * The feed knows nothing of its screens. With `retain`, its node keeps each share's last quote for them. */

#include <troupe/troupe.h>

#include "market.troupe.h"

constexpr uint32_t TICK_MS = 10;

typedef struct feed {
    uint64_t tick;
} feed_t;

static troupe_err_t feed_publish(troupe_actor_t *self, const feed_t *feed, const char *topic, int64_t opening_cents)
{
    const market_quote_t quote = {.cents = opening_cents + (int64_t)(feed->tick * 7 % 50), .tick = feed->tick};
    return troupe_topic_publish(self, topic, TROUPE_WITH(publish, .retain = true),
                                TROUPE_BODY(self, market_quote, &quote));
}

static troupe_err_t feed_publish_busy(troupe_actor_t *self, const feed_t *feed)
{
    TROUPE_TRY(feed_publish(self, feed, "quotes.TEA", 25000));
    return feed_publish(self, feed, "quotes.OIL", 8000);
}

/* Last values end with their node, so a feed publishes all of them when it starts. */
static troupe_err_t feed_init(troupe_actor_t *self, void *state, const void *)
{
    TROUPE_TRY(feed_publish(self, state, "quotes.JAM", 4200));
    TROUPE_TRY(feed_publish_busy(self, state));
    return troupe_timer_every(self, 1, TICK_MS, TROUPE_TYPE_TEXT, "tick", 4);
}

static troupe_err_t feed_receive(troupe_actor_t *self, void *state, const troupe_message_t *)
{
    feed_t *feed = state;
    feed->tick++;
    return feed_publish_busy(self, feed);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *, void *)
{
    static const troupe_behavior_t feed = {
        .name = "feed", .state_size = sizeof(feed_t), .init = feed_init, .receive = feed_receive};
    return troupe_node_spawn(node, &feed, nullptr, nullptr);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, nullptr);
}
