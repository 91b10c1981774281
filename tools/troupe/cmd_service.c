/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The commands about services: services, dump. */

#include <stdio.h>
#include <string.h>

#include "base/attr.h"
#include "client.h"
#include "place.h"
#include "print.h"
#include "rpc/dynamic.h"

constexpr size_t SERVICE_SOURCE_SIZE_MAX = (size_t)4 * 1024 * 1024;

static void service_add(cJSON *request, const char *key, const char *value)
{
    if (value != nullptr) {
        tool_request_add(request, key, value, strlen(value));
    }
}

/* ---- services ---------------------------------------------------------------------------------- */

static tool_exit_t service_print_contract(const tool_args_t *args)
{
    cJSON *request = tool_request("contract");
    service_add(request, "target", args->items[0]);
    service_add(request, "servant", tool_flag(args, "servant"));
    cJSON_AddNumberToObject(request, "timeout_ms", args->timeout_ms);

    cJSON *reply = nullptr;
    tool_exit_t code = tool_call(args, request, &reply);
    if (code == TOOL_OK && args->is_json) {
        cJSON_DeleteItemFromObjectCaseSensitive(reply, "ok");
        print_json(reply);
    } else if (code == TOOL_OK) {
        print_raw(reply, "contract");
    }

    cJSON_Delete(reply);
    return code;
}

static const char *service_instances(uint32_t instances)
{
    static const char *const names[] = {"single", "call", "caller", "key"};
    return instances < TRP_ARRAY_LEN(names) ? names[instances] : "?";
}

static void service_add_row(void *rows, const troupe_service_info_t *info)
{
    char version[20];
    (void)snprintf(version, sizeof(version), "%016llx", (unsigned long long)info->hash);

    cJSON *row = cJSON_CreateObject();
    service_add(row, "service", info->name);
    service_add(row, "instances", service_instances(info->instances));
    service_add(row, "version", version);
    cJSON_AddItemToArray(rows, row);
}

static tool_exit_t service_complain(const tool_args_t *args, troupe_err_t error, const char *text)
{
    const char *words = text;
    if (text[0] == '\0') {
        words = troupe_err_text(error);
    }
    tool_complain("%s: %s", tool_flag(args, "at"), words);

    if (error == TROUPE_EUNREACHABLE) {
        return TOOL_UNREACHABLE;
    }
    return error == TROUPE_EINVAL ? TOOL_USAGE : TOOL_FAILED;
}

static tool_exit_t service_list_at(const tool_args_t *args, const troupe_proxy_options_t *where)
{
    static const print_column_t columns[] = {
        {"SERVICE", "service", false}, {"INSTANCES", "instances", false}, {"VERSION", "version", false}};

    char text[TRP_DYNAMIC_TEXT_SIZE];
    cJSON *rows = cJSON_CreateArray();
    troupe_err_t err = trp_dynamic_list(where, args->timeout_ms, service_add_row, rows, text);
    if (err != TROUPE_OK) {
        cJSON_Delete(rows);
        return service_complain(args, err, text);
    }

    if (args->is_json) {
        print_json(rows);
    } else {
        print_table(rows, columns, TRP_ARRAY_LEN(columns));
    }

    cJSON_Delete(rows);
    return TOOL_OK;
}

static troupe_err_t service_print_source(const tool_args_t *args, const trp_dynamic_service_t *service)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t source = {};
    trp_buf_init(&source, SERVICE_SOURCE_SIZE_MAX);
    TROUPE_TRY(trp_dynamic_service_write(service, &source));

    const troupe_service_info_t info = {.name = service->service.name, .hash = service->service.hash};
    cJSON *reply = cJSON_CreateArray();
    service_add_row(reply, &info);
    cJSON *row = cJSON_GetArrayItem(reply, 0);
    cJSON_DeleteItemFromObjectCaseSensitive(row, "instances");
    tool_request_add(row, "contract", source.data, source.size);

    if (args->is_json) {
        print_json(row);
    } else {
        print_raw(row, "contract");
    }

    cJSON_Delete(reply);
    return TROUPE_OK;
}

static tool_exit_t service_print_contract_at(const tool_args_t *args, const troupe_proxy_options_t *where)
{
    char text[TRP_DYNAMIC_TEXT_SIZE];
    trp_dynamic_service_t service;
    troupe_err_t err = trp_dynamic_service_fetch(&service, where, args->items[0], args->timeout_ms, text);
    if (err != TROUPE_OK) {
        return service_complain(args, err, text);
    }

    err = service_print_source(args, &service);
    trp_dynamic_service_fini(&service);
    if (err != TROUPE_OK) {
        return service_complain(args, err, "");
    }
    return TOOL_OK;
}

tool_exit_t tool_run_services(const tool_args_t *args)
{
    static const print_column_t columns[] = {
        {"SERVICE", "service", false},     {"NODE", "node", false},           {"SERVANT", "servant", false},
        {"INSTANCES", "instances", false}, {"REACHABLE", "reachable", false}, {"VERSION", "version", false},
        {"REFUSED", "refused", false},
    };

    if (tool_flag(args, "at") != nullptr && tool_flag(args, "servant") != nullptr) {
        tool_complain("an endpoint chooses servants itself");
        return TOOL_USAGE;
    }

    tool_place_t place;
    if (!tool_place_read(args, &place)) {
        return TOOL_USAGE;
    }

    if (place.where.address != nullptr) {
        if (args->len > 0) {
            return service_print_contract_at(args, &place.where);
        }
        return service_list_at(args, &place.where);
    }

    if (args->len > 0) {
        return service_print_contract(args);
    }

    cJSON *reply = nullptr;
    tool_exit_t code = tool_call_rows(args, tool_request("services"), "services", &reply);
    const cJSON *rows = cJSON_GetObjectItemCaseSensitive(reply, "services");
    if (code == TOOL_OK && args->is_json) {
        print_json(rows);
    } else if (code == TOOL_OK) {
        print_table(rows, columns, TRP_ARRAY_LEN(columns));
    }

    cJSON_Delete(reply);
    return code;
}

/* ---- dump -------------------------------------------------------------------------------------- */

tool_exit_t tool_run_dump(const tool_args_t *args)
{
    cJSON *request = tool_request("dump");
    bool is_off = tool_flag(args, "off") != nullptr;
    service_add(request, "target", tool_item(args, 0, nullptr));
    cJSON_AddBoolToObject(request, "off", is_off);

    cJSON *reply = nullptr;
    tool_exit_t code = tool_call(args, request, &reply);
    bool is_visible = cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(reply, "visible"));
    if (code == TOOL_OK && args->is_json) {
        print_json(reply);
    } else if (code == TOOL_OK && !is_off && !is_visible) {
        fputs("troupe: they will not be seen: the program keeps no log, or it leaves them out "
              "(`troupe log "
              "info --room rpc`)\n",
              stderr);
    }

    cJSON_Delete(reply);
    return code;
}
