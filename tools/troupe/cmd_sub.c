/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The commands `sub` and `reply`. */

#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/number.h"
#include "pubsub/subscribe/pattern.h"
#include "show.h"
#include "topic_args.h"

constexpr uint64_t SUB_READ_LOOK_MAX_US = 20000; /* The longest pause between two looks at a pipe. */

/* The next message. There is a deadline only with --count or --timeout. */
static tool_exit_t sub_receive(const tool_args_t *args, tool_client_t *client, cJSON **ret_reply)
{
    uint64_t deadline = TRP_CLOCK_NEVER;
    if (!tool_client_has_answer(client) && (args->is_timed || tool_flag_number(args, "count", 0) > 0)) {
        deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(args->timeout_ms));
    }

    tool_exit_t code = tool_client_take(client, deadline, ret_reply);
    if (code == TOOL_TIMEOUT) {
        tool_complain("no message came for %u ms", args->timeout_ms);
    } else if (code != TOOL_OK) {
        tool_client_complain(client);
    }

    if (code != TOOL_OK) {
        return code;
    }
    return tool_client_judge(*ret_reply);
}

/* Writes the output, and only then acknowledges `len` messages. */
static tool_exit_t sub_flush(tool_client_t *client, uint32_t len)
{
    if (fflush(stdout) != 0 || ferror(stdout)) {
        return TOOL_FAILED;
    }
    if (len == 0) {
        return TOOL_OK;
    }

    cJSON *ack = tool_request("ping");
    cJSON_AddNumberToObject(ack, "limit", len);
    return tool_client_send(client, ack);
}

static bool sub_has_unread_output(void)
{
    int unread = 0;
    return ioctl(STDOUT_FILENO, FIONREAD, &unread) == 0 && unread > 0;
}

/* Writes the output, and waits until the pipe's reader has taken all of it. No event announces that. */
static tool_exit_t sub_await_reader(tool_client_t *client)
{
    const tool_exit_t code = sub_flush(client, 0);
    if (code != TOOL_OK) {
        return code;
    }

    struct pollfd end = {.fd = STDOUT_FILENO};
    for (uint64_t pause_us = 20; sub_has_unread_output(); pause_us = trp_min(2 * pause_us, SUB_READ_LOOK_MAX_US)) {
        if (ppoll(&end, 1, &(struct timespec){.tv_nsec = (long)pause_us * 1000}, nullptr) > 0 &&
            sub_has_unread_output()) {
            return TOOL_FAILED; /* The reader has gone. */
        }
    }

    return TOOL_OK;
}

/* The marker goes to standard error, so that the output has only messages. Returns the result of --once. */
static tool_exit_t sub_tell_marker(tool_client_t *client, const cJSON *marker)
{
    const tool_exit_t code = sub_flush(client, 0);
    if (cJSON_GetNumberValue(cJSON_GetObjectItemCaseSensitive(marker, "missed")) > 0) {
        tool_complain("some last values may be missing: a node did not answer, or a value could not be read");
        return TOOL_FAILED;
    }

    if (tool_flag(client->args, "once") == nullptr) {
        (void)fputs("caught up\n", stderr);
    }
    return code;
}

static bool sub_writes_to_pipe(void)
{
    struct stat output;
    return fstat(STDOUT_FILENO, &output) == 0 && S_ISFIFO(output.st_mode);
}

/* Prints messages until there were enough. A job, or an entry of a durable topic, is acknowledged once it is written.
 * Messages that have come together share an acknowledgement, and a write as far as a shared pipe keeps it whole.
 *
 * A reader such as `head` takes all that is in its pipe, but may use only the first lines. So a batch's last entry is
 * written after the others were taken, and the batch counts only if the reader comes back for that entry. */
static tool_exit_t sub_receive_all(const tool_args_t *args, tool_client_t *client, bool is_acked)
{
    const tool_show_t show = tool_show_of(args);
    uint32_t left = tool_flag_number(args, "count", 0);
    const bool is_bounded = left > 0;
    const bool is_durable = tool_flag(args, "consumer") != nullptr;
    const bool awaits_reader = is_durable && !is_bounded && sub_writes_to_pipe();

    uint32_t unacked_len = 0;
    tool_exit_t code = TOOL_OK;
    while (code == TOOL_OK && (!is_bounded || left > 0)) {
        cJSON *reply = nullptr;
        code = sub_receive(args, client, &reply);
        if (code == TOOL_OK && cJSON_HasObjectItem(reply, "caught_up")) {
            const tool_exit_t result = sub_tell_marker(client, reply);
            cJSON_Delete(reply);
            if (tool_flag(args, "once") != nullptr) {
                return result;
            }
            continue;
        }

        if (code == TOOL_OK && args->is_json && tool_show_is_continued(reply)) {
            code = tool_show_join(client, reply);
        }

        const bool is_last = !tool_client_has_answer(client) || left == 1;
        if (code == TOOL_OK && awaits_reader && is_last) {
            code = sub_await_reader(client);
        } else if (code == TOOL_OK && __fpending(stdout) + client->frame.size > PIPE_BUF) {
            if (awaits_reader) {
                code = sub_flush(client, 0);
            } else {
                code = sub_flush(client, unacked_len);
                unacked_len = 0;
            }
        }

        if (code == TOOL_OK && tool_show_message(&show, reply)) {
            if (is_bounded) {
                left--;
            }
            if (is_durable || is_acked) {
                unacked_len++;
            }
        }

        if (code == TOOL_OK && awaits_reader && is_last) {
            code = sub_await_reader(client);
        }
        if (code == TOOL_OK && is_last) {
            code = sub_flush(client, unacked_len);
            unacked_len = 0;
        }

        cJSON_Delete(reply);
    }

    if (code == TOOL_OK && is_durable) { /* The last answer follows the commit. */
        cJSON *reply = nullptr;
        code = tool_client_receive(client, args->timeout_ms, &reply);
        cJSON_Delete(reply);
    }
    return code;
}

