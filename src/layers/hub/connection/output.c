/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/connection/output.h"

#include "actor/api/send.h"
#include "base/text.h"
#include "gateway/output/writer.h"
#include "gateway/websocket/websocket.h"
#include "hub/codec/transcode.h"

/* ---- frames ---------------------------------------------------------------------------------- */

troupe_err_t trp_hub_frame_append(trp_buf_t *out, const trp_hub_pieces_t *pieces)
{
    TROUPE_TRY(trp_buf_reserve(out, TRP_WS_HEAD_SIZE_MAX + pieces->size));
    out->size += trp_ws_head_put(out->data + out->size, TRP_WS_TEXT, pieces->size);
    return trp_hub_json_append(out, pieces->views, pieces->len);
}

trp_view_t trp_hub_frame_take(trp_view_t *frames)
{
    trp_ws_head_t head = {.size = 0};
    const size_t head_size = trp_ws_head_get(frames->data, frames->size, &head);
    const trp_view_t payload = {.data = frames->data + head_size, .size = (size_t)head.size};
    TRP_ASSERT(head_size > 0 && payload.size <= frames->size - head_size);
    *frames = trp_view_make(payload.data + payload.size, frames->size - head_size - payload.size);
    return payload;
}

/* ---- ends ------------------------------------------------------------------------------------ */

void trp_hub_output_cut(trp_hub_connection_t *connection)
{
    trp_gateway_session_t *socket = connection->socket;
    if (socket != nullptr && trp_session_takes_output(&socket->state)) {
        if (trp_gateway_session_lags(socket)) {
            trp_gateway_session_evict(socket);
        } else { /* The client is not to blame, and can be sent a close frame. */
            trp_gateway_session_end(socket, TROUPE_SESSION_OVERLOAD);
            trp_session_state_apply(&socket->state, TRP_SESSION_ON_END_OUTPUT);
        }
        trp_gateway_shard_flush_soon(socket);
    } else if (socket == nullptr && !connection->is_closing) {
        connection->is_closing = true;
        trp_hub_count(connection->shard, TRP_HUB_CUT, 1);
        trp_system_send(connection->shard->d, troupe_self(connection->self), TRP_SYSTEM_POISON, 0, nullptr, 0);
    }
}

void trp_hub_output_close(trp_hub_connection_t *connection, troupe_close_code_t code, const char *reason)
{
    if (connection->socket != nullptr) {
        trp_ws_set_close(connection->socket, code, trp_view_from_string(reason));
    }
    connection->is_closing = true;
    troupe_stop(connection->self);
}

void trp_hub_output_abort(trp_hub_connection_t *connection, troupe_session_end_t end, const char *reason)
{
    if (connection->socket != nullptr) {
        trp_ws_set_close(connection->socket, TROUPE_CLOSE_POLICY, trp_view_from_string(reason));
        trp_gateway_session_abort(connection->socket, end);
    } else {
        trp_system_send(connection->shard->d, troupe_self(connection->self), TRP_SYSTEM_KILL, 0, nullptr, 0);
    }
}

/* ---- sending --------------------------------------------------------------------------------- */

static TRP_NOINLINE bool sink_send(trp_hub_connection_t *connection, const trp_hub_pieces_t *pieces)
{
    trp_buf_t *frame = trp_hub_buffer(connection->shard, TRP_HUB_BUFFER_JOINED);
    return trp_hub_frame_append(frame, pieces) == TROUPE_OK &&
           connection->sink->take(connection->sink, trp_buf_view(frame), 1);
}

static TRP_NOINLINE bool socket_send_packed(trp_hub_connection_t *connection, const trp_hub_pieces_t *pieces)
{
    trp_buf_t *json = trp_hub_buffer(connection->shard, TRP_HUB_BUFFER_JOINED);
    trp_buf_t *packed = trp_hub_buffer(connection->shard, TRP_HUB_BUFFER_PACKED);
    if (trp_hub_json_append(json, pieces->views, pieces->len) != TROUPE_OK ||
        trp_hub_msgpack_from_json(trp_hub_text(trp_buf_view(json)), packed) != TROUPE_OK) {
        return false;
    }

    /* The first view is left free for the frame's head. */
    trp_view_t views[] = {{}, trp_buf_view(packed)};
    return trp_ws_send_views(connection->socket, TRP_WS_BINARY, views, TRP_ARRAY_LEN(views), packed->size) == TROUPE_OK;
}

