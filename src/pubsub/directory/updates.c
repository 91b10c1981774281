/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Updates: changes that concern many topics, and are carried out one topic at a time. A pattern visits only the topics
 * that have its rarest key.
 *
 *     device.7.*      "device" at 0: 90,000 topics      "7" at 1: 3 topics      three tokens: 100,000 topics */

#include "base/memory.h"
#include "pubsub/directory/directory.h"

/* ---- the index ------------------------------------------------------------------------------- */

static bool updates_index(trp_directory_t *directory, trp_topic_t *topic)
{
    uint64_t keys[TRP_PATTERN_KEYS_MAX];
    const uint32_t len =
        trp_pattern_keys(trp_atom_view(topic->name), false, directory->trie.seed, keys);
    trp_topic_key_t *own =
        trp_multimap_reserve(&directory->by_key, len) ? trp_alloc(len * sizeof(*own)) : NULL;
    if (own == NULL) {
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

static void updates_advance(trp_directory_t *directory)
{
    const trp_multimap_link_t *at = directory->walk.next;
    directory->walk.next =
        trp_multimap_find(&directory->by_key, at->key).first != at ? at->prev : NULL;
}

void trp_updates_forget(trp_directory_t *directory, trp_topic_t *topic)
{
    for (uint32_t i = 0; i < topic->key_len; i++) {
        if (directory->walk.next == &topic->keys[i].link) {
            updates_advance(directory);
        }
        trp_multimap_remove(&directory->by_key, &topic->keys[i].link);
    }
    if (topic->key_len > 0) {
        trp_free(topic->keys);
    } else if (trp_list_is_linked(&topic->unindexed_link)) {
        trp_list_remove(&topic->unindexed_link);
    }
}

/* Indexes one topic. After the last, chooses the pattern's rarest key. Topics that are newer than the walk have found
 * the pattern in the trie. Without memory or keys, the walk visits all topics. */
static void updates_prepare(trp_directory_t *directory)
{
    trp_topic_walk_t *walk = &directory->walk;
    trp_node_link_t *link = trp_list_first(&directory->unindexed);
    if (link != NULL && --walk->to_index > 0) {
        if (!updates_index(directory, TRP_CONTAINER_OF(link, trp_topic_t, unindexed_link))) {
            walk->to_index = 0;
        }
        return;
    }
    uint64_t keys[TRP_PATTERN_KEYS_MAX];
    size_t fewest = SIZE_MAX;
    walk->to_index = 0;
    for (uint32_t i =
             trp_pattern_keys(trp_atom_view(walk->update->name), true, directory->trie.seed, keys);
         i-- > 0;) {
        const trp_multimap_ring_t ring = trp_multimap_find(&directory->by_key, keys[i]);
        if (ring.len < fewest) {
            fewest = ring.len;
            walk->next = ring.first != NULL ? ring.first->prev : NULL;
            walk->ids = 0;
        }
    }
}

/* ---- one topic ------------------------------------------------------------------------------- */

static bool updates_has_node(const trp_topic_t *topic, uint64_t node)
{
    for (uint32_t i = 0; i <= topic->pattern_len; i++) {
        const trp_places_t *places = trp_topic_places(topic, i);
        for (uint32_t j = 0; j < places->len; j++) {
            if (places->items[j].node != 0 && (node == 0 || places->items[j].node == node)) {
                return true;
            }
        }
    }
    return false;
}

/* ENOENT: the update does not concern the topic. ENOMEM. */
static troupe_err_t updates_apply(trp_pattern_t *update, trp_topic_t *topic)
{
    if (update->name == NULL) {
        return updates_has_node(topic, update->node) ? TROUPE_OK : TROUPE_ENOENT;
    }
    for (uint32_t i = 0; i < topic->pattern_len; i++) {
        if (topic->patterns[i] == update) {
            topic->patterns[i] =
                update->places.len > 0 ? update : topic->patterns[--topic->pattern_len];
            return TROUPE_OK;
        }
    }
    return update->places.len > 0 && topic->name->space == TRP_SPACE_TOPIC &&
                   trp_pattern_matches(trp_atom_view(update->name), trp_atom_view(topic->name))
               ? trp_topic_add_pattern(topic, update)
               : TROUPE_ENOENT;
}

/* Visits the walk's next topic, and returns the cost. Without memory, the walk stays there. */
static uint32_t updates_visit(trp_directory_t *directory, trp_topic_change_t *ret_change)
{
    trp_topic_walk_t *walk = &directory->walk;
    trp_topic_t *topic = walk->next != NULL
                             ? TRP_CONTAINER_OF(walk->next, trp_topic_key_t, link)->topic
                             : directory->topics[walk->ids - 1];
    troupe_err_t err = topic != NULL ? updates_apply(walk->update, topic) : TROUPE_ENOENT;
    if (err == TROUPE_OK) {
        atomic_fetch_add_explicit(&directory->subscriber_changes, 1, memory_order_relaxed);
        err = trp_topic_changed(directory, topic, ret_change);
    }
    if (err == TROUPE_ENOMEM) {
        return UINT32_MAX;
    }
    if (walk->next != NULL) {
        updates_advance(directory);
    } else {
        walk->ids--;
    }
    return 1 + (topic != NULL ? trp_topic_size(topic) : 0);
}

/* ---- the queue ------------------------------------------------------------------------------- */

static uint32_t updates_begin(trp_directory_t *directory, trp_topic_change_t *ret_change)
{
    trp_topic_walk_t *walk = &directory->walk;
    walk->update =
        TRP_CONTAINER_OF(trp_list_pop_front(&directory->updates), trp_pattern_t, update_link);
    const trp_atom_t *name = walk->update->name;
    if (name == NULL || name->space == TRP_SPACE_PATTERN) {
        walk->ids = directory->topic_capacity;
        walk->to_index = name != NULL ? directory->topic_len + 1 : 0;
        return 1;
    }
    trp_topic_t *topic = trp_directory_find_topic(directory, name->id, name->generation);
    if (topic == NULL) {
        return 1;
    }
    topic->has_update = false;
    (void)!trp_topic_changed(directory, topic, ret_change); /* The sweep repeats a failed build. */
    return trp_topic_size(topic);
}

/* A pattern that has lost its last place during its own walk is queued again. */
static void updates_end(trp_directory_t *directory)
{
    trp_pattern_t *update = directory->walk.update;
    if (update->places.len == 0 && !trp_list_is_linked(&update->update_link)) {
        trp_intern_unref(directory->names, &update->name);
        trp_free(update);
    }
    directory->walk = (trp_topic_walk_t){0};
    directory->updates_done++;
}

void trp_directory_update(trp_directory_t *directory, int64_t *budget, trp_change_fn on_change,
                          void *context)
{
    const trp_topic_walk_t *walk = &directory->walk;
    while (*budget > 0 && trp_directory_has_updates(directory)) {
        trp_topic_change_t change = {0};
        pthread_mutex_lock(&directory->lock);
        if (walk->update == NULL) {
            *budget -= updates_begin(directory, &change);
        } else if (walk->to_index > 0) {
            updates_prepare(directory);
            *budget -= 1;
        } else if (walk->next != NULL || walk->ids > 0) {
            *budget -= updates_visit(directory, &change);
        } else {
            updates_end(directory);
        }
        pthread_mutex_unlock(&directory->lock);
        if (change.targets != NULL) {
            on_change(context, &change);
        }
    }
}

void trp_updates_fini(trp_directory_t *directory)
{
    while (trp_directory_has_updates(directory)) {
        if (directory->walk.update == NULL) {
            (void)updates_begin(directory, &(trp_topic_change_t){0});
        }
        updates_end(directory);
    }
    trp_hash_table_fini(&directory->by_key);
}

/* ---- unused ---------------------------------------------------------------------------------- */

/* The queue of records that have neither a handle nor a subscriber, from which names are evicted.
 *
 * A program may publish by name to more topics than the queue holds. Each would be evicted just before its next use.
 * So evicted names leave a fingerprint, and a name that comes back is kept until the sweep finds it idle. */

#define UNUSED_LEN_MAX 8192u
/* Divides the node's limit of names, to bound both the queued and the kept records. */
#define UNUSED_SHARE 4u
#define UNUSED_FINGERPRINTS (1u << 18)

static uint32_t unused_len_max(const trp_directory_t *directory)
{
    uint32_t share = directory->names->len_max / UNUSED_SHARE;
    return share < UNUSED_LEN_MAX ? share : UNUSED_LEN_MAX;
}

static bool unused_is_evictable(const trp_topic_t *topic)
{
    return topic->handles == 0 && topic->places.len == 0 && !topic->is_kept;
}

static uint16_t unused_fingerprint(const trp_atom_t *name)
{
    return (uint16_t)(name->hash >> 48) | 1u;
}

static void unused_keep(trp_directory_t *directory, trp_topic_t *topic)
{
    directory->kept_len += topic->is_kept ? 0 : 1;
    topic->is_kept = true;
}

void trp_unused_created(trp_directory_t *directory, trp_topic_t *topic)
{
    if (directory->fingerprints != NULL &&
        directory->fingerprints[topic->name->hash % UNUSED_FINGERPRINTS] ==
            unused_fingerprint(topic->name) &&
        directory->kept_len < directory->names->len_max / UNUSED_SHARE) {
        unused_keep(directory, topic);
    }
}

bool trp_unused_add(trp_directory_t *directory, trp_topic_t *topic)
{
    if (!unused_is_evictable(topic) || topic->is_evicting ||
        trp_list_is_linked(&topic->unused_link)) {
        return false;
    }
    trp_list_push_back(&directory->unused, &topic->unused_link);
    return ++directory->unused_len > unused_len_max(directory);
}

void trp_unused_remove(trp_directory_t *directory, trp_topic_t *topic)
{
    if (trp_list_is_linked(&topic->unused_link)) {
        trp_list_remove(&topic->unused_link);
        directory->unused_len--;
    }
}

void trp_directory_keep(trp_directory_t *directory, uint32_t id)
{
    pthread_mutex_lock(&directory->lock);
    trp_topic_t *topic = trp_directory_find_topic(directory, id, 0);
    if (topic != NULL) {
        unused_keep(directory, topic);
    }
    pthread_mutex_unlock(&directory->lock);
}

static void unused_add_wanted(const trp_topic_t *topic, uint64_t wanted[TRP_ROUTE_CACHE_WORDS])
{
    for (uint32_t i = 0; i < topic->pattern_len; i++) {
        for (uint32_t j = 0; j < topic->patterns[i]->places.len; j++) {
            const trp_place_t *place = &topic->patterns[i]->places.items[j];
            if (place->node == 0) {
                wanted[place->cache / 64] |= UINT64_C(1) << place->cache % 64;
            }
        }
    }
}

void trp_directory_evict_begin(trp_directory_t *directory, trp_evicted_t *ret_batch)
{
    pthread_mutex_lock(&directory->lock);
    if (directory->fingerprints == NULL) {
        directory->fingerprints = trp_calloc(UNUSED_FINGERPRINTS, sizeof(uint16_t));
    }
    while (ret_batch->len < TRP_EVICTED_MAX &&
           directory->unused_len > unused_len_max(directory) / 2) {
        trp_topic_t *topic =
            TRP_CONTAINER_OF(trp_list_first(&directory->unused), trp_topic_t, unused_link);
        trp_unused_remove(directory, topic);
        if (!unused_is_evictable(topic)) {
            continue;
        }
        unused_add_wanted(topic, ret_batch->wanted);
        topic->is_evicting = true;
        ret_batch->names[ret_batch->len].id = topic->name->id;
        ret_batch->names[ret_batch->len++].generation = topic->name->generation;
        for (uint32_t i = 0; i < TRP_ROUTE_CACHE_WORDS; i++) {
            ret_batch->interest[i] |= topic->interest[i];
        }
    }
    pthread_mutex_unlock(&directory->lock);
}

void trp_directory_evict_end(trp_directory_t *directory, const trp_evicted_t *batch, bool may_drop)
{
    pthread_mutex_lock(&directory->lock);
    for (uint32_t i = 0; i < batch->len; i++) {
        trp_topic_t *topic =
            trp_directory_find_topic(directory, batch->names[i].id, batch->names[i].generation);
        if (topic == NULL) {
            continue;
        }
        topic->is_evicting = false;
        if (!may_drop || !unused_is_evictable(topic) || trp_topic_has_interest(topic)) {
            (void)trp_unused_add(directory, topic);
            continue;
        }
        if (directory->fingerprints != NULL) {
            directory->fingerprints[topic->name->hash % UNUSED_FINGERPRINTS] =
                unused_fingerprint(topic->name);
        }
        trp_directory_drop_topic(directory, topic);
    }
    pthread_mutex_unlock(&directory->lock);
}
