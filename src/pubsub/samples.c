/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/samples.h"

#include <string.h>

#include "base/hash.h"
#include "base/number.h"
#include "pubsub/shard.h"
#include "pubsub/subscribe/pattern.h"

constexpr uint64_t SAMPLES_GAP_SHARE = 64; /* Gaps are up to this fraction of the deliveries so far. */
/* If the monitor does not reset the samples, their gaps would grow until a whole backlog fits between two of them. */
constexpr uint64_t SAMPLES_AGE_MAX_NS = 10 * TRP_NS_PER_S;
constexpr uint32_t SAMPLES_SUBSCRIPTIONS_MAX = 4096; /* A sample looks at so many subscriptions of its actor. */

/* ---- prefixes -------------------------------------------------------------------------------- */

static void samples_add_prefix(trp_samples_t *samples, trp_view_t name, uint64_t weight)
{
    size_t size = trp_min(name.size, sizeof(samples->prefixes[0].text));
    const uint8_t *dot = memchr(name.data, '.', size);
    if (dot == nullptr) {
        return;
    }

    const uint64_t key = trp_hash_bytes(name.data, (size_t)(dot - name.data), 0);
    const trp_top_key_t *item = trp_top_keys_add(&samples->first_words, key, weight);
    trp_sampled_prefix_t *prefix = &samples->prefixes[item - samples->first_words.items];
    if (item->additions == 1) {
        memcpy(prefix->text, name.data, size);
    } else {
        size = trp_min(size, prefix->size);
    }

    for (size_t i = 0; i < size && prefix->text[i] == (char)name.data[i]; i++) {
        if (name.data[i] == '.') {
            prefix->size = (uint8_t)(i + 1);
        }
    }
}

/* ---- backlogs -------------------------------------------------------------------------------- */

/* The part of the entry's backlog that is still in the mailbox. */
static float samples_rest(const trp_sampled_backlog_t *entry, trp_backlog_t now)
{
    const uint32_t len = entry->backlog.len;
    const uint64_t taken = trp_min(now.taken - entry->backlog.taken, len);
    return (float)trp_min(len - taken, now.len) / (float)trp_max(len, 1u);
}

/* The actor's index in `backlogs`, or their length. */
static uint32_t samples_find_backlog(const trp_samples_t *samples, uint64_t actor)
{
    uint32_t at = 0;
    while (at < TRP_SAMPLES_BACKLOGS_LEN && samples->backlogs[at].actor != actor) {
        at++;
    }
    return at;
}

/* A new actor tries one entry, and takes it from an actor with less mail. So the largest backlogs stay. */
static trp_sampled_backlog_t *samples_claim_backlog(trp_pubsub_shard_t *shard, uint64_t actor, uint32_t len)
{
    trp_samples_t *samples = &shard->samples;
    const uint32_t at = samples_find_backlog(samples, actor);
    if (at < TRP_SAMPLES_BACKLOGS_LEN) {
        return &samples->backlogs[at];
    }

    samples->next_victim = (samples->next_victim + 1) % TRP_SAMPLES_BACKLOGS_LEN;
    trp_sampled_backlog_t *entry = &samples->backlogs[samples->next_victim];
    if (entry->actor != 0) {
        const troupe_actor_t *holder = trp_cell_find(shard->d, entry->actor);
        if (holder != nullptr && trp_mailbox_backlog(holder).len >= len) {
            return nullptr;
        }
    }

    *entry = (trp_sampled_backlog_t){.actor = actor};
    return entry;
}

static const trp_subscription_t *samples_find_subscription(const trp_pubsub_shard_t *shard, uint64_t actor,
                                                           const trp_atom_t *topic)
{
    const trp_subscription_t *next = trp_subscription_first(&shard->cache, actor);
    for (uint32_t i = 0; next != nullptr && i < SAMPLES_SUBSCRIPTIONS_MAX; i++) {
        const bool is_pattern = next->name->space == TRP_SPACE_PATTERN;
        if (next->name == topic ||
            (is_pattern && trp_pattern_matches(trp_atom_view(next->name), trp_atom_view(topic)))) {
            return next;
        }
        next = next->actor_next;
    }

    return nullptr;
}

