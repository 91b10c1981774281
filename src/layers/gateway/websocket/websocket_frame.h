/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The frames of WebSocket (RFC 6455, 5.2).
 *
 *     | final, deflated, 0, 0, opcode 4 | masked, size 7 | size 16 or 64 | mask 32 | payload
 *
 * Thread rule: pure. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_FRAME_H
#define TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_FRAME_H

#include "base/bytes.h"
#include "gateway/websocket/deflate.h"

typedef enum trp_ws_opcode {
    TRP_WS_CONTINUATION = 0,
    TRP_WS_TEXT = 1,
    TRP_WS_BINARY = 2,
    TRP_WS_CLOSE = 8,
    TRP_WS_PING = 9,
    TRP_WS_PONG = 10,
} trp_ws_opcode_t;

/* Bits of the first byte, and of the second. */
constexpr uint32_t TRP_WS_FINAL = 0x80;
constexpr uint32_t TRP_WS_DEFLATED = 0x40;
constexpr uint32_t TRP_WS_RESERVED = 0x30;
constexpr uint32_t TRP_WS_OPCODE = 0x0f;
constexpr uint32_t TRP_WS_CONTROL = 0x08;
constexpr uint32_t TRP_WS_MASKED = 0x80;

constexpr uint32_t TRP_WS_SHORT_SIZE_MAX = 125; /* Limit of a 7-bit size, and of a control frame. */
constexpr uint32_t TRP_WS_SIZE_16 = 126;
constexpr uint32_t TRP_WS_SIZE_64 = 127;
constexpr uint32_t TRP_WS_HEAD_SIZE_MAX = 14;
constexpr uint32_t TRP_WS_CONTROL_SIZE_MAX = TRP_WS_HEAD_SIZE_MAX + TRP_WS_SHORT_SIZE_MAX;

typedef struct trp_ws_head {
    uint64_t size; /* Payload bytes. */
    uint32_t mask; /* Little-endian. */
    uint8_t bits;  /* The first byte. */
    bool is_masked;
    bool is_shortest; /* The size has the required minimal encoding. */
} trp_ws_head_t;

/* Returns the header's size, or 0 if it is incomplete. */
static inline size_t trp_ws_head_get(const uint8_t *data, size_t size, trp_ws_head_t *ret_head)
{
    if (size < 2) {
        return 0;
    }

    const unsigned size_field = data[1] & ~TRP_WS_MASKED;
    size_t bare = 2;
    if (size_field == TRP_WS_SIZE_64) {
        bare = 10;
    } else if (size_field == TRP_WS_SIZE_16) {
        bare = 4;
    }

    const bool is_masked = (data[1] & TRP_WS_MASKED) != 0;
    const size_t mask_size = is_masked ? sizeof(uint32_t) : 0;
    const size_t whole = bare + mask_size;
    if (size < whole) {
        return 0;
    }

    uint32_t mask = 0;
    if (is_masked) {
        mask = trp_load_le32(data + bare);
    }

    *ret_head = (trp_ws_head_t){
        .size = size_field,
        .mask = mask,
        .bits = data[0],
        .is_masked = is_masked,
        .is_shortest = true,
    };

    if (size_field == TRP_WS_SIZE_16) {
        ret_head->size = trp_load_be16(data + 2);
        ret_head->is_shortest = ret_head->size > TRP_WS_SHORT_SIZE_MAX;
    } else if (size_field == TRP_WS_SIZE_64) {
        ret_head->size = trp_load_be64(data + 2);
        ret_head->is_shortest = ret_head->size > UINT16_MAX && ret_head->size <= INT64_MAX;
    }
    return whole;
}

static inline size_t trp_ws_head_size(size_t size)
{
    if (size <= TRP_WS_SHORT_SIZE_MAX) {
        return 2;
    }
    return size <= UINT16_MAX ? 4 : 10;
}

