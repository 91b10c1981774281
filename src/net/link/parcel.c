/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Delivering and holding back of single envelopes. */

#include "net/link/parcel.h"

#include <string.h>

#include "actor/delivery/deliver.h"
#include "actor/delivery/early_mail.h"
#include "base/memory.h"
#include "net/link/system_code.h"

/* ---- one envelope ---------------------------------------------------------------------------- */

troupe_ref_t trp_parcel_sender(const trp_parcel_t *parcel)
{
    const trp_envelope_t *envelope = parcel->envelope;
    if (envelope->sender == 0) {
        return troupe_ref_none();
    }
    bool is_foreign = (envelope->flags & TRP_ENVELOPE_FOREIGN) != 0;
    return (troupe_ref_t){is_foreign ? envelope->sender_node : parcel->uid, envelope->sender};
}

static void parcel_drop_user(trp_dispatcher_t *d, const trp_parcel_t *parcel, troupe_drop_t reason)
{
    d->user.received++;
    trp_dispatcher_drop(d, reason, trp_dispatcher_ref(d, parcel->envelope->target),
                        trp_parcel_sender(parcel), parcel->envelope->type, NULL);
}

static troupe_drop_t parcel_object(trp_outbox_t *outbox, const trp_parcel_t *parcel,
                                   const trp_type_t *type, trp_body_t **ret_body)
{
    trp_objects_t *objects = &outbox->link->objects;
    if (parcel->shared != NULL) {
        return trp_object_of_body(objects, type, parcel->shared, ret_body);
    }
    if (parcel->frame != NULL) {
        return trp_object_of_row(objects, type, &parcel->frame->objects, parcel->number,
                                 parcel->body, ret_body);
    }
    return trp_object_decode(objects, type, parcel->body, ret_body);
}

static troupe_drop_t parcel_copy(trp_dispatcher_t *d, uint16_t type, trp_view_t bytes,
                                 trp_body_t **ret_body)
{
    trp_body_t *body = trp_body_new(&d->channel_set.runtime->depot, bytes.size, false);
    if (body == NULL) {
        return TROUPE_DROP_OVERLOAD;
    }
    memcpy(body->data, bytes.data, bytes.size);
    body->type = type;
    *ret_body = body;
    return TROUPE_DROP_LEN;
}

/* Checks the body against its type, and makes the shared body that is needed, if any: ret_body gets a
 * reference, or NULL when the bytes go as they are. */
static troupe_drop_t parcel_body(trp_outbox_t *outbox, const trp_parcel_t *parcel,
                                 trp_body_t **ret_body)
{
    trp_dispatcher_t *d = outbox->d;
    *ret_body = NULL;
    uint16_t id = parcel->envelope->type;
    const trp_type_t *type = id != 0 ? trp_types_at(d->types, id) : NULL;
    if (type == NULL) {
        return TROUPE_DROP_UNKNOWN_TYPE;
    }
    if (parcel->is_lost) {
        return TROUPE_DROP_LINK_LOST;
    }
    if (type->decode != NULL) {
        return parcel_object(outbox, parcel, type, ret_body);
    }
    if (!trp_types_fits(d->types, (troupe_type_t){id}, parcel->body.size)) {
        return parcel->body.size > type->size_max ? TROUPE_DROP_OVERSIZE : TROUPE_DROP_BAD_BODY;
    }
    if (parcel->shared != NULL) {
        *ret_body = trp_body_ref(parcel->shared);
        return TROUPE_DROP_LEN;
    }
    return parcel->body.size > TRP_PARCEL_INLINE_MAX ? parcel_copy(d, id, parcel->body, ret_body)
                                                     : TROUPE_DROP_LEN;
}

static void parcel_user(trp_outbox_t *outbox, const trp_parcel_t *parcel)
{
    trp_dispatcher_t *d = outbox->d;
    trp_body_t *body = NULL;
    troupe_drop_t reason = parcel_body(outbox, parcel, &body);
    if (reason != TROUPE_DROP_LEN) {
        parcel_drop_user(d, parcel, reason);
        return;
    }
    trp_incoming_t in = {
        .target = parcel->envelope->target,
        .sender = trp_parcel_sender(parcel),
        .data = parcel->body.data,
        .size = parcel->body.size,
        .shared = body,
        .type = parcel->envelope->type,
        .origin = TRP_ORIGIN_RECEIVED,
    };
    trp_deliver_user(d, &in);
    if (body != NULL) {
        trp_body_unref(body);
    }
}

trp_link_topic_in_t trp_parcel_topic(const trp_parcel_t *parcel)
{
    const trp_envelope_t *envelope = parcel->envelope;
    return (trp_link_topic_in_t){
        .uid = parcel->uid,
        .topic = (uint32_t)envelope->target,
        .group = (uint32_t)(envelope->target >> 32),
        .route = (uint8_t)(envelope->flags >> TRP_ENVELOPE_ROUTE_SHIFT),
        .is_first = parcel->is_first,
        .is_alone = parcel->is_alone,
        .has_token = (envelope->flags & TRP_ENVELOPE_TOKEN) != 0,
        .token = envelope->token,
        .sender = trp_parcel_sender(parcel),
        .type = envelope->type,
        .body = parcel->body,
    };
}

/* True: somebody here has taken it, or it is accounted for otherwise. */
static bool parcel_topic(trp_outbox_t *outbox, const trp_parcel_t *parcel)
{
    trp_body_t *body = NULL;
    troupe_drop_t reason = parcel_body(outbox, parcel, &body);
    trp_link_topic_in_t in = trp_parcel_topic(parcel);
    in.is_dropped = reason != TROUPE_DROP_LEN;
    in.reason = reason;
    in.shared = body;
    const trp_link_topic_hooks_t *hooks = &outbox->link->topics;
    bool is_seen = hooks->deliver(hooks->context, outbox->d, &in);
    if (body != NULL) {
        trp_body_unref(body);
    }
    return is_seen;
}

