/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The HTTP upgrade to WebSocket, a step of the handshake (listener/handshake.h).
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_UPGRADE_H
#define TROUPE_GATEWAY_WEBSOCKET_UPGRADE_H

#include "gateway/session/session.h"

typedef enum trp_upgrade_result {
    TRP_UPGRADE_DONE,   /* The session may start. */
    TRP_UPGRADE_WAIT,   /* For the socket. */
    TRP_UPGRADE_SERVED, /* A response is queued, or no request came. Close without logging. */
    TRP_UPGRADE_FAILED,
} trp_upgrade_result_t;

typedef struct trp_upgrade_step {
    trp_upgrade_result_t result;
    const troupe_behavior_t *behavior; /* DONE: the route's; NULL: the source's. */
    const char *text;                  /* FAILED: why; static. */
} trp_upgrade_step_t;

/* Puts a WebSocket on top of the session's transport. EOVERLOAD. */
troupe_err_t trp_upgrade_begin(trp_gateway_session_t *session);

trp_upgrade_step_t trp_upgrade_run(trp_gateway_session_t *session);

#endif
