/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/output/writer.h"

#include <errno.h>

#include <troupe/gateway.h>

#include "base/assert.h"
#include "base/number.h"
#include "gateway/limits.h"
#include "gateway/session_origin.h"

/* ---- the session's output limit -------------------------------------------------------------- */

/* Conflated frames join the output, until that has `size` bytes. */
static void writer_join(trp_gateway_session_t *session, size_t size)
{
    trp_conflation_join(&session->conflation, &session->output, &session->shard->memory, size);
}

/* Applies the slow-client policy when `size` more bytes do not fit. Writes first, because this turn's output has not
 * been offered to the kernel, and the client may have caught up. OK: the frame may be queued. */
static TRP_NOINLINE troupe_err_t writer_check_slow(trp_gateway_session_t *session, size_t size)
{
    const trp_session_rules_t *rules = &session->source->rules;
    trp_writer_push(session);
    if (!trp_session_takes_output(&session->state)) {
        return TROUPE_ESTOPPED;
    }

    const size_t waiting = trp_gateway_session_waiting(session);
    if (waiting == 0 || waiting + size <= rules->send_size_max) {
        return TROUPE_OK;
    }

    switch (rules->slow_client) {
    case TROUPE_SLOW_CLIENT_DROP_OLDEST:
        if (session->conflation != nullptr) { /* Conflated frames must become droppable too. */
            writer_join(session, SIZE_MAX);
        }
        session->frames_overtaken += trp_output_drop(&session->output, &session->shard->memory,
                                                     session->output.size + size - rules->send_size_max);
        return TROUPE_OK;
    case TROUPE_SLOW_CLIENT_CLOSE:
        trp_gateway_session_evict(session);
        return TROUPE_EFULL;
    case TROUPE_SLOW_CLIENT_REFUSE:
        break;
    }

    return TROUPE_EFULL;
}

static inline troupe_err_t writer_check(trp_gateway_session_t *session, size_t size)
{
    if (!trp_session_takes_output(&session->state)) {
        return TROUPE_ESTOPPED;
    }
    if (TRP_LIKELY(session->output.size + size <= session->source->rules.send_size_max || session->output.size == 0)) {
        return TROUPE_OK;
    }
    return writer_check_slow(session, size);
}

/* ---- putting --------------------------------------------------------------------------------- */

/* Earlier audience frames and conflated frames go first. */
static inline void writer_settle(trp_gateway_session_t *session)
{
    if (TRP_UNLIKELY(session->output_hooks != nullptr)) {
        session->output_hooks->settle(session);
    }
    if (TRP_UNLIKELY(session->conflation != nullptr)) {
        writer_join(session, SIZE_MAX);
    }
}

static inline troupe_err_t writer_count(trp_gateway_session_t *session, troupe_err_t err, uint32_t frames)
{
    if (TRP_UNLIKELY(err != TROUPE_OK)) {
        session->frames_refused += frames;
        return err;
    }
    session->frames_out += frames;
    return TROUPE_OK;
}

/* Makes a frame of `parts->body`. */
static inline troupe_err_t writer_wrap(trp_gateway_session_t *session, trp_ws_opcode_t opcode,
                                       uint8_t head[TRP_FRAMER_HEAD_MAX], trp_parts_t *parts)
{
    if (session->transport->wrap != nullptr) {
        return session->transport->wrap(session, opcode, head, parts);
    }
    parts->head.data = head;
    return trp_framer_wrap(&session->source->framer, parts->body, head, &parts->head.size, &parts->tail);
}

static inline trp_ws_opcode_t writer_opcode(const trp_gateway_session_t *session)
{
    return (trp_ws_opcode_t)session->source->framer.opcode;
}

/* Checks the session's limit, and then queues a copy of the parts, or a reference to `shared` in place of their body. */
static TRP_ALWAYS_INLINE troupe_err_t writer_append(trp_gateway_session_t *session, const trp_parts_t *parts,
                                                    trp_body_t *shared, bool is_copied)
{
    TROUPE_TRY(writer_check(session, trp_parts_size(parts)));

    trp_output_memory_t *memory = &session->shard->memory;
    bool is_queued = false;
    if (is_copied) {
        is_queued = trp_output_append(&session->output, memory, parts);
    } else {
        is_queued = trp_output_append_shared(&session->output, memory, parts, shared);
    }
    return is_queued ? TROUPE_OK : TROUPE_EOVERLOAD;
}

