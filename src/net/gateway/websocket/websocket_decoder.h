/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Makes messages of the frames that a peer sends: unmasked, put together, inflated, and checked as
 * RFC 6455 and 7692 demand. A message that comes as one whole frame is looked at once. Any other
 * grows with what has come, never with what its head claims.
 *
 * Thread rule: the dispatcher that the pool belongs to. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_DECODER_H
#define TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_DECODER_H

#include "net/gateway/websocket/deflate.h"
#include "net/gateway/websocket/websocket_frame.h"

/* What the peer may send, and where memory comes from. */
typedef struct trp_ws_rules {
    size_t size_max;
    uint32_t fragments_max;
    uint32_t ratio_max;
    bool is_masked;         /* The peer is a client. */
    trp_deflate_t *deflate; /* NULL: it was not agreed. */
    trp_pool_t *pool;
} trp_ws_rules_t;

/* Zeroed memory is the beginning of a stream. */
typedef struct trp_ws_decoder {
    trp_input_t message; /* So far. */
    uint32_t left;       /* Of the frame's payload. */
    uint32_t mask;       /* For the next byte. */
    uint32_t checked;    /* Bytes of a text that are whole characters. */
    uint32_t fragments;  /* 0: no message has begun. */
    uint8_t bits;        /* Of its first frame. */
    bool is_final;       /* This frame. */
} trp_ws_decoder_t;

typedef struct trp_ws_bytes {
    uint8_t *data;
    size_t size;
} trp_ws_bytes_t;

typedef struct trp_ws_message {
    trp_ws_opcode_t opcode; /* Control frames are messages, too. */
    trp_view_t body;
    /* Set by the caller, if it has use for it: where a body that comes whole is put if it fits. */
    trp_ws_bytes_t place;
} trp_ws_message_t;

/* Takes the next message off the front of `bytes`, which it changes. The body lies in these or its
 * place, or is the decoder's `message`, which the caller may take over; it is there until the next
 * call. EAGAIN: there is none; what is left of the bytes, less than TRP_WS_CONTROL_SIZE_MAX, has to
 * come again. The stream ends with EPROTOCOL, ETOOBIG, EBODY (no UTF-8, no deflate) and
 * EOVERLOAD. */
troupe_err_t trp_ws_decode(trp_ws_decoder_t *decoder, const trp_ws_rules_t *rules,
                           trp_ws_bytes_t *bytes, trp_ws_message_t *message);

#endif
