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
    if (TRP_UNLIKELY(subscription->untold > 0)) {
        const slow_subscriber_loss_t several = {.name = subscription->name, .sender = troupe_ref_none(), .type = 0};
        slow_subscriber_tell(shard->d, subscription, &several);
    }
}

/* ---- whose a message is ---------------------------------------------------------------------- */

/* By the hash of the name, because an unused topic may get another id while its message waits. */
static uint64_t slow_subscriber_topic_key(uint64_t key, uint64_t name_hash)
{
    return TRP_MAIL_KEY | (key + name_hash);
}

void trp_slow_subscriber_mark(const trp_route_cache_topic_t *topic, const trp_subscription_t *subscription,
                              bool is_lossy, trp_message_t *message)
{
    uint64_t *end = trp_message_payload(message);
    trp_published_mark(message, (uint64_t)topic->generation << 32 | topic->id, topic->name->space,
                       trp_atom_view(topic->name), subscription->id);
    if (is_lossy) {
        end[-2] = subscription->mail_key;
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

static void slow_subscriber_drop(trp_dispatcher_t *d, trp_subscription_t *subscription, const trp_atom_t *name,
                                 trp_message_t *message)
{
    const slow_subscriber_loss_t loss = {.name = name, .sender = trp_message_sender(d, message), .type = message->type};
    slow_subscriber_dropped(d, subscription, &loss);
    trp_message_free(&d->pool, message);
}

/* Drops the topic's oldest message. If the topic has none to spare and the backlog is bounded, a pattern takes one from
 * a topic that has several, and only then its oldest. Returns whether a message was dropped.
 *
 * `*message_p` is the new message or NULL, and is taken over if it has replaced the dropped one. */
static bool slow_subscriber_drop_oldest(const trp_route_cache_topic_t *topic, trp_subscription_t *subscription,
                                        troupe_actor_t *cell, trp_message_t **message_p)
{
    trp_dispatcher_t *d = cell->dispatcher;
    const uint64_t key = subscription->mail_key;
    const bool has_policy = subscription->slow != TROUPE_SLOW_MAILBOX;

    /* Without a policy, the subscription's lossless messages have no keys. Nor have last values, if it is bounded. */
    const bool has_values = subscription->notes != nullptr && subscription->slow != TROUPE_SLOW_KEEP_LATEST;
    trp_mail_query_t query = {.keys_of = slow_subscriber_keys_of,
                              .key = slow_subscriber_topic_key(key, topic->name->hash),
                              .keeps_order = !has_policy || has_values};
    trp_message_t *victim = trp_mailbox_replace_keyed(cell, &query, message_p);
    if (victim != nullptr) {
        slow_subscriber_drop(d, subscription, topic->name, victim);
        return true;
    }

    bool is_bounded = subscription->slow == TROUPE_SLOW_DROP_OLDEST;
    if (!has_policy) {
        is_bounded = trp_mailbox_is_full(cell);
    }
    if (!is_bounded) {
        return false;
    }

    const bool is_pattern = subscription->name != topic->name;
    query.key = key;
    if (is_pattern) {
        victim = trp_mailbox_thin_keyed(cell, &query);
    }
    if (victim == nullptr && (is_pattern || *message_p != nullptr)) {
        victim = trp_mailbox_take_keyed(cell, &query);
    }

    if (victim != nullptr) {
        slow_subscriber_drop(d, subscription, subscription->name, victim);
    }
    return victim != nullptr;
}

/* While much memory is in use, a short backlog may be the result of drops, and does not end their episode. */
static void slow_subscriber_recover(trp_pubsub_shard_t *shard, trp_subscription_t *subscription,
                                    const troupe_actor_t *cell)
{
    if (trp_slow_subscriber_is_dropping(subscription) &&
        (!trp_budget_is_above(shard->d->runtime, TRP_MARK_DEFERRAL) || trp_mailbox_backlog(cell).len == 0)) {
        trp_slow_subscriber_over(shard, subscription);
    }
}

static trp_room_t slow_subscriber_never_wait(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                             trp_subscription_t *subscription, troupe_actor_t *cell,
                                             trp_message_t *message)
{
    /* Drops up to two messages for each new one, because the limit falls once the subscriber's pace is known. */
    const bool is_over_share = trp_mailbox_is_over_share(cell);
    for (uint32_t i = 0; i < 2 && (is_over_share || trp_mailbox_is_behind(cell, 1)); i++) {
        (void)slow_subscriber_drop_oldest(topic, subscription, cell, &message);
        if (message == nullptr) {
            return TRP_ROOM_IN_PLACE;
        }
    }

    if (trp_slow_subscriber_is_dropping(subscription) && !trp_mailbox_is_behind(cell, 2)) {
        slow_subscriber_recover(shard, subscription, cell);
    }
    return TRP_ROOM_AT_END;
}

static trp_room_t slow_subscriber_keep_latest(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                              trp_subscription_t *subscription, troupe_actor_t *cell,
                                              trp_message_t *message)
{
    if (trp_slow_subscriber_is_dropping(subscription) && trp_mailbox_backlog(cell).len == 0) {
        trp_slow_subscriber_over(shard, subscription);
    }

    /* A topic has several messages only if some have come from the stash or the expander. */
    while (slow_subscriber_drop_oldest(topic, subscription, cell, &message)) {
        if (message == nullptr) {
            return TRP_ROOM_IN_PLACE;
        }
    }
    return TRP_ROOM_AT_END;
}

/* For DROP_OLDEST and DROP_NEWEST. */
static trp_room_t slow_subscriber_bound(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                        trp_subscription_t *subscription, troupe_actor_t *cell, trp_message_t *message)
{
    /* A smaller bound of the subscriber's own would drop the newest. */
    bool has_dropped = false;
    while (subscription->slow == TROUPE_SLOW_DROP_OLDEST && trp_mailbox_is_full(cell) &&
           !trp_budget_spares_lossy(cell)) {
        if (!slow_subscriber_drop_oldest(topic, subscription, cell, &message)) {
            break;
        }
        if (message == nullptr) {
            return TRP_ROOM_IN_PLACE;
        }
        has_dropped = true;
    }

    const uint32_t len = trp_mailbox_backlog(cell).len;
    const bool is_over_share = len > 1 && trp_mailbox_is_over_share(cell);
    if (len < subscription->queue_len_max && !is_over_share) {
        /* The episode ends below half of the limit. Rounding up makes that work for a limit of 1. */
        if (!has_dropped && len < subscription->queue_len_max - subscription->queue_len_max / 2) {
            slow_subscriber_recover(shard, subscription, cell);
        }
        return TRP_ROOM_AT_END;
    }

    if (subscription->slow == TROUPE_SLOW_DROP_NEWEST) {
        trp_balance_enter(shard->d, TRP_USER, TRP_MADE);
        slow_subscriber_drop(shard->d, subscription, topic->name, message);
        return TRP_ROOM_NONE;
    }

    if (is_over_share) { /* The backlog must shrink. */
        (void)slow_subscriber_drop_oldest(topic, subscription, cell, &(trp_message_t *){nullptr});
    }

    /* A subscription with nothing to drop exceeds the limit by one message. Otherwise, the actor's other mail could
     * starve it. */
    (void)slow_subscriber_drop_oldest(topic, subscription, cell, &message);
    return message == nullptr ? TRP_ROOM_IN_PLACE : TRP_ROOM_AT_END;
}

trp_room_t trp_slow_subscriber_make_room(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                         trp_subscription_t *subscription, troupe_actor_t *cell, trp_message_t *message)
{
    switch (subscription->slow) {
    case TROUPE_SLOW_MAILBOX:
        return slow_subscriber_never_wait(shard, topic, subscription, cell, message);
    case TROUPE_SLOW_KEEP_LATEST:
        return slow_subscriber_keep_latest(shard, topic, subscription, cell, message);
    default:
        return slow_subscriber_bound(shard, topic, subscription, cell, message);
    }
}
