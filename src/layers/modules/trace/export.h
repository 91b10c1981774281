/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Posts ended spans to a collector, as OTLP over HTTP with JSON. The exporter is the session of a connector on the
 * system dispatcher. One request is in flight. After a passing failure, its spans return to the queue.
 *
 * Thread rule: any thread but a dispatcher's. */

#ifndef TROUPE_MODULES_TRACE_EXPORT_H
#define TROUPE_MODULES_TRACE_EXPORT_H

#include <troupe/gateway.h>

#include "gateway/drain_gate.h"
#include "node/node_private.h"
#include "trace/trace.h"

typedef struct trp_resource_attribute {
    const struct trp_resource_attribute *next;
    const char *key;
    const char *value;
} trp_resource_attribute_t;

/* The checked options. The texts are in the settings' arena. */
typedef struct trp_collector {
    char address[TROUPE_CONNECT_ADDRESS_SIZE]; /* "host:port" */
    bool is_secure;
    troupe_tls_client_options_t tls;
    uint64_t timeout_ns; /* For an answer. */
    double sample_ratio;
    const char *head;                         /* The request's line and headers, but for the length. */
    const trp_resource_attribute_t *resource; /* If attributes have equal keys, the first counts. */
} trp_collector_t;

/* The state of the module. It outlives the runtime. */
typedef struct trp_tracing {
    trp_node_t *node;
    trp_tracer_t *tracer;
    const trp_collector_t *collector; /* NULL: none. */
    troupe_log_fn sink;               /* The program's, to which the module passes each record. */
    void *sink_user;
    trp_drain_gate_t gate; /* Never closed, so that the spans of a drain are exported too. */
    troupe_ref_t connector;
    trp_log_limit_t log_limit;
    _Atomic uint64_t retry_ns; /* The collector wants no request before this time. Relaxed: it publishes nothing. */
} trp_tracing_t;

/* Does not wait for a connection. The errors of troupe_connect. */
troupe_err_t trp_export_start(trp_tracing_t *tracing);
/* Waits until the ended spans are exported, for a second at most, and not for a collector that is away. */
void trp_export_flush(trp_tracing_t *tracing, uint64_t deadline_ns);

#endif
