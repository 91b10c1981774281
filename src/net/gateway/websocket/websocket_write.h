/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a WebSocket sends: messages, pongs, and its last words. Thread rule: the session's
 * dispatcher. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_WRITE_H
#define TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_WRITE_H

#include "net/gateway/websocket/websocket.h"

/* Of its trp_transport_t. */
troupe_err_t trp_ws_wrap(trp_gateway_session_t *session, trp_ws_opcode_t opcode, uint8_t *head,
                         trp_parts_t *parts);
bool trp_ws_shut(trp_gateway_session_t *session);

/* Sends a server's message of `size` bytes that lies in `views` from the second on, and is known
 * to be good; the first is room for its head.
 * Errors as troupe_session_send. */
troupe_err_t trp_ws_send_views(trp_gateway_session_t *session, trp_ws_opcode_t opcode,
                               trp_view_t *views, size_t len, size_t size);

/* As trp_ws_wrap, of what is known to be good, and without a mask. */
void trp_ws_frame(const trp_gateway_session_t *session, trp_ws_opcode_t opcode, uint8_t *head,
                  trp_parts_t *parts);

void trp_ws_pong(trp_gateway_session_t *session, trp_view_t body);

/* Says what the close frame will be, unless that was said before. It leaves behind all else. */
void trp_ws_part(trp_gateway_session_t *session, uint32_t code, trp_view_t reason);

#endif
