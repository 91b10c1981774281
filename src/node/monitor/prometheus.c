/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/prometheus.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "base/assert.h"
#include "base/clock.h"
#include "base/histogram.h"
#include "base/number.h"
#include "base/text.h"
#include "node/monitor/state.h"

constexpr size_t KEY_SIZE = 320;
constexpr uint32_t VALUES_MAX = 48;
/* The bounds of a histogram double from 2^14 ns, which is 16 us, to 34 s. */
constexpr uint32_t BUCKET_FIRST = 14;
constexpr uint32_t BUCKETS = 22; /* In a row, the count and the sum follow them. */

typedef struct row {
    char key[KEY_SIZE];
    uint64_t values[VALUES_MAX];
} row_t;

static void put(trp_prometheus_t *writer, const char *text)
{
    if (writer->error == TROUPE_OK) {
        writer->error = trp_buf_append_string(writer->out, text);
    }
}

/* `specials` are the characters that need a backslash. */
static void put_escaped(trp_prometheus_t *writer, const char *text, const char *specials)
{
    while (*text != '\0' && writer->error == TROUPE_OK) {
        const size_t size = strcspn(text, specials);
        writer->error = trp_buf_append(writer->out, text, size);
        text += size;

        if (*text != '\0') {
            char escape[] = {'\\', *text, '\0'};
            if (*text == '\n') {
                escape[1] = 'n';
            }
            put(writer, escape);
            text++;
        }
    }
}

/* `labels` are names and values in turn, ended by an empty name. */
static void put_series(trp_prometheus_t *writer, const char *name, const char *const *labels, const char *number)
{
    put(writer, name);
    for (size_t i = 0; labels[i][0] != '\0'; i += 2) {
        put(writer, i == 0 ? "{" : ",");
        put(writer, labels[i]);
        put(writer, "=\"");
        put_escaped(writer, labels[i + 1], "\\\n\"");
        put(writer, "\"");
    }
    if (labels[0][0] != '\0') {
        put(writer, "}");
    }

    put(writer, " ");
    put(writer, number);
    put(writer, "\n");
}

static void put_family(trp_prometheus_t *writer, const char *name, const char *help, const char *type)
{
    put(writer, "# HELP ");
    put(writer, name);
    put(writer, " ");
    put_escaped(writer, help, "\\\n");
    put(writer, "\n# TYPE ");
    put(writer, name);
    put(writer, type);
}

void trp_prometheus_family(trp_prometheus_t *writer, const char *name, const char *help)
{
    const char *suffix = strrchr(name, '_');
    const bool is_counter = suffix != nullptr && strcmp(suffix, "_total") == 0;
    put_family(writer, name, help, is_counter ? " counter\n" : " gauge\n");
}

static const char *format_double(char out[32], double value, int digits)
{
    if (isnan(value)) {
        return "NaN";
    }

    (void)trp_text_format(out, 32, "%.*g", digits, value);
    char *comma = strchr(out, ','); /* The decimal sign of the program's locale. */
    if (comma != nullptr) {
        *comma = '.';
    }
    return out;
}

void trp_prometheus_series(trp_prometheus_t *writer, const char *name, const char *label, const char *label_value,
                           double value)
{
    char number[32];
    put_series(writer, name, (const char *const[]){label, label_value, ""}, format_double(number, value, 17));
}

void trp_prometheus_labelled(trp_prometheus_t *writer, const char *name, const char *const *labels, uint64_t value)
{
    char number[32];
    (void)trp_text_format(number, sizeof(number), "%llu", (unsigned long long)value);
    put_series(writer, name, labels, number);
}

