/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large answers to plain threads of other nodes. They leave in pieces that are ordinary messages: such a thread has no
 * dispatcher that could put together what comes by the link's bulk lane. A link takes only so many bytes before it drops what
 * comes, so pieces leave as there is room, and the rest waits here.
 *
 * Thread rule: the servant's dispatcher. */

#ifndef TROUPE_RPC_SERVER_CHUNKED_REPLY_H
#define TROUPE_RPC_SERVER_CHUNKED_REPLY_H

#include "rpc/server/servant.h"

void trp_chunked_reply_init(trp_rpc_shard_t *shard);
void trp_chunked_reply_fini(trp_rpc_shard_t *shard);

/* Sends an answer, head and all, or takes it over. Should there be no memory for that, its caller gets EOVERLOAD. */
void trp_chunked_reply_send(trp_rpc_shard_t *shard, const troupe_call_t *call, trp_view_t whole);

#endif
