/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Another node's jobs return their link's credit when they are routed. If they then pile up for a blocked dispatcher, the
 * routing dispatcher tells their publishers to wait.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_BLOCKED_JOBS_H
#define TROUPE_PUBSUB_BLOCKED_JOBS_H

#include "pubsub/publish/outgoing.h"

/* Counts a job that goes to a member on a blocked dispatcher. */
void trp_blocked_jobs_add(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                          const trp_target_member_t *member, const trp_routing_words_t *words, size_t size);
/* A group has changed, and may have a free member. If it has none, its next job limits it again. */
void trp_blocked_jobs_lift(trp_pubsub_shard_t *shard);
void trp_blocked_jobs_fini(trp_pubsub_shard_t *shard);

#endif
