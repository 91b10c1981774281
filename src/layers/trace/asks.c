/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The hooks by which the core's asks and requests carry a trace in their headers. */

#include "base/copy.h"
#include "base/memory.h"
#include "pubsub/publish/headers.h"
#include "trace/trace.h"

#define ASKS_IN_A_ROW_MAX                                                                          \
    100u /* Or an actor that asks again after each reply would make one endless trace. */

/* If only a tracestate is found, it replaces that of `ret_context`. */
static bool asks_read(trp_view_t headers, trp_trace_context_t *ret_context)
{
    troupe_header_t header;
    troupe_text_t state = {NULL, 0};
    bool is_found = false;
    while (trp_publish_headers_next(&headers, &header)) {
        if (!is_found && trp_trace_is_header(header.name.data, header.name.size)) {
            is_found = trp_trace_parse(header.value.data, header.value.size, ret_context);
        } else if (state.size == 0 &&
                   trp_trace_is_state_header(header.name.data, header.name.size)) {
            state = header.value;
        }
    }
    if (state.size > 0) {
        trp_trace_set_state(ret_context, state.data, state.size);
    }
    return is_found;
}

/* Appends the context, if it fits. Returns the new size. */
static size_t asks_append(uint8_t *buffer, size_t size, const trp_trace_context_t *context)
{
    const troupe_header_t headers[] = {
        {TROUPE_TEXT(TRP_TRACE_HEADER), {context->text, TRP_TRACE_TEXT_SIZE}},
        {TROUPE_TEXT(TRP_TRACE_STATE_HEADER), trp_trace_state(context)}};
    uint8_t bytes[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_view_t added;
    if (trp_publish_headers_encode(headers, context->state_size > 0 ? 2 : 1, bytes, &added) !=
            TROUPE_OK ||
        size + added.size > sizeof(bytes)) {
        return size;
    }
    memcpy(buffer + size, added.data, added.size);
    return size + added.size;
}

/* Copies the headers, with `context` in place of the program's. A traceparent in another format stays. */
static size_t asks_rewrite(uint8_t *out, trp_view_t headers, const trp_trace_context_t *context)
{
    troupe_header_t header;
    trp_trace_context_t own;
    size_t size = 0;
    for (const uint8_t *at = headers.data; trp_publish_headers_next(&headers, &header);
         at = headers.data) {
        const bool is_parent = trp_trace_is_header(header.name.data, header.name.size) &&
                               trp_trace_parse(header.value.data, header.value.size, &own);
        if (!is_parent && !trp_trace_is_state_header(header.name.data, header.name.size)) {
            memcpy(out + size, at, (size_t)(headers.data - at));
            size += (size_t)(headers.data - at);
        }
    }
    return asks_append(out, size, context);
}

/* The first part of the span's name. Empty: the question is the library's own business, and gets no span. */
static troupe_text_t asks_subject(trp_dispatcher_t *d, const trp_traced_question_t *question)
{
    const trp_type_t *type = trp_types_at(d->types, question->type);
    if (question->topic.size > 0) {
        return (troupe_text_t){(const char *)question->topic.data, question->topic.size};
    }
    if (type == NULL || strcmp(type->name, "troupe.durable") == 0 ||
        strcmp(type->name, "troupe.lookup") == 0) {
        return troupe_text_from("");
    }
    if (strcmp(type->name, "troupe.entity.local") ==
        0) { /* A thread's ask is in an envelope already. */
        return troupe_text_from("entity");
    }
    return troupe_text_from(question->kind != NULL ? question->kind : type->name);
}

/* `parent` is not set for a root. Like a call that begins a trace, a root leaves its callback only the id, for the log. */
static trp_ask_trace_t *asks_keep(const trp_trace_context_t *parent,
                                  const trp_trace_context_t *inner, trp_view_t own_headers)
{
    uint8_t headers[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    const size_t size = asks_rewrite(headers, own_headers, inner);
    trp_ask_trace_t *trace = trp_alloc(sizeof(*trace) + size + parent->state_size);
    if (trace == NULL) {
        return NULL;
    }
    trace->headers = trp_view_make(memcpy(trace->bytes, headers, size), size);
    trace->context = trp_trace_is_set(parent) ? *parent : *inner;
    trace->context.state = (const char *)trace->bytes + size;
    trp_copy(trace->bytes + size, parent->state, parent->state_size);
    if (!trp_trace_is_set(parent) || parent->replies >= ASKS_IN_A_ROW_MAX) {
        trp_trace_keep_for_log(&trace->context);
    }
    return trace;
}

/* Any thread may call this with any dispatcher, so it reads only members that never change. */
static trp_ask_trace_t *asks_begin(trp_dispatcher_t *d, const trp_traced_question_t *question)
{
    const bool is_request = question->topic.size > 0;
    const trp_trace_context_t *current = trp_trace_current();
    trp_trace_context_t parent = {0};
    if (trp_trace_is_set(current)) {
        parent = *current;
    } else if (!is_request) {
        return NULL;
    }
    if (asks_read(question->headers, &parent)) {
        parent.is_foreign = true;
    } else if (!trp_trace_is_set(&parent)) {
        parent.state_size = 0; /* It belongs to some other trace. */
    }
    const troupe_text_t subject = asks_subject(d, question);
    if (subject.size == 0) {
        return NULL;
    }
    const troupe_actor_t *self = *trp_here;
    if (self != NULL && trp_handler_since(self) == TRP_CLOCK_NEVER) {
        parent.replies++; /* An open handler needs no bound, because it ends by itself. */
    }
    trp_trace_context_t inner = parent;
    trp_span_t *span =
        trp_span_begin(d->runtime->tracer, is_request ? TRP_SPAN_REQUEST : TRP_SPAN_ASK, &inner);
    if (span != NULL) {
        trp_span_name(span, subject, troupe_text_from(is_request ? "request" : "ask"));
    }
    trp_ask_trace_t *trace = asks_keep(&parent, &inner, question->headers);
    if (trace == NULL) {
        trp_span_end(&span, TROUPE_ENOMEM);
        return NULL;
    }
    trace->span = span;
    return trace;
}

const trp_trace_hooks_t trp_trace_hooks = {trp_trace_current, asks_read, asks_begin, trp_span_end};
