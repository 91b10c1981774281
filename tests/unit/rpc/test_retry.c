/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The retry rule is the same for every caller, failure, size and kind of method. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <string.h>

#include "base/attr.h"
#include "calc.h"
#include "nodes.h"
#include "support/check.h"

#define WAIT_MS 20000

typedef enum caller { CALLER_THREAD, CALLER_ACTOR, CALLER_ENDPOINT, CALLER_LEN } caller_t;
typedef enum failure { FAILS_BEFORE_START, FAILS_AFTER_START, FAILURE_LEN } failure_t;

static const troupe_method_t job_methods[] = {
    {.name = "once", .request = &calc_line_layout, .number = 1},
    {.name = "again", .request = &calc_line_layout, .flags = TROUPE_METHOD_IDEMPOTENT, .number = 2},
};
static const troupe_service_t job_service = {
    .name = "calc.job", .methods = job_methods, .method_len = 2, .hash = 7, .description = ""};

static _Atomic failure_t failure;
static _Atomic uint32_t instances; /* Only the first one fails. */
static _Atomic uint32_t started;
static _Atomic int32_t actor_error;

static troupe_err_t job_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    if (atomic_fetch_add(&instances, 1) == 0 && failure == FAILS_BEFORE_START) {
        troupe_stop(self);
    }
    return TROUPE_OK;
}

static troupe_err_t job_run(troupe_actor_t *self, void *state, troupe_call_t *call, const void *request)
{
    troupe_due_t due;
    (void)state;
    (void)request;
    atomic_fetch_add(&started, 1);
    if (atomic_load(&instances) > 1) {
        return TROUPE_OK;
    }
    troupe_stop(self);
    return troupe_call_defer(call, &due);
}

static troupe_err_t asker_on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    atomic_store(&actor_error, (int32_t)result->error);
    return TROUPE_OK;
}

static troupe_err_t asker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    return troupe_proxy_ask(self, args, asker_on_result, NULL);
}

static troupe_err_t asker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static troupe_err_t call_from_actor(troupe_node_t *node, const troupe_request_t *request)
{
    static const troupe_behavior_t asker = {
        .size = sizeof(asker), .name = "asker", .init = asker_init, .receive = asker_receive};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = request, .args_size = sizeof(*request)};
    troupe_ref_t ref;
    atomic_store(&actor_error, -1);
    REQUIRE_OK(troupe_node_spawn(node, &asker, &spawn, &ref));
    CHECK_EVENTUALLY(atomic_load(&actor_error) != -1, WAIT_MS);
    return (troupe_err_t)atomic_load(&actor_error);
}

/* Serves the job twice, and opens the caller's proxy. */
static troupe_proxy_t *job_open(troupe_node_t *node, caller_t caller)
{
    static const troupe_method_fn functions[] = {job_run, job_run};
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .name = "job", .init = job_init};
    const troupe_servant_t servant = {sizeof(servant), &job_service, functions, NULL, &behavior, NULL};
    troupe_serve_options_t serve = {.size = sizeof(serve), .instances = TROUPE_INSTANCE_CALL};
    troupe_ref_t ref;
    REQUIRE_OK(troupe_serve(node, &servant, &serve, &ref));
    serve.name = "other";
    REQUIRE_OK(troupe_serve(node, &servant, &serve, &ref));

    char url[NODES_URL_SIZE];
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    (void)node_endpoint(node, (troupe_endpoint_options_t)TROUPE_ENDPOINT_OPTIONS_INIT, url);
    options.service = &job_service;
    options.address = caller == CALLER_ENDPOINT ? url : NULL;
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    REQUIRE_OK(troupe_proxy_wait(proxy, WAIT_MS));
    return proxy;
}

static void check_call(troupe_node_t *node, caller_t caller, const troupe_request_t *request)
{
    const bool is_idempotent = (request->method->flags & TROUPE_METHOD_IDEMPOTENT) != 0;
    for (failure_t next = 0; next < FAILURE_LEN; next++) {
        atomic_store(&failure, next);
        atomic_store(&instances, 0);
        atomic_store(&started, 0);
        CHECK_ERR(caller == CALLER_ACTOR ? call_from_actor(node, request) : troupe_proxy_call(request, NULL),
                  failure == FAILS_BEFORE_START || is_idempotent ? TROUPE_OK : TROUPE_ESTOPPED);
        CHECK_EQ_U64(atomic_load(&started), failure == FAILS_AFTER_START && is_idempotent ? 2 : 1);
    }
}

static void a_call_is_retried_if_it_never_started_or_is_idempotent(void)
{
    static char text[500000];
    static const size_t sizes[] = {1, 17000, sizeof(text)};
    memset(text, 'x', sizeof(text));
    for (caller_t caller = 0; caller < CALLER_LEN; caller++) {
        troupe_node_t *node = node_up(NULL);
        troupe_proxy_t *proxy = job_open(node, caller);
        for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
            const calc_line_t line = {{text, sizes[i]}};
            check_call(node, caller, &(troupe_request_t){proxy, &job_methods[0], &line, NULL});
            check_call(node, caller, &(troupe_request_t){proxy, &job_methods[1], &line, NULL});
        }
        troupe_proxy_close(&proxy);
        node_end(&node);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_call_is_retried_if_it_never_started_or_is_idempotent),
};

CHECK_MAIN("rpc.retry", cases)
