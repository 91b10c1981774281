/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/publish/slow_subscriber.h"

#include <string.h>

#include "actor/api/stats.h"

/* ---- telling --------------------------------------------------------------------------------- */

/* What was dropped: one message, or, with type 0, several. */
typedef struct slow_subscriber_loss {
    const trp_atom_t *name; /* The topic; of several, what was subscribed to. */
    troupe_ref_t sender;
    uint16_t type;
} slow_subscriber_loss_t;

static void slow_subscriber_tell(trp_dispatcher_t *d, trp_subscription_t *subscription,
                                 const slow_subscriber_loss_t *loss)
{
    troupe_event_t event;
    char text[TROUPE_EVENT_TEXT_SIZE];
    trp_publish_text(trp_cell_find(d, subscription->actor), loss->name, text);
    trp_event_init(&event, TROUPE_EVENT_DEAD_LETTER, text, strlen(text));
    event.reason = TROUPE_DROP_SLOW_SUBSCRIBER;
    event.target = trp_dispatcher_ref(d, subscription->actor);
    event.sender = loss->sender;
    event.type = loss->type;
    event.count = subscription->untold;
    subscription->untold = 0;
    trp_dead_letter_tell(d, &event);
}

static void slow_subscriber_dropped(trp_dispatcher_t *d, trp_subscription_t *subscription,
                                    const slow_subscriber_loss_t *loss)
{
    trp_balance_drop(d, TRP_USER, TROUPE_DROP_SLOW_SUBSCRIBER);
    trp_mailbox_note_drop(trp_cell_find(d, subscription->actor));
    if (loss->type == TROUPE_TYPE_EVENT.id) {
        return; /* A notice never makes another. */
    }
    subscription->untold++;
    if (!subscription->is_slow_told && trp_dead_letters_are_told(d)) {
        subscription->is_slow_told = true;
        slow_subscriber_tell(d, subscription, loss);
    }
}

void trp_slow_subscriber_over(trp_pubsub_shard_t *shard, trp_subscription_t *subscription)
{
    subscription->is_slow_told = false;
    if (TRP_UNLIKELY(subscription->untold > 0) && trp_dead_letters_are_told(shard->d)) {
        const slow_subscriber_loss_t several = {subscription->name, troupe_ref_none(), 0};
        slow_subscriber_tell(shard->d, subscription, &several);
    }
}

/* ---- whose a message is ---------------------------------------------------------------------- */

/* The last words of a message for a subscription with a policy. */
typedef struct slow_subscriber_mark {
    uint64_t subscription; /* The dispatcher, too: a message may be forwarded to another one. */
    uint64_t topic;
} slow_subscriber_mark_t;

#define SLOW_SUBSCRIBER_MARK_WORDS (sizeof(slow_subscriber_mark_t) / sizeof(uint64_t))

static slow_subscriber_mark_t slow_subscriber_mark_of(const trp_dispatcher_t *d,
                                                      const trp_route_cache_topic_t *topic,
                                                      const trp_subscription_t *subscription)
{
    return (slow_subscriber_mark_t){(uint64_t)d->index << 32 | subscription->number,
                                    (uint64_t)topic->generation << 32 | topic->id};
}

void trp_slow_subscriber_mark(const trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                              const trp_subscription_t *subscription, bool is_lossy,
                              trp_message_t *message)
{
    uint64_t *end = trp_message_payload(message);
    trp_published_mark(message, (uint64_t)topic->generation << 32 | topic->id, topic->name->space,
                       trp_atom_view(topic->name), subscription->id);
    if (is_lossy) {
        end[-2] = slow_subscriber_mark_of(shard->d, topic, subscription).subscription;
    }
}

static bool slow_subscriber_is_marked(trp_message_t *message, const void *context)
{
    const slow_subscriber_mark_t *mark = context;
    uint32_t first = (message->flags & TRP_MESSAGE_FOREIGN) != 0 ? 1 : 0;
    const uint64_t *end = trp_message_payload(message);
    return (message->flags & TRP_MESSAGE_PUBLISHED) != 0 &&
           (trp_message_words(message) - first) % SLOW_SUBSCRIBER_MARK_WORDS == 0 &&
           end[-1] == mark->topic && end[-2] == mark->subscription;
}

/* ---- making room ----------------------------------------------------------------------------- */

/* Whether a message of the topic that the subscription has had before was there to be dropped. */
static bool slow_subscriber_drop_oldest(trp_dispatcher_t *d, const trp_route_cache_topic_t *topic,
                                        trp_subscription_t *subscription, troupe_actor_t *cell)
{
    const slow_subscriber_mark_t mark = slow_subscriber_mark_of(d, topic, subscription);
    trp_message_t *victim = trp_mailbox_take_oldest(d, cell, slow_subscriber_is_marked, &mark);
    if (victim == NULL) {
        return false;
    }
    const slow_subscriber_loss_t loss = {topic->name, trp_message_sender(d, victim), victim->type};
    slow_subscriber_dropped(d, subscription, &loss);
    trp_message_free(&d->pool, victim);
    return true;
}

bool trp_slow_subscriber_make_room(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                   trp_subscription_t *subscription, const trp_publication_t *what)
{
    trp_dispatcher_t *d = shard->d;
    troupe_actor_t *cell = trp_cell_find(d, subscription->actor);
    if (subscription->slow == TROUPE_SLOW_MAILBOX) {
        /* Two for one, since the limit falls once the subscriber's pace is known. */
        for (uint32_t i = 0; i < 2 && trp_mailbox_is_behind(cell, 1); i++) {
            (void)slow_subscriber_drop_oldest(d, topic, subscription, cell);
        }
        if (!trp_mailbox_is_behind(cell, 2)) {
            trp_slow_subscriber_over(shard, subscription);
        }
        return true;
    }
    if (subscription->slow == TROUPE_SLOW_KEEP_LATEST) {
        if (!slow_subscriber_drop_oldest(d, topic, subscription, cell)) {
            trp_slow_subscriber_over(shard, subscription);
        }
        return true;
    }
    /* A smaller bound of the subscriber's own would drop the newest. */
    bool has_dropped = false;
    while (subscription->slow == TROUPE_SLOW_DROP_OLDEST && trp_mailbox_is_full(cell) &&
           slow_subscriber_drop_oldest(d, topic, subscription, cell)) {
        has_dropped = true;
    }
    const uint32_t len = trp_mailbox_backlog(cell).len;
    if (len < subscription->queue_len_max) {
        /* Half of it, rounded up: one place is free again when nothing waits. */
        if (!has_dropped && len < subscription->queue_len_max - subscription->queue_len_max / 2) {
            trp_slow_subscriber_over(shard, subscription);
        }
        return true;
    }
    if (subscription->slow == TROUPE_SLOW_DROP_OLDEST &&
        slow_subscriber_drop_oldest(d, topic, subscription, cell)) {
        return true;
    }
    const slow_subscriber_loss_t loss = {topic->name, trp_publication_sender(shard, what),
                                         what->type};
    trp_balance_enter(d, TRP_USER, TRP_MADE);
    slow_subscriber_dropped(d, subscription, &loss);
    return false;
}
