/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls that a servant answers later. */

#include "actor/api/send.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/hash.h"
#include "base/memory.h"
#include "rpc/server/servant.h"

#define DUE_RETRY_NS (10 * TRP_NS_PER_MS) /* Retry of an expiry that found no memory. */
#define DUE_AGAIN_NS TRP_NS_PER_S         /* Retry of an expiry that had no effect. */
#define DUE_HEADERS_KEEP 256u             /* A free due keeps a buffer up to this size. */

/* ---- the pool ---------------------------------------------------------------------------- */

static trp_due_t *dues_at(const trp_rpc_shard_t *shard, uint32_t index)
{
    return &shard->dues[index >> TRP_DUE_CHUNK_BITS][index & (TRP_DUE_CHUNK_LEN - 1)];
}

static trp_due_t *dues_take_fresh(trp_rpc_shard_t *shard)
{
    if (shard->due_fresh == TRP_DUES_MAX) {
        return NULL;
    }
    trp_due_t **chunk = &shard->dues[shard->due_fresh >> TRP_DUE_CHUNK_BITS];
    if (*chunk == NULL) {
        *chunk = trp_calloc(TRP_DUE_CHUNK_LEN, sizeof(**chunk));
        if (*chunk == NULL) {
            return NULL;
        }
    }
    uint32_t index = shard->due_fresh++;
    trp_due_t *due = dues_at(shard, index);
    due->index = index;
    /* Each dispatcher of each node counts from another number, so that a foreign id finds no call. */
    due->generation = 1 + (uint32_t)(trp_hash_u64(shard->d->uid ^ shard->d->index) >> 33);
    return due;
}

static trp_due_t *dues_take(trp_rpc_shard_t *shard)
{
    if (shard->due_free == 0) {
        return dues_take_fresh(shard);
    }
    trp_due_t *due = dues_at(shard, shard->due_free - 1);
    shard->due_free = due->next_free;
    return due;
}

static void dues_put(trp_rpc_shard_t *shard, trp_due_t *due)
{
    due->is_open = false;
    trp_rpc_buffer_clear(&due->headers, DUE_HEADERS_KEEP);
    due->generation++;
    if (due->generation != 0) { /* Else it is retired. */
        due->next_free = shard->due_free;
        shard->due_free = due->index + 1;
    }
}

void trp_dues_init(trp_rpc_shard_t *shard)
{
    trp_list_init(&shard->streams);
    trp_table_init(&shard->dues_by_caller, shard->d->uid ^ shard->d->index, TRP_DUES_MAX);
}

void trp_dues_fini(trp_rpc_shard_t *shard)
{
    trp_table_fini(&shard->dues_by_caller);
    for (uint32_t i = 0; i < shard->due_fresh; i++) {
        trp_free(dues_at(shard, i)->headers.data);
    }
    for (uint32_t i = 0; i < TRP_DUE_CHUNKS; i++) {
        trp_free(shard->dues[i]);
    }
}

/* ---- deferring ------------------------------------------------------------------------------- */

/* The servant receives the expiry as a cancel request. */
void trp_due_expire(trp_dispatcher_t *d, trp_due_t *due)
{
    uint8_t frame[TRP_REQUEST_SIZE];
    const trp_request_t cancel = {
        .kind = TRP_REQUEST_CANCEL, .contract = trp_due_id(due), .id = due->call.id};
    trp_request_put(frame, &cancel);
    const trp_incoming_t in = {
        .target = due->call.self->id,
        .sender = troupe_ref_none(), /* Else a full mailbox would answer the caller. */
        .data = frame,
        .size = sizeof(frame),
        .type = trp_rpc_shard_of(d)->rpc->request_type.id,
        .origin = TRP_MADE,
    };
    trp_message_t *message = trp_incoming_block(d, &in, false);
    /* The alarm repeats while the call is open, because the mailbox may be full. */
    trp_alarm_set(d, &due->alarm, d->now + (message != NULL ? DUE_AGAIN_NS : DUE_RETRY_NS));
    if (message != NULL) {
        trp_balance_enter(d, TRP_USER, TRP_MADE);
        trp_deliver(d, message);
    }
}

static void due_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_due_expire(d, TRP_CONTAINER_OF(alarm, trp_due_t, alarm));
}

