/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A WebSocket is a transport on top of another one, TCP or TLS.
 *
 *     socket -> [TLS] -> frames -> websocket.c -> [size, kind][message]... -> session/reader.c
 *
 * The reader gets whole messages with a length prefix, which it can parse, rescan and rate-limit like other frames.
 * Masks, fragments, control frames and compression end here. Outgoing data is framed before it enters the output,
 * and passes unchanged.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_H
#define TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_H

#include "gateway/session/session.h"
#include "gateway/websocket/websocket_frame.h"
#include "gateway/websocket/websocket_handshake.h"

typedef enum trp_ws_state : uint8_t {
    TRP_WS_UPGRADING, /* There is no actor. */
    TRP_WS_GUARDED,   /* The actor has to accept or refuse. */
    TRP_WS_REFUSED,
    TRP_WS_OPEN,
} trp_ws_state_t;

/* State kept until the upgrade is answered. */
typedef struct trp_ws_upgrade {
    trp_gateway_session_t *session;
    trp_alarm_t deadline;             /* For TRP_WS_GUARDED. */
    uint8_t nonce[TRP_WS_NONCE_SIZE]; /* Clients only. */
    trp_http_head_t head;
    char text[]; /* Servers only: the bytes that `head` points into. */
} trp_ws_upgrade_t;

/* State of the closing handshake. */
typedef struct trp_ws_closing {
    uint16_t peer_code; /* 0: the peer has sent none. */
    uint8_t peer_reason_size;
    char peer_reason[TROUPE_CLOSE_REASON_SIZE_MAX];
    uint8_t size; /* Bytes in our close frame; 0: not chosen yet. */
    uint8_t sent;
    uint8_t frame[TRP_WS_CONTROL_SIZE_MAX];
} trp_ws_closing_t;

typedef struct trp_websocket {
    trp_transport_t transport; /* The session points here, so it needs no WebSocket pointer. */
    const trp_transport_t *below;
    trp_ws_decoder_t decoder;
    trp_input_t rest;  /* Read, and not decoded. */
    trp_input_t ready; /* A message that did not fit the reader's buffer, */
    uint32_t given;    /* and the bytes of it already passed on. */
    /* Bytes of the last read. Earlier complete messages have reached the actor. */
    uint32_t fetched;
    trp_ws_state_t state;
    uint8_t end;    /* A troupe_session_end_t, reported after the decoded messages. */
    bool is_behind; /* There may be messages in `rest`. */
    bool may_read;  /* The last read was full. */
    trp_ws_terms_t terms;
    trp_ws_upgrade_t *upgrade;
    trp_ws_closing_t *closing;
} trp_websocket_t;

/* NULL if the session is not a WebSocket. */
static inline trp_websocket_t *trp_websocket_of(const trp_gateway_session_t *session)
{
    if (session->transport->wrap == nullptr) {
        return nullptr;
    }
    return (trp_websocket_t *)(uintptr_t)session->transport;
}

/* ---- reading --------------------------------------------------------------------------------- */

/* The reading half of a WebSocket's trp_transport_t. Thread rule: the session's dispatcher. */

ssize_t trp_ws_read(trp_gateway_session_t *session, void *to, size_t capacity);
bool trp_ws_is_pending(const trp_gateway_session_t *session);
bool trp_ws_has_partial(const trp_gateway_session_t *session);

/* ---- writing --------------------------------------------------------------------------------- */

/* Sends messages, pongs and the close frame. Thread rule: the session's dispatcher. */

/* Operations of trp_transport_t. */
troupe_err_t trp_ws_wrap(trp_gateway_session_t *session, trp_ws_opcode_t opcode, uint8_t *head, trp_parts_t *parts);
bool trp_ws_shut(trp_gateway_session_t *session);

/* Sends a server's already validated message of `size` bytes, from views[1] onwards. views[0] is scratch space for
 * the header. Errors as troupe_session_send. */
troupe_err_t trp_ws_send_views(trp_gateway_session_t *session, trp_ws_opcode_t opcode, trp_view_t *views, size_t len,
                               size_t size);

/* Like trp_ws_wrap, without validation or masking. */
void trp_ws_frame(const trp_gateway_session_t *session, trp_ws_opcode_t opcode, uint8_t *head, trp_parts_t *parts);

/* Sets the close frame, unless it is set already. It is sent after all other output. */
void trp_ws_set_close(trp_gateway_session_t *session, uint32_t code, trp_view_t reason);

/* The code and reason that trp_ws_set_close has set for a listener's session, or 0. */
uint32_t trp_ws_close_code(const trp_gateway_session_t *session, troupe_text_t *ret_reason);

#endif
