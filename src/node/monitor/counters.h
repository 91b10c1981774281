/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The counters of each module, as tables. A table describes the fields of one struct, its *record*: their keys in the
 * JSON of the admin socket and the dashboard, and their metrics.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_NODE_MONITOR_COUNTERS_H
#define TROUPE_NODE_MONITOR_COUNTERS_H

#include "base/json_writer.h"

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
    /* The size of the field: a bool, a uint32_t, a uint64_t, or an array of uint64_t. */
    size_t size;
    /* Names an array's element, or returns NULL to skip it. Without this function, the elements are added up. */
    const char *(*reason)(size_t index);
} trp_field_t;

/* The rows of a table, for the struct that the macro RECORD names. */
#define TRP_FIELD(kind, field, reason, ...)                                                                            \
    {kind, __VA_ARGS__, offsetof(RECORD, field), sizeof(typeof(((RECORD *)0)->field)), reason}
#define TRP_SUM(field, key, metric, help) TRP_FIELD(TRP_FIELD_SUM, field, nullptr, key, metric, help)
#define TRP_MAXIMUM(field, key, metric, help) TRP_FIELD(TRP_FIELD_MAXIMUM, field, nullptr, key, metric, help)
#define TRP_TIMES(field, metric, help) TRP_FIELD(TRP_FIELD_TIMES, field, nullptr, nullptr, metric, help)
#define TRP_ARRAY(field, reason, ...) TRP_FIELD(TRP_FIELD_SUM, field, reason, __VA_ARGS__)
#define TRP_KEY_AS(field, key) TRP_SUM(field, key, nullptr, nullptr)
#define TRP_KEY(field) TRP_KEY_AS(field, #field)

extern const trp_field_t trp_node_counters[];     /* trp_node_record_t */
extern const trp_field_t trp_runtime_counters[];  /* troupe_stats_t */
extern const trp_field_t trp_message_counters[];  /* troupe_flow_t */
extern const trp_field_t trp_behavior_counters[]; /* trp_snapshot_behavior_t */
extern const trp_field_t trp_topic_counters[];    /* troupe_topic_info_t */
extern const trp_field_t trp_link_counters[];     /* trp_link_peer_info_t */

/* `index` is 0, unless the field has reasons. */
uint64_t trp_counters_read(const trp_field_t *field, const void *record, size_t index);
void trp_counters_write(trp_json_t *json, const trp_field_t *table, const void *record);
void trp_counters_write_object(trp_json_t *json, const char *key, const trp_field_t *table, const void *record);

#endif
