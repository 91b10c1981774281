/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Trims that are too long for one batch. A trim removes only rows that nobody reads again, so it may be late.
 *
 * The writer replaces a trim of many rows or bytes with a cell, and removes the rows in steps, one with each batch. The
 * last step deletes the cell. If the writer ends before that, another one finds the cell.
 *
 *     key: the log's     name: shard 8 | seq 8     version: the writer
 *
 * A trim's `version` may give the most bytes that it removes. Otherwise the writer samples a long log.
 *
 * A trim of few rows can take too long as well, and then the server seems to be away. So a batch without an answer is
 * sent again with cells in place of all its trims.
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_TRIMS_H
#define TROUPE_ENTITY_FENCE_TRIMS_H

#include "entity/fence/state.h"

/* Replaces the long trims of the batch that is being formed with cells. EUNREACHABLE, ENOMEM. */
troupe_err_t trp_trims_replace_long(trp_writer_t *writer);

/* Replaces the trims of the open batch with cells, and drops its step. False: it has neither. */
bool trp_trims_postpone(trp_writer_t *writer);

/* Adds the next step, if there is one, to the batch that is being formed. EUNREACHABLE. */
troupe_err_t trp_trims_add_step(trp_writer_t *writer);

/* The open batch has failed. If its step was the only change, that trim is given up. */
void trp_trims_fail_step(trp_writer_trims_t *trims, const trp_commit_batch_t *batch);

/* Whether a postponed trim is unfinished. */
static inline bool trp_trims_has_any(const trp_writer_trims_t *trims)
{
    return trims->queue_at < trims->queue.size;
}

/* The open batch has landed. */
void trp_trims_landed(trp_writer_t *writer);

#endif
