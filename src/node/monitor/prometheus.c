/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/prometheus.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "base/assert.h"
#include "base/clock.h"
#include "base/text.h"

#define KEY_SIZE 320

typedef struct row {
    char key[KEY_SIZE];
    uint64_t values[TRP_PROMETHEUS_VALUES_MAX];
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
            const char escape[] = {'\\', (char)(*text == '\n' ? 'n' : *text), '\0'};
            put(writer, escape);
            text++;
        }
    }
}

/* `labels` are names and values in turn, ended by an empty name. */
static void put_series(trp_prometheus_t *writer, const char *name, const char *const *labels,
                       const char *number)
{
    put(writer, name);
    for (size_t i = 0; labels[i][0] != '\0'; i += 2) {
        put(writer, i == 0 ? "{" : ",");
        put(writer, labels[i]);
        put(writer, "=\"");
        put_escaped(writer, labels[i + 1], "\\\n\"");
        put(writer, labels[i + 2][0] == '\0' ? "\"}" : "\"");
    }
    put(writer, " ");
    put(writer, number);
    put(writer, "\n");
}

void trp_prometheus_family(trp_prometheus_t *writer, const char *name, const char *help)
{
    const char *suffix = strrchr(name, '_');
    put(writer, "# HELP ");
    put(writer, name);
    put(writer, " ");
    put_escaped(writer, help, "\\\n");
    put(writer, "\n# TYPE ");
    put(writer, name);
    put(writer, suffix != NULL && strcmp(suffix, "_total") == 0 ? " counter\n" : " gauge\n");
}

void trp_prometheus_series(trp_prometheus_t *writer, const char *name, const char *label,
                           const char *label_value, double value)
{
    char number[32] = "NaN";
    if (!isnan(value)) {
        (void)trp_text_format(number, sizeof(number), "%.17g", value);
    }
    char *comma = strchr(number, ','); /* The decimal sign of the program's locale. */
    if (comma != NULL) {
        *comma = '.';
    }
    put_series(writer, name, (const char *const[]){label, label_value, ""}, number);
}

void trp_prometheus_labelled(trp_prometheus_t *writer, const char *name, const char *const *labels,
                             uint64_t value)
{
    char number[32];
    (void)trp_text_format(number, sizeof(number), "%llu", (unsigned long long)value);
    put_series(writer, name, labels, number);
}

void trp_prometheus_single(trp_prometheus_t *writer, const char *name, const char *help,
                           uint64_t value)
{
    trp_prometheus_family(writer, name, help);
    trp_prometheus_series(writer, name, "", "", (double)value);
}

/* ---- tables ---------------------------------------------------------------------------------- */

static size_t family_width(const trp_prometheus_family_t *family)
{
    return family->label != NULL ? family->len : 1;
}

void trp_prometheus_table_begin(trp_prometheus_t *writer, const char *label,
                                const trp_prometheus_family_t *families)
{
    writer->label = label;
    writer->families = families;
    trp_buf_init(&writer->rows, TRP_PROMETHEUS_ROWS_MAX * sizeof(row_t));
}

/* NULL: no memory. */
static row_t *table_find(trp_prometheus_t *writer, const char *key)
{
    const size_t len = writer->rows.size / sizeof(row_t);
    row_t *rows = (void *)writer->rows.data;
    row_t fresh = {{0}, {0}};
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
    writer->error = trp_buf_append(&writer->rows, &fresh, sizeof(fresh));
    return writer->error == TROUPE_OK ? (row_t *)(void *)writer->rows.data + len : NULL;
}

void trp_prometheus_row(trp_prometheus_t *writer, const char *key,
                        const uint64_t values[TRP_PROMETHEUS_VALUES_MAX])
{
    row_t *row = writer->error == TROUPE_OK ? table_find(writer, key) : NULL;
    size_t column = 0;
    for (const trp_prometheus_family_t *family = writer->families;
         row != NULL && family->name != NULL; family++) {
        for (size_t i = 0; i < family_width(family); i++, column++) {
            TRP_ASSERT(column < TRP_PROMETHEUS_VALUES_MAX);
            if (!family->is_maximum) {
                row->values[column] += values[column];
            } else if (values[column] > row->values[column]) {
                row->values[column] = values[column];
            }
        }
    }
}

static void table_put_row(trp_prometheus_t *writer, const trp_prometheus_family_t *family,
                          const row_t *row, size_t column)
{
    for (size_t i = 0; i < family_width(family); i++) {
        const uint64_t value = row->values[column + i];
        const char *second = family->label != NULL ? family->label_value(i) : "";
        char number[32];
        if (second == NULL || strcmp(second, "?") == 0) {
            continue;
        }
        if (strstr(family->name, "_seconds") != NULL) {
            (void)trp_text_format(number, sizeof(number), "%" PRIu64 ".%09" PRIu64,
                                  value / TRP_NS_PER_S, value % TRP_NS_PER_S);
        } else {
            (void)trp_text_format(number, sizeof(number), "%" PRIu64, value);
        }
        const char *const labels[] = {writer->label, row->key,
                                      family->label != NULL ? family->label : "", second, ""};
        put_series(writer, family->name, labels, number);
    }
}

void trp_prometheus_table_end(trp_prometheus_t *writer)
{
    const size_t len = writer->rows.size / sizeof(row_t);
    const row_t *rows = (void *)writer->rows.data;
    size_t column = 0;
    for (const trp_prometheus_family_t *family = writer->families; len > 0 && family->name != NULL;
         family++) {
        trp_prometheus_family(writer, family->name, family->help);
        for (size_t i = 0; i < len; i++) {
            table_put_row(writer, family, &rows[i], column);
        }
        column += family_width(family);
    }
    trp_buf_fini(&writer->rows);
}
