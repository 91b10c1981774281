/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls that nobody waits for any more, while they may still wait for their servant. What tells a servant of it stands in
 * the mailbox behind the call; so the call is marked here as well, at once, and its turn passes over it.
 *
 *     mailbox:  call | others ... | cancel            the call's turn:    takes the mark, is counted, and not run
 *                ^                     |               the cancel's turn:  takes the mark that is left
 *     marks:    who waited <--add------'
 *
 * A cancel that never arrives leaves its mark until the call's time would be over. Thread rule: any. */

#ifndef TROUPE_RPC_SERVER_CANCELLED_H
#define TROUPE_RPC_SERVER_CANCELLED_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/ref.h>

#include "base/table.h"

#define TRP_CANCELLED_MAX                                                                          \
    65536u /* Marks; beyond that the oldest one goes, and its call is run in vain. */
#define TRP_CANCELLED_NODES_MAX 16u /* Nodes that have gone, of which calls may be left. */

typedef struct trp_cancelled {
    _Atomic uint32_t len;      /* Of `marks`: who sees 0 need not take the lock. */
    _Atomic uint32_t node_len; /* How many have gone so far. */
    _Atomic uint64_t nodes[TRP_CANCELLED_NODES_MAX]; /* The last ones of them. */
    pthread_mutex_t mutex;
    trp_table_t marks; /* By caller, the oldest first. Under the mutex. */
} trp_cancelled_t;

void trp_cancelled_init(trp_cancelled_t *withdrawn);
void trp_cancelled_fini(trp_cancelled_t *withdrawn);

/* That caller has given up its call, which would have ended by itself at `end_ns`; 0: nobody knows when. */
void trp_cancelled_add(trp_cancelled_t *withdrawn, troupe_ref_t caller, uint64_t end_ns);
/* A node has gone for good, and with it all callers there. */
void trp_cancelled_add_node(trp_cancelled_t *withdrawn, uint64_t node);

/* The locked part of the next. */
bool trp_cancelled_take_mark(trp_cancelled_t *withdrawn, troupe_ref_t caller);
/* Whether that caller has given up; takes its mark away. */
static inline bool trp_cancelled_take(trp_cancelled_t *withdrawn, troupe_ref_t caller)
{
    /* Relaxed: a mark that is being made may be missed, as if it came too late. */
    return atomic_load_explicit(&withdrawn->len, memory_order_relaxed) != 0 &&
           trp_cancelled_take_mark(withdrawn, caller);
}

/* Whether a node is one of those that have gone. */
static inline bool trp_cancelled_has_node(const trp_cancelled_t *withdrawn, uint64_t node)
{
    uint32_t len = atomic_load_explicit(&withdrawn->node_len, memory_order_relaxed);
    for (uint32_t i = 0; i < len && i < TRP_CANCELLED_NODES_MAX; i++) {
        if (atomic_load_explicit(&withdrawn->nodes[i], memory_order_relaxed) == node) {
            return true;
        }
    }
    return false;
}

#endif
