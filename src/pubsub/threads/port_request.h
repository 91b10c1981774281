/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Requests that no thread waits for. A port's actor asks, and passes each answer on to an inbox:
 *
 *     extension of an answer: | foreign sender, if it is one | error | tag |
 *
 * Thread rule: the dispatcher of the port's actor. */

#ifndef TROUPE_PUBSUB_THREADS_PORT_REQUEST_H
#define TROUPE_PUBSUB_THREADS_PORT_REQUEST_H

#include "pubsub/publish/request.h"

typedef struct trp_port_request {
    uint64_t inbox;
    uint64_t tag;
    uint64_t deadline_ns;
    bool many;
    bool keeps_refusal; /* See troupe_inbox_keep_refusals. */
} trp_port_request_t;

/* Sends the request, or else its error to the inbox. */
void trp_port_request_send(troupe_actor_t *self, trp_route_cache_topic_t *topic,
                           trp_publication_t what, const trp_port_request_t *request);
/* Tells the inbox of a request that was not sent. */
void trp_port_request_fail(trp_dispatcher_t *d, const trp_port_request_t *request,
                           troupe_err_t error);

#endif
