/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actions of `troupe durable` for results and schedules. */

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/attr.h"
#include "base/text.h"
#include "client.h"
#include "print.h"

constexpr uint64_t JOBS_NUMBER_MAX = UINT64_C(1) << 53; /* The most that JSON carries. */
constexpr size_t JOBS_TIME_SIZE = 32;

/* ---- the request ----------------------------------------------------------------------------- */

static troupe_err_t jobs_parse_seq(const char *text, uint64_t *ret_seq)
{
    return trp_text_parse_u64(text, JOBS_NUMBER_MAX, ret_seq);
}

/* timegm would turn 30 February into a day of March. */
static troupe_err_t jobs_parse_date(const char *text, uint64_t *ret_ms)
{
    struct tm date = {};
    const char *rest = strptime(text, "%Y-%m-%dT%H:%M:%S", &date);
    if (rest == nullptr) {
        return TROUPE_EINVAL;
    }

    uint64_t fraction_ms = 0;
    if (rest[0] == '.' && isdigit((unsigned char)rest[1])) {
        rest++;
        for (uint64_t digit_ms = 100; isdigit((unsigned char)*rest); digit_ms /= 10) {
            fraction_ms += digit_ms * (uint64_t)(*rest - '0');
            rest++;
        }
    }

    const char *end = strptime(rest, "%z", &date);
    if (end == nullptr || *end != '\0') {
        return TROUPE_EINVAL;
    }

    const long offset_s = date.tm_gmtoff;
    const int month = date.tm_mon;
    const time_t time_s = timegm(&date) - offset_s;
    if (date.tm_mon != month || time_s <= 0) {
        return TROUPE_EINVAL;
    }

    *ret_ms = 1000 * (uint64_t)time_s + fraction_ms;
    return TROUPE_OK;
}

static bool jobs_add_numbers(const tool_args_t *args, cJSON *request)
{
    static const struct {
        const char *flag;
        const char *field;
        troupe_err_t (*parse)(const char *text, uint64_t *ret_value);
        const char *form;
    } numbers[] = {{"seq", "seq", jobs_parse_seq, "a job's number"},
                   {"at", "at_ms", jobs_parse_date, "a date such as 2030-01-31T09:00:00Z"},
                   {"delay", "delay_ms", tool_parse_time, "a number above 0 and ms, s, m, h or d"},
                   {"every", "every_ms", tool_parse_time, "a number above 0 and ms, s, m, h or d"}};

    for (size_t i = 0; i < TRP_ARRAY_LEN(numbers); i++) {
        const char *text = tool_flag(args, numbers[i].flag);
        if (text == nullptr) {
            continue;
        }

        uint64_t value = 0;
        if (numbers[i].parse(text, &value) != TROUPE_OK || value == 0 || value > JOBS_NUMBER_MAX) {
            tool_complain("durable: --%s takes %s", numbers[i].flag, numbers[i].form);
            return false;
        }

        char digits[JOBS_TIME_SIZE];
        (void)trp_text_format(digits, sizeof(digits), "%llu", (unsigned long long)value);
        cJSON_AddRawToObject(request, numbers[i].field, digits);
    }

    cJSON_AddNumberToObject(request, "wait_ms", tool_flag_number(args, "wait", 0));
    cJSON_AddNumberToObject(request, "timeout_ms", args->timeout_ms);
    return true;
}

static bool jobs_add_texts(const tool_args_t *args, cJSON *request)
{
    const char *action = args->items[1];
    const bool has_body = strcmp(action, "schedule") == 0;
    const bool has_name = has_body || strcmp(action, "cancel") == 0;
    const size_t len_min = has_name ? 3 : 2;
    if (args->len < len_min) {
        tool_complain("durable: %s needs a schedule's name", action);
        return false;
    }
    if (args->len > len_min && !has_body) {
        tool_complain("durable: %s takes no further word", action);
        return false;
    }

    const char *const texts[][2] = {{"topic", args->items[0]},
                                    {"action", action},
                                    {"schedule", tool_item(args, 2, nullptr)},
                                    {"body", tool_item(args, 3, nullptr)},
                                    {"consumer", tool_flag(args, "consumer")},
                                    {"cron", tool_flag(args, "cron")},
                                    {"zone", tool_flag(args, "zone")},
                                    {"order_key", tool_flag(args, "key")},
                                    {"type", tool_flag(args, "type")}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        if (texts[i][1] != nullptr) {
            tool_request_add(request, texts[i][0], texts[i][1], strlen(texts[i][1]));
        }
    }

    return true;
}

/* ---- the answers ----------------------------------------------------------------------------- */

