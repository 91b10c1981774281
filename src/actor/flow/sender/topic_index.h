/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the throttles that apply to a publish, beyond that of its own topic: those of groups, patterns and sets.
 *
 * A pattern's *shape* is the number of its tokens and the places of its wildcards. A topic is hashed once for each shape
 * in use, so the cost of a search does not grow with the number of patterns.
 *
 * Thread rule: the owner locks, except for `filter` and trp_topic_index_may_match. */

#ifndef TROUPE_ACTOR_FLOW_SENDER_TOPIC_INDEX_H
#define TROUPE_ACTOR_FLOW_SENDER_TOPIC_INDEX_H

#include <stdatomic.h>

#include "actor/api/hooks.h"
#include "base/map.h"
#include "base/multimap.h"

/* A counting Bloom filter, in which each of a key's two highest quarters selects a counter. Among 1,000 keys, it mistakes
 * one other key in 1,000 for a member. Any thread may test it. All accesses are relaxed. */
typedef struct trp_key_filter {
    _Atomic uint8_t counts[UINT16_MAX + 1];
} trp_key_filter_t;

/* `step` is 1 to add the key, and -1 to remove it. A counter that has reached its maximum stays there. */
static inline void trp_key_filter_count(trp_key_filter_t *filter, uint64_t key, int step)
{
    for (uint32_t shift = 32; shift < 64; shift += 16) {
        _Atomic uint8_t *counter = &filter->counts[(uint16_t)(key >> shift)];
        const uint8_t count = atomic_load_explicit(counter, memory_order_relaxed);
        if (count < UINT8_MAX) {
            atomic_store_explicit(counter, (uint8_t)(count + step), memory_order_relaxed);
        }
    }
}

static inline bool trp_key_filter_may_have(const trp_key_filter_t *filter, uint64_t key)
{
    return atomic_load_explicit(&filter->counts[key >> 48], memory_order_relaxed) != 0 &&
           atomic_load_explicit(&filter->counts[(uint16_t)(key >> 32)], memory_order_relaxed) != 0;
}

constexpr uint32_t TRP_TOPIC_INDEX_SHAPES = 16;

/* Zeroed memory is an empty index. */
typedef struct trp_topic_index {
    trp_multimap_t entries;
    trp_map_t shapes; /* The number of entries of each. */
    size_t len;
    trp_key_filter_t filter; /* The entries' keys. The owner adds keys of its own. */
    /* A copy of `shapes` for readers without the lock; 0 is a free place. Relaxed, as the filter is. */
    _Atomic uint64_t listed_shapes[TRP_TOPIC_INDEX_SHAPES];
    _Atomic uint32_t listed_len;   /* The places beyond it are free. */
    _Atomic uint32_t unlisted_len; /* Shapes that found no place. */
} trp_topic_index_t;

/* The entries of one throttle, which embeds this. */
typedef struct trp_topic_entries {
    struct topic_entry *first;
} trp_topic_entries_t;

/* `by` is a topic or a pattern. Without memory nothing is added, and its publishers go on. */
void trp_topic_index_add(trp_topic_index_t *index, trp_topic_entries_t *owner, const trp_destination_t *by);
/* The index frees its memory when the last entry is removed. */
void trp_topic_index_remove(trp_topic_index_t *index, trp_topic_entries_t *owner);

typedef struct trp_topic_search {
    const trp_destination_t *to;
    uint64_t key;                                             /* trp_destination_key(to) */
    void (*found)(void *context, trp_topic_entries_t *owner); /* May get one owner several times. */
    void *context;
} trp_topic_search_t;

void trp_topic_index_search(const trp_topic_index_t *index, const trp_topic_search_t *search);
/* False if no pattern matches the topic. */
bool trp_topic_index_may_match(const trp_topic_index_t *index, trp_view_t topic);

#endif
