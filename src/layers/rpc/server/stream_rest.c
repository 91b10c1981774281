/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/server/stream_rest.h"

#include "actor/api/send.h"
#include "base/clock.h"
#include "base/memory.h"
#include "rpc/server/chunked_reply.h"

typedef struct stream_rest_pull {
    troupe_ref_t caller; /* None: no pull waits. */
    uint64_t id;
    uint64_t left_ns;
} stream_rest_pull_t;

typedef struct stream_rest {
    trp_table_entry_t entry;
    uint64_t stream; /* The key. No two streams of a dispatcher have the same id. */
    uint64_t servant;
    trp_alarm_t alarm;
    trp_stream_answer_t next;
    trp_stream_answer_t last;
    stream_rest_pull_t pull;
    bool awaits_commit;
    bool is_remote; /* A drain waits for it. */
} stream_rest_t;

typedef struct stream_rest_commit {
    trp_effect_t effect;
    uint64_t stream;
} stream_rest_commit_t;

static stream_rest_t *stream_rest_find(const trp_rpc_shard_t *shard, uint64_t stream)
{
    trp_table_entry_t *entry = trp_table_find(&shard->stream_rests, &stream, sizeof(stream));
    return TRP_CONTAINER_OR_NULL(entry, stream_rest_t, entry);
}

static void stream_rest_free(trp_rpc_shard_t *shard, stream_rest_t *rest)
{
    trp_alarm_cancel(shard->d, &rest->alarm);
    trp_table_remove(&shard->stream_rests, &rest->entry);
    if (rest->is_remote) {
        trp_rpc_end_remote_due(shard->rpc);
    }
    trp_free(rest->next.frame.data);
    trp_free(rest->last.frame.data);
    trp_free(rest);
}

static bool stream_rest_can_answer(const stream_rest_t *rest)
{
    return rest->pull.caller.id != 0 && !rest->awaits_commit;
}

/* Sets the alarm for the answer, or else for the expiry. Pulls and commits arrive while deferred messages are released.
 * An answer sent from there would release further ones, which could free this rest. */
static void stream_rest_watch(trp_dispatcher_t *d, stream_rest_t *rest)
{
    const uint64_t wait_ns =
        stream_rest_can_answer(rest) ? 0 : trp_clock_from_ms(TRP_STREAM_SILENT_MS);
    trp_alarm_set(d, &rest->alarm, trp_dispatcher_now(d) + wait_ns);
}

/* If the send fails, the caller times out. */
static void stream_rest_send(trp_rpc_shard_t *shard, const stream_rest_t *rest)
{
    const trp_rpc_buffer_t *frame = &rest->next.frame;
    const stream_rest_pull_t *pull = &rest->pull;
    trp_store_le64(frame->data + TRP_ANSWER_ID_OFFSET, pull->id);
    if (trp_chunked_reply_is_needed(shard->d, pull->caller, frame->size)) {
        const troupe_call_t call = {
            .caller = pull->caller, .id = pull->id, .deadline_ns = pull->left_ns};
        trp_chunked_reply_send(shard, &call, rest->servant,
                               trp_view_make(frame->data, frame->size));
        return;
    }
    const trp_letter_spec_t letter = {pull->caller, rest->servant, rest->next.type, frame->data,
                                      frame->size};
    (void)!trp_send(shard->d, &letter);
}

static void stream_rest_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_rpc_shard_t *shard = trp_rpc_shard_of(d);
    stream_rest_t *rest = TRP_CONTAINER_OF(alarm, stream_rest_t, alarm);
    const bool answers = stream_rest_can_answer(rest);
    if (answers) {
        stream_rest_send(shard, rest);
    }
    if (!answers || rest->last.frame.size == 0) {
        stream_rest_free(shard, rest);
        return;
    }
    trp_free(rest->next.frame.data);
    rest->next = rest->last;
    rest->last = (trp_stream_answer_t){0};
    rest->pull = (stream_rest_pull_t){0};
    stream_rest_watch(d, rest);
}

static void stream_rest_on_commit(trp_dispatcher_t *d, const trp_effect_t *effect,
                                  troupe_err_t loss)
{
    trp_rpc_shard_t *shard = trp_rpc_shard_of(d);
    stream_rest_t *rest =
        shard != NULL ? stream_rest_find(shard, ((const stream_rest_commit_t *)effect)->stream)
                      : NULL;
    if (rest == NULL) {
        return;
    }
    if (loss == TROUPE_OK) {
        rest->awaits_commit = false;
        stream_rest_watch(d, rest);
        return;
    }
    const troupe_ref_t caller = rest->pull.caller;
    stream_rest_free(shard, rest);
    if (trp_id_is_ask(caller.id)) {
        trp_ask_reply_fail(d, caller, loss);
    }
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
    trp_dispatcher_t *d = due->call.self->dispatcher;
    trp_rpc_shard_t *shard = trp_rpc_shard_of(d);
    const stream_rest_commit_t commit = {{stream_rest_on_commit, sizeof(commit), 0},
                                         trp_due_id(due)};
    const bool awaits_commit = trp_cell_is_stateful(due->call.self);
    if (awaits_commit) {
        TROUPE_TRY(d->runtime->entities.defer_effect(d, &commit.effect));
    }
    stream_rest_t *rest = trp_alloc(sizeof(*rest));
    if (rest == NULL) {
        return TROUPE_ENOMEM;
    }
    const bool has_replies = replies.frame.size > 0;
    *rest = (stream_rest_t){.stream = commit.stream,
                            .servant = due->call.self->id,
                            .alarm.fn = stream_rest_on_alarm,
                            .next = has_replies ? replies : end,
                            .last = has_replies ? end : replies,
                            .awaits_commit = awaits_commit,
                            .is_remote = due->is_remote};
    troupe_err_t err =
        trp_table_add(&shard->stream_rests, &rest->entry, &rest->stream, sizeof(rest->stream));
    if (err != TROUPE_OK) {
        trp_free(rest);
        return err;
    }
    if (rest->is_remote) {
        trp_rpc_add_remote_due(shard->rpc);
    }
    stream_rest_watch(d, rest);
    return TROUPE_OK;
}

bool trp_stream_rest_serve(trp_rpc_shard_t *shard, uint64_t servant, troupe_ref_t caller,
                           const trp_request_t *request)
{
    stream_rest_t *rest = stream_rest_find(shard, request->contract);
    if (rest == NULL || (servant != TRP_STREAM_ANY_SERVANT && servant != rest->servant)) {
        return false;
    }
    if (request->kind != TRP_REQUEST_PULL) {
        stream_rest_free(shard, rest);
        return true;
    }
    rest->pull = (stream_rest_pull_t){caller, request->id, request->left_ns};
    stream_rest_watch(shard->d, rest);
    return true;
}
