/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/websocket/websocket_read.h"

#include <errno.h>

#include "net/gateway/limits.h"
#include "net/gateway/session_origin.h"
#include "net/gateway/shard.h"
#include "net/gateway/websocket/websocket_write.h"

/* A read, and the beginning of a control frame before it. */
#define RAW_SIZE (TRP_GATEWAY_READ_SIZE + TRP_WS_CONTROL_SIZE_MAX)

static trp_pool_t *pool_of(const trp_gateway_session_t *session)
{
    return &session->shard->d->channel_set.pool;
}

/* Whether there is something to do of which the kernel will not tell. */
static bool ws_holds_more(const trp_gateway_session_t *session)
{
    const trp_websocket_t *ws = trp_websocket_of(session);
    return ws->ready.size > 0 || ws->is_behind || ws->end != TROUPE_SESSION_OPEN ||
           (ws->below->is_pending != NULL && ws->below->is_pending(session));
}

bool trp_ws_is_pending(const trp_gateway_session_t *session)
{
    return trp_websocket_of(session)->may_read || ws_holds_more(session);
}

bool trp_ws_is_amid(const trp_gateway_session_t *session)
{
    const trp_websocket_t *ws = trp_websocket_of(session);
    return ws->decoder.fragments > 0 || ws->rest.size > 0 ||
           (ws->below->is_amid != NULL && ws->below->is_amid(session));
}

/* ---- ends ------------------------------------------------------------------------------------ */

static void ws_end(trp_gateway_session_t *session, troupe_session_end_t end, uint32_t code,
                   const char *reason)
{
    trp_websocket_of(session)->end = (uint8_t)end;
    trp_ws_part(session, code, trp_view_from_string(reason));
}

static TRP_COLD void ws_fail(trp_gateway_session_t *session, troupe_err_t err)
{
    switch (err) {
    case TROUPE_ETOOBIG:
        ws_end(session, TROUPE_SESSION_FRAME_LARGE, TROUPE_CLOSE_TOO_BIG,
               "too large, or too many fragments");
        break;
    case TROUPE_EBODY:
        ws_end(session, TROUPE_SESSION_BAD_FRAME, TROUPE_CLOSE_BAD_DATA, "no UTF-8, or no deflate");
        break;
    case TROUPE_EOVERLOAD:
        ws_end(session, TROUPE_SESSION_OVERLOAD, TROUPE_CLOSE_TRY_LATER, "overload");
        break;
    default:
        ws_end(session, TROUPE_SESSION_BAD_FRAME, TROUPE_CLOSE_PROTOCOL, "bad frame");
    }
}

/* It is answered with the same code, when the actor has handled what came before. */
static TRP_NOINLINE void ws_on_close(trp_gateway_session_t *session, trp_view_t body)
{
    const uint8_t *said = NULL;
    const bool has_code = trp_view_take(&body, sizeof(uint16_t), &said) == TROUPE_OK;
    const uint16_t code = has_code ? trp_load_be16(said) : TROUPE_CLOSE_NO_CODE;
    ws_end(session, TROUPE_SESSION_BY_CLIENT, code, "");
    trp_ws_parting_t *parting = trp_websocket_of(session)->parting;
    if (parting != NULL) {
        parting->heard_code = code;
        parting->heard_size = (uint8_t)body.size;
        memcpy(parting->heard_reason, body.data, body.size);
    }
}

/* ---- to the reader --------------------------------------------------------------------------- */

/* Returns how much of it had room. It may lie there already. */
static size_t room_fill(trp_ws_bytes_t *room, trp_view_t bytes)
{
    bytes.size = bytes.size < room->size ? bytes.size : room->size;
    room->data =
        bytes.data == room->data ? room->data + bytes.size : trp_output_copy(room->data, bytes);
    room->size -= bytes.size;
    return bytes.size;
}

/* The reader has the first `given` bytes of the body; the others wait for its next reads. */
static TRP_NOINLINE troupe_err_t ws_keep(trp_gateway_session_t *session, trp_view_t body,
                                         size_t given)
{
    trp_websocket_t *ws = trp_websocket_of(session);
    ws->given = (uint32_t)given;
    if (body.data == ws->decoder.message.data) {
        ws->ready = ws->decoder.message;
        ws->decoder.message = (trp_input_t){NULL, 0, 0};
        return TROUPE_OK;
    }
    return trp_input_append(&ws->ready, pool_of(session), body, false) ? TROUPE_OK
                                                                       : TROUPE_EOVERLOAD;
}

static void ws_give_ready(trp_gateway_session_t *session, trp_ws_bytes_t *room)
{
    trp_websocket_t *ws = trp_websocket_of(session);
    ws->given += (uint32_t)room_fill(
        room, trp_view_make(ws->ready.data + ws->given, ws->ready.size - ws->given));
    if (ws->given == ws->ready.size) {
        trp_input_clear(&ws->ready, pool_of(session));
    }
}

/* There is room for its head. */
static troupe_err_t ws_give(trp_gateway_session_t *session, const trp_ws_message_t *message,
                            trp_ws_bytes_t *room)
{
    const uint32_t kind = message->opcode == TRP_WS_TEXT ? TRP_FRAMER_TEXT : 0;
    trp_store_le32(room->data, (uint32_t)message->body.size | kind);
    room->data += sizeof(uint32_t);
    room->size -= sizeof(uint32_t);
    const size_t given = room_fill(room, message->body);
    return TRP_LIKELY(given == message->body.size) ? TROUPE_OK
                                                   : ws_keep(session, message->body, given);
}