/* Writes the head of a final frame without a mask; returns its size. */
static inline size_t trp_ws_head_put(uint8_t *out, unsigned bits, size_t size)
{
    out[0] = (uint8_t)(TRP_WS_FINAL | bits);
    if (size <= TRP_WS_SHORT_SIZE_MAX) {
        out[1] = (uint8_t)size;
        return 2;
    }

    if (size <= UINT16_MAX) {
        out[1] = TRP_WS_SIZE_16;
        trp_store_be16(out + 2, (uint16_t)size);
        return 4;
    }

    out[1] = TRP_WS_SIZE_64;
    trp_store_be64(out + 2, size);
    return 10;
}

/* Masks or unmasks in place, word by word so that compilers vectorize it. Returns the mask for the following bytes. */
static inline uint32_t trp_ws_mask(uint8_t *data, size_t size, uint32_t mask)
{
    const uint64_t wide = (uint64_t)mask << 32 | mask;
    const size_t words = size / sizeof(wide);
    for (size_t i = 0; i < words; i++) {
        uint8_t *word = data + i * sizeof(wide);
        trp_store_le64(word, trp_load_le64(word) ^ wide);
    }

    for (size_t i = words * sizeof(wide); i < size; i++) {
        data[i] ^= (uint8_t)mask;
        mask = mask >> 8 | mask << 24;
    }
    return mask;
}

/* Whether a close frame may carry the code (7.4, and IANA's registry). */
static inline bool trp_ws_is_close_code(uint32_t code)
{
    const bool is_standard = (code >= 1000 && code <= 1003) || (code >= 1007 && code <= 1014);
    return is_standard || (code >= 3000 && code <= 4999);
}

/* ---- the decoder ----------------------------------------------------------------------------- */

/* Unmasks, reassembles, inflates and validates incoming frames (RFC 6455 and 7692). A message in one complete frame
 * takes a single pass. Otherwise its buffer grows with the bytes received, never with the claimed size.
 *
 * Thread rule: the pool's dispatcher. */

/* The decoder's limits and resources. */
typedef struct trp_ws_rules {
    size_t size_max;
    uint32_t fragments_max;
    uint32_t ratio_max;
    bool is_masked;         /* The peer is a client. */
    trp_deflate_t *deflate; /* NULL if not negotiated. */
    trp_pool_t *pool;
} trp_ws_rules_t;

/* Starts zeroed. */
typedef struct trp_ws_decoder {
    trp_input_t message; /* The message being reassembled. */
    uint32_t left;       /* Payload bytes still missing from the frame. */
    uint32_t mask;       /* For the next byte. */
    uint32_t checked;    /* Bytes already validated as UTF-8. */
    uint32_t fragments;  /* 0: no message has begun. */
    uint8_t bits;        /* From the message's first frame. */
    bool is_final;       /* The current frame has FIN set. */
} trp_ws_decoder_t;

typedef struct trp_ws_bytes {
    uint8_t *data;
    size_t size;
} trp_ws_bytes_t;

typedef struct trp_ws_message {
    trp_ws_opcode_t opcode; /* Control frames are messages, too. */
    trp_view_t body;
    /* Optional, set by the caller: the destination for an unfragmented body, if it fits. */
    trp_ws_bytes_t place;
} trp_ws_message_t;

/* Decodes the next message, consuming and modifying `bytes`. The body is valid until the next call. It lies in
 * `bytes`, in `place`, or in the decoder's `message`, which the caller may take over. EAGAIN: pass the remaining
 * bytes (fewer than TRP_WS_CONTROL_SIZE_MAX) again with more input. EPROTOCOL, ETOOBIG, EBODY (invalid UTF-8 or
 * deflate data) and EOVERLOAD are fatal. */
troupe_err_t trp_ws_decode(trp_ws_decoder_t *decoder, const trp_ws_rules_t *rules, trp_ws_bytes_t *bytes,
                           trp_ws_message_t *message);

#endif
