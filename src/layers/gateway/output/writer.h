/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writing: from the session to the socket. Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_OUTPUT_WRITER_H
#define TROUPE_GATEWAY_OUTPUT_WRITER_H

#include <stddef.h>
#include <stdint.h>

#include "actor/api/memory.h"
#include "base/copy.h"
#include "gateway/session/session.h"
#include "gateway/session_origin.h"
#include "gateway/shard.h"

/* Puts a frame into the session's output. Errors as troupe_session_send. */
troupe_err_t trp_writer_put(trp_gateway_session_t *session, trp_view_t body);
/* The same with an explicit opcode, which only WebSocket uses. */
troupe_err_t trp_writer_put_as(trp_gateway_session_t *session, trp_ws_opcode_t opcode, trp_view_t body);

/* Whether the frame fits the last piece, and no audience or conflated frame must precede it. The test is one
 * expression, so that the hint covers each of its parts. */
static TRP_ALWAYS_INLINE bool trp_writer_has_space(const trp_gateway_session_t *session, size_t size)
{
    const trp_piece_t *piece = session->output.last;
    return !TRP_UNLIKELY(session->output_hooks != nullptr || session->conflation != nullptr ||
                         !trp_session_takes_output(&session->state) ||
                         session->output.size + size > session->source->rules.send_size_max || piece == nullptr ||
                         piece->capacity - piece->end < size);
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
/* Queues one frame from up to TROUPE_PARTS_MAX views. The framing must have no delimiter. */
troupe_err_t trp_writer_put_views(trp_gateway_session_t *session, const trp_view_t *views, size_t len);
/* Queues an already framed message of `size` bytes. */
troupe_err_t trp_writer_put_wrapped(trp_gateway_session_t *session, const trp_view_t *views, size_t len, size_t size);

/* Like trp_writer_put, but conflates while the client is slow: see conflation.h. */
troupe_err_t trp_writer_put_latest(trp_gateway_session_t *session, uint64_t key, trp_view_t body);
/* Like trp_writer_put_latest for an already framed message. */
troupe_err_t trp_writer_put_framed(trp_gateway_session_t *session, uint64_t key, trp_view_t frame);

/* Queues a body that holds `frames` complete frames, by reference unless it is short. Errors as troupe_session_send. */
troupe_err_t trp_writer_put_frames(trp_gateway_session_t *session, trp_body_t *body, uint32_t frames);

/* Like trp_writer_put_frames, but the caller chooses whether to copy. */
troupe_err_t trp_writer_put_body(trp_gateway_session_t *session, trp_body_t *body, uint32_t frames, bool is_copied);

/* Called when an allocation exceeds the node's output limit. Writes what the kernel accepts, then sheds slow clients
 * if needed. Any session of the shard may become broken, but none is freed. (memory_pressure.c) */
void trp_memory_pressure_relieve(trp_gateway_shard_t *shard);

/* Call after a put, to enforce the node's output limit within a turn. */
static inline void trp_writer_keep_bound(trp_gateway_shard_t *shard)
{
    if (TRP_UNLIKELY(shard->memory.is_over_limit)) {
        trp_memory_pressure_relieve(shard);
    }
}

/* Schedules a flush after the session's input, or at the end of the turn. Returns `err`, the result of the put. */
static inline troupe_err_t trp_writer_schedule(trp_gateway_session_t *session, troupe_err_t err)
{
    if (err == TROUPE_OK && session->shard->current != session) {
        trp_gateway_shard_flush_soon(session);
    }
    trp_writer_keep_bound(session->shard);
    return err;
}

/* Writes what the kernel accepts. Never frees the session, notifies audiences or evicts other clients. */
void trp_writer_push(trp_gateway_session_t *session);

/* Makes one write, for a caller that flushes soon. TLS writes only one piece, which avoids a record and a system
 * call for a short remainder. */
void trp_writer_send_some(trp_gateway_session_t *session);

/* Checks the node's output limit after a partial write. May break any session of the shard. (memory_pressure.c) */
void trp_memory_pressure_check(trp_gateway_shard_t *shard);

/* Writes what the kernel accepts, and polls for the rest. Continues a pending close, which may free the session. */
void trp_writer_flush(trp_gateway_session_t *session);

/* ---- frame batch ----------------------------------------------------------------------------- */

/* A batch of frames for an audience, stored in one shared body.
 *
 *     [frame 0][frame 1][frame 2]      free      [note 1][note 0]
 *
 * Streams take the bytes as they are. Notes at the end of the block record frame boundaries: runs of equal size for
 * datagrams, or each frame's key and end for conflation.
 *
 * Thread rule: one writer; immutable once sent. */

typedef enum trp_batch_notes {
    TRP_BATCH_BARE, /* No notes. */
    TRP_BATCH_CUTS,
    TRP_BATCH_KEYS,
} trp_batch_notes_t;

typedef struct trp_batch {
    trp_body_t *body; /* NULL: no open batch. */
    uint32_t size;    /* Bytes of frames. Copied to the body's size when sent. */
    uint32_t frames;
    uint32_t notes_len;
    trp_batch_notes_t notes;
} trp_batch_t;

/* The note for a keyed frame. */
typedef struct trp_batch_key {
    uint64_t key;
    uint64_t end; /* The offset after the frame. */
} trp_batch_key_t;

/* Consecutive frames of equal size. */
typedef struct trp_batch_span {
    const uint8_t *data;
    size_t cut; /* Bytes of each. */
    uint32_t frames;
    uint32_t next; /* The note that the next span begins with. */
} trp_batch_span_t;

/* The size of the largest note. */
constexpr size_t TRP_BATCH_NOTE_SIZE = sizeof(trp_batch_key_t);

/* The free bytes, for frames and their notes. */
size_t trp_batch_space(const trp_batch_t *batch);
/* Records a frame that the caller has just appended. The note must fit. `key` is used only with TRP_BATCH_KEYS. */
void trp_batch_note(trp_batch_t *batch, const uint64_t *key, size_t size);

const trp_batch_key_t *trp_batch_key(const trp_batch_t *batch, uint32_t index);
/* Advances to the next span, starting from a zeroed one. Returns false at the end. */
bool trp_batch_next(const trp_batch_t *batch, trp_batch_span_t *span);

#endif