/* Queues a copy of `body`, or a reference to `shared`. Framing comes first, so that an invalid frame cannot trigger
 * the slow-client policy. */
static inline troupe_err_t writer_put(trp_gateway_session_t *session, trp_ws_opcode_t opcode, trp_view_t body,
                                      trp_body_t *shared)
{
    uint8_t head[TRP_FRAMER_HEAD_MAX];
    trp_parts_t parts = {.body = body, .frames = 1};
    const troupe_err_t err = writer_wrap(session, opcode, head, &parts);
    if (err != TROUPE_OK) {
        return writer_count(session, err, 1);
    }

    /* A transport may have replaced the body, and `shared` then has the wrong bytes. */
    const bool is_copied = shared == nullptr || parts.body.data != body.data;
    writer_settle(session);
    return writer_count(session, writer_append(session, &parts, shared, is_copied), 1);
}

troupe_err_t trp_writer_put(trp_gateway_session_t *session, trp_view_t body)
{
    return trp_writer_put_as(session, writer_opcode(session), body);
}

troupe_err_t trp_writer_put_as(trp_gateway_session_t *session, trp_ws_opcode_t opcode, trp_view_t body)
{
    return writer_put(session, opcode, body, nullptr);
}

troupe_err_t trp_writer_put_shared(trp_gateway_session_t *session, trp_body_t *body)
{
    trp_body_t *shared = body->size >= TRP_GATEWAY_SHARED_SIZE ? body : nullptr;
    return writer_put(session, writer_opcode(session), trp_view_make(trp_body_bytes(body), body->size), shared);
}

troupe_err_t trp_writer_put_views(trp_gateway_session_t *session, const trp_view_t *views, size_t len)
{
    const trp_framer_t *framer = &session->source->framer;
    TRP_ASSERT(len <= TROUPE_PARTS_MAX && framer->delimiter_size == 0);

    trp_view_t all[1 + TROUPE_PARTS_MAX];
    size_t size = 0;
    for (size_t i = 0; i < len; i++) {
        all[1 + i] = views[i];
        size += views[i].size;
    }

    uint8_t head[TRP_FRAMER_HEAD_MAX];
    size_t head_size = 0;
    troupe_err_t err = trp_framer_head(framer, size, head, &head_size);
    if (err != TROUPE_OK) {
        return writer_count(session, err, 1);
    }

    all[0] = trp_view_make(head, head_size);
    return trp_writer_put_wrapped(session, all, 1 + len, head_size + size);
}

troupe_err_t trp_writer_put_wrapped(trp_gateway_session_t *session, const trp_view_t *views, size_t len, size_t size)
{
    writer_settle(session);
    troupe_err_t err = writer_check(session, size);
    if (err == TROUPE_OK && !trp_output_append_views(&session->output, &session->shard->memory, views, len)) {
        err = TROUPE_EOVERLOAD;
    }
    return writer_count(session, err, 1);
}

troupe_err_t trp_writer_put_frames(trp_gateway_session_t *session, trp_body_t *body, uint32_t frames)
{
    return trp_writer_put_body(session, body, frames, body->size < TRP_GATEWAY_SHARED_SIZE);
}

troupe_err_t trp_writer_put_body(trp_gateway_session_t *session, trp_body_t *body, uint32_t frames, bool is_copied)
{
    const trp_parts_t parts = {.body = trp_view_make(trp_body_bytes(body), body->size), .frames = frames};
    if (TRP_UNLIKELY(session->conflation != nullptr)) {
        writer_join(session, SIZE_MAX);
    }

    return writer_count(session, writer_append(session, &parts, body, is_copied), frames);
}

/* ---- conflation ------------------------------------------------------------------------------ */

