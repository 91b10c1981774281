/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A dropped session lives on briefly, possibly beside its successor. So each callback first checks that its session
 * is still the current one. */

#include "hub/client/client_session.h"

#include <string.h>

#include <troupe/offload.h>

#include "base/memory.h"
#include "base/text.h"
#include "hub/client/client_driver.h"
#include "hub/client/client_events.h"
#include "hub/client/client_pending.h"
#include "hub/client/client_wire.h"
#include "hub/codec/json.h"

typedef struct client_session {
    troupe_hub_client_t *client; /* Reference. */
} client_session_t;

/* ---- renewing the token ---------------------------------------------------------------------- */

typedef struct renewal {
    troupe_hub_client_t *client; /* Reference. */
    char token[TROUPE_HUB_TOKEN_SIZE];
} renewal_t;

static void renewal_free(renewal_t *renewal)
{
    trp_hubc_unref(renewal->client);
    trp_free(renewal);
}

static troupe_err_t renewal_work(void *context)
{
    renewal_t *renewal = context;
    const troupe_hub_client_options_t *options = &renewal->client->options;
    troupe_err_t err = options->renew_token(options->context, renewal->token);
    return err == TROUPE_OK && !trp_hubc_is_token(renewal->token) ? TROUPE_EINVAL : err;
}

static void renewal_fail(troupe_hub_client_t *client, troupe_err_t error)
{
    char text[TROUPE_PROBLEM_SIZE];
    trp_text_format(text, sizeof(text), "renew_token has failed: %s", troupe_err_name(error));
    if (error == TROUPE_EAUTH) {
        trp_hubc_halt(client, error, text);
    } else if (client->info.state == TROUPE_HUB_CLIENT_CONNECTED) {
        /* The login is still valid, and the hub repeats its notice. */
        client->socket.is_renewing = false;
        client->socket.is_greeted = true;
        trp_hubc_pump(client);
    } else {
        trp_hubc_drop(client, text);
    }
}

static troupe_err_t renewal_done(troupe_actor_t *self, void *state, troupe_err_t result,
                                 void *context)
{
    (void)state;
    renewal_t *renewal = context;
    troupe_hub_client_t *client = renewal->client;
    bool is_wanted = self != NULL && self == client->socket.session;
    if (is_wanted && result == TROUPE_OK) {
        (void)trp_text_copy(client->token, sizeof(client->token), renewal->token);
        client->socket.is_renewing = false;
        trp_hubc_pump(client);
    } else if (is_wanted) {
        renewal_fail(client, result);
    }
    renewal_free(renewal);
    return TROUPE_OK;
}

static troupe_err_t renewal_begin(troupe_hub_client_t *client)
{
    renewal_t *renewal = trp_alloc(sizeof(*renewal));
    if (renewal == NULL) {
        return TROUPE_ENOMEM;
    }
    renewal->client = trp_hubc_ref(client);
    memcpy(renewal->token, client->token, sizeof(renewal->token));
    client->socket.is_renewing = true;
    troupe_err_t err = troupe_offload(client->socket.session, renewal_work, renewal_done, renewal);
    if (err != TROUPE_OK) {
        renewal_free(renewal);
    }
    return err;
}

/* No renewal is needed if the program's next call is a login or a logout. */
static bool renewal_is_needed(troupe_hub_client_t *client)
{
    const trp_hubc_call_t *first = trp_hubc_pending_first(client);
    return client->options.renew_token != NULL && !client->is_logged_out &&
           (first == NULL || !trp_hubc_call_is_command(first));
}

/* Makes the socket log in with the next pump. */
static void renewal_start(troupe_hub_client_t *client)
{
    client->socket.is_greeted = false;
    troupe_err_t err = renewal_is_needed(client) ? renewal_begin(client) : TROUPE_OK;
    if (err != TROUPE_OK) {
        renewal_fail(client, err);
    }
}

/* ---- receiving --------------------------------------------------------------------------- */

