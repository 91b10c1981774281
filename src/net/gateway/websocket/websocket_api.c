/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the actor of a WebSocket calls. */

#include <troupe/websocket.h>

#include "actor/scheduler/thread_check.h"
#include "base/utf8.h"
#include "net/gateway/output/writer.h"
#include "net/gateway/websocket/upgrade.h"
#include "net/gateway/websocket/websocket_write.h"

static troupe_err_t session_find(const troupe_actor_t *self, trp_gateway_session_t **ret_session)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    *ret_session = trp_gateway_session_of(self);
    return *ret_session != NULL && trp_websocket_of(*ret_session) != NULL ? TROUPE_OK
                                                                          : TROUPE_EINVAL;
}

static troupe_err_t guard_find(const troupe_actor_t *self, trp_gateway_session_t **ret_session)
{
    troupe_err_t err = session_find(self, ret_session);
    if (err != TROUPE_OK) {
        return err;
    }
    const trp_websocket_t *ws = trp_websocket_of(*ret_session);
    if (ws->upgrade == NULL) {
        return TROUPE_EBUSY;
    }
    return ws->state != TRP_WS_GUARDED || (*ret_session)->is_ended ? TROUPE_ESTOPPED : TROUPE_OK;
}

const troupe_http_request_t *troupe_websocket_request(troupe_actor_t *self)
{
    trp_gateway_session_t *session = NULL;
    if (session_find(self, &session) != TROUPE_OK) {
        return NULL;
    }
    const trp_ws_upgrade_t *upgrade = trp_websocket_of(session)->upgrade;
    return upgrade != NULL ? &upgrade->head : NULL;
}

troupe_err_t troupe_websocket_accept(troupe_actor_t *self)
{
    trp_gateway_session_t *session = NULL;
    troupe_err_t err = guard_find(self, &session);
    if (err != TROUPE_OK) {
        return err;
    }
    err = trp_writer_leave(session, trp_upgrade_accept(session));
    if (trp_websocket_of(session)->is_behind) {
        trp_gateway_shard_resume_soon(session);
    }
    return err;
}

troupe_err_t troupe_websocket_refuse(troupe_actor_t *self, uint32_t status)
{
    trp_gateway_session_t *session = NULL;
    troupe_err_t err = status >= 400 && status <= 599 ? guard_find(self, &session) : TROUPE_EINVAL;
    if (err == TROUPE_OK) {
        trp_upgrade_refuse(session, status, "");
        troupe_stop(self);
    }
    return err;
}

troupe_err_t troupe_websocket_get(troupe_actor_t *self, troupe_websocket_info_t *ret_info)
{
    trp_gateway_session_t *session = NULL;
    troupe_err_t err = ret_info != NULL && ret_info->size == sizeof(*ret_info)
                           ? session_find(self, &session)
                           : TROUPE_EINVAL;
    if (err != TROUPE_OK) {
        return err;
    }
    const trp_websocket_t *ws = trp_websocket_of(session);
    *ret_info = (troupe_websocket_info_t){.size = sizeof(*ret_info),
                                          .subprotocol = ws->terms.subprotocol,
                                          .has_deflate = ws->terms.inflates};
    if (ws->parting != NULL) {
        ret_info->close_code = ws->parting->heard_code;
        ret_info->close_reason =
            (troupe_text_t){ws->parting->heard_reason, ws->parting->heard_size};
    }
    return TROUPE_OK;
}

troupe_err_t troupe_websocket_send(troupe_actor_t *self, troupe_type_t type, const void *body,
                                   size_t size)
{
    trp_gateway_session_t *session = NULL;
    troupe_err_t err = body != NULL || size == 0 ? session_find(self, &session) : TROUPE_EINVAL;
    if (err != TROUPE_OK) {
        return err;
    }
    if (type.id != TROUPE_TYPE_TEXT.id && type.id != TROUPE_TYPE_BYTES.id) {
        return TROUPE_ETYPE;
    }
    const trp_ws_opcode_t opcode = type.id == TROUPE_TYPE_TEXT.id ? TRP_WS_TEXT : TRP_WS_BINARY;
    return trp_writer_leave(session, trp_writer_put_as(session, opcode, trp_view_make(body, size)));
}

troupe_err_t troupe_websocket_close(troupe_actor_t *self, uint32_t code, const char *reason)
{
    const trp_view_t words = trp_view_from_string(reason != NULL ? reason : "");
    const bool is_good = trp_ws_is_close_code(code) && words.size <= TROUPE_CLOSE_REASON_SIZE_MAX &&
                         trp_utf8_check(words.data, words.size);
    trp_gateway_session_t *session = NULL;
    troupe_err_t err = is_good ? session_find(self, &session) : TROUPE_EINVAL;
    if (err == TROUPE_OK) {
        trp_ws_part(session, code, words);
        troupe_stop(self);
    }
    return err;
}
