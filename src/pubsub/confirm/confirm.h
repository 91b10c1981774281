/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Confirmed publishes on the publisher's dispatcher.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_CONFIRM_CONFIRM_H
#define TROUPE_PUBSUB_CONFIRM_CONFIRM_H

#include "pubsub/shard.h"

/* Resumes the waiting publishes, after the topic's targets or subscriptions have changed. */
void trp_confirm_wake(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic);
/* Frees all open publishes without an answer, when the dispatcher ends. */
void trp_confirm_fini(trp_pubsub_shard_t *shard);

#endif
