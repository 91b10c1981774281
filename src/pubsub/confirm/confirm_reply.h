/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Answers to confirmed publishes, and what waits at a topic for its subscribers.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_CONFIRM_CONFIRM_REPLY_H
#define TROUPE_PUBSUB_CONFIRM_CONFIRM_REPLY_H

#include "base/list.h"
#include "pubsub/publish/outgoing.h"

/* An answer starts with a byte that no msgpack value starts with:
 *     0      1          5        9        13       17
 *     | 0xc1 | key u32  | taken  | missed | parts  | key of a declined group u64, optional |      little-endian */
constexpr uint32_t TRP_CONFIRM_REPLY_MARK = 0xc1;
constexpr uint32_t TRP_CONFIRM_REPLY_SIZE = 17;
constexpr uint32_t TRP_CONFIRM_DECLINE_SIZE = 25;
enum { TRP_CONFIRM_AT_KEY = 1, TRP_CONFIRM_AT_TAKEN = 5, TRP_CONFIRM_AT_MISSED = 9, TRP_CONFIRM_AT_PARTS = 13 };

constexpr uint32_t TRP_WAITING_MAX = 1000; /* Confirmed publishes that wait, or are held, at one topic here. */

/* Tells the publisher how many subscribers the publish has reached here. */
void trp_confirm_reply(trp_pubsub_shard_t *shard, const trp_routing_words_t *words, trp_publish_reach_t reach);
/* Tells a local publisher that another node will answer instead. */
void trp_confirm_reply_by(trp_pubsub_shard_t *shard, const trp_routing_words_t *words, uint64_t node);

/* Tells the publisher that the group has no member here. A remote publisher then tries another node. */
void trp_confirm_reply_decline(trp_pubsub_shard_t *shard, const trp_routing_words_t *words);

/* The publishes that wait at a topic. Created on first use, and freed when it is empty. */
typedef struct trp_waiting {
    trp_list_link_t link; /* In the route cache's `waiting`. */
    trp_route_cache_topic_t *topic;
    trp_list_t confirms; /* See confirm.c. */
    uint32_t len;
    trp_list_t sent; /* Under way, and may come back to wait. */
    trp_message_t *held_first;
    trp_message_t *held_last;
    uint32_t held_len;
    size_t held_size;
} trp_waiting_t;

trp_waiting_t *trp_waiting_get(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic);
/* Frees it when nothing waits any more. */
void trp_waiting_put(trp_route_cache_topic_t *topic);

/* Keeps a publication until the topic's subscriptions here, or its targets, change. Jobs have the bounds of a mailbox.
 * False: too many are held, and the publication is still the caller's. */
bool trp_confirm_reply_hold(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, const trp_publication_t *what,
                            const trp_routing_words_t *words);
/* Drops what a topic holds, as its dispatcher ends. */
void trp_confirm_reply_drop_held(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic);

#endif
