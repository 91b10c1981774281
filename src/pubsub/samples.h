/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Samples of a dispatcher's deliveries, from which the monitor names busy topics and the causes of backlogs.
 *
 * Messages do not carry their topic, so a backlog's causes must be noted while it grows, even if nobody watches. A
 * mailbox is a queue, so its backlog consists of the latest sample's deliveries, and of what is left of those before:
 *
 *     taken meanwhile | the rest of the last estimate | delivered since      <- the newest mail
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_SAMPLES_H
#define TROUPE_PUBSUB_SAMPLES_H

#include "actor/api/mailbox.h"
#include "base/label.h"
#include "base/top_keys.h"
#include "pubsub/publish/route_cache.h"
#include "pubsub/subscribe/subscription.h"

constexpr uint32_t TRP_SAMPLES_BACKLOGS_LEN = 16;
constexpr uint32_t TRP_SAMPLES_SOURCES_LEN = 8;

/* The beginning that all sampled topics with one first word share, up to a dot. */
typedef struct trp_sampled_prefix {
    uint8_t size;
    char text[63];
} trp_sampled_prefix_t;

typedef struct trp_sampled_source {
    uint32_t subscription; /* Its number. */
    float len;             /* Its messages in the backlog. */
} trp_sampled_source_t;

typedef struct trp_sampled_backlog {
    uint64_t actor; /* 0: the entry is free. */
    trp_backlog_t backlog;
    uint32_t sources_len;
    trp_sampled_source_t sources[TRP_SAMPLES_SOURCES_LEN];
} trp_sampled_backlog_t;

typedef struct trp_samples {
    /* These begin anew at each reset. */
    uint64_t since_ns;
    uint64_t gap;               /* Deliveries between the last sample and the next. */
    trp_top_keys_t topics;      /* As generation << 32 | id. */
    trp_top_keys_t first_words; /* As hashes. Each has the prefix with its index. */
    trp_sampled_prefix_t prefixes[TRP_TOP_KEYS_LEN];
    char dropped_topics[TROUPE_DROP_LEN][TRP_LABEL_SIZE]; /* The first topic for each reason, or "". */
    /* These outlast a reset. */
    uint32_t next_victim;
    trp_sampled_backlog_t backlogs[TRP_SAMPLES_BACKLOGS_LEN];
} trp_samples_t;

typedef struct trp_pubsub_shard trp_pubsub_shard_t;

/* Notes a delivery, which is one of `len` that enter the mailbox of `cell` now. `cell` is NULL if no mailbox is known.
 * The gaps between samples are random, and grow with the deliveries since the last reset. So a quiet node counts exactly,
 * and a busy one takes a few thousand samples. */
void trp_samples_take(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, const troupe_actor_t *cell,
                      uint32_t len);
void trp_samples_reset(trp_pubsub_shard_t *shard);

/* Estimates the part of the actor's backlog that the subscription has brought, from 0 to 1. */
float trp_samples_share(const trp_samples_t *samples, const troupe_actor_t *cell,
                        const trp_subscription_t *subscription);

static inline void trp_samples_note_drop(trp_samples_t *samples, const trp_atom_t *topic, troupe_drop_t reason)
{
    if (samples->dropped_topics[reason][0] == '\0') {
        (void)trp_label_of_name(samples->dropped_topics[reason], trp_atom_view(topic));
    }
}

#endif
