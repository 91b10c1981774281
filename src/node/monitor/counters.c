/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/counters.h"

#include <troupe/backplane.h>
#include <troupe/hub.h>
#include <troupe/traffic.h>

#include "nats/listener.h"
#include "node/monitor/snapshot.h"
#include "rpc/stats/server_stats.h"

#define FIELD(kind, field, reason, ...)                                                            \
    {                                                                                              \
        kind, __VA_ARGS__, offsetof(RECORD, field), sizeof(__typeof__(((RECORD *)0)->field)),      \
            reason                                                                                 \
    }
#define SUM(field, key, metric, help) FIELD(TRP_FIELD_SUM, field, NULL, key, metric, help)
#define MAXIMUM(field, key, metric, help) FIELD(TRP_FIELD_MAXIMUM, field, NULL, key, metric, help)
#define TIMES(field, metric, help) FIELD(TRP_FIELD_TIMES, field, NULL, NULL, metric, help)
#define ARRAY(field, reason, ...) FIELD(TRP_FIELD_SUM, field, reason, __VA_ARGS__)
#define KEY_AS(field, key) SUM(field, key, NULL, NULL)
#define KEY(field) KEY_AS(field, #field)

static const char *counters_drop(size_t reason)
{
    return troupe_drop_text((troupe_drop_t)reason);
}

static const char *counters_unsent(size_t reason)
{
    return troupe_unsent_name((troupe_unsent_t)reason);
}

static const char *counters_end(size_t end)
{
    return end != TROUPE_SESSION_OPEN ? troupe_session_end_name((troupe_session_end_t)end) : NULL;
}

#define RECORD trp_node_record_t
const trp_field_t trp_node_counters[] = {
    SUM(started_ns, NULL, "start_time_seconds",
        "When this incarnation of the node started, in Unix time."),
    SUM(is_up, NULL, "node_up", "1 if the node is a working member of its cluster."),
    SUM(message_bytes, "memory_bytes", "message_memory_bytes", "Memory that messages take."),
    SUM(memory_limit, "memory_limit", "message_memory_limit_bytes", "The option limits.memory."),
    SUM(process_bytes, "process_bytes", "process_memory_bytes", "Resident memory of the process."),
    KEY(link_bytes),
    KEY_AS(totals.actor_bytes, "actor_bytes"),
    KEY(other_bytes),
    KEY_AS(totals.actors, "actors"),
    SUM(totals.subscriptions, "subscriptions", "subscriptions",
        "Subscriptions of this node's actors and inboxes."),
    KEY_AS(totals.waiting, "waiting_senders"),
    SUM(totals.spawned, NULL, "actors_spawned_total", "Actors that were started."),
    SUM(incidents.totals[TRP_INCIDENT_MEMBER_LOST], NULL, "members_lost_total",
        "Members that were declared down."),
    SUM(incidents.totals[TRP_INCIDENT_ACTOR_STOPPED], NULL, "actors_stopped_by_failure_total",
        "Failed actors that were not restarted."),
    SUM(incidents.totals[TRP_INCIDENT_ACTOR_FAILED], NULL, "actor_failures_total",
        "Callbacks that returned an error."),
    SUM(incidents.totals[TRP_INCIDENT_ACTOR_RESTARTED], NULL, "actor_restarts_total",
        "Restarts by supervisors."),
    TIMES(request_times, "request_seconds",
          "Time from a request over a topic to its reply or failure."),
    SUM(pubsub.topics, NULL, "topics", "Topics that the node keeps a record of."),
    SUM(pubsub.names, NULL, "topic_names", "Names of topics, groups and patterns in use."),
    SUM(names_max, NULL, "topic_names_limit", "The option pubsub.names_max."),
    {0},
};
#undef RECORD

#define RECORD troupe_stats_t
const trp_field_t trp_runtime_counters[] = {
    KEY(actors),     KEY(spawned),         KEY(asks),    KEY(timers),      KEY(parked),
    KEY(pool_bytes), KEY(pool_kept_bytes), KEY(wakeups), KEY(dispatchers), {0},
};
#undef RECORD

