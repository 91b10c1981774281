/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Opening the store, and committing batches under the fence.
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_COMMIT_H
#define TROUPE_ENTITY_FENCE_COMMIT_H

#include "entity/fence/state.h"

/* Registers a new writer if there is none, and checks the database if that is due. The store's errors; ECLUSTER, EBODY:
 * the check has failed the writer. */
troupe_err_t trp_commit_open(trp_writer_t *writer);

/* Whether appends wait for their confirmation. */
bool trp_commit_has_work(trp_writer_t *writer);

/* Sends the open batch again, or else the next one, which may be empty. After an error, call it again. */
troupe_err_t trp_commit_next(trp_writer_t *writer);

/* The database has lost another node's commits, on which the open batch may depend. Ends the generation. `turn` is this
 * writer's turn in the database, or 0. */
void trp_commit_on_members_loss(trp_writer_t *writer, uint64_t turn);

/* Counts an append that is discarded, if it has the program's data. That fails the node's stop. Any thread. */
void trp_commit_note_loss(const trp_writer_t *writer, uint64_t owner, trp_view_t rows);

/* Lets a writer that has failed begin again, with the database as it is. */
void trp_commit_resume(trp_writer_t *writer);

#endif
