/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The module of tracing: its options, the trace's id in log records, and its counters. */

#include <stdlib.h>

#include "base/memory.h"
#include "net/gateway/connector/resolve.h"
#include "net/gateway/tls/tls_client.h"
#include "node/admin/admin_session.h"
#include "node/module.h"
#include "node/modules/trace/export.h"
#include "node/monitor/prometheus.h"

#define TRACING_HEAD_SIZE_MAX 8192u
#define TRACING_PATH "/v1/traces"

static bool tracing_is_on(const troupe_node_options_t *options)
{
    return options->trace_enabled || options->trace_endpoint != NULL;
}

/* ---- options --------------------------------------------------------------------------------- */

/* A value, and the name of the option or variable that has given it. */
typedef struct tracing_choice {
    const char *key;
    const char *value; /* NULL: none has. */
} tracing_choice_t;

/* The option wins over OpenTelemetry's variable for traces, and that over the general one. */
static tracing_choice_t tracing_choose(const char *key, const char *value, const char *for_traces,
                                       const char *general)
{
    const char *const names[] = {for_traces, general};
    for (size_t i = 0; i < TRP_ARRAY_LEN(names) && value == NULL; i++) {
        /* NOLINTNEXTLINE(concurrency-mt-unsafe): the library never writes the environment. */
        const char *found = names[i] != NULL ? getenv(names[i]) : NULL;
        if (found != NULL && found[0] != '\0') {
            key = names[i];
            value = found;
        }
    }
    return (tracing_choice_t){key, value};
}

/* Whether the text is printable ASCII, without any of the characters in `refused`. */
static bool tracing_is_plain(const char *text, size_t size, const char *refused)
{
    for (size_t i = 0; i < size; i++) {
        if (text[i] < ' ' || text[i] > '~' || strchr(refused, text[i]) != NULL) {
            return false;
        }
    }
    return true;
}

/* Sets the address, and writes the start of the request. Only a whole URL gets no path appended. */
static bool tracing_read_url(const char *url, bool is_whole, trp_collector_t *collector,
                             trp_buf_t *head)
{
    trp_resolve_t target;
    collector->is_secure = strncmp(url, "https:", strlen("https:")) == 0;
    const char *scheme = collector->is_secure ? "https://" : "http://";
    if (strncmp(url, scheme, strlen(scheme)) != 0 ||
        !tracing_is_plain(url, strlen(url), is_whole ? " #" : " #?")) {
        return false;
    }
    const char *host = url + strlen(scheme);
    const size_t size = strcspn(host, "/?");
    if (size == 0 || size + sizeof(":443") > sizeof(collector->address) ||
        memchr(host, '@', size) != NULL) {
        return false;
    }
    const char *port = collector->is_secure ? ":443" : ":80";
    const bool has_port = host[size - 1] != ']' && memchr(host, ':', size) != NULL;
    (void)trp_text_format(collector->address, sizeof(collector->address), "%.*s%s", (int)size, host,
                          has_port ? "" : port);
    const char *path = host + size + (host[size] == '/');
    const char *added = is_whole ? "" : TRACING_PATH;
    added += !is_whole && (path[0] == '\0' || path[strlen(path) - 1] == '/');
    return trp_resolve_parse(collector->address, &target) == TROUPE_OK && target.host[0] != '\0' &&
           trp_buf_append_format(
               head, "POST /%s%s HTTP/1.1\r\nHost: %.*s\r\nContent-Type: application/json\r\n",
               path, added, (int)size, host) == TROUPE_OK;
}

/* Appends the headers of "name=value,name=value". The values are percent-encoded. */
static bool tracing_read_headers(const char *text, trp_buf_t *head)
{
    char list[TRACING_HEAD_SIZE_MAX];
    if (trp_text_copy(list, sizeof(list), text) != strlen(text)) {
        return false;
    }
    for (char *rest = list; rest != NULL;) {
        char *value = strsep(&rest, ",");
        const char *name = trp_text_trim(strsep(&value, "="));
        size_t size = 0;
        if (name[0] == '\0' && value == NULL) {
            continue;
        }
        if (name[0] == '\0' || value == NULL || !tracing_is_plain(name, strlen(name), " :")) {
            return false;
        }
        value = trp_text_trim(value);
        if (trp_text_percent_decode(value, strlen(value), value, strlen(value), &size) !=
                TROUPE_OK ||
            !tracing_is_plain(value, size, "") ||
            trp_buf_append_format(head, "%s: %.*s\r\n", name, (int)size, value) != TROUPE_OK) {
            return false;
        }
    }
    return true;
}