/* Only the growth over the replaced frame counts against the limit. */
static troupe_err_t writer_put_conflated(trp_gateway_session_t *session, uint64_t key, const trp_parts_t *parts)
{
    size_t size = trp_parts_size(parts);
    size_t before = trp_conflation_size(session->conflation, key);
    size_t more = trp_sub_or_zero(size, before);

    if (!trp_session_takes_output(&session->state)) {
        return TROUPE_ESTOPPED;
    }
    if (size == 0) { /* An empty unframed message. */
        session->output.frames_written++;
        return TROUPE_OK;
    }

    if (more > 0 && trp_gateway_session_waiting(session) + more > session->source->rules.send_size_max) {
        TROUPE_TRY(writer_check_slow(session, more));
    }

    if (!trp_gateway_session_lags(session)) { /* The client has caught up. */
        if (!trp_output_append(&session->output, &session->shard->memory, parts)) {
            return TROUPE_EOVERLOAD;
        }
        return TROUPE_OK;
    }

    /* The previous frame may have moved to the output meanwhile. */
    before = trp_conflation_size(session->conflation, key);
    TROUPE_TRY(
        trp_conflation_put(&session->conflation, &session->shard->memory, &session->shard->d->random, key, parts));
    if (before > 0) {
        session->frames_replaced++;
    }
    return TROUPE_OK;
}

troupe_err_t trp_writer_put_framed(trp_gateway_session_t *session, uint64_t key, trp_view_t frame)
{
    const trp_parts_t parts = {.body = frame, .frames = 1};
    return writer_count(session, writer_put_conflated(session, key, &parts), 1);
}

troupe_err_t trp_writer_put_latest(trp_gateway_session_t *session, uint64_t key, trp_view_t body)
{
    if (session->output_hooks != nullptr) {
        session->output_hooks->settle(session);
    }

    if (!trp_gateway_session_lags(session)) {
        return trp_writer_put(session, body);
    }

    uint8_t head[TRP_FRAMER_HEAD_MAX];
    trp_parts_t parts = {.body = body, .frames = 1};
    troupe_err_t err = writer_wrap(session, writer_opcode(session), head, &parts);
    if (err == TROUPE_OK) {
        err = writer_put_conflated(session, key, &parts);
    }

    return writer_count(session, err, 1);
}

/* ---- sending --------------------------------------------------------------------------------- */

static bool writer_send(trp_gateway_session_t *session)
{
    struct iovec pieces[TRP_GATEWAY_PIECES_MAX];
    size_t len = trp_output_peek(&session->output, pieces, TRP_GATEWAY_PIECES_MAX);
    ssize_t sent = session->transport->write(session, pieces, len);
    if (sent < 0) {
        if (errno != EAGAIN && errno != EINTR && errno != ENOBUFS) {
            trp_gateway_session_break_output(session);
        }
        return false;
    }

    session->bytes_out += (uint64_t)sent;
    trp_output_consume(&session->output, &session->shard->memory, (size_t)sent);
    return true;
}

/* Conflated frames follow once the output is empty. */
static bool writer_has_more(trp_gateway_session_t *session)
{
    if (TRP_UNLIKELY(session->output.size == 0 && session->conflation != nullptr)) {
        writer_join(session, TRP_GATEWAY_LATEST_SIZE);
    }
    return session->output.size > 0;
}

void trp_writer_send_some(trp_gateway_session_t *session)
{
    if (session->output.size > 0 && !trp_gateway_session_lags(session) && !writer_send(session)) {
        trp_gateway_session_lag(session);
    }
}

void trp_writer_push(trp_gateway_session_t *session)
{
    while (writer_has_more(session) && writer_send(session)) {
        /* Send until nothing is left, or the socket takes no more. */
    }

    if (TRP_UNLIKELY(session->output.size > 0 || session->slow_client_rank > 0)) {
        trp_gateway_session_lag(session);
    }
}

static void writer_send_all(trp_gateway_session_t *session)
{
    trp_writer_push(session);
    if (TRP_UNLIKELY(session->output.size > 0)) {
        trp_memory_pressure_check(session->shard);
    }
    if (TRP_UNLIKELY(session->output_hooks != nullptr)) {
        session->output_hooks->sent(session);
    }
}