#define RECORD troupe_flow_t
const trp_field_t trp_message_counters[] = {
    SUM(made, "made", "messages_made_total", "Messages made on this node, one for each receiver."),
    SUM(received, "received", "messages_received_total", "Messages from other nodes."),
    SUM(taken, "taken", "messages_taken_total", "Messages that actors of this node have handled."),
    SUM(handed_over, "handed_over", "messages_handed_over_total",
        "Messages that other nodes have acknowledged."),
    KEY(in_flight),
    ARRAY(dropped, counters_drop, "dropped", "messages_dropped_total",
          "Messages that were not delivered."),
    {0},
};
#undef RECORD

#define RECORD trp_snapshot_behavior_t
const trp_field_t trp_behavior_counters[] = {
    SUM(actors, NULL, "actors", "Actors that are alive."),
    SUM(size, NULL, "actor_memory_bytes", "Actors and their states, without what they allocate."),
    SUM(mail, NULL, "mailbox_messages", "Messages in mailboxes."),
    SUM(mail_size, NULL, "mailbox_bytes", "Bytes of the bodies of large messages in mailboxes."),
    SUM(stash_size, NULL, "stash_bytes", "Bytes of stashed bodies."),
    MAXIMUM(mail_max, NULL, "mailbox_fullest_messages", "Messages in the fullest mailbox."),
    SUM(waiting, NULL, "parked_senders", "Actors that wait until a receiver or a link has room."),
    SUM(slow, NULL, "slow_receivers", "Actors that do not keep up with their mail."),
    {0},
};
#undef RECORD

#define RECORD troupe_topic_info_t
const trp_field_t trp_topic_counters[] = {
    KEY(subscribers_here), KEY(subscribers_others), KEY(nodes), KEY(groups), {0},
};
#undef RECORD

#define RECORD trp_link_peer_info_t
const trp_field_t trp_link_counters[] = {
    MAXIMUM(is_stalled, "is_stalled", "link_stalled",
            "1 if the peer takes nothing of what waits for it."),
    MAXIMUM(rtt_ns, NULL, "link_round_trip_seconds", "Of the last ping."),
    SUM(messages_out, "messages_out", "link_sent_messages_total", "Messages to the peer."),
    SUM(bytes_out, "bytes_out", "link_sent_bytes_total", "Bytes to the peer."),
    KEY(frames_out),
    SUM(messages_in, "messages_in", "link_received_messages_total", "Messages from the peer."),
    SUM(bytes_in, "bytes_in", "link_received_bytes_total", "Bytes from the peer."),
    KEY(frames_in),
    SUM(queue_bytes, "queue_bytes", "link_queue_bytes",
        "Accepted for the peer, and not yet acknowledged."),
    KEY(credit_bytes),
    SUM(sessions, "sessions", "link_sessions_total", "Sessions that were established."),
    KEY(queue_full),
    KEY(unknown_types),
    KEY(protocol_errors),
    KEY_AS(strays, "stray_frames"),
    KEY(unknown_frames),
    {0},
};
#undef RECORD

#define RECORD troupe_traffic_t
const trp_field_t trp_traffic_counters[] = {
    SUM(sessions, "sessions", "gateway_sessions", "Open sessions of a listener or connector."),
    SUM(frames_in, "frames_in", "gateway_received_frames_total", "Frames from clients."),
    SUM(frames_out, "frames_out", "gateway_sent_frames_total",
        "Frames that were accepted for clients."),
    SUM(frames_refused, "frames_refused", "gateway_refused_frames_total",
        "Frames that were not accepted for clients."),
    SUM(bytes_in, "bytes_in", "gateway_received_bytes_total", "Bytes from clients."),
    SUM(bytes_out, "bytes_out", "gateway_sent_bytes_total", "Bytes to clients."),
    SUM(waiting_size, "waiting", "gateway_queue_bytes", "Bytes that wait for clients."),
    KEY_AS(sent.written, "frames_written"),
    KEY_AS(sent.waiting, "frames_waiting"),
    ARRAY(sent.unsent, counters_unsent, "unsent", "gateway_dropped_frames_total",
          "Frames that were accepted and never sent."),
    {0},
};
#undef RECORD

#define RECORD troupe_listener_info_t
const trp_field_t trp_listener_counters[] = {
    KEY_AS(is_draining, "draining"),
    KEY(cut),
    KEY(crowded),
    KEY(accepted),
    SUM(refused, "refused", "gateway_refused_connections_total",
        "Connections that were closed at once."),
    SUM(handshakes_failed, "handshakes_failed", "gateway_failed_handshakes_total",
        "Of TLS or WebSocket."),
    KEY(handshakes_delayed),
    ARRAY(ended, counters_end, NULL, "gateway_ended_sessions_total", "Sessions that have ended."),
    {0},
};
#undef RECORD

