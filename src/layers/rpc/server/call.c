/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The servant's view of a call: its accessors, and answering it. */

#include <string.h>

#include "actor/api/send.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "rpc/payload.h"
#include "rpc/server/chunked_reply.h"
#include "rpc/server/servant.h"

#define ANSWER_INITIAL_SIZE 1024u /* The initial space for a reply's body. */

/* ---- accessors --------------------------------------------------------------------------- */

const troupe_method_t *troupe_call_method(const troupe_call_t *call)
{
    return call != NULL ? call->method : NULL;
}

const void *troupe_call_methods(const troupe_call_t *call)
{
    return call->instance->served->servant.methods;
}

troupe_text_t troupe_call_header(const troupe_call_t *call, const char *name)
{
    const troupe_text_t none = {"", 0};
    if (call == NULL || name == NULL) {
        return none;
    }
    troupe_text_t added = trp_headers_find(trp_view_make(call->added.data, call->added.size), name);
    return added.size > 0 ? added : trp_headers_find(call->headers, name);
}

troupe_text_t troupe_call_principal(const troupe_call_t *call)
{
    return troupe_call_header(call, TROUPE_HEADER_PRINCIPAL);
}

troupe_text_t troupe_call_key(const troupe_call_t *call)
{
    return troupe_call_header(call, TRP_HEADER_KEY);
}

void trp_call_fill_handler(trp_handler_t *handler)
{
    const troupe_call_t *call = handler->call;
    const troupe_text_t principal = troupe_call_principal(call);
    handler->subject = call->instance->served->service->name;
    handler->action = call->method->name;
    handler->deadline_ns = call->deadline_ns;
    handler->principal = trp_view_make(principal.data, principal.size);
}

uint32_t troupe_call_left_ms(const troupe_call_t *call)
{
    if (call == NULL || call->deadline_ns == 0) {
        return UINT32_MAX;
    }
    uint64_t now = trp_clock_now();
    uint64_t left = call->deadline_ns > now ? (call->deadline_ns - now) / TRP_NS_PER_MS : 0;
    return left < UINT32_MAX ? (uint32_t)left : UINT32_MAX - 1;
}

/* ---- writing answers ------------------------------------------------------------------------- */

/* Checks that the call can be answered now, and points `*call_p` to its live copy. */
static troupe_err_t call_check(troupe_call_t **call_p)
{
    const trp_caller_t caller = {"troupe_call_*", NULL};
    TRP_REFUSE_NULL(caller, *call_p);
    if (!trp_is_here((*call_p)->self)) {
        return TROUPE_ETHREAD;
    }
    *call_p = trp_call_present(*call_p);
    return *call_p != NULL ? TROUPE_OK : TROUPE_EBUSY;
}

troupe_err_t troupe_call_set_header(troupe_call_t *call, const char *name, troupe_text_t value)
{
    TRP_REFUSE_NULL(NULL, name);
    TRP_REFUSE_IF(NULL, value.data == NULL && value.size > 0, "value.data is NULL");
    TROUPE_TRY(call_check(&call));
    return trp_answer_headers_add(&call->out, name, value);
}

/* Writes the body after the head and headers, growing the buffer as needed. */
static troupe_err_t answer_write_body(trp_buf_t *out, size_t headers_end, trp_payload_t *payload)
{
    size_t wanted = headers_end + ANSWER_INITIAL_SIZE;
    while (trp_buf_reserve(out, wanted) == TROUPE_OK) {
        trp_payload_buffer_t buffer = {out->data, headers_end, out->capacity};
        troupe_err_t err = trp_payload_write(payload, &buffer);
        if (err != TROUPE_OK) {
            return trp_refusal_of_message(TRP_CALLER_AS("a servant's reply", NULL), err,
                                          payload->layout, payload->message);
        }
        if (buffer.size <= buffer.capacity) {
            out->size = buffer.size;
            return TROUPE_OK;
        }
        wanted = buffer.size;
    }
    return TROUPE_ENOMEM;
}

