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
#include "durable/durable.h"
#include "nats/listener.h"
#include "net/gateway/stats/traffic.h"
#include "node/monitor/prometheus.h"
#include "node/monitor/report.h"
#include "node/monitor/snapshot.h"
#include "node/node_cluster.h"
#ifndef TRP_WITHOUT_HUB
#include "base/counter.h"
#include "base/tsan.h"
#include "hub/state.h"
#endif

#define METRICS_TRAFFIC_WAIT_MS 500u

#define SUM(name, help)                                                                            \
    {                                                                                              \
        "troupe_" name, help, false, NULL, NULL, 0                                                 \
    }
#define MAXIMUM(name, help)                                                                        \
    {                                                                                              \
        "troupe_" name, help, true, NULL, NULL, 0                                                  \
    }
#define BY_REASON(name, help, text, len)                                                           \
    {                                                                                              \
        "troupe_" name, help, false, "reason", text, len                                           \
    }
#define END                                                                                        \
    {                                                                                              \
        NULL, NULL, false, NULL, NULL, 0                                                           \
    }

/* ---- the node and the cluster ---------------------------------------------------------------- */

static void metrics_node(trp_prometheus_t *writer, trp_node_t *node)
{
    const trp_runtime_t *runtime = node->base.runtime;
    troupe_pubsub_stats_t topics = {.size = sizeof(topics)};
    trp_prometheus_family(writer, "troupe_build_info", "The version of the library.");
    trp_prometheus_series(writer, "troupe_build_info", "version", troupe_version_text(), 1);
    trp_prometheus_single(writer, "troupe_start_time_seconds",
                          "When this incarnation of the node started, in Unix time.",
                          node->started_ms / 1000);
    trp_prometheus_single(writer, "troupe_node_up",
                          "1 if the node is a working member of its cluster.",
                          troupe_node_is_up(&node->base));
    trp_prometheus_single(writer, "troupe_message_memory_bytes", "Memory that messages take.",
                          trp_depot_used(runtime->depot));
    trp_prometheus_single(writer, "troupe_message_memory_limit_bytes", "The option limits.memory.",
                          runtime->options.ceiling);
    if (troupe_pubsub_stats(&node->base, &topics) == TROUPE_OK) {
        trp_prometheus_single(writer, "troupe_topics", "Topics that the node keeps a record of.",
                              topics.topics);
        trp_prometheus_single(writer, "troupe_topic_names",
                              "Names of topics, groups and patterns in use.", topics.names);
        trp_prometheus_single(writer, "troupe_topic_names_limit", "The option pubsub.names_max.",
                              node->settings.values.node.pubsub_names_max);
    }
}

static troupe_err_t metrics_members(trp_prometheus_t *writer, trp_node_t *node)
{
    static const trp_prometheus_family_t families[] = {
        SUM("members", "Members, as this node sees them."), END};
    troupe_member_t *members = NULL;
    size_t len = 0;
    uint64_t unreachable = 0;
    uint64_t unlinked = 0;
    troupe_err_t err = trp_node_cluster_members(node->cluster, &members, &len);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_prometheus_table_begin(writer, "state", families);
    for (troupe_member_state_t state = TROUPE_MEMBER_JOINING; state <= TROUPE_MEMBER_DOWN;
         state++) {
        trp_prometheus_row(writer, troupe_member_state_name(state), TRP_PROMETHEUS_VALUES(0));
    }
    for (size_t i = 0; i < len; i++) {
        trp_prometheus_row(writer,
                           troupe_member_state_name((troupe_member_state_t)members[i].state),
                           TRP_PROMETHEUS_VALUES(1));
        unreachable += members[i].is_unreachable && members[i].state < TROUPE_MEMBER_DOWN ? 1 : 0;
        unlinked += members[i].is_unlinked && !members[i].is_unreachable ? 1 : 0;
    }
    trp_prometheus_table_end(writer);
    trp_prometheus_single(writer, "troupe_members_unreachable", "Members that do not answer.",
                          unreachable);
    trp_prometheus_single(writer, "troupe_members_unlinked",
                          "Members that answer others, but have no link to this node.", unlinked);
    trp_free(members);
    return TROUPE_OK;
}

