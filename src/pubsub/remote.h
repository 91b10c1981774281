/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes to other nodes.
 *
 * A *viewer* is a subscriber that needs only each topic's newest message. No publisher waits for a link to a node that has
 * only viewers, and none does with `never_wait`. If the link refuses such a publish, its dispatcher keeps it, until it
 * fits or a later one replaces it. The topics take turns:
 *
 *     shard --node--> queue: value of topic A, value of topic B, ...   --every 50 ms--> link
 *
 * If a node's values outgrow their share (trp_link_viewed_share), they join its link's queue, and publishers wait.
 *
 * The shortcuts for small publishes know only the parking mark. But a publish that opens a frame comes here, and so
 * does each one while its topic has a kept value.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_REMOTE_H
#define TROUPE_PUBSUB_REMOTE_H

#include "pubsub/publish/outgoing.h"

/* To another node; `words` NULL: plain. True when it is in flight. */
bool trp_publish_remote(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, uint64_t node,
                        const trp_publication_t *what, const trp_routing_words_t *words);
/* To one member of each of several groups on another node, which takes trailers. The body is no object. `keys` are
 * the groups', 8 bytes each, little-endian. */
void trp_publish_remote_groups(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, uint64_t node,
                               const trp_publication_t *what, const trp_routing_words_t *words, trp_view_t keys);
/* Sends a last value, or a request to clear one, with the token of last/page_codec.h. Returns TROUPE_DROP_LEN, or why the link
 * has refused it. A refusal is not counted. */
troupe_drop_t trp_remote_send_value(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, uint64_t node,
                                    const trp_publication_t *what, uint64_t token);
/* Queues the kept values for that node as lossless publishes, so that a marker can follow them. */
void trp_remote_flush_newest(trp_pubsub_shard_t *shard, uint64_t node);
void trp_remote_fini(trp_pubsub_shard_t *shard);

#endif