#define RECORD troupe_datagram_drops_t
const trp_field_t trp_datagram_counters[] = {
    KEY(busy),    KEY(bad),   KEY(unsent),      KEY(truncated),
    KEY(overrun), KEY(hasty), KEY(unconfirmed), {0},
};
#undef RECORD

#define RECORD troupe_hub_info_t
const trp_field_t trp_hub_counters[] = {
    SUM(connections, "connections", "hub_connections", "Open connections."),
    SUM(requests, "requests", "hub_requests_total", "Requests of clients."),
    KEY(succeeded),
    SUM(rejected, "rejected", "hub_rejected_requests_total",
        "Requests that ended in an error of the program."),
    SUM(broadcasts, "broadcasts", "hub_broadcasts_total", "Broadcasts made on this node."),
    SUM(deliveries, "deliveries", "hub_deliveries_total",
        "Broadcasts put into a connection's output."),
    ARRAY(errors, NULL, NULL, "hub_failed_requests_total",
          "Requests that ended in an error of the hub."),
    {0},
};
#undef RECORD

#define RECORD troupe_hub_info_t
const trp_field_t trp_hub_fault_counters[] = {
    KEY(abandoned),
    KEY(refused),
    SUM(undelivered, "undelivered", "hub_undelivered_total",
        "Broadcasts that missed a connection, as it was ending."),
    SUM(dropped, "dropped", "hub_dropped_broadcasts_total",
        "Broadcasts that could not be passed on."),
    SUM(cut, "cut", "hub_slow_clients_total",
        "Connections that were closed because they did not read."),
    KEY(floods),
    {0},
};
#undef RECORD

#define RECORD troupe_backplane_info_t
const trp_field_t trp_backplane_counters[] = {
    KEY(outages),
    SUM(gaps, "gaps", "hub_backplane_gaps_total",
        "Times that broadcasts of other nodes may have been missed."),
    KEY(published),
    KEY(lost),
    KEY(unsent),
    KEY(rejected),
    KEY(received),
    KEY(delivered),
    KEY(queued),
    KEY(delivering),
    {0},
};
#undef RECORD

#define RECORD trp_nats_record_t
const trp_field_t trp_nats_counters[] = {
    SUM(counts[TRP_NATS_CLIENTS], "clients", "nats_clients", "Connections of NATS clients."),
    SUM(counts[TRP_NATS_SUBSCRIPTIONS], "subscriptions", "nats_subscriptions",
        "Subscriptions of NATS clients."),
    SUM(counts[TRP_NATS_RECEIVED], "received", "nats_received_total",
        "Messages from NATS clients."),
    SUM(counts[TRP_NATS_SENT], "sent", "nats_sent_total", "Messages to NATS clients."),
    SUM(counts[TRP_NATS_WITHHELD], "withheld", "nats_withheld_total",
        "Messages that a NATS client may not get, or that the protocol cannot carry."),
    ARRAY(errors, NULL, "errors", NULL, NULL),
#ifndef TRP_WITHOUT_NATS
    ARRAY(errors, trp_nats_error_label, NULL, "nats_errors_total",
          "Errors that NATS clients were sent."),
#endif
    {0},
};
#undef RECORD

#define RECORD trp_method_report_t
const trp_field_t trp_server_counters[] = {
    SUM(served.calls, "calls", "server_calls_total", "Calls that this node began to serve."),
    SUM(served.errors, "errors", "server_errors_total", "Served calls that ended in an error."),
    KEY_AS(served.bytes_in, "bytes_in"),
    KEY_AS(served.bytes_out, "bytes_out"),
    MAXIMUM(served.p50_ns, "p50_ns", "server_p50_seconds",
            "Median time of a served call since the start."),
    MAXIMUM(served.p99_ns, "p99_ns", "server_p99_seconds",
            "99th percentile of the time of a served call since the start."),
    KEY_AS(served.cancelled, "cancelled"),
    KEY_AS(served.expired, "expired"),
    TIMES(times, "server_call_seconds",
          "Time from the start of a call to its reply, of one call in eight."),
    {0},
};
#undef RECORD

