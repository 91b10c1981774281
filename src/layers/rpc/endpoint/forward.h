/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Forwards the requests of clients without a node. A gateway session passes in its client's frames, and gets back
 * answers that are ready to send.
 *
 *     client --frame--> session --trp_forward--> servant, preferably local --> session --answer--> client
 *
 * Thread rule: the actor's dispatcher, in its callbacks. */

#ifndef TROUPE_RPC_ENDPOINT_FORWARD_H
#define TROUPE_RPC_ENDPOINT_FORWARD_H

#include <troupe/actor.h>

#include "actor/api/dispatcher.h"
#include "base/view.h"
#include "rpc/endpoint/client_state.h"

constexpr uint32_t TRP_CLIENT_ONEWAYS_MAX = 4096;
constexpr size_t TRP_CLIENT_KEPT_SIZE_MAX = (size_t)32 * 1024 * 1024;

void trp_endpoint_client_init(trp_endpoint_client_t *client, trp_forward_fn on_answer, uint32_t calls_max);
/* Sends a goaway, which lists the calls that will still be answered. The client may resend all others elsewhere.
 * Returns the callback's error. */
troupe_err_t trp_endpoint_client_send_goaway(trp_endpoint_client_t *client, troupe_actor_t *self, void *state);
/* Call from the actor's `stop`. Sends the one-way calls that wait, and ends the client's streams and sessions. */
void trp_endpoint_client_fini(trp_endpoint_client_t *client, troupe_actor_t *self);

/* Sends the waiting calls that may go, after `is_behind` or `is_unpaced` has changed. */
troupe_err_t trp_endpoint_client_resume(trp_endpoint_client_t *client, troupe_actor_t *self, void *state);

/* Whether the session must stop reading. */
static inline bool trp_endpoint_client_is_full(const trp_endpoint_client_t *client)
{
    return client->is_behind || client->oneways >= TRP_CLIENT_ONEWAYS_MAX ||
           client->kept_size >= TRP_CLIENT_KEPT_SIZE_MAX;
}

/* Forwards a request. EPROTOCOL: it is malformed, and the session should end. Also returns the callback's errors. */
troupe_err_t trp_forward(troupe_actor_t *self, void *state, trp_endpoint_client_t *client, trp_view_t frame);
/* Whether this dispatcher has a forwarded call in flight to `node`. */
bool trp_forwards_wait_for(trp_dispatcher_t *d, uint64_t node);

#endif
