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

void trp_guest_init(trp_guest_t *guest, trp_forward_fn on_answer, uint32_t calls_max);
/* Sends a goaway, which lists the calls that will still be answered. The client may resend all others elsewhere.
 * Returns the callback's error. */
troupe_err_t trp_guest_send_goaway(trp_guest_t *guest, troupe_actor_t *self, void *state);
/* Call from the actor's `stop`. Cancels the client's streams. */
void trp_guest_fini(trp_guest_t *guest, troupe_actor_t *self);

/* Forwards a request. EPROTOCOL: it is malformed, and the session should end. Also returns the callback's errors. */
troupe_err_t trp_forward(troupe_actor_t *self, void *state, trp_guest_t *guest, trp_view_t frame);
/* Whether this dispatcher has a forwarded call in flight to `node`. */
bool trp_forwards_wait_for(trp_dispatcher_t *d, uint64_t node);

#endif
