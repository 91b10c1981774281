/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The commands `pub` and `sub`. */

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "client.h"
#include "input.h"
#include "print.h"

#define TOPICS_PART_SIZE (64u * 1024u) /* Bytes of a body that fit one request. */

/* Topics may have bytes that no argument can have. */
static void topics_add_topic(cJSON *request, const tool_args_t *args)
{
    if (tool_flag(args, "hex") != NULL) {
        cJSON_AddStringToObject(request, "topic_hex", args->items[0]);
    } else {
        tool_request_add(request, "topic", args->items[0], strlen(args->items[0]));
    }
}

/* ---- pub ------------------------------------------------------------------------------------- */

static cJSON *pub_request(const tool_args_t *args, trp_view_t part, bool is_last)
{
    cJSON *request = tool_request("pub");
    const char *type = tool_flag(args, "type");
    uint32_t wait_ms = tool_flag_number(args, "wait", 0);
    if (request == NULL) {
        return NULL;
    }
    topics_add_topic(request, args);
    tool_request_add(request, "body", part.data, part.size);
    cJSON_AddNumberToObject(request, "timeout_ms", args->timeout_ms);
    if (type != NULL) {
        cJSON_AddStringToObject(request, "type", type);
    }
    if (!is_last) {
        cJSON_AddBoolToObject(request, "parts", true);
    }
    if (tool_flag(args, "durable") != NULL) {
        cJSON_AddBoolToObject(request, "durable", true);
    }
    cJSON_AddBoolToObject(request, "confirm", tool_flag(args, "confirm") != NULL || wait_ms > 0);
    cJSON_AddBoolToObject(request, "to_groups", tool_flag(args, "groups") != NULL);
    cJSON_AddNumberToObject(request, "wait_ms", wait_ms);
    return request;
}

static tool_exit_t pub_print(const tool_args_t *args, const cJSON *reply)
{
    const cJSON *subscribers = cJSON_GetObjectItemCaseSensitive(reply, "subscribers");
    const cJSON *nodes = cJSON_GetObjectItemCaseSensitive(reply, "nodes");
    const cJSON *seq = cJSON_GetObjectItemCaseSensitive(reply, "seq");
    bool is_confirmed = cJSON_IsNumber(subscribers) && cJSON_IsNumber(nodes);
    if (args->is_json) {
        print_json(reply);
    } else if (cJSON_IsNumber(seq)) {
        printf("stored as %.0f\n", seq->valuedouble);
    } else if (is_confirmed) {
        printf("taken by %.0f subscribers on %.0f nodes\n", subscribers->valuedouble,
               nodes->valuedouble);
    }
    return !is_confirmed || subscribers->valuedouble > 0 ? TOOL_OK : TOOL_FAILED;
}

/* The node closes an idle connection, so after a long wait for input there is a new one. Lines wait for slow subscribers
 * without a deadline, unless --timeout gives one. */
static tool_exit_t pub_send(tool_client_t *client, const tool_args_t *args, trp_view_t part,
                            bool is_first, bool is_last)
{
    struct pollfd idle = {client->fd, POLLIN, 0};
    cJSON *request = pub_request(args, part, is_last);
    cJSON *reply = NULL;
    if (is_first && client->fd >= 0 && poll(&idle, 1, 0) > 0) {
        tool_client_close(client);
    }
    tool_exit_t code = client->fd < 0 || request == NULL ? tool_client_begin(client, args, request)
                                                         : tool_client_send(client, request);
    bool is_patient = tool_flag(args, "lines") != NULL && !args->is_timed;
    if (code == TOOL_OK) {
        code = tool_client_receive(
            client, is_patient ? UINT32_MAX : args->timeout_ms + tool_flag_number(args, "wait", 0),
            &reply);
    }
    if (code == TOOL_OK && is_last) {
        code = pub_print(args, reply);
    }
    cJSON_Delete(reply);
    return code;
}

/* Reads one body, which begins with `byte` and is a line or the whole input, and sends it. */
static tool_exit_t pub_body(tool_client_t *client, const tool_args_t *args, tool_input_t *input,
                            int byte)
{
    static uint8_t part[TOPICS_PART_SIZE];
    tool_exit_t code = TOOL_OK;
    bool is_first = true;
    size_t size = 0;
    const int end = input->is_text ? '\n' : EOF;
    for (; byte != EOF && byte != end && code == TOOL_OK; byte = tool_input_next(input)) {
        if (size == sizeof(part)) {
            code = pub_send(client, args, trp_view_make(part, size), is_first, false);
            is_first = false;
            size = 0;
        }
        part[size++] = (uint8_t)byte;
    }
    if (input->problem != NULL) {
        tool_complain("the input can't be read: %s", input->problem);
        return TOOL_FAILED;
    }
    return code == TOOL_OK ? pub_send(client, args, trp_view_make(part, size), is_first, true)
                           : code;
}