/* If all places are taken, a new source replaces the smallest. */
static void samples_add_source(trp_sampled_backlog_t *entry, uint32_t subscription, float len)
{
    trp_sampled_source_t *smallest = &entry->sources[0];
    for (size_t i = 0; i < entry->sources_len; i++) {
        trp_sampled_source_t *source = &entry->sources[i];
        if (source->subscription == subscription) {
            source->len += len;
            return;
        }
        if (source->len < smallest->len) {
            smallest = source;
        }
    }

    if (entry->sources_len < TRP_SAMPLES_SOURCES_LEN) {
        smallest = &entry->sources[entry->sources_len];
        entry->sources_len++;
    }
    *smallest = (trp_sampled_source_t){.subscription = subscription, .len = len};
}

static void samples_add_mail(trp_pubsub_shard_t *shard, const trp_atom_t *topic, const troupe_actor_t *cell,
                             uint32_t len)
{
    trp_backlog_t now = trp_mailbox_backlog(cell);
    now.len += len;
    trp_sampled_backlog_t *entry = samples_claim_backlog(shard, cell->id, now.len);
    if (entry == nullptr) {
        return;
    }

    const trp_subscription_t *subscription = samples_find_subscription(shard, cell->id, topic);
    if (subscription == nullptr) {
        return;
    }

    /* The earlier mail shrinks in proportion. It can only be what the sample's deliveries leave of the backlog. */
    const uint32_t delivered = (uint32_t)trp_min(shard->samples.gap + 1, now.len);
    const float rest = samples_rest(entry, (trp_backlog_t){.len = now.len - delivered, .taken = now.taken});
    for (size_t i = 0; i < entry->sources_len; i++) {
        entry->sources[i].len *= rest;
    }

    samples_add_source(entry, subscription->number, (float)delivered);
    entry->backlog = now;
}

float trp_samples_share(const trp_samples_t *samples, const troupe_actor_t *cell,
                        const trp_subscription_t *subscription)
{
    const uint32_t at = samples_find_backlog(samples, cell->id);
    if (at == TRP_SAMPLES_BACKLOGS_LEN) {
        return 0;
    }

    const trp_sampled_backlog_t *entry = &samples->backlogs[at];
    const trp_backlog_t now = trp_mailbox_backlog(cell);
    for (size_t i = 0; i < entry->sources_len; i++) {
        if (entry->sources[i].subscription == subscription->number) {
            return entry->sources[i].len * samples_rest(entry, now) / (float)trp_max(now.len, 1u);
        }
    }
    return 0;
}

/* ---- sampling -------------------------------------------------------------------------------- */

TRP_NOINLINE void trp_samples_take(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                   const troupe_actor_t *cell, uint32_t len)
{
    trp_samples_t *samples = &shard->samples;
    (void)trp_top_keys_add(&samples->topics, (uint64_t)topic->generation << 32 | topic->id, samples->gap + 1);
    samples_add_prefix(samples, trp_atom_view(topic->name), samples->gap + 1);
    if (cell != nullptr) {
        samples_add_mail(shard, topic->name, cell, len);
    }

    if (shard->d->now - samples->since_ns > SAMPLES_AGE_MAX_NS) {
        trp_samples_reset(shard);
    }

    /* A hash, since the dispatcher's random numbers belong to the program. */
    const uint64_t random = samples->topics.total * UINT64_C(0x9e3779b97f4a7c15) >> 16;
    samples->gap = random % (samples->topics.total / SAMPLES_GAP_SHARE + 1);
    shard->until_sample = (int64_t)samples->gap;
}

void trp_samples_reset(trp_pubsub_shard_t *shard)
{
    memset(&shard->samples, 0, offsetof(trp_samples_t, next_victim));
    shard->samples.since_ns = shard->d->now;
    shard->until_sample = 0;
}
