/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/connection/connection_actor.h"

#include "gateway/websocket/websocket.h"
#include "hub/broadcast/fanout.h"
#include "hub/broadcast/membership.h"
#include "hub/codec/transcode.h"
#include "hub/connection/auth.h"
#include "hub/connection/expiry.h"
#include "hub/connection/output.h"
#include "hub/connection/pipeline.h"
#include "hub/connection/request_queue.h"
#include "hub/expose/proxies.h"
#include "hub/expose/service.h"
#include "hub/history/resume.h"

/* ---- beginning ------------------------------------------------------------------------------- */

static void connection_open_socket(trp_hub_connection_t *connection)
{
    const trp_ws_terms_t *terms = &trp_websocket_of(connection->socket)->terms;
    const bool is_packed = troupe_text_equal(terms->subprotocol, TRP_HUB_TEXT(TRP_HUB_MSGPACK));
    connection->form =
        (is_packed ? TRP_HUB_FORM_MSGPACK : 0) | (terms->deflates ? TRP_HUB_FORM_DEFLATED : 0);
    connection->socket->tells_drain = true;
    trp_hub_auth_upgrade(connection);
    trp_hub_request_queue_poll(connection);
}

/* A sink is used only once. A restarted actor stops, as it would with a socket. */
static troupe_err_t connection_open_sink(trp_hub_connection_t *connection)
{
    trp_hub_connection_args_t *args = trp_cell_args(connection->self);
    trp_hub_identity_t *identity = NULL;
    connection->sink = args->sink;
    args->sink = NULL;
    if (connection->sink == NULL) {
        troupe_stop(connection->self);
        return TROUPE_OK;
    }
    troupe_err_t err =
        args->session != NULL ? trp_hub_identity_create(args->session, &identity) : TROUPE_OK;
    TRP_REFUSE_IF(TRP_CALLER_AS("troupe_hub_probe_open", NULL), err == TROUPE_EINVAL,
                  TRP_HUB_RULE_SESSION);
    if (err == TROUPE_OK) {
        trp_hub_auth_open(connection, identity);
    }
    trp_hub_identity_unref(&identity);
    return err;
}

static troupe_err_t connection_init(troupe_actor_t *self, void *state, const void *args)
{
    trp_hub_connection_t *connection = state;
    connection->self = self;
    connection->hub = ((const trp_hub_connection_args_t *)args)->hub;
    connection->shard = trp_hub_shard_of(connection->hub, self);
    connection->socket = trp_gateway_session_of(self);
    trp_list_init(&connection->calls);
    trp_list_init(&connection->waiting);
    (void)troupe_ref_format(troupe_self(self), connection->id);
    if (connection->socket == NULL) {
        return connection_open_sink(connection);
    }
    connection_open_socket(connection);
    return TROUPE_OK;
}

/* ---- messages -------------------------------------------------------------------------------- */

static void connection_on_binary(trp_hub_connection_t *connection, trp_view_t packed)
{
    if ((connection->form & TRP_HUB_FORM_MSGPACK) == 0) {
        trp_hub_output_close(connection, TROUPE_CLOSE_UNSUPPORTED,
                             "binary needs the subprotocol " TRP_HUB_MSGPACK);
        return;
    }
    trp_buf_t *json = trp_hub_buffer(connection->shard, TRP_HUB_BUFFER_REQUEST);
    troupe_err_t err = trp_hub_json_from_msgpack(packed, json);
    if (json->size > connection->hub->options.limits.message_size_max) {
        trp_hub_output_close(connection, TROUPE_CLOSE_TOO_BIG, "too large as JSON");
    } else if (err == TROUPE_OK) {
        trp_hub_request_queue_take(connection, trp_hub_text(trp_buf_view(json)));
    } else if (err == TROUPE_EBODY) { /* The partial JSON may hold the request's id. */
        trp_hub_count(connection->shard, TRP_HUB_REQUESTS, 1);
        trp_hub_pipeline_refuse(connection, trp_hub_text(trp_buf_view(json)),
                                TROUPE_HUB_INVALID_REQUEST);
    } else {
        (void)trp_hub_connection_check(connection, "msgpack", err);
    }
}

