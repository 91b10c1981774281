/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The counters of a node: its messages, and what its clients do. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "client.h"
#include "print.h"

/* ---- messages ---------------------------------------------------------------------------------- */

static double stats_number(const cJSON *object, const char *key)
{
    const cJSON *item = cJSON_GetObjectItemCaseSensitive(object, key);
    if (!cJSON_IsNumber(item)) {
        return 0;
    }
    return item->valuedouble;
}

static void stats_print_flow(const cJSON *reply, const char *key)
{
    static const char *const parts[] = {"made", "received", "taken", "handed_over", "in_flight"};

    const cJSON *flow = cJSON_GetObjectItemCaseSensitive(reply, key);
    printf("%s messages\n", key);
    for (size_t i = 0; i < TRP_ARRAY_LEN(parts); i++) {
        printf("  %-24s %16.0f\n", parts[i], stats_number(flow, parts[i]));
    }

    const cJSON *dropped = cJSON_GetObjectItemCaseSensitive(flow, "dropped");
    double lost = 0;
    for (const cJSON *item = cJSON_GetArrayItem(dropped, 0); item != nullptr; item = item->next) {
        lost += item->valuedouble;
        if (item->valuedouble > 0) {
            printf("  dropped: %-15s %16.0f\n", item->string, item->valuedouble);
        }
    }

    double in = stats_number(flow, "made") + stats_number(flow, "received");
    double out =
        stats_number(flow, "taken") + stats_number(flow, "handed_over") + lost + stats_number(flow, "in_flight");
    const char *verdict = in == out ? "holds" : "moving";
    printf("  %-24s %16.0f\n  made + received = taken + handed over + dropped + in flight: %s\n", "dropped", lost,
           verdict);
}

/* Prints a row's failures, by reason. `name` is the member that has the row's name. */
static void stats_print_named_reasons(const cJSON *row, const char *name, const char *key, const char *text)
{
    const cJSON *reasons = cJSON_GetObjectItemCaseSensitive(row, key);
    char *shown = print_cell(row, name);
    for (const cJSON *item = cJSON_GetArrayItem(reasons, 0); item != nullptr; item = item->next) {
        if (item->valuedouble > 0) {
            printf("  %s %s, %s: %.0f\n", shown, text, item->string, item->valuedouble);
        }
    }

    free(shown);
}

/* ---- clients ----------------------------------------------------------------------------------- */

static void stats_print_reasons(const cJSON *row, const char *key, const char *text)
{
    stats_print_named_reasons(row, "address", key, text);
}

static void stats_print_count(const cJSON *row, const char *key, const char *text)
{
    char *address = print_cell(row, "address");
    double count = stats_number(row, key);
    if (count > 0) {
        printf("  %s %s: %.0f\n", address, text, count);
    }
    free(address);
}

static void stats_print_text(const cJSON *row, const char *key, const char *text)
{
    char *address = print_cell(row, "address");
    char *cell = print_cell(row, key);
    if (cell[0] != '\0') {
        printf("  %s %s: %s\n", address, text, cell);
    }
    free(address);
    free(cell);
}

/* Prints the notes that only some rows have. */
static void stats_print_notes(const cJSON *row)
{
    stats_print_reasons(row, "refused_by", "refused");
    stats_print_reasons(row, "failed_by", "failed");
    stats_print_reasons(row, "ended", "ended");
    stats_print_reasons(row, "dropped", "dropped");
    stats_print_reasons(row, "unsent", "unsent");
    stats_print_count(row, "crowded", "lost sessions or frames to the bound for all clients");
    stats_print_reasons(row, "protocol", "protocol");
    stats_print_text(row, "error", "failed last");
}

/* Listeners and connectors have the second half of their columns in common. */
static void stats_print_rows(const cJSON *rows, bool is_connector, bool has_rates)
{
    const print_column_t columns[] = {
        {is_connector ? "CONNECTOR" : "LISTENER", "address", false},
        {"SESSIONS", "sessions", true},
        {is_connector ? "STATE" : "ACCEPTED", is_connector ? "state" : "accepted", !is_connector},
        {is_connector ? "ATTEMPTS" : "REFUSED", is_connector ? "attempts" : "refused", true},
        {is_connector ? "FAILED" : "FAILED handshakes", is_connector ? "failed" : "handshakes_failed", true},
        {"IN frames", "frames_in", true},
        {"OUT frames", "frames_out", true},
        {"IN bytes", "bytes_in", true},
        {"OUT bytes", "bytes_out", true},
        {"WAITING", "waiting", true},
        {"WRITTEN frames", "frames_written", true},
        {"WAITING frames", "frames_waiting", true},
        {"IN frames/s", "frames_in_per_s", true},
        {"OUT frames/s", "frames_out_per_s", true},
    };

    if (cJSON_GetArraySize(rows) == 0) {
        return;
    }

    size_t len = TRP_ARRAY_LEN(columns);
    if (!has_rates) {
        len -= 2; /* The last two columns are rates. */
    }
    print_table(rows, columns, len);

    for (const cJSON *row = rows->child; row != nullptr; row = row->next) {
        stats_print_notes(row);
    }
}

