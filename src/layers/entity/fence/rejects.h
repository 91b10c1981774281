/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the append for which the store refuses a batch, and *rejects* it, so that all others go on.
 *
 *     batch fails --> halve it, down to one append --> an empty batch lands --> that append is rejected
 *     batch that adds data finds the store full -----> an empty batch lands --> all such appends are, for a second
 *
 * Each second after that, a *trial* batch adds a row and removes it again. The store counts as full until one lands, so
 * a topic need not risk a write of its own.
 *
 * If even the empty batch fails, the store as a whole is out of order, and nothing is rejected. An entity's later
 * appends build on the rejected one, so they are left out too. Its dispatcher then fails the entity.
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_REJECTS_H
#define TROUPE_ENTITY_FENCE_REJECTS_H

#include "entity/fence/state.h"

/* Makes the new, empty batch a trial, if one is due. ENOMEM. */
troupe_err_t trp_rejects_add_trial(trp_writer_t *writer);

/* How many appends the next batch may have. */
uint32_t trp_rejects_limit(const trp_writer_rejects_t *rejects, const trp_commit_batch_t *batch);

/* Decides on the append at the open batch's position. Its rows are the batch's, from `first` on. If it is rejected,
 * they are taken out again. ENOMEM. */
troupe_err_t trp_rejects_judge(trp_writer_t *writer, const trp_append_head_t *head, size_t first);

/* The open batch has failed, and has certainly not landed. True: the next attempt will differ. */
bool trp_rejects_narrow(trp_writer_t *writer, troupe_err_t err);

/* The open batch has landed. */
void trp_rejects_landed(trp_writer_t *writer);

/* Locked. Forgets everything, because the generation has ended. */
void trp_rejects_clear(trp_writer_t *writer);

#endif
