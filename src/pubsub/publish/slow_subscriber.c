/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/publish/slow_subscriber.h"

#include <string.h>

#include "actor/api/budget.h"
#include "actor/api/stats.h"

/* ---- telling --------------------------------------------------------------------------------- */

/* One dropped message or, with type 0, a summary of several. */
typedef struct slow_subscriber_loss {
    const trp_atom_t *name; /* The topic. In a summary, the subscription's topic or pattern. */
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
    trp_mailbox_note_drops(trp_cell_find(d, subscription->actor), 1);
    if (loss->type == TROUPE_TYPE_EVENT.id) {
        return; /* A dropped notice causes no further notice. */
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

/* It names the dispatcher too, because a message may be forwarded to another one. */
static uint64_t slow_subscriber_key(const trp_dispatcher_t *d, const trp_subscription_t *subscription)
{
    return TRP_MAIL_KEY | (uint64_t)d->index << 32 | subscription->number;
}

/* By the hash of the name, because an unused topic may get another id while its message waits. */
static uint64_t slow_subscriber_topic_key(uint64_t key, uint64_t name_hash)
{
    return TRP_MAIL_KEY | (key + name_hash);
}

void trp_slow_subscriber_mark(const trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                              const trp_subscription_t *subscription, bool is_lossy, trp_message_t *message)
{
    uint64_t *end = trp_message_payload(message);
    trp_published_mark(message, (uint64_t)topic->generation << 32 | topic->id, topic->name->space,
                       trp_atom_view(topic->name), subscription->id);
    if (is_lossy) {
        end[-2] = slow_subscriber_key(shard->d, subscription);
    }
}

static bool slow_subscriber_keys_of(trp_dispatcher_t *d, trp_message_t *message, uint64_t ret_keys[2])
{
    const uint32_t first = (message->flags & TRP_MESSAGE_FOREIGN) != 0 ? 1 : 0;
    if ((message->flags & TRP_MESSAGE_PUBLISHED) == 0 ||
        (trp_message_words(message) - first) % trp_slow_subscriber_words(true) != 0) {
        return false;
    }
    trp_space_t space = TRP_SPACE_TOPIC;
    const trp_view_t name = trp_published_name(message, &space);
    ret_keys[0] = ((const uint64_t *)trp_message_payload(message))[-2];
    ret_keys[1] =
        slow_subscriber_topic_key(ret_keys[0], trp_intern_hash(&trp_pubsub_shard_of(d)->pubsub->names, space, name));
    return (ret_keys[0] & TRP_MAIL_KEY) != 0;
}

/* ---- making room ----------------------------------------------------------------------------- */

/* Drops the subscription's oldest message of the topic. If there is none, a pattern's oldest message of any topic goes,
 * unless each topic keeps its latest. Returns whether a message was dropped. */
static bool slow_subscriber_drop_oldest(trp_dispatcher_t *d, const trp_route_cache_topic_t *topic,
                                        trp_subscription_t *subscription, troupe_actor_t *cell)
{
    const uint64_t key = slow_subscriber_key(d, subscription);
    const trp_atom_t *name = topic->name;
    trp_message_t *victim =
        trp_mailbox_take_keyed(cell, slow_subscriber_keys_of, slow_subscriber_topic_key(key, name->hash));
    if (victim == NULL && subscription->name != name &&
        (subscription->slow == TROUPE_SLOW_DROP_OLDEST ||
         (subscription->slow == TROUPE_SLOW_MAILBOX && trp_mailbox_is_full(cell)))) {
        name = subscription->name;
        victim = trp_mailbox_take_keyed(cell, slow_subscriber_keys_of, key);
    }
    if (victim == NULL) {
        return false;
    }
    const slow_subscriber_loss_t loss = {name, trp_message_sender(d, victim), victim->type};
    slow_subscriber_dropped(d, subscription, &loss);
    trp_message_free(&d->pool, victim);
    return true;
}

/* While much memory is in use, a short backlog may be the result of drops, and does not end their episode. */
static void slow_subscriber_recover(trp_pubsub_shard_t *shard, trp_subscription_t *subscription,
                                    const troupe_actor_t *cell)
{
    if (!subscription->is_slow_told || !trp_budget_is_above(shard->d->runtime, TRP_MARK_DEFERRAL) ||
        trp_mailbox_backlog(cell).len == 0) {
        trp_slow_subscriber_over(shard, subscription);
    }
}

bool trp_slow_subscriber_make_room(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                   trp_subscription_t *subscription, const trp_publication_t *what)
{
    trp_dispatcher_t *d = shard->d;
    troupe_actor_t *cell = trp_cell_find(d, subscription->actor);
    if (subscription->slow == TROUPE_SLOW_MAILBOX) {
        /* Drops up to two messages for each new one, because the limit falls once the subscriber's pace is known. */
        const bool is_over_share = trp_mailbox_is_over_share(cell);
        for (uint32_t i = 0; i < 2 && (is_over_share || trp_mailbox_is_behind(cell, 1)); i++) {
            (void)slow_subscriber_drop_oldest(d, topic, subscription, cell);
        }
        if (!trp_mailbox_is_behind(cell, 2)) {
            slow_subscriber_recover(shard, subscription, cell);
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
           !trp_budget_spares_lossy(cell) && slow_subscriber_drop_oldest(d, topic, subscription, cell)) {
        has_dropped = true;
    }
    const uint32_t len = trp_mailbox_backlog(cell).len;
    const bool is_over_share = len > 1 && trp_mailbox_is_over_share(cell);
    if (len < subscription->queue_len_max && !is_over_share) {
        /* The episode ends below half of the limit. Rounding up makes that work for a limit of 1. */
        if (!has_dropped && len < subscription->queue_len_max - subscription->queue_len_max / 2) {
            slow_subscriber_recover(shard, subscription, cell);
        }
        return true;
    }
    if (subscription->slow == TROUPE_SLOW_DROP_OLDEST &&
        (slow_subscriber_drop_oldest(d, topic, subscription, cell) || len < subscription->queue_len_max)) {
        if (is_over_share) { /* The backlog must shrink. */
            (void)slow_subscriber_drop_oldest(d, topic, subscription, cell);
        }
        return true;
    }
    const slow_subscriber_loss_t loss = {topic->name, trp_publication_sender(shard, what), what->type};
    trp_balance_enter(d, TRP_USER, TRP_MADE);
    slow_subscriber_dropped(d, subscription, &loss);
    return false;
}
