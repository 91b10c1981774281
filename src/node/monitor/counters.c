/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/counters.h"

#include "node/monitor/snapshot.h"

static const char *counters_drop(size_t reason)
{
    return troupe_drop_text((troupe_drop_t)reason);
}

#define RECORD trp_node_record_t
const trp_field_t trp_node_counters[] = {
    TRP_SUM(started_ns, nullptr, "start_time_seconds", "When this incarnation of the node started, in Unix time."),
    TRP_SUM(is_up, nullptr, "node_up", "1 if the node is a working member of its cluster."),
    TRP_SUM(is_away, nullptr, "node_away", "1 while a guest has no server."),
    TRP_SUM(reconnects, nullptr, "node_reconnects_total", "Times that this guest has joined again."),
    TRP_SUM(message_bytes, "memory_bytes", "message_memory_bytes", "Memory that messages take."),
    TRP_SUM(memory_limit, "memory_limit", "message_memory_limit_bytes", "The option limits.memory."),
    TRP_SUM(process_bytes, "process_bytes", "process_memory_bytes", "Resident memory of the process."),
    TRP_KEY(link_bytes),
    TRP_KEY_AS(totals.actor_bytes, "actor_bytes"),
    TRP_KEY(other_bytes),
    TRP_KEY_AS(totals.actors, "actors"),
    TRP_SUM(totals.subscriptions, "subscriptions", "subscriptions", "Subscriptions of this node's actors and inboxes."),
    TRP_KEY_AS(totals.waiting, "waiting_senders"),
    TRP_SUM(totals.spawned, nullptr, "actors_spawned_total", "Actors that were started."),
    TRP_SUM(incidents.totals[TRP_INCIDENT_MEMBER_LOST], nullptr, "members_lost_total",
            "Members that were declared down."),
    TRP_SUM(incidents.totals[TRP_INCIDENT_ACTOR_STOPPED], nullptr, "actors_stopped_by_failure_total",
            "Failed actors that were not restarted."),
    TRP_SUM(incidents.totals[TRP_INCIDENT_ACTOR_FAILED], nullptr, "actor_failures_total",
            "Callbacks that returned an error."),
    TRP_SUM(incidents.totals[TRP_INCIDENT_ACTOR_RESTARTED], nullptr, "actor_restarts_total",
            "Restarts by supervisors."),
    TRP_SUM(skipped_fields, nullptr, "skipped_fields_total",
            "Messages in JSON with a field that their reader has skipped."),
    TRP_TIMES(request_times, "request_seconds", "Time from a request over a topic to its reply or failure."),
    TRP_SUM(pubsub.topics, nullptr, "topics", "Topics that the node keeps a record of."),
    TRP_SUM(pubsub.last_values, nullptr, "last_values", "Last values that the node keeps."),
    TRP_SUM(pubsub.last_values_size, nullptr, "last_values_bytes",
            "Memory of the last values. New topics fail from 1/8 of limits.memory."),
    TRP_SUM(pubsub.names, nullptr, "topic_names", "Names of topics, groups and patterns in use."),
    TRP_SUM(names_max, nullptr, "topic_names_limit", "The option pubsub.names_max."),
    {0},
};
#undef RECORD

#define RECORD troupe_stats_t
const trp_field_t trp_runtime_counters[] = {
    TRP_KEY(actors),     TRP_KEY(spawned),         TRP_KEY(asks),    TRP_KEY(timers),      TRP_KEY(parked),
    TRP_KEY(pool_bytes), TRP_KEY(pool_kept_bytes), TRP_KEY(wakeups), TRP_KEY(dispatchers), {0},
};
#undef RECORD

#define RECORD troupe_flow_t
const trp_field_t trp_message_counters[] = {
    TRP_SUM(made, "made", "messages_made_total", "Messages made on this node, one for each receiver."),
    TRP_SUM(received, "received", "messages_received_total", "Messages from other nodes."),
    TRP_SUM(taken, "taken", "messages_taken_total", "Messages that actors of this node have handled."),
    TRP_SUM(handed_over, "handed_over", "messages_handed_over_total", "Messages that other nodes have acknowledged."),
    TRP_KEY(in_flight),
    TRP_ARRAY(dropped, counters_drop, "dropped", "messages_dropped_total", "Messages that were not delivered."),
    {0},
};
#undef RECORD

