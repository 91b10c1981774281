/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/websocket/websocket_write.h"

#include <errno.h>

#include "base/memory.h"
#include "base/utf8.h"
#include "net/gateway/output/writer.h"

/* By this key a pong takes the place of one that still waits (RFC 6455, 5.5.3); no program will
 * choose it. */
#define PONG_KEY UINT64_C(0xb7e151628aed2a6b)

/* ---- frames ---------------------------------------------------------------------------------- */

/* A client's masks must not be foreseeable (10.3). */
static troupe_err_t mask_draw(trp_ws_buffers_t *buffers, uint32_t *ret_mask)
{
    if (buffers->masks_len == 0) {
        if (trp_random_system(buffers->masks, sizeof(buffers->masks)) != TROUPE_OK) {
            return TROUPE_ESYSTEM;
        }
        buffers->masks_len = TRP_WS_MASKS_LEN;
    }
    *ret_mask = buffers->masks[--buffers->masks_len];
    return TROUPE_OK;
}

static troupe_err_t frame_mask(trp_ws_buffers_t *buffers, uint8_t *head, trp_parts_t *parts)
{
    uint32_t mask = 0;
    troupe_err_t err = mask_draw(buffers, &mask);
    if (err == TROUPE_OK && (head[0] & TRP_WS_DEFLATED) == 0) {
        trp_buf_clear(&buffers->payload);
        err = trp_buf_append(&buffers->payload, parts->body.data, parts->body.size);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    (void)trp_ws_mask(buffers->payload.data, buffers->payload.size, mask);
    head[1] |= TRP_WS_MASKED;
    trp_store_le32(head + parts->head.size, mask);
    parts->head.size += sizeof(mask);
    parts->body = trp_buf_view(&buffers->payload);
    return TROUPE_OK;
}

static bool session_deflates(const trp_gateway_session_t *session, size_t size)
{
    return trp_websocket_of(session)->terms.deflates &&
           size >= session->source->rules.websocket.deflate.size_min;
}

void trp_ws_frame(const trp_gateway_session_t *session, trp_ws_opcode_t opcode, uint8_t *head,
                  trp_parts_t *parts)
{
    trp_ws_buffers_t *buffers = &session->shard->websockets;
    unsigned bits = opcode;
    if ((opcode & TRP_WS_CONTROL) == 0 && session_deflates(session, parts->body.size) &&
        trp_deflate_pack(&buffers->deflate, parts->body, &buffers->payload)) {
        parts->body = trp_buf_view(&buffers->payload);
        bits |= TRP_WS_DEFLATED;
    }
    parts->head = trp_view_make(head, trp_ws_head_put(head, bits, parts->body.size));
}

troupe_err_t trp_ws_wrap(trp_gateway_session_t *session, trp_ws_opcode_t opcode, uint8_t *head,
                         trp_parts_t *parts)
{
    if (trp_websocket_of(session)->state != TRP_WS_OPEN) {
        return TROUPE_ENOTREADY;
    }
    if ((opcode & TRP_WS_CONTROL) == 0 &&
        parts->body.size > session->source->framer.frame_size_max) {
        return TROUPE_ETOOBIG;
    }
    if (opcode == TRP_WS_TEXT && !trp_utf8_check(parts->body.data, parts->body.size)) {
        return TROUPE_EINVAL;
    }
    trp_ws_frame(session, opcode, head, parts);
    return session->source->host != NULL ? frame_mask(&session->shard->websockets, head, parts)
                                         : TROUPE_OK;
}

/* zlib is given the message in one piece. */
static TRP_NOINLINE troupe_err_t send_deflated(trp_gateway_session_t *session,
                                               trp_ws_opcode_t opcode, const trp_view_t *views,
                                               size_t len)
{
    trp_pool_t *pool = &session->shard->d->channel_set.pool;
    trp_input_t whole = {NULL, 0, 0};
    bool is_whole = true;
    for (size_t i = 0; is_whole && i < len; i++) {
        is_whole = trp_input_append(&whole, pool, views[i], false);
    }
    troupe_err_t err = TROUPE_EOVERLOAD;
    if (is_whole) {
        uint8_t head[TRP_WS_HEAD_SIZE_MAX];
        trp_parts_t parts = {.body = {whole.data, whole.size}};
        trp_ws_frame(session, opcode, head, &parts);
        const trp_view_t frame[] = {parts.head, parts.body};
        err = trp_writer_put_wrapped(session, frame, TRP_ARRAY_LEN(frame), trp_parts_size(&parts));
    }
    trp_input_clear(&whole, pool);
    return err;
}

troupe_err_t trp_ws_send_views(trp_gateway_session_t *session, trp_ws_opcode_t opcode,
                               trp_view_t *views, size_t len, size_t size)
{
    uint8_t head[TRP_WS_HEAD_SIZE_MAX];
    if (TRP_UNLIKELY(session_deflates(session, size))) {
        return trp_writer_leave(session, send_deflated(session, opcode, views + 1, len - 1));
    }
    views[0] = trp_view_make(head, trp_ws_head_put(head, opcode, size));
    troupe_err_t err = trp_writer_put_wrapped(session, views, len, views[0].size + size);
    views[0] = trp_view_make(NULL, 0);
    return trp_writer_leave(session, err);
}

/* Returns its size; 0: it can't be made. */
static size_t control_write(trp_gateway_session_t *session, trp_ws_opcode_t opcode, trp_view_t body,
                            uint8_t out[TRP_WS_CONTROL_SIZE_MAX])
{
    trp_parts_t parts = {.body = body};
    if (trp_ws_wrap(session, opcode, out, &parts) != TROUPE_OK) {
        return 0;
    }
    return (size_t)(trp_output_copy(out + parts.head.size, parts.body) - out);
}

TRP_NOINLINE void trp_ws_pong(trp_gateway_session_t *session, trp_view_t body)
{
    uint8_t frame[TRP_WS_CONTROL_SIZE_MAX];
    const size_t size = control_write(session, TRP_WS_PONG, body, frame);
    (void)!trp_writer_put_framed(session, PONG_KEY,
                                 trp_view_make(frame, size)); /* It counts what it refuses. */
}

/* ---- closing --------------------------------------------------------------------------------- */

void trp_ws_part(trp_gateway_session_t *session, uint32_t code, trp_view_t reason)
{
    static const char unanswered[] =
        "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    _Static_assert(sizeof(unanswered) <= TRP_WS_CONTROL_SIZE_MAX, "it can be the last words");
    trp_websocket_t *ws = trp_websocket_of(session);
    if (ws->parting != NULL) {
        return;
    }
    ws->parting = trp_calloc(1, sizeof(*ws->parting));
    if (ws->parting == NULL) {
        return; /* The connection ends without words. */
    }
    if (ws->state == TRP_WS_GUARDED) {
        memcpy(ws->parting->words, unanswered, sizeof(unanswered));
        ws->parting->size = sizeof(unanswered) - 1;
        ws->state = TRP_WS_REFUSED;
        return;
    }
    uint8_t body[TRP_WS_SHORT_SIZE_MAX];
    trp_store_be16(body, (uint16_t)code);
    const uint8_t *end = trp_output_copy(body + sizeof(uint16_t), reason);
    const size_t size = code == TROUPE_CLOSE_NO_CODE ? 0 : (size_t)(end - body);
    ws->parting->size = (uint8_t)control_write(session, TRP_WS_CLOSE, trp_view_make(body, size),
                                               ws->parting->words);
}

/* When neither the actor nor the peer has said how it ends. */
static troupe_close_code_t close_code_of(const trp_gateway_session_t *session)
{
    switch (session->end) {
    case TROUPE_SESSION_OPEN:
    case TROUPE_SESSION_BY_ACTOR:
        return session->has_failed ? TROUPE_CLOSE_FAILED : TROUPE_CLOSE_NORMAL;
    case TROUPE_SESSION_OVERLOAD:
        return TROUPE_CLOSE_TRY_LATER;
    case TROUPE_SESSION_FRAME_SLOW:
        return TROUPE_CLOSE_POLICY;
    default:
        return TROUPE_CLOSE_GOING_AWAY;
    }
}

bool trp_ws_shut(trp_gateway_session_t *session)
{
    const trp_websocket_t *ws = trp_websocket_of(session);
    const bool has_reason = session->end > TROUPE_SESSION_BY_ACTOR;
    trp_ws_part(session, close_code_of(session),
                trp_view_from_string(has_reason ? troupe_session_end_name(session->end) : ""));
    trp_ws_parting_t *parting = ws->parting;
    while (parting != NULL && parting->sent < parting->size) {
        struct iovec piece = {parting->words + parting->sent,
                              (size_t)parting->size - parting->sent};
        const ssize_t sent = ws->below->write(session, &piece, 1);
        if (sent < 0) {
            session->wants_out = errno == EAGAIN || errno == EINTR || errno == ENOBUFS;
            return session->wants_out;
        }
        parting->sent = (uint8_t)(parting->sent + sent);
        session->bytes_out += (uint64_t)sent;
    }
    /* An actor that lives goes on reading until the peer's close frame. */
    return session->cell != NULL || ws->below->shut(session);
}
