/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads frames from a socket, and delivers them to the pending calls. */

#include "base/clock.h"
#include "base/number.h"
#include "rpc/connection/state.h"

constexpr size_t READ_SIZE = (size_t)4 * 1024;          /* Minimum free space for a read. */
constexpr size_t READ_INITIAL_SIZE = (size_t)64 * 1024; /* The initial capacity. */
constexpr size_t READ_KEEP_MAX = (size_t)1024 * 1024;   /* A larger buffer is freed when empty. */
constexpr size_t READ_FRAME_SIZE_MAX = (size_t)TROUPE_BULK_SIZE_MAX + 1024 * 1024;

/* The buffer grows with the bytes received, not with the size that a frame claims. */
troupe_err_t trp_rpc_input_fill(trp_rpc_input_t *in, trp_client_socket_t *sock, uint64_t deadline_ns)
{
    trp_buf_t *buf = &in->buf;
    const size_t wanted = buf->capacity == 0 ? READ_INITIAL_SIZE : READ_SIZE;
    TROUPE_TRY(trp_buf_reserve(buf, wanted));

    size_t got = 0;
    const troupe_err_t err =
        trp_client_socket_read(sock, buf->data + buf->size, buf->capacity - buf->size, deadline_ns, &got);
    buf->size += got;
    return err;
}

troupe_err_t trp_rpc_input_next(trp_rpc_input_t *in, size_t size_max, size_t *at, trp_view_t *ret_frame)
{
    size_t left = in->buf.size - *at;
    size_t skipped = trp_min(in->skip, left);
    in->skip -= skipped;
    left -= skipped;
    *at += skipped;

    if (left < TRP_FRAME_HEAD_SIZE) {
        return TROUPE_EAGAIN;
    }

    size_t size = trp_load_le32(in->buf.data + *at);
    if (size < TRP_ANSWER_SIZE || size > READ_FRAME_SIZE_MAX) {
        return TROUPE_EPROTOCOL;
    }

    /* Only the head of an oversized frame is read, which names its call. The rest is skipped. */
    size_t wanted = size <= size_max ? size : TRP_ANSWER_SIZE;
    if (wanted > left - TRP_FRAME_HEAD_SIZE) {
        return TROUPE_EAGAIN;
    }

    *ret_frame = trp_view_make(in->buf.data + *at + TRP_FRAME_HEAD_SIZE, wanted);
    *at += TRP_FRAME_HEAD_SIZE + wanted;
    in->skip = size - wanted;
    return size > size_max ? TROUPE_ETOOBIG : TROUPE_OK;
}

void trp_rpc_connection_deliver(const trp_rpc_connection_t *connection, trp_view_t frame, troupe_err_t error)
{
    bool is_whole = error == TROUPE_OK;
    const trp_caller_answer_t answer = {
        .id = trp_load_le64(frame.data + TRP_ANSWER_ID_OFFSET),
        .error = error,
        .data = is_whole ? frame.data : nullptr,
        .size = is_whole ? frame.size : 0,
    };
    (void)trp_pending_table_answer(connection->pending, &answer); /* A late answer is dropped. */
}

troupe_err_t trp_rpc_connection_parse(trp_rpc_connection_t *connection, trp_rpc_input_t *in)
{
    bool is_current = in == &connection->in;
    size_t at = 0;
    troupe_err_t err = TROUPE_OK;
    for (;;) {
        trp_view_t frame;
        err = trp_rpc_input_next(in, connection->answer_size_max, &at, &frame);
        if (err != TROUPE_OK && err != TROUPE_ETOOBIG) {
            break;
        }

        uint64_t id = trp_load_le64(frame.data + TRP_ANSWER_ID_OFFSET);
        uint16_t status = trp_load_le16(frame.data + TRP_ANSWER_STATUS_OFFSET);
        if (TRP_LIKELY(id > TRP_RPC_CONNECTION_ASK_ID && status != TROUPE_EVERSION)) {
            trp_rpc_connection_deliver(connection, frame, err);
        } else if (is_current) {
            trp_rpc_connection_on_control(connection, frame);
        } else {
            trp_rpc_connection_deliver(connection, frame, TROUPE_EVERSION);
        }
    }

    trp_buf_consume(&in->buf, at);
    if (in->buf.size == 0 && in->buf.capacity > READ_KEEP_MAX) {
        trp_buf_fini(&in->buf);
    }

    return err == TROUPE_EAGAIN ? TROUPE_OK : err;
}

void trp_rpc_connection_read(trp_rpc_connection_t *connection, uint64_t epoch, uint64_t deadline_ns)
{
    troupe_err_t err = trp_rpc_input_fill(&connection->in, &connection->sock, deadline_ns);
    if (err == TROUPE_ETIMEOUT) {
        return;
    }

    atomic_store_explicit(&connection->read_ns, trp_clock_coarse(), memory_order_relaxed);
    if (err == TROUPE_OK) {
        err = trp_rpc_connection_parse(connection, &connection->in);
    }
    if (TRP_UNLIKELY(connection->has_goaway)) {
        trp_rpc_connection_hand_off(connection);
    }

    if (err != TROUPE_OK) {
        trp_rpc_connection_lose(connection, epoch, err);
    }
}
