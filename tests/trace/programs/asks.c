/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node of test_asks.py. Its service asks `hops` + 1 times in a row, in the way that the plan's `own` names. Each
 * receiver and callback logs its trace. The node "far" has the receivers: an actor, and the entities of a kind. */

#include <poll.h>
#include <pthread.h>
#include <string.h>

#include <troupe/troupe.h>

#include "relay.troupe.h"

#define WAIT_MS 20000u
#define FLOOD_LEN 500u

static troupe_kind_t *kind;
static troupe_type_t plan_type;
static char padding[TROUPE_BLOB_SIZE_MAX];

static struct {
    char way[16];
    relay_plan_t plan;
    troupe_due_t due;
    troupe_ref_t actor; /* It has answered the last request. */
} job;

static bool way_is(const char *way)
{
    return strcmp(job.way, way) == 0;
}

static void log_trace(troupe_actor_t *self, const char *event)
{
    const troupe_text_t state = troupe_trace_state();
    const char *parent = troupe_trace_parent();
    troupe_logf(troupe_actor_node(self), TROUPE_LOG_INFO, event, "<%s|%.*s>", parent != NULL ? parent : "",
                (int)state.size, state.data);
}

static troupe_err_t on_wake(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)reply, (void)context;
    log_trace(self, "asks.asked");
    troupe_release(self);
    return troupe_tell(self, *(troupe_ref_t *)state, TROUPE_TYPE_TEXT, "", 0);
}

/* It answers after a hold. Bytes that nobody asks with stall it, and such a text blocks its dispatcher. */
static troupe_err_t receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (!troupe_ref_is_ask(message->sender)) {
        (void)poll(NULL, 0, message->type.id == TROUPE_TYPE_TEXT.id ? 2000 : 0);
        return message->type.id == TROUPE_TYPE_BYTES.id ? troupe_hold(self, WAIT_MS) : TROUPE_OK;
    }
    if (message->type.id == plan_type.id && ((const relay_plan_t *)message->body)->fails) {
        return troupe_reply_error(self, TROUPE_EBUSY);
    }
    *(troupe_ref_t *)state = message->sender;
    const troupe_err_t err = troupe_hold(self, WAIT_MS);
    return err == TROUPE_OK ? troupe_sleep(self, 1, on_wake, NULL) : err;
}

static troupe_err_t subscribe(troupe_actor_t *self, void *state, const void *args)
{
    (void)state, (void)args;
    return troupe_subscribe_pattern(self, "prices", 6, NULL);
}

static troupe_err_t ask(troupe_actor_t *self, troupe_reply_fn on_reply)
{
    const bool is_object = job.plan.padding == 0;
    const troupe_type_t type = is_object ? plan_type : TROUPE_TYPE_BLOB;
    const void *body = is_object ? (const void *)&job.plan : padding;
    const size_t size = is_object ? TROUPE_SIZE_OBJECT : job.plan.padding;
    const troupe_header_t header = {TROUPE_TEXT("zone"), TROUPE_TEXT("utc")};
    const troupe_request_options_t options = {sizeof(options), .headers = &header, .headers_len = 1};
    if (way_is("actor")) {
        return troupe_ask(self, job.actor, type, body, size, WAIT_MS, on_reply, NULL);
    }
    return way_is("entity")
               ? troupe_entity_ask(self, troupe_entity(kind, "ann"), type, body, size, WAIT_MS, on_reply, NULL)
               : troupe_request(self, "prices", &options, type, body, size, WAIT_MS, on_reply, NULL);
}

static troupe_err_t on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state, (void)context;
    log_trace(self, "asks.replied");
    if (way_is("topic")) {
        job.actor = reply->message.sender;
    }
    if (job.plan.hops-- > 0) {
        return ask(self, on_reply);
    }
    const relay_seen_t seen = {troupe_trace_state(), troupe_text_from(troupe_trace_parent())};
    troupe_call_t *call = troupe_call_due(self, job.due);
    return reply->error == TROUPE_OK ? troupe_call_reply(call, &seen) : troupe_call_fail(call, reply->error, NULL);
}

