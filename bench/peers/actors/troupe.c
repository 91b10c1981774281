/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Troupe as the runtime of the actor loads, with default options and placement. */

#include <troupe/troupe.h>

#include "loads.h"
#include "peers/support.h"

#define RUNTIME_WAIT_MS 30000u

static troupe_node_t *runtime_node;
static troupe_port_t *runtime_port;
static troupe_type_t runtime_request;
static troupe_ref_t runtime_workers[LOAD_WORKERS_MAX];

static void runtime_check(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        peer_require(false, troupe_err_text(err));
    }
}

static troupe_err_t runtime_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    *(load_actor_t *)state = *(const load_actor_t *)args;
    return TROUPE_OK;
}

static troupe_err_t runtime_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    load_actor_t *actor = state;
    actor->handle = self;
    actor->receive(actor, message->body);
    if (message->type.id == runtime_request.id) {
        runtime_check(troupe_reply(self, TROUPE_TYPE_BYTES, message->body, message->size));
    }
    return TROUPE_OK;
}

static troupe_ref_t runtime_spawn(load_actor_t *parent, load_receive_fn receive, uint32_t index)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(load_actor_t), .init = runtime_init, .receive = runtime_receive};
    const load_actor_t actor = {.receive = receive, .index = index};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    options.args = &actor;
    options.args_size = sizeof(actor);
    runtime_check(parent != NULL ? troupe_spawn(parent->handle, &behavior, &options, &ref)
                                 : troupe_node_spawn(runtime_node, &behavior, &options, &ref));
    return ref;
}

void runtime_open(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_type_options_t type = TROUPE_TYPE_OPTIONS_INIT;
    options.log_level = TROUPE_LOG_ERROR;
    type.name = "request";
    runtime_check(troupe_node_create(&options, &runtime_node));
    runtime_check(troupe_type_register(runtime_node, &type, &runtime_request));
    runtime_check(troupe_node_start(runtime_node));
    runtime_check(troupe_port_open(runtime_node, &runtime_port));
}

void runtime_spawn_root(load_receive_fn receive, const load_message_t *first)
{
    runtime_check(troupe_port_tell(runtime_port, runtime_spawn(NULL, receive, 0), troupe_ref_none(), TROUPE_TYPE_BYTES,
                                   first, sizeof(*first), RUNTIME_WAIT_MS));
}

void runtime_spawn_worker(load_actor_t *self, load_receive_fn receive, uint32_t index)
{
    runtime_workers[index] = runtime_spawn(self, receive, index);
}

void runtime_spawn_child(load_actor_t *self, load_receive_fn receive, const load_message_t *first)
{
    runtime_check(troupe_tell(self->handle, runtime_spawn(self, receive, 0), TROUPE_TYPE_BYTES, first, sizeof(*first)));
}

void runtime_tell(load_actor_t *self, uint32_t to, const load_message_t *message)
{
    const troupe_ref_t ref = to == LOAD_PARENT ? troupe_parent(self->handle) : runtime_workers[to];
    runtime_check(troupe_tell(self->handle, ref, TROUPE_TYPE_BYTES, message, sizeof(*message)));
}

static troupe_err_t runtime_resume(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    load_actor_t *actor = state;
    (void)context;
    runtime_check(reply->error);
    troupe_release(self);
    actor->handle = self;
    load_take_reply(actor, reply->message.body);
    return TROUPE_OK;
}

void runtime_await(load_actor_t *self, uint32_t to, const load_message_t *message)
{
    runtime_check(troupe_ask(self->handle, runtime_workers[to], runtime_request, message, sizeof(*message),
                             RUNTIME_WAIT_MS, runtime_resume, NULL));
    runtime_check(troupe_hold(self->handle, RUNTIME_WAIT_MS));
}

void runtime_stop(load_actor_t *self)
{
    troupe_stop(self->handle);
}