static uint64_t jobs_number(const cJSON *row, const char *key)
{
    const cJSON *item = cJSON_GetObjectItemCaseSensitive(row, key);
    if (!cJSON_IsNumber(item)) {
        return 0;
    }
    return (uint64_t)item->valuedouble;
}

static const char *jobs_format_date(char out[JOBS_TIME_SIZE], uint64_t time_ms)
{
    struct tm date;
    const bool has_date = time_ms != 0 && gmtime_r(&(time_t){(time_t)(time_ms / 1000)}, &date) != nullptr &&
                          strftime(out, JOBS_TIME_SIZE, "%Y-%m-%dT%H:%M:%SZ", &date) > 0;
    return has_date ? out : "never";
}

/* In the largest unit that divides it. */
static const char *jobs_format_period(char out[JOBS_TIME_SIZE], uint64_t time_ms)
{
    static const struct {
        uint64_t ms;
        const char *name;
    } units[] = {{86400000, "d"}, {3600000, "h"}, {60000, "m"}, {1000, "s"}, {1, "ms"}};

    size_t i = 0;
    while (time_ms % units[i].ms != 0) {
        i++;
    }

    (void)trp_text_format(out, JOBS_TIME_SIZE, "%llu%s", (unsigned long long)(time_ms / units[i].ms), units[i].name);
    return time_ms != 0 ? out : "";
}

static void jobs_print_schedules(const cJSON *reply)
{
    static const print_column_t columns[] = {
        {"NAME", "name", false}, {"NEXT", "next", false}, {"LAST", "last", false},     {"EVERY", "every", false},
        {"CRON", "cron", false}, {"ZONE", "zone", false}, {"SKIPPED", "skipped", true}};

    const cJSON *rows = cJSON_GetObjectItemCaseSensitive(reply, "schedules");
    char text[JOBS_TIME_SIZE];
    cJSON *row = nullptr;
    cJSON_ArrayForEach(row, rows)
    {
        cJSON_AddStringToObject(row, "next", jobs_format_date(text, jobs_number(row, "next_ms")));
        cJSON_AddStringToObject(row, "last", jobs_format_date(text, jobs_number(row, "last_ms")));
        cJSON_AddStringToObject(row, "every", jobs_format_period(text, jobs_number(row, "every_ms")));
    }

    print_table(rows, columns, TRP_ARRAY_LEN(columns));
}

/* Only a value goes to standard output, so a script can take it. */
static tool_exit_t jobs_judge_result(const tool_args_t *args, const cJSON *reply)
{
    char *state = print_cell(reply, "state");
    char *error = print_cell(reply, "last_error");

    tool_exit_t code = TOOL_FAILED;
    if (strcmp(state, "done") == 0) {
        code = TOOL_OK;
    } else if (strcmp(state, "dead") == 0) {
        tool_complain("durable: the job is a dead letter: %s", error);
    } else if (strcmp(state, "unknown") == 0) {
        tool_complain("durable: there is no such job, its result has expired, or its consumer "
                      "stores no results");
    } else {
        const char *before = error[0] != '\0' ? ", after this error: " : "";
        tool_complain("durable: the job has not ended; its state is %s%s%s", state, before, error);
        code = TOOL_TIMEOUT;
    }

    if (!args->is_json && cJSON_HasObjectItem(reply, "type")) {
        if (!print_message_json(reply)) {
            print_raw(reply, "body");
        }
        printf("\n");
    }

    free(state);
    free(error);
    return code;
}

tool_exit_t tool_run_job_action(const tool_args_t *args)
{
    cJSON *request = tool_request("durable");
    if (!jobs_add_texts(args, request) || !jobs_add_numbers(args, request)) {
        cJSON_Delete(request);
        return TOOL_USAGE;
    }

    tool_args_t patient = *args;
    patient.timeout_ms += tool_flag_number(args, "wait", 0);
    cJSON *reply = nullptr;
    tool_exit_t code = tool_call_rows(&patient, request, "schedules", &reply);
    if (code != TOOL_OK) {
        return code;
    }

    const char *action = args->items[1];
    cJSON_DeleteItemFromObjectCaseSensitive(reply, "ok");
    if (strcmp(action, "result") == 0) {
        code = jobs_judge_result(args, reply);
    }

    if (args->is_json) {
        print_json(reply);
    } else if (strcmp(action, "schedules") == 0) {
        jobs_print_schedules(reply);
    } else if (strcmp(action, "schedule") == 0) {
        char text[JOBS_TIME_SIZE];
        printf("next: %s\n", jobs_format_date(text, jobs_number(reply, "next_ms")));
    }

    cJSON_Delete(reply);
    return code;
}
