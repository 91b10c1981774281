/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/mail_sources.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "pubsub/publish/fanout.h"
#include "pubsub/publish/slow_subscriber.h"
#include "pubsub/subscribe/pattern.h"

/* An estimate compares each subscription with each sampled topic, so it looks only at so many. */
#define SOURCES_SUBSCRIPTIONS_MAX 4096u
#define SOURCES_NAMED_SHARE 10u

static const trp_subscription_t *sources_first_subscription(const troupe_actor_t *cell)
{
    const trp_pubsub_shard_t *shard = trp_pubsub_shard_of(cell->dispatcher);
    return shard != NULL ? trp_subscription_first(&shard->cache, cell->id) : NULL;
}

/* ---- estimating ------------------------------------------------------------------------------ */

/* The messages that one subscriber has got since the samples were reset. Samples count a delivery to each subscriber. */
static uint64_t sources_count_delivered(trp_pubsub_shard_t *shard, const trp_subscription_t *subscription)
{
    const trp_atom_t *name = subscription->name;
    uint64_t len = 0;
    for (uint32_t i = 0; i < shard->busiest.len; i++) {
        const trp_top_key_t *item = &shard->busiest.items[i];
        const trp_route_cache_topic_t *topic =
            trp_route_cache_at(&shard->cache, (uint32_t)item->key, (uint32_t)(item->key >> 32));
        if (topic != NULL &&
            (topic->name == name || (name->space == TRP_SPACE_PATTERN &&
                                     trp_pattern_matches(trp_atom_view(name), trp_atom_view(topic->name))))) {
            len += item->weight;
        }
    }
    return len > 0 ? len / trp_max(trp_subscription_count(&shard->cache, name, subscription->group), 1u) : 0;
}

/* Adds to a subscription's messages. If there is no room, the smallest source is left out. */
static void sources_add(trp_mail_sources_t *sources, uint32_t subscription, uint64_t len)
{
    trp_mail_source_t *items = sources->items;
    size_t at = 0;
    while (at < TRP_MAIL_SOURCES_LEN - 1 && items[at].len > 0 && items[at].subscription != subscription) {
        at++;
    }
    if (items[at].subscription == subscription) {
        len += items[at].len;
    } else if (items[at].len >= len) {
        return;
    }
    for (; at > 0 && items[at - 1].len < len; at--) {
        items[at] = items[at - 1];
    }
    items[at] = (trp_mail_source_t){subscription, (uint32_t)trp_min(len, UINT32_MAX)};
}

/* Shrinks all sources in proportion, so that they have at most `len_max` messages. Returns how many they have. */
static uint64_t sources_limit(trp_mail_sources_t *sources, uint64_t len_max)
{
    uint64_t len = 0;
    for (size_t i = 0; i < TRP_MAIL_SOURCES_LEN; i++) {
        len += sources->items[i].len;
    }
    for (size_t i = 0; i < TRP_MAIL_SOURCES_LEN && len > len_max; i++) {
        sources->items[i].len = (uint32_t)(sources->items[i].len * len_max / len);
    }
    return trp_min(len, len_max);
}

trp_mail_sources_t trp_mail_sources_estimate(const troupe_actor_t *cell, const trp_mail_sources_t *last, bool is_recent)
{
    trp_mail_sources_t sources = {.actor = cell->id, .backlog = trp_mailbox_backlog(cell)};
    const trp_subscription_t *next = sources_first_subscription(cell);
    for (size_t i = 0; next != NULL && i < SOURCES_SUBSCRIPTIONS_MAX; i++) {
        sources_add(&sources, next->number, sources_count_delivered(trp_pubsub_shard_of(cell->dispatcher), next));
        next = next->actor_next;
    }
    /* The samples of a long time do not say which of several topics came last. */
    if (!is_recent && sources.items[1].len > 0) {
        memset(sources.items, 0, sizeof(sources.items));
    }
    const uint64_t older_len = sources.backlog.len - sources_limit(&sources, sources.backlog.len);
    if (last == NULL) {
        return sources;
    }
    trp_mail_sources_t rest = *last;
    const uint64_t taken = trp_min(sources.backlog.taken - last->backlog.taken, last->backlog.len);
    (void)sources_limit(&rest, trp_min(older_len, last->backlog.len - taken));
    for (size_t i = 0; i < TRP_MAIL_SOURCES_LEN; i++) {
        sources_add(&sources, rest.items[i].subscription, rest.items[i].len);
    }
    return sources;
}

/* ---- writing --------------------------------------------------------------------------------- */

/* A list such as "orders, prices and 3 more". */
typedef struct sources_list {
    char *text;
    size_t size;
    uint32_t left_out;
} sources_list_t;

static void sources_list_add(sources_list_t *list, const trp_subscription_t *subscription)
{
    char label[TRP_LABEL_SIZE];
    const char *comma = list->size > 0 ? ", " : "";
    if (list->left_out > 0 ||
        list->size + strlen(comma) + strlen(trp_label_of_name(label, trp_atom_view(subscription->name))) >=
            TRP_LABEL_SIZE) {
        list->left_out++;
        return;
    }
    list->size += trp_text_format(list->text + list->size, TRP_LABEL_SIZE - list->size, "%s%s", comma, label);
}

static void sources_list_end(const sources_list_t *list)
{
    list->text[list->size] = '\0';
    if (list->left_out > 0) {
        (void)trp_text_format(list->text + list->size, TRP_MAIL_TOPICS_SIZE - list->size, " and %u more",
                              list->left_out);
    }
}

static bool sources_is_named(const trp_mail_sources_t *sources, uint32_t subscription)
{
    for (size_t i = 0; i < TRP_MAIL_SOURCES_LEN && sources->items[i].len > 0; i++) {
        if (sources->items[i].subscription == subscription) {
            return sources->items[i].len >= sources->backlog.len / SOURCES_NAMED_SHARE;
        }
    }
    return false;
}

void trp_mail_sources_write(const troupe_actor_t *cell, const trp_mail_sources_t *sources,
                            char out[TRP_MAIL_TOPICS_SIZE])
{
    sources_list_t list = {.text = out};
    for (const trp_subscription_t *next = sources_first_subscription(cell); next != NULL; next = next->actor_next) {
        if (trp_slow_subscriber_is_dropping(next) || sources_is_named(sources, next->number)) {
            sources_list_add(&list, next);
        }
    }
    sources_list_end(&list);
}

void trp_mail_sources_write_all(const troupe_actor_t *cell, char out[TRP_MAIL_TOPICS_SIZE])
{
    sources_list_t list = {.text = out};
    for (const trp_subscription_t *next = sources_first_subscription(cell); next != NULL; next = next->actor_next) {
        sources_list_add(&list, next);
    }
    sources_list_end(&list);
}

bool trp_mail_sources_are_skipped(const troupe_actor_t *cell)
{
    const trp_subscription_t *next = sources_first_subscription(cell);
    while (next != nullptr && !trp_slow_subscriber_is_dropping(next)) {
        next = next->actor_next;
    }
    return next != nullptr && !trp_mailbox_hinders_senders(cell);
}