void trp_writer_flush(trp_gateway_session_t *session)
{
    writer_send_all(session);
    if (session->cell == nullptr) {
        trp_gateway_session_finish(session);
        return;
    }

    if (TRP_UNLIKELY(!trp_session_takes_output(&session->state))) {
        trp_gateway_session_shut(session);
    }

    trp_gateway_session_watch(session);
}

/* ---- frame batch ----------------------------------------------------------------------------- */

/* The note for frames that were sent without keys. */
typedef struct frame_batch_cut {
    uint32_t size;
    uint32_t frames; /* Consecutive. */
} frame_batch_cut_t;

/* ---- notes ----------------------------------------------------------------------------------- */

static void *frame_batch_end(const trp_batch_t *batch)
{
    return (uint8_t *)batch->body + batch->body->charge;
}

static frame_batch_cut_t *frame_batch_cut(const trp_batch_t *batch, uint32_t index)
{
    return (frame_batch_cut_t *)frame_batch_end(batch) - 1 - index;
}

const trp_batch_key_t *trp_batch_key(const trp_batch_t *batch, uint32_t index)
{
    return (trp_batch_key_t *)frame_batch_end(batch) - 1 - index;
}

size_t trp_batch_space(const trp_batch_t *batch)
{
    size_t note = 0;
    if (batch->notes == TRP_BATCH_KEYS) {
        note = sizeof(trp_batch_key_t);
    } else if (batch->notes == TRP_BATCH_CUTS) {
        note = sizeof(frame_batch_cut_t);
    }

    const uint8_t *end = frame_batch_end(batch);
    return (size_t)(end - batch->body->data) - batch->size - note * batch->notes_len;
}

static void frame_batch_note_cut(trp_batch_t *batch, size_t size)
{
    if (batch->notes_len > 0) {
        frame_batch_cut_t *last = frame_batch_cut(batch, batch->notes_len - 1);
        if (last->size == size) {
            last->frames++;
            return;
        }
    }

    frame_batch_cut_t *note = frame_batch_cut(batch, batch->notes_len);
    batch->notes_len++;
    *note = (frame_batch_cut_t){.size = (uint32_t)size, .frames = 1};
}

void trp_batch_note(trp_batch_t *batch, const uint64_t *key, size_t size)
{
    batch->size += (uint32_t)size;
    batch->frames++;
    if (batch->notes == TRP_BATCH_CUTS) {
        frame_batch_note_cut(batch, size);
    } else if (batch->notes == TRP_BATCH_KEYS) {
        trp_batch_key_t *note = (trp_batch_key_t *)frame_batch_end(batch) - 1 - batch->notes_len;
        batch->notes_len++;
        *note = (trp_batch_key_t){.key = *key, .end = batch->size};
    }
}

/* ---- spans ----------------------------------------------------------------------------------- */

static size_t key_begin(const trp_batch_t *batch, uint32_t index)
{
    if (index == 0) {
        return 0;
    }
    return trp_batch_key(batch, index - 1)->end;
}

static size_t key_size(const trp_batch_t *batch, uint32_t index)
{
    return trp_batch_key(batch, index)->end - key_begin(batch, index);
}

static void span_of_keys(const trp_batch_t *batch, trp_batch_span_t *span)
{
    span->data = batch->body->data + key_begin(batch, span->next);
    span->cut = key_size(batch, span->next);
    span->frames = 0;
    while (span->next < batch->notes_len && key_size(batch, span->next) == span->cut) {
        span->frames++;
        span->next++;
    }
}

static void span_of_cut(const trp_batch_t *batch, trp_batch_span_t *span)
{
    if (span->next == 0) {
        span->data = batch->body->data;
    } else {
        span->data += span->cut * span->frames;
    }

    const frame_batch_cut_t *cut = frame_batch_cut(batch, span->next);
    span->cut = cut->size;
    span->frames = cut->frames;
    span->next++;
}

bool trp_batch_next(const trp_batch_t *batch, trp_batch_span_t *span)
{
    if (span->next == batch->notes_len) {
        return false;
    }

    TRP_ASSERT(span->next < batch->notes_len && batch->body->external == nullptr);

    if (batch->notes == TRP_BATCH_KEYS) {
        span_of_keys(batch, span);
    } else {
        span_of_cut(batch, span);
    }
    return true;
}
