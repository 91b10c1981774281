/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "booth.h"

#include <stdio.h>
#include <string.h>

#include "base/memory.h"

#define BOOTH_ANSWER INT64_MIN /* A note with this answers. */

booth_counts_t booth_counts;

static troupe_err_t booth_on_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                                 const calc_pair_t *request)
{
    (void)self;
    (void)state;
    atomic_fetch_add(&booth_counts.adds, 1);
    if (request->a > 1000000) {
        return troupe_call_raise(call, &calc_too_large_layout, &(calc_too_large_t){1000000});
    }
    const calc_sum_t sum = {request->a + request->b};
    return troupe_call_reply(call, &sum);
}

/* Of the servant alone: the last call that waits for its answer. */
static troupe_due_t booth_due;

static troupe_err_t booth_on_note(troupe_actor_t *self, void *state, troupe_call_t *call,
                                  const calc_pair_t *request)
{
    troupe_call_t *later = request->a == BOOTH_ANSWER ? troupe_call_due(self, booth_due) : NULL;
    (void)state;
    (void)call;
    if (request->a == BOOTH_PAUSE) {
        check_pause((uint32_t)request->b);
    }
    atomic_fetch_add(&booth_counts.notes, 1);
    return later != NULL ? troupe_call_reply(later, &(calc_sum_t){request->b}) : TROUPE_OK;
}

static troupe_err_t booth_on_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    (void)call;
    atomic_fetch_add(&booth_counts.pings, 1);
    return TROUPE_OK;
}

static troupe_err_t booth_on_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                                   const calc_pair_t *request)
{
    (void)self;
    (void)state;
    (void)request;
    atomic_fetch_add(&booth_counts.later, 1);
    return troupe_call_defer(call, &booth_due);
}

/* Says who calls, when it is asked for nothing; else the same text, and what begins with a 2 twice. */
static troupe_err_t booth_on_echo(troupe_actor_t *self, void *state, troupe_call_t *call,
                                  const calc_line_t *request)
{
    (void)self;
    (void)state;
    const troupe_text_t text = request->text;
    if (text.size > 0 && text.data[0] == '2') {
        char *twice = trp_alloc(2 * text.size);
        REQUIRE(twice != NULL);
        memcpy(twice, text.data, text.size);
        memcpy(twice + text.size, text.data, text.size);
        troupe_err_t err = troupe_call_reply(call, &(calc_line_t){{twice, 2 * text.size}});
        trp_free(twice);
        return err;
    }
    const calc_line_t line = {text.size > 0 ? text : troupe_call_principal(call)};
    return troupe_call_reply(call, &line);
}

static troupe_err_t booth_on_count(troupe_actor_t *self, void *state, troupe_call_t *call,
                                   const calc_pair_t *request)
{
    (void)self;
    (void)state;
    for (int64_t i = request->a; i <= request->b; i++) {
        CHECK_OK(troupe_call_reply(call, &(calc_sum_t){i}));
    }
    return troupe_call_end(call);
}

static troupe_err_t booth_on_due(troupe_actor_t *self, void *state, troupe_due_t due,
                                 troupe_due_event_t event)
{
    (void)self;
    (void)state;
    (void)due;
    atomic_fetch_add(&booth_counts.later_ended, event == TROUPE_DUE_ENDED ? 1 : 0);
    return TROUPE_OK;
}

static const calc_desk_methods_t booth_methods = {
    .add = booth_on_add,
    .note = booth_on_note,
    .ping = booth_on_ping,
    .later = booth_on_later,
    .echo = booth_on_echo,
    .count = booth_on_count,
};

void booth_open_node(booth_t *booth, troupe_node_options_t *options)
{
    troupe_servant_t servant = calc_desk_servant(&booth_methods, NULL);
    memset(&booth_counts, 0, sizeof(booth_counts));
    servant.on_due = booth_on_due;
    options->dispatchers = 2;
    REQUIRE_OK(troupe_node_create(options, &booth->node));
    REQUIRE_OK(troupe_node_start(booth->node));
    REQUIRE_OK(troupe_serve(booth->node, &servant, NULL, &booth->servant));
}

void booth_open(booth_t *booth, const troupe_endpoint_options_t *options)
{
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_node_options_t node = TROUPE_NODE_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    endpoint = options != NULL ? *options : endpoint;
    if (endpoint.listener.address == NULL) {
        endpoint.listener.address = "127.0.0.1:0";
    }
    booth_open_node(booth, &node);
    REQUIRE_OK(troupe_endpoint_open(booth->node, &endpoint, &booth->listener));
    REQUIRE_OK(troupe_listener_get(booth->node, booth->listener, &info));
    (void)snprintf(booth->address, sizeof(booth->address), "%s", info.address);
    (void)snprintf(booth->url, sizeof(booth->url), "troupe+%s://%s",
                   endpoint.listener.tls != NULL ? "tls" : "tcp", info.address);
}

void booth_close(booth_t *booth)
{
    CHECK_OK(troupe_node_stop(booth->node, 20000));
    troupe_node_destroy(&booth->node);
}

troupe_proxy_t *booth_proxy(const booth_t *booth)
{
    return booth_proxy_of(booth, &calc_desk_service);
}

troupe_proxy_t *booth_proxy_of(const booth_t *booth, const troupe_service_t *service)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = service;
    options.address = booth->url;
    options.timeout_ms = 20000;
    options.dispatch_timeout_ms = 20000;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    return proxy;
}

void booth_answer_later(const booth_t *booth, int64_t sum)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    REQUIRE_OK(troupe_proxy_open(booth->node, &options, &proxy));
    const calc_pair_t pair = {BOOTH_ANSWER, sum};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    CHECK_OK(troupe_proxy_send(&note));
    troupe_proxy_close(&proxy);
}

troupe_err_t booth_add(troupe_proxy_t *proxy, int64_t a, int64_t b)
{
    const calc_pair_t pair = {a, b};
    const troupe_request_t request = calc_request(proxy, CALC_ADD, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_err_t err = troupe_proxy_call(&request, &result);
    if (err == TROUPE_OK) {
        CHECK_EQ_I64(((const calc_sum_t *)result.reply)->value, a + b);
    }
    troupe_result_free(&result);
    return err;
}