static troupe_err_t receive_command(troupe_hub_client_t *client, const trp_hubc_input_t *input)
{
    trp_hubc_call_t *call = client->socket.command;
    if (call == NULL || call->kind != input->command) {
        return TROUPE_EPROTOCOL;
    }
    if (input->outcome.error != TROUPE_OK && trp_hubc_call_is_own(call)) {
        trp_hubc_halt(client, input->outcome.error, input->outcome.text);
        return TROUPE_OK;
    }
    client->socket.is_greeted = true;
    trp_hubc_groups_rejoin(&client->groups);
    trp_hubc_pending_end(call, &input->outcome);
    return TROUPE_OK;
}

static void receive_answer(troupe_hub_client_t *client, const trp_hubc_input_t *input)
{
    trp_hubc_call_t *call = trp_hubc_pending_find(client, input->id);
    if (call != NULL) {
        trp_hubc_pending_end(call, &input->outcome);
        return;
    }
    trp_hubc_lock(client);
    client->info.late_answers++;
    trp_hubc_unlock(client);
}

static troupe_err_t receive_event(troupe_hub_client_t *client, const troupe_hub_event_t *event)
{
    if (trp_hubc_is_position(&event->position)) {
        trp_hubc_group_t *group = NULL;
        troupe_err_t err = trp_hubc_groups_enter(&client->groups, event->group, &group);
        if (err != TROUPE_OK || !trp_hubc_group_take(&client->groups, group, event)) {
            return err;
        }
    }
    if (strcmp(event->action, "@skip") != 0) {
        trp_hubc_emit(client, event);
    }
    /* A command in flight replaces the login anyway. */
    if (strcmp(event->action, "@expiring") == 0 && client->socket.command == NULL &&
        !client->socket.is_renewing) {
        troupe_text_t offer;
        (void)trp_hub_json_members(event->data, &(troupe_text_t)TROUPE_TEXT("renew"), 1, &offer);
        client->socket.has_renew = troupe_text_equal(offer, troupe_text_from("true"));
        renewal_start(client);
    }
    return TROUPE_OK;
}

static troupe_err_t receive_any(troupe_hub_client_t *client, const trp_hubc_input_t *input)
{
    switch (input->kind) {
    case TRP_HUBC_INPUT_COMMAND:
        return receive_command(client, input);
    case TRP_HUBC_INPUT_EVENT:
        return receive_event(client, &input->event);
    case TRP_HUBC_INPUT_ANSWER:
        receive_answer(client, input);
        break;
    case TRP_HUBC_INPUT_DRAIN:
        client->socket.is_draining = true;
        trp_hubc_pending_recall(client, input->read_len);
        break;
    case TRP_HUBC_INPUT_PONG:
        break;
    }
    return TROUPE_OK;
}

static troupe_err_t receive_message(troupe_hub_client_t *client, troupe_text_t text, bool is_binary)
{
    trp_hubc_input_t input;
    trp_buf_t scratch;
    trp_buf_init(&scratch, (size_t)client->options.message_size_max * TRP_JSON_ESCAPE_SIZE_MAX);
    troupe_err_t err = trp_hubc_wire_read(text, is_binary, &scratch, &input);
    if (err == TROUPE_OK) {
        err = receive_any(client, &input);
    }
    trp_buf_fini(&scratch);
    return err;
}

/* ---- the actor ------------------------------------------------------------------------------- */

static troupe_websocket_info_t session_websocket(troupe_actor_t *self)
{
    troupe_websocket_info_t info = {.size = sizeof(info)};
    troupe_err_t err = troupe_websocket_get(self, &info);
    TRP_ASSERT(err == TROUPE_OK);
    return info;
}

static troupe_err_t session_init(troupe_actor_t *self, void *state, const void *args)
{
    client_session_t *own = state;
    troupe_hub_client_t *client = trp_hubc_ref(*(troupe_hub_client_t *const *)args);
    own->client = client;
    if (!troupe_ref_equal(troupe_parent(self), client->connector)) {
        return troupe_session_close(self);
    }
    TRP_ASSERT(client->socket.session == NULL);
    client->socket.session = self;
    /* Only one is offered. */
    client->socket.is_msgpack = session_websocket(self).subprotocol.size > 0;
    trp_hubc_groups_rejoin(&client->groups);
    renewal_start(client);
    trp_hubc_pump(client);
    return TROUPE_OK;
}

