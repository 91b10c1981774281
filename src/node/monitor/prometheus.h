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

#include <stdbool.h>

#include "base/buf.h"

#define TRP_PROMETHEUS_ROWS_MAX 1024u /* Of a table. The last one is "other", and has the rest. */
#define TRP_PROMETHEUS_VALUES_MAX 48u /* Of a row. */

/* One column of a table, or with `label` as many as `len`. */
typedef struct trp_prometheus_family {
    const char *name;
    const char *help;
    bool is_maximum;   /* Of two rows with one key the larger value counts, not the sum. */
    const char *label; /* A second one, beside the table's. */
    const char *(*label_value)(size_t); /* NULL or "?" for a column that is not used. */
    size_t len;
} trp_prometheus_family_t;

typedef struct trp_prometheus {
    trp_buf_t *out; /* Borrowed. */
    troupe_err_t error;
    /* The table that is open. */
    const char *label;
    const trp_prometheus_family_t *families; /* Ended by one without a name. */
    trp_buf_t rows;
} trp_prometheus_t;

/* A family and its series, one by one. `label` is "" for none. */
void trp_prometheus_family(trp_prometheus_t *writer, const char *name, const char *help);
void trp_prometheus_series(trp_prometheus_t *writer, const char *name, const char *label,
                           const char *label_value, double value);
/* `labels` are names and values in turn, ended by an empty name. */
void trp_prometheus_labelled(trp_prometheus_t *writer, const char *name, const char *const *labels,
                             uint64_t value);
/* A family of one series without labels. */
void trp_prometheus_single(trp_prometheus_t *writer, const char *name, const char *help,
                           uint64_t value);

/* A table takes its values by row, and writes them by family, as the format demands. A row's key is the value of
 * `label`. Its values are in the order of the families. */
void trp_prometheus_table_begin(trp_prometheus_t *writer, const char *label,
                                const trp_prometheus_family_t *families);
void trp_prometheus_row(trp_prometheus_t *writer, const char *key,
                        const uint64_t values[TRP_PROMETHEUS_VALUES_MAX]);
void trp_prometheus_table_end(trp_prometheus_t *writer);

/* The values of a row, with zeros for the rest. */
#define TRP_PROMETHEUS_VALUES(...) ((const uint64_t[TRP_PROMETHEUS_VALUES_MAX]){__VA_ARGS__})

#endif