/* Adds the answer of `reply` to the request. If the body cannot be had, prints why and returns false. */
static bool sub_add_answer(cJSON *request, const tool_args_t *args)
{
    char *body = nullptr;
    size_t size = 0;
    if (args->len > 1 && !tool_body(args->items[1], TOOL_TOPIC_PART_SIZE, &body, &size)) {
        return false;
    }

    tool_topic_add_kind(request, args);
    tool_request_add(request, "body", body, size);
    cJSON_AddBoolToObject(request, "echo", args->len == 1);
    if (tool_flag(args, "error") != nullptr) {
        cJSON_AddStringToObject(request, "error", tool_flag(args, "error"));
    }

    free(body);
    return true;
}

/* A name in hexadecimal has no wildcard, so --hex takes a name literally. */
static bool sub_is_pattern(const tool_args_t *args)
{
    return tool_flag(args, "pattern") != nullptr || trp_pattern_has_wildcard(trp_view_from_string(args->items[0]));
}

static tool_exit_t sub_begin(tool_client_t *client, const tool_args_t *args, bool with_parts, bool is_watched,
                             cJSON **ret_answer)
{
    cJSON *request = tool_request(args->command->name);
    tool_topic_add_name(request, args);
    cJSON_AddBoolToObject(request, "pattern", sub_is_pattern(args));

    if (is_watched || tool_flag(args, "drop") != nullptr) {
        cJSON_AddBoolToObject(request, "drop", true);
    }
    if (tool_flag(args, "rate") != nullptr) {
        cJSON_AddBoolToObject(request, "rate", true);
    }
    if (tool_flag(args, "last") != nullptr) {
        cJSON_AddBoolToObject(request, "values", true);
    }

    const char *group = tool_flag(args, "group");
    if (group != nullptr) {
        tool_request_add(request, "group", group, strlen(group));
        cJSON_AddBoolToObject(request, "confirm", tool_topic_command_is(args, "sub"));
    }
    if (tool_flag(args, "consumer") != nullptr) {
        cJSON_AddStringToObject(request, "consumer", tool_flag(args, "consumer"));
    }
    cJSON_AddNumberToObject(request, "limit", tool_flag_number(args, "count", 0));
    if (with_parts) {
        cJSON_AddBoolToObject(request, "parts", true);
    }

    if (tool_topic_command_is(args, "reply") && !sub_add_answer(request, args)) {
        cJSON_Delete(request);
        return TOOL_FAILED;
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

/* Also runs `reply`. */
tool_exit_t tool_run_sub(const tool_args_t *args)
{
    if (!tool_topic_check(args)) {
        return TOOL_USAGE;
    }

    if (tool_flag(args, "rate") != nullptr &&
        (tool_flag(args, "group") != nullptr || tool_flag(args, "consumer") != nullptr)) {
        tool_complain("sub: --rate would discard the jobs of --group or --consumer");
        return TOOL_USAGE;
    }

    if (tool_flag(args, "last") != nullptr &&
        tool_topic_has_any_flag(args, (const char *[]){"group", "consumer", "rate", nullptr})) {
        tool_complain("sub: --last does not go with --group, --consumer or --rate");
        return TOOL_USAGE;
    }

    if (tool_flag(args, "once") != nullptr && tool_flag(args, "last") == nullptr) {
        tool_complain("sub: --once needs --last");
        return TOOL_USAGE;
    }

    bool with_parts = tool_show_of(args).is_raw || args->is_json;
    bool is_watched = tool_topic_command_is(args, "sub") && isatty(STDOUT_FILENO) &&
                      !tool_topic_has_any_flag(args, (const char *[]){"count", "once", "group", "consumer", nullptr});

    tool_client_t client = {.args = args, .fd = -1};
    cJSON *answer = nullptr;
    tool_exit_t code = sub_begin(&client, args, with_parts, is_watched, &answer);
    if (code == TOOL_OK) {
        code = tool_client_judge(answer);
    }

    const bool is_acked = cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(answer, "confirm"));
    cJSON_Delete(answer);
    if (code == TOOL_OK) {
        (void)fputs("subscribed\n", stderr); /* Scripts wait for this line. */
        code = sub_receive_all(args, &client, is_acked);
    }

    tool_client_close(&client);
    return code;
}