static TRP_NOINLINE void connection_on_other(trp_hub_connection_t *connection,
                                             const troupe_message_t *message)
{
    const troupe_hub_t *hub = connection->hub;
    const trp_view_t body = trp_view_make(message->body, message->size);
    if (message->is_frame) {
        connection_on_binary(connection, body);
    } else if (trp_hub_is_mail(hub, message, TRP_HUB_MAIL_WAKE)) {
        connection->is_woken = false;
        trp_hub_request_queue_poll(connection);
    } else if (trp_hub_is_resume(hub, message)) {
        trp_hub_resume_end(connection, message->body);
    } else if (trp_hub_is_mail(hub, message, TRP_HUB_MAIL_TEXT) && connection->sink != NULL) {
        trp_hub_request_queue_take(connection, trp_hub_text(body));
    } else if (hub->options.hooks.message != NULL) {
        (void)trp_hub_connection_check(
            connection, "message",
            hub->options.hooks.message(connection->self, message, hub->options.context));
    } else {
        TRP_HUB_LOG(connection->shard, TROUPE_LOG_WARN, "message.unhandled",
                    "connection=%s text=%s", connection->id, "the hub has no hook `message`");
    }
}

static troupe_err_t connection_receive(troupe_actor_t *self, void *state,
                                       const troupe_message_t *message)
{
    trp_hub_connection_t *connection = trp_hub_connection_of(self);
    connection->is_outdated = false;
    /* Relaxed: the exchange orders the content. */
    if (TRP_UNLIKELY(atomic_load_explicit(&connection->refresh, memory_order_relaxed) != NULL)) {
        trp_hub_auth_refresh(connection);
    }
    if (TRP_LIKELY(message->is_frame && message->type.id == TROUPE_TYPE_TEXT.id)) {
        trp_hub_request_queue_take(state, (troupe_text_t){message->body, message->size});
    } else {
        connection_on_other(state, message);
    }
    return TROUPE_OK;
}

/* ---- ending ---------------------------------------------------------------------------------- */

static troupe_err_t connection_signal(troupe_actor_t *self, void *state,
                                      const troupe_signal_t *signal)
{
    (void)self;
    if (signal->kind == TROUPE_SIGNAL_DRAINED) {
        trp_hub_output_tell_drain(state);
    }
    return TROUPE_OK;
}

static void connection_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)reason;
    trp_hub_connection_t *connection = state;
    const troupe_hub_options_t *options = &connection->hub->options;
    const bool was_open = connection->is_open;
    connection->is_open = false;
    trp_hub_request_queue_abandon(connection);
    if (was_open && options->hooks.disconnected != NULL) {
        options->hooks.disconnected(self, options->context);
    }
    trp_hub_proxies_close(connection);
    trp_hub_membership_end(connection);
    trp_hub_auth_refresh(connection); /* Frees a pending refresh. */
    trp_hub_deadline_cancel(connection);
    trp_hub_expiry_cancel(connection);
    trp_hub_logins_end(connection->shard, &connection->login);
    trp_hub_count(connection->shard, TRP_HUB_CUT,
                  connection->socket != NULL && connection->socket->end == TROUPE_SESSION_SLOW);
    trp_hub_count(connection->shard, TRP_HUB_CONNECTIONS, was_open ? (uint64_t)-1 : 0);
    if (connection->sink != NULL) {
        connection->sink->end(connection->sink);
    }
}

troupe_behavior_t trp_hub_connection_behavior(size_t state_size)
{
    return (troupe_behavior_t){
        .size = sizeof(troupe_behavior_t),
        .name = "hub connection",
        .state_size = sizeof(trp_hub_connection_t) + state_size,
        .init = connection_init,
        .receive = connection_receive,
        .signal = connection_signal,
        .stop = connection_stop,
    };
}

const char *trp_hub_connection_obstacle(const troupe_behavior_t *behavior, const void *args)
{
    if (behavior == NULL || behavior->receive != connection_receive) {
        return NULL;
    }
    trp_hub_connection_args_t own;
    memcpy(&own, args, sizeof(own));
    return trp_hub_awaits_services(own.hub) ? "joining: the hub cannot call its services yet"
                                            : NULL;
}

troupe_err_t trp_hub_connection_find(troupe_actor_t *self, trp_hub_connection_t **ret_connection)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    const trp_caller_t caller = {"troupe_hub_*", NULL};
    TRP_REFUSE_IF(caller, self->behavior->receive != connection_receive,
                  "the actor is no hub's connection");
    *ret_connection = trp_hub_connection_of(self);
    return TROUPE_OK;
}