/* A problem never shows the value, which may hold a secret. */
static troupe_err_t tracing_check_options(trp_settings_t *settings, char *ret_problem)
{
    const troupe_node_options_t *own = &settings->values.node;
    if (!tracing_is_on(own)) {
        return TROUPE_OK;
    }
    const char *const whole_url = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";
    const tracing_choice_t url = tracing_choose("trace.endpoint", own->trace_endpoint, whole_url,
                                                "OTEL_EXPORTER_OTLP_ENDPOINT");
    const tracing_choice_t headers =
        tracing_choose("", NULL, "OTEL_EXPORTER_OTLP_TRACES_HEADERS", "OTEL_EXPORTER_OTLP_HEADERS");
    const char *name = tracing_choose("", own->trace_service_name, NULL, "OTEL_SERVICE_NAME").value;
    uint8_t bytes[TRACING_HEAD_SIZE_MAX];
    trp_buf_t head = trp_buf_fixed(bytes, sizeof(bytes));
    if (url.value == NULL) {
        return TROUPE_OK;
    }
    trp_collector_t *collector = trp_arena_take(&settings->arena, 1, sizeof(*collector));
    if (collector == NULL) {
        return TROUPE_ENOMEM;
    }
    if (!tracing_read_url(url.value, url.key == whole_url, collector, &head)) {
        return trp_option_problem(ret_problem, TROUPE_ECONFIG, url.key,
                                  "must be a URL without a user, such as http://127.0.0.1:4318");
    }
    if (headers.value != NULL && !tracing_read_headers(headers.value, &head)) {
        return trp_option_problem(ret_problem, TROUPE_ECONFIG, headers.key,
                                  "must be name=value,name=value in ASCII, and below 8 KiB");
    }
    name = name != NULL ? name : own->cluster_name;
    collector->ca_file = own->trace_ca_file;
    collector->head = trp_arena_keep(&settings->arena, (const char *)head.data, head.size);
    collector->service_name = trp_arena_keep(&settings->arena, name, strlen(name));
    settings->of_modules.collector = collector;
    return collector->head != NULL && collector->service_name != NULL ? TROUPE_OK : TROUPE_ENOMEM;
}

static bool tracing_check_files(const trp_settings_t *settings, const trp_problems_t *problems)
{
    const trp_collector_t *collector = settings->of_modules.collector;
    if (collector == NULL || !collector->is_secure) {
        return true;
    }
    const troupe_tls_client_options_t tls = {sizeof(tls), .ca_file = collector->ca_file};
    char text[TRP_TLS_TEXT_SIZE] = "no memory";
    const char *problem = text;
    trp_tls_client_t *client = NULL;
    trp_tls_client_config_t *config = trp_alloc(sizeof(*config));
    troupe_err_t err =
        config != NULL ? trp_tls_client_configure(&tls, config, &problem) : TROUPE_ENOMEM;
    if (err == TROUPE_OK) {
        problem = text;
        err = trp_tls_client_create(config, "collector", text, &client);
    }
    if (err != TROUPE_OK) {
        problems->add(problems, "trace.ca_file", problem);
    }
    trp_tls_client_destroy(&client);
    trp_free(config);
    return err == TROUPE_OK;
}

/* ---- the log --------------------------------------------------------------------------------- */

static void tracing_log(const troupe_log_record_t *record, void *user)
{
    const trp_tracing_t *tracing = user;
    const trp_trace_context_t *context = trp_trace_current();
    troupe_log_field_t fields[TROUPE_LOG_FIELDS_MAX];
    troupe_log_record_t copy = *record;
    char id[TRP_TRACE_ID_SIZE + 1];
    if (context != NULL && context->text[TRP_TRACE_ID_AT] != '\0' &&
        record->field_count < TROUPE_LOG_FIELDS_MAX) {
        (void)trp_text_copy(id, sizeof(id), context->text + TRP_TRACE_ID_AT);
        memcpy(fields, record->fields, record->field_count * sizeof(fields[0]));
        fields[copy.field_count++] = (troupe_log_field_t){"trace_id", id};
        copy.fields = fields;
    }
    tracing->sink(&copy, tracing->sink_user);
}

