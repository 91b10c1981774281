/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Trims that may be too long for one batch. The writer cannot know how many rows a trim removes, and a server that needs
 * too long looks like one that is away. So a batch without an answer is sent again without its trims, and these follow
 * in small steps. A trim removes only rows that nobody reads again, so it may be late, or be forgotten.
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_TRIMS_H
#define TROUPE_ENTITY_FENCE_TRIMS_H

#include "entity/fence/state.h"

/* Leaves the trims out of the open batch. They are postponed once it has landed. False: it has none. */
bool trp_trims_postpone(trp_writer_t *writer);

/* Adds the next step, if there is one, to the batch that is being formed. EUNREACHABLE. */
troupe_err_t trp_trims_add_step(trp_writer_t *writer);

/* The open batch has failed. If its step was the only change, that trim is given up. */
void trp_trims_fail_step(trp_writer_t *writer);

/* The open batch has landed. */
void trp_trims_landed(trp_writer_t *writer);

#endif
