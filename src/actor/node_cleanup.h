/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Cleanup entries: memory that any actor of a node may use for as long as there are actors, and that
 * therefore belongs to the node.
 *
 * Thread rule: any thread adds, and walks the list; the end comes when no other is left. */

#ifndef TROUPE_ACTOR_NODE_CLEANUP_H
#define TROUPE_ACTOR_NODE_CLEANUP_H

#include <stdatomic.h>
#include <stddef.h>

/* Embedded in what it stands for. */
typedef struct trp_node_cleanup {
    struct trp_node_cleanup *next;
    void (*destroy)(struct trp_node_cleanup *cleanup);
} trp_node_cleanup_t;

typedef _Atomic(trp_node_cleanup_t *) trp_node_cleanups_t;

static inline void trp_node_cleanups_add(trp_node_cleanups_t *cleanups, trp_node_cleanup_t *cleanup)
{
    cleanup->next = atomic_load(cleanups);
    while (!atomic_compare_exchange_weak(cleanups, &cleanup->next, cleanup)) {
    }
}

/* The youngest first. */
static inline void trp_node_cleanups_end(trp_node_cleanups_t *cleanups)
{
    for (trp_node_cleanup_t *cleanup = atomic_exchange(cleanups, NULL), *next = NULL;
         cleanup != NULL; cleanup = next) {
        next = cleanup->next;
        cleanup->destroy(cleanup);
    }
}

#endif
