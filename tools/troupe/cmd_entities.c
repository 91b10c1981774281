/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupe entities`: a node's kinds and its store, the place of one key, and stored entities. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "allocation.h"
#include "base/attr.h"
#include "client.h"
#include "print.h"

constexpr uint32_t ENTITIES_SHOW_LIMIT = 10000;
constexpr uint32_t ENTITIES_CLUSTER_COLUMNS_LEN = 3;

static void entities_print(const tool_args_t *args, const cJSON *reply)
{
    static const print_column_t columns[] = {
        {"KIND", "kind", false},      {"MODE", "mode", false},           {"NODES", "nodes", true},
        {"SHARDS", "shards", true},   {"WANTED", "shards_wanted", true}, {"ENTITIES", "entities", true},
        {"LOADING", "loading", true}, {"STARTED", "started", true},      {"FAILED", "failed", true},
        {"MOVED", "moved", true},
    };

    if (args->is_guest) { /* The other columns and the store are about one node. */
        print_table(cJSON_GetObjectItemCaseSensitive(reply, "kinds"), columns, ENTITIES_CLUSTER_COLUMNS_LEN);
        return;
    }

    print_table(cJSON_GetObjectItemCaseSensitive(reply, "kinds"), columns, TRP_ARRAY_LEN(columns));

    const cJSON *store = cJSON_GetObjectItemCaseSensitive(reply, "store");
    printf("\nStore%s\n", store == nullptr ? ": none" : "");
    if (store != nullptr) {
        print_fields(store);
    }

    if (cJSON_HasObjectItem(reply, "lease")) {
        printf("\nLease\n");
        print_fields(cJSON_GetObjectItemCaseSensitive(reply, "lease"));
    }
}

static void entities_print_rows(const tool_args_t *args, const cJSON *reply)
{
    static const print_column_t columns[] = {
        {"ROW", "row", false},        {"SEQ", "seq", true},   {"TIME_MS", "time_ms", true}, {"TYPE", "type", false},
        {"VERSION", "version", true}, {"SIZE", "size", true}, {"BODY", "body", false},
    };

    const cJSON *rows = cJSON_GetObjectItemCaseSensitive(reply, "rows");
    if (tool_flag(args, "show") != nullptr) {
        print_table(rows, columns, TRP_ARRAY_LEN(columns));
    }

    if (tool_flag(args, "keys") != nullptr) {
        for (const cJSON *row = cJSON_GetArrayItem(rows, 0); row != nullptr; row = row->next) {
            char *key = print_cell(row, "key");
            printf("%s\n", key);
            free(key);
        }
    }

    if (cJSON_HasObjectItem(reply, "cut")) {
        tool_complain("there is more; raise --limit");
    }
}

/* Prints up to `*left` rows of a page, as the node has written them: parsing them would take most of the time, and
 * would round large numbers. Each row ends a line. Returns the page without its rows, or NULL if that is no JSON. */
static cJSON *entities_print_page(trp_view_t frame, uint64_t *left)
{
    const char *text = (const char *)frame.data;
    const char *last = memrchr(text, '\n', frame.size);
    const char *array = nullptr;
    if (last != nullptr) {
        array = memchr(text, '[', (size_t)(last - text));
    }
    if (array == nullptr) {
        return cJSON_ParseWithLength(text, frame.size);
    }

    for (const char *row = array + 1; row < last && *left > 0; --*left) {
        const char *end = memchr(row, '\n', (size_t)(last + 1 - row));
        print_json_text(row, (size_t)(end - row));
        putchar('\n');
        row = end + strlen("\n,");
    }

    const size_t head_size = (size_t)(array + 1 - text);
    const size_t tail_size = (size_t)(text + frame.size - last);
    char *rest = tool_alloc(head_size + tail_size);
    memcpy(rest, text, head_size);
    memcpy(rest + head_size, last, tail_size);

    cJSON *page = cJSON_ParseWithLength(rest, head_size + tail_size);
    free(rest);
    return page;
}

/* Prints each page before it takes the next, so the node reads only as fast as the output is taken. */
static tool_exit_t entities_print_states(const tool_args_t *args, cJSON *request)
{
    const uint32_t limit = tool_flag_number(args, "limit", 0);
    uint64_t left = limit != 0 ? limit : UINT64_MAX;
    cJSON_AddBoolToObject(request, "by_line", true);

    tool_client_t client;
    tool_exit_t code = tool_client_begin(&client, args, request);
    for (bool has_more = code == TOOL_OK; has_more && left > 0 && ferror(stdout) == 0;) {
        code = tool_client_take_frame(&client, tool_client_deadline(args->timeout_ms));
        if (code != TOOL_OK) {
            tool_client_complain(&client);
            break;
        }

        cJSON *page = entities_print_page(client.frame, &left);
        code = tool_client_judge(page);
        has_more = code == TOOL_OK && cJSON_HasObjectItem(page, "more");
        cJSON_Delete(page);
    }

    tool_client_close(&client);
    return code;
}

/* NULL: the flags are wrong, which it has said. */
static const char *entities_choose(const tool_args_t *args)
{
    const bool has_keys = tool_flag(args, "keys") != nullptr;
    const bool has_rows = tool_flag(args, "show") != nullptr;
    const bool is_delete = tool_flag(args, "delete") != nullptr;
    const bool has_states = tool_flag(args, "states") != nullptr;
    const int actions_len = has_keys + has_rows + has_states + is_delete;
    const int actions_max = args->len > 0 ? 1 : 0;
    if (actions_len > actions_max) {
        tool_complain("entities: give a KIND, and only one of --keys, --show, --states and --delete");
        return nullptr;
    }

    if (is_delete && args->len < 2) {
        tool_complain("entities: --delete needs a KEY; for a singleton, give \"\"");
        return nullptr;
    }

    if (is_delete && tool_flag(args, "yes") == nullptr) {
        tool_complain("entities: --delete removes the state, events and timers for good; confirm with --yes");
        return nullptr;
    }

    if (has_states) {
        return "entity_states";
    }
    if (has_keys) {
        return "entity_keys";
    }
    if (has_rows) {
        return "entity_rows";
    }
    return is_delete ? "entity_delete" : "entities";
}

tool_exit_t tool_run_entities(const tool_args_t *args)
{
    static const char *const fields[] = {"target", "key"};

    const char *op = entities_choose(args);
    if (op == nullptr) {
        return TOOL_USAGE;
    }

    cJSON *request = tool_request(op);
    cJSON_AddNumberToObject(request, "timeout_ms", args->timeout_ms);
    for (size_t i = 0; i < args->len && i < TRP_ARRAY_LEN(fields); i++) {
        tool_request_add(request, fields[i], args->items[i], strlen(args->items[i]));
    }

    if (tool_flag(args, "states") != nullptr) {
        return entities_print_states(args, request);
    }

    const bool is_stored = strcmp(op, "entities") != 0;
    if (is_stored) {
        const bool has_keys = tool_flag(args, "keys") != nullptr;
        const uint32_t limit = has_keys ? 0 : ENTITIES_SHOW_LIMIT;
        cJSON_AddNumberToObject(request, "limit", tool_flag_number(args, "limit", limit));
    }

    cJSON *reply = nullptr;
    tool_exit_t code = tool_call_rows(args, request, "rows", &reply);
    if (code != TOOL_OK) {
        return code;
    }

    cJSON_DeleteItemFromObjectCaseSensitive(reply, "ok");
    if (args->is_json) {
        print_json(reply);
    } else if (is_stored) {
        entities_print_rows(args, reply);
    } else if (args->len > 0) {
        print_fields(reply);
    } else {
        entities_print(args, reply);
    }

    cJSON_Delete(reply);
    return TOOL_OK;
}
