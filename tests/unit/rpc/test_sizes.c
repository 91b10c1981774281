/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of replies and requests of many MiB, and of those that are larger than the contract or the caller allows. */

#include <troupe/troupe.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "calc.h"
#include "nodes.h"
#include "support/check.h"

#define MIB ((size_t)1 << 20)
#define SIZE_MAX_LINE (40 * MIB) /* Of a reply, as its contract says. */
#define WAIT_MS 20000
#define CALL_MS 120000

/* ---- the service ------------------------------------------------------------------------------- */

/* `echo` answers with as many MiB as its request names; `count` takes a list. */
typedef struct row {
    const int64_t *items;
    uint32_t len;
} row_t;

static const row_t row_defaults;
static const troupe_layout_field_t row_fields[] = {{.name = "items",
                                                    .type = {.value = TROUPE_VALUE_I64},
                                                    .offset = offsetof(row_t, items),
                                                    .number = 1,
                                                    .form = TROUPE_FORM_LIST,
                                                    .side_offset = offsetof(row_t, len),
                                                    .element_size = sizeof(int64_t)}};
static const troupe_layout_t row_layout = {.name = "calc.row",
                                           .fields = row_fields,
                                           .field_len = 1,
                                           .defaults = &row_defaults,
                                           .size = sizeof(row_t),
                                           .hash = 7};

static troupe_layout_t page_layout; /* A line of at most SIZE_MAX_LINE. */
static troupe_method_t methods[2];
static troupe_service_t service;

static _Atomic troupe_err_t reply_error; /* What the servant was told. */

static troupe_err_t on_print(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const void *request)
{
    const calc_pair_t *pair = request;
    const size_t size = (size_t)pair->a * MIB;
    char *text = malloc(size);
    (void)self;
    (void)state;
    REQUIRE(text != NULL);
    memset(text, 'a', size);
    reply_error = troupe_call_reply(call, &(calc_line_t){{text, size}});
    free(text);
    return reply_error;
}

static troupe_err_t on_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                           const void *request)
{
    const row_t *row = request;
    int64_t sum = 0;
    (void)self;
    (void)state;
    for (size_t i = 0; i < row->len; i++) {
        sum += row->items[i];
    }
    return troupe_call_reply(call, &(calc_sum_t){sum});
}

static void serve(troupe_node_t *node)
{
    static const troupe_method_fn functions[] = {on_print, on_add};
    const troupe_servant_t servant = {sizeof(servant), &service, functions, NULL, NULL, NULL};
    troupe_ref_t ref;
    page_layout = calc_line_layout;
    page_layout.size_max = SIZE_MAX_LINE;
    methods[0] = (troupe_method_t){
        .name = "print", .request = &calc_pair_layout, .reply = &page_layout, .number = 1};
    methods[1] = (troupe_method_t){
        .name = "add", .request = &row_layout, .reply = &calc_sum_layout, .number = 2};
    service = calc_desk_service;
    service.name = "calc.press";
    service.methods = methods;
    service.method_len = 2;
    REQUIRE_OK(troupe_serve(node, &servant, NULL, &ref));
}

static troupe_proxy_t *open_proxy(troupe_node_t *node, size_t reply_size_max)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &service;
    options.timeout_ms = CALL_MS;
    options.reply_size_max = reply_size_max;
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    return proxy;
}

static troupe_err_t call(troupe_proxy_t *proxy, int method, const void *message,
                         troupe_result_t *result)
{
    const troupe_request_t request = {proxy, &methods[method], message, NULL};
    return troupe_proxy_call(&request, result);
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void check_sizes(troupe_proxy_t *proxy)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    for (int64_t size = 8; size <= 32; size += 8) {
        if (CHECK_OK(call(proxy, 0, &(calc_pair_t){size, 0}, &result))) {
            CHECK_EQ_U64(((const calc_line_t *)result.reply)->text.size, (size_t)size * MIB);
        }
        CHECK_OK(reply_error);
    }
    CHECK_ERR(call(proxy, 0, &(calc_pair_t){48, 0}, &result), TROUPE_ETOOBIG);
    CHECK_ERR(reply_error, TROUPE_ETOOBIG);
    CHECK_NOT_NULL(strstr(result.text, " bytes packed, at most 41943040"));
    troupe_result_free(&result);
}

static void a_reply_is_as_large_as_its_contract_allows(void)
{
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    serve(server);
    troupe_proxy_t *here = open_proxy(server, 0);
    troupe_proxy_t *there = open_proxy(client, 0);
    check_sizes(here);
    check_sizes(there);
    troupe_proxy_close(&here);
    troupe_proxy_close(&there);
    node_end(&client);
    node_end(&server);
}

static void a_list_takes_more_memory_than_bytes(void)
{
    const uint32_t len = 4 * MIB;
    troupe_result_t result = TROUPE_RESULT_INIT;
    int64_t *items = calloc(len, sizeof(*items));
    troupe_node_t *node = node_up(NULL);
    REQUIRE(items != NULL);
    items[len - 1] = 42;
    serve(node);
    troupe_proxy_t *proxy = open_proxy(node, 0);
    if (CHECK_OK(call(proxy, 1, &(row_t){items, len}, &result))) {
        CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, 42);
    }
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    free(items);
    node_end(&node);
}

static void a_caller_hears_what_its_own_limit_was(void)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_node_t *node = node_up(NULL);
    serve(node);
    troupe_proxy_t *proxy = open_proxy(node, 1000);
    CHECK_ERR(call(proxy, 0, &(calc_pair_t){1, 0}, &result), TROUPE_ETOOBIG);
    CHECK_EQ_STR(result.text,
                 "the reply has 1048583 bytes packed, and the proxy takes 1000 at most");
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
    node_end(&node);
}

/* A slot that has held an object takes bytes from elsewhere next. */
static void a_large_answer_from_elsewhere_follows_one_from_here(void)
{
    static const troupe_method_fn functions[] = {on_print, on_add};
    static troupe_service_t own;
    const int64_t one = 1;
    troupe_node_t *server = node_up(NULL);
    troupe_node_t *client = node_up(server);
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *here = NULL;
    troupe_ref_t ref;
    serve(server);
    own = service;
    own.name = "calc.own";
    own.hash++;
    const troupe_servant_t servant = {sizeof(servant), &own, functions, NULL, NULL, NULL};
    REQUIRE_OK(troupe_serve(client, &servant, NULL, &ref));
    options.service = &own;
    options.timeout_ms = CALL_MS;
    REQUIRE_OK(troupe_proxy_open(client, &options, &here));
    troupe_proxy_t *there = open_proxy(client, 0);
    CHECK_OK(call(here, 1, &(row_t){&one, 1}, &result));
    if (CHECK_OK(call(there, 0, &(calc_pair_t){1, 0}, &result))) {
        CHECK_EQ_U64(((const calc_line_t *)result.reply)->text.size, MIB);
    }
    troupe_result_free(&result);
    troupe_proxy_close(&here);
    troupe_proxy_close(&there);
    node_end(&client);
    node_end(&server);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_large_answer_from_elsewhere_follows_one_from_here),
    CHECK_CASE(a_reply_is_as_large_as_its_contract_allows),
    CHECK_CASE(a_list_takes_more_memory_than_bytes),
    CHECK_CASE(a_caller_hears_what_its_own_limit_was),
};

CHECK_MAIN("rpc.sizes", cases)