/* Copies the headers out of the message and the stack. Those from interceptors go first, to take precedence. */
static bool due_keep_headers(trp_due_t *due, const troupe_call_t *call)
{
    due->headers.size = 0;
    bool is_kept = (call->added.size == 0 ||
                    trp_rpc_buffer_append(&due->headers, call->added.data, call->added.size)) &&
                   (call->headers.size == 0 ||
                    trp_rpc_buffer_append(&due->headers, call->headers.data, call->headers.size));
    due->call.headers = trp_view_make(due->headers.data, due->headers.size);
    due->call.added = (trp_headers_t){NULL, 0, 0};
    if (is_kept && call->is_traced && call->trace.state_size > 0) {
        const size_t at = (size_t)(call->trace.state - (const char *)call->headers.data);
        due->call.trace.state = (const char *)due->headers.data + call->added.size + at;
    }
    return is_kept;
}

static troupe_err_t due_open(trp_rpc_shard_t *shard, troupe_call_t *call, trp_due_t *due)
{
    due->call = *call;
    due->call.due = due;
    due->alarm.fn = due_on_alarm;
    if (!due_keep_headers(due, call)) {
        return TROUPE_ENOMEM;
    }
    TROUPE_TRY(trp_table_add(&shard->dues_by_caller, &due->entry, &due->call.caller,
                             sizeof(due->call.caller)));
    due->is_open = true;
    due->since_ns = shard->d->now;
    due->is_remote = call->caller.node != shard->d->uid;
    if (due->is_remote) {
        trp_rpc_add_remote_due(shard->rpc);
    }
    trp_list_push_back(&call->instance->dues, &due->link);
    call->instance->due_len++;
    if (call->deadline_ns != 0) {
        trp_alarm_set(shard->d, &due->alarm, call->deadline_ns);
    }
    return TROUPE_OK;
}

TRP_NOINLINE troupe_err_t troupe_call_defer(troupe_call_t *call, troupe_due_t *ret_due)
{
    TRP_REFUSE_NULL(NULL, call);
    TRP_REFUSE_NULL(NULL, ret_due);
    if (!trp_is_here(call->self)) {
        return TROUPE_ETHREAD;
    }
    if (call->due != NULL && call->due->stream != NULL) { /* A stream is already deferred. */
        ret_due->id = trp_due_id(call->due);
        return TROUPE_OK;
    }
    if (call->is_answered || call->due != NULL || troupe_ref_is_none(call->caller)) {
        return TROUPE_EBUSY; /* There is no answer left to defer. */
    }
    trp_rpc_shard_t *shard = trp_rpc_shard_of(call->self->dispatcher);
    if (call->instance->due_len >= call->instance->served->due_max) {
        return TROUPE_EFULL;
    }
    trp_due_t *due = dues_take(shard);
    if (due == NULL) {
        return shard->due_fresh == TRP_DUES_MAX ? TROUPE_EFULL : TROUPE_ENOMEM;
    }
    troupe_err_t err = due_open(shard, call, due);
    if (err != TROUPE_OK) {
        dues_put(shard, due);
        return err;
    }
    call->due = due;
    ret_due->id = trp_due_id(due);
    return TROUPE_OK;
}

trp_due_t *trp_due_find_by_id(const trp_rpc_shard_t *shard, uint64_t id)
{
    trp_due_t *due = (uint32_t)id < shard->due_fresh ? dues_at(shard, (uint32_t)id) : NULL;
    return due != NULL && due->is_open && due->generation == id >> 32 ? due : NULL;
}

troupe_call_t *troupe_call_due(troupe_actor_t *self, troupe_due_t due)
{
    if (!trp_is_here(self)) {
        return NULL;
    }
    const trp_rpc_shard_t *shard = trp_rpc_shard_of(self->dispatcher);
    trp_due_t *found = shard != NULL ? trp_due_find_by_id(shard, due.id) : NULL;
    return found != NULL && found->call.self == self ? &found->call : NULL;
}

/* ---- ends ------------------------------------------------------------------------------------ */

void trp_due_end(trp_due_t *due)
{
    trp_rpc_shard_t *shard = trp_rpc_shard_of(due->call.self->dispatcher);
    TRP_ASSERT(due->is_open);
    trp_reply_stream_close(due);
    trp_alarm_cancel(shard->d, &due->alarm);
    trp_table_remove(&shard->dues_by_caller, &due->entry);
    trp_list_remove(&due->link);
    trp_instance_t *instance = due->call.instance;
    instance->due_len--;
    bool is_last = instance->is_leaving && instance->due_len == 0;
    if (instance->served->is_once || is_last) { /* This may run outside a callback. */
        trp_system_send(shard->d, troupe_self(due->call.self), TRP_SYSTEM_POISON, 0, NULL, 0);
    }
    if (due->is_remote) {
        trp_rpc_end_remote_due(shard->rpc);
    }
    dues_put(shard, due);
}

