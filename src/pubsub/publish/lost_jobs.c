/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/publish/lost_jobs.h"

#include "pubsub/subscribe/subscription.h"

#define LOST_JOBS_LOOKS_MAX 64u /* Subscriptions that are searched for a group, for each message. */

/* A request is not lost silently, because its sender gets an error. */
void trp_lost_jobs_count(trp_pubsub_shard_t *shard, uint64_t sender)
{
    if (atomic_load(&shard->pubsub->is_stopping) && !trp_id_is_ask(sender)) {
        atomic_fetch_add(&shard->pubsub->lost_jobs, 1);
    }
}

/* A job with a key looks like any other message, so all mail from others to a group's member counts. That
 * begins at the withdrawal, when the sessions of clients have ended. The inbox of a leave counts unless it has a plain
 * subscription too, because programs leave such messages unread on purpose. */
void trp_lost_jobs_count_unread(trp_pubsub_shard_t *shard, uint64_t id,
                                const trp_message_t *message)
{
    const bool is_closing = atomic_load(&shard->pubsub->closing_inbox) == id;
    if (!(is_closing || atomic_load(&shard->pubsub->is_withdrawn)) || message->target != id ||
        message->sender == 0 ||
        (message->sender == id && (message->flags & TRP_MESSAGE_FOREIGN) == 0)) {
        return;
    }
    bool has_group = false;
    bool has_plain = false;
    const trp_subscription_t *at = trp_subscription_first(&shard->cache, id);
    for (uint32_t i = 0; at != NULL && i < LOST_JOBS_LOOKS_MAX; i++, at = at->actor_next) {
        has_group |= at->group != NULL;
        has_plain |= at->group == NULL;
    }
    if (has_group && !(is_closing && has_plain)) {
        trp_lost_jobs_count(shard, message->sender);
    }
}

void trp_lost_jobs_count_unwanted(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                  uint64_t sender)
{
    const trp_message_t *cause = shard->d->message; /* A tick is no accepted work. */
    if ((topic->flags & TRP_ROUTE_CACHE_LOST_GROUP) != 0 &&
        (cause == NULL || (cause->flags & TRP_MESSAGE_TIMER) == 0)) {
        trp_lost_jobs_count(shard, sender);
    }
}

void trp_pubsub_expect_stop(trp_pubsub_t *pubsub)
{
    if (pubsub != NULL) {
        atomic_store(&pubsub->is_stopping, true);
    }
}

void trp_pubsub_expect_close(trp_pubsub_t *pubsub, troupe_ref_t inbox)
{
    if (pubsub != NULL) {
        atomic_store(&pubsub->closing_inbox, inbox.id);
        trp_pubsub_expect_stop(pubsub);
    }
}

uint64_t trp_pubsub_take_lost_jobs(trp_pubsub_t *pubsub)
{
    return pubsub != NULL ? atomic_exchange(&pubsub->lost_jobs, 0) : 0;
}
