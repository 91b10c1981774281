/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Requests of clients that are no nodes: an actor that stands for such a client (a gateway's session) passes their frames
 * on, and gets answers that it can send as they are.
 *
 *     client --frame--> session --trp_forward--> servant, here if there is one --> session --answer--> client
 *
 * Thread rule: the actor's dispatcher, in its callbacks. */

#ifndef TROUPE_RPC_ENDPOINT_FORWARD_H
#define TROUPE_RPC_ENDPOINT_FORWARD_H

#include <troupe/actor.h>

#include "actor/api/dispatcher.h"
#include "base/view.h"
#include "rpc/endpoint/client_state.h"

void trp_guest_init(trp_guest_t *guest, trp_forward_fn on_answer, uint32_t calls_max);
/* Tells the client that nothing more is taken from it, and which of its calls are answered yet: all others it can make
 * elsewhere. Errors of the callback. */
troupe_err_t trp_guest_part(trp_guest_t *guest, troupe_actor_t *self, void *state);
/* In the actor's `stop`: servants are told that nobody waits any more. */
void trp_guest_fini(trp_guest_t *guest, troupe_actor_t *self);

/* Passes a request on. EPROTOCOL: it is none, and the client had better be sent away. Errors of a callback are passed
 * through. */
troupe_err_t trp_forward(troupe_actor_t *self, void *state, trp_guest_t *guest, trp_view_t frame);
/* Whether a client's call is under way from this dispatcher to that node. */
bool trp_passes_are_at(trp_dispatcher_t *d, uint64_t node);

#endif
