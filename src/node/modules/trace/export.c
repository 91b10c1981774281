/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/modules/trace/export.h"

#include <troupe/timer.h>

#include "base/json_writer.h"
#include "base/number.h"
#include "base/text.h"
#include "net/gateway/gateway.h"

#define EXPORT_INTERVAL_MS 200u
#define EXPORT_ANSWER_MS 10000u
#define EXPORT_FLUSH_MS 1000u
#define EXPORT_BACKOFF_MAX_MS 5000u
#define EXPORT_BATCH_LEN 512u
#define EXPORT_BODY_SIZE_MAX (2u * 1024u * 1024u)
#define EXPORT_TIMER 1u
#define EXPORT_STATUS_LINE "HTTP/1."
#define OTLP_STATUS_ERROR 2u

typedef struct exporter {
    trp_tracing_t *tracing;
    trp_span_t *batch; /* In flight, or NULL. */
    uint64_t deadline_ns;
} exporter_t;

/* By trp_span_kind_t: OTLP's number for the kind, and the attributes of the span's two names. */
static const struct {
    uint32_t number;
    const char *subject;
    const char *member;
} export_kinds[] = {
    [TRP_SPAN_CLIENT] = {3, "rpc.service", "rpc.method"},
    [TRP_SPAN_SERVER] = {2, "rpc.service", "rpc.method"},
    [TRP_SPAN_CONSUMER] = {5, "messaging.destination.name", "messaging.consumer.group.name"},
    [TRP_SPAN_TIMER] = {1, "troupe.kind", "troupe.timer"},
};

/* ---- the body -------------------------------------------------------------------------------- */

/* OTLP has 64-bit numbers as strings. */
static const char *export_digits(uint64_t number, char out[sizeof("18446744073709551615")])
{
    (void)trp_text_format(out, sizeof("18446744073709551615"), "%llu", (unsigned long long)number);
    return out;
}

static void export_attribute(trp_json_t *json, const char *key, const char *type, const char *value)
{
    if (value != NULL) {
        trp_json_object_begin(json, NULL);
        trp_json_text(json, "key", key);
        trp_json_object_begin(json, "value");
        trp_json_text(json, type, value);
        trp_json_object_end(json);
        trp_json_object_end(json);
    }
}

static void export_span(trp_json_t *json, const trp_span_t *span)
{
    char text[2 * TRP_SPAN_NAME_SIZE];
    const char *error = span->error != TROUPE_OK ? troupe_err_name(span->error) : NULL;
    trp_json_object_begin(json, NULL);
    trp_json_bytes(json, "traceId", span->context.text + TRP_TRACE_ID_AT, TRP_TRACE_ID_SIZE);
    trp_json_bytes(json, "spanId", span->context.text + TRP_SPAN_ID_AT, TRP_SPAN_ID_SIZE);
    if (span->parent[0] != '\0') {
        trp_json_bytes(json, "parentSpanId", span->parent, TRP_SPAN_ID_SIZE);
    }
    (void)trp_text_format(text, sizeof(text), "%s/%s", span->subject, span->member);
    trp_json_text(json, "name", text);
    trp_json_u64(json, "kind", export_kinds[span->kind].number);
    trp_json_text(json, "startTimeUnixNano", export_digits(span->start_ns, text));
    trp_json_text(json, "endTimeUnixNano",
                  export_digits(span->start_ns + span->ended_ns - span->begun_ns, text));
    trp_json_array_begin(json, "attributes");
    export_attribute(json, export_kinds[span->kind].subject, "stringValue", span->subject);
    export_attribute(json, export_kinds[span->kind].member, "stringValue", span->member);
    export_attribute(json, "troupe.seq", "intValue",
                     span->seq != 0 ? export_digits(span->seq, text) : NULL);
    export_attribute(json, "troupe.attempts", "intValue",
                     span->attempts > 1 ? export_digits(span->attempts, text) : NULL);
    export_attribute(json, "error.type", "stringValue", error);
    trp_json_array_end(json);
    if (error != NULL && span->error != TROUPE_ERAISED) { /* A declared error is a result. */
        trp_json_object_begin(json, "status");
        trp_json_u64(json, "code", OTLP_STATUS_ERROR);
        trp_json_text(json, "message", troupe_err_text(span->error));
        trp_json_object_end(json);
    }
    trp_json_object_end(json);
}