void trp_prometheus_meter(trp_prometheus_t *writer, const char *name, const char *help, const troupe_meter_t *meter)
{
    /* `last` is the place for a bucket's bound. An empty name there ends the labels before it. */
    const char *labels[2 * TROUPE_METER_LABELS_MAX + 3];
    const char **last = labels;
    for (size_t i = 0; i < meter->label_len; i++) {
        *last++ = meter->labels[i].name;
        *last++ = meter->labels[i].value;
    }
    last[0] = "";
    last[2] = "";

    char number[32];
    const double value = atomic_load_explicit(&meter->value, memory_order_relaxed);
    if (meter->bound_len == 0) {
        if (help != nullptr) {
            trp_prometheus_family(writer, name, help);
        }
        put_series(writer, name, labels, format_double(number, value, 17));
        return;
    }

    if (help != nullptr) {
        put_family(writer, name, help, " histogram\n");
    }

    uint64_t count = 0;
    last[0] = "le";
    for (size_t i = 0; i <= meter->bound_len; i++) {
        count += atomic_load_explicit(&meter->buckets[i], memory_order_relaxed);
        last[1] = "+Inf";
        if (i < meter->bound_len) {
            last[1] = format_double(number, meter->bounds[i], 15);
        }

        put(writer, name);
        trp_prometheus_labelled(writer, "_bucket", labels, count);
    }

    last[0] = "";
    put(writer, name);
    put_series(writer, "_sum", labels, format_double(number, value, 17));
    put(writer, name);
    trp_prometheus_labelled(writer, "_count", labels, count);
}

/* ---- tables ---------------------------------------------------------------------------------- */

/* The number of values that the field has in a row. */
static size_t field_width(const trp_field_t *field)
{
    if (field->metric == nullptr) {
        return 0;
    }
    if (field->kind == TRP_FIELD_TIMES) {
        return BUCKETS + 2;
    }
    if (field->reason != nullptr) {
        return field->size / sizeof(uint64_t);
    }
    return 1;
}

static uint64_t field_read(const trp_field_t *field, const void *record, size_t index)
{
    if (field->kind != TRP_FIELD_TIMES) {
        return trp_counters_read(field, record, index);
    }

    const trp_histogram_t *times = nullptr;
    memcpy(&times, (const char *)record + field->offset, sizeof(void *));
    if (index < BUCKETS) {
        return trp_histogram_count(times, BUCKET_FIRST + (uint32_t)index);
    }
    if (index == BUCKETS) {
        return trp_histogram_count(times, 64);
    }
    return trp_counter_get(&times->sum_ns);
}

/* NULL: no memory. */
static row_t *table_find(trp_prometheus_t *writer, trp_prometheus_table_t *table, const char *key)
{
    const size_t len = table->rows.size / sizeof(row_t);
    row_t *rows = (void *)table->rows.data;
    row_t fresh = {};
    (void)trp_text_printable(fresh.key, sizeof(fresh.key), key);

    for (size_t i = 0; i < len; i++) {
        if (strcmp(rows[i].key, fresh.key) == 0) {
            return &rows[i];
        }
    }

    if (len == TRP_PROMETHEUS_ROWS_MAX) {
        return &rows[len - 1];
    }
    if (len == TRP_PROMETHEUS_ROWS_MAX - 1) {
        (void)trp_text_copy(fresh.key, sizeof(fresh.key), "other");
    }

    writer->error = trp_buf_append(&table->rows, &fresh, sizeof(fresh));
    if (writer->error != TROUPE_OK) {
        return nullptr;
    }
    return (row_t *)(void *)table->rows.data + len;
}

void trp_prometheus_add(trp_prometheus_t *writer, const trp_field_t *fields, const char *label, const char *key,
                        const void *record)
{
    trp_prometheus_table_t *table = writer->tables;
    while (table->fields != nullptr && table->fields != fields) {
        table++;
    }
    TRP_ASSERT(table + 1 < writer->tables + TRP_PROMETHEUS_TABLES_MAX);

    if (table->fields == nullptr) {
        *table = (trp_prometheus_table_t){.fields = fields, .label = label};
        trp_buf_init(&table->rows, TRP_PROMETHEUS_ROWS_MAX * sizeof(row_t));
    }

    if (writer->error != TROUPE_OK) {
        return;
    }
    row_t *row = table_find(writer, table, key);
    if (row == nullptr) {
        return;
    }

    for (size_t at = 0; fields->kind != TRP_FIELD_END; fields++) {
        for (size_t i = 0; i < field_width(fields); i++, at++) {
            const uint64_t value = field_read(fields, record, i);
            TRP_ASSERT(at < VALUES_MAX);
            if (fields->kind == TRP_FIELD_MAXIMUM) {
                row->values[at] = trp_max(row->values[at], value);
            } else {
                row->values[at] += value;
            }
        }
    }
}

