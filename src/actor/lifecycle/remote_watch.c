/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/lifecycle/remote_watch.h"

#include "base/memory.h"

void trp_remote_watch_watches_init(trp_remote_watch_watches_t *watches, uint64_t seed)
{
    *watches = (trp_remote_watch_watches_t){0};
    trp_table_init(&watches->pairs, seed, TRP_REMOTE_WATCH_PAIRS_MAX);
    trp_table_init(&watches->nodes, seed, TRP_REMOTE_WATCH_NODES_MAX);
}

void trp_remote_watch_watches_fini(trp_remote_watch_watches_t *watches)
{
    TRP_TABLE_FOREACH (entry, &watches->nodes) {
        trp_remote_watch_node_remove(watches,
                                     TRP_CONTAINER_OF(entry, trp_remote_watch_node_t, entry));
    }
    trp_table_fini(&watches->nodes);
    trp_table_fini(&watches->pairs);
}

trp_remote_watch_pair_t *trp_remote_watch_pair_find(const trp_remote_watch_watches_t *watches,
                                                    const trp_remote_watch_key_t *key)
{
    trp_table_entry_t *entry = trp_table_find(&watches->pairs, key, sizeof(*key));
    return TRP_CONTAINER_OR_NULL(entry, trp_remote_watch_pair_t, entry);
}

trp_remote_watch_node_t *trp_remote_watch_node_find(const trp_remote_watch_watches_t *watches,
                                                    uint64_t uid)
{
    trp_table_entry_t *entry = trp_table_find(&watches->nodes, &uid, sizeof(uid));
    return TRP_CONTAINER_OR_NULL(entry, trp_remote_watch_node_t, entry);
}

/* Finds or creates the node. NULL without memory. */
static trp_remote_watch_node_t *node_get(trp_remote_watch_watches_t *watches, uint64_t uid)
{
    trp_remote_watch_node_t *node = trp_remote_watch_node_find(watches, uid);
    if (node != NULL) {
        return node;
    }
    node = trp_calloc(1, sizeof(*node));
    if (node == NULL) {
        return NULL;
    }
    node->uid = uid;
    trp_list_init(&node->pairs);
    if (trp_table_add(&watches->nodes, &node->entry, &node->uid, sizeof(node->uid)) != TROUPE_OK) {
        trp_free(node);
        return NULL;
    }
    return node;
}

static trp_remote_watch_pair_t *pair_new(trp_remote_watch_watches_t *watches,
                                         const trp_remote_watch_key_t *key)
{
    trp_remote_watch_pair_t *pair = trp_calloc(1, sizeof(*pair));
    if (pair == NULL) {
        return NULL;
    }
    pair->key = *key;
    if (trp_table_add(&watches->pairs, &pair->entry, &pair->key, sizeof(pair->key)) != TROUPE_OK) {
        trp_free(pair);
        return NULL;
    }
    return pair;
}

bool trp_remote_watch_pair_add(trp_remote_watch_watches_t *watches,
                               const trp_remote_watch_key_t *key, uint32_t pending)
{
    trp_remote_watch_node_t *node = node_get(watches, key->who.node);
    if (node == NULL) {
        return false;
    }
    trp_remote_watch_pair_t *pair = pair_new(watches, key);
    if (pair != NULL) {
        pair->pending = pending;
        trp_list_push_back(&node->pairs, &pair->link);
    } else if (trp_list_is_empty(&node->pairs)) {
        trp_remote_watch_node_remove(watches, node);
    }
    return pair != NULL;
}

trp_remote_watch_pair_t *trp_remote_watch_node_first(trp_remote_watch_node_t *node)
{
    return TRP_CONTAINER_OR_NULL(trp_list_first(&node->pairs), trp_remote_watch_pair_t, link);
}

void trp_remote_watch_pair_remove(trp_remote_watch_watches_t *watches,
                                  trp_remote_watch_pair_t *pair)
{
    trp_list_remove(&pair->link);
    trp_table_remove(&watches->pairs, &pair->entry);
    trp_free(pair);
}

void trp_remote_watch_node_remove(trp_remote_watch_watches_t *watches,
                                  trp_remote_watch_node_t *node)
{
    trp_remote_watch_pair_t *pair = NULL;
    while ((pair = trp_remote_watch_node_first(node)) != NULL) {
        trp_remote_watch_pair_remove(watches, pair);
    }
    trp_table_remove(&watches->nodes, &node->entry);
    trp_free(node);
}
