/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls made by actors. Each call is an ask whose reply is converted to a result.
 *
 * Thread rule: the actor's dispatcher. */

#ifndef TROUPE_RPC_CLIENT_ACTOR_CALL_H
#define TROUPE_RPC_CLIENT_ACTOR_CALL_H

#include "rpc/call_pacer.h"
#include "rpc/client/stream.h"

/* The state of an actor's pending call. */
struct trp_actor_call {
    trp_actor_call_t *next_free;
    trp_rpc_shard_t *shard;
    trp_inflight_t inflight;
    trp_call_charge_t charge; /* In the window of a paced session. */
    trp_attempt_t attempt;
    uint64_t ask; /* Id of the current ask, by which the servant identifies the call. */
    troupe_result_fn fn;
    void *context;
    trp_handler_t outer;          /* The outer call, which calls made by `fn` also inherit from. */
    const trp_handler_t *handler; /* For `fn`: `outer`, or NULL if it inherits nothing. */
    trp_rpc_buffer_t principal;   /* The bytes of its principal. */
    trp_rpc_buffer_t trace_state; /* And of its tracestate. */
    trp_reply_stream_in_t stream; /* Only for a streaming method. */
    troupe_slot_t *slot;          /* The slot of a call through an endpoint; otherwise NULL. */
};

/* Whether the caller is an actor on the proxy's node. */
bool trp_ask_is_actor(const troupe_proxy_t *proxy);
/* Sends a one-way request with the calling actor as its sender. */
troupe_err_t trp_ask_send(const trp_rpc_request_t *outgoing);
/* As troupe_proxy_ask. The record is valid until the last result. */
troupe_err_t trp_actor_call_begin(troupe_actor_t *self, const troupe_request_t *request, troupe_result_fn on_result,
                                  void *context, trp_actor_call_t **ret_call);
/* Ends the call without a result, also at its servant. Not in the call's own callback. */
void trp_actor_call_cancel(trp_dispatcher_t *d, trp_actor_call_t *call);
/* Whether an actor on this dispatcher has a call in flight to `node`. */
bool trp_actor_calls_wait_for(trp_dispatcher_t *d, uint64_t node);
/* The hook `name_call` of trp_caller_port_t. */
bool trp_actor_call_name(troupe_reply_fn on_reply, const void *context, char *out);
/* Frees the records on the free list. */
void trp_actor_call_free_all(trp_rpc_shard_t *shard);

/* Whether the actor has just failed to begin a call because the service has no servant. Asking clears the mark. */
bool trp_actor_call_take_unserved(const troupe_actor_t *self);

#endif
