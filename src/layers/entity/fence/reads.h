/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs the reads that dispatchers have asked for.
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_READS_H
#define TROUPE_ENTITY_FENCE_READS_H

#include "entity/fence/state.h"

/* Whether a read waits, and the appends before it are confirmed. */
bool trp_reads_are_ready(trp_writer_t *writer);

/* Runs some of those. After an error they wait for the next call. */
troupe_err_t trp_reads_run(trp_writer_t *writer);

#endif