static const char *format_number(char out[32], uint64_t value, bool is_ns)
{
    if (is_ns) {
        (void)trp_text_format(out, 32, "%" PRIu64 ".%09" PRIu64, value / TRP_NS_PER_S, value % TRP_NS_PER_S);
    } else {
        (void)trp_text_format(out, 32, "%" PRIu64, value);
    }
    return out;
}

/* `labels` begins with the table's label and the row's key, which are left out if the table has no label. */
static void table_put_value(trp_prometheus_t *writer, const char *name, const char *const *labels, uint64_t value,
                            bool is_ns)
{
    if (labels[0][0] == '\0') {
        labels += 2;
    }

    char number[32];
    put_series(writer, name, labels, format_number(number, value, is_ns));
}

/* A histogram's count is written twice: as the last bucket, and after the sum. */
static void table_put_times(trp_prometheus_t *writer, const char *family, const char *label, const char *key,
                            const uint64_t *values)
{
    char name[96];
    (void)trp_text_format(name, sizeof(name), "%s_bucket", family);
    for (size_t i = 0; i <= BUCKETS; i++) {
        char bound[32] = "+Inf";
        if (i < BUCKETS) {
            (void)format_number(bound, UINT64_C(1) << (BUCKET_FIRST + i), true);
        }
        table_put_value(writer, name, (const char *const[]){label, key, "le", bound, ""}, values[i], false);
    }

    const char *const labels[] = {label, key, ""};
    (void)trp_text_format(name, sizeof(name), "%s_sum", family);
    table_put_value(writer, name, labels, values[BUCKETS + 1], true);
    (void)trp_text_format(name, sizeof(name), "%s_count", family);
    table_put_value(writer, name, labels, values[BUCKETS], false);
}

static void table_put_numbers(trp_prometheus_t *writer, const char *family, const trp_field_t *field, const char *label,
                              const char *key, const uint64_t *values)
{
    const bool is_ns = strstr(family, "_seconds") != nullptr;
    if (field->reason == nullptr) {
        table_put_value(writer, family, (const char *const[]){label, key, ""}, values[0], is_ns);
        return;
    }

    for (size_t i = 0; i < field_width(field); i++) {
        const char *reason = field->reason(i);
        if (reason != nullptr && strcmp(reason, "?") != 0) {
            table_put_value(writer, family, (const char *const[]){label, key, "reason", reason, ""}, values[i], is_ns);
        }
    }
}

static void table_put_field(trp_prometheus_t *writer, const trp_prometheus_table_t *table, const trp_field_t *field,
                            size_t column)
{
    char name[96];
    (void)trp_text_format(name, sizeof(name), "troupe_%s", field->metric);
    if (field->kind == TRP_FIELD_TIMES) {
        put_family(writer, name, field->help, " histogram\n");
    } else {
        trp_prometheus_family(writer, name, field->help);
    }

    const row_t *rows = (void *)table->rows.data;
    for (size_t i = 0; i < table->rows.size / sizeof(row_t); i++) {
        if (field->kind == TRP_FIELD_TIMES) {
            table_put_times(writer, name, table->label, rows[i].key, rows[i].values + column);
        } else {
            table_put_numbers(writer, name, field, table->label, rows[i].key, rows[i].values + column);
        }
    }
}

void trp_prometheus_finish(trp_prometheus_t *writer)
{
    for (trp_prometheus_table_t *table = writer->tables; table->fields != nullptr; table++) {
        size_t column = 0;
        for (const trp_field_t *field = table->fields; field->kind != TRP_FIELD_END; field++) {
            if (field->metric != nullptr) {
                table_put_field(writer, table, field, column);
            }
            column += field_width(field);
        }
        trp_buf_fini(&table->rows);
    }
}