static troupe_err_t run(troupe_actor_t *self, void *state, troupe_call_t *call, const relay_plan_t *plan)
{
    (void)state;
    memset(job.way, 0, sizeof(job.way));
    memcpy(job.way, plan->own.data, plan->own.size % sizeof(job.way));
    job.plan = (relay_plan_t){.hops = plan->hops, .padding = plan->padding, .fails = plan->fails};
    troupe_err_t err = troupe_call_defer(call, &job.due);
    for (uint32_t i = 0; way_is("stall") && i < FLOOD_LEN && err == TROUPE_OK; i++) {
        err = troupe_entity_tell(self, troupe_entity(kind, "ann"), TROUPE_TYPE_BYTES, padding, TROUPE_BODY_SIZE_MAX);
    }
    if (way_is("block")) {
        return troupe_entity_tell(self, troupe_entity(kind, "bob"), TROUPE_TYPE_TEXT, "", 0);
    }
    return err != TROUPE_OK || way_is("stall") || way_is("never") ? err : ask(self, on_reply);
}

static troupe_err_t on_job(const troupe_entry_t *entry, void *inbox)
{
    troupe_letter_t *replies[3] = {NULL};
    size_t len = 1;
    (void)entry;
    troupe_err_t err = troupe_inbox_request(inbox, "prices", NULL, TROUPE_TYPE_TEXT, "", 0, WAIT_MS, replies, &len);
    if (err == TROUPE_OK) {
        err = troupe_inbox_ask(inbox, troupe_letter_message(replies[0])->sender, TROUPE_TYPE_TEXT, "", 0, WAIT_MS,
                               &replies[1]);
    }
    if (err == TROUPE_OK) {
        err = troupe_inbox_entity_ask(inbox, troupe_entity(kind, "ann"), TROUPE_TYPE_TEXT, "", 0, WAIT_MS, &replies[2]);
    }
    for (size_t i = 0; i < 3; i++) {
        troupe_letter_free(&replies[i]);
    }
    return err;
}

/* Asks once outside a trace, and then for each entry of the durable topic "jobs". */
static void *work(void *node)
{
    const troupe_consumer_options_t options = {sizeof(options), .topic = "jobs", .name = "asks"};
    troupe_inbox_t *inbox = NULL;
    if (troupe_node_wait_up(node, WAIT_MS) == TROUPE_OK && troupe_inbox_open(node, NULL, &inbox) == TROUPE_OK) {
        while (on_job(NULL, inbox) == TROUPE_ENOSUBSCRIBER) {
        }
        (void)!troupe_consumer_run(node, &options, 10 * WAIT_MS, on_job, inbox);
    }
    troupe_inbox_close(&inbox);
    return NULL;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const relay_hops_methods_t methods = {.run = run};
    static const troupe_behavior_t entity = {sizeof(entity), .state_size = sizeof(troupe_ref_t), .receive = receive};
    static const troupe_behavior_t actor = {sizeof(actor), .state_size = sizeof(troupe_ref_t), .init = subscribe,
                                            .receive = receive};
    const troupe_node_options_t *own = troupe_config_node_options(config);
    const troupe_kind_options_t options = {sizeof(options), .name = "cart", .behavior = &entity};
    const troupe_servant_t servant = relay_hops_servant(&methods, NULL);
    pthread_t thread;
    (void)user;
    troupe_err_t err = relay_plan_type(node, &plan_type);
    if (err == TROUPE_OK && strcmp(own->name, "near") != 0) {
        err = troupe_kind_offer(node, &options, &kind);
        err = err == TROUPE_OK ? troupe_node_spawn(node, &actor, NULL, NULL) : err;
    }
    if (err == TROUPE_OK && strcmp(own->name, "far") != 0) {
        err = troupe_kind_open(node, "cart", &kind);
        err = err == TROUPE_OK ? troupe_serve(node, &servant, NULL, NULL) : err;
    }
    if (err == TROUPE_OK && own->store_url != NULL && pthread_create(&thread, NULL, work, node) == 0) {
        (void)pthread_detach(thread);
    }
    return err;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
