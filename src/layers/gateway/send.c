/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The variants of troupe_session_send, which is in api.c. */

#include <troupe/gateway.h>

#include "gateway/output/writer.h"
#include "gateway/session_origin.h"

/* ---- shared bodies --------------------------------------------------------------------------- */

static troupe_err_t send_body(trp_gateway_session_t *session, trp_body_t *body)
{
    if (session->transport->put != nullptr) {
        return session->transport->put(session, trp_view_make(trp_body_bytes(body), body->size));
    }
    return trp_writer_schedule(session, trp_writer_put_shared(session, body));
}

troupe_err_t troupe_session_send_shared(troupe_actor_t *self, troupe_body_t *body)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    trp_gateway_session_t *session = trp_gateway_session_of(self);
    TRP_REFUSE_IF(self, session == nullptr, "the actor is no session");
    TRP_REFUSE_NULL(self, body);
    TRP_REFUSE_IF(self, body->is_object, "the body is an object");

    return send_body(session, body);
}

/* ---- parts ----------------------------------------------------------------------------------- */

/* Concatenates the parts first. A datagram needs that, and a delimiter or UTF-8 character could span two parts. */
static troupe_err_t send_gathered(trp_gateway_session_t *session, const trp_view_t *views, size_t len, size_t size)
{
    trp_body_t *body = trp_body_new(session->shard->d->pool.depot, size, false);
    if (body == nullptr) {
        session->frames_refused++;
        return TROUPE_EOVERLOAD;
    }

    uint8_t *to = body->data;
    for (size_t i = 0; i < len; i++) {
        to = trp_output_copy(to, views[i]);
    }

    troupe_err_t err = send_body(session, body);
    trp_body_unref(body);
    return err;
}

/* Returns false if a part's data is NULL or the total size is too large. */
static bool parts_view(const troupe_part_t *parts, size_t len, trp_view_t *ret_views, size_t *ret_size)
{
    size_t size = 0;
    for (size_t i = 0; i < len; i++) {
        if ((parts[i].data == nullptr && parts[i].size > 0) || parts[i].size > SIZE_MAX / 2 - size) {
            return false;
        }
        size += parts[i].size;
        ret_views[i] = trp_view_make(parts[i].data, parts[i].size);
    }

    *ret_size = size;
    return true;
}

troupe_err_t troupe_session_send_parts(troupe_actor_t *self, const troupe_part_t *parts, size_t len)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    trp_gateway_session_t *session = trp_gateway_session_of(self);
    TRP_REFUSE_IF(self, session == nullptr, "the actor is no session");
    TRP_REFUSE_IF(self, parts == nullptr && len > 0, "parts is NULL");
    TRP_REFUSE_IF(self, len > TROUPE_PARTS_MAX, "len exceeds 64");

    trp_view_t views[TROUPE_PARTS_MAX];
    size_t size = 0;
    TRP_REFUSE_IF(self, !parts_view(parts, len, views, &size), "a part's data is NULL, or its size is absurd");

    const trp_framer_t *framer = &session->source->framer;
    if (size > framer->frame_size_max) { /* Check before allocating. */
        session->frames_refused++;
        return TROUPE_ETOOBIG;
    }

    if (session->transport->put != nullptr || framer->delimiter_size > 0 || framer->opcode != 0) {
        return send_gathered(session, views, len, size);
    }
    return trp_writer_schedule(session, trp_writer_put_views(session, views, len));
}

/* ---- conflation ------------------------------------------------------------------------------ */

troupe_err_t troupe_session_send_latest(troupe_actor_t *self, uint64_t key, const void *body, size_t size)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    trp_gateway_session_t *session = trp_gateway_session_of(self);
    TRP_REFUSE_IF(self, session == nullptr, "the actor is no session");
    TRP_REFUSE_IF(self, body == nullptr && size > 0, "body is NULL");

    if (session->transport->put_latest != nullptr) {
        return session->transport->put_latest(session, key, trp_view_make(body, size));
    }
    return trp_writer_schedule(session, trp_writer_put_latest(session, key, trp_view_make(body, size)));
}
