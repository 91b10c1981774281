/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Scans: searches for the topics of a pattern, one topic at a time. A scan visits only the topics that have the pattern's
 * rarest key.
 *
 *     device.7.*      "device" at 0: 90,000 topics      "7" at 1: 3 topics      three tokens: 100,000 topics */

#include "base/memory.h"
#include "pubsub/directory/topic.h"

static bool scan_index(trp_directory_t *directory, trp_topic_t *topic)
{
    uint64_t keys[TRP_PATTERN_KEYS_MAX];
    const uint32_t len = trp_pattern_keys(trp_atom_view(topic->name), false, directory->trie.seed, keys);
    if (!trp_multimap_reserve(&directory->by_key, len)) {
        return false;
    }

    trp_topic_key_t *own = trp_alloc(len * sizeof(*own));
    if (own == nullptr) {
        return false;
    }

    trp_list_remove(&topic->unindexed_link);
    topic->keys = own;
    topic->key_len = (uint8_t)len;

    for (uint32_t i = 0; i < len; i++) {
        own[i].topic = topic;
        trp_multimap_add(&directory->by_key, &own[i].link, keys[i]);
    }
    return true;
}

/* Indexes one topic. After the last, chooses the pattern's rarest key. Without memory or keys, the scan visits all
 * topics. */
static void scan_prepare(trp_directory_t *directory, trp_scan_t *scan)
{
    trp_list_link_t *link = trp_list_first(&directory->unindexed);
    scan->to_index--;
    if (link != nullptr && scan->to_index > 0) {
        if (!scan_index(directory, TRP_CONTAINER_OF(link, trp_topic_t, unindexed_link))) {
            scan->to_index = 0;
        }
        return;
    }

    scan->to_index = 0;

    uint64_t keys[TRP_PATTERN_KEYS_MAX];
    size_t fewest = SIZE_MAX;
    for (uint32_t left = trp_pattern_keys(scan->pattern, true, directory->trie.seed, keys); left > 0; left--) {
        const trp_multimap_ring_t ring = trp_multimap_find(&directory->by_key, keys[left - 1]);
        if (ring.len < fewest) {
            fewest = ring.len;
            scan->next = ring.first != nullptr ? ring.first->prev : nullptr;
            scan->end_id = 0;
        }
    }
}

void trp_scan_begin(trp_directory_t *directory, trp_scan_t *scan, trp_view_t pattern)
{
    const trp_atom_t *name = nullptr;
    *scan = (trp_scan_t){.pattern = pattern};
    trp_list_push_back(&directory->scans, &scan->link);

    if (pattern.size == 0 || trp_pattern_has_wildcard(pattern)) {
        scan->end_id = directory->topic_capacity;
        if (pattern.size > 0) {
            scan->to_index = directory->topic_len + 1;
        }
    } else if (trp_intern_find(directory->names, TRP_SPACE_TOPIC, pattern, &name) == TROUPE_OK) {
        scan->first_id = name->id;
        scan->end_id = name->id + 1;
        trp_intern_unref(directory->names, &name);
    }
}

trp_topic_t *trp_scan_topic(const trp_directory_t *directory, const trp_scan_t *scan)
{
    if (scan->to_index > 0) {
        return nullptr;
    }
    if (scan->next != nullptr) {
        return TRP_CONTAINER_OF(scan->next, trp_topic_key_t, link)->topic;
    }
    return trp_directory_find_topic(directory, scan->end_id - 1, 0);
}

void trp_scan_advance(trp_directory_t *directory, trp_scan_t *scan)
{
    const trp_multimap_link_t *at = scan->next;
    if (scan->to_index > 0) {
        scan_prepare(directory, scan);
    } else if (at != nullptr) {
        const bool is_last = trp_multimap_find(&directory->by_key, at->key).first == at;
        scan->next = is_last ? nullptr : at->prev;
    } else {
        scan->end_id--;
    }
}

void trp_scan_end(trp_scan_t *scan)
{
    trp_list_unlink(&scan->link);
    *scan = (trp_scan_t){};
}

void trp_scans_forget(trp_directory_t *directory, trp_topic_t *topic)
{
    for (uint32_t i = 0; i < topic->key_len; i++) {
        TRP_LIST_FOREACH (link, &directory->scans) {
            trp_scan_t *scan = TRP_CONTAINER_OF(link, trp_scan_t, link);
            if (scan->next == &topic->keys[i].link) {
                trp_scan_advance(directory, scan);
            }
        }
        trp_multimap_remove(&directory->by_key, &topic->keys[i].link);
    }

    if (topic->key_len > 0) {
        trp_free(topic->keys);
    } else {
        trp_list_unlink(&topic->unindexed_link);
    }
}