static tool_exit_t pub_input(const tool_args_t *args, FILE *stream)
{
    tool_client_t client = {.args = args, .fd = -1};
    tool_exit_t code = TOOL_OK;
    bool is_lines = tool_flag(args, "lines") != NULL;
    tool_input_t input;
    tool_input_init(&input, stream, is_lines);
    size_t line = 0;
    do {
        line++;
        int byte = tool_input_next(&input);
        if (is_lines && byte == EOF && input.problem == NULL) {
            break;
        }
        code = pub_body(&client, args, &input, byte);
    } while (is_lines && code == TOOL_OK);
    if (is_lines && code != TOOL_OK) {
        tool_complain("pub: stopped at line %zu%s", line,
                      line > 1 ? "; the lines before it were sent" : "");
    }
    tool_client_close(&client);
    return code;
}

tool_exit_t tool_run_pub(const tool_args_t *args)
{
    const char *path = tool_flag(args, "file");
    const char *body = args->len > 1 && strcmp(args->items[1], "-") != 0 ? args->items[1] : NULL;
    if (path != NULL && args->len > 1) {
        tool_complain("pub: give either BODY or --file");
        return TOOL_USAGE;
    }
    char *copy = body != NULL ? strdup(body) : NULL;
    FILE *input = body == NULL ? stdin : NULL;
    if (path != NULL || copy != NULL) {
        input = path != NULL ? fopen(path, "rbe") : fmemopen(copy, strlen(copy), "r");
    }
    tool_exit_t code = TOOL_FAILED;
    if (input == NULL) {
        tool_complain("%s can't be read: %s", path != NULL ? path : "the body",
                      trp_text_of_errno(errno));
    } else {
        code = pub_input(args, input);
    }
    if (input != NULL && input != stdin) {
        (void)fclose(input);
    }
    free(copy);
    return code;
}

/* ---- sub ------------------------------------------------------------------------------------- */

static bool sub_is_raw(const tool_args_t *args)
{
    return !args->is_json &&
           (tool_flag(args, "raw") != NULL || tool_flag(args, "no-newline") != NULL);
}

/* Returns whether the message is complete. */
static bool sub_print(const tool_args_t *args, const cJSON *reply)
{
    const cJSON *lost = cJSON_GetObjectItemCaseSensitive(reply, "lost_before");
    bool is_complete = !cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(reply, "continued"));
    const cJSON *missed = cJSON_GetObjectItemCaseSensitive(reply, "missed");
    if (cJSON_IsNumber(missed)) {
        tool_complain("%.0f entries expired before they were read", missed->valuedouble);
    }
    if (cJSON_IsNumber(lost)) {
        tool_complain("too slow: %.0f messages were dropped", lost->valuedouble);
    }
    if (cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(reply, "cut"))) {
        tool_complain("the next body is too long, and not shown whole");
    }
    if (args->is_json) {
        print_json(reply);
    } else if (sub_is_raw(args)) {
        print_raw(reply, "body");
        (void)fputs(is_complete && tool_flag(args, "no-newline") == NULL ? "\n" : "", stdout);
    } else {
        char *topic = print_cell(reply, "topic");
        char *body = print_cell(reply, "body");
        printf("%s: %s\n", topic != NULL ? topic : "", body != NULL ? body : "");
        free(body);
        free(topic);
    }
    (void)fflush(stdout);
    return is_complete;
}

/* The next message. There is a deadline only with --count or --timeout. */
static tool_exit_t sub_receive(const tool_args_t *args, tool_client_t *client, cJSON **ret_reply)
{
    uint64_t deadline = TRP_CLOCK_NEVER;
    if (args->is_timed || tool_flag_number(args, "count", 0) > 0) {
        deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(args->timeout_ms));
    }
    tool_exit_t code = tool_client_take(client, deadline, ret_reply);
    if (code == TOOL_TIMEOUT) {
        tool_complain("no message came for %u ms", args->timeout_ms);
    } else if (code != TOOL_OK) {
        tool_client_complain(client);
    }
    return code == TOOL_OK ? tool_client_judge(*ret_reply) : code;
}