static bool output_put(trp_hub_connection_t *connection, trp_hub_pieces_t *pieces, bool is_packed)
{
    if (connection->socket == nullptr) {
        return sink_send(connection, pieces);
    }
    if (is_packed) {
        return socket_send_packed(connection, pieces);
    }
    return trp_ws_send_views(connection->socket, TRP_WS_TEXT, pieces->views, pieces->len, pieces->size) == TROUPE_OK;
}

static bool output_send(trp_hub_connection_t *connection, trp_hub_pieces_t *pieces, bool is_packed)
{
    const bool is_sent = output_put(connection, pieces, is_packed);
    connection->own_size += pieces->size;
    if (TRP_UNLIKELY(!is_sent)) {
        trp_hub_output_cut(connection);
    }
    return is_sent;
}

bool trp_hub_output_send(trp_hub_connection_t *connection, trp_hub_pieces_t *pieces)
{
    return output_send(connection, pieces, (connection->form & TRP_HUB_FORM_MSGPACK) != 0);
}

bool trp_hub_output_send_success(trp_hub_connection_t *connection, troupe_text_t id, troupe_text_t data)
{
    const trp_view_t before_id = TRP_HUB_VIEW("{\"id\":");
    const trp_view_t before_data = TRP_HUB_VIEW(",\"data\":");
    const size_t size = before_id.size + id.size + before_data.size + data.size + 1;
    const size_t frame_size = trp_ws_head_size(size) + size;

    trp_gateway_session_t *socket = connection->socket;
    if (TRP_UNLIKELY(socket == nullptr || connection->form != 0 || data.size == 0)) {
        return false;
    }
    if (TRP_UNLIKELY(socket->shard->current != socket || size > connection->hub->options.limits.message_size_max ||
                     !trp_writer_has_space(socket, frame_size))) {
        return false;
    }

    uint8_t *to = trp_writer_take_space(socket, frame_size);
    to = trp_output_copy(to + trp_ws_head_put(to, TRP_WS_TEXT, size), before_id);
    trp_copy(to, id.data, id.size);
    to = trp_output_copy(to + id.size, before_data);
    *trp_output_copy(to, trp_hub_view(data)) = '}';
    return true;
}

void trp_hub_output_send_text(trp_hub_connection_t *connection, const char *text)
{
    trp_hub_pieces_t pieces = {.views[1] = trp_view_from_string(text), .len = 2, .size = strlen(text)};
    (void)output_send(connection, &pieces, false);
}

void trp_hub_output_pong(trp_hub_connection_t *connection)
{
    const trp_gateway_session_t *socket = connection->socket;
    if (socket != nullptr && socket->bytes_out < connection->pong_end) {
        return;
    }

    trp_hub_output_send_text(connection, "pong");
    if (socket != nullptr) {
        connection->pong_end = socket->bytes_out + socket->output.size;
    }
}

void trp_hub_output_notice(trp_hub_connection_t *connection, const char *action, const char *member, uint64_t value,
                           const char *rest)
{
    char text[96];
    const size_t size = trp_text_format(text, sizeof(text), "{\"id\":\"@\",\"action\":\"%s\",\"data\":{\"%s\":%llu%s}}",
                                        action, member, (unsigned long long)value, rest);
    trp_hub_pieces_t pieces = {.views[1] = trp_view_make(text, size), .len = 2, .size = size};
    (void)trp_hub_output_send(connection, &pieces);
}

void trp_hub_output_tell_drain(trp_hub_connection_t *connection)
{
    const trp_gateway_session_t *socket = connection->socket;
    if (socket != nullptr && socket->state.drain == TRP_SESSION_DRAIN_READ_OUT && connection->is_open) {
        trp_hub_output_notice(connection, "@drain", "read", socket->frames_in, "");
    }
}
