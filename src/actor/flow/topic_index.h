/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the throttles that apply to a publish, beyond that of its own topic: those of groups, patterns and sets.
 *
 * A pattern's *shape* is the number of its tokens and the places of its wildcards. A topic is hashed once for each shape
 * in use, so the cost of a search does not grow with the number of patterns.
 *
 * Thread rule: the owner locks. */

#ifndef TROUPE_ACTOR_FLOW_TOPIC_INDEX_H
#define TROUPE_ACTOR_FLOW_TOPIC_INDEX_H

#include "actor/api/hooks.h"
#include "base/map.h"
#include "base/multimap.h"

/* Zeroed memory is an empty index. */
typedef struct trp_topic_index {
    trp_multimap_t entries;
    trp_map_t shapes; /* The number of entries of each. */
    size_t len;
} trp_topic_index_t;

/* The entries of one throttle, which embeds this. */
typedef struct trp_topic_entries {
    struct topic_entry *first;
} trp_topic_entries_t;

/* `by` is a topic or a pattern. Without memory nothing is added, and its publishers go on. */
void trp_topic_index_add(trp_topic_index_t *index, trp_topic_entries_t *owner,
                         const trp_destination_t *by);
/* The index frees its memory when the last entry is removed. */
void trp_topic_index_remove(trp_topic_index_t *index, trp_topic_entries_t *owner);

typedef struct trp_topic_search {
    const trp_destination_t *to;
    uint64_t key;                                             /* trp_destination_key(to) */
    void (*found)(void *context, trp_topic_entries_t *owner); /* May get one owner several times. */
    void *context;
} trp_topic_search_t;

void trp_topic_index_search(const trp_topic_index_t *index, const trp_topic_search_t *search);

#endif
