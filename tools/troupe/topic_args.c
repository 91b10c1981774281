/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "topic_args.h"

#include <string.h>

#include "base/error.h"

bool tool_topic_command_is(const tool_args_t *args, const char *command)
{
    return strcmp(args->command->name, command) == 0;
}

/* Topics may have bytes that no argument can have. */
void tool_topic_add_name(cJSON *request, const tool_args_t *args)
{
    if (tool_flag(args, "hex") != nullptr) {
        cJSON_AddStringToObject(request, "topic_hex", args->items[0]);
    } else {
        tool_request_add(request, "topic", args->items[0], strlen(args->items[0]));
    }
}

bool tool_topic_check(const tool_args_t *args)
{
    for (size_t i = 0; i < args->options_len; i++) {
        if (args->options[i][0] == '=' || strchr(args->options[i], '=') == nullptr) {
            tool_complain("%s: --header takes NAME=VALUE", args->command->name);
            return false;
        }
    }

    if (!tool_topic_command_is(args, "reply")) {
        return true;
    }

    const char *error = tool_flag(args, "error");
    if (error != nullptr && trp_error_find(error) == TROUPE_OK) {
        tool_complain("reply: no error has that name; one is EBUSY");
        return false;
    }
    return true;
}

void tool_topic_add_kind(cJSON *request, const tool_args_t *args)
{
    if (tool_flag(args, "type") != nullptr) {
        cJSON_AddStringToObject(request, "type", tool_flag(args, "type"));
    }
    if (args->options_len > 0) {
        cJSON_AddItemToObject(request, "headers", cJSON_CreateStringArray(args->options, (int)args->options_len));
    }
}

bool tool_topic_has_any_flag(const tool_args_t *args, const char *const names[])
{
    for (; *names != nullptr; names++) {
        if (tool_flag(args, *names) != nullptr) {
            return true;
        }
    }
    return false;
}
