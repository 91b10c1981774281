/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operations `tell` and `ask`, through the session's agent. */

#include <string.h>

#include "base/clock.h"
#include "node/admin/ops/admin_ops.h"

static uint64_t message_deadline(const trp_admin_request_t *request)
{
    uint64_t timeout_ms = (uint64_t)request->timeout_ms + TRP_ADMIN_GRACE_MS;
    return trp_clock_add(trp_clock_now(), trp_clock_from_ms(timeout_ms));
}

/* The order that a request makes, but for its kind. ETYPE: the type isn't registered here. */
static troupe_err_t message_order(trp_admin_session_t *session, const trp_admin_request_t *request,
                                  trp_admin_order_t *ret_order)
{
    troupe_type_t type = TROUPE_TYPE_TEXT;
    if (request->type != NULL &&
        troupe_type_find(&session->node->base, request->type, &type) != TROUPE_OK) {
        return TROUPE_ETYPE;
    }
    memset(ret_order, 0, sizeof(*ret_order));
    ret_order->type = type.id;
    ret_order->timeout_ms = request->timeout_ms;
    ret_order->body = request->body;
    return TROUPE_OK;
}

static troupe_err_t message_refuse(trp_admin_session_t *session, troupe_err_t err)
{
    if (trp_admin_is_over(err)) {
        return err;
    }
    const char *text = NULL;
    if (err == TROUPE_ETYPE) {
        text = TRP_ADMIN_NO_TYPE_TEXT;
    } else if (err == TROUPE_ENOENT) {
        text = "no such actor";
    } else if (err == TROUPE_EINVAL) {
        text = "neither a path (/user/x), an address (troupe://host:port/user/x) nor a reference";
    }
    return trp_admin_refuse(session, err, text);
}

/* The order for an actor, with its reference looked up. */
static troupe_err_t message_order_to(trp_admin_session_t *session,
                                     const trp_admin_request_t *request,
                                     trp_admin_order_t *ret_order)
{
    troupe_err_t err = message_order(session, request, ret_order);
    if (err != TROUPE_OK) {
        return err;
    }
    return trp_admin_resolve(session, request->target, ret_order->timeout_ms, &ret_order->to);
}

/* A path that may name many. */
static bool message_is_selection(const char *target)
{
    return target[0] == '/' && strpbrk(target, "*?") != NULL;
}

troupe_err_t trp_admin_tell(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    trp_admin_order_t order;
    trp_admin_note_t note;
    troupe_letter_t *letter = NULL;
    troupe_err_t err = TROUPE_OK;
    if (message_is_selection(request->target)) {
        err = message_order(session, request, &order);
        order.kind = TRP_ADMIN_ORDER_SELECT;
        order.topic = trp_view_from_string(request->target);
    } else {
        err = message_order_to(session, request, &order);
        order.kind = TRP_ADMIN_ORDER_TELL;
    }
    if (err == TROUPE_OK) {
        err = trp_admin_exchange(session, &order, message_deadline(request), &note, &letter);
    }
    troupe_letter_free(&letter);
    if (err != TROUPE_OK) {
        return message_refuse(session, err);
    }
    trp_admin_reply_begin(session);
    return trp_admin_reply_send(session, false);
}

troupe_err_t trp_admin_ask(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    trp_admin_order_t order;
    trp_admin_note_t note;
    troupe_letter_t *letter = NULL;
    troupe_err_t err = message_order_to(session, request, &order);
    if (err == TROUPE_OK) {
        order.kind = TRP_ADMIN_ORDER_ASK;
        err = trp_admin_exchange(session, &order, message_deadline(request), &note, &letter);
    }
    if (err != TROUPE_OK) {
        return message_refuse(session, err);
    }
    trp_admin_reply_begin(session);
    trp_json_bytes(&session->json, "type", note.type.data, note.type.size);
    trp_json_bytes(&session->json, "body", note.body.data, note.body.size);
    troupe_letter_free(&letter);
    return trp_admin_reply_send(session, false);
}