/* ---- counters -------------------------------------------------------------------------------- */

static const char *tracing_loss_name(size_t index)
{
    static const char *const names[TRP_SPAN_LOSS_LEN] = {"rate", "queue", "export"};
    return names[index];
}

#define RECORD trp_trace_counts_t
static const trp_field_t tracing_counters[] = {
    TRP_SUM(queued, "queued", "trace_queued_spans", "Spans that wait for the collector."),
    TRP_SUM(exported, "exported", "trace_exported_spans_total",
            "Spans that the collector has accepted."),
    TRP_ARRAY(lost, tracing_loss_name, "lost", "trace_lost_spans_total",
              "Sampled spans that were not exported."),
    {0},
};
#undef RECORD

static troupe_err_t tracing_write_stats(trp_admin_session_t *session,
                                        const trp_admin_request_t *request TRP_UNUSED)
{
    const trp_tracing_t *tracing = session->node->modules.tracing;
    if (tracing != NULL) {
        const trp_trace_counts_t counts = trp_tracer_counts(tracing->tracer);
        trp_counters_write_object(&session->json, "trace", tracing_counters, &counts);
    }
    return TROUPE_OK;
}

static void tracing_write_metrics(trp_node_t *node, trp_prometheus_t *writer)
{
    if (node->modules.tracing != NULL) {
        const trp_trace_counts_t counts = trp_tracer_counts(node->modules.tracing->tracer);
        trp_prometheus_add(writer, tracing_counters, "", "", &counts);
    }
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t tracing_create(trp_node_t *node)
{
    const troupe_node_options_t *own = &node->settings.values.node;
    if (!tracing_is_on(own)) {
        return TROUPE_OK;
    }
    trp_tracing_t *tracing = trp_calloc(1, sizeof(*tracing));
    if (tracing == NULL) {
        return TROUPE_ENOMEM;
    }
    *tracing = (trp_tracing_t){.node = node,
                               .collector = node->settings.of_modules.collector,
                               .sink = node->log.sink,
                               .sink_user = node->log.user};
    trp_drain_gate_init(&tracing->gate, node->base.runtime);
    node->modules.tracing = tracing;
    if (node->log.sink != NULL) {
        node->log.sink = tracing_log;
        node->log.user = tracing;
    }
    const troupe_err_t err = trp_tracer_create(
        own->trace_sample_one_in, tracing->collector != NULL ? own->trace_spans_per_second_max : 0,
        &tracing->tracer);
    node->base.runtime->tracer = tracing->tracer;
    return err;
}

static troupe_err_t tracing_start(trp_node_t *node)
{
    trp_tracing_t *tracing = node->modules.tracing;
    return tracing != NULL && tracing->collector != NULL ? trp_export_start(tracing) : TROUPE_OK;
}

/* Spans that are left are no unfinished work. */
static troupe_err_t tracing_flush(trp_node_t *node, uint64_t deadline_ns)
{
    trp_tracing_t *tracing = node->modules.tracing;
    if (tracing != NULL) {
        trp_export_flush(tracing, deadline_ns);
        const trp_trace_counts_t counts = trp_tracer_counts(tracing->tracer);
        if (counts.queued > 0) {
            TRP_LOG(&node->log, TROUPE_LOG_NODE, TROUPE_LOG_WARN, "trace.unsent", "spans=%llu",
                    (unsigned long long)counts.queued);
        }
    }
    return TROUPE_OK;
}

static void tracing_destroy(trp_node_t *node)
{
    trp_tracing_t *tracing = node->modules.tracing;
    if (tracing != NULL) {
        node->log.sink = tracing->sink;
        node->log.user = tracing->sink_user;
        trp_tracer_destroy(&tracing->tracer);
        trp_drain_gate_fini(&tracing->gate);
        trp_free(tracing);
    }
}

const trp_module_t trp_trace_module = {
    .check_options = tracing_check_options,
    .check_files = tracing_check_files,
    .create = tracing_create,
    .start[TRP_START_BEFORE_LINKS] = tracing_start,
    .phases[TRP_PHASE_CLOSE] = tracing_flush,
    .destroy_after_runtime = tracing_destroy,
    .write_stats = tracing_write_stats,
    .write_metrics = tracing_write_metrics,
};