#define RECORD trp_method_report_t
const trp_field_t trp_client_counters[] = {
    SUM(called.calls, "calls", "client_calls_total", "Calls from this node that have ended."),
    SUM(called.errors, "errors", "client_errors_total",
        "Calls from this node that ended in an error."),
    SUM(called.retries, "retries", "client_retries_total", "Times that a call was sent again."),
    KEY_AS(called.bytes_out, "bytes_out"),
    KEY_AS(called.bytes_in, "bytes_in"),
    MAXIMUM(called.p50_ns, "p50_ns", "client_p50_seconds",
            "Median time of a call from this node since the start."),
    MAXIMUM(called.p99_ns, "p99_ns", "client_p99_seconds",
            "99th percentile of the time of a call from this node since the start."),
    TIMES(times, "client_call_seconds", "Time from a call to its result, of one call in eight."),
    {0},
};
#undef RECORD

#define RECORD troupe_kind_info_t
const trp_field_t trp_kind_counters[] = {
    MAXIMUM(nodes, "nodes", "kind_nodes", "Members that offer the kind."),
    SUM(shards, "shards", "shards_owned", "Shards that this node owns."),
    SUM(shards_wanted, "shards_wanted", "shards_wanted", "Shards that this node should own."),
    SUM(entities, "entities", "entities", "Entities on this node."),
    SUM(loading, "loading", "entities_loading", "Entities that are being read from the store."),
    SUM(started, "started", "entities_started_total", "Entities that were started."),
    SUM(failed, "failed", "entities_failed_total",
        "Entities that could not start, or ended with an error."),
    SUM(moved, "moved", "shards_moved_total", "Shards that this node has given up."),
    {0},
};
#undef RECORD

#define RECORD troupe_store_info_t
const trp_field_t trp_store_counters[] = {
    SUM(is_available, NULL, "store_available", "1 if the node may run durable entities."),
    SUM(is_full, NULL, "store_full", "1 if the store takes no new data."),
    SUM(commits, "commits", "store_commits_total", "Batches that were committed."),
    SUM(commit_ns, NULL, "store_commit_seconds_total", "Time that the commits took."),
    SUM(rows, "rows", "store_rows_total", "Rows that were committed."),
    SUM(reads, "reads", "store_reads_total", "Reads from the store."),
    SUM(errors, "errors", "store_errors_total", "Calls to the store that failed."),
    SUM(queued_bytes, "queue_bytes", "store_queue_bytes",
        "Written by entities, and not yet committed."),
    {0},
};
#undef RECORD

uint64_t trp_counters_read(const trp_field_t *field, const void *record, size_t index)
{
    const void *at = (const char *)record + field->offset;
    if (field->size < sizeof(uint64_t)) {
        return field->size == sizeof(bool) ? *(const bool *)at : *(const uint32_t *)at;
    }
    uint64_t value = ((const uint64_t *)at)[index];
    for (size_t i = 1; field->reason == NULL && i < field->size / sizeof(value); i++) {
        value += ((const uint64_t *)at)[i];
    }
    return value;
}

const trp_nats_record_t *trp_counters_read_nats(const trp_nats_t *nats, trp_nats_record_t *record)
{
    for (size_t i = 0; nats != NULL && i < TRP_NATS_COUNTER_LEN; i++) {
        record->counts[i] = trp_nats_counter(nats, i);
    }
    return record;
}

void trp_counters_write(trp_json_t *json, const trp_field_t *table, const void *record)
{
    for (const trp_field_t *field = table; field->kind != TRP_FIELD_END; field++) {
        if (field->key != NULL && field->reason != NULL) {
            trp_json_object_begin(json, field->key);
            for (size_t i = 0; i < field->size / sizeof(uint64_t); i++) {
                trp_json_u64(json, field->reason(i), trp_counters_read(field, record, i));
            }
            trp_json_object_end(json);
        } else if (field->key != NULL && field->size == sizeof(bool)) {
            trp_json_bool(json, field->key, trp_counters_read(field, record, 0) != 0);
        } else if (field->key != NULL) {
            trp_json_u64(json, field->key, trp_counters_read(field, record, 0));
        }
    }
}

void trp_counters_write_object(trp_json_t *json, const char *key, const trp_field_t *table,
                               const void *record)
{
    trp_json_object_begin(json, key);
    trp_counters_write(json, table, record);
    trp_json_object_end(json);
}