static troupe_err_t export_write(const exporter_t *exporter, trp_buf_t *body)
{
    const trp_node_t *node = exporter->tracing->node;
    const troupe_node_options_t *own = &node->settings.values.node;
    char uid[sizeof("0123456789abcdef")];
    trp_json_t json;
    (void)trp_text_format(uid, sizeof(uid), "%016llx", (unsigned long long)node->uid);
    trp_json_init(&json, body);
    trp_json_object_begin(&json, NULL);
    trp_json_array_begin(&json, "resourceSpans");
    trp_json_object_begin(&json, NULL);
    trp_json_object_begin(&json, "resource");
    trp_json_array_begin(&json, "attributes");
    export_attribute(&json, "service.name", "stringValue",
                     exporter->tracing->collector->service_name);
    export_attribute(&json, "service.version", "stringValue", own->program_version);
    export_attribute(&json, "service.instance.id", "stringValue",
                     own->name != NULL ? own->name : uid);
    trp_json_array_end(&json);
    trp_json_object_end(&json);
    trp_json_array_begin(&json, "scopeSpans");
    trp_json_object_begin(&json, NULL);
    trp_json_raw(&json, "scope", trp_view_from_string("{\"name\":\"troupe\"}"));
    trp_json_array_begin(&json, "spans");
    for (const trp_span_t *span = exporter->batch; span != NULL; span = span->next) {
        export_span(&json, span);
    }
    for (int open = 0; open < 3; open++) {
        trp_json_array_end(&json);
        trp_json_object_end(&json);
    }
    return trp_json_finish(&json);
}

/* ---- the session ----------------------------------------------------------------------------- */

/* The connector then makes a new session, after its back-off. */
static troupe_err_t export_fail(troupe_actor_t *self, exporter_t *exporter, const char *text)
{
    trp_tracing_t *tracing = exporter->tracing;
    TRP_LOG_LIMITED(&tracing->node->log, &tracing->log_limit, trp_clock_now(), TROUPE_LOG_NODE,
                    TROUPE_LOG_WARN, "trace.export_failed", "address=%s text=%s",
                    tracing->collector->address, text);
    trp_tracer_release(tracing->tracer, &exporter->batch, false);
    troupe_stop(self);
    return TROUPE_OK;
}

static troupe_err_t export_post(troupe_actor_t *self, exporter_t *exporter)
{
    trp_tracing_t *tracing = exporter->tracing;
    exporter->batch = trp_tracer_take(tracing->tracer, EXPORT_BATCH_LEN);
    if (exporter->batch == NULL) {
        return TROUPE_OK;
    }
    trp_buf_t body;
    trp_buf_t request;
    trp_buf_init(&body, EXPORT_BODY_SIZE_MAX);
    trp_buf_init(&request, EXPORT_BODY_SIZE_MAX);
    troupe_err_t err = export_write(exporter, &body);
    if (err == TROUPE_OK) {
        err = trp_buf_append_format(&request, "%sContent-Length: %zu\r\n\r\n",
                                    tracing->collector->head, body.size);
    }
    err = err == TROUPE_OK ? trp_buf_append(&request, body.data, body.size) : err;
    err = err == TROUPE_OK ? troupe_session_send(self, request.data, request.size) : err;
    trp_buf_fini(&body);
    trp_buf_fini(&request);
    exporter->deadline_ns = trp_clock_now() + trp_clock_from_ms(EXPORT_ANSWER_MS);
    return err == TROUPE_OK ? TROUPE_OK : export_fail(self, exporter, troupe_err_text(err));
}

/* A frame ends with an empty line. So it has the head of an answer, behind the body of the answer before, in any
 * encoding. That body is not read, and cannot be an error page, because a failure ends the session. */
static troupe_err_t export_cut(void *context TRP_UNUSED, const void *data, size_t size,
                               troupe_frame_cut_t *cut)
{
    const char *end =
        memmem((const char *)data + cut->searched, size - cut->searched, "\r\n\r\n", 4);
    if (end == NULL) {
        cut->searched = size - trp_min(size, 3);
        return TROUPE_EAGAIN;
    }
    cut->body_size = (size_t)(end - (const char *)data);
    cut->tail_size = 4;
    return TROUPE_OK;
}

