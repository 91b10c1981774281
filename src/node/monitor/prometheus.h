/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes the text format of Prometheus. The first error is kept, and everything after it does nothing.
 *
 * A family whose name ends in "_total" is a counter, and any other a gauge. In a table, the values of a family whose
 * name has "_seconds" are given in nanoseconds.
 *
 * Thread rule: a writer belongs to its thread. */

#ifndef TROUPE_NODE_MONITOR_PROMETHEUS_H
#define TROUPE_NODE_MONITOR_PROMETHEUS_H

#include <troupe/monitor.h>

#include "node/monitor/counters.h"

/* For each table. The last row is "other", and has the rest. */
constexpr uint32_t TRP_PROMETHEUS_ROWS_MAX = 1024;
constexpr uint32_t TRP_PROMETHEUS_TABLES_MAX = 32;

typedef struct trp_prometheus_table {
    const trp_field_t *fields;
    const char *label;
    trp_buf_t rows;
} trp_prometheus_table_t;

typedef struct trp_prometheus {
    trp_buf_t *out; /* Borrowed. */
    troupe_err_t error;
    bool is_dispatcher_late; /* If set, ask no dispatcher, because the questions would pile up. */
    trp_prometheus_table_t tables[TRP_PROMETHEUS_TABLES_MAX];
} trp_prometheus_t;

/* A family and its series, one by one. `label` is "" for none. */
void trp_prometheus_family(trp_prometheus_t *writer, const char *name, const char *help);
void trp_prometheus_series(trp_prometheus_t *writer, const char *name, const char *label, const char *label_value,
                           double value);
/* `labels` are names and values in turn, ended by an empty name. */
void trp_prometheus_labelled(trp_prometheus_t *writer, const char *name, const char *const *labels, uint64_t value);

/* Writes a meter's series. With `help`, it begins their family. */
void trp_prometheus_meter(trp_prometheus_t *writer, const char *name, const char *help, const troupe_meter_t *meter);

/* Adds a record to the row of that table in which `label` has the value `key`. Both are "" for no label. */
void trp_prometheus_add(trp_prometheus_t *writer, const trp_field_t *fields, const char *label, const char *key,
                        const void *record);
/* Writes the tables by family, as the format demands, and frees them. */
void trp_prometheus_finish(trp_prometheus_t *writer);

/* Adds a computed value, which is in no table of counters, to `writer`. */
#define TRP_METRIC(kind, metric, label, key, value, help)                                                              \
    do {                                                                                                               \
        static const trp_field_t fields[2] = {{TRP_FIELD_##kind, nullptr, metric, help, .size = 8}};                   \
        const uint64_t metric_value = (value);                                                                         \
        trp_prometheus_add(writer, fields, label, key, &metric_value);                                                 \
    } while (0)

#endif
