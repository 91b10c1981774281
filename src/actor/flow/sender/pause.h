/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Paused actors. One that has overdrawn a throttle takes no mail after that callback, until its turn
 * in the throttle's queue comes. Its own mailbox fills meanwhile, and slows its senders.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_FLOW_SENDER_PAUSE_H
#define TROUPE_ACTOR_FLOW_SENDER_PAUSE_H

#include "actor/scheduler/dispatcher.h"

/* Charges a send that is made on behalf of an actor of any dispatcher. */
void trp_pause_charge(trp_dispatcher_t *d, uint64_t actor, uint64_t key);

/* Handles a grant, a lift or the names of a set, from a receiver on that node. Runs no callback. */
void trp_pause_take_notice(trp_dispatcher_t *d, uint64_t node, const trp_notice_t *notice, trp_view_t name);

/* The actor ends. */
void trp_pause_end(trp_dispatcher_t *d, troupe_actor_t *cell);

/* After the dispatcher has ended. */
void trp_pause_fini(trp_dispatcher_t *d);

/* A question is about to enter the mailbox of an actor that is paused, or owes credit. The actor may be resumed, and
 * the caller must then schedule it. */
void trp_pause_note_question(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_ref_t asker);

#endif