static troupe_err_t export_read(troupe_actor_t *self, exporter_t *exporter, const char *frame,
                                size_t size)
{
    const size_t status_at = sizeof(EXPORT_STATUS_LINE "1 ") - 1;
    const char *line = memmem(frame, size, EXPORT_STATUS_LINE, strlen(EXPORT_STATUS_LINE));
    const size_t left = line != NULL ? size - (size_t)(line - frame) : 0;
    if (left < status_at + 3 || line[status_at] == '1' || exporter->batch == NULL) {
        return TROUPE_OK;
    }
    if (line[status_at] != '2') {
        char status[sizeof("the collector answered 000")];
        (void)trp_text_format(status, sizeof(status), "the collector answered %.3s",
                              line + status_at);
        return export_fail(self, exporter, status);
    }
    trp_tracer_release(exporter->tracing->tracer, &exporter->batch, true);
    /* The next batch waits for the timer unless it is full, so that the collector may close the connection first. */
    return trp_tracer_counts(exporter->tracing->tracer).queued >= EXPORT_BATCH_LEN
               ? export_post(self, exporter)
               : TROUPE_OK;
}

static troupe_err_t export_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    exporter_t *exporter = state;
    if (message->is_frame) {
        return export_read(self, exporter, message->body, message->size);
    }
    if (exporter->batch == NULL) {
        return export_post(self, exporter);
    }
    return trp_clock_now() < exporter->deadline_ns
               ? TROUPE_OK
               : export_fail(self, exporter, "the collector has not answered for 10 s");
}

static troupe_err_t export_init(troupe_actor_t *self, void *state, const void *args)
{
    *(exporter_t *)state = *(const exporter_t *)args;
    const troupe_err_t err =
        troupe_timer_every(self, EXPORT_TIMER, EXPORT_INTERVAL_MS, TROUPE_TYPE_BYTES, NULL, 0);
    return err == TROUPE_OK ? export_post(self, state) : err;
}

static void export_stop(troupe_actor_t *self, void *state, troupe_err_t reason TRP_UNUSED)
{
    exporter_t *exporter = state;
    if (exporter->batch != NULL) {
        (void)!export_fail(self, exporter, "the connection has ended before the answer");
    }
}

static const troupe_behavior_t export_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.trace",
    .state_size = sizeof(exporter_t),
    .init = export_init,
    .receive = export_receive,
    .stop = export_stop,
};

troupe_err_t trp_export_start(trp_tracing_t *tracing)
{
    const exporter_t exporter = {.tracing = tracing};
    const troupe_tls_client_options_t tls = {sizeof(tls), .ca_file = tracing->collector->ca_file};
    troupe_connect_options_t options = TROUPE_CONNECT_OPTIONS_INIT;
    options.address = tracing->collector->address;
    options.name = "trace";
    options.tls = tracing->collector->is_secure ? &tls : NULL;
    options.backoff_max_ms = EXPORT_BACKOFF_MAX_MS;
    options.session.behavior = &export_behavior;
    options.session.args = &exporter;
    options.session.args_size = sizeof(exporter);
    options.session.frame_ms = TROUPE_FRAME_FOREVER;
    options.session.framing.kind = TROUPE_FRAMING_CUSTOM;
    options.session.framing.cut = export_cut;
    options.session.framing.frame_size_max = EXPORT_BODY_SIZE_MAX; /* In both directions. */
    return trp_gateway_connect_system(tracing->node->base.runtime, &options, &tracing->gate,
                                      &tracing->connector);
}

void trp_export_flush(trp_tracing_t *tracing, uint64_t deadline_ns)
{
    troupe_connector_info_t info = {.size = sizeof(info)};
    deadline_ns = trp_min(deadline_ns, trp_clock_now() + trp_clock_from_ms(EXPORT_FLUSH_MS));
    while (trp_tracer_counts(tracing->tracer).queued > 0 &&
           troupe_connector_get(&tracing->node->base, tracing->connector, &info) == TROUPE_OK &&
           info.state != TROUPE_CONNECTOR_WAITING &&
           trp_node_rest(tracing->node, deadline_ns) == TROUPE_OK) {
    }
}
