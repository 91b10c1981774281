/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A probe that reads a server's ZMTP greeting, to learn whether the server uses keys.
 *
 * libzmq sends its greeting in three steps, and each step waits for the peer's previous one:
 *
 *     [ signature: 10 bytes | major version: 1 | minor version: 1, mechanism: 20, filler: 32 ]
 *
 * If a server reads a client's last two steps at once, and their mechanisms differ, it closes before it has sent its own
 * last step. Scheduling decides that, and on a busy host it often decides the same for many connections in a row. The
 * probe never sends its last step, so the server always sends its own.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_SOCKET_GREETING_H
#define TROUPE_LINK_SOCKET_GREETING_H

#include "net/link/state.h"

typedef enum trp_greeting_result {
    TRP_GREETING_PENDING,
    TRP_GREETING_OTHER_MECHANISM,
    TRP_GREETING_NO_REFUSAL, /* The server has this node's mechanism, or has not greeted. */
} trp_greeting_result_t;

/* Begins to connect to the attempt's target. The link then gets TRP_WATCH_GREETING events. Returns false on failure. */
bool trp_greeting_open(trp_link_t *link, trp_outbound_t *conn);
/* Takes the bytes that have arrived at an open probe. */
trp_greeting_result_t trp_greeting_read(const trp_link_t *link, trp_greeting_t *probe);
/* Accepts a probe that is not open. */
void trp_greeting_close(trp_link_t *link, trp_greeting_t *probe);

#endif
