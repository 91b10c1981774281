/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupe entities`: a node's kinds and its store, or the place of one key. */

#include <stdio.h>
#include <string.h>

#include "base/attr.h"
#include "client.h"
#include "print.h"

static void entities_print(const cJSON *reply)
{
    static const print_column_t columns[] = {
        {"KIND", "kind", false},           {"MODE", "mode", false},
        {"NODES", "nodes", true},          {"SHARDS", "shards", true},
        {"WANTED", "shards_wanted", true}, {"ENTITIES", "entities", true},
        {"LOADING", "loading", true},      {"STARTED", "started", true},
        {"FAILED", "failed", true},        {"MOVED", "moved", true},
    };
    const cJSON *store = cJSON_GetObjectItemCaseSensitive(reply, "store");
    print_table(cJSON_GetObjectItemCaseSensitive(reply, "kinds"), columns, TRP_ARRAY_LEN(columns));
    printf("\nStore%s\n", store == NULL ? ": none" : "");
    if (store != NULL) {
        print_fields(store);
    }
}

tool_exit_t tool_run_entities(const tool_args_t *args)
{
    static const char *const fields[] = {"target", "key"};
    cJSON *request = tool_request("entities");
    cJSON *reply = NULL;
    for (size_t i = 0; request != NULL && i < args->len && i < TRP_ARRAY_LEN(fields); i++) {
        tool_request_add(request, fields[i], args->items[i], strlen(args->items[i]));
    }
    tool_exit_t code = tool_call(args, request, &reply);
    if (code != TOOL_OK) {
        return code;
    }
    cJSON_DeleteItemFromObjectCaseSensitive(reply, "ok");
    if (args->is_json) {
        print_json(reply);
    } else if (args->len > 0) {
        print_fields(reply);
    } else {
        entities_print(reply);
    }
    cJSON_Delete(reply);
    return TOOL_OK;
}
