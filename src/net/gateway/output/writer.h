/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writing: from the session to the socket. Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_OUTPUT_WRITER_H
#define TROUPE_GATEWAY_OUTPUT_WRITER_H

#include "base/copy.h"
#include "net/gateway/session/session.h"
#include "net/gateway/session_origin.h"
#include "net/gateway/shard.h"

/* Puts a frame into the session's output. Errors as troupe_session_send. */
troupe_err_t trp_writer_put(trp_gateway_session_t *session, trp_view_t body);
/* The same with an explicit opcode, which only WebSocket uses. */
troupe_err_t trp_writer_put_as(trp_gateway_session_t *session, trp_ws_opcode_t opcode,
                               trp_view_t body);

/* Whether a frame of that size can be written right behind the last one, with nothing before it. */
static TRP_ALWAYS_INLINE bool trp_writer_has_space(const trp_gateway_session_t *session,
                                                   size_t size)
{
    const trp_piece_t *piece = session->output.last;
    return !TRP_UNLIKELY(session->company != NULL || session->conflation != NULL ||
                         session->is_mute ||
                         session->output.size + size > session->source->rules.send_size_max ||
                         piece == NULL || piece->capacity - piece->end < size);
}

/* Claims that space. The caller must fill it at once. */
static TRP_ALWAYS_INLINE uint8_t *trp_writer_take_space(trp_gateway_session_t *session, size_t size)
{
    trp_piece_t *piece = session->output.last;
    uint8_t *to = piece->data + piece->end;
    piece->end += (uint32_t)size;
    piece->frames++;
    session->output.size += size;
    session->frames_out++;
    return to;
}

/* Fast path of trp_writer_put for a short body with a plain length prefix. Makes no call. False: it does not apply,
 * and nothing has changed. */
static TRP_ALWAYS_INLINE bool trp_writer_put_short(trp_gateway_session_t *session, trp_view_t body)
{
    const trp_session_origin_t *source = session->source;
    const size_t size = sizeof(uint32_t) + body.size;
    if (TRP_UNLIKELY(body.size > TRP_COPY_SHORT_MAX || !source->framer.is_plain ||
                     body.size > source->framer.frame_size_max)) {
        return false;
    }
    if (TRP_UNLIKELY(!trp_writer_has_space(session, size))) {
        return false;
    }
    uint8_t *to = trp_writer_take_space(session, size);
    trp_store_le32(to, (uint32_t)body.size);
    trp_copy_short(to + sizeof(uint32_t), body.data, body.size);
    return true;
}

/* As trp_writer_put, by reference unless it is short. */
troupe_err_t trp_writer_put_shared(trp_gateway_session_t *session, trp_body_t *body);
/* The same from up to TROUPE_PARTS_MAX views; the framing has no delimiter that could be in them. */
troupe_err_t trp_writer_put_views(trp_gateway_session_t *session, const trp_view_t *views,
                                  size_t len);
/* The same of a frame that is wrapped already, and has so many bytes. */
troupe_err_t trp_writer_put_wrapped(trp_gateway_session_t *session, const trp_view_t *views,
                                    size_t len, size_t size);

/* The same, or aside while the client takes nothing: see conflation.h. */
troupe_err_t trp_writer_put_latest(trp_gateway_session_t *session, uint64_t key, trp_view_t body);
/* Puts a frame that is wrapped already aside while the client lags. */
troupe_err_t trp_writer_put_framed(trp_gateway_session_t *session, uint64_t key, trp_view_t frame);

/* Puts what an audience was sent into the output: all of the body, which is so many frames, by reference
 * unless it is short. Errors as troupe_session_send. */
troupe_err_t trp_writer_put_frames(trp_gateway_session_t *session, trp_body_t *body,
                                   uint32_t frames);

/* The same, by reference or not as the caller says. */
troupe_err_t trp_writer_put_body(trp_gateway_session_t *session, trp_body_t *body, uint32_t frames,
                                 bool is_copied);

/* Called when an allocation exceeds the node's output limit. Writes what the kernel accepts, then sheds slow clients
 * if needed. Any session of the shard may become broken, but none is freed. (memory_pressure.c) */
void trp_memory_pressure_relieve(trp_gateway_shard_t *shard);

/* After something was put: what waits for all clients stays within its bound also during a turn. */
static inline void trp_writer_keep_bound(trp_gateway_shard_t *shard)
{
    if (TRP_UNLIKELY(shard->memory.is_crowded)) {
        trp_memory_pressure_relieve(shard);
    }
}

/* Schedules a flush after the session's input, or at the end of the turn. Returns `err`, the result of the put. */
static inline troupe_err_t trp_writer_leave(trp_gateway_session_t *session, troupe_err_t err)
{
    if (err == TROUPE_OK && session->shard->current != session) {
        trp_gateway_shard_flush_soon(session);
    }
    trp_writer_keep_bound(session->shard);
    return err;
}

/* Gives the kernel what it takes now; the session stays, and so does what the kernel doesn't take.
 * Nobody else is told or pays. */
void trp_writer_push(trp_gateway_session_t *session);

/* One write, for a caller that flushes soon. TLS takes one piece then: the few bytes that a read has caused beyond
 * that would
 * be a record and a system call of their own. */
void trp_writer_send_some(trp_gateway_session_t *session);

/* Checks the node's output limit after a partial write. May break any session of the shard. (memory_pressure.c) */
void trp_memory_pressure_check(trp_gateway_shard_t *shard);

/* Gives the kernel what it takes, and waits for the socket when it doesn't take all; goes on with
 * closing when the session is. The session may be gone then. */
void trp_writer_flush(trp_gateway_session_t *session);

#endif
