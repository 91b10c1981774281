/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Watches and unwatches that wait for a slow, full or disconnected link. At most one is pending for each pair of
 * watcher and watched actor, because a watch and an unwatch cancel out.
 *
 *     nodes -> node -> pair {watcher, who, pending} -> pair ...
 *
 * Thread rule: the watchers' dispatcher. */

#ifndef TROUPE_ACTOR_LIFECYCLE_REMOTE_WATCH_H
#define TROUPE_ACTOR_LIFECYCLE_REMOTE_WATCH_H

#include <stdbool.h>
#include <stdint.h>

#include <troupe/ref.h>

#include "actor/api/dispatcher.h"
#include "base/list.h"
#include "base/table.h"

#define TRP_REMOTE_WATCH_NODES_MAX ((size_t)1 << 16)
#define TRP_REMOTE_WATCH_PAIRS_MAX ((size_t)1 << 28)

typedef struct trp_remote_watch_key {
    uint64_t watcher;
    troupe_ref_t who;
} trp_remote_watch_key_t;

typedef struct trp_remote_watch_pair {
    trp_table_entry_t entry;
    trp_node_link_t link; /* In its node's list. */
    trp_remote_watch_key_t key;
    uint32_t pending; /* TRP_SYSTEM_WATCH, TRP_SYSTEM_UNWATCH or 0. */
} trp_remote_watch_pair_t;

typedef struct trp_remote_watch_node {
    trp_table_entry_t entry;
    uint64_t uid; /* Key. */
    trp_list_t pairs;
} trp_remote_watch_node_t;

typedef struct trp_remote_watch_watches {
    trp_table_t pairs;
    trp_table_t nodes;
    trp_alarm_t alarm; /* Retries the links. */
} trp_remote_watch_watches_t;

void trp_remote_watch_watches_init(trp_remote_watch_watches_t *watches, uint64_t seed);
void trp_remote_watch_watches_fini(trp_remote_watch_watches_t *watches);

/* NULL when there is none. */
trp_remote_watch_pair_t *trp_remote_watch_pair_find(const trp_remote_watch_watches_t *watches,
                                                    const trp_remote_watch_key_t *key);
trp_remote_watch_node_t *trp_remote_watch_node_find(const trp_remote_watch_watches_t *watches,
                                                    uint64_t uid);
/* The pair must be new. Returns false without memory. */
bool trp_remote_watch_pair_add(trp_remote_watch_watches_t *watches,
                               const trp_remote_watch_key_t *key, uint32_t pending);

/* The oldest pair; NULL when there is none left, and the node can be removed. */
trp_remote_watch_pair_t *trp_remote_watch_node_first(trp_remote_watch_node_t *node);
void trp_remote_watch_pair_remove(trp_remote_watch_watches_t *watches,
                                  trp_remote_watch_pair_t *pair);
/* Also removes its pairs. */
void trp_remote_watch_node_remove(trp_remote_watch_watches_t *watches,
                                  trp_remote_watch_node_t *node);

#endif
