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

#endif
