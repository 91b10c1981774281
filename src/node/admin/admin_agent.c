/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Carries out orders. An order that fails is answered with its error; the agent itself never fails. */

#include "node/admin/admin_agent.h"

#include <string.h>

#include <troupe/ask.h>
#include <troupe/lookup.h>

#include "base/assert.h"
#include "base/buf.h"
#include "base/memory.h"
#include "node/admin/admin_wire.h"
#include "node/node_private.h"

typedef struct agent_args {
    trp_node_t *node;
    troupe_ref_t inbox;
    troupe_type_t type; /* Of orders and notes. */
} agent_args_t;

typedef struct agent {
    agent_args_t given;
    trp_buf_t out;
} agent_t;

static troupe_err_t agent_init(troupe_actor_t *self, void *state, const void *args)
{
    agent_t *agent = state;
    (void)self;
    memcpy(&agent->given, args, sizeof(agent->given));
    trp_buf_init(&agent->out, TRP_ADMIN_ORDER_SIZE_MAX);
    return TROUPE_OK;
}

static void agent_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    agent_t *agent = state;
    (void)self;
    (void)reason;
    trp_buf_fini(&agent->out);
}

/* ---- notes ------------------------------------------------------------------------------------- */

/* A note that can't be sent is lost: the client's deadline tells it. */
static void agent_note(troupe_actor_t *self, agent_t *agent, const trp_admin_note_t *note)
{
    troupe_err_t err = trp_admin_note_write(note, &agent->out);
    if (err == TROUPE_OK) {
        err = troupe_tell(self, agent->given.inbox, agent->given.type, agent->out.data,
                          agent->out.size);
    }
    TRP_LOG(err != TROUPE_OK ? &agent->given.node->log : NULL, TROUPE_LOG_NODE, TROUPE_LOG_DEBUG,
            "admin.note_lost", "error=%s", troupe_err_name(err));
}

static void agent_note_done(troupe_actor_t *self, agent_t *agent, troupe_err_t err)
{
    trp_admin_note_t note;
    memset(&note, 0, sizeof(note));
    note.kind = TRP_ADMIN_NOTE_DONE;
    note.error = (uint32_t)err;
    agent_note(self, agent, &note);
}

/* The body as bytes: objects are encoded, and what is longer than is shown is cut. */
static troupe_err_t agent_take_body(const agent_t *agent, const troupe_message_t *message,
                                    uint8_t *out, trp_admin_note_t *note)
{
    const trp_type_t *type =
        trp_types_at(&agent->given.node->base.runtime->types, message->type.id);
    size_t size = message->size;
    const char *name = troupe_type_name(&agent->given.node->base, message->type);
    note->type = trp_view_from_string(name != NULL ? name : "");
    note->sender = message->sender;
    if (type != NULL && type->encode != NULL) {
        troupe_err_t err = type->encode(message->body, out, TRP_ADMIN_BODY_SIZE_MAX, &size);
        if (err != TROUPE_OK || size > TRP_ADMIN_BODY_SIZE_MAX) {
            note->is_cut = true;
            return TROUPE_OK; /* What an encoder wrote in part means nothing. */
        }
        note->body = trp_view_make(out, size);
        return TROUPE_OK;
    }
    note->is_cut = size > TRP_ADMIN_BODY_SIZE_MAX;
    note->body = trp_view_make(message->body, note->is_cut ? TRP_ADMIN_BODY_SIZE_MAX : size);
    return TROUPE_OK;
}

static troupe_err_t agent_note_message(troupe_actor_t *self, agent_t *agent,
                                       const troupe_message_t *message, trp_admin_note_t *note)
{
    uint8_t *encoded = trp_alloc(TRP_ADMIN_BODY_SIZE_MAX);
    if (encoded == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = agent_take_body(agent, message, encoded, note);
    if (err == TROUPE_OK) {
        agent_note(self, agent, note);
    }
    trp_free(encoded);
    return err;
}

/* ---- orders ------------------------------------------------------------------------------------ */

static troupe_err_t agent_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                   void *context)
{
    agent_t *agent = state;
    trp_admin_note_t note = {.kind = TRP_ADMIN_NOTE_REPLY, .error = (uint32_t)reply->error};
    (void)context;
    if (reply->error != TROUPE_OK) {
        agent_note(self, agent, &note);
        return TROUPE_OK;
    }
    troupe_err_t err = agent_note_message(self, agent, &reply->message, &note);
    if (err != TROUPE_OK) {
        agent_note_done(self, agent, err);
    }
    return TROUPE_OK;
}