static trp_due_t *due_find(const trp_rpc_shard_t *shard, troupe_ref_t caller)
{
    trp_table_entry_t *entry = trp_table_find(&shard->dues_by_caller, &caller, sizeof(caller));
    return TRP_CONTAINER_OR_NULL(entry, trp_due_t, entry);
}

bool trp_due_is_awaited(const trp_rpc_shard_t *shard, troupe_ref_t caller)
{
    return due_find(shard, caller) != NULL;
}

troupe_err_t trp_due_set_caller(trp_due_t *due, troupe_ref_t caller)
{
    trp_rpc_shard_t *shard = trp_rpc_shard_of(due->call.self->dispatcher);
    if (due_find(shard, caller) != NULL) {
        return TROUPE_EEXIST;
    }
    trp_table_remove(&shard->dues_by_caller, &due->entry);
    due->call.caller = caller;
    troupe_err_t err = trp_table_add(&shard->dues_by_caller, &due->entry, &due->call.caller,
                                     sizeof(due->call.caller));
    TRP_ASSERT(err == TROUPE_OK); /* It reuses the space of the removed entry. */
    return err;
}

TRP_NOINLINE troupe_err_t trp_due_cancel(troupe_actor_t *self, void *state, troupe_ref_t caller,
                                         uint64_t stream)
{
    const troupe_call_t *call = troupe_call_due(self, (troupe_due_t){stream});
    trp_due_t *due = stream != 0 ? (call != NULL ? call->due : NULL)
                                 : due_find(trp_rpc_shard_of(self->dispatcher), caller);
    if (due == NULL || due->call.self != self) {
        return TROUPE_OK; /* It was answered meanwhile. */
    }
    const troupe_due_t id = {trp_due_id(due)};
    troupe_due_fn on_due = due->call.instance->served->servant.on_due;
    trp_call_drop(&due->call, TROUPE_ECANCELED);
    trp_due_end(due);
    return on_due != NULL ? on_due(self, state, id, TROUPE_DUE_ENDED) : TROUPE_OK;
}

static void dues_on_node_down(trp_dispatcher_t *d, void *payload, size_t size)
{
    const trp_rpc_shard_t *shard = trp_rpc_shard_of(d);
    uint64_t node = TRP_PAYLOAD(uint64_t, payload, size);
    TRP_TABLE_FOREACH (entry, &shard->dues_by_caller) {
        trp_due_t *due = TRP_CONTAINER_OF(entry, trp_due_t, entry);
        if (due->call.caller.node == node) {
            trp_due_expire(d, due);
        }
    }
}

void trp_dues_node_down(const trp_rpc_t *rpc, uint64_t node)
{
    /* If this fails, the calls end at their deadlines. */
    for (uint32_t i = 0; i < rpc->runtime->len; i++) {
        (void)!trp_runtime_post(rpc->runtime, i, dues_on_node_down, &node, sizeof(node));
    }
}

uint32_t trp_dues_list(trp_dispatcher_t *d, trp_deferred_call_t *out, uint32_t capacity)
{
    const trp_rpc_shard_t *shard = trp_rpc_shard_of(d);
    uint32_t len = 0;
    for (uint32_t i = 0; shard != NULL && i < shard->due_fresh; i++) {
        const trp_due_t *due = dues_at(shard, i);
        if (!due->is_open || (due->call.method->flags & TROUPE_METHOD_STREAM) != 0 ||
            (len == capacity && out[len - 1].since_ns <= due->since_ns)) {
            continue;
        }
        uint32_t at = len < capacity ? len++ : len - 1;
        for (; at > 0 && out[at - 1].since_ns > due->since_ns; at--) {
            out[at] = out[at - 1];
        }
        out[at] = (trp_deferred_call_t){due->call.self, &due->call, due->since_ns};
    }
    return len;
}

void trp_dues_orphan(trp_instance_t *instance)
{
    const trp_reply_t reply = {.flags = TRP_ANSWER_LOST,
                               .status = TROUPE_ESTOPPED,
                               .text = troupe_text_from("the servant ended before it answered")};
    while (!trp_list_is_empty(&instance->dues)) {
        trp_due_t *due = TRP_CONTAINER_OF(trp_list_first(&instance->dues), trp_due_t, link);
        if (due->stream != NULL && trp_reply_stream_detach(due)) {
            continue;
        }
        (void)!trp_call_answer(&due->call, &reply);
        if (due->stream != NULL) {
            trp_reply_stream_flush(due);
        }
        /* The answer was not sent. The caller finds out at its next pull or its deadline. */
        if (due->is_open) {
            trp_call_drop(&due->call, TROUPE_ESTOPPED);
            trp_due_end(due);
        }
    }
}
