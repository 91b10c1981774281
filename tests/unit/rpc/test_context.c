/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of what a call brings to its servant besides the message: its time, its key and its headers. */

#include <string.h>

#include "booth.h"

#define HOUR_MS 3600000u

static troupe_method_t methods[CALC_ECHO + 1];
static troupe_service_t service;
static booth_t booth;

/* Says how much time it has. */
static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    (void)request;
    return troupe_call_reply(call, &(calc_sum_t){troupe_call_left_ms(call)});
}

/* Never answers. */
static troupe_err_t desk_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    troupe_due_t due;
    (void)self;
    (void)state;
    return troupe_call_defer(call, &due);
}

/* Says the header "trace"; its key when it is asked for nothing. */
static troupe_err_t desk_echo(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_line_t *request)
{
    (void)self;
    (void)state;
    const calc_line_t line = {request->text.size > 0 ? troupe_call_header(call, "trace")
                                                     : troupe_call_key(call)};
    CHECK_EQ_U64(troupe_call_header(call, "Trace").size, 0);
    return troupe_call_reply(call, &line);
}

/* Serves the service of calc.h under another name, with deadlines. */
static void begin(troupe_instances_t instances)
{
    static const calc_desk_methods_t functions = {
        .add = desk_add, .ping = desk_ping, .echo = desk_echo};
    troupe_servant_t servant = calc_desk_servant(&functions, NULL);
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_ref_t ref;
    memcpy(methods, calc_desk_service.methods, sizeof(methods));
    methods[CALC_ADD].deadline_ms = HOUR_MS / 4;
    methods[CALC_PING].deadline_ms = 50;
    service = calc_desk_service;
    service.name = "calc.timed";
    service.hash = 77;
    service.methods = methods;
    service.method_len = TRP_ARRAY_LEN(methods);
    servant.service = &service;
    options.instances = instances;
    booth_open(&booth, NULL);
    REQUIRE_OK(troupe_serve(booth.node, &servant, &options, &ref));
}

static troupe_proxy_t *proxy_open(const char *address, uint32_t timeout_ms)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &service;
    options.address = address;
    options.timeout_ms = timeout_ms;
    REQUIRE_OK(troupe_proxy_open(booth.node, &options, &proxy));
    REQUIRE_OK(troupe_proxy_wait(proxy, 20000));
    return proxy;
}

static void check_time(const char *address, uint32_t proxy_ms, uint32_t call_ms,
                       uint32_t expected_ms)
{
    const troupe_call_options_t options = {.size = sizeof(options), .timeout_ms = call_ms};
    const calc_pair_t pair = {0, 0};
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_request_t request = {proxy_open(address, proxy_ms), &methods[CALC_ADD], &pair, &options};
    if (CHECK_OK(troupe_proxy_call(&request, &result))) {
        CHECK_NEAR((double)((const calc_sum_t *)result.reply)->value, expected_ms, 60000);
    }
    troupe_result_free(&result);
    troupe_proxy_close(&request.proxy);
}

static void the_call_s_time_counts_before_the_proxy_s_and_that_before_the_contract_s(void)
{
    begin(TROUPE_INSTANCE_SINGLE);
    const char *const addresses[] = {NULL, booth.url};
    for (size_t i = 0; i < TRP_ARRAY_LEN(addresses); i++) {
        check_time(addresses[i], 0, 0, HOUR_MS / 4);
        check_time(addresses[i], HOUR_MS / 8, 0, HOUR_MS / 8);
        check_time(addresses[i], HOUR_MS / 2, 0, HOUR_MS / 2);
        check_time(addresses[i], HOUR_MS / 8, HOUR_MS / 2, HOUR_MS / 2);
        check_time(addresses[i], HOUR_MS / 2, HOUR_MS / 8, HOUR_MS / 8);
    }
    booth_close(&booth);
}

static void the_contract_s_deadline_ends_a_call(void)
{
    begin(TROUPE_INSTANCE_SINGLE);
    troupe_request_t ping = {proxy_open(NULL, 0), &methods[CALC_PING], NULL, NULL};
    const uint64_t before = check_now_ms();
    CHECK_ERR(troupe_proxy_call(&ping, NULL), TROUPE_ETIMEOUT);
    CHECK_GE_U64(check_now_ms() - before, methods[CALC_PING].deadline_ms - 1);
    CHECK_LT_U64(check_now_ms() - before, TROUPE_CALL_TIMEOUT_MS);
    troupe_proxy_close(&ping.proxy);
    booth_close(&booth);
}

static void check_echo(const char *address, const char *question, const char *expected)
{
    const troupe_header_t headers[] = {{TROUPE_TEXT("trace"), TROUPE_TEXT("first")},
                                       {TROUPE_TEXT("trace"), TROUPE_TEXT("second")}};
    const troupe_call_options_t options = {
        .size = sizeof(options), .key = TROUPE_TEXT("ann"), .headers = headers, .header_len = 2};
    const calc_line_t line = {troupe_text_from(question)};
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_request_t request = {proxy_open(address, 20000), &methods[CALC_ECHO], &line, &options};
    if (CHECK_OK(troupe_proxy_call(&request, &result))) {
        const calc_line_t *reply = result.reply;
        CHECK_EQ_BYTES(reply->text.data, reply->text.size, expected, strlen(expected));
    }
    troupe_result_free(&result);
    troupe_proxy_close(&request.proxy);
}

static void a_servant_sees_the_key_and_the_headers(void)
{
    begin(TROUPE_INSTANCE_KEY);
    check_echo(NULL, "", "ann");
    check_echo(NULL, "trace", "first");
    check_echo(booth.url, "", "ann");
    check_echo(booth.url, "trace", "first");
    booth_close(&booth);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_call_s_time_counts_before_the_proxy_s_and_that_before_the_contract_s),
    CHECK_CASE(the_contract_s_deadline_ends_a_call),
    CHECK_CASE(a_servant_sees_the_key_and_the_headers),
};

CHECK_MAIN("rpc.context", cases)
