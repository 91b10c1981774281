/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A service that calls itself, and a thread that calls it for each entry of the topic "jobs". */

#include <pthread.h>

#include <troupe/troupe.h>

#include "relay.troupe.h"

static troupe_proxy_t *proxy;
static char padding[TROUPE_HEADERS_SIZE_MAX];

static troupe_err_t on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    troupe_call_t *call = troupe_call_due(self, (troupe_due_t){(uintptr_t)context});
    (void)state;
    troupe_logf(troupe_actor_node(self), TROUPE_LOG_INFO, "relay.result", "-");
    if (call == NULL) {
        return TROUPE_OK;
    }
    return result->error == TROUPE_OK ? troupe_call_reply(call, result->reply)
                                      : troupe_call_fail(call, result->error, result->text);
}

static troupe_err_t run(troupe_actor_t *self, void *state, troupe_call_t *call, const relay_plan_t *plan)
{
    (void)state;
    troupe_logf(troupe_actor_node(self), TROUPE_LOG_INFO, "relay.run", "%u", plan->hops);
    if (plan->hops == 0) {
        const relay_seen_t seen = {troupe_call_header(call, "traceparent"), troupe_text_from(troupe_trace_parent())};
        return plan->fails ? TROUPE_EREFUSED : troupe_call_reply(call, &seen);
    }
    const troupe_header_t headers[] = {{TROUPE_TEXT("p"), {padding, plan->padding}},
                                       {TROUPE_TEXT("traceparent"), plan->own}};
    const troupe_call_options_t options = {sizeof(options), .headers = headers,
                                           .header_len = plan->own.size > 0 ? 2 : 1};
    relay_plan_t rest = *plan;
    troupe_due_t due;
    rest.hops--;
    const troupe_err_t err = troupe_call_defer(call, &due);
    const troupe_request_t request = {proxy, relay_hops_service.methods, &rest, &options};
    /* NOLINTNEXTLINE(performance-no-int-to-ptr) */
    return err == TROUPE_OK ? troupe_proxy_ask(self, &request, on_result, (void *)(uintptr_t)due.id) : err;
}

static troupe_err_t on_job(const troupe_entry_t *entry, void *node)
{
    const relay_plan_t plan = {0};
    troupe_logf(node, TROUPE_LOG_INFO, "relay.job", "%u", (unsigned)entry->seq);
    return troupe_proxy_call(&(troupe_request_t){proxy, relay_hops_service.methods, &plan, NULL}, NULL);
}

static void *work(void *node)
{
    const troupe_consumer_options_t options = {sizeof(options), .topic = "jobs", .name = "relay"};
    while (troupe_consumer_run(node, &options, 60000, on_job, node) == TROUPE_ETIMEOUT) {
    }
    return NULL;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const relay_hops_methods_t methods = {.run = run};
    const troupe_servant_t servant = relay_hops_servant(&methods, NULL);
    const troupe_proxy_options_t options = {sizeof(options), .service = &relay_hops_service};
    troupe_ref_t ref;
    pthread_t thread;
    (void)user;
    troupe_err_t err = troupe_proxy_open(node, &options, &proxy);
    err = err == TROUPE_OK ? troupe_serve(node, &servant, NULL, &ref) : err;
    if (err == TROUPE_OK && troupe_config_node_options(config)->store_url != NULL &&
        pthread_create(&thread, NULL, work, node) == 0) {
        (void)pthread_detach(thread);
    }
    troupe_logf(node, TROUPE_LOG_INFO, "relay.open", "-");
    return err;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
