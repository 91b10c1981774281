/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The last values that a node keeps, one for each topic.
 *
 *     chunks[id / 4096][id % 4096] -> | filter of the name, holder | body | sender | time |
 *
 * The *holder* is the dispatcher that has stored the value. Only the holder replays it, so that the value stays in order
 * with that dispatcher's publishes. A value keeps its topic open.
 *
 * The newest clears leave *tombstones*, which are replayed like values. So a subscriber that has lost such a clear in an
 * outage still gets it.
 *
 * Thread rule: any thread, unless a function takes a shard. */

#ifndef TROUPE_PUBSUB_LAST_VALUES_H
#define TROUPE_PUBSUB_LAST_VALUES_H

#include "pubsub/publish/outgoing.h"

typedef struct trp_value {
    trp_body_t *body;
    uint64_t sender;
    uint64_t stored_ns;
} trp_value_t;

troupe_err_t trp_values_create(trp_values_t **ret_values);
/* After trp_values_remove_held on each dispatcher. */
void trp_values_destroy(trp_values_t **values_p);

/* Decides whether the node can keep a value of that size for the topic. EOVERLOAD, which is logged. */
troupe_err_t trp_values_admit(trp_pubsub_t *pubsub, uint32_t id, size_t size);

/* Makes the publication its topic's value. After an error, the topic has none. EOVERLOAD, ENOMEM. */
troupe_err_t trp_values_store(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                              const trp_publication_t *what);
/* Replaces the topic's value, if it has one, by a tombstone. */
void trp_values_clear(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, const trp_publication_t *clear);
/* The same for the clear of another node. The tombstone keeps the value's holder, sender and time, so it cannot hide a
 * value that has followed the clear. */
void trp_values_bury(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic);
/* Removes the topic's value or tombstone. */
void trp_values_remove(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic);
/* Removes the values of a dispatcher that ends. */
void trp_values_remove_held(trp_pubsub_shard_t *shard);

/* Whether the topic has a value. A tombstone is none. */
bool trp_values_has(trp_values_t *values, uint32_t id);
/* Whether the dispatcher has ever stored a value. */
bool trp_values_has_holder(const trp_values_t *values, uint32_t index);
/* No topic from this id on has a value. */
uint32_t trp_values_id_end(const trp_values_t *values);

/* A name has all bits of the filter of each pattern that matches it. */
uint64_t trp_values_filter(trp_view_t name, bool is_pattern);

/* Finds the first value from `*id` on, and before `end`, that this dispatcher holds and that passes the filter. Sets
 * `*id` to its topic, or else to `end`. The caller must release the body. */
bool trp_values_next(trp_pubsub_shard_t *shard, uint64_t filter, uint32_t *id, uint32_t end, trp_value_t *ret_value);

void trp_values_count(const trp_values_t *values, troupe_pubsub_stats_t *stats);

#endif
