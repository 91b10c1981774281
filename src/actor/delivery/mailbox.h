/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The mailbox beyond the plain append: bounds and their policy, the urgent ring, emptying.
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_MAILBOX_H
#define TROUPE_ACTOR_DELIVERY_MAILBOX_H

#include "actor/delivery/deliver.h"

/* Appends a system message in order with user mail. Ignores the bounds. */
void trp_mailbox_append_system(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* Appends an answer to an ask. Ignores the bounds, and a held actor takes it too. */
void trp_mailbox_append_answer(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* System messages that overtake the mailbox. */
void trp_mailbox_append_urgent(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);

/* The oldest urgent message, or NULL. */
trp_message_t *trp_mailbox_pop_urgent(trp_dispatcher_t *d, troupe_actor_t *cell);

/* Puts messages back in front, in the order of the list from `first` to `last`. */
void trp_mailbox_prepend(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *first, trp_message_t *last);

/* Moves answers and signals to the urgent ring, where a held actor takes them. */
void trp_mailbox_promote_answers(trp_dispatcher_t *d, troupe_actor_t *cell);

/* Frees the index of the backlog, if there is one. Requires `cell->extra`. */
void trp_mail_index_drop(troupe_actor_t *cell);

/* Takes the message behind `before` out of the mailbox, or the first if that is NULL. */
trp_message_t *trp_mailbox_unlink(troupe_actor_t *cell, trp_message_t *before);
/* Whether a new message may take the place of `old`, without the checks of trp_mailbox_offer. */
bool trp_mailbox_may_replace(const troupe_actor_t *cell, const trp_message_t *old, const trp_message_t *message);

bool trp_mailbox_is_half_full(const troupe_actor_t *cell);

/* Schedules the cell when it has something to do. */
void trp_mailbox_kick(trp_dispatcher_t *d, troupe_actor_t *cell);

static inline bool trp_cell_is_runnable(const troupe_actor_t *cell)
{
    const bool has_turn =
        (cell->flags & TRP_CELL_BLOCKED) == 0 && (cell->head != nullptr || (cell->flags & TRP_CELL_NEWBORN) != 0);

    /* `urgent` is tested last, because it is on the second cache line. */
    return has_turn || (cell->flags & TRP_CELL_PENDING) != 0 || cell->urgent != nullptr;
}

#endif
