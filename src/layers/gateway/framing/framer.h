/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The framer: cuts a stream into frames, without a copy. Pure. A framer is immutable and shared by all sessions of
 * a listener. Each stream has its own trp_framer_state_t. Every length from a peer is checked against the limit
 * before use.
 *
 *     head      body                tail
 *     00 00 05  h e l l o                     a length, a varint, or a custom header
 *               h e l l o           \r \n     a delimiter or the end of a line
 *
 * Lengths of 2 and 4 bytes are the hot path, and are parsed inline. Other framings and partial or invalid frames go
 * to trp_framer_next_other.
 *
 * Thread rule: any thread may use a framer; a state belongs to its owner. */

#ifndef TROUPE_GATEWAY_FRAMING_FRAMER_H
#define TROUPE_GATEWAY_FRAMING_FRAMER_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/gateway.h>

#include "base/attr.h"
#include "base/bytes.h"
#include "base/view.h"

constexpr int TRP_FRAMER_HEAD_MAX = TROUPE_FRAME_HEAD_SIZE_MAX;
/* Decoded WebSocket messages have a 4-byte little-endian length prefix. This bit marks text. */
constexpr uint32_t TRP_FRAMER_TEXT = 0x80000000;

typedef struct trp_framer {
    size_t frame_size_max; /* Body bytes; capped at what the length prefix can encode. */
    bool is_plain;         /* A little-endian length of 4 bytes that counts the body alone. */
    uint8_t inline_size;   /* `length_size` if that is 2 or 4, else 0. */
    uint8_t length_size;
    uint8_t counted_size; /* Prefix bytes that the length includes: none or all. */
    uint8_t delimiter_size;
    bool is_big_endian;
    uint8_t opcode; /* For outgoing WebSocket messages; 0: not a WebSocket. */
    troupe_framing_kind_t kind;
    uint8_t delimiter[TROUPE_DELIMITER_SIZE_MAX]; /* LF for lines. */
    size_t fixed_size;
    troupe_frame_cut_fn cut;
    troupe_frame_head_fn head;
    void *context;
} trp_framer_t;

/* Starts zeroed. */
typedef struct trp_framer_state {
    uint32_t searched; /* Leading bytes already scanned. With CUSTOM, the program sets it. */
    /* Set with TRP_FRAMER_MORE: the least number of bytes that could complete the frame, counted from its start.
     * Never above `frame_size_max` plus overhead. */
    uint32_t needed;
} trp_framer_state_t;

typedef struct trp_framed {
    trp_view_t body; /* Points into the input. */
    size_t consumed; /* Input bytes used; never 0. */
} trp_framed_t;

typedef enum trp_framer_result {
    TRP_FRAMER_FRAME,
    TRP_FRAMER_MORE, /* The frame is incomplete. */
    TRP_FRAMER_TOO_LARGE,
    TRP_FRAMER_BAD,   /* The bytes cannot start a valid frame. */
    TRP_FRAMER_FAULT, /* The program's `cut` returned an invalid result. */
} trp_framer_result_t;

/* EINVAL: `ret_text` says which field is wrong and why; nothing else is written. */
troupe_err_t trp_framer_init(const troupe_framing_t *framing, trp_framer_t *ret_framer, const char **ret_text);

/* Whether both use the same framing. */
bool trp_framer_is_same(const trp_framer_t *one, const trp_framer_t *other);

/* The most bytes that a frame takes besides its body. */
size_t trp_framer_overhead(const trp_framer_t *framer);

/* ---- cutting --------------------------------------------------------------------------------- */

static inline uint64_t trp_framer_load_inline(const trp_framer_t *framer, const uint8_t *data)
{
    if (framer->inline_size == sizeof(uint32_t)) {
        if (framer->is_big_endian) {
            return trp_load_be32(data);
        }
        return trp_load_le32(data);
    }

    if (framer->is_big_endian) {
        return trp_load_be16(data);
    }
    return trp_load_le16(data);
}

trp_framer_result_t trp_framer_next_other(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t bytes,
                                          trp_framed_t *ret_frame);

