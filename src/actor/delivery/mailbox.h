/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The mailbox beyond the plain append: bounds and their policy, the urgent ring, emptying.
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_MAILBOX_H
#define TROUPE_ACTOR_DELIVERY_MAILBOX_H

#include <stdbool.h>

#include "actor/delivery/deliver.h"

/* System messages that keep their place: no bound refuses them. */
void trp_mailbox_append_system(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* An answer to an ask, or an offload's result: no bound refuses it, and a held actor takes it. */
void trp_mailbox_append_answer(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* System messages that overtake the mailbox. */
void trp_mailbox_append_urgent(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);

/* The oldest message of each; NULL when there is none. */
trp_message_t *trp_mailbox_pop_urgent(trp_dispatcher_t *d, troupe_actor_t *cell);

static TRP_ALWAYS_INLINE trp_message_t *trp_mailbox_pop(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_message_t *message = cell->head;
    if (TRP_LIKELY(message != NULL)) {
        cell->head = message->next;
        cell->mail_len--;
        cell->mail_size -= message->size;
        d->backlog -= trp_message_weight(message);
        trp_prefetch_some(message->next);
    }
    return message;
}

/* Puts messages back in front, in the order of the list from `first` to `last`. */
void trp_mailbox_prepend(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *first,
                         trp_message_t *last);

/* Takes one out of the middle; `before` is the one before it, NULL: it is the first. */
void trp_mailbox_take_out(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *before,
                          trp_message_t *message);

/* Moves what a held actor may take (answers, signals) from the mailbox to the urgent ring. */
void trp_mailbox_promote_answers(trp_dispatcher_t *d, troupe_actor_t *cell);

/* Whether a message would be dropped, or another one for it: bounds count the stash, too. */
bool trp_mailbox_is_full(const troupe_actor_t *cell);
bool trp_mailbox_is_half_full(const troupe_actor_t *cell);

/* Schedules the cell when it has something to do. */
void trp_mailbox_kick(trp_dispatcher_t *d, troupe_actor_t *cell);

#endif
