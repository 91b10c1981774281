/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The stored record of lost commits: three numbers in cells of the shard 2^62.
 *
 *     went_back   rises when a node sees that confirmed writes are lost; outdates earlier deliveries to workers
 *     stopped     rises with it, unless that node has store.resume_after_loss, or finds its loss after a resume
 *     resumed     the value of `stopped` that an operator has resumed
 *
 * The *stop* stands while `stopped` is above `resumed`. No writer then ends another node's, and a node that starts is
 * stopped too. A new number is at least the wall clock in milliseconds, so that it also rises after a restore.
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_LOSS_LOSSES_H
#define TROUPE_ENTITY_FENCE_LOSS_LOSSES_H

#include "entity/fence/state.h"

/* Reads the numbers. The store's errors. */
troupe_err_t trp_losses_read(trp_writer_t *writer);

/* The database has lost a confirmed write of this node or of a member. The writer of `missed` may be 0. */
void trp_losses_note(trp_writer_t *writer, trp_last_write_t missed);

/* Stores that loss, unless this server has the write after all. The node has no writer at that time. The store's
 * errors. */
troupe_err_t trp_losses_store(trp_writer_t *writer, bool *ret_is_lost);

/* Lifts the stop that this node knows of. */
void trp_losses_resume(trp_writer_t *writer);

/* True: the database still has a stop that this node has lifted. `ret_row` then gets the row that lifts it there. */
bool trp_losses_must_lift(const trp_writer_t *writer, troupe_store_row_t *ret_row);

static inline bool trp_losses_is_stopped(const trp_writer_t *writer)
{
    return writer->losses.stopped > writer->losses.resumed;
}

#endif
