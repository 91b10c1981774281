/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The opening handshake (RFC 6455, 4). Options must have their defaults filled in.
 *
 * Thread rule: pure. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_HANDSHAKE_H
#define TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_HANDSHAKE_H

#include <troupe/gateway.h>

#include "base/buf.h"
#include "gateway/websocket/http.h"

constexpr uint32_t TRP_WS_NONCE_SIZE = 16;
constexpr uint32_t TRP_WS_ANSWER_SIZE = 768; /* Fits any response head. */
constexpr uint32_t TRP_HTTP_SWITCHING = 101;
constexpr uint32_t TRP_HTTP_OK = 200;

typedef struct trp_ws_terms {
    troupe_text_t subprotocol; /* Points into the options. */
    bool inflates;             /* The peer may compress. */
    bool deflates;             /* This side may compress: the peer accepts the full window. */
    uint8_t window_bits;       /* The client's server_max_window_bits, or 0. */
} trp_ws_terms_t;

typedef struct trp_ws_verdict {
    uint32_t status;
    const char *text;                      /* The reason for a refusal. Static. */
    const troupe_http_file_t *file;        /* For status 200. */
    const troupe_websocket_route_t *route; /* For status 101, like `terms`. */
    trp_ws_terms_t terms;
} trp_ws_verdict_t;

/* ---- servers --------------------------------------------------------------------------------- */

/* The file of a verdict on `health_path`. */
extern const troupe_http_file_t trp_ws_health_page;

trp_ws_verdict_t trp_ws_check_request(const troupe_websocket_options_t *options, const trp_http_head_t *request);

/* Both write the head of a response, and return its size; 0: there is no memory. */
size_t trp_ws_write_accept(const trp_http_head_t *request, const trp_ws_terms_t *terms, char out[TRP_WS_ANSWER_SIZE]);
size_t trp_ws_write_response(uint32_t status, const troupe_http_file_t *body, char out[TRP_WS_ANSWER_SIZE]);

/* ---- clients --------------------------------------------------------------------------------- */

/* ETOOBIG, ENOMEM. */
troupe_err_t trp_ws_write_request(const troupe_websocket_options_t *options, const char *host,
                                  const uint8_t nonce[TRP_WS_NONCE_SIZE], trp_buf_t *out);

/* Returns NULL for a valid upgrade response, or else a static error text. */
const char *trp_ws_check_response(const troupe_websocket_options_t *options, const uint8_t nonce[TRP_WS_NONCE_SIZE],
                                  const trp_http_head_t *response, trp_ws_terms_t *ret_terms);

/* ---- options --------------------------------------------------------------------------------- */

constexpr uint32_t TRP_WS_HEADER_VALUE_SIZE_MAX = 255; /* Limit of the list of subprotocols, and of a file's type. */

/* Returns an error text, or NULL if the options are valid. */
const char *trp_ws_options_validate(const troupe_session_options_t *session);

/* Fills in the defaults of valid options. NULL is allowed. */
troupe_websocket_options_t trp_ws_options_complete(const troupe_websocket_options_t *given);

#endif