static troupe_err_t metrics_links(trp_prometheus_t *writer, trp_node_t *node)
{
    static const trp_prometheus_family_t families[] = {
        MAXIMUM("link_up", "1 if a session with the peer stands."),
        MAXIMUM("link_stalled", "1 if the peer takes nothing of what waits for it."),
        MAXIMUM("link_round_trip_seconds", "Of the last ping."),
        SUM("link_queue_bytes", "Accepted for the peer, and not yet acknowledged."),
        SUM("link_sessions_total", "Sessions that were established."),
        SUM("link_sent_messages_total", "Messages to the peer."),
        SUM("link_sent_bytes_total", "Bytes to the peer."),
        SUM("link_received_messages_total", "Messages from the peer."),
        SUM("link_received_bytes_total", "Bytes from the peer."),
        END,
    };
    trp_link_peer_info_t *links = NULL;
    size_t len = 0;
    troupe_err_t err = trp_report_links(node, &links, &len);
    trp_prometheus_table_begin(writer, "peer", families);
    for (size_t i = 0; i < len; i++) {
        const trp_link_peer_info_t *link = &links[i];
        trp_prometheus_row(writer, link->address,
                           TRP_PROMETHEUS_VALUES(link->state == TRP_LINK_UP, link->is_stalled,
                                                 link->rtt_ns, link->queue_bytes, link->sessions,
                                                 link->messages_out, link->bytes_out,
                                                 link->messages_in, link->bytes_in));
    }
    trp_prometheus_table_end(writer);
    trp_free(links);
    return err;
}

/* ---- actors ---------------------------------------------------------------------------------- */

static const char *drop_text(size_t reason)
{
    return troupe_drop_text((troupe_drop_t)reason);
}

static void metrics_flow(trp_prometheus_t *writer, const char *kind, const troupe_flow_t *flow)
{
    uint64_t values[TRP_PROMETHEUS_VALUES_MAX] = {flow->made, flow->received, flow->taken,
                                                  flow->handed_over};
    _Static_assert(4 + TROUPE_DROP_LEN <= TRP_PROMETHEUS_VALUES_MAX, "a row holds all reasons");
    memcpy(values + 4, flow->dropped, sizeof(flow->dropped));
    trp_prometheus_row(writer, kind, values);
}

static void metrics_messages(trp_prometheus_t *writer, const trp_snapshot_totals_t *totals)
{
    static const trp_prometheus_family_t families[] = {
        SUM("messages_made_total", "Messages made on this node, one for each receiver."),
        SUM("messages_received_total", "Messages from other nodes."),
        SUM("messages_taken_total", "Messages that actors of this node have handled."),
        SUM("messages_handed_over_total", "Messages that other nodes have acknowledged."),
        BY_REASON("messages_dropped_total", "Messages that were not delivered.", drop_text,
                  TROUPE_DROP_LEN),
        END,
    };
    trp_prometheus_table_begin(writer, "kind", families);
    metrics_flow(writer, "user", &totals->user);
    metrics_flow(writer, "system", &totals->system);
    trp_prometheus_table_end(writer);
    trp_prometheus_single(writer, "troupe_actors_spawned_total", "Actors that were started.",
                          totals->spawned);
    trp_prometheus_single(writer, "troupe_subscriptions",
                          "Subscriptions of this node's actors and inboxes.",
                          totals->subscriptions);
}

static void metrics_behaviors(trp_prometheus_t *writer, const trp_monitor_t *monitor)
{
    static const trp_prometheus_family_t families[] = {
        SUM("actors", "Actors that are alive."),
        SUM("mailbox_messages", "Messages in mailboxes."),
        SUM("mailbox_bytes", "Bytes of the bodies of large messages in mailboxes."),
        MAXIMUM("mailbox_fullest_messages", "Messages in the fullest mailbox."),
        SUM("parked_senders", "Actors that wait until a receiver or a link has room."),
        SUM("slow_receivers", "Actors that do not keep up with their mail."),
        END,
    };
    trp_prometheus_table_begin(writer, "behavior", families);
    for (uint32_t i = 0; i < monitor->node->base.runtime->len; i++) {
        const trp_snapshot_part_t *part = monitor->parts[i];
        for (uint32_t k = 0; part != NULL && k < part->behaviors_len; k++) {
            const trp_snapshot_behavior_t *sum = &part->behaviors[k];
            trp_prometheus_row(writer, sum->name,
                               TRP_PROMETHEUS_VALUES(sum->actors, sum->mail, sum->mail_size,
                                                     sum->mail_max, sum->waiting, sum->slow));
        }
    }
    trp_prometheus_table_end(writer);
}

