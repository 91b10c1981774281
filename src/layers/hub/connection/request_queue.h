/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bounds a connection's work (docs/reference/wire/hub.md). A request or command starts directly from the read buffer
 * if it can. Otherwise it waits in one queue for both.
 *
 * Thread rule: in the connection's callbacks, outside the program's functions. */

#ifndef TROUPE_HUB_CONNECTION_REQUEST_QUEUE_H
#define TROUPE_HUB_CONNECTION_REQUEST_QUEUE_H

#include "hub/connection/connection.h"

/* Starts or queues a command or a request, which must be UTF-8. */
void trp_hub_request_queue_take(trp_hub_connection_t *connection, troupe_text_t text);

/* Starts the entries that can start, fails the expired ones, and sets the timer for the rest. */
void trp_hub_request_queue_poll(trp_hub_connection_t *connection);

/* Drops the queue and the deferred calls when the connection ends. */
void trp_hub_request_queue_abandon(trp_hub_connection_t *connection);

#endif
