/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Death watch. Both the watcher and the watched actor record a watch. When a node goes down, all watchers of its
 * actors are told. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_LIFECYCLE_WATCH_H
#define TROUPE_ACTOR_LIFECYCLE_WATCH_H

#include <stdint.h>

#include <troupe/actor.h>

#include "actor/api/dispatcher.h"
#include "actor/memory/cell_extra.h"
#include "base/list.h"
#include "base/table.h"

constexpr uint32_t TRP_WATCHERS_MAX = 1u << 22; /* Per actor. */

/* `cell` is the watched actor. Without memory, the watcher gets TERMINATED at once. */
void trp_watchers_add(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_ref_t watcher);
void trp_watchers_remove(troupe_actor_t *cell, troupe_ref_t watcher);

/* Handles TRP_SYSTEM_TERMINATED. The signal is raised once, and never after an unwatch. */
troupe_err_t trp_watch_terminated(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* Notifies the watchers of an actor that ends, and cancels its own watches. */
void trp_watch_end(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t reason);
/* Notifies the watchers of the node's actors, and forgets the watchers on that node. */
void trp_watch_node_down(trp_dispatcher_t *d, uint64_t node, troupe_err_t reason);
void trp_watch_fini(trp_dispatcher_t *d);

/* ---- remote watch ---------------------------------------------------------------------------- */

/* Watches and unwatches that wait for a slow, full or disconnected link. At most one is pending for each pair of
 * watcher and watched actor, because a watch and an unwatch cancel out.
 *
 *     nodes -> node -> pair {watcher, who, pending} -> pair ...
 *
 * Thread rule: the watchers' dispatcher. */

constexpr size_t TRP_REMOTE_WATCH_NODES_MAX = (size_t)1 << 16;
constexpr size_t TRP_REMOTE_WATCH_PAIRS_MAX = (size_t)1 << 28;

typedef struct trp_remote_watch_key {
    uint64_t watcher;
    troupe_ref_t who;
} trp_remote_watch_key_t;

typedef struct trp_remote_watch_pair {
    trp_table_entry_t entry;
    trp_list_link_t link; /* In its node's list. */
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

/* NULL when there is none. */
trp_remote_watch_pair_t *trp_remote_watch_pair_find(const trp_remote_watch_watches_t *watches,
                                                    const trp_remote_watch_key_t *key);

/* The oldest pair; NULL when there is none left, and the node can be removed. */
trp_remote_watch_pair_t *trp_remote_watch_node_first(trp_remote_watch_node_t *node);

#endif
