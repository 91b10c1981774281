/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "show.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "base/text.h"
#include "print.h"

static void show_pair(const cJSON *object, const char *left_key, const char *right_key)
{
    char *left = print_cell(object, left_key);
    char *right = print_cell(object, right_key);
    (void)fputs(left, stdout);
    (void)fputs(": ", stdout);
    (void)puts(right);
    free(right);
    free(left);
}

static void show_headers(const cJSON *reply)
{
    const cJSON *headers = cJSON_GetObjectItemCaseSensitive(reply, "headers");
    for (const cJSON *at = cJSON_GetArrayItem(headers, 0); at != nullptr; at = at->next) {
        (void)fputs("> ", stdout);
        show_pair(at, "name", "value");
    }
}

tool_show_t tool_show_of(const tool_args_t *args)
{
    const bool has_newline = tool_flag(args, "no-newline") == nullptr;
    const bool wants_bytes = tool_flag(args, "raw") != nullptr || !has_newline;
    return (tool_show_t){.is_json = args->is_json,
                         .is_raw = !args->is_json && (wants_bytes || strcmp(args->command->name, "request") == 0),
                         .is_rate = tool_flag(args, "rate") != nullptr,
                         .has_fields = !args->is_json && !wants_bytes,
                         .has_headers = !args->is_json && tool_flag(args, "headers") != nullptr,
                         .has_newline = has_newline};
}

bool tool_show_is_continued(const cJSON *reply)
{
    return cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(reply, "continued"));
}

bool tool_show_has_fields(const tool_show_t *show, const cJSON *reply)
{
    return show->has_fields && cJSON_GetObjectItemCaseSensitive(reply, "json") != nullptr;
}

static void show_fields(const cJSON *reply)
{
    char *topic = print_cell(reply, "topic");
    if (topic[0] != '\0') {
        printf("%s: ", topic);
    }
    free(topic);

    (void)print_message_json(reply);
    putchar('\n');
}

tool_exit_t tool_show_join(tool_client_t *client, cJSON *first)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t body = {.limit = TROUPE_BULK_SIZE_MAX + 1};
    bool is_kept = tool_member_bytes(first, "body", &body) == TROUPE_OK;
    for (bool has_more = true; has_more && is_kept;) {
        cJSON *part = nullptr;
        const tool_exit_t code = tool_client_receive(client, client->args->timeout_ms, &part);
        if (code != TOOL_OK) {
            return code;
        }

        is_kept = tool_member_bytes(part, "body", &body) == TROUPE_OK;
        has_more = tool_show_is_continued(part);
        cJSON_Delete(part);
    }

    const size_t size = body.size;
    if (!is_kept || trp_buf_append_u8(&body, 0) != TROUPE_OK) {
        tool_complain("out of memory");
        return TOOL_FAILED;
    }

    cJSON_DeleteItemFromObjectCaseSensitive(first, "continued");
    cJSON_DeleteItemFromObjectCaseSensitive(first, "body");
    cJSON_DeleteItemFromObjectCaseSensitive(first, "body_hex");
    if (strlen((const char *)body.data) == size && trp_text_is_utf8(body.data, size)) {
        cJSON_AddStringToObject(first, "body", (const char *)body.data);
    } else {
        tool_request_add(first, "body", body.data, size);
    }

    return TOOL_OK;
}

static bool show_is_cleared(const cJSON *reply)
{
    const char *type = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(reply, "type"));
    return type != nullptr && strcmp(type, TOOL_CLEARED_TYPE_NAME) == 0;
}

bool tool_show_message(const tool_show_t *show, cJSON *reply)
{
    const cJSON *missed = cJSON_GetObjectItemCaseSensitive(reply, "missed");
    if (cJSON_IsNumber(missed)) {
        tool_complain("%.0f entries expired before they were read", missed->valuedouble);
    }
    const cJSON *lost = cJSON_GetObjectItemCaseSensitive(reply, "lost_before");
    if (cJSON_IsNumber(lost)) {
        tool_complain("too slow: %.0f messages were dropped", lost->valuedouble);
    }

    if (!tool_show_has_fields(show, reply)) {
        tool_complain_if_cut(reply);
    }
    if (show->has_headers) {
        show_headers(reply);
    }

    const bool is_complete = !tool_show_is_continued(reply);
    if (show->is_json) {
        cJSON_DeleteItemFromObjectCaseSensitive(reply, "ok");
        cJSON_DeleteItemFromObjectCaseSensitive(reply, "more");
        cJSON_DeleteItemFromObjectCaseSensitive(reply, "notice");
        print_json(reply);
    } else if (show->is_rate) {
        printf("%.0f messages/s, %.0f bytes/s\n", cJSON_GetNumberValue(cJSON_GetObjectItem(reply, "messages_per_s")),
               cJSON_GetNumberValue(cJSON_GetObjectItem(reply, "bytes_per_s")));
    } else if (tool_show_has_fields(show, reply)) {
        show_fields(reply);
    } else if (show->is_raw) {
        print_raw(reply, "body");
        if (is_complete && show->has_newline) {
            putchar('\n');
        }
    } else if (show_is_cleared(reply)) {
        char *topic = print_cell(reply, "topic");
        printf("%s is cleared\n", topic);
        free(topic);
    } else {
        show_pair(reply, "topic", "body");
    }

    return is_complete;
}
