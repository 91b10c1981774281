/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Cutting a stream into frames. */

#include "net/gateway/framing/framer.h"

#include <string.h>

#include "base/assert.h"

static trp_framer_result_t framer_more(trp_framer_state_t *state, trp_view_t bytes, size_t needed)
{
    TRP_ASSERT(needed > bytes.size);
    TRP_ASSERT(needed <= UINT32_MAX);
    state->needed = (uint32_t)needed;
    return TRP_FRAMER_MORE;
}

/* ---- a size before the body ------------------------------------------------------------------- */

/* `head` bytes and then a body of `size`, as far as they are there and allowed. */
static trp_framer_result_t framer_cut(const trp_framer_t *framer, trp_framer_state_t *state,
                                      trp_view_t bytes, size_t head, uint64_t size,
                                      trp_framed_t *ret_frame)
{
    TRP_ASSERT(head <= bytes.size);
    if (size > framer->frame_size_max) {
        return TRP_FRAMER_TOO_LARGE;
    }
    size_t whole = head + (size_t)size;
    if (bytes.size < whole) {
        return framer_more(state, bytes, whole);
    }
    *ret_frame = (trp_framed_t){{bytes.data + head, (size_t)size}, whole};
    return TRP_FRAMER_FRAME;
}

static uint64_t length_load(const trp_framer_t *framer, const uint8_t *data)
{
    switch (framer->length_size) {
    case 1:
        return data[0];
    case 8:
        return framer->is_big_endian ? trp_load_be64(data) : trp_load_le64(data);
    default:
        return trp_framer_load_inline(framer, data);
    }
}

static trp_framer_result_t next_length(const trp_framer_t *framer, trp_framer_state_t *state,
                                       trp_view_t bytes, trp_framed_t *ret_frame)
{
    size_t head = framer->length_size;
    if (bytes.size < head) {
        return framer_more(state, bytes, head);
    }
    uint64_t size = length_load(framer, bytes.data);
    if (size < framer->counted_size) {
        return TRP_FRAMER_BAD;
    }
    return framer_cut(framer, state, bytes, head, size - framer->counted_size, ret_frame);
}

static trp_framer_result_t next_message(const trp_framer_t *framer, trp_framer_state_t *state,
                                        trp_view_t bytes, trp_framed_t *ret_frame)
{
    const size_t head = sizeof(uint32_t);
    if (bytes.size < head) {
        return framer_more(state, bytes, head);
    }
    return framer_cut(framer, state, bytes, head, trp_load_le32(bytes.data) & ~TRP_FRAMER_TEXT,
                      ret_frame);
}

/* A byte that says "more" makes the number at least so large that it needs one byte more: what is above
 * the limit is told before its end, and no varint is longer than the limit's. */
static trp_framer_result_t next_varint(const trp_framer_t *framer, trp_framer_state_t *state,
                                       trp_view_t bytes, trp_framed_t *ret_frame)
{
    uint64_t size = 0;
    for (size_t i = 0; i < bytes.size; i++) {
        uint8_t byte = bytes.data[i];
        size |= (uint64_t)(byte & 0x7f) << (7 * i);
        if ((byte & 0x80) == 0) {
            bool is_shortest = byte != 0 || i == 0;
            return is_shortest ? framer_cut(framer, state, bytes, i + 1, size, ret_frame)
                               : TRP_FRAMER_BAD;
        }
        if ((uint64_t)1 << (7 * (i + 1)) > framer->frame_size_max) {
            return TRP_FRAMER_TOO_LARGE;
        }
    }
    return framer_more(state, bytes, bytes.size + 1);
}

/* ---- the program's own ------------------------------------------------------------------------ */

/* The program can't tell yet. What it can't tell from a whole frame's worth of bytes it never will. */
static trp_framer_result_t custom_more(const trp_framer_t *framer, trp_framer_state_t *state,
                                       trp_view_t bytes, size_t searched)
{
    size_t enough = framer->frame_size_max + trp_framer_overhead(framer);
    if (searched > bytes.size) {
        return TRP_FRAMER_FAULT;
    }
    state->searched = bytes.size < enough ? (uint32_t)searched : 0;
    return bytes.size < enough ? framer_more(state, bytes, bytes.size + 1) : TRP_FRAMER_TOO_LARGE;
}

/* Nothing that the program says is added up before it is known to be small. */
static trp_framer_result_t custom_check(const trp_framer_t *framer, const troupe_frame_cut_t *cut)
{
    if (cut->head_size > TROUPE_FRAME_HEAD_SIZE_MAX ||
        cut->tail_size > TROUPE_FRAME_HEAD_SIZE_MAX) {
        return TRP_FRAMER_FAULT;
    }
    if (cut->body_size > framer->frame_size_max) {
        return TRP_FRAMER_TOO_LARGE;
    }
    /* A frame of no bytes would be found again for ever. */
    bool is_nothing = cut->head_size + cut->body_size + cut->tail_size == 0;
    return is_nothing ? TRP_FRAMER_FAULT : TRP_FRAMER_FRAME;
}

