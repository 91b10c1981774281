/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/server/stream_rest.h"

#include "actor/api/send.h"
#include "base/clock.h"
#include "base/memory.h"
#include "rpc/server/chunked_reply.h"

typedef struct stream_rest {
    trp_table_entry_t entry;
    uint64_t key[2]; /* The ids of the servant and the stream. */
    trp_alarm_t expiry;
    trp_stream_answer_t next;
    trp_stream_answer_t last;
    bool is_remote; /* A drain waits for it. */
} stream_rest_t;

static void stream_rest_free(trp_rpc_shard_t *shard, stream_rest_t *rest)
{
    trp_alarm_cancel(shard->d, &rest->expiry);
    trp_table_remove(&shard->stream_rests, &rest->entry);
    if (rest->is_remote) {
        trp_rpc_end_remote_due(shard->rpc);
    }
    trp_free(rest->next.frame.data);
    trp_free(rest->last.frame.data);
    trp_free(rest);
}

static void stream_rest_on_expiry(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    stream_rest_free(trp_rpc_shard_of(d), TRP_CONTAINER_OF(alarm, stream_rest_t, expiry));
}

static void stream_rest_watch(trp_dispatcher_t *d, stream_rest_t *rest)
{
    rest->expiry.fn = stream_rest_on_expiry;
    trp_alarm_set(d, &rest->expiry,
                  trp_dispatcher_now(d) + trp_clock_from_ms(TRP_STREAM_SILENT_MS));
}

void trp_stream_rests_init(trp_rpc_shard_t *shard)
{
    trp_table_init(&shard->stream_rests, shard->d->uid, TRP_STREAM_RESTS_MAX);
}

void trp_stream_rests_fini(trp_rpc_shard_t *shard)
{
    TRP_TABLE_FOREACH (entry, &shard->stream_rests) {
        stream_rest_free(shard, TRP_CONTAINER_OF(entry, stream_rest_t, entry));
    }
    trp_table_fini(&shard->stream_rests);
}

troupe_err_t trp_stream_rest_keep(const trp_due_t *due, trp_stream_answer_t replies,
                                  trp_stream_answer_t end)
{
    trp_rpc_shard_t *shard = trp_rpc_shard_of(due->call.self->dispatcher);
    stream_rest_t *rest = trp_alloc(sizeof(*rest));
    if (rest == NULL) {
        return TROUPE_ENOMEM;
    }
    const bool has_replies = replies.frame.size > 0;
    *rest = (stream_rest_t){.key = {due->call.self->id, trp_due_id(due)},
                            .next = has_replies ? replies : end,
                            .last = has_replies ? end : replies,
                            .is_remote = due->is_remote};
    troupe_err_t err =
        trp_table_add(&shard->stream_rests, &rest->entry, rest->key, sizeof(rest->key));
    if (err != TROUPE_OK) {
        trp_free(rest);
        return err;
    }
    if (rest->is_remote) {
        trp_rpc_add_remote_due(shard->rpc);
    }
    stream_rest_watch(shard->d, rest);
    return TROUPE_OK;
}

/* If the send fails, the caller times out. */
static void stream_rest_send(trp_rpc_shard_t *shard, const stream_rest_t *rest, troupe_ref_t caller,
                             const trp_request_t *pull)
{
    const trp_rpc_buffer_t *frame = &rest->next.frame;
    trp_store_le64(frame->data + TRP_ANSWER_ID_OFFSET, pull->id);
    if (trp_chunked_reply_is_needed(shard->d, caller, frame->size)) {
        const troupe_call_t call = {.caller = caller, .id = pull->id, .deadline_ns = pull->left_ns};
        trp_chunked_reply_send(shard, &call, rest->key[0], trp_view_make(frame->data, frame->size));
        return;
    }
    const trp_letter_spec_t letter = {caller, rest->key[0], rest->next.type, frame->data,
                                      frame->size};
    (void)!trp_send(shard->d, &letter);
}

bool trp_stream_rest_serve(trp_rpc_shard_t *shard, uint64_t servant, troupe_ref_t caller,
                           const trp_request_t *request)
{
    const uint64_t key[] = {servant, request->contract};
    trp_table_entry_t *entry = trp_table_find(&shard->stream_rests, key, sizeof(key));
    if (entry == NULL) {
        return false;
    }
    stream_rest_t *rest = TRP_CONTAINER_OF(entry, stream_rest_t, entry);
    if (request->kind == TRP_REQUEST_PULL) {
        stream_rest_send(shard, rest, caller, request);
    }
    if (request->kind != TRP_REQUEST_PULL || rest->last.frame.size == 0) {
        stream_rest_free(shard, rest);
        return true;
    }
    trp_free(rest->next.frame.data);
    rest->next = rest->last;
    rest->last = (trp_stream_answer_t){0};
    stream_rest_watch(shard->d, rest);
    return true;
}