/* Halts instead of reconnecting, because a server that breaks the protocol would do so again. */
static troupe_err_t session_refuse(troupe_hub_client_t *client, uint32_t code, const char *text)
{
    troupe_err_t err = troupe_websocket_close(client->socket.session, code, NULL);
    client->socket.session = NULL;
    trp_hubc_halt(client, TROUPE_EPROTOCOL, text);
    return err;
}

static troupe_err_t session_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    troupe_hub_client_t *client = ((client_session_t *)state)->client;
    bool is_binary = message->type.id == TROUPE_TYPE_BYTES.id;
    if (self != client->socket.session || !message->is_frame) {
        return TROUPE_OK;
    }
    if (is_binary && !client->socket.is_msgpack) {
        return session_refuse(client, TROUPE_CLOSE_UNSUPPORTED,
                              "the hub has sent a binary frame on a JSON connection");
    }
    troupe_err_t err =
        receive_message(client, (troupe_text_t){message->body, message->size}, is_binary);
    if (err == TROUPE_EPROTOCOL) {
        return session_refuse(client, TROUPE_CLOSE_PROTOCOL,
                              "a message is neither an envelope nor the answer to a command");
    }
    if (err != TROUPE_OK) {
        trp_hubc_drop(client, troupe_err_text(err));
    }
    trp_hubc_pump(client);
    return TROUPE_OK;
}

static void session_report_loss(troupe_actor_t *self, troupe_hub_client_t *client,
                                troupe_session_end_t end)
{
    char text[TROUPE_PROBLEM_SIZE];
    uint32_t code = session_websocket(self).close_code;
    trp_hubc_call_t *command = client->socket.command;
    if (code == TROUPE_CLOSE_TRY_LATER && command != NULL && !trp_hubc_call_is_own(command)) {
        trp_hubc_pending_postpone(command);
    }
    if (code != 0) {
        trp_text_format(text, sizeof(text), "the hub has closed with %u", (unsigned)code);
    } else {
        trp_text_format(text, sizeof(text), "the connection has ended: %s",
                        end == TROUPE_SESSION_BY_CLIENT ? "by the hub"
                                                        : troupe_session_end_name(end));
    }
    trp_hubc_drop(client, text);
}

static void session_report_end(troupe_actor_t *self, troupe_hub_client_t *client)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    troupe_err_t err = troupe_session_get(self, &info);
    TRP_ASSERT(err == TROUPE_OK);
    if (info.end == TROUPE_SESSION_DRAINED) {
        trp_hubc_halt(client, TROUPE_ESTOPPED, "the node stops");
    } else if (info.end == TROUPE_SESSION_BAD_FRAME) {
        trp_hubc_halt(client, TROUPE_EPROTOCOL, "a WebSocket frame is malformed");
    } else if (info.end == TROUPE_SESSION_FRAME_LARGE) { /* A replay would bring it again. */
        trp_hubc_halt(client, TROUPE_ETOOBIG, "the hub has sent more than message_size_max");
    } else {
        session_report_loss(self, client, info.end);
    }
}

/* If the supervisor is stopping, it reports the end itself. */
static void session_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)reason;
    troupe_hub_client_t *client = ((client_session_t *)state)->client;
    if (self == client->socket.session) {
        client->socket.session = NULL;
        if ((client->supervisor->flags & TRP_CELL_STOPPING) == 0) {
            session_report_end(self, client);
        }
    }
    trp_hubc_unref(client);
}

const troupe_behavior_t trp_hubc_session_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "hub.client.session",
    .state_size = sizeof(client_session_t),
    .init = session_init,
    .receive = session_receive,
    .stop = session_stop,
};
