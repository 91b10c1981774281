/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of calls in the log: both sides write them, with what came of each, also of those that were refused or could not be
 * read; and messages are whole. */

#include <pthread.h>
#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "booth.h"

#define PATIENCE_MS 20000
#define LINES_SIZE 65536

static pthread_mutex_t log_mutex = PTHREAD_MUTEX_INITIALIZER;
static char log_lines[LINES_SIZE];
static size_t log_size;

static void log_keep(const troupe_log_record_t *record, void *user)
{
    char line[2048];
    (void)user;
    (void)troupe_log_format_text(record, line, sizeof(line));
    const char *text = strstr(line, " rpc "); /* Without the time. */
    if (record->room != TROUPE_LOG_RPC || text == NULL) {
        return;
    }
    (void)pthread_mutex_lock(&log_mutex);
    if (log_size + strlen(text) + 2 < sizeof(log_lines)) {
        log_size += (size_t)snprintf(log_lines + log_size, sizeof(log_lines) - log_size, "%s\n",
                                     text + strlen(" rpc "));
    }
    (void)pthread_mutex_unlock(&log_mutex);
}

/* Whether a line begins with `event` and has these words in it, one behind the other. */
static bool log_has(const char *event, const char *first, const char *second)
{
    bool is_found = false;
    (void)pthread_mutex_lock(&log_mutex);
    for (char *line = log_lines; *line != '\0' && !is_found;) {
        char *end = strchr(line, '\n');
        *end = '\0';
        const char *at = strncmp(line, event, strlen(event)) == 0 ? strstr(line, first) : NULL;
        is_found = at != NULL && strstr(at, second) != NULL;
        *end = '\n';
        line = end + 1;
    }
    (void)pthread_mutex_unlock(&log_mutex);
    return is_found;
}

#define CHECK_LOGGED(event, first, second)                                                         \
    do {                                                                                           \
        CHECK_EVENTUALLY(log_has(event, first, second), PATIENCE_MS);                              \
        if (!log_has(event, first, second)) {                                                      \
            fputs(log_lines, stderr);                                                              \
        }                                                                                          \
    } while (0)

static void scene_open(booth_t *booth)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.log = log_keep;
    memset(log_lines, 0, sizeof(log_lines));
    log_size = 0;
    booth_open_node(booth, &options);
}

