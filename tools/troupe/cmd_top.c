/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupe top`: the cluster view as tables, once a second. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#include "base/attr.h"
#include "client.h"
#include "print.h"

#define TOP_ROWS 10 /* Of each list. A terminal gets as many as fit. */
#define TOP_LISTS 6
#define TOP_LINES_PER_LIST 3 /* An empty line, the title and the names of the columns. */

typedef struct top_list {
    const char *title;
    const char *key; /* In a member's report. */
    const char
        *order; /* The field whose largest values come first; NULL: the order of the reports. */
    print_column_t columns[6];
} top_list_t;

static const top_list_t top_lists[TOP_LISTS] = {
    {"Actors that block a dispatcher",
     "blocking",
     "held_ms",
     {{"NODE", "node", false}, {"ACTOR", "path", false}, {"FOR ms", "held_ms", true}}},
    {"Slowest subscribers and receivers",
     "mailboxes",
     "mail",
     {{"NODE", "node", false},
      {"ACTOR", "path", false},
      {"BEHAVIOR", "behavior", false},
      {"MAIL", "mail", true},
      {"STATE", "state", false},
      {"TOPICS", "topics", false}}},
    {"Busiest topics",
     "topics",
     "per_s",
     {{"NODE", "node", false}, {"TOPIC", "topic", false}, {"DELIVERIES/s", "per_s", true}}},
    {"Busiest actors",
     "running",
     "busy_percent",
     {{"NODE", "node", false},
      {"ACTOR", "path", false},
      {"BEHAVIOR", "behavior", false},
      {"BUSY %", "busy_percent", true}}},
    {"Drops",
     "drops",
     "per_s",
     {{"NODE", "node", false},
      {"REASON", "reason", false},
      {"DROPS/s", "per_s", true},
      {"TOTAL", "total", true}}},
    {"Links",
     "links",
     "queue_bytes",
     {{"NODE", "node", false},
      {"TO", "to", false},
      {"STATE", "state", false},
      {"RTT us", "rtt_us", true},
      {"SENT", "messages_out", true},
      {"QUEUED bytes", "queue_bytes", true}}},
};

static const top_list_t top_tree = {"Actor tree",
                                    "tree",
                                    NULL,
                                    {{"NODE", "node", false},
                                     {"ACTOR", "path", false},
                                     {"BEHAVIOR", "behavior", false},
                                     {"MAIL", "mail", true},
                                     {"CHILDREN", "children", true},
                                     {"STATE", "state", false}}};

static const cJSON *field(const cJSON *object, const char *key)
{
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

static double number(const cJSON *object, const char *key)
{
    return cJSON_IsNumber(field(object, key)) ? field(object, key)->valuedouble : 0;
}

static const char *member_label(const cJSON *member)
{
    const char *name = cJSON_GetStringValue(field(member, "name"));
    const char *address = cJSON_GetStringValue(field(member, "address"));
    if (name != NULL && name[0] != '\0') {
        return name;
    }
    return address != NULL && address[0] != '\0' ? address : "this node";
}

/* Copies the figures of a member's report up to the member, where a table finds them. */
static void member_flatten(cJSON *member)
{
    static const char *const rates[] = {"made", "received", "taken", "handed_over", "dropped"};
    const cJSON *report = field(member, "report");
    const cJSON *dispatcher = NULL;
    double busiest = 0;
    cJSON_AddStringToObject(member, "node", member_label(member));
    if (report == NULL) {
        return;
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(rates); i++) {
        cJSON_AddNumberToObject(member, rates[i], number(field(report, rates[i]), "per_s"));
    }
    cJSON_ArrayForEach(dispatcher, field(report, "dispatchers"))
    {
        const double percent = number(dispatcher, "busy_percent");
        busiest = percent > busiest ? percent : busiest;
    }
    cJSON_AddNumberToObject(member, "busy", busiest);
    cJSON_AddNumberToObject(member, "in_flight", number(report, "in_flight"));
    cJSON_AddNumberToObject(member, "actors", number(report, "actors"));
}

static void top_print_members(const cJSON *members)
{
    static const print_column_t columns[] = {
        {"NODE", "node", false},          {"STATE", "state", false},
        {"VERSION", "version", false},    {"BUSY %", "busy", true},
        {"ACTORS", "actors", true},       {"MADE/s", "made", true},
        {"IN/s", "received", true},       {"TAKEN/s", "taken", true},
        {"OUT/s", "handed_over", true},   {"DROPS/s", "dropped", true},
        {"IN FLIGHT", "in_flight", true},
    };
    for (cJSON *member = members != NULL ? members->child : NULL; member != NULL;
         member = member->next) {
        member_flatten(member);
    }
    print_table(members, columns, TRP_ARRAY_LEN(columns));
}

/* Inserts a copy of the row, and keeps at most `len_max` rows. */
static void list_insert(cJSON *rows, const top_list_t *list, const cJSON *row, const cJSON *member,
                        int len_max)
{
    cJSON *copy = cJSON_IsObject(row) ? cJSON_Duplicate(row, true) : NULL;
    int at = 0;
    if (copy == NULL) {
        return;
    }
    cJSON_AddStringToObject(copy, "node", member_label(member));
    for (const cJSON *other = rows->child;
         other != NULL &&
         (list->order == NULL || number(other, list->order) >= number(row, list->order));
         other = other->next) {
        at++;
    }
    if (!cJSON_InsertItemInArray(rows, at, copy)) {
        cJSON_Delete(copy);
    }
    cJSON_DeleteItemFromArray(rows, len_max);
}

static void top_print_list(const cJSON *members, const top_list_t *list, int len_max)
{
    cJSON *rows = cJSON_CreateArray();
    const cJSON *member = NULL;
    const cJSON *row = NULL;
    size_t columns_len = 0;
    if (rows == NULL) {
        return;
    }
    cJSON_ArrayForEach(member, members)
    {
        cJSON_ArrayForEach(row, field(field(member, "report"), list->key))
        {
            list_insert(rows, list, row, member, len_max);
        }
    }
    while (columns_len < TRP_ARRAY_LEN(list->columns) && list->columns[columns_len].title != NULL) {
        columns_len++;
    }
    printf("\n%s%s\n", list->title, rows->child == NULL ? ": none" : "");
    if (rows->child != NULL) {
        print_table(rows, list->columns, columns_len);
    }
    cJSON_Delete(rows);
}

static void top_print(const cJSON *view, bool is_terminal, bool has_tree)
{
    const cJSON *members = field(view, "members");
    struct winsize window = {0};
    int len_max = TOP_ROWS;
    if (is_terminal) {
        (void)ioctl(STDOUT_FILENO, TIOCGWINSZ, &window);
        len_max =
            (window.ws_row - cJSON_GetArraySize(members) - 2) / TOP_LISTS - TOP_LINES_PER_LIST;
        len_max = len_max > 2 ? len_max : 2;
        printf("\033[H\033[2J");
    }
    top_print_members(members);
    for (size_t i = 0; i < TOP_LISTS; i++) {
        top_print_list(members, &top_lists[i], len_max);
    }
    if (has_tree) {
        top_print_list(members, &top_tree, INT32_MAX);
    }
}

/* The first view is not shown: rates need two. */
tool_exit_t tool_run_top(const tool_args_t *args)
{
    const bool is_terminal = isatty(STDOUT_FILENO) && !args->is_json;
    const uint64_t count = tool_flag_number(args, "count", is_terminal ? UINT32_MAX : 1);
    for (uint64_t i = 0; i <= count; i++) {
        cJSON *view = NULL;
        if (i > 0) {
            (void)nanosleep(&(struct timespec){.tv_sec = 1}, NULL);
        }
        tool_exit_t code = tool_call(args, tool_request("top"), &view);
        if (code != TOOL_OK) {
            return code;
        }
        cJSON_DeleteItemFromObjectCaseSensitive(view, "ok");
        if (i > 0 && args->is_json) {
            print_json(view);
        } else if (i > 0) {
            top_print(view, is_terminal, tool_flag(args, "tree") != NULL);
        }
        cJSON_Delete(view);
        if (fflush(stdout) != 0) {
            return TOOL_FAILED;
        }
    }
    return TOOL_OK;
}
