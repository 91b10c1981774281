/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends large answers to plain threads on other nodes as a series of ordinary messages, because only a dispatcher
 * can reassemble a bulk message. A link drops what exceeds its queue, so the remaining pieces wait here for space.
 *
 * Thread rule: the servant's dispatcher. */

#ifndef TROUPE_RPC_SERVER_CHUNKED_REPLY_H
#define TROUPE_RPC_SERVER_CHUNKED_REPLY_H

#include "net/link/limits.h"
#include "rpc/server/servant.h"

void trp_chunked_reply_init(trp_rpc_shard_t *shard);
void trp_chunked_reply_fini(trp_rpc_shard_t *shard);

static inline bool trp_chunked_reply_is_needed(const trp_dispatcher_t *d, troupe_ref_t caller, size_t size)
{
    return TRP_UNLIKELY(size > TRP_LINK_ORDINARY_SIZE_MAX) && caller.node != d->uid && trp_id_is_caller(caller.id);
}

/* Sends a whole answer frame, and copies what must wait. Without memory for the copy, the call fails with EOVERLOAD.
 * `call->self` is NULL if the servant has ended. */
void trp_chunked_reply_send(trp_rpc_shard_t *shard, const troupe_call_t *call, uint64_t servant, trp_view_t whole);

#endif
