/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The fetching of one replay's values: the sources that have more to send, and what arrives for their open pages.
 * replay.c decides when to ask. This file lies on the path of incoming messages, so it knows replay.c only as `step`.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_LAST_FETCH_H
#define TROUPE_PUBSUB_LAST_FETCH_H

#include "base/backoff.h"
#include "pubsub/last/notes.h"
#include "pubsub/last/page_codec.h"
#include "pubsub/tasks.h"

constexpr uint64_t TRP_REPLAY_PAUSE_FIRST_NS = TRP_NS_PER_MS / 2;
constexpr uint32_t TRP_REPLAY_DOUBLINGS_MAX = 6;

typedef enum trp_replay_stage : uint8_t {
    TRP_REPLAY_WAITING,
    TRP_REPLAY_PLACING,
    TRP_REPLAY_AWAITING_MEMBERS,
    TRP_REPLAY_CATCHING_UP,
    TRP_REPLAY_LIVE,
} trp_replay_stage_t;

typedef struct trp_replay_state {
    trp_notes_t notes;
    trp_alarm_t alarm;
    /* Runs at the end of a page. The alarm would add a tick to each round. */
    void (*step)(trp_pubsub_shard_t *shard, struct trp_replay_state *replay);
    trp_subscription_t *subscription;
    trp_list_t sources; /* Those that have more to send. */
    uint64_t token;     /* Its key in the shard's `replays`, and the token of its acknowledgements. */
    uint64_t tag;
    uint64_t version;     /* The registry's version that has the subscription. */
    uint64_t sync_due_ns; /* Until then, the marker waits for the entries of new members. */
    uint64_t begin_ns;    /* It does not begin before this time. */
    uint32_t repeats;     /* The replays in a row that were replaced before their marker was read. */
    uint32_t timeout_ms;
    uint32_t missed;
    uint32_t round_len;
    uint32_t round_end; /* The subscriber's `taken` after the mail that waited when the last round began. */
    uint32_t pauses;
    trp_replay_stage_t stage;
    bool has_new_values; /* Since the last round began. */
} trp_replay_t;

typedef struct trp_replay_source {
    trp_list_link_t link;
    trp_replay_t *replay;
    uint64_t node; /* 0: this node. */
    uint32_t cursor;
    uint32_t timeouts;
    uint32_t refusals;   /* Pages in a row that have ended where they began. */
    uint64_t refused_ns; /* The pauses after them. */
    uint64_t due_ns;     /* When its page is overdue. Without a page, when it may be asked. */
    bool is_missed;      /* It counts in `missed`. */
    bool is_given_up;    /* The marker does not wait for it. */
    struct {
        uint32_t key; /* 0: no page is open. */
        uint32_t arrived;
        uint32_t len; /* This and the cursor are from its END. */
        uint32_t next_cursor;
        uint64_t asked_ns;
        bool has_end;
    } page;
} trp_replay_source_t;

static inline uint64_t trp_replay_pause_ns(uint32_t earlier_pauses)
{
    return trp_backoff_doubled(TRP_REPLAY_PAUSE_FIRST_NS, earlier_pauses, TRP_REPLAY_DOUBLINGS_MAX);
}

/* Adds this node, and the sources that it can reach. The others are counted with the members that do not
 * acknowledge. */
void trp_fetch_add_reachable_sources(const trp_pubsub_shard_t *shard, trp_replay_t *replay);
void trp_fetch_remove_sources(trp_pubsub_shard_t *shard, trp_replay_t *replay);
/* The marker waits no longer for the source, and counts it as missed. */
void trp_fetch_give_up(trp_replay_source_t *source);

/* Each value that arrives renews the timeout, so it runs only while the source is silent. */
void trp_fetch_renew_timeout(const trp_pubsub_shard_t *shard, trp_replay_source_t *source);
/* The source could not serve a page yet. It is asked again after a pause. */
void trp_fetch_defer(trp_pubsub_shard_t *shard, trp_replay_source_t *source);
void trp_fetch_close_page(trp_pubsub_shard_t *shard, trp_replay_source_t *source);

/* These ignore a token or a key of no open page. */
void trp_fetch_take_value(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                          const trp_publication_t *what, uint64_t token);
/* The value has arrived, but was dropped. */
void trp_fetch_miss_value(trp_pubsub_shard_t *shard, uint64_t token);
void trp_fetch_take_end(trp_pubsub_shard_t *shard, const trp_last_page_t *end);

#endif
