/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Streams: many replies to one call, as a series of answers. The caller requests each with a *pull*, so every
 * request has one answer, and at most one batch of replies is in flight.
 *
 *     call --> replies, id | pull id --> replies | pull id --> replies, end
 *
 * This is the caller's side; the servant's is in server/servant.h. Thread rule: the owner of the slot or ask. */

#ifndef TROUPE_RPC_CLIENT_STREAM_H
#define TROUPE_RPC_CLIENT_STREAM_H

#include "rpc/client/proxy.h"

constexpr uint32_t TRP_REPLY_STREAM_ITEM_HEAD = 4;              /* The size before each reply. */
constexpr uint32_t TRP_REPLY_STREAM_OBJECT = UINT32_C(1) << 31; /* Size flag in a local answer: an object. */

/* The current batch of replies. */
typedef struct trp_reply_stream_in {
    trp_rpc_buffer_t items;
    size_t at;            /* Offset of the next reply. */
    troupe_ref_t servant; /* The sender of the batch. */
    uint64_t id;          /* The stream id, for pulls. */
    bool is_local;        /* The replies may be objects. */
    bool has_more;        /* More batches follow. */
    bool is_pulled;
} trp_reply_stream_in_t;

/* Stores the replies of an answer, or returns the error that ends the stream. */
troupe_err_t trp_reply_stream_take(trp_reply_stream_in_t *stream, trp_outcome_t *outcome);
/* Takes the next reply. False: the batch is exhausted. */
bool trp_reply_stream_next(trp_reply_stream_in_t *stream, trp_answer_body_t *ret_item);
void trp_reply_stream_put_pull(uint8_t frame[TRP_REQUEST_SIZE], const trp_reply_stream_in_t *stream, uint64_t id,
                               uint64_t left_ns);
void trp_reply_stream_free(trp_reply_stream_in_t *stream);

#endif
