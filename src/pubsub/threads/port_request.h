/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Requests that no thread waits for. A port's actor asks, and passes each answer on to an inbox.
 *
 * Thread rule: the dispatcher of the port's actor. */

#ifndef TROUPE_PUBSUB_THREADS_PORT_REQUEST_H
#define TROUPE_PUBSUB_THREADS_PORT_REQUEST_H

#include "actor/api/threads.h"
#include "pubsub/publish/request.h"

/* Sends the request, or else its error to the inbox. */
void trp_port_request_send(troupe_actor_t *self, trp_route_cache_topic_t *topic,
                           trp_publication_t what, const trp_async_ask_t *request);

#endif
