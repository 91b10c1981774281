/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operations `tell` and `ask` for an entity. */

#include <troupe/entity.h>

#include "modules/entity/module.h"
#include "node/admin/admin_session.h"

static void admin_mail_find_kind(void *user, const troupe_kind_info_t *info)
{
    troupe_kind_info_t *wanted = user;
    if (strcmp(info->name, wanted->name) == 0) {
        wanted->nodes = info->nodes;
    }
}

static troupe_err_t admin_mail_send(trp_admin_session_t *session, const trp_admin_request_t *request,
                                    troupe_letter_t **ret_reply, troupe_refusal_t *ret_refusal)
{
    troupe_entity_t to = {.key = {.data = (const char *)request->key.data, .size = request->key.size}};
    TROUPE_TRY(troupe_kind_open(&session->node->base, request->target, &to.kind));

    TRP_CLEANUP(troupe_inbox_close) troupe_inbox_t *inbox = nullptr;
    TROUPE_TRY(troupe_inbox_open(&session->node->base, nullptr, &inbox));

    const troupe_message_t *message = session->entry;
    if (request->op == TRP_ADMIN_ASK) {
        const troupe_ask_options_t options = {.timeout_ms = request->timeout_ms, .refusal = ret_refusal};
        return troupe_inbox_entity_ask_with(inbox, to, &options, message->type, message->body, message->size,
                                            ret_reply);
    }
    return troupe_inbox_entity_tell(inbox, to, message->type, message->body, message->size, request->timeout_ms);
}

/* Mail for a misspelt kind would wait for a member that offers it. */
troupe_err_t trp_entity_module_send(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    if (request->key.size > TROUPE_ENTITY_KEY_SIZE_MAX) {
        return trp_admin_refuse(session, TROUPE_EINVAL, "a key has at most 255 bytes");
    }

    troupe_kind_info_t wanted = {.name = request->target};
    trp_entity_module_await_offers(session->node, request->timeout_ms);
    troupe_kinds(&session->node->base, admin_mail_find_kind, &wanted);
    if (wanted.nodes == 0) {
        return trp_admin_refuse(session, TROUPE_ENOENT, "no member offers this kind; see `troupe entities`");
    }

    troupe_letter_t *reply = nullptr;
    troupe_refusal_t refusal = {};
    troupe_err_t err = admin_mail_send(session, request, &reply, &refusal);
    if (err == TROUPE_OK) {
        err = trp_admin_reply_message(session, reply);
    } else if (!trp_admin_is_over(err)) {
        err = trp_admin_pass_refusal(session, err, &refusal);
    }

    troupe_letter_free(&reply);
    return err;
}
