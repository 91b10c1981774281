/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operations `tell` and `ask`. */

#include <string.h>

#include "base/number.h"
#include "node/admin/admin_json.h"
#include "node/admin/ops/admin_ops.h"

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

/* Also runs `ask`. */
troupe_err_t trp_admin_tell(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    troupe_node_t *node = &session->node->base;
    const bool is_ask = request->op == TRP_ADMIN_ASK;
    TRP_CLEANUP(trp_admin_body_fini) trp_admin_body_t given = {0};
    troupe_letter_t *reply = NULL;
    troupe_type_t type;
    troupe_err_t err = trp_admin_find_type(session, request->type, &type);
    if (err != TROUPE_OK) {
        return trp_admin_refuse_type(session, request->type);
    }
    if (trp_admin_body_read(session, type, request->body, &given) != TROUPE_OK) {
        return trp_admin_refuse(session, TROUPE_EINVAL, given.problem);
    }
    trp_admin_mail_t mail = {.type = given.message.type,
                             .body = {given.message.body, given.message.size}};
    if (!is_ask && request->target[0] == '/' && strpbrk(request->target, "*?") != NULL) {
        if (given.object != NULL) {
            return trp_admin_refuse(
                session, TROUPE_EINVAL,
                "a path with * or ? takes no contract's message; name one actor");
        }
        mail.pattern = request->target;
    } else {
        err = trp_admin_resolve(session, request->target, request->timeout_ms, &mail.to);
    }
    if (err == TROUPE_OK) {
        err = trp_admin_send(session, &mail, request->timeout_ms, is_ask ? &reply : NULL);
    }
    if (err != TROUPE_OK) {
        return message_refuse(session, err);
    }
    trp_admin_reply_begin(session);
    if (is_ask) {
        const troupe_message_t *message = troupe_letter_message(reply);
        trp_view_t body;
        const bool is_encoded = trp_admin_encode(session, message, &body);
        trp_json_text(&session->json, "type", troupe_type_name(node, message->type));
        trp_json_bytes(&session->json, "body", body.data,
                       is_encoded ? trp_min(body.size, TRP_ADMIN_BODY_SIZE_MAX) : 0);
        if (!is_encoded || body.size > TRP_ADMIN_BODY_SIZE_MAX) {
            trp_json_bool(&session->json, "cut", true);
        }
        if (is_encoded) {
            trp_admin_write_message_json(session, message->type, body);
        }
        troupe_letter_free(&reply);
    }
    return trp_admin_reply_send(session, false);
}
