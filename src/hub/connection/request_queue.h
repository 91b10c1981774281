/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bounds on a connection's work (docs/reference/wire/hub.md). What a client says begins at once, out
 * of the read buffer, if it can; else it waits in one queue, requests and commands alike.
 *
 * Thread rule: in the connection's callbacks, outside the program's functions. */

#ifndef TROUPE_HUB_CONNECTION_REQUEST_QUEUE_H
#define TROUPE_HUB_CONNECTION_REQUEST_QUEUE_H

#include "hub/connection/connection.h"

/* A command or a request, as UTF-8. */
void trp_hub_request_queue_take(trp_hub_connection_t *connection, troupe_text_t text);

/* Begins what can, ends what is overdue, and sets the timer for the rest. */
void trp_hub_request_queue_look(trp_hub_connection_t *connection);

/* The connection ends. */
void trp_hub_request_queue_abandon(trp_hub_connection_t *connection);

#endif
