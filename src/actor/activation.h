/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An activation: one actor handles what was in its mailbox when it began, up to a number of messages
 * and a time slice. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_ACTIVATION_H
#define TROUPE_ACTOR_ACTIVATION_H

#include <troupe/type.h>

#include "actor/dispatcher.h"
#include "base/view.h"

/* Runs the first cell of the run queue. The run queue must not be empty. */
void trp_activation_run(trp_dispatcher_t *d);

/* ---- on the spot ------------------------------------------------------------------------------ */

/* A message that comes from outside is handled where it arrives, out of its reader's buffer, as long as
 * nothing waits before it: an activation without a mailbox. For the rooms that read sockets.
 *
 *     if (trp_spot_is_free(cell)) {
 *         trp_spot_begin(d, cell);
 *         while (there is a message && trp_spot_take(d, cell, type, body)) {}
 *         trp_spot_end(d, cell);        the cell may be gone
 *     } */

/* Whether the actor could take a message now, before any other. Who is timed takes its turn like all. */
static inline bool trp_spot_is_free(const troupe_actor_t *cell)
{
    const uint32_t not_now = TRP_CELL_SCHEDULED | TRP_CELL_RUNNING | TRP_CELL_NEWBORN |
                             TRP_CELL_PENDING | TRP_CELL_BLOCKED | TRP_CELL_TIMED;
    return (cell->flags & not_now) == 0 && cell->head == NULL && cell->urgent == NULL;
}

/* Outside callbacks and tasks. */
void trp_spot_begin(trp_dispatcher_t *d, troupe_actor_t *cell);
/* Hands one over, as a frame of the client; it counts as received and taken. False: the next one has to
 * wait, since the actor can't take it now or has had its share. */
bool trp_spot_take(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_type_t type, trp_view_t body);
void trp_spot_end(trp_dispatcher_t *d, troupe_actor_t *cell);

#endif