static void metrics_dispatchers(trp_prometheus_t *writer, const trp_monitor_t *monitor,
                                const trp_snapshot_totals_t *totals)
{
    static const trp_prometheus_family_t families[] = {
        SUM("dispatcher_busy_seconds_total", "Time in which the dispatcher was not idle."),
        SUM("dispatcher_stuck",
            "1 if the dispatcher did not answer this scrape. Its counts are then older."),
        END,
    };
    const trp_runtime_t *runtime = monitor->node->base.runtime;
    char name[TRP_SNAPSHOT_TEXT_SIZE];
    trp_prometheus_table_begin(writer, "dispatcher", families);
    for (uint32_t i = 0; i < runtime->len; i++) {
        trp_prometheus_row(writer, trp_snapshot_dispatcher_name(runtime, i, name),
                           TRP_PROMETHEUS_VALUES(monitor->busy_ns[i], totals->is_late[i]));
    }
    trp_prometheus_table_end(writer);
}

/* ---- gateways, hubs and calls ---------------------------------------------------------------- */

static const char *unsent_text(size_t reason)
{
    return troupe_unsent_name((troupe_unsent_t)reason);
}

static const char *session_end_text(size_t end)
{
    return end != TROUPE_SESSION_OPEN ? troupe_session_end_name((troupe_session_end_t)end) : NULL;
}

static void metrics_gateway(trp_prometheus_t *writer, const trp_traffic_row_t *row)
{
    const troupe_traffic_t *traffic = &row->traffic;
    const trp_session_origin_t *source = row->source;
    uint64_t values[TRP_PROMETHEUS_VALUES_MAX] = {
        traffic->sessions,
        traffic->frames_in,
        traffic->bytes_in,
        traffic->frames_out,
        traffic->bytes_out,
        traffic->frames_refused,
        traffic->waiting_size,
        trp_counter_get(&source->refused),
        trp_counter_get(&source->handshakes_failed),
    };
    memcpy(values + 9, traffic->sent.unsent, sizeof(traffic->sent.unsent));
    for (size_t i = 0; i < TROUPE_SESSION_ENDS; i++) {
        values[9 + TROUPE_UNSENT_LEN + i] = trp_counter_get(&source->past.ended[i]);
    }
    trp_prometheus_row(writer, source->address, values);
}

/* If a dispatcher does not answer, these series are missing. */
static void metrics_gateways(trp_prometheus_t *writer, trp_node_t *node)
{
    static const trp_prometheus_family_t families[] = {
        SUM("gateway_sessions", "Open sessions of a listener or connector."),
        SUM("gateway_received_frames_total", "Frames from clients."),
        SUM("gateway_received_bytes_total", "Bytes from clients."),
        SUM("gateway_sent_frames_total", "Frames that were accepted for clients."),
        SUM("gateway_sent_bytes_total", "Bytes to clients."),
        SUM("gateway_refused_frames_total", "Frames that were not accepted for clients."),
        SUM("gateway_queue_bytes", "Bytes that wait for clients."),
        SUM("gateway_refused_connections_total", "Connections that were closed at once."),
        SUM("gateway_failed_handshakes_total", "Of TLS or WebSocket."),
        BY_REASON("gateway_dropped_frames_total", "Frames that were accepted and never sent.",
                  unsent_text, TROUPE_UNSENT_LEN),
        BY_REASON("gateway_ended_sessions_total", "Sessions that have ended.", session_end_text,
                  TROUPE_SESSION_ENDS),
        END,
    };
    trp_traffic_table_t table;
    const uint64_t deadline = trp_clock_now() + trp_clock_from_ms(METRICS_TRAFFIC_WAIT_MS);
    if (trp_traffic_take(node->gateway, NULL, deadline, &table) != TROUPE_OK) {
        return;
    }
    trp_prometheus_table_begin(writer, "address", families);
    for (size_t i = 0; i < table.len; i++) {
        metrics_gateway(writer, &table.rows[i]);
    }
    trp_prometheus_table_end(writer);
    trp_traffic_fini(&table);
}

#ifndef TRP_WITHOUT_HUB
static void metrics_hub(trp_prometheus_t *writer, const troupe_hub_t *hub)
{
    troupe_hub_info_t info = {.size = sizeof(info)};
    troupe_backplane_info_t backplane = {.size = sizeof(backplane)};
    const bool has_backplane = troupe_backplane_get(hub, &backplane) == TROUPE_OK;
    uint64_t errors = 0;
    (void)!troupe_hub_get(hub, &info);
    for (size_t i = 0; i < TROUPE_HUB_ERROR_LEN; i++) {
        errors += info.errors[i];
    }
    trp_prometheus_row(
        writer, hub->options.name,
        TRP_PROMETHEUS_VALUES(info.connections, info.requests, info.rejected, errors,
                              info.broadcasts, info.deliveries, info.undelivered, info.dropped,
                              info.cut, has_backplane && !backplane.is_connected, backplane.gaps));
}

