/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a program says of its WebSockets is checked, and gets its defaults. Thread rule: pure. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_OPTIONS_H
#define TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_OPTIONS_H

#include <troupe/websocket.h>

#define TRP_WS_WORDS_SIZE_MAX 255u /* Of the list of subprotocols, and of a file's type. */

/* What is wrong with them; NULL: nothing. */
const char *trp_ws_options_complain(const troupe_session_options_t *session);

/* They are good; NULL is allowed. */
troupe_websocket_options_t trp_ws_options_complete(const troupe_websocket_options_t *wishes);

#endif
