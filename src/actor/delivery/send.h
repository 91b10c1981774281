/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sending from a dispatcher's thread. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_SEND_H
#define TROUPE_ACTOR_DELIVERY_SEND_H

#include "actor/delivery/deliver.h"
#include "base/copy.h"

/* A message to be made and sent. */
typedef struct trp_letter_spec {
    troupe_ref_t to;
    uint64_t sender; /* Id; 0: nobody. */
    troupe_type_t type;
    const void *body;
    size_t size;
} trp_letter_spec_t;

/* Makes the message and sends it to this or another node. Errors as troupe_tell. */
troupe_err_t trp_send(trp_dispatcher_t *d, const trp_letter_spec_t *spec);

/* Counts a message that does not fit its type and says why. */
troupe_err_t trp_send_misfit(trp_dispatcher_t *d, const trp_letter_spec_t *spec);

/* Sends one more reference of a shared body, of which the caller keeps its own. */
troupe_err_t trp_send_shared(trp_dispatcher_t *d, troupe_ref_t to, uint64_t sender,
                             trp_body_t *body);

/* Sends a cell on to another receiver, of any node, with its sender kept. Takes it over. A client's frame
 * is a plain message from then on: another session must not take it for its own client's. */
void trp_send_on(trp_dispatcher_t *d, trp_message_t *message, troupe_ref_t to);

/* Sends a copy of a message that is being handled, with its sender. */
void trp_send_copy(trp_dispatcher_t *d, trp_message_t *message, troupe_ref_t to);

/* Whether a message of that sender must wait for a commit of its entity. */
static inline bool trp_send_must_defer(trp_dispatcher_t *d, uint64_t sender)
{
    return TRP_UNLIKELY(d->has_stateful) && d->channel_set.runtime->entities.must_defer(d, sender);
}

/* Such an actor must not take the short ways below. */
static TRP_ALWAYS_INLINE bool trp_cell_is_stateful(const troupe_actor_t *cell)
{
    return TRP_UNLIKELY((cell->flags & TRP_CELL_STATEFUL) != 0);
}

/* ---- short messages -------------------------------------------------------------------------- */

/* Most messages fit one cache line. Who sends one calls nothing before its end, and so saves no register. */

_Static_assert(sizeof(trp_message_t) + TRP_COPY_SHORT_MAX == 1u << TRP_POOL_BLOCK_MIN_BITS,
               "a short body fills a cell of the smallest class");

/* Whether the body is short and right for its type, and a cell is at hand. Of all addresses only NULL is below a
 * short size. */
static TRP_ALWAYS_INLINE bool trp_short_fits(const trp_dispatcher_t *d, troupe_type_t type,
                                             const void *body, size_t size)
{
    return TRP_LIKELY(size <= TRP_COPY_SHORT_MAX) &&
           TRP_LIKELY(trp_types_fits(d->types, type, size)) &&
           TRP_LIKELY((uintptr_t)body >= size) && TRP_LIKELY(trp_pool_has(&d->channel_set.pool, 0));
}

/* The message that fits. Counts nothing. */
static TRP_ALWAYS_INLINE trp_message_t *trp_short_make(trp_dispatcher_t *d, uint64_t target,
                                                       uint64_t sender, troupe_type_t type,
                                                       const void *body, size_t size)
{
    trp_message_t *message = trp_pool_pop(&d->channel_set.pool, 0);
    trp_copy_short(message + 1, body, size);
    message->target = target;
    message->sender = sender;
    message->size = (uint32_t)size;
    message->type = type.id;
    message->flags = 0;
    message->shape = 0;
    return message;
}

/* trp_route, as a call that can be its caller's last. Returns OK. */
troupe_err_t trp_send_made(trp_dispatcher_t *d, trp_message_t *message);

/* Sends a message that fits to a target of this node. Returns OK. */
static TRP_ALWAYS_INLINE troupe_err_t trp_short_send(trp_dispatcher_t *d, uint64_t target,
                                                     uint64_t sender, troupe_type_t type,
                                                     const void *body, size_t size)
{
    trp_message_t *message = trp_short_make(d, target, sender, type, body, size);
    troupe_actor_t *cell = d->found;
    d->user.made++;
    if (TRP_UNLIKELY(!trp_cell_was_found(d, target) || !trp_mailbox_is_plain(cell))) {
        return trp_send_made(d, message);
    }
    trp_mailbox_push(d, cell, message);
    trp_schedule(d, cell);
    return TROUPE_OK;
}

/* ---- receiving ------------------------------------------------------------------------------- */

/* A message as its receiver sees it. */
static TRP_ALWAYS_INLINE void trp_message_show(const trp_dispatcher_t *d, trp_message_t *message,
                                               troupe_message_t *ret_view)
{
    const troupe_ref_t sender = trp_message_sender(d, message);
    const void *payload = trp_message_payload(message);
    trp_store_pair(&ret_view->sender, sender.node, sender.id);
    ret_view->body = payload;
    ret_view->size = message->size;
    ret_view->type.id = message->type;
    ret_view->is_frame = (message->flags & TRP_MESSAGE_FRAME) != 0;
    if (TRP_UNLIKELY((message->flags & TRP_MESSAGE_SHARED) != 0)) {
        const trp_body_t *body = *(trp_body_t *const *)payload;
        ret_view->body = body->is_object ? body->object : trp_body_bytes(body);
        ret_view->size = body->size;
    }
}

static inline troupe_message_t trp_message_view(const trp_dispatcher_t *d, trp_message_t *message)
{
    troupe_message_t view;
    trp_message_show(d, message, &view);
    return view;
}

#endif
