/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Slow subscribers: chooses the message to drop from a long backlog, and reports the drops.
 *
 * An actor may get the same publish by several subscriptions, each with a policy of its own. So a message
 * says at its end which one it is for:
 *
 *     extension: | foreign sender, if it is one | two words of a job, if it is one | subscription, if it has a policy | topic |
 *
 * When a message is dropped, the next message of its topic takes its place. Otherwise a topic that ticks faster than
 * the backlog drains would never reach its head.
 *
 * Every drop is counted. One dead letter reports the first drop of an episode. Another reports the number of the
 * rest when the episode ends.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_PUBLISH_SLOW_SUBSCRIBER_H
#define TROUPE_PUBSUB_PUBLISH_SLOW_SUBSCRIBER_H

#include "pubsub/publish/outgoing.h"

/* How many words a marked message needs behind that of a foreign sender. */
static inline uint32_t trp_slow_subscriber_words(bool is_lossy)
{
    return is_lossy ? 2 : 1;
}

/* Writes these words, and the topic's name and the subscription's id behind the body. */
void trp_slow_subscriber_mark(const trp_route_cache_topic_t *topic, const trp_subscription_t *subscription,
                              bool is_lossy, trp_message_t *message);

typedef enum trp_room : uint8_t {
    TRP_ROOM_AT_END,   /* The caller appends the message. */
    TRP_ROOM_IN_PLACE, /* The message has replaced another. The caller counts it as made. */
    TRP_ROOM_NONE,     /* The message was counted as made, and dropped. */
} trp_room_t;

/* Finds room for a marked message by the subscription's policy, or for a publish that never waits. `cell` is the
 * subscriber. */
trp_room_t trp_slow_subscriber_make_room(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                         trp_subscription_t *subscription, troupe_actor_t *cell,
                                         trp_message_t *message);

/* Whether the subscription has dropped messages since its subscriber last caught up. */
static inline bool trp_slow_subscriber_is_dropping(const trp_subscription_t *subscription)
{
    return subscription->is_slow_told || subscription->untold > 0;
}

/* The subscriber has caught up, or leaves. */
void trp_slow_subscriber_over(trp_pubsub_shard_t *shard, trp_subscription_t *subscription);

#endif