static troupe_err_t answer_write_text(trp_buf_t *out, size_t headers_end, troupe_text_t text)
{
    if (trp_buf_reserve(out, headers_end + text.size) != TROUPE_OK) {
        return TROUPE_ENOMEM;
    }
    if (text.size > 0) {
        memcpy(out->data + headers_end, text.data, text.size);
    }
    out->size = headers_end + text.size;
    return TROUPE_OK;
}

troupe_err_t trp_answer_write(trp_rpc_shard_t *shard, const troupe_call_t *call,
                              const trp_reply_t *reply)
{
    /* EEND means the normal end of a stream to callers, so it cannot be sent as a failure. */
    const trp_answer_t head = {
        .flags = reply->flags,
        .status = (uint16_t)(reply->status != TROUPE_EEND ? reply->status : TROUPE_EFAILED),
        .headers_size = (uint32_t)call->out.size,
        .id = call->id,
        .detail = reply->detail,
    };
    size_t headers_end = TRP_ANSWER_SIZE + call->out.size;
    trp_payload_t payload = {reply->layout, reply->message, call->is_local && reply->layout != NULL,
                             &shard->problem, true};
    trp_buf_clear(&shard->out);
    TROUPE_TRY(reply->layout != NULL ? answer_write_body(&shard->out, headers_end, &payload)
                                     : answer_write_text(&shard->out, headers_end, reply->text));
    trp_answer_put(shard->out.data, &head);
    if (call->out.size > 0) {
        memcpy(shard->out.data + TRP_ANSWER_SIZE, call->out.data, call->out.size);
    }
    shard->out_type = payload.is_object ? shard->rpc->local_answer_type : shard->rpc->answer_type;
    return TROUPE_OK;
}

/* ---- answering ------------------------------------------------------------------------------- */

static void call_end_interceptors(troupe_call_t *call, const trp_reply_t *reply)
{
    const trp_served_t *served = call->instance->served;
    const trp_exchange_t exchange = {
        .seen = {.service = served->service,
                 .method = call->method,
                 .is_servant = true,
                 .error = reply->status,
                 .elapsed_ns = trp_clock_now() - call->begun_ns,
                 .reply = reply->message,
                 .raised = reply->status == TROUPE_ERAISED ? (uint32_t)reply->detail : 0},
        .added = &call->added,
        .headers = call->headers,
        .answer = trp_view_make(call->out.data, call->out.size),
    };
    trp_interceptors_end(served->interceptors, &call->memos, &exchange);
}

void trp_call_close(troupe_call_t *call, const trp_reply_t *reply)
{
    call->is_answered = true;
    if (TRP_UNLIKELY(reply->status != TROUPE_OK ||
                     trp_clock_coarse() >= call->taken_ns + call->instance->served->rpc->slow_ns)) {
        trp_call_log_trouble(call, reply);
    }
    if (call->counts != NULL) {
        trp_counter_add(&call->counts->errors, reply->status != TROUPE_OK);
        if (call->begun_ns != 0) {
            trp_histogram_add(&call->counts->times, trp_clock_now() - call->begun_ns);
        }
    }
    if (TRP_UNLIKELY(call->is_traced) && call->span != NULL) {
        trp_span_end(&call->span, reply->status);
    }
    if (call->memos.len > 0) {
        call_end_interceptors(call, reply);
    }
    if (TRP_UNLIKELY(call->out.data != NULL)) {
        trp_free(call->out.data);
        call->out = (trp_headers_t){NULL, 0, 0};
    }
}

