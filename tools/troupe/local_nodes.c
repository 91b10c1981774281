/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupe ps` and --via: tries each numbered admin socket. */

#include "local_nodes.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "allocation.h"
#include "base/attr.h"
#include "base/text.h"
#include "client.h"
#include "node/admin/admin.h"
#include "node/program/program_config.h"
#include "print.h"

constexpr uint32_t LOCAL_NODES_TIMEOUT_MS = 1000; /* A paused node must not hide the others for long. */

static void local_nodes_add_program(cJSON *row, int pid)
{
    char text[PATH_MAX];
    trp_text_format(text, sizeof(text), "/proc/%d/cmdline", pid);
    FILE *file = fopen(text, "re");
    if (file == nullptr && errno == ENOMEM) {
        tool_exit_without_memory();
    }

    size_t size = 0;
    if (file != nullptr) {
        size = fread(text, 1, sizeof(text) - 1, file);
        fclose(file);
    }
    text[size] = '\0';

    const char *slash = strrchr(text, '/');
    const char *name = slash != nullptr ? slash + 1 : text;
    tool_request_add(row, "program", name, strlen(name));
}

/* Adds no row for the socket of a killed node. */
static void local_nodes_add(cJSON *rows, const char *path)
{
    static const char *const keys[] = {"name", "address", "cluster", "state"};

    const tool_args_t args = {.socket = path, .timeout_ms = LOCAL_NODES_TIMEOUT_MS};
    tool_client_t client = {.pid = 0};
    const tool_exit_t code = tool_client_open(&client, &args);
    if (code == TOOL_UNREACHABLE) {
        return;
    }

    cJSON *info = nullptr;
    if (code == TOOL_OK) {
        (void)tool_client_send(&client, tool_request("info"));
        (void)tool_client_take(&client, tool_client_deadline(args.timeout_ms), &info);
        tool_client_close(&client);
    }

    cJSON *row = cJSON_CreateObject();
    cJSON_AddNumberToObject(row, "pid", client.pid);
    local_nodes_add_program(row, client.pid);
    for (size_t i = 0; i < TRP_ARRAY_LEN(keys); i++) {
        const char *value = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(info, keys[i]));
        cJSON_AddStringToObject(row, keys[i], tool_text_or(value, "?"));
    }
    cJSON_AddStringToObject(row, "socket", path);
    cJSON_AddItemToArray(rows, row);
    cJSON_Delete(info);
}

static cJSON *local_nodes_list(void)
{
    char first[PATH_MAX];
    char path[PATH_MAX];
    cJSON *rows = cJSON_CreateArray();
    const bool has_path = trp_program_socket_default(first, sizeof(first), false);
    for (uint32_t number = 1; has_path && number <= TRP_ADMIN_SOCKETS_MAX; number++) {
        if (trp_admin_path(first, number, path, sizeof(path)) && access(path, F_OK) == 0) {
            local_nodes_add(rows, path);
        }
    }

    return rows;
}

static bool local_nodes_match(const cJSON *row, const char *who)
{
    static const char *const keys[] = {"pid", "program", "name", "address"};
    bool is_match = false;
    for (size_t i = 0; i < TRP_ARRAY_LEN(keys) && !is_match; i++) {
        char *cell = print_cell(row, keys[i]);
        is_match = cell[0] != '\0' && strcmp(cell, who) == 0;
        free(cell);
    }
    return is_match;
}

size_t tool_local_nodes_find(const char *who, char *ret_path, size_t capacity)
{
    cJSON *rows = local_nodes_list();
    const cJSON *row = nullptr;
    const char *path = nullptr;
    size_t len = 0;
    cJSON_ArrayForEach(row, rows)
    {
        if (local_nodes_match(row, who)) {
            path = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(row, "socket"));
            len++;
        }
    }

    if (len == 1 && path != nullptr) {
        (void)trp_text_copy(ret_path, capacity, path);
    }

    cJSON_Delete(rows);
    return len;
}

tool_exit_t tool_run_ps(const tool_args_t *args)
{
    static const print_column_t columns[] = {
        {"PID", "pid", true},          {"PROGRAM", "program", false}, {"NAME", "name", false},
        {"ADDRESS", "address", false}, {"CLUSTER", "cluster", false}, {"STATE", "state", false},
        {"SOCKET", "socket", false},
    };

    cJSON *rows = local_nodes_list();
    if (args->is_json) {
        print_json(rows);
    } else {
        print_table(rows, columns, TRP_ARRAY_LEN(columns));
    }

    cJSON_Delete(rows);
    return TOOL_OK;
}
