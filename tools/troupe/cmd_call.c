/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupe call`: through a node's admin socket, or by an endpoint. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/text_file.h"
#include "client.h"
#include "node/admin/admin_request.h"
#include "place.h"
#include "print.h"
#include "rpc/dynamic.h"

constexpr size_t CALL_BODY_SIZE_MAX = 200u * 1024u; /* A request has room for it, also with its escapes. */

static const char *call_text(const cJSON *answer, const char *key)
{
    return cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(answer, key));
}

static void call_add(cJSON *request, const char *key, const char *value)
{
    if (value != nullptr) {
        tool_request_add(request, key, value, strlen(value));
    }
}

/* ---- answers ----------------------------------------------------------------------------------- */

/* Replies are printed as they came: a parser might round their numbers. */
static void call_print_reply(const tool_args_t *args, const char *reply, size_t size)
{
    fputs(args->is_json ? "{\"reply\":" : "", stdout);
    print_json_text(reply, size);
    puts(args->is_json ? "}" : "");
    fflush(stdout);
}

static void call_print_failure(const tool_args_t *args, const cJSON *answer)
{
    const char *text = call_text(answer, "text");
    const char *raised = call_text(answer, "raised");
    const char *data = call_text(answer, "data");

    if (!args->is_json && raised != nullptr) {
        tool_complain("%s raised %s %s", args->items[0], raised, tool_text_or(data, ""));
    } else if (!args->is_json) {
        tool_complain("%s: %s", args->items[0], tool_text_or(text, "it failed"));
    } else {
        cJSON *shown = cJSON_CreateObject();
        cJSON_AddStringToObject(shown, "error", call_text(answer, "error"));
        call_add(shown, "text", text);
        call_add(shown, "raised", raised);
        if (data != nullptr) {
            cJSON_AddRawToObject(shown, "data", data);
        }

        print_json(shown);
        cJSON_Delete(shown);
    }
}

static tool_exit_t call_judge(const cJSON *answer)
{
    const char *error = call_text(answer, "error");
    if (error == nullptr || strcmp(error, "TROUPE_OK") == 0) {
        return TOOL_OK;
    }
    if (strcmp(error, "TROUPE_ETIMEOUT") == 0) {
        return TOOL_TIMEOUT;
    }

    const bool is_begun = cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(answer, "begun"));
    if (!is_begun && strcmp(error, "TROUPE_EINVAL") == 0) {
        return TOOL_USAGE;
    }
    return TOOL_FAILED;
}

/* The last answer. */
static tool_exit_t call_finish(const tool_args_t *args, const cJSON *answer, uint32_t replies)
{
    tool_exit_t code = call_judge(answer);
    if (code != TOOL_OK) {
        call_print_failure(args, answer);
    } else if (args->is_json && replies == 0) {
        call_print_reply(args, "null", 4);
    }
    return code;
}

/* ---- by a node --------------------------------------------------------------------------------- */

/* The JSON argument, which may come from a file that an editor saved. */
static bool call_read_body(const tool_args_t *args, trp_text_file_t *ret_body)
{
    char *data = nullptr;
    size_t size = 0;
    if (!tool_body(tool_item(args, 1, ""), CALL_BODY_SIZE_MAX, &data, &size)) {
        return false;
    }

    troupe_err_t err = trp_text_file_decode(ret_body, data, size);
    if (err != TROUPE_OK) {
        char text[160];
        tool_complain("%s", trp_text_file_explain(ret_body, "the body", nullptr, text, sizeof(text)));
    }

    free(data);
    return err == TROUPE_OK;
}

static cJSON *call_request(const tool_args_t *args)
{
    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t body = {.text = nullptr};
    if (!call_read_body(args, &body)) {
        return nullptr;
    }

    cJSON *request = tool_request("call");
    tool_request_add(request, "body", body.text, body.size);
    cJSON_AddNumberToObject(request, "timeout_ms", args->timeout_ms);
    cJSON_AddNumberToObject(request, "limit", tool_flag_number(args, "count", 0));
    cJSON_AddItemToObject(request, "headers", cJSON_CreateStringArray(args->options, (int)args->options_len));
    call_add(request, "target", args->items[0]);
    call_add(request, "key", tool_flag(args, "key"));
    call_add(request, "principal", tool_flag(args, "as"));
    call_add(request, "servant", tool_flag(args, "servant"));
    return request;
}

static tool_exit_t call_receive(const tool_args_t *args, tool_client_t *client)
{
    for (uint32_t replies = 0;; replies++) {
        cJSON *answer = nullptr;
        tool_exit_t code = tool_client_take(client, tool_client_deadline(args->timeout_ms), &answer);
        if (code != TOOL_OK) {
            tool_client_complain(client);
            return code;
        }

        const char *reply = call_text(answer, "reply");
        bool is_last = reply == nullptr;
        if (is_last) {
            code = call_finish(args, answer, replies);
        } else {
            call_print_reply(args, reply, strlen(reply));
            if (ferror(stdout)) {
                code = TOOL_FAILED;
            }
        }

        cJSON_Delete(answer);
        if (is_last || code != TOOL_OK) {
            return code;
        }
    }
}

static tool_exit_t call_by_node(const tool_args_t *args)
{
    cJSON *request = call_request(args);
    if (request == nullptr) {
        return TOOL_FAILED;
    }

    tool_client_t client;
    tool_exit_t code = tool_client_begin(&client, args, request);
    if (code == TOOL_OK) {
        code = call_receive(args, &client);
        tool_client_close(&client);
    }
    return code;
}

/* ---- by an endpoint ---------------------------------------------------------------------------- */

typedef struct call_visit {
    const tool_args_t *args;
    uint32_t replies;
} call_visit_t;

static troupe_err_t call_on_reply(void *context, trp_view_t json)
{
    call_visit_t *visit = context;
    call_print_reply(visit->args, (const char *)json.data, json.size);
    visit->replies++;
    if (ferror(stdout)) {
        return TROUPE_ECANCELED;
    }
    return TROUPE_OK;
}

/* The answer that a node would give. */
static cJSON *call_answer(const trp_dynamic_end_t *end)
{
    cJSON *answer = cJSON_CreateObject();
    cJSON_AddStringToObject(answer, "error", troupe_err_name(end->error));
    cJSON_AddStringToObject(answer, "text", end->text);
    cJSON_AddBoolToObject(answer, "begun", end->is_begun);
    call_add(answer, "raised", end->raised);
    if (end->raised != nullptr) {
        tool_request_add(answer, "data", end->data.data, end->data.size);
    }
    return answer;
}

static tool_exit_t call_run(const tool_args_t *args, const troupe_proxy_options_t *where, uint64_t deadline_ns,
                            const trp_dynamic_service_t *service, const char *method, trp_view_t body)
{
    call_visit_t visit = {.args = args, .replies = 0};
    trp_dynamic_call_t call = {
        .where = *where,
        .service = service,
        .method = method,
        .body = body,
        .options = TROUPE_CALL_OPTIONS_INIT,
        .deadline_ns = deadline_ns,
        .timeout_ms = args->timeout_ms,
        .replies_max = tool_flag_number(args, "count", 0),
        .on_reply = call_on_reply,
        .context = &visit,
    };

    troupe_header_t headers[TRP_ADMIN_HEADERS_MAX];
    if (!trp_admin_read_headers(args->options, args->options_len, headers)) {
        tool_complain("headers are NAME=VALUE, and there are 32 at most");
        return TOOL_USAGE;
    }
    call.options.key = troupe_text_from(tool_flag(args, "key"));
    call.options.headers = headers;
    call.options.header_len = args->options_len;

    trp_dynamic_end_t end;
    trp_dynamic_call(&call, &end);
    cJSON *answer = call_answer(&end);
    tool_exit_t code = call_finish(args, answer, visit.replies);

    cJSON_Delete(answer);
    trp_dynamic_end_fini(&end);
    return code;
}

static tool_exit_t call_exit_code(troupe_err_t error)
{
    if (error == TROUPE_EUNREACHABLE) {
        return TOOL_UNREACHABLE;
    }
    if (error == TROUPE_ETIMEOUT) {
        return TOOL_TIMEOUT;
    }
    return error == TROUPE_EINVAL ? TOOL_USAGE : TOOL_FAILED;
}

/* The endpoint said nothing of the service. */
static tool_exit_t call_refuse(const tool_args_t *args, troupe_err_t error, const char *text)
{
    const char *words = text;
    if (text[0] == '\0') {
        words = troupe_err_text(error);
    }

    if (args->is_json) {
        cJSON *answer = cJSON_CreateObject();
        cJSON_AddStringToObject(answer, "error", troupe_err_name(error));
        cJSON_AddStringToObject(answer, "text", words);
        call_print_failure(args, answer);
        cJSON_Delete(answer);
    } else {
        tool_complain("%s: %s", tool_flag(args, "at"), words);
    }

    return call_exit_code(error);
}

static tool_exit_t call_by_endpoint(const tool_args_t *args, const troupe_proxy_options_t *where)
{
    if (tool_flag(args, "servant") != nullptr || tool_flag(args, "as") != nullptr) {
        tool_complain("an endpoint chooses servants itself, and knows who calls");
        return TOOL_USAGE;
    }

    char name[TRP_DYNAMIC_NAME_SIZE];
    const char *method = nullptr;
    if (!trp_dynamic_split(args->items[0], name, &method)) {
        tool_complain("say SERVICE.METHOD, such as bank.teller.open");
        return TOOL_USAGE;
    }

    uint64_t deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(args->timeout_ms));
    char text[TRP_DYNAMIC_TEXT_SIZE];
    trp_dynamic_service_t service;
    troupe_err_t err = trp_dynamic_service_fetch(&service, where, name, args->timeout_ms, text);
    if (err != TROUPE_OK) {
        return call_refuse(args, err, text);
    }

    tool_exit_t code = TOOL_FAILED;
    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t body = {.text = nullptr};
    if (call_read_body(args, &body)) {
        code = call_run(args, where, deadline, &service, method, trp_view_make(body.text, body.size));
    }

    trp_dynamic_service_fini(&service);
    return code;
}

tool_exit_t tool_run_call(const tool_args_t *args)
{
    tool_place_t place;
    if (!tool_place_read(args, &place)) {
        return TOOL_USAGE;
    }

    if (place.where.address != nullptr) {
        return call_by_endpoint(args, &place.where);
    }
    return call_by_node(args);
}