troupe_err_t trp_answer_send(const troupe_call_t *call, troupe_type_t type, trp_view_t answer)
{
    trp_dispatcher_t *d = call->self->dispatcher;
    if (trp_chunked_reply_is_needed(d, call->caller, answer.size)) {
        trp_chunked_reply_send(trp_rpc_shard_of(d), call, call->self->id, answer);
        return TROUPE_OK;
    }
    const trp_letter_spec_t letter = {call->caller, call->self->id, type, answer.data, answer.size};
    return trp_send(d, &letter);
}

/* Logs the answer, unless sending it failed. */
static void call_log_answer(troupe_call_t *call, const trp_reply_t *reply, troupe_err_t err)
{
    if (TRP_UNLIKELY(atomic_load_explicit(&call->instance->served->counts->is_dumped,
                                          memory_order_relaxed)) &&
        err == TROUPE_OK) {
        trp_call_log(call, NULL, reply);
    }
}

troupe_err_t trp_call_answer(troupe_call_t *call, const trp_reply_t *reply)
{
    trp_rpc_shard_t *shard = trp_rpc_shard_of(call->self->dispatcher);
    if (call->due != NULL && call->due->stream != NULL) {
        troupe_err_t err = trp_reply_stream_end(call->due, reply);
        call_log_answer(call, reply, err);
        return err;
    }
    if (!troupe_ref_is_none(call->caller)) {
        TROUPE_TRY(trp_answer_write(shard, call, reply));
        TROUPE_TRY(trp_answer_send(call, shard->out_type,
                                   trp_view_make(shard->out.data, shard->out.size)));
        if (call->counts != NULL) {
            trp_counter_add(&call->counts->bytes_out, shard->out.size - TRP_ANSWER_SIZE);
        }
    }
    call_log_answer(call, reply, TROUPE_OK);
    trp_call_close(call, reply);
    if (call->due != NULL) {
        trp_due_end(call->due);
    }
    return TROUPE_OK;
}

troupe_err_t troupe_call_reply(troupe_call_t *call, const void *reply)
{
    troupe_err_t err = call_check(&call);
    TROUPE_TRY(err);
    TRP_REFUSE_IF(NULL, (call->method->reply != NULL) != (reply != NULL),
                  "reply must be set if the method has one, and NULL otherwise");
    const trp_reply_t answer = {.layout = call->method->reply, .message = reply};
    if ((call->method->flags & TROUPE_METHOD_STREAM) != 0) {
        err = trp_reply_stream_put(call->due, reply);
        call_log_answer(call, &answer, err);
        return err;
    }
    return trp_call_answer(call, &answer);
}

troupe_err_t troupe_call_end(troupe_call_t *call)
{
    TROUPE_TRY(call_check(&call));
    const trp_reply_t answer = {.status = TROUPE_OK};
    return (call->method->flags & TROUPE_METHOD_STREAM) != 0
               ? trp_call_answer(call, &answer)
               : TRP_REFUSAL(NULL, "the method is no stream");
}

troupe_err_t troupe_call_raise(troupe_call_t *call, const troupe_layout_t *error, const void *data)
{
    TROUPE_TRY(call_check(&call));
    TRP_REFUSE_NULL(NULL, error);
    TRP_REFUSE_NULL(NULL, data);
    for (uint32_t i = 0; i < call->method->error_len; i++) {
        if (call->method->errors[i] == error) {
            const trp_reply_t answer = {.status = TROUPE_ERAISED,
                                        .detail = error->error_number,
                                        .layout = error,
                                        .message = data};
            return trp_call_answer(call, &answer);
        }
    }
    return TRP_REFUSAL(NULL, "the method does not declare this error");
}

troupe_err_t troupe_call_fail(troupe_call_t *call, troupe_err_t error, const char *text)
{
    TROUPE_TRY(call_check(&call));
    TRP_REFUSE_IF(NULL, error == TROUPE_OK || error == TROUPE_ERAISED,
                  "`error` is TROUPE_OK or TROUPE_ERAISED");
    const trp_reply_t answer = {.status = error, .text = troupe_text_from(text)};
    return trp_call_answer(call, &answer);
}
