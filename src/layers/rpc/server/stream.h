/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The unread rest of a stream whose servant has ended it, and has then stopped or restarted. The dispatcher keeps the
 * last one or two answers, and gives one to each pull. The rest of a stateful entity waits for that entity's last
 * commit, and is discarded if the commit fails.
 *
 *     shard: stream -> rest: replies | the final answer, if it has an error or headers
 *
 * Thread rule: the servant's dispatcher. */

#ifndef TROUPE_RPC_SERVER_STREAM_H
#define TROUPE_RPC_SERVER_STREAM_H

#include "rpc/server/servant.h"

constexpr uint32_t TRP_STREAM_SILENT_MS = 30000; /* A stream expires after this long without a pull. */
constexpr uint32_t TRP_STREAM_RESTS_MAX = 65536; /* Per dispatcher. */

/* For a request that a servant of this dispatcher has received. It may be the successor of the stream's entity. */
constexpr uint32_t TRP_STREAM_ANY_SERVANT = 0;

/* A whole answer frame, except for its call id. */
typedef struct trp_stream_answer {
    trp_rpc_buffer_t frame; /* Empty: there is no such answer. */
    troupe_type_t type;
} trp_stream_answer_t;

void trp_stream_rests_init(trp_rpc_shard_t *shard);
void trp_stream_rests_fini(trp_rpc_shard_t *shard);

#endif
