/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What reaches a dispatcher: plain, for a group, or to be confirmed. */

#include "pubsub/arrive.h"

#include "base/assert.h"
#include "pubsub/answer.h"
#include "pubsub/expand.h"
#include "pubsub/group.h"

void trp_arrive(trp_site_t *site, trp_replica_topic_t *topic, const trp_publication_t *what,
                const trp_routing_words_t *words)
{
    if ((words->route & TRP_ROUTE_GROUP) != 0) {
        trp_group_take(site, topic, what, words);
        return;
    }
    trp_reach_t reach = trp_expand_plain(site, topic, what);
    if (reach.found == 0 && (words->route & TRP_ROUTE_WAIT) != 0 &&
        trp_expand_is_pending(site, topic, 0)) {
        trp_answer_hold(site, topic, what, words);
        return;
    }
    if ((words->route & TRP_ROUTE_CONFIRM) != 0) {
        trp_answer(site, words, reach);
    } else if (reach.found == 0) {
        trp_publish_drop(site, topic->name, what, TROUPE_DROP_NO_SUBSCRIBER);
    }
}

void trp_arrive_held(trp_site_t *site, trp_replica_topic_t *topic)
{
    trp_waiting_t *waiting = topic->waiting;
    trp_message_t *message = waiting->held_first;
    waiting->held_first = NULL;
    waiting->held_last = NULL;
    waiting->held_len = 0;
    while (message != NULL) {
        trp_message_t *next = message->next;
        trp_publication_t what;
        trp_routing_words_t words;
        trp_publication_of(message, &what, &words);
        trp_arrive(site, topic, &what, &words);
        trp_message_free(&site->d->channel_set.pool, message);
        message = next;
    }
}

static uint32_t arrive_id(uint32_t word)
{
    return word & ((1u << TRP_TOPIC_ID_BITS) - 1);
}

/* The topic's line; a dispatcher that has only pattern subscribers may not have resolved it yet. */
static trp_replica_topic_t *arrive_find(trp_site_t *site, uint32_t word)
{
    uint32_t id = arrive_id(word);
    trp_replica_topic_t *topic = trp_replica_any(&site->replica, id);
    if (topic == NULL) {
        troupe_err_t err = trp_replica_resolve_any(&site->replica, id, &topic);
        if (err != TROUPE_OK) {
            return NULL;
        }
    }
    return trp_topic_word(topic) == word ? topic : NULL;
}

/* The only subscriber takes the cell itself. */
static TRP_ALWAYS_INLINE bool arrive_reuse(trp_site_t *site, trp_replica_topic_t *topic,
                                           trp_message_t *message)
{
    uint32_t words = (message->flags & TRP_MESSAGE_FOREIGN) != 0 ? 1 : 0;
    uint64_t target = trp_replica_direct(topic);
    troupe_actor_t *cell = target != 0 ? trp_cell_find(site->d, target) : NULL;
    if (cell == NULL || trp_message_words(message) != words) {
        return false;
    }
    message->flags &= (uint8_t)~TRP_MESSAGE_TOPIC;
    (void)trp_expand_put(site, topic, cell, message);
    return true;
}

static TRP_NOINLINE void arrive_any(trp_site_t *site, trp_message_t *message)
{
    trp_dispatcher_t *d = site->d;
    trp_replica_topic_t *topic = arrive_find(site, (uint32_t)message->target);
    if (TRP_UNLIKELY(topic == NULL)) {
        d->user.made++;
        message->target = 0;
        message->flags &= (uint8_t)~TRP_MESSAGE_TOPIC;
        trp_drop(d, message, TROUPE_DROP_NO_SUBSCRIBER);
        return;
    }
    trp_publication_t what;
    trp_routing_words_t words;
    trp_publication_of(message, &what, &words);
    trp_arrive(site, topic, &what, &words);
    trp_message_free(&d->channel_set.pool, message);
}

void trp_arrive_topic_fn(void *context, trp_dispatcher_t *d, trp_message_t *message)
{
    (void)context;
    trp_site_t *site = trp_site_of(d);
    TRP_ASSERT(site != NULL);
    uint32_t word = (uint32_t)message->target;
    trp_replica_topic_t *topic = trp_replica_any(&site->replica, arrive_id(word));
    if (TRP_UNLIKELY(topic == NULL || trp_topic_word(topic) != word ||
                     !arrive_reuse(site, topic, message))) {
        arrive_any(site, message);
    }
}
