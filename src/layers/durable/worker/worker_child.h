/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An actor as a consumer's worker: the *child* fetches for its *parent*, which handles the entries.
 *
 *     topic --- BATCH -------> child --- BATCH -------------> parent
 *           <-- FETCH with ---       <-- outcome (1 byte) ---
 *               verdicts                 and verdicts
 *
 * If an entry's handler holds the parent, the verdicts wait for its end, and the child then sends the rest of the batch.
 *
 * A parent that ends kills the child before that has read the verdicts. Both run on one dispatcher, so the parent also
 * puts the verdicts into the child's state, with these functions.
 *
 * Thread rule: the child's dispatcher. */

#ifndef TROUPE_DURABLE_WORKER_WORKER_CHILD_H
#define TROUPE_DURABLE_WORKER_WORKER_CHILD_H

#include "actor/api/send.h"
#include "durable/worker/worker.h"

/* Verdicts that count once the parent's writes are committed. A child that stops before then moves its state here. */
typedef struct trp_worker_commit {
    /* The child's state, or `stopped`. NULL: the child has stopped waiting. */
    trp_worker_t *worker;
    trp_worker_t stopped;
    size_t size;
    uint8_t verdicts[];
} trp_worker_commit_t;

/* Whether the sender of a batch asks from this dispatcher. A batch that was forwarded may come from another. */
bool trp_worker_is_near(const trp_dispatcher_t *d, troupe_ref_t asker);
/* Finds the state of the child that has sent a batch. NULL: the child is elsewhere, or has stopped waiting for this batch. */
trp_worker_t *trp_worker_find(trp_dispatcher_t *d, troupe_ref_t asker);

/* For each batch, the child prepares a failure of every entry, which stands if the parent fails or is late. This gives
 * those failures the delays and the texts of `verdicts`, which are in the batch's order. Without memory, it does nothing. */
void trp_worker_amend_failures(trp_worker_t *worker, trp_view_t verdicts);
/* Replaces the prepared failures. */
void trp_worker_set_verdicts(trp_worker_t *worker, trp_view_t verdicts);

#endif
