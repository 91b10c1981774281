/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls that actors make: an ask underneath, whose reply becomes a result.
 *
 * Thread rule: the actor's dispatcher. */

#ifndef TROUPE_RPC_CLIENT_ACTOR_CALL_H
#define TROUPE_RPC_CLIENT_ACTOR_CALL_H

#include "rpc/client/stream.h"

/* What is kept of an actor's call until its result. */
struct trp_asked {
    trp_asked_t *next_free;
    trp_rpc_shard_t *shard;
    trp_underway_t underway;
    trp_attempt_t attempt;
    uint64_t ask; /* The present one's id: what the servant knows the call by. */
    troupe_result_fn fn;
    void *context;
    trp_behalf_t behalf;          /* For whom it was made; so are the calls of its continuation. */
    trp_reply_stream_in_t stream; /* Of a method with many replies. */
    troupe_slot_t *slot; /* By an endpoint: that had the call when it was sent; NULL: none. */
};

/* Whether an actor of the proxy's node calls. */
bool trp_ask_is_actor(const troupe_proxy_t *proxy);
/* Sends a one-way request in the calling actor's name. */
troupe_err_t trp_ask_send(const trp_draft_t *draft);
/* Whether a call of an actor of this dispatcher is under way to that node. */
bool trp_asked_are_at(trp_dispatcher_t *d, uint64_t node);
/* Frees those that aren't in use. */
void trp_asked_free_all(trp_rpc_shard_t *shard);

#endif