static troupe_err_t agent_on_lookup(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                    void *context)
{
    agent_t *agent = state;
    trp_admin_note_t note = {.kind = TRP_ADMIN_NOTE_REPLY, .error = (uint32_t)reply->error};
    (void)context;
    if (reply->error == TROUPE_OK && reply->message.size == sizeof(note.sender)) {
        memcpy(&note.sender, reply->message.body, sizeof(note.sender));
    } else if (reply->error == TROUPE_OK) {
        note.error = TROUPE_EPROTOCOL; /* Any node may answer any question. */
    }
    agent_note(self, agent, &note);
    return TROUPE_OK;
}

static troupe_err_t agent_look_up(troupe_actor_t *self, const trp_admin_order_t *order)
{
    char address[TROUPE_ADDRESS_SIZE_MAX];
    if (order->topic.size >= sizeof(address)) {
        return TROUPE_EINVAL;
    }
    memcpy(address, order->topic.data, order->topic.size);
    address[order->topic.size] = '\0';
    return troupe_lookup_at(self, address, order->timeout_ms, agent_on_lookup, NULL);
}

static troupe_err_t agent_select(troupe_actor_t *self, const trp_admin_order_t *order)
{
    char pattern[TROUPE_PATH_SIZE_MAX];
    troupe_type_t type = {order->type};
    if (order->topic.size >= sizeof(pattern)) {
        return TROUPE_ETOOBIG;
    }
    memcpy(pattern, order->topic.data, order->topic.size);
    pattern[order->topic.size] = '\0';
    return troupe_tell_selection(self, pattern, type, order->body.data, order->body.size);
}

/* `ret_is_done` is false when the answer comes later. */
static troupe_err_t agent_obey(troupe_actor_t *self, const trp_admin_order_t *order,
                               bool *ret_is_done)
{
    troupe_type_t type = {order->type};
    *ret_is_done = true;
    switch (order->kind) {
    case TRP_ADMIN_ORDER_TELL:
        return troupe_tell(self, order->to, type, order->body.data, order->body.size);
    case TRP_ADMIN_ORDER_LOOKUP:
        *ret_is_done = false;
        return agent_look_up(self, order);
    case TRP_ADMIN_ORDER_SELECT:
        return agent_select(self, order);
    case TRP_ADMIN_ORDER_ASK:
        *ret_is_done = false;
        return troupe_ask(self, order->to, type, order->body.data, order->body.size,
                          order->timeout_ms, agent_on_reply, NULL);
    case TRP_ADMIN_ORDER_END:
        *ret_is_done = false;
        troupe_stop(self);
        return TROUPE_OK;
    default:
        return TROUPE_EINVAL;
    }
}

static void agent_take_order(troupe_actor_t *self, agent_t *agent, const troupe_message_t *message)
{
    trp_admin_order_t order;
    bool is_done = true;
    troupe_err_t err = trp_admin_order_read(trp_view_make(message->body, message->size), &order);
    if (err == TROUPE_OK) {
        err = agent_obey(self, &order, &is_done);
    }
    if (is_done || err != TROUPE_OK) {
        agent_note_done(self, agent, err);
    }
}

/* ---- receiving ---------------------------------------------------------------------------------- */

/* Answers to tells are ignored, since nobody waits for them. */
static troupe_err_t agent_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    agent_t *agent = state;
    bool is_order = message->type.id == agent->given.type.id &&
                    troupe_ref_equal(message->sender, agent->given.inbox);
    if (is_order) {
        agent_take_order(self, agent, message);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t agent_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.admin_agent",
    .state_size = sizeof(agent_t),
    .init = agent_init,
    .receive = agent_receive,
    .stop = agent_stop,
};

troupe_err_t trp_admin_agent_spawn(trp_node_t *node, troupe_ref_t inbox, troupe_type_t type,
                                   troupe_ref_t *ret_agent)
{
    TRP_ASSERT(node != NULL);
    agent_args_t args = {node, inbox, type};
    troupe_spawn_options_t options = TRP_SPAWN_WITH(args);
    return trp_runtime_spawn_system(node->base.runtime, &agent_behavior, &options, ret_agent);
}