static void metrics_hubs(trp_prometheus_t *writer, trp_runtime_t *runtime)
{
    static const trp_prometheus_family_t families[] = {
        SUM("hub_connections", "Open connections."),
        SUM("hub_requests_total", "Requests of clients."),
        SUM("hub_rejected_requests_total", "Requests that ended in an error of the program."),
        SUM("hub_failed_requests_total", "Requests that ended in an error of the hub."),
        SUM("hub_broadcasts_total", "Broadcasts made on this node."),
        SUM("hub_deliveries_total", "Broadcasts put into a connection's output."),
        SUM("hub_undelivered_total", "Broadcasts that missed a connection, as it was ending."),
        SUM("hub_dropped_broadcasts_total", "Broadcasts that could not be passed on."),
        SUM("hub_slow_clients_total", "Connections that were closed because they did not read."),
        MAXIMUM("hub_backplane_disconnected", "1 while an external backplane is away."),
        SUM("hub_backplane_gaps_total",
            "Times that broadcasts of other nodes may have been missed."),
        END,
    };
    trp_prometheus_table_begin(writer, "hub", families);
    for (const troupe_hub_t *hub = trp_hub_next(runtime, NULL); hub != NULL;
         hub = trp_hub_next(runtime, hub)) {
        metrics_hub(writer, hub);
    }
    trp_prometheus_table_end(writer);
}
#endif

#ifndef TRP_WITHOUT_NATS
static void metrics_nats(trp_prometheus_t *writer, const trp_nats_t *nats)
{
    static const char *const singles[TRP_NATS_COUNTER_LEN - TRP_NATS_ERROR_LEN][2] = {
        {"troupe_nats_clients", "Connections of NATS clients."},
        {"troupe_nats_subscriptions", "Subscriptions of NATS clients."},
        {"troupe_nats_received_total", "Messages from NATS clients."},
        {"troupe_nats_sent_total", "Messages to NATS clients."},
        {"troupe_nats_withheld_total",
         "Messages that a NATS client may not get, or that the protocol cannot carry."},
    };
    static const char errors[] = "troupe_nats_errors_total";
    if (nats == NULL) {
        return;
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(singles); i++) {
        trp_prometheus_single(writer, singles[i][0], singles[i][1],
                              trp_nats_counter(nats, TRP_NATS_ERROR_LEN + i));
    }
    trp_prometheus_family(writer, errors, "Errors that NATS clients were sent.");
    for (size_t i = 0; i < TRP_NATS_ERROR_LEN; i++) {
        trp_prometheus_series(writer, errors, "reason", trp_nats_error_label(i),
                              (double)trp_nats_counter(nats, i));
    }
}
#endif

static void metrics_served_method(void *writer, const troupe_method_stats_t *stats)
{
    char name[512];
    (void)trp_text_format(name, sizeof(name), "%s.%s", stats->service, stats->method);
    trp_prometheus_row(writer, name,
                       TRP_PROMETHEUS_VALUES(stats->calls, stats->errors,
                                             stats->cancelled + stats->expired, stats->p50_ns,
                                             stats->p99_ns));
}

static void metrics_called_method(void *writer, const troupe_proxy_stats_t *stats)
{
    char name[512];
    (void)trp_text_format(name, sizeof(name), "%s.%s", stats->service, stats->method);
    trp_prometheus_row(writer, name,
                       TRP_PROMETHEUS_VALUES(stats->calls, stats->errors, stats->retries,
                                             stats->p50_ns, stats->p99_ns));
}

static void metrics_calls(trp_prometheus_t *writer, trp_node_t *node)
{
    static const trp_prometheus_family_t served[] = {
        SUM("server_calls_total", "Calls that this node began to serve."),
        SUM("server_errors_total", "Served calls that ended in an error."),
        SUM("server_abandoned_calls_total",
            "Calls that were cancelled or expired before their turn."),
        MAXIMUM("server_p50_seconds", "Median time of a served call since the start."),
        MAXIMUM("server_p99_seconds",
                "99th percentile of the time of a served call since the start."),
        END,
    };
    static const trp_prometheus_family_t called[] = {
        SUM("client_calls_total", "Calls from this node that have ended."),
        SUM("client_errors_total", "Calls from this node that ended in an error."),
        SUM("client_retries_total", "Times that a call was sent again."),
        MAXIMUM("client_p50_seconds", "Median time of a call from this node since the start."),
        MAXIMUM("client_p99_seconds",
                "99th percentile of the time of a call from this node since the start."),
        END,
    };
    trp_prometheus_table_begin(writer, "method", served);
    troupe_service_stats(&node->base, metrics_served_method, writer);
    trp_prometheus_table_end(writer);
    trp_prometheus_table_begin(writer, "method", called);
    troupe_proxy_stats(&node->base, metrics_called_method, writer);
    trp_prometheus_table_end(writer);
}

