/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Expanding: from one message for a dispatcher to its subscribers' mailboxes. */

#include "pubsub/expand.h"

#include "pubsub/slow.h"

/* ---- one subscriber -------------------------------------------------------------------------- */

typedef enum expand_outcome {
    EXPAND_TAKEN,
    EXPAND_MISSED, /* It was there, and the message is counted as dropped. */
    EXPAND_ABSENT, /* It is not there, or not yet, and nothing is counted. */
} expand_outcome_t;

TRP_NOINLINE bool trp_expand_offer(trp_site_t *site, const trp_replica_topic_t *topic,
                                   troupe_actor_t *cell, trp_message_t *message)
{
    char text[TROUPE_EVENT_TEXT_SIZE];
    trp_dispatcher_t *d = site->d;
    troupe_drop_t reason = trp_mailbox_offer(d, cell, message);
    if (reason == TROUPE_DROP_LEN) {
        return true;
    }
    bool is_told = trp_dead_letters_are_told(d);
    if (is_told) {
        trp_publish_text(cell, topic->name, text);
    }
    trp_dispatcher_drop(d, reason, trp_dispatcher_ref(d, cell->id), trp_message_sender(d, message),
                        message->type, is_told ? text : NULL);
    trp_message_free(&d->channel_set.pool, message);
    return false;
}

/* Pending, with a policy, or wanting to know the topic. */
static TRP_NOINLINE expand_outcome_t expand_special(trp_site_t *site,
                                                    const trp_replica_topic_t *topic,
                                                    const trp_subscriber_t *subscriber,
                                                    const trp_publication_t *what)
{
    trp_subscription_t *subscription = trp_subscriber_subscription(subscriber);
    trp_dispatcher_t *d = site->d;
    troupe_actor_t *cell = trp_cell_find(d, subscriber->actor);
    if (subscription->state != TRP_SUBSCRIPTION_ACTIVE || cell == NULL) {
        return EXPAND_ABSENT;
    }
    if (subscription->slow != TROUPE_SLOW_MAILBOX &&
        !trp_slow_make_room(site, topic, subscription, what)) {
        return EXPAND_MISSED;
    }
    trp_message_t *message = trp_publish_cell(site, what, trp_slow_words(subscription));
    if (message == NULL) {
        return EXPAND_MISSED;
    }
    trp_slow_mark(site, topic, subscription, message);
    return trp_expand_put(site, topic, cell, message) ? EXPAND_TAKEN : EXPAND_MISSED;
}

static inline expand_outcome_t expand_one(trp_site_t *site, const trp_replica_topic_t *topic,
                                          const trp_subscriber_t *subscriber,
                                          const trp_publication_t *what)
{
    if (TRP_UNLIKELY((subscriber->tagged & TRP_SUBSCRIBER_DIRECT) == 0)) {
        return expand_special(site, topic, subscriber, what);
    }
    trp_message_t *message = trp_publish_cell(site, what, 0);
    if (TRP_UNLIKELY(message == NULL)) {
        return EXPAND_MISSED;
    }
    troupe_actor_t *cell = trp_cell_find(site->d, subscriber->actor);
    if (TRP_UNLIKELY(cell == NULL)) {
        trp_message_free(&site->d->channel_set.pool, message);
        return EXPAND_ABSENT;
    }
    return trp_expand_put(site, topic, cell, message) ? EXPAND_TAKEN : EXPAND_MISSED;
}

trp_reach_t trp_expand_one(trp_site_t *site, const trp_replica_topic_t *topic,
                           const trp_subscriber_t *subscriber, const trp_publication_t *what)
{
    expand_outcome_t outcome = expand_one(site, topic, subscriber, what);
    return (trp_reach_t){outcome != EXPAND_ABSENT, outcome == EXPAND_TAKEN};
}

/* ---- all of a dispatcher --------------------------------------------------------------------- */

static trp_reach_t expand_list(trp_site_t *site, const trp_replica_topic_t *topic,
                               trp_subscribers_t *list, const trp_publication_t *what)
{
    const trp_subscriber_t *items = trp_subscribers_items(list);
    trp_reach_t reach = {list->len, list->len};
    for (uint32_t i = 0; i < list->len; i++) {
        expand_outcome_t outcome = expand_one(site, topic, &items[i], what);
        if (TRP_UNLIKELY(outcome != EXPAND_TAKEN)) {
            reach.taken--;
            reach.found -= outcome == EXPAND_ABSENT ? 1 : 0;
        }
    }
    return reach;
}

static TRP_NOINLINE trp_reach_t expand_patterns(trp_site_t *site, const trp_replica_topic_t *topic,
                                                const trp_publication_t *what, trp_reach_t reach)
{
    for (uint32_t i = 0; i < topic->targets->pattern_len; i++) {
        const uint64_t *value = trp_map_find(&site->replica.patterns, topic->targets->patterns[i]);
        if (value != NULL) {
            trp_reach_t more =
                expand_list(site, topic, (trp_subscribers_t *)(uintptr_t)*value, what);
            reach.found += more.found;
            reach.taken += more.taken;
        }
    }
    return reach;
}

trp_reach_t trp_expand_plain(trp_site_t *site, trp_replica_topic_t *topic,
                             const trp_publication_t *what)
{
    trp_reach_t reach = expand_list(site, topic, &topic->subscribers, what);
    if (TRP_UNLIKELY((topic->flags & TRP_REPLICA_PATTERNS) != 0)) {
        return expand_patterns(site, topic, what, reach);
    }
    return reach;
}

static bool expand_list_is_pending(trp_subscribers_t *list)
{
    const trp_subscriber_t *items = trp_subscribers_items(list);
    for (uint32_t i = 0; i < list->len; i++) {
        if (trp_subscriber_subscription(&items[i])->state == TRP_SUBSCRIPTION_PENDING) {
            return true;
        }
    }
    return false;
}

bool trp_expand_is_pending(trp_site_t *site, trp_replica_topic_t *topic, uint32_t group)
{
    if (group == 0) {
        return expand_list_is_pending(&topic->subscribers);
    }
    const uint64_t *value =
        trp_map_find(&site->replica.groups, (uint64_t)topic->name->id << 32 | group);
    return value != NULL &&
           expand_list_is_pending(&((trp_replica_group_t *)(uintptr_t)*value)->members);
}