/* Prints messages until there were enough. An entry of a durable topic is acknowledged once it is printed. */
static tool_exit_t sub_receive_all(const tool_args_t *args, tool_client_t *client)
{
    uint32_t left = tool_flag_number(args, "count", 0);
    bool is_bounded = left > 0;
    bool is_durable = tool_flag(args, "consumer") != NULL;
    tool_exit_t code = TOOL_OK;
    while (code == TOOL_OK && (!is_bounded || left > 0)) {
        cJSON *reply = NULL;
        code = sub_receive(args, client, &reply);
        if (code == TOOL_OK) {
            cJSON_DeleteItemFromObjectCaseSensitive(reply, "ok");
            cJSON_DeleteItemFromObjectCaseSensitive(reply, "more");
            bool is_complete = sub_print(args, reply);
            left -= is_complete && is_bounded ? 1 : 0;
            code = ferror(stdout) ? TOOL_FAILED : TOOL_OK;
            if (code == TOOL_OK && is_complete && is_durable) {
                code = tool_client_send(client, tool_request("ping"));
            }
        }
        cJSON_Delete(reply);
    }
    if (code == TOOL_OK && is_durable) { /* The last answer follows the commit. */
        cJSON *reply = NULL;
        code = tool_client_receive(client, args->timeout_ms, &reply);
        cJSON_Delete(reply);
    }
    return code;
}

static tool_exit_t sub_begin(tool_client_t *client, const tool_args_t *args, bool with_parts,
                             cJSON **ret_answer)
{
    cJSON *request = tool_request("sub");
    const char *group = tool_flag(args, "group");
    if (request != NULL) {
        topics_add_topic(request, args);
        cJSON_AddBoolToObject(request, "pattern", tool_flag(args, "pattern") != NULL);
    }
    if (request != NULL && tool_flag(args, "drop") != NULL) {
        cJSON_AddBoolToObject(request, "drop", true);
    }
    if (request != NULL && group != NULL) {
        tool_request_add(request, "group", group, strlen(group));
    }
    if (request != NULL && tool_flag(args, "consumer") != NULL) {
        cJSON_AddStringToObject(request, "consumer", tool_flag(args, "consumer"));
        cJSON_AddNumberToObject(request, "limit", tool_flag_number(args, "count", 0));
    }
    if (request != NULL && with_parts) {
        cJSON_AddBoolToObject(request, "parts", true);
    }
    tool_exit_t code = tool_client_begin(client, args, request);
    if (code == TOOL_OK) {
        code = tool_client_take(client, tool_client_deadline(args->timeout_ms), ret_answer);
        if (code != TOOL_OK) {
            tool_client_complain(client);
        }
    }
    return code;
}

static bool sub_looks_like_pattern(const char *topic)
{
    for (const char *at = strpbrk(topic, "*>"); at != NULL; at = strpbrk(at + 1, "*>")) {
        if ((at == topic || at[-1] == '.') && (at[1] == '\0' || at[1] == '.')) {
            return true;
        }
    }
    return false;
}

tool_exit_t tool_run_sub(const tool_args_t *args)
{
    tool_client_t client = {.args = args, .fd = -1};
    cJSON *answer = NULL;
    if (tool_flag(args, "pattern") == NULL && sub_looks_like_pattern(args->items[0])) {
        tool_complain("the topic is taken literally; add --pattern to make * and > match");
    }
    tool_exit_t code = sub_begin(&client, args, sub_is_raw(args), &answer);
    const cJSON *error = cJSON_GetObjectItemCaseSensitive(answer, "error");
    if (sub_is_raw(args) && cJSON_IsString(error) &&
        strcmp(error->valuestring, "TROUPE_EPROTOCOL") == 0) {
        cJSON_Delete(answer); /* A node of release 0.1 knows no parts. */
        answer = NULL;
        tool_client_close(&client);
        code = sub_begin(&client, args, false, &answer);
    }
    code = code == TOOL_OK ? tool_client_judge(answer) : code;
    cJSON_Delete(answer);
    if (code == TOOL_OK) {
        (void)fputs("subscribed\n", stderr); /* Scripts wait for this line. */
        code = sub_receive_all(args, &client);
    }
    tool_client_close(&client);
    return code;
}