/* A proxy of that service; its calls go to the servant whatever version it has. */
static troupe_proxy_t *open_proxy(const booth_t *booth, const troupe_service_t *service)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = service;
    options.timeout_ms = PATIENCE_MS;
    REQUIRE_OK(troupe_proxy_open(booth->node, &options, &proxy));
    return proxy;
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void both_sides_show_what_passes(void)
{
    booth_t booth;
    scene_open(&booth);
    troupe_proxy_t *proxy = open_proxy(&booth, &calc_desk_service);
    CHECK_OK(booth_add(proxy, 1, 1));
    CHECK(!log_has("call", "", ""));
    CHECK_OK(troupe_service_dump(booth.node, "calc.desk", true));
    CHECK_OK(booth_add(proxy, 20, 3));
    CHECK_LOGGED("called ", "method=add call=1 ", "calc.pair{a: 20, b: 3}");
    CHECK_LOGGED("call ", "method=add caller=#", "calc.pair{a: 20, b: 3}");
    CHECK_LOGGED("answer ", "method=add caller=#", "error=TROUPE_OK reply=\"calc.sum{value: 23}\"");
    CHECK_LOGGED("result ", "method=add call=1 servant=#",
                 "error=TROUPE_OK reply=\"calc.sum{value: 23}\"");
    const calc_pair_t pair = {5, 5};
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    CHECK_OK(troupe_proxy_call(&add, NULL)); /* Though the program doesn't want to know. */
    CHECK_LOGGED("result ", "method=add call=2 servant=#", "calc.sum{value: 10}");
    CHECK_OK(troupe_service_dump(booth.node, NULL, false));
    CHECK_OK(booth_add(proxy, 40, 4));
    CHECK(!log_has("call", "a: 40", ""));
    CHECK_ERR(troupe_service_dump(booth.node, "calc.dusk", true), TROUPE_ENOENT);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void each_reply_of_a_stream_is_shown(void)
{
    booth_t booth;
    troupe_slot_t *slot = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    scene_open(&booth);
    troupe_proxy_t *proxy = open_proxy(&booth, &calc_desk_service);
    CHECK_OK(troupe_service_dump(booth.node, NULL, true));
    const calc_pair_t pair = {7, 8};
    const troupe_request_t count = calc_request(proxy, CALC_COUNT, &pair);
    REQUIRE_OK(troupe_proxy_begin(&count, &slot));
    CHECK_OK(troupe_slot_next(slot, PATIENCE_MS, &result));
    CHECK_OK(troupe_slot_next(slot, PATIENCE_MS, &result));
    CHECK_ERR(troupe_slot_next(slot, PATIENCE_MS, &result), TROUPE_EEND);
    CHECK_LOGGED("answer ", "method=count", "value: 7");
    CHECK_LOGGED("answer ", "method=count", "value: 8");
    CHECK_LOGGED("answer ", "method=count", "error=TROUPE_OK reply=\"\"");
    CHECK_LOGGED("result ", "method=count", "value: 8");
    CHECK_LOGGED("result ", "method=count", "error=TROUPE_OK reply=\"\"");
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* A service that says of itself that it is calc.desk, and isn't. */
static troupe_service_t forged_service(troupe_method_t *method)
{
    troupe_service_t service = calc_desk_service;
    service.methods = method;
    service.method_len = 1;
    return service;
}

static void what_is_refused_is_shown_with_its_reason(void)
{
    booth_t booth;
    scene_open(&booth);
    troupe_proxy_t *proxy = open_proxy(&booth, &calc_desk_service);
    CHECK_OK(troupe_service_dump(booth.node, NULL, true));
    const troupe_request_t secret = calc_request(proxy, CALC_SECRET, NULL);
    CHECK_ERR(troupe_proxy_call(&secret, NULL), TROUPE_EPERM);
    CHECK_LOGGED("call ", "method=secret", "request=");
    CHECK_LOGGED("answer ", "method=secret", "error=TROUPE_EPERM reply=\"secret needs the perm");
    CHECK_LOGGED("result ", "method=secret", "error=TROUPE_EPERM reply=\"secret needs the perm");
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void what_cannot_be_read_is_shown_all_the_same(void)
{
    troupe_method_t unheard = {.name = "unheard", .number = 99};
    troupe_method_t twisted = {.name = "add", .number = 1, .request = &calc_line_layout};
    const troupe_service_t services[] = {forged_service(&unheard), forged_service(&twisted)};
    const calc_line_t line = {troupe_text_from("no number")};
    booth_t booth;
    scene_open(&booth);
    CHECK_OK(troupe_service_dump(booth.node, NULL, true));
    troupe_proxy_t *proxy = open_proxy(&booth, &services[0]);
    const troupe_request_t first = {proxy, &unheard, NULL, NULL};
    CHECK_ERR(troupe_proxy_call(&first, NULL), TROUPE_EMETHOD);
    CHECK_LOGGED("call ", "method=? caller=#", "request=\"(it was not read)\"");
    CHECK_LOGGED("answer ", "method=? caller=#", "calc.desk has no method 99 in version");
    troupe_proxy_close(&proxy);
    proxy = open_proxy(&booth, &services[1]);
    const troupe_request_t second = {proxy, &twisted, &line, NULL};
    CHECK_ERR(troupe_proxy_call(&second, NULL), TROUPE_EBODY);
    CHECK_LOGGED("call ", "method=add caller=#", "request=\"(it was not read)\"");
    CHECK_LOGGED("answer ", "method=add caller=#", "error=TROUPE_EBODY reply=\"a: ");
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* ---- long messages ----------------------------------------------------------------------------- */

#define WIDE_LEN 40

static troupe_layout_field_t wide_fields[WIDE_LEN];
static char wide_names[WIDE_LEN][64];
static const int64_t wide_values[WIDE_LEN];

/* Forty numbers with long names, which nobody serves. */
static void a_long_message_is_shown_whole(void)
{
    const troupe_layout_t layout = {.name = "calc.wide",
                                    .fields = wide_fields,
                                    .field_len = WIDE_LEN,
                                    .defaults = wide_values,
                                    .size = sizeof(wide_values),
                                    .hash = 9};
    const troupe_method_t method = {.name = "take", .number = 1, .request = &layout};
    const troupe_service_t service = {
        .name = "calc.wide", .methods = &method, .method_len = 1, .hash = 99};
    booth_t booth;
    for (uint32_t i = 0; i < WIDE_LEN; i++) {
        (void)snprintf(wide_names[i], sizeof(wide_names[i]), "a_number_with_a_long_name_%02u", i);
        wide_fields[i] = (troupe_layout_field_t){.name = wide_names[i],
                                                 .type = {.value = TROUPE_VALUE_I64},
                                                 .offset = i * (uint32_t)sizeof(int64_t),
                                                 .number = (uint16_t)(i + 1),
                                                 .form = TROUPE_FORM_PLAIN};
    }
    scene_open(&booth);
    troupe_proxy_t *proxy = open_proxy(&booth, &service);
    CHECK_OK(troupe_service_dump(booth.node, "calc.wide", true)); /* It is called here only. */
    const troupe_request_t request = {proxy, &method, wide_values, NULL};
    CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_ENOENT);
    CHECK_LOGGED("called ", "method=take call=1 request=\"calc.wide{a_number", "name_15: 0");
    CHECK_LOGGED("more ", "of=1 text=", "name_30: 0");
    CHECK_LOGGED("more ", "of=1 text=", "name_39: 0}");
    CHECK_LOGGED("result ", "method=take call=1", "error=TROUPE_ENOENT");
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void slow_and_failed_calls_are_logged_at_a_bounded_rate(void)
{
    troupe_node_options_t options = {
        .size = sizeof(options), .log = log_keep, .service_slow_ms = 1};
    const troupe_proxy_options_t ann = {
        .size = sizeof(ann), .service = &calc_desk_service, .principal = "ann"};
    const troupe_call_options_t keyed = {.size = sizeof(keyed), .key = TROUPE_TEXT("k7")};
    booth_t booth;
    troupe_slot_t *slot = NULL;
    troupe_request_t request = {NULL, &calc_desk_service.methods[CALC_LATER], &(calc_pair_t){1, 2},
                                &keyed};
    log_size = 0;
    log_lines[0] = '\0';
    booth_open_node(&booth, &options);
    REQUIRE_OK(troupe_proxy_open(booth.node, &ann, &request.proxy));
    CHECK_OK(troupe_proxy_begin(&request, &slot));
    CHECK_EVENTUALLY(booth_counts.later == 1, PATIENCE_MS);
    check_pause(50);
    booth_answer_later(&booth, 3);
    CHECK_OK(troupe_slot_take(&slot, NULL));
    CHECK_LOGGED("call.slow ", "method=later key=k7 principal=ann duration_ms=", "error=TROUPE_OK");
    CHECK_LOGGED("call.slow ", "method=later side=caller servant=", "error=TROUPE_OK");
    request = calc_request(request.proxy, CALC_SECRET, NULL);
    const uint64_t start_ns = trp_clock_now();
    for (int i = 0; i < 100; i++) {
        CHECK_ERR(troupe_proxy_call(&request, NULL), TROUPE_EPERM);
    }
    CHECK_LOGGED("call.failed ", "method=secret", "error=TROUPE_EPERM");
    troupe_proxy_close(&request.proxy);
    booth_close(&booth);
    uint64_t records = 0;
    for (const char *at = log_lines; (at = strstr(at, "call.failed")) != NULL; at++) {
        records++;
    }
    CHECK_LE_U64(records, 1 + (trp_clock_now() - start_ns) / TRP_NS_PER_S);
}

static const check_case_t cases[] = {
    CHECK_CASE(slow_and_failed_calls_are_logged_at_a_bounded_rate),
    CHECK_CASE(both_sides_show_what_passes),
    CHECK_CASE(each_reply_of_a_stream_is_shown),
    CHECK_CASE(what_is_refused_is_shown_with_its_reason),
    CHECK_CASE(what_cannot_be_read_is_shown_all_the_same),
    CHECK_CASE(a_long_message_is_shown_whole),
};

CHECK_MAIN("rpc.dump", cases)