static void parcel_system(trp_dispatcher_t *d, const trp_parcel_t *parcel)
{
    bool is_foreign = (parcel->envelope->flags & TRP_ENVELOPE_FOREIGN) != 0; /* None may be. */
    trp_incoming_t in = {
        .target = parcel->envelope->target,
        .sender = trp_parcel_sender(parcel),
        .data = parcel->body.data,
        .size = parcel->body.size,
        .type = parcel->envelope->type,
        .origin = TRP_ORIGIN_RECEIVED,
    };
    trp_deliver_system(d, &in, trp_system_kind_of(is_foreign ? 0 : parcel->envelope->type));
}

/* False: a publish that nobody here has taken. */
static bool parcel_take(trp_outbox_t *outbox, const trp_parcel_t *parcel)
{
    trp_dispatcher_t *d = outbox->d;
    bool is_taken = true;
    d->early_mail->link = parcel->uid; /* Whatever node the envelope names as its sender's. */
    switch (parcel->envelope->kind) {
    case TRP_ENVELOPE_USER:
        parcel_user(outbox, parcel);
        break;
    case TRP_ENVELOPE_SYSTEM:
        parcel_system(d, parcel);
        break;
    case TRP_ENVELOPE_TOPIC:
        is_taken = parcel_topic(outbox, parcel);
        break;
    default:
        break;
    }
    d->early_mail->link = 0;
    return is_taken;
}

/* ---- holding back ---------------------------------------------------------------------------- */

/* Counts a message that could not be put aside. */
static void parcel_drop(trp_outbox_t *outbox, const trp_parcel_t *parcel, troupe_drop_t reason)
{
    if (parcel->envelope->kind == TRP_ENVELOPE_SYSTEM) {
        outbox->d->system.received++;
        trp_dispatcher_drop_system(outbox->d, reason);
    } else if (parcel->envelope->kind == TRP_ENVELOPE_USER || parcel->is_first) {
        parcel_drop_user(outbox->d, parcel, reason);
    }
}

/* A stand-in: a hold begins, which ends when the body is here. */
static void parcel_standin(trp_outbox_t *outbox, const trp_parcel_t *parcel)
{
    trp_standin_t standin = trp_wire_get_standin(parcel->body.data);
    if (trp_holds_begin(&outbox->holds, parcel->uid, parcel->envelope, standin.bulk_id,
                        parcel->is_first) != TROUPE_OK) {
        parcel_drop(outbox, parcel, TROUPE_DROP_NO_MEMORY);
    }
}

/* Delivers what a stand-in stands for; without a body it is lost. */
static void parcel_whole(trp_outbox_t *outbox, const trp_parcel_t *parcel, trp_body_t *body)
{
    trp_parcel_t whole = *parcel;
    whole.shared = body;
    whole.is_lost = body == NULL;
    whole.body =
        body != NULL ? trp_view_make(trp_body_bytes(body), body->size) : trp_view_make(NULL, 0);
    (void)parcel_take(outbox, &whole);
}

static void parcel_hold(trp_outbox_t *outbox, const trp_parcel_t *parcel, trp_hold_t *hold)
{
    trp_held_t *held = NULL;
    if (trp_held_new(parcel->peer, parcel->envelope, parcel->body, &held) != TROUPE_OK) {
        parcel_drop(outbox, parcel, TROUPE_DROP_OVERLOAD);
        return;
    }
    held->is_first = parcel->is_first;
    trp_holds_add(&outbox->holds, hold, held);
}

bool trp_parcel_deliver(trp_outbox_t *outbox, const trp_parcel_t *parcel)
{
    trp_hold_t *hold = TRP_UNLIKELY(outbox->holds.len > 0)
                           ? trp_holds_match(&outbox->holds, parcel->uid, parcel->envelope)
                           : NULL;
    if (TRP_UNLIKELY(hold != NULL)) {
        parcel_hold(outbox, parcel, hold);
        return true;
    }
    if (TRP_UNLIKELY((parcel->envelope->flags & TRP_ENVELOPE_STANDIN) != 0)) {
        parcel_standin(outbox, parcel);
        return true;
    }
    return parcel_take(outbox, parcel);
}

/* What was held goes on, or waits behind another hold of its pair: as it is, so that it needs no memory. */
static void parcel_held(trp_outbox_t *outbox, trp_held_t *held)
{
    trp_hold_t *hold = trp_holds_match(&outbox->holds, held->uid, &held->envelope);
    if (hold != NULL) {
        trp_holds_add(&outbox->holds, hold, held);
        return;
    }
    const trp_parcel_t parcel = {
        .uid = held->uid,
        .envelope = &held->envelope,
        .body = trp_view_make(held->body, held->size),
        .is_first = held->is_first,
        .is_alone = true,
    };
    if (held->has_arrived) {
        parcel_whole(outbox, &parcel, held->bulk);
    } else {
        (void)trp_parcel_deliver(outbox, &parcel);
    }
    trp_held_free(held);
}

void trp_parcel_end_hold(trp_outbox_t *outbox, trp_hold_t *hold, trp_body_t *body)
{
    const trp_parcel_t parcel = {
        .uid = hold->uid,
        .envelope = &hold->envelope,
        .is_first = hold->is_first,
        .is_alone = true,
    };
    parcel_whole(outbox, &parcel, body);
    trp_held_t *held = NULL;
    while ((held = trp_hold_next(hold)) != NULL) {
        parcel_held(outbox, held);
    }
    trp_free(hold);
}