/* Parses one frame. `bytes` must start where the last frame ended, and include all bytes of a previous incomplete
 * call. Sets `ret_frame` only with TRP_FRAMER_FRAME. Results other than that and TRP_FRAMER_MORE are fatal for the
 * stream. */
static inline trp_framer_result_t trp_framer_next(const trp_framer_t *framer, trp_framer_state_t *state,
                                                  trp_view_t bytes, trp_framed_t *ret_frame)
{
    size_t head = sizeof(uint32_t);
    uint64_t size = 0;
    if (TRP_LIKELY(framer->is_plain && bytes.size >= head)) {
        size = trp_load_le32(bytes.data);
    } else {
        head = framer->inline_size;
        if (head == 0 || bytes.size < head) {
            return trp_framer_next_other(framer, state, bytes, ret_frame);
        }
        /* A length that counts itself and is too small wraps, and is larger than any limit. */
        size = trp_framer_load_inline(framer, bytes.data) - framer->counted_size;
    }

    if (TRP_UNLIKELY(size > framer->frame_size_max || size > bytes.size - head)) {
        return trp_framer_next_other(framer, state, bytes, ret_frame);
    }

    *ret_frame =
        (trp_framed_t){.body = {.data = bytes.data + head, .size = (size_t)size}, .consumed = head + (size_t)size};
    return TRP_FRAMER_FRAME;
}

/* Like trp_framer_next for WebSocket messages, whose size the decoder has checked. */
static inline trp_framer_result_t trp_framer_next_message(const trp_framer_t *framer, trp_framer_state_t *state,
                                                          trp_view_t bytes, trp_framed_t *ret_frame)
{
    const size_t head = sizeof(uint32_t);
    size_t size = 0;
    if (bytes.size >= head) {
        size = trp_load_le32(bytes.data) & ~TRP_FRAMER_TEXT;
    }
    if (TRP_UNLIKELY(head + size > bytes.size)) {
        return trp_framer_next_other(framer, state, bytes, ret_frame);
    }

    *ret_frame = (trp_framed_t){.body = {.data = bytes.data + head, .size = size}, .consumed = head + size};
    return TRP_FRAMER_FRAME;
}

/* ---- sending --------------------------------------------------------------------------------- */

/* Writes the header for a body. ETOOBIG: over the limit; EINVAL: not the fixed size, or the custom header is too
 * long; or the custom function's error. */
troupe_err_t trp_framer_head(const trp_framer_t *framer, size_t body_size, uint8_t ret_head[TRP_FRAMER_HEAD_MAX],
                             size_t *ret_size);

/* The bytes that follow each body, borrowed from the framer. */
static inline trp_view_t trp_framer_tail(const trp_framer_t *framer)
{
    return trp_view_make(framer->delimiter, framer->delimiter_size);
}

troupe_err_t trp_framer_wrap_other(const trp_framer_t *framer, trp_view_t body, uint8_t ret_head[TRP_FRAMER_HEAD_MAX],
                                   size_t *ret_head_size, trp_view_t *ret_tail);

/* Validates a contiguous body, and returns its header and trailer. Errors as above, and EINVAL if the framing cannot
 * carry the body. */
static inline troupe_err_t trp_framer_wrap(const trp_framer_t *framer, trp_view_t body,
                                           uint8_t ret_head[TRP_FRAMER_HEAD_MAX], size_t *ret_head_size,
                                           trp_view_t *ret_tail)
{
    uint32_t value = (uint32_t)body.size + framer->counted_size;
    if (TRP_UNLIKELY(framer->inline_size != sizeof(value) || body.size > framer->frame_size_max)) {
        return trp_framer_wrap_other(framer, body, ret_head, ret_head_size, ret_tail);
    }

    if (framer->is_big_endian) {
        trp_store_be32(ret_head, value);
    } else {
        trp_store_le32(ret_head, value);
    }

    *ret_head_size = sizeof(value);
    *ret_tail = trp_framer_tail(framer);
    return TROUPE_OK;
}

#endif
