/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The stash: messages put aside, oldest first. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_BEHAVIOR_STASH_H
#define TROUPE_ACTOR_BEHAVIOR_STASH_H

#include "actor/memory/cell_extra.h"

/* Stashes the message that was just handled. Requires `cell->extra`. */
void trp_stash_put(troupe_actor_t *cell, trp_message_t *message);
/* The oldest; NULL when there is none. */
trp_message_t *trp_stash_pop(troupe_actor_t *cell);
/* Moves all messages back to the front of the mailbox. */
void trp_stash_unstash(trp_dispatcher_t *d, troupe_actor_t *cell);

/* A stash is backlog, and slows its senders. But it may be waiting for a message that those senders have yet to send, and
 * then its limit must rise. These functions tell the two apart, for an actor whose backlog is measured. */
void trp_stash_start_measuring(const troupe_actor_t *cell);
bool trp_stash_is_first_pass(const troupe_actor_t *cell);
bool trp_stash_awaits_senders(const troupe_actor_t *cell, uint64_t stall_ns);

#endif
