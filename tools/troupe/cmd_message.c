/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The commands `tell` and `ask`. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "print.h"

constexpr size_t MESSAGE_BODY_SIZE_MAX = 64u * 1024u;

/* A request with the body, type and time-out of the arguments; NULL, with words, when it can't be made. */
static cJSON *message_request(const tool_args_t *args, const char *op, bool *ret_allows_json)
{
    char *body = nullptr;
    size_t size = 0;
    if (!tool_body(tool_item(args, 1, nullptr), MESSAGE_BODY_SIZE_MAX, &body, &size)) {
        return nullptr;
    }

    const char *type = tool_flag(args, "type");
    *ret_allows_json = print_allows_json_answer(type, body, size);

    cJSON *request = tool_request(op);
    tool_request_add(request, "target", args->items[0], strlen(args->items[0]));
    tool_request_add(request, "body", body, size);
    cJSON_AddNumberToObject(request, "timeout_ms", args->timeout_ms);
    if (type != nullptr) {
        cJSON_AddStringToObject(request, "type", type);
    }

    const char *key = tool_flag(args, "key");
    if (key != nullptr) {
        tool_request_add(request, "key", key, strlen(key));
    }

    free(body);
    return request;
}

static tool_exit_t message_finish(const tool_args_t *args, cJSON *request)
{
    if (request == nullptr) {
        return TOOL_FAILED;
    }

    cJSON *reply = nullptr;
    tool_exit_t code = tool_call(args, request, &reply);
    if (code == TOOL_OK && args->is_json) {
        print_json(reply);
    }
    cJSON_Delete(reply);
    return code;
}

tool_exit_t tool_run_tell(const tool_args_t *args)
{
    bool allows_json = false;
    return message_finish(args, message_request(args, "tell", &allows_json));
}

tool_exit_t tool_run_ask(const tool_args_t *args)
{
    bool allows_json = false;
    cJSON *request = message_request(args, "ask", &allows_json);
    if (request == nullptr) {
        return TOOL_FAILED;
    }

    cJSON *reply = nullptr;
    tool_exit_t code = tool_call(args, request, &reply);
    if (code == TOOL_OK && args->is_json) {
        print_json(reply);
    } else if (code == TOOL_OK) {
        if (!allows_json || tool_flag(args, "raw") != nullptr || !print_message_json(reply)) {
            tool_complain_if_cut(reply);
            print_raw(reply, "body");
        }
        putchar('\n');
    }

    cJSON_Delete(reply);
    return code;
}
