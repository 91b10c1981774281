/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The counters of each module, as tables. A table describes the fields of one struct, its *record*: their keys in the
 * JSON of the admin socket and the dashboard, and their metrics.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_NODE_MONITOR_COUNTERS_H
#define TROUPE_NODE_MONITOR_COUNTERS_H

#include "base/json_writer.h"
#include "nats/options.h"

typedef enum trp_field_kind {
    TRP_FIELD_END,
    TRP_FIELD_SUM, /* Records with the same label are added up. */
    TRP_FIELD_MAXIMUM,
    TRP_FIELD_TIMES, /* A pointer to a trp_histogram_t. */
} trp_field_kind_t;

typedef struct trp_field {
    trp_field_kind_t kind;
    const char *key;    /* NULL: not in JSON. */
    const char *metric; /* Without "troupe_". NULL: none. */
    const char *help;
    size_t offset;
    size_t size; /* Of a bool, a uint32_t, a uint64_t, or an array of uint64_t. */
    /* Names an array's element, or returns NULL to skip it. Without this function, the elements are added up. */
    const char *(*reason)(size_t index);
} trp_field_t;

typedef union trp_nats_record {
    uint64_t counts[TRP_NATS_COUNTER_LEN];
    uint64_t errors[TRP_NATS_ERROR_LEN];
} trp_nats_record_t;

extern const trp_field_t trp_node_counters[];      /* trp_node_record_t */
extern const trp_field_t trp_runtime_counters[];   /* troupe_stats_t */
extern const trp_field_t trp_message_counters[];   /* troupe_flow_t */
extern const trp_field_t trp_behavior_counters[];  /* trp_snapshot_behavior_t */
extern const trp_field_t trp_topic_counters[];     /* troupe_topic_info_t */
extern const trp_field_t trp_link_counters[];      /* trp_link_peer_info_t */
extern const trp_field_t trp_traffic_counters[];   /* troupe_traffic_t */
extern const trp_field_t trp_listener_counters[];  /* troupe_listener_info_t */
extern const trp_field_t trp_datagram_counters[];  /* troupe_datagram_drops_t */
extern const trp_field_t trp_hub_counters[];       /* troupe_hub_info_t */
extern const trp_field_t trp_hub_fault_counters[]; /* troupe_hub_info_t */
extern const trp_field_t trp_backplane_counters[]; /* troupe_backplane_info_t */
extern const trp_field_t trp_nats_counters[];      /* trp_nats_record_t */
extern const trp_field_t trp_server_counters[];    /* trp_method_report_t */
extern const trp_field_t trp_client_counters[];    /* trp_method_report_t */
extern const trp_field_t trp_kind_counters[];      /* troupe_kind_info_t */
extern const trp_field_t trp_store_counters[];     /* troupe_store_info_t */

/* `index` is 0, unless the field has reasons. */
uint64_t trp_counters_read(const trp_field_t *field, const void *record, size_t index);
const trp_nats_record_t *trp_counters_read_nats(const trp_nats_t *nats, trp_nats_record_t *record);
void trp_counters_write(trp_json_t *json, const trp_field_t *table, const void *record);
void trp_counters_write_object(trp_json_t *json, const char *key, const trp_field_t *table,
                               const void *record);

#endif
