/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/metrics.h"

#include <string.h>

#include <troupe/backplane.h>
#include <troupe/entity.h>
#include <troupe/services.h>
#include <troupe/version.h>

#include "base/memory.h"
#include "base/text.h"
#include "base/tsan.h"
#include "durable/durable.h"
#include "net/gateway/stats/traffic.h"
#include "node/monitor/prometheus.h"
#include "node/monitor/report.h"
#include "node/monitor/snapshot.h"
#include "node/node_cluster.h"
#ifndef TRP_WITHOUT_HUB
#include "hub/state.h"
#endif

#define METRICS_TRAFFIC_WAIT_MS 500u

/* Adds a value that is computed here, and so is in no table of counters.h. */
#define DERIVED(kind, metric, label, key, value, help)                                             \
    do {                                                                                           \
        static const trp_field_t fields[2] = {{TRP_FIELD_##kind, NULL, metric, help, .size = 8}};  \
        trp_prometheus_add(writer, fields, label, key, &(uint64_t){value});                        \
    } while (0)

static troupe_err_t metrics_members(trp_prometheus_t *writer, trp_node_t *node)
{
    troupe_member_t *members = NULL;
    size_t len = 0;
    uint64_t states[TROUPE_MEMBER_REMOVED + 1] = {0};
    uint64_t unreachable = 0;
    uint64_t unlinked = 0;
    troupe_err_t err = trp_node_cluster_members(node->cluster, &members, &len);
    for (size_t i = 0; i < len; i++) {
        states[members[i].state]++;
        unreachable += members[i].is_unreachable && members[i].state < TROUPE_MEMBER_DOWN ? 1 : 0;
        unlinked += members[i].is_unlinked && !members[i].is_unreachable ? 1 : 0;
    }
    for (troupe_member_state_t i = TROUPE_MEMBER_JOINING; i <= TROUPE_MEMBER_DOWN; i++) {
        DERIVED(SUM, "members", "state", troupe_member_state_name(i), states[i],
                "Members, as this node sees them.");
    }
    DERIVED(SUM, "members_unreachable", "", "", unreachable, "Members that do not answer.");
    DERIVED(SUM, "members_unlinked", "", "", unlinked,
            "Members that answer others, but have no link to this node.");
    trp_free(members);
    return err;
}

static troupe_err_t metrics_links(trp_prometheus_t *writer, trp_node_t *node)
{
    trp_link_peer_info_t *links = NULL;
    size_t len = 0;
    troupe_err_t err = trp_report_links(node, &links, &len);
    for (size_t i = 0; i < len; i++) {
        DERIVED(MAXIMUM, "link_up", "peer", links[i].address, links[i].state == TRP_LINK_UP,
                "1 if a session with the peer stands.");
        trp_prometheus_add(writer, trp_link_counters, "peer", links[i].address, &links[i]);
    }
    trp_free(links);
    return err;
}

static void metrics_dispatcher(trp_prometheus_t *writer, const trp_monitor_t *monitor,
                               uint32_t index, bool is_late)
{
    static const trp_field_t waits[2] = {
        {TRP_FIELD_TIMES, .metric = "mailbox_wait_seconds",
         .help = "Time that sampled messages waited in a mailbox."}};
    const trp_snapshot_part_t *part = monitor->parts[index];
    char name[TRP_SNAPSHOT_TEXT_SIZE];
    (void)trp_snapshot_dispatcher_name(monitor->node->base.runtime, index, name);
    DERIVED(SUM, "dispatcher_busy_seconds_total", "dispatcher", name, monitor->busy_ns[index],
            "Time in which the dispatcher was not idle.");
    DERIVED(SUM, "dispatcher_stuck", "dispatcher", name, is_late,
            "1 if the dispatcher did not answer this scrape. Its counts are then older.");
    for (uint32_t i = 0; part != NULL && i < part->behaviors_len; i++) {
        trp_prometheus_add(writer, trp_behavior_counters, "behavior", part->behaviors[i].name,
                           &part->behaviors[i]);
    }
    for (uint32_t i = 0; part != NULL && i < part->waits_len; i++) {
        const trp_histogram_t *times = &part->waits[i].times;
        trp_prometheus_add(writer, waits, "behavior", part->waits[i].behavior, &times);
    }
}

/* If a dispatcher does not answer, these series are missing. */
static void metrics_gateways(trp_prometheus_t *writer, trp_node_t *node)
{
    trp_traffic_table_t table;
    const uint64_t deadline = trp_clock_now() + trp_clock_from_ms(METRICS_TRAFFIC_WAIT_MS);
    if (trp_traffic_take(node->gateway, NULL, deadline, &table) != TROUPE_OK) {
        return;
    }
    for (size_t i = 0; i < table.len; i++) {
        const trp_session_origin_t *source = table.rows[i].source;
        troupe_listener_info_t info = {.refused = trp_counter_get(&source->refused)};
        info.handshakes_failed = trp_counter_get(&source->handshakes_failed);
        for (size_t k = 0; k < TROUPE_SESSION_ENDS; k++) {
            info.ended[k] = trp_counter_get(&source->past.ended[k]);
        }
        trp_prometheus_add(writer, trp_traffic_counters, "address", source->address,
                           &table.rows[i].traffic);
        trp_prometheus_add(writer, trp_listener_counters, "address", source->address, &info);
    }
    trp_traffic_fini(&table);
}

#ifndef TRP_WITHOUT_HUB
static void metrics_hubs(trp_prometheus_t *writer, trp_runtime_t *runtime)
{
    for (const troupe_hub_t *hub = NULL; (hub = trp_hub_next(runtime, hub)) != NULL;) {
        troupe_hub_info_t info = {.size = sizeof(info)};
        troupe_backplane_info_t backplane = {.size = sizeof(backplane)};
        const bool has_backplane = troupe_backplane_get(hub, &backplane) == TROUPE_OK;
        (void)!troupe_hub_get(hub, &info);
        trp_prometheus_add(writer, trp_hub_counters, "hub", hub->options.name, &info);
        trp_prometheus_add(writer, trp_hub_fault_counters, "hub", hub->options.name, &info);
        trp_prometheus_add(writer, trp_backplane_counters, "hub", hub->options.name, &backplane);
        DERIVED(MAXIMUM, "hub_backplane_disconnected", "hub", hub->options.name,
                has_backplane && !backplane.is_connected, "1 while an external backplane is away.");
    }
}
#endif

static void metrics_served(void *writer, const troupe_method_stats_t *stats)
{
    char name[512];
    (void)trp_text_format(name, sizeof(name), "%s.%s", stats->service, stats->method);
    trp_prometheus_add(writer, trp_server_counters, "method", name, stats);
    DERIVED(SUM, "server_abandoned_calls_total", "method", name, stats->cancelled + stats->expired,
            "Calls that were cancelled or expired before their turn.");
}

static void metrics_called(void *writer, const troupe_proxy_stats_t *stats)
{
    char name[512];
    (void)trp_text_format(name, sizeof(name), "%s.%s", stats->service, stats->method);
    trp_prometheus_add(writer, trp_client_counters, "method", name, stats);
}

static void metrics_kind(void *writer, const troupe_kind_info_t *kind)
{
    trp_prometheus_add(writer, trp_kind_counters, "kind", kind->name, kind);
}

/* The series without labels has the rest. */
static void metrics_highest(trp_prometheus_t *writer, const char *name, const char *help,
                            const trp_durable_top_t *top)
{
    char texts[2][4 * TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    uint64_t rest = top->sum;
    trp_prometheus_family(writer, name, help);
    for (const trp_durable_reading_t *at = top->readings; at < top->readings + top->len; at++) {
        const char *const labels[] = {
            "topic", trp_text_escape(texts[0], sizeof(texts[0]), at->topic, strlen(at->topic)),
            at->consumer[0] != '\0' ? "consumer" : "",
            trp_text_escape(texts[1], sizeof(texts[1]), at->consumer, strlen(at->consumer)), ""};
        trp_prometheus_labelled(writer, name, labels, at->value);
        rest -= at->value;
    }
    trp_prometheus_series(writer, name, "", "", (double)rest);
}

static void metrics_durable(trp_prometheus_t *writer, trp_node_t *node)
{
    trp_durable_report_t report;
    trp_durable_report(&node->base, &report);
    metrics_highest(writer, "troupe_durable_consumer_lag",
                    "Entries that a consumer has not finished.", &report.lag);
    metrics_highest(writer, "troupe_durable_dead_letters",
                    "Dead letters that a durable topic keeps.", &report.dead);
    DERIVED(SUM, "durable_given_up_total", "", "", report.given_up,
            "Entries that have become dead letters.");
}

static void metrics_program(trp_prometheus_t *writer, const trp_monitor_t *monitor)
{
    const char *family = "";
    for (const trp_monitor_addition_t *metric = monitor->additions; metric != NULL;
         metric = metric->next) {
        trp_tsan_take(metric);
        if (metric->read == NULL) {
            continue;
        }
        if (strcmp(family, metric->name) != 0) {
            family = metric->name;
            trp_prometheus_family(writer, family, metric->help);
        }
        trp_prometheus_series(writer, family, metric->label, metric->label_value,
                              metric->read(metric->user));
    }
}

troupe_err_t trp_metrics_write(trp_monitor_t *monitor, trp_buf_t *out)
{
    trp_node_t *node = monitor->node;
    trp_prometheus_t *writer = &(trp_prometheus_t){.out = out};
    troupe_store_info_t store = {.size = sizeof(store)};
    trp_node_record_t record;
    DERIVED(SUM, "build_info", "version", troupe_version_text(), 1, "The version of the library.");
    pthread_mutex_lock(&monitor->collecting);
    trp_report_collect(monitor, NULL, &record);
    trp_prometheus_add(writer, trp_node_counters, "", "", &record);
    trp_prometheus_add(writer, trp_message_counters, "kind", "user", &record.totals.user);
    trp_prometheus_add(writer, trp_message_counters, "kind", "system", &record.totals.system);
    for (uint32_t i = 0; i < node->base.runtime->len; i++) {
        metrics_dispatcher(writer, monitor, i, record.totals.is_late[i]);
    }
    pthread_mutex_unlock(&monitor->collecting);
    troupe_err_t err = node->cluster != NULL ? metrics_members(writer, node) : TROUPE_OK;
    err = err == TROUPE_OK ? metrics_links(writer, node) : err;
    if (record.totals.late == 0) { /* Questions would pile up before a dispatcher that hangs. */
        metrics_gateways(writer, node);
    }
#ifndef TRP_WITHOUT_HUB
    metrics_hubs(writer, node->base.runtime);
#endif
    if (node->nats != NULL) {
        trp_prometheus_add(writer, trp_nats_counters, "", "",
                           trp_counters_read_nats(node->nats, &(trp_nats_record_t){0}));
    }
    troupe_service_stats(&node->base, metrics_served, writer);
    troupe_proxy_stats(&node->base, metrics_called, writer);
    troupe_kinds(&node->base, metrics_kind, writer);
    if (troupe_store_info(&node->base, &store) == TROUPE_OK) {
        trp_prometheus_add(writer, trp_store_counters, "", "", &store);
        metrics_durable(writer, node);
    }
    trp_prometheus_finish(writer);
    metrics_program(writer, monitor);
    return err == TROUPE_OK ? writer->error : err;
}
