/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupe top`: the cluster view as tables, once a second. */

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include "allocation.h"
#include "base/attr.h"
#include "base/clock.h"
#include "client.h"
#include "findings.h"
#include "guest.h"
#include "print.h"

constexpr int TOP_ROWS = 10; /* The rows of each sorted list. */
#define TOP_KEYS_HELP "q: quit   space, b: next, previous page   h, l: left, right"

typedef struct top_list {
    const char *title;
    const char *key;   /* In a member's report. */
    const char *order; /* The field whose largest values come first; NULL: the order of the reports. */
    print_column_t columns[13];
} top_list_t;

static const top_list_t top_lists[] = {
    {"",
     "members",
     nullptr,
     {{"NODE", "node", false},
      {"STATE", "state", false},
      {"BUSY %", "busy", true},
      {"ACTORS", "actors", true},
      {"TAKEN/s", "taken", true},
      {"DROPS/s", "dropped", true},
      {"IN FLIGHT", "in_flight", true},
      {"MADE/s", "made", true},
      {"IN/s", "received", true},
      {"OUT/s", "handed_over", true},
      {"VERSION", "version", false},
      {"PROGRAM", "program", false},
      {"EXECUTABLE", "program_name", false}}},
    {"Slowest subscribers and receivers",
     "mailboxes",
     "mail",
     {{"NODE", "node", false},
      {"ACTOR", "path", false},
      {"BEHAVIOR", "behavior", false},
      {"MAIL", "mail", true},
      {"WAIT ms", "wait_ms", true},
      {"STATE", "state", false},
      {"MAIL FROM", "sources", false}}},
    {"Consumers of durable topics",
     "consumers",
     "lag",
     {{"NODE", "node", false},
      {"LAG", "lag", true},
      {"STATE", "state", false},
      {"CONSUMER", "consumer", false},
      {"TOPIC", "topic", false}}},
    {"Oldest running jobs",
     "running_jobs",
     "running_s",
     {{"JOB", "running_seq", true},
      {"SECONDS", "running_s", true},
      {"WORKER", "worker", false},
      {"CONSUMER", "consumer", false},
      {"TOPIC", "topic", false}}},
    {"Jobs that have failed, and are tried again",
     "retrying_jobs",
     "retrying",
     {{"JOBS", "retrying", true},
      {"CONSUMER", "consumer", false},
      {"TOPIC", "topic", false},
      {"LATEST ERROR", "error", false}}},
    {"Durable topics without a consumer",
     "unconsumed",
     "entries",
     {{"NODE", "node", false}, {"ENTRIES", "entries", true}, {"TOPIC", "topic", false}}},
    {"Oldest open handlers",
     "handlers",
     "age_ms",
     {{"NODE", "node", false},
      {"ACTOR", "path", false},
      {"REQUEST", "request", false},
      {"AGE ms", "age_ms", true},
      {"MAIL", "mail", true},
      {"WAITS FOR", "awaits", false},
      {"REF", "ref", false}}},
    {"Oldest deferred calls",
     "deferred",
     "age_ms",
     {{"NODE", "node", false},
      {"ACTOR", "path", false},
      {"REQUEST", "request", false},
      {"AGE ms", "age_ms", true},
      {"LEFT ms", "left_ms", true},
      {"ITS ACTOR WAITS FOR", "awaits", false}}},
    {"Slowest calls and requests",
     "times",
     "mean_us",
     {{"NODE", "node", false}, {"WHAT", "what", false}, {"MEAN us", "mean_us", true}}},
    {"Busiest topics",
     "topics",
     "per_s",
     {{"NODE", "node", false}, {"DELIVERIES/s", "per_s", true}, {"TOPIC", "topic", false}}},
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
      {"TOTAL", "total", true},
      {"TOPIC", "topic", false}}},
    {"Spans",
     "trace",
     nullptr,
     {{"NODE", "node", false}, {"QUEUED", "queued", true}, {"EXPORTED", "exported", true}, {"LOST", "lost", false}}},
    {"Memory in bytes",
     "members",
     "process_bytes",
     {{"NODE", "node", false},
      {"PROCESS", "process_bytes", true},
      {"MESSAGES", "memory_bytes", true},
      {"LINKS", "link_bytes", true},
      {"ACTORS", "actor_bytes", true},
      {"OTHER", "other_bytes", true}}},
    {"Largest behaviors",
     "behaviors",
     "bytes",
     {{"NODE", "node", false},
      {"BEHAVIOR", "behavior", false},
      {"ACTORS", "actors", true},
      {"BYTES", "bytes", true},
      {"MAIL bytes", "mail_bytes", true}}},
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

static const top_list_t top_tree = {.title = "Actor tree",
                                    .key = "tree",
                                    .order = nullptr,
                                    .columns = {{"NODE", "node", false},
                                                {"ACTOR", "path", false},
                                                {"BEHAVIOR", "behavior", false},
                                                {"MAIL", "mail", true},
                                                {"CHILDREN", "children", true},
                                                {"STATE", "state", false},
                                                {"TOPICS", "topics", false}}};

static const cJSON *field(const cJSON *object, const char *key)
{
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

static double number(const cJSON *object, const char *key)
{
    if (!cJSON_IsNumber(field(object, key))) {
        return 0;
    }
    return field(object, key)->valuedouble;
}

/* Turns the nested figures of a member's row into numbers. */
static void top_flatten(cJSON *row)
{
    static const char *const rates[] = {"made", "received", "taken", "handed_over", "dropped"};
    if (field(row, "dispatchers") == nullptr) {
        return;
    }

    for (size_t i = 0; i < TRP_ARRAY_LEN(rates); i++) {
        const double rate = number(field(row, rates[i]), "per_s");
        cJSON_DeleteItemFromObjectCaseSensitive(row, rates[i]);
        cJSON_AddNumberToObject(row, rates[i], rate);
    }

    const cJSON *dispatcher = nullptr;
    double busiest = 0;
    cJSON_ArrayForEach(dispatcher, field(row, "dispatchers"))
    {
        const double percent = number(dispatcher, "busy_percent");
        if (percent > busiest) {
            busiest = percent;
        }
    }
    cJSON_AddNumberToObject(row, "busy", busiest);
}

static void top_print_list(FILE *out, const cJSON *members, const top_list_t *list)
{
    cJSON *all = findings_gather(members, list->key);
    cJSON *rows = cJSON_CreateArray();
    for (int i = 0; all->child != nullptr && (list->order == nullptr || i < TOP_ROWS); i++) {
        cJSON *first = findings_take_largest(all, list->order);
        top_flatten(first);
        cJSON_AddItemToArray(rows, first);
    }

    size_t columns_len = 0;
    while (columns_len < TRP_ARRAY_LEN(list->columns) && list->columns[columns_len].title != nullptr) {
        columns_len++;
    }

    if (cJSON_GetArraySize(rows) > 0) {
        const char *line_end = list->title[0] != '\0' ? "\n" : "";
        fprintf(out, "\n%s%s", list->title, line_end);
        print_table_to(out, rows, list->columns, columns_len);
    }

    cJSON_Delete(rows);
    cJSON_Delete(all);
}

static void top_print_findings(FILE *out, const cJSON *members)
{
    cJSON *findings = findings_make(members, false);
    for (const cJSON *line = findings->child; line != nullptr; line = line->next) {
        fprintf(out, "! %s\n", line->valuestring);
    }
    if (findings->child == nullptr) {
        fputs("All members are up. No slow subscriber, no current drops, no failing actor, and no "
              "job without a worker.\n",
              out);
    }
    cJSON_Delete(findings);

    cJSON *advice = findings_make(members, true);
    for (const cJSON *line = cJSON_GetArrayItem(advice, 0); line != nullptr; line = line->next) {
        fprintf(out, "%s\n", line->valuestring);
    }
    cJSON_Delete(advice);
}

static void top_print(FILE *out, const cJSON *view, bool has_tree)
{
    const cJSON *members = field(view, "members");
    top_print_findings(out, members);

    for (size_t i = 0; i < TRP_ARRAY_LEN(top_lists); i++) {
        top_print_list(out, members, &top_lists[i]);
    }

    if (has_tree) {
        top_print_list(out, members, &top_tree);
    }
}

/* ---- the terminal ------------------------------------------------------------------------------ */

typedef struct top_screen {
    char *text;  /* The whole view, or NULL. */
    int keys_fd; /* -1: keys are not read. */
    int page;
    int left; /* The first column that is shown. */
} top_screen_t;

static struct termios top_saved_mode;

static void top_restore_mode(void)
{
    (void)tcsetattr(STDIN_FILENO, TCSANOW, &top_saved_mode);
}

static void top_on_signal(int signal_number)
{
    top_restore_mode();
    (void)signal(signal_number, SIG_DFL);
    (void)raise(signal_number);
}

/* Returns the descriptor for single keys, or -1. A background job must leave the terminal's mode alone. */
static int top_open_keys(void)
{
    const pid_t foreground = tcgetpgrp(STDIN_FILENO);
    if ((foreground > 0 && foreground != getpgrp()) || tcgetattr(STDIN_FILENO, &top_saved_mode) != 0) {
        return -1;
    }

    struct termios mode = top_saved_mode;
    mode.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
    mode.c_cc[VMIN] = 1;
    mode.c_cc[VSUSP] = _POSIX_VDISABLE;

    (void)atexit(top_restore_mode);
    (void)signal(SIGINT, top_on_signal);
    (void)signal(SIGQUIT, top_on_signal);
    (void)signal(SIGTERM, top_on_signal);

    if (tcsetattr(STDIN_FILENO, TCSANOW, &mode) != 0) {
        return -1;
    }
    return STDIN_FILENO;
}

/* Wrapping is off meanwhile, because some characters take two columns. */
static void top_draw(top_screen_t *screen)
{
    struct winsize window = {};
    (void)ioctl(STDOUT_FILENO, TIOCGWINSZ, &window);
    const int height = window.ws_row > 1 ? window.ws_row - 1 : 23;
    const int width = window.ws_col > 0 ? window.ws_col : 80;

    int lines = 0;
    for (const char *at = screen->text; *at != '\0'; at++) {
        if (*at == '\n') {
            lines++;
        }
    }

    const int pages = (lines - 1) / height + 1;
    if (pages > 1) {
        screen->page = (screen->page + pages) % pages;
    } else {
        screen->page = 0;
    }

    fputs("\033[H\033[J\033[?7l", stdout);
    int line = 0;
    int column = 0;
    for (const char *at = screen->text; *at != '\0'; at++) {
        if (((unsigned char)*at & 0xc0) != 0x80) { /* The further bytes of a character take no column. */
            column++;
        }

        const bool is_in_window = column > screen->left && column <= screen->left + width;
        if (line / height == screen->page && (*at == '\n' || is_in_window)) {
            putchar(*at);
        }

        if (*at == '\n') {
            line++;
            column = 0;
        }
    }

    const int help_width = width > 8 ? width - 8 : 0;
    printf("%d/%d   %.*s\033[?7h", screen->page + 1, pages, help_width, TOP_KEYS_HELP);
    (void)fflush(stdout);
}

/* Handles keys for a second. Returns false to quit. */
static bool top_wait(top_screen_t *screen)
{
    const uint64_t deadline = trp_clock_now() + TRP_NS_PER_S;
    struct pollfd keys = {.fd = screen->keys_fd, .events = POLLIN};
    char key = 0;
    while (poll(&keys, 1, (int)trp_clock_left_ms(deadline)) > 0) {
        if (read(keys.fd, &key, 1) != 1 || key == 'q') {
            return false;
        }

        if (key == ' ') {
            screen->page++;
        } else if (key == 'b') {
            screen->page--;
        } else if (key == 'l') {
            screen->left += 20;
        } else if (key == 'h' && screen->left > 0) {
            screen->left -= 20;
        }

        if (screen->text != nullptr) {
            top_draw(screen);
        }
    }

    return true;
}

static void top_show(top_screen_t *screen, const cJSON *view, bool has_tree)
{
    free(screen->text);
    screen->text = nullptr;

    size_t size = 0;
    FILE *out = open_memstream(&screen->text, &size);
    if (out == nullptr) {
        tool_exit_without_memory();
    }

    top_print(out, view, has_tree);
    const bool is_whole = ferror(out) == 0;
    if (fclose(out) != 0 || !is_whole || screen->text == nullptr) {
        tool_exit_without_memory();
    }

    top_draw(screen);
}

/* The first view is not shown: rates need two. */
tool_exit_t tool_run_top(const tool_args_t *args)
{
    const bool is_terminal = isatty(STDOUT_FILENO) && !args->is_json;
    const bool has_tree = tool_flag(args, "tree") != nullptr;
    const uint32_t default_count = is_terminal ? UINT32_MAX : 1;
    const uint64_t count = tool_flag_number(args, "count", default_count);

    top_screen_t screen = {.keys_fd = -1};
    if (is_terminal) {
        screen.keys_fd = top_open_keys();
    }

    tool_exit_t code = TOOL_OK;
    for (uint64_t i = 0; i <= count && code == TOOL_OK; i++) {
        if (i > 0 && !top_wait(&screen)) {
            break;
        }

        cJSON *view = nullptr;
        code = tool_call(args, tool_request("top"), &view);
        cJSON_DeleteItemFromObjectCaseSensitive(view, "ok");
        tool_guest_hide(cJSON_GetObjectItemCaseSensitive(view, "members"));

        if (i > 0 && code == TOOL_OK) {
            if (args->is_json) {
                print_json(view);
            } else if (is_terminal) {
                top_show(&screen, view, has_tree);
            } else {
                top_print(stdout, view, has_tree);
            }
            if (fflush(stdout) != 0) {
                code = TOOL_FAILED;
            }
        }

        cJSON_Delete(view);
    }

    if (is_terminal) {
        fputs("\r\033[K", stdout);
    }
    free(screen.text);
    return code;
}