/* ---- entities -------------------------------------------------------------------------------- */

static void metrics_kind(void *writer, const troupe_kind_info_t *kind)
{
    trp_prometheus_row(writer, kind->name,
                       TRP_PROMETHEUS_VALUES(kind->nodes, kind->shards, kind->shards_wanted,
                                             kind->moved, kind->entities, kind->loading,
                                             kind->started, kind->failed));
}

static void metrics_kinds(trp_prometheus_t *writer, trp_node_t *node)
{
    static const trp_prometheus_family_t families[] = {
        MAXIMUM("kind_nodes", "Members that offer the kind."),
        SUM("shards_owned", "Shards that this node owns."),
        SUM("shards_wanted", "Shards that this node should own."),
        SUM("shards_moved_total", "Shards that this node has given up."),
        SUM("entities", "Entities on this node."),
        SUM("entities_loading", "Entities that are being read from the store."),
        SUM("entities_started_total", "Entities that were started."),
        SUM("entities_failed_total", "Entities that could not start, or ended with an error."),
        END,
    };
    trp_prometheus_table_begin(writer, "kind", families);
    troupe_kinds(&node->base, metrics_kind, writer);
    trp_prometheus_table_end(writer);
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
    trp_prometheus_single(writer, "troupe_durable_given_up_total",
                          "Entries that have become dead letters.", report.given_up);
}

static void metrics_store(trp_prometheus_t *writer, trp_node_t *node)
{
    static const char seconds[] = "troupe_store_commit_seconds_total";
    troupe_store_info_t store = {.size = sizeof(store)};
    if (troupe_store_info(&node->base, &store) != TROUPE_OK) {
        return;
    }
    trp_prometheus_single(writer, "troupe_store_available",
                          "1 if the node may run durable entities.", store.is_available);
    trp_prometheus_single(writer, "troupe_store_full", "1 if the store takes no new data.",
                          store.is_full);
    trp_prometheus_single(writer, "troupe_store_commits_total", "Batches that were committed.",
                          store.commits);
    trp_prometheus_family(writer, seconds, "Time that the commits took.");
    trp_prometheus_series(writer, seconds, "", "", (double)store.commit_ns / (double)TRP_NS_PER_S);
    trp_prometheus_single(writer, "troupe_store_rows_total", "Rows that were committed.",
                          store.rows);
    trp_prometheus_single(writer, "troupe_store_reads_total", "Reads from the store.", store.reads);
    trp_prometheus_single(writer, "troupe_store_errors_total", "Calls to the store that failed.",
                          store.errors);
    trp_prometheus_single(writer, "troupe_store_queue_bytes",
                          "Written by entities, and not yet committed.", store.queued_bytes);
    metrics_durable(writer, node);
}

/* ---- the whole ------------------------------------------------------------------------------- */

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
    trp_prometheus_t writer = {.out = out};
    trp_snapshot_totals_t totals;
    metrics_node(&writer, node);
    troupe_err_t err = node->cluster != NULL ? metrics_members(&writer, node) : TROUPE_OK;
    err = err == TROUPE_OK ? metrics_links(&writer, node) : err;
    pthread_mutex_lock(&monitor->collecting);
    trp_snapshot_take(monitor, NULL, &totals);
    metrics_messages(&writer, &totals);
    metrics_behaviors(&writer, monitor);
    metrics_dispatchers(&writer, monitor, &totals);
    pthread_mutex_unlock(&monitor->collecting);
    if (totals.late == 0) { /* Questions would pile up before a dispatcher that hangs. */
        metrics_gateways(&writer, node);
    }
#ifndef TRP_WITHOUT_HUB
    metrics_hubs(&writer, node->base.runtime);
#endif
#ifndef TRP_WITHOUT_NATS
    metrics_nats(&writer, node->nats);
#endif
    metrics_calls(&writer, node);
    metrics_kinds(&writer, node);
    metrics_store(&writer, node);
    metrics_program(&writer, monitor);
    return err == TROUPE_OK ? writer.error : err;
}
