/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Cancelled calls that may still be queued. A cancel message waits behind its call in the servant's mailbox, so the
 * call is also marked here at once, and the servant skips it.
 *
 *     mailbox:  call | others ... | cancel            the call's turn:    takes the mark, is counted, and not run
 *                ^                     |               the cancel's turn:  takes the mark that is left
 *     marks:    caller ids <--add------'
 *
 * A cancel that never arrives leaves its mark until the call's deadline. Thread rule: any. */

#ifndef TROUPE_RPC_SERVER_CANCELLED_H
#define TROUPE_RPC_SERVER_CANCELLED_H

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/actor.h>

#include "base/table.h"

constexpr uint32_t TRP_CANCELLED_MAX = 65536;    /* Beyond this, the oldest mark is dropped and its call runs. */
constexpr uint32_t TRP_CANCELLED_NODES_MAX = 16; /* Lost nodes whose calls may still be queued. */

typedef struct trp_cancelled {
    _Atomic uint32_t len;                            /* The number of marks; a reader that sees 0 skips the lock. */
    _Atomic uint32_t node_len;                       /* The total number of lost nodes. */
    _Atomic uint64_t nodes[TRP_CANCELLED_NODES_MAX]; /* A ring of the latest lost nodes. */
    pthread_mutex_t mutex;
    trp_table_t marks; /* By caller, the oldest first. Under the mutex. */
} trp_cancelled_t;

void trp_cancelled_init(trp_cancelled_t *cancelled);
void trp_cancelled_fini(trp_cancelled_t *cancelled);

/* Marks the call of `caller`. `end_ns` is its deadline, or 0 if unknown. */
void trp_cancelled_add(trp_cancelled_t *cancelled, troupe_ref_t caller, uint64_t end_ns);
/* Marks all calls from a lost node. */
void trp_cancelled_add_node(trp_cancelled_t *cancelled, uint64_t node);
/* A guest that has reconnected meets its lost nodes again. */
void trp_cancelled_remove_node(trp_cancelled_t *cancelled, uint64_t node);

/* The slow path of trp_cancelled_take. */
bool trp_cancelled_take_mark(trp_cancelled_t *cancelled, troupe_ref_t caller);
/* Removes the caller's mark, and returns whether there was one. */
static inline bool trp_cancelled_take(trp_cancelled_t *cancelled, troupe_ref_t caller)
{
    /* Relaxed: a concurrent mark may be missed, as if it came too late. */
    return atomic_load_explicit(&cancelled->len, memory_order_relaxed) != 0 &&
           trp_cancelled_take_mark(cancelled, caller);
}

static inline bool trp_cancelled_has_node(const trp_cancelled_t *cancelled, uint64_t node)
{
    uint32_t len = atomic_load_explicit(&cancelled->node_len, memory_order_relaxed);
    for (uint32_t i = 0; i < len && i < TRP_CANCELLED_NODES_MAX; i++) {
        if (atomic_load_explicit(&cancelled->nodes[i], memory_order_relaxed) == node) {
            return true;
        }
    }
    return false;
}

#endif