static trp_framer_result_t next_custom(const trp_framer_t *framer, trp_framer_state_t *state,
                                       trp_view_t bytes, trp_framed_t *ret_frame)
{
    troupe_frame_cut_t cut = {.searched = state->searched};
    if (bytes.size == 0) {
        return framer_more(state, bytes, 1);
    }
    if (bytes.size < state->needed) {
        return TRP_FRAMER_MORE; /* The program has said how large the frame is. */
    }
    troupe_err_t err = framer->cut(framer->context, bytes.data, bytes.size, &cut);
    if (err == TROUPE_EAGAIN) {
        return custom_more(framer, state, bytes, cut.searched);
    }
    trp_framer_result_t result = err == TROUPE_OK ? custom_check(framer, &cut) : TRP_FRAMER_BAD;
    if (result != TRP_FRAMER_FRAME) {
        return result;
    }
    size_t whole = cut.head_size + cut.body_size + cut.tail_size;
    if (bytes.size < whole) {
        return framer_more(state, bytes, whole);
    }
    *state = (trp_framer_state_t){0, 0};
    *ret_frame = (trp_framed_t){{bytes.data + cut.head_size, cut.body_size}, whole};
    return TRP_FRAMER_FRAME;
}

/* ---- a mark behind the body ------------------------------------------------------------------- */

static trp_framer_result_t delimited_found(const trp_framer_t *framer, trp_view_t bytes, size_t at,
                                           trp_framed_t *ret_frame)
{
    size_t size = at;
    if (framer->kind == TROUPE_FRAMING_LINE && size > 0 && bytes.data[size - 1] == '\r') {
        size--;
    }
    if (size > framer->frame_size_max) {
        return TRP_FRAMER_TOO_LARGE;
    }
    *ret_frame = (trp_framed_t){{bytes.data, size}, at + framer->delimiter_size};
    return TRP_FRAMER_FRAME;
}

/* Whether a delimiter that begins no later than a body must end may still come. */
static bool delimited_may_end(const trp_framer_t *framer, trp_view_t bytes, size_t searched)
{
    size_t max = framer->frame_size_max;
    if (bytes.size <= max) {
        return true;
    }
    if (framer->kind == TROUPE_FRAMING_LINE) {
        return bytes.size == max + 1 && bytes.data[max] == '\r';
    }
    for (size_t at = searched; at <= max; at++) {
        if (memcmp(bytes.data + at, framer->delimiter, bytes.size - at) == 0) {
            return true;
        }
    }
    return false;
}

static trp_framer_result_t next_delimited(const trp_framer_t *framer, trp_framer_state_t *state,
                                          trp_view_t bytes, trp_framed_t *ret_frame)
{
    TRP_ASSERT(state->searched <= bytes.size);
    size_t size_max = framer->frame_size_max + trp_framer_overhead(framer);
    size_t kept = framer->delimiter_size - 1u; /* May be the beginning of a delimiter. */
    if (bytes.size == 0) {
        return framer_more(state, bytes, framer->delimiter_size);
    }
    bytes.size = bytes.size < size_max ? bytes.size : size_max;
    const uint8_t *found = memmem(bytes.data + state->searched, bytes.size - state->searched,
                                  framer->delimiter, framer->delimiter_size);
    if (found != NULL) {
        state->searched = 0;
        return delimited_found(framer, bytes, (size_t)(found - bytes.data), ret_frame);
    }
    state->searched = bytes.size > kept ? (uint32_t)(bytes.size - kept) : 0;
    if (!delimited_may_end(framer, bytes, state->searched)) {
        return TRP_FRAMER_TOO_LARGE;
    }
    bool is_short = bytes.size < framer->delimiter_size;
    return framer_more(state, bytes, is_short ? framer->delimiter_size : bytes.size + 1);
}

/* ---- any ------------------------------------------------------------------------------------- */

static trp_framer_result_t next_none(const trp_framer_t *framer, trp_framer_state_t *state,
                                     trp_view_t bytes, trp_framed_t *ret_frame)
{
    size_t max = framer->frame_size_max;
    if (bytes.size == 0) {
        return framer_more(state, bytes, 1);
    }
    size_t size = bytes.size < max ? bytes.size : max;
    *ret_frame = (trp_framed_t){{bytes.data, size}, size};
    return TRP_FRAMER_FRAME;
}

trp_framer_result_t trp_framer_next_other(const trp_framer_t *framer, trp_framer_state_t *state,
                                          trp_view_t bytes, trp_framed_t *ret_frame)
{
    switch (framer->kind) {
    case TROUPE_FRAMING_LENGTH:
        return next_length(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_VARINT:
        return next_varint(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_DELIMITER:
    case TROUPE_FRAMING_LINE:
        return next_delimited(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_FIXED:
        return framer_cut(framer, state, bytes, 0, framer->fixed_size, ret_frame);
    case TROUPE_FRAMING_CUSTOM:
        return next_custom(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_WEBSOCKET_TEXT:
    case TROUPE_FRAMING_WEBSOCKET_BINARY:
        return next_message(framer, state, bytes, ret_frame);
    case TROUPE_FRAMING_NONE:
        break;
    }
    return next_none(framer, state, bytes, ret_frame);
}
