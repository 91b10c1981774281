/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Streams: many replies to one call, as a row of answers. The caller asks for each by a *pull*, so there is one answer a
 * question, and no more under way than the caller has begun to take.
 *
 *     call --> replies, id | pull id --> replies | pull id --> replies, end
 *
 * This is the caller's side; the servant's is in server/servant.h. Thread rule: it belongs to who has the slot or the
 * ask. */

#ifndef TROUPE_RPC_CLIENT_STREAM_H
#define TROUPE_RPC_CLIENT_STREAM_H

#include "rpc/client/proxy.h"

#define TRP_REPLY_STREAM_ITEM_HEAD 4u /* The size before each reply. */
#define TRP_REPLY_STREAM_OBJECT                                                                    \
    (UINT32_C(1) << 31) /* With it, in an answer of a local type: an object follows. */

/* Replies that have come. */
typedef struct trp_reply_stream_in {
    trp_rpc_buffer_t items;
    size_t at;            /* The next one. */
    troupe_ref_t servant; /* Who sent them. */
    uint64_t id;          /* For pulls. */
    bool is_local;        /* There may be objects among them. */
    bool has_more;        /* The servant goes on. */
    bool is_pulled;
} trp_reply_stream_in_t;

/* Takes an answer: its replies, or the error that ends the stream. */
troupe_err_t trp_reply_stream_take(trp_reply_stream_in_t *stream, trp_outcome_t *outcome);
/* The next reply. False: none is there. */
bool trp_reply_stream_next(trp_reply_stream_in_t *stream, trp_answer_body_t *ret_item);
void trp_reply_stream_put_pull(uint8_t frame[TRP_REQUEST_SIZE], const trp_reply_stream_in_t *stream,
                               uint64_t id, uint64_t left_ns);
void trp_reply_stream_free(trp_reply_stream_in_t *stream);

#endif