static void stats_print_hubs(const cJSON *rows)
{
    static const print_column_t columns[] = {
        {"HUB", "name", false},
        {"CONNECTIONS", "connections", true},
        {"REQUESTS", "requests", true},
        {"SUCCEEDED", "succeeded", true},
        {"REJECTED", "rejected", true},
        {"BROADCASTS", "broadcasts", true},
        {"DELIVERIES", "deliveries", true},
        {"BACKPLANE", "backplane_state", false},
    };

    if (cJSON_GetArraySize(rows) == 0) {
        return;
    }

    print_table(rows, columns, TRP_ARRAY_LEN(columns));
    for (const cJSON *row = rows->child; row != nullptr; row = row->next) {
        stats_print_named_reasons(row, "name", "errors", "errors");
        stats_print_named_reasons(row, "name", "faults", "faults");
        stats_print_named_reasons(row, "name", "backplane", "backplane");
    }
}

/* ---- services ---------------------------------------------------------------------------------- */

/* Nanoseconds as people read them. */
static void stats_add_us(cJSON *row, const char *key, const char *from)
{
    char text[32];
    snprintf(text, sizeof(text), "%.1f", stats_number(row, from) / 1000);
    cJSON_AddStringToObject(row, key, text);
}

static void stats_print_table(cJSON *rows, const print_column_t *columns, size_t len)
{
    if (cJSON_GetArraySize(rows) == 0) {
        return;
    }

    for (cJSON *row = rows->child; row != nullptr; row = row->next) {
        stats_add_us(row, "p50", "p50_ns");
        stats_add_us(row, "p99", "p99_ns");
    }

    print_table(rows, columns, len);
}

/* Those that are served here. */
static void stats_print_methods(cJSON *rows)
{
    static const print_column_t columns[] = {
        {"METHOD", "method", false},      {"CALLS", "calls", true},         {"ERRORS", "errors", true},
        {"P50 us", "p50", true},          {"P99 us", "p99", true},          {"IN bytes", "bytes_in", true},
        {"OUT bytes", "bytes_out", true}, {"CANCELLED", "cancelled", true}, {"EXPIRED", "expired", true},
    };
    stats_print_table(rows, columns, TRP_ARRAY_LEN(columns));
}

/* And those that are called from here, whoever serves them. */
static void stats_print_called(cJSON *rows)
{
    static const print_column_t columns[] = {
        {"CALLED", "method", false},    {"CALLS", "calls", true},     {"ERRORS", "errors", true},
        {"P50 us", "p50", true},        {"P99 us", "p99", true},      {"OUT bytes", "bytes_out", true},
        {"IN bytes", "bytes_in", true}, {"RETRIES", "retries", true},
    };
    stats_print_table(rows, columns, TRP_ARRAY_LEN(columns));

    for (const cJSON *row = cJSON_GetArrayItem(rows, 0); row != nullptr; row = row->next) {
        stats_print_named_reasons(row, "method", "failed", "failed");
    }
}

/* ---- all --------------------------------------------------------------------------------------- */

static void stats_print(cJSON *reply, bool has_rates)
{
    cJSON *listeners = cJSON_DetachItemFromObjectCaseSensitive(reply, "listeners");
    cJSON *connectors = cJSON_DetachItemFromObjectCaseSensitive(reply, "connectors");
    cJSON *methods = cJSON_DetachItemFromObjectCaseSensitive(reply, "methods");
    cJSON *called = cJSON_DetachItemFromObjectCaseSensitive(reply, "called");
    cJSON *hubs = cJSON_DetachItemFromObjectCaseSensitive(reply, "hubs");

    stats_print_flow(reply, "user");
    stats_print_flow(reply, "system");
    print_fields(reply);
    stats_print_methods(methods);
    stats_print_called(called);
    stats_print_rows(listeners, false, has_rates);
    stats_print_rows(connectors, true, has_rates);
    stats_print_hubs(hubs);

    cJSON_Delete(hubs);
    cJSON_Delete(methods);
    cJSON_Delete(called);
    cJSON_Delete(listeners);
    cJSON_Delete(connectors);
}

tool_exit_t tool_run_stats(const tool_args_t *args)
{
    uint32_t rates_ms = tool_flag_number(args, "rates", 0);
    tool_args_t patient = *args;
    patient.timeout_ms += rates_ms;

    cJSON *request = tool_request("stats");
    cJSON_AddNumberToObject(request, "timeout_ms", args->timeout_ms);
    cJSON_AddNumberToObject(request, "wait_ms", rates_ms);

    cJSON *reply = nullptr;
    tool_exit_t code = tool_call(&patient, request, &reply);
    if (code != TOOL_OK) {
        return code;
    }

    cJSON_DeleteItemFromObjectCaseSensitive(reply, "ok");
    if (args->is_json) {
        print_json(reply);
    } else {
        stats_print(reply, rates_ms > 0);
    }

    cJSON_Delete(reply);
    return TOOL_OK;
}
