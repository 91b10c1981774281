/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The life of an actor: birth, failure, restart, end.
 *
 *     newborn -> running <-> suspended -> restarting -> running
 *                   \            \            \
 *                    +------------+------------+----> stopping (children first) -> ended
 *
 * Thread rule: owner dispatcher; functions that run callbacks are called inside an activation. */

#ifndef TROUPE_ACTOR_LIFECYCLE_LIFECYCLE_H
#define TROUPE_ACTOR_LIFECYCLE_LIFECYCLE_H

#include "actor/delivery/deliver.h"

/* Closes the actor's mailbox, and asks its children to end. */
void trp_stop_begin(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t reason);
/* Ends a stopping actor if it has no children left. Returns true if the cell is gone. Outside callbacks. */
bool trp_stop_try_finish(trp_dispatcher_t *d, troupe_actor_t *cell);

/* Ends all remaining actors when the dispatcher stops, in no particular order. */
void trp_lifecycle_end_all(trp_dispatcher_t *d);

void trp_restart_begin(trp_dispatcher_t *d, troupe_actor_t *cell, uint64_t delay_ns);

/* Runs the pending steps. Those that call user code wait while the actor is suspended. */
void trp_lifecycle_pending(trp_dispatcher_t *d, troupe_actor_t *cell);

/* Calls the signal callback, if there is one. */
troupe_err_t trp_signal(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_signal_kind_t kind, troupe_ref_t who,
                        troupe_err_t reason);

#endif