#define RECORD trp_snapshot_behavior_t
const trp_field_t trp_behavior_counters[] = {
    TRP_SUM(actors, nullptr, "actors", "Actors that are alive."),
    TRP_SUM(size, nullptr, "actor_memory_bytes", "Actors and their states, without what they allocate."),
    TRP_SUM(mail, nullptr, "mailbox_messages", "Messages in mailboxes."),
    TRP_SUM(mail_size, nullptr, "mailbox_bytes", "Bytes of the bodies of large messages in mailboxes."),
    TRP_SUM(stash_size, nullptr, "stash_bytes", "Bytes of stashed bodies."),
    TRP_MAXIMUM(mail_max, nullptr, "mailbox_fullest_messages", "Messages in the fullest mailbox."),
    TRP_SUM(waiting, nullptr, "parked_senders", "Actors that wait until a receiver or a link has room."),
    TRP_SUM(slow, nullptr, "slow_receivers", "Actors that do not keep up with their mail."),
    {0},
};
#undef RECORD

#define RECORD troupe_topic_info_t
const trp_field_t trp_topic_counters[] = {
    TRP_KEY(subscribers_here), TRP_KEY(subscribers_others), TRP_KEY(nodes), TRP_KEY(groups), {0},
};
#undef RECORD

#define RECORD trp_link_peer_info_t
const trp_field_t trp_link_counters[] = {
    TRP_MAXIMUM(is_stalled, "is_stalled", "link_stalled", "1 if the peer accepts none of its queued messages."),
    TRP_MAXIMUM(rtt_ns, nullptr, "link_round_trip_seconds", "Of the last ping."),
    TRP_SUM(messages_out, "messages_out", "link_sent_messages_total", "Messages to the peer."),
    TRP_SUM(bytes_out, "bytes_out", "link_sent_bytes_total", "Bytes to the peer."),
    TRP_KEY(frames_out),
    TRP_SUM(bytes_relayed, "bytes_relayed", "link_relayed_bytes_total",
            "Bytes to the peer that are for a third node, or from one."),
    TRP_SUM(messages_in, "messages_in", "link_received_messages_total", "Messages from the peer."),
    TRP_SUM(bytes_in, "bytes_in", "link_received_bytes_total", "Bytes from the peer."),
    TRP_KEY(frames_in),
    TRP_SUM(queue_bytes, "queue_bytes", "link_queue_bytes", "Accepted for the peer, and not yet acknowledged."),
    TRP_KEY(credit_bytes),
    TRP_SUM(sessions, "sessions", "link_sessions_total", "Sessions that were established."),
    TRP_MAXIMUM(is_direct, nullptr, "link_direct", "1 if messages to the peer use a direct lane."),
    TRP_SUM(direct_fallbacks, "direct_fallbacks", "link_direct_fallbacks_total",
            "Direct lanes to the peer that failed while they were open."),
    TRP_SUM(bodies_shared, "bodies_shared", "link_shared_bodies_total",
            "Large bodies that the peer has received as shared memory."),
    TRP_SUM(bodies_chunked, "bodies_chunked", "link_chunked_bodies_total",
            "Large bodies that the peer has received in chunks."),
    TRP_KEY(queue_full),
    TRP_KEY(unknown_types),
    TRP_KEY(protocol_errors),
    TRP_KEY_AS(strays, "stray_frames"),
    TRP_KEY(unknown_frames),
    {0},
};
#undef RECORD

uint64_t trp_counters_read(const trp_field_t *field, const void *record, size_t index)
{
    const void *at = (const char *)record + field->offset;
    if (field->size == sizeof(bool)) {
        return *(const bool *)at;
    }
    if (field->size < sizeof(uint64_t)) {
        return *(const uint32_t *)at;
    }

    uint64_t value = ((const uint64_t *)at)[index];
    for (size_t i = 1; field->reason == nullptr && i < field->size / sizeof(value); i++) {
        value += ((const uint64_t *)at)[i];
    }
    return value;
}

void trp_counters_write(trp_json_t *json, const trp_field_t *table, const void *record)
{
    for (const trp_field_t *field = table; field->kind != TRP_FIELD_END; field++) {
        if (field->key == nullptr) {
            continue;
        }

        if (field->reason != nullptr) {
            trp_json_object_begin(json, field->key);
            for (size_t i = 0; i < field->size / sizeof(uint64_t); i++) {
                trp_json_u64(json, field->reason(i), trp_counters_read(field, record, i));
            }
            trp_json_object_end(json);
        } else if (field->size == sizeof(bool)) {
            trp_json_bool(json, field->key, trp_counters_read(field, record, 0) != 0);
        } else {
            trp_json_u64(json, field->key, trp_counters_read(field, record, 0));
        }
    }
}

void trp_counters_write_object(trp_json_t *json, const char *key, const trp_field_t *table, const void *record)
{
    trp_json_object_begin(json, key);
    trp_counters_write(json, table, record);
    trp_json_object_end(json);
}