/* EEND: nothing behind it counts. */
static troupe_err_t ws_take(trp_gateway_session_t *session, const trp_ws_message_t *message,
                            trp_ws_bytes_t *room)
{
    switch (message->opcode) {
    case TRP_WS_CLOSE:
        ws_on_close(session, message->body);
        return TROUPE_EEND;
    case TRP_WS_PING:
        trp_ws_pong(session, message->body);
        return TROUPE_OK;
    case TRP_WS_PONG:
        return TROUPE_OK; /* That something has come is all that a heartbeat asks. */
    default:
        return ws_give(session, message, room);
    }
}

/* Stops when the reader has no more room, so that a read inflates one large message at most. OK: so
 * it has. */
static TRP_FLATTEN troupe_err_t ws_decode(trp_gateway_session_t *session, trp_ws_bytes_t *raw,
                                          trp_ws_bytes_t *room)
{
    trp_websocket_t *ws = trp_websocket_of(session);
    const trp_session_origin_t *source = session->source;
    const trp_ws_rules_t rules = {
        .size_max = source->framer.frame_size_max,
        .fragments_max = source->rules.websocket.fragments_max,
        .ratio_max = source->rules.websocket.deflate.ratio_max,
        .is_masked = source->host == NULL,
        .deflate = ws->terms.inflates ? &session->shard->websockets.deflate : NULL,
        .pool = pool_of(session),
    };
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && room->size >= sizeof(uint32_t)) {
        trp_ws_message_t message = {
            .place = {room->data + sizeof(uint32_t), room->size - sizeof(uint32_t)}};
        err = trp_ws_decode(&ws->decoder, &rules, raw, &message);
        if (err == TROUPE_OK) {
            err = ws_take(session, &message, room);
        }
    }
    return err;
}

/* ---- from below ------------------------------------------------------------------------------ */

/* Adds to `raw`, which has RAW_SIZE bytes of room. A stream that ends without a close frame is
 * broken. */
static void ws_fetch(trp_gateway_session_t *session, trp_ws_bytes_t *raw)
{
    trp_websocket_t *ws = trp_websocket_of(session);
    const size_t room = RAW_SIZE - raw->size;
    const ssize_t got = room > 0 ? ws->below->read(session, raw->data + raw->size, room) : 0;
    ws->fetched = got > 0 ? (uint32_t)got : 0;
    ws->may_read = got > 0 && (size_t)got == room;
    if (got > 0) {
        raw->size += (size_t)got;
        session->bytes_in += (uint64_t)got;
    } else if (got == 0 || (errno != EAGAIN && errno != EINTR)) {
        ws->end = TROUPE_SESSION_LOST;
    }
}

/* What a hasty client sends before it is accepted is kept, as far as one read holds it. */
static void ws_advance(trp_gateway_session_t *session, trp_ws_bytes_t *room)
{
    trp_websocket_t *ws = trp_websocket_of(session);
    uint8_t buffer[RAW_SIZE];
    trp_ws_bytes_t raw = {buffer, ws->rest.size};
    TRP_ASSERT(raw.size <= sizeof(buffer));
    (void)trp_output_copy(buffer, trp_view_make(ws->rest.data, raw.size));
    trp_input_clear(&ws->rest, pool_of(session));
    if (!ws->is_behind) {
        ws_fetch(session, &raw);
    }
    troupe_err_t err = ws->state == TRP_WS_OPEN ? ws_decode(session, &raw, room) : TROUPE_EAGAIN;
    ws->is_behind = err == TROUPE_OK;
    if (err == TROUPE_OK || err == TROUPE_EAGAIN) {
        const bool is_kept =
            trp_input_append(&ws->rest, pool_of(session), trp_view_make(raw.data, raw.size), false);
        err = is_kept ? TROUPE_OK : TROUPE_EOVERLOAD;
    }
    if (err != TROUPE_OK && err != TROUPE_EEND) {
        ws_fail(session, err);
    }
}

ssize_t trp_ws_read(trp_gateway_session_t *session, void *to, size_t capacity)
{
    const trp_websocket_t *ws = trp_websocket_of(session);
    const uint64_t bytes_in = session->bytes_in;
    trp_ws_bytes_t room = {to, capacity};
    if (ws->ready.size > 0) {
        ws_give_ready(session, &room);
    }
    const bool was_behind = ws->is_behind;
    if (ws->ready.size == 0 && ws->end == TROUPE_SESSION_OPEN) {
        ws_advance(session, &room);
    }
    const size_t size = capacity - room.size;
    if (size > 0) {
        /* The reader adds them, and what counts is what came by the wire. */
        session->bytes_in -= size;
        return (ssize_t)size;
    }
    if (ws->end != TROUPE_SESSION_OPEN) {
        trp_gateway_session_end(session, (troupe_session_end_t)ws->end);
        return 0;
    }
    /* Only after some progress: TLS holds the half of a record, too. */
    if ((was_behind || session->bytes_in != bytes_in) && ws_holds_more(session)) {
        trp_gateway_shard_resume_soon(session);
    }
    errno = EAGAIN;
    return -1;
}
