/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The reading half of a WebSocket's trp_transport_t. Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_READ_H
#define TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_READ_H

#include "net/gateway/websocket/websocket.h"

ssize_t trp_ws_read(trp_gateway_session_t *session, void *to, size_t capacity);
bool trp_ws_is_pending(const trp_gateway_session_t *session);
bool trp_ws_is_amid(const trp_gateway_session_t *session);

#endif
