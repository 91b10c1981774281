/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sending from a dispatcher's thread. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_SEND_H
#define TROUPE_ACTOR_DELIVERY_SEND_H

#include "actor/delivery/deliver.h"
#include "base/copy.h"

/* Sends a copy of a message that is being handled, with its sender. */
void trp_send_copy(trp_dispatcher_t *d, trp_message_t *message, troupe_ref_t to);

/* Whether a message of that sender must wait for a commit of its entity. */
static inline bool trp_send_must_defer(trp_dispatcher_t *d, uint64_t sender)
{
    return TRP_UNLIKELY(d->has_stateful) && d->runtime->entities.must_defer(d, sender);
}

void trp_send_note_entity_answer(troupe_actor_t *self, troupe_ref_t asker);

/* Call this for each message of the running actor that may be an answer. `self` may be NULL. */
static inline void trp_send_note_answer(troupe_actor_t *self, troupe_ref_t to)
{
    if (trp_id_is_ask(to.id) && self != nullptr && trp_cell_is_entity(self)) {
        trp_send_note_entity_answer(self, to);
    }
}

/* ---- short messages -------------------------------------------------------------------------- */

/* Charges flow control and routes the message. Always returns OK, which allows a tail call. */
troupe_err_t trp_send_made(trp_dispatcher_t *d, trp_message_t *message);

/* Sends to a target on this node. Call only after trp_short_fits. Always returns OK. */
static TRP_ALWAYS_INLINE troupe_err_t trp_short_send(trp_dispatcher_t *d, uint64_t target, uint64_t sender,
                                                     troupe_type_t type, const void *body, size_t size)
{
    trp_message_t *message = trp_short_make(d, target, sender, type, body, size);
    troupe_actor_t *cell = d->found;
    trp_balance_enter(d, TRP_USER, TRP_MADE);
    if (TRP_UNLIKELY(!trp_cell_was_found(d, target) || !trp_mailbox_is_plain(cell))) {
        return trp_send_made(d, message);
    }

    trp_mailbox_push(d, cell, message);
    trp_schedule(d, cell);
    return TROUPE_OK;
}

#endif
