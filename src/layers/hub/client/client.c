/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A client's options, its three ways to call, and its supervisor. That actor is the parent of the connectors, and
 * the client ends when it stops. */

#include <troupe/hub_client.h>
#include <troupe/inbox.h>

#include "actor/api/send.h"
#include "actor/api/threads.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/latch.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/sized.h"
#include "base/text.h"
#include "base/tsan.h"
#include "hub/client/client_driver.h"
#include "hub/client/client_session.h"
#include "hub/codec/envelope.h"

#define CLIENT_EVENTS_MAX 256u
#define CLIENT_PENDING_MAX 256u
#define CLIENT_MESSAGE_SIZE_MAX (1024u * 1024u)
#define CLIENT_WAIT_MS 30000u
#define CLIENT_ANSWER_MS 300000u
#define CLIENT_HEARTBEAT_MS 30000u
#define CLIENT_UNSENT_LARGEST_MAX 12u /* The output limit, in maximum-size messages. */
/* The stop message can fail for lack of memory, so a closing thread repeats it at this interval. */
#define CLIENT_DISPOSE_AGAIN_NS TRP_NS_PER_S

#define HTTP_UNAUTHORIZED 401u
#define HTTP_FORBIDDEN 403u

/* ---- the supervisor ------------------------------------------------------------------------------ */

typedef struct supervisor {
    troupe_hub_client_t *client; /* Reference. */
} supervisor_t;

static troupe_err_t supervisor_init(troupe_actor_t *self, void *state, const void *args)
{
    supervisor_t *own = state;
    own->client = trp_hubc_ref(((const supervisor_t *)args)->client);
    own->client->supervisor = self;
    own->client->d = self->dispatcher;
    return TROUPE_OK;
}

static troupe_err_t supervisor_receive(troupe_actor_t *self, void *state,
                                       const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static troupe_err_t supervisor_signal(troupe_actor_t *self, void *state,
                                      const troupe_signal_t *signal)
{
    (void)self;
    troupe_hub_client_t *client = ((supervisor_t *)state)->client;
    if (signal->kind != TROUPE_SIGNAL_CHILD_ENDED ||
        !troupe_ref_equal(signal->who, client->connector)) {
        return TROUPE_OK;
    }
    client->connector = troupe_ref_none();
    /* Relaxed: the flag was set before the connectors were told to stop. */
    if (atomic_load_explicit(&client->connect.config.gateway->drain_gate.is_closed,
                             memory_order_relaxed)) {
        trp_hubc_halt(client, TROUPE_ESTOPPED, "the node stops");
    } else {
        trp_hubc_halt(client, signal->reason != TROUPE_OK ? signal->reason : TROUPE_EUNREACHABLE,
                      "connecting was given up; the node's log says why");
    }
    return TROUPE_OK;
}

static void supervisor_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    troupe_hub_client_t *client = ((supervisor_t *)state)->client;
    client->connector = troupe_ref_none();
    client->supervisor = NULL;
    trp_hubc_halt(client, TROUPE_ESTOPPED, "the client was disposed of, or its node stops");
    trp_hubc_unref(client);
}

static const troupe_behavior_t supervisor_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "hub.client",
    .state_size = sizeof(supervisor_t),
    .init = supervisor_init,
    .receive = supervisor_receive,
    .signal = supervisor_signal,
    .stop = supervisor_stop,
};

/* ---- options --------------------------------------------------------------------------------- */

/* Other statuses are retried, because proxies return them while the hub restarts. */
static void client_on_refusal(void *context, uint32_t status)
{
    if (status == HTTP_UNAUTHORIZED) {
        trp_hubc_halt(context, TROUPE_EAUTH, "the upgrade was refused with 401");
    } else if (status == HTTP_FORBIDDEN) {
        trp_hubc_halt(context, TROUPE_EAUTH, "the upgrade was refused with 403");
    }
}

static troupe_hub_client_options_t client_defaults(const troupe_hub_client_options_t *given)
{
    return (troupe_hub_client_options_t){
        .renew_token = given->renew_token,
        .on_event = given->on_event,
        .context = given->context,
        .events_max = trp_or(given->events_max, CLIENT_EVENTS_MAX),
        .pending_max = trp_or(given->pending_max, CLIENT_PENDING_MAX),
        .message_size_max = trp_or(given->message_size_max, CLIENT_MESSAGE_SIZE_MAX),
        .wait_ms = trp_or(given->wait_ms, CLIENT_WAIT_MS),
        .answer_ms = trp_or(given->answer_ms, CLIENT_ANSWER_MS),
        .is_once = given->is_once,
    };
}

static troupe_websocket_options_t client_websocket(troupe_hub_client_t *client,
                                                   const troupe_hub_client_options_t *given)
{
    return (troupe_websocket_options_t){
        .size = sizeof(troupe_websocket_options_t),
        .subprotocols = given->prefers_msgpack ? TRP_HUB_MSGPACK : NULL,
        .deflate = given->deflate,
        .target = client->url.target,
        .headers = client->headers,
        .on_refusal = client_on_refusal,
        .context = client,
    };
}

static troupe_session_options_t client_session(const troupe_hub_client_t *client,
                                               const troupe_hub_client_options_t *given)
{
    troupe_session_options_t session = TROUPE_SESSION_OPTIONS_INIT;
    session.behavior = &trp_hubc_session_behavior;
    session.framing.kind = TROUPE_FRAMING_WEBSOCKET_TEXT;
    /* The hub's limit applies to JSON without a position. The 4 bytes "0.1," take 9 in MessagePack. */
    session.framing.frame_size_max =
        (size_t)client->options.message_size_max / 4 * 9 + 2 * (size_t)TRP_HUB_QUOTED_SIZE;
    if (given->message_size_max > CLIENT_MESSAGE_SIZE_MAX) {
        session.send_size_max = (size_t)given->message_size_max * CLIENT_UNSENT_LARGEST_MAX;
    }
    session.handshake_ms = given->connect_ms;
    session.heartbeat.after_ms = trp_or(given->heartbeat_ms, CLIENT_HEARTBEAT_MS);
    return session;
}

static troupe_err_t client_configure_connector(troupe_hub_client_t *client,
                                               const troupe_hub_client_options_t *given,
                                               const char **ret_text)
{
    const troupe_tls_client_options_t tls = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    const troupe_websocket_options_t websocket = client_websocket(client, given);
    troupe_connect_options_t options = {
        .size = sizeof(options),
        .address = client->url.address,
        .session = client_session(client, given),
        .tls = client->url.is_secure && given->tls == NULL ? &tls : given->tls,
        .connect_ms = given->connect_ms,
        .backoff_min_ms = given->backoff_min_ms,
        .backoff_max_ms = given->backoff_max_ms,
        .attempts_max = given->attempts_max,
    };
    options.session.websocket = &websocket;
    options.session.args = &client;
    options.session.args_size = sizeof(troupe_hub_client_t *);
    troupe_err_t err = trp_connector_configure(&options, &client->connect, ret_text);
    client->connect.config.gateway = trp_gateway_of(client->runtime);
    return err;
}

/* Returns what is wrong with the options, or NULL. The connector checks its own. */
static const char *client_validate(const troupe_hub_client_options_t *given,
                                   trp_hubc_url_t *ret_url)
{
    if (given->url == NULL || !trp_hubc_url_parse(given->url, ret_url)) {
        return "url is invalid; give a percent-encoded URL, such as wss://chat.example.org/hub";
    }
    if (given->tls != NULL && !ret_url->is_secure) {
        return "tls is given, but the url is not wss://";
    }
    return given->token != NULL && !trp_hubc_is_token(given->token)
               ? "token is too long, or not UTF-8"
               : NULL;
}

static troupe_err_t client_configure(troupe_hub_client_t *client,
                                     const troupe_hub_client_options_t *given,
                                     const char **ret_text)
{
    *ret_text = client_validate(given, &client->url);
    if (*ret_text != NULL) {
        return TROUPE_EINVAL;
    }
    client->options = client_defaults(given);
    (void)trp_text_copy(client->token, sizeof(client->token),
                        given->token != NULL ? given->token : "");
    client->headers = trp_strdup(given->headers != NULL ? given->headers : "");
    return client->headers != NULL ? client_configure_connector(client, given, ret_text)
                                   : TROUPE_ENOMEM;
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t client_start(troupe_hub_client_t *client,
                                 const troupe_hub_client_options_t *given)
{
    const char *text = NULL;
    troupe_err_t err = client_configure(client, given, &text);
    if (err != TROUPE_OK) { /* Without the URL, which may hold a token. */
        TRP_LOG(client->runtime->log, TROUPE_LOG_HUB, TROUPE_LOG_ERROR, "hub_client.options",
                "text=%s", text != NULL ? text : troupe_err_text(err));
        return err;
    }
    const supervisor_t args = {client};
    troupe_spawn_options_t spawn = TRP_SPAWN_WITH(args);
    spawn.supervision.directive = TROUPE_STOP;
    return troupe_node_spawn(client->runtime->node, &supervisor_behavior, &spawn, &client->ref);
}

troupe_err_t troupe_hub_client_open(troupe_node_t *node, const troupe_hub_client_options_t *options,
                                    troupe_hub_client_t **ret_client)
{
    options = TRP_SIZED_READ(options);
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_IF(node, options == NULL, TRP_RULE_SIZED(options));
    TRP_REFUSE_NULL(node, ret_client);
    troupe_hub_client_t *client = NULL;
    TROUPE_TRY(trp_hubc_create(trp_node_runtime(node), &client));
    troupe_err_t err = client_start(client, options);
    if (err != TROUPE_OK) {
        trp_hubc_unref(client);
        return err;
    }
    *ret_client = client;
    return TROUPE_OK;
}

void troupe_hub_client_dispose(troupe_hub_client_t *client)
{
    if (client == NULL || trp_runtime_is_inherited(client->runtime)) {
        return;
    }
    trp_hubc_lock(client);
    client->is_disposed = true;
    trp_hubc_unlock(client);
    (void)!trp_external_system(client->runtime, client->ref, TRP_SYSTEM_POISON);
}

static bool client_is_in_use(void *context)
{
    const troupe_hub_client_t *client = context;
    return client->refs > 1;
}

void troupe_hub_client_close(troupe_hub_client_t **client_p)
{
    troupe_hub_client_t *client = client_p != NULL ? *client_p : NULL;
    if (client == NULL || trp_runtime_is_inherited(client->runtime)) {
        return;
    }
    bool may_wait = !trp_external_is_inside(client->runtime);
    do {
        troupe_hub_client_dispose(client);
    } while (may_wait &&
             trp_space_wait_block(&client->wait, client_is_in_use, client,
                                  trp_clock_now() + CLIENT_DISPOSE_AGAIN_NS) != TROUPE_OK);
    trp_hubc_unref(client);
    *client_p = NULL;
}

troupe_err_t troupe_hub_client_get(troupe_hub_client_t *client, troupe_hub_client_info_t *ret_info)
{
    TRP_REFUSE_NULL(NULL, client);
    TRP_REFUSE_FORKED(client->runtime);
    trp_hubc_lock(client);
    troupe_hub_client_info_t info = client->info;
    trp_hubc_unlock(client);
    TRP_REFUSE_IF(client->runtime, !trp_sized_is_valid(ret_info), TRP_RULE_SIZED(ret_info));
    return TRP_SIZED_WRITE(ret_info, &info);
}

/* ---- posting calls ----------------------------------------------------------------------- */

typedef struct posted {
    trp_hubc_call_t *call;
} posted_t;

static trp_hubc_call_t *posted_call(const void *payload, size_t size)
{
    posted_t posted = TRP_PAYLOAD(posted_t, payload, size);
    return posted.call;
}

static void posted_run(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    trp_hubc_take(posted_call(payload, size));
}

static void posted_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    trp_hubc_call_reply(NULL, posted_call(payload, size),
                        &(trp_hubc_outcome_t){.error = TROUPE_ESTOPPED});
}

static troupe_err_t client_post(troupe_hub_client_t *client, const troupe_hub_call_t *given,
                                const trp_hubc_receiver_t *receiver)
{
    posted_t posted = {NULL};
    troupe_err_t err = trp_hubc_call_create(client, given, &posted.call);
    if (err == TROUPE_OK) {
        err = trp_hubc_call_admit(posted.call, receiver);
    }
    if (err == TROUPE_OK) {
        const trp_task_t task = {posted_run, posted_abandon, &posted, sizeof(posted)};
        err = trp_runtime_post_task(client->runtime, trp_id_dispatcher(client->ref.id), &task);
    }
    if (err != TROUPE_OK) {
        trp_hubc_call_destroy(&posted.call);
    }
    return err;
}

troupe_err_t troupe_hub_client_begin(troupe_hub_client_t *client, const troupe_hub_call_t *call,
                                     troupe_hub_reply_fn on_reply, void *context)
{
    TRP_REFUSE_NULL(NULL, client);
    TRP_REFUSE_FORKED(client->runtime);
    TRP_REFUSE_NULL(client->runtime, call);
    TRP_REFUSE_NULL(client->runtime, on_reply);
    return client_post(client, call,
                       &(trp_hubc_receiver_t){.borrow = on_reply, .context = context});
}

/* ---- threads that wait ----------------------------------------------------------------------- */

typedef struct client_waiter {
    trp_latch_t done;
    troupe_hub_reply_t reply;
} client_waiter_t;

static void waiter_keep(trp_dispatcher_t *d, void *context, const troupe_hub_reply_t *reply)
{
    (void)d;
    client_waiter_t *waiter = context;
    waiter->reply = *reply;
    trp_latch_open(&waiter->done);
}

/* The call has its own deadlines, and ends with the node at the latest. */
static troupe_err_t waiter_call(client_waiter_t *waiter, troupe_hub_client_t *client,
                                const troupe_hub_call_t *call)
{
    if (trp_external_is_inside(client->runtime)) {
        return TROUPE_ETHREAD;
    }
    trp_latch_init(&waiter->done);
    TROUPE_TRY(
        client_post(client, call, &(trp_hubc_receiver_t){.keep = waiter_keep, .context = waiter}));
    (void)trp_latch_wait(&waiter->done, TRP_CLOCK_NEVER);
    return TROUPE_OK;
}

troupe_err_t troupe_hub_client_call(troupe_hub_client_t *client, const troupe_hub_call_t *call,
                                    troupe_hub_reply_t *reply)
{
    TRP_CANCEL_ON_ENTRY();
    client_waiter_t waiter = {0};
    troupe_err_t err =
        client != NULL && !trp_runtime_is_inherited(client->runtime) && call != NULL
            ? waiter_call(&waiter, client, call)
            : TRP_REFUSAL(client != NULL ? client->runtime : NULL, "client or call is NULL");
    if (err != TROUPE_OK) {
        trp_hubc_reply_init(&waiter.reply, err, NULL);
    }
    if (reply != NULL) {
        *reply = waiter.reply;
    } else {
        troupe_hub_reply_fini(&waiter.reply);
    }
    return waiter.reply.error;
}

/* ---- actors ---------------------------------------------------------------------------------- */

/* Shared by the call and the actor's ask; either may end first. The reply is stored here, and the ask is ended by a
 * system message, which the memory ceiling never refuses. */
typedef struct asker {
    client_waiter_t waiter;
    _Atomic uint32_t refs;
    uint64_t ask;
    troupe_hub_ask_fn on_reply;
    void *context;
} asker_t;

static void asker_unref(trp_dispatcher_t *d, void *context)
{
    (void)d;
    asker_t *asker = context;
    if (trp_refs_drop(&asker->refs)) {
        troupe_hub_reply_fini(&asker->waiter.reply);
        trp_free(asker);
    }
}

static void asker_keep(trp_dispatcher_t *d, void *context, const troupe_hub_reply_t *reply)
{
    asker_t *asker = context;
    waiter_keep(d, &asker->waiter, reply);
    if (d != NULL) {
        trp_ask_reply_fail(d, trp_dispatcher_ref(d, asker->ask), TROUPE_EEND);
    }
    asker_unref(d, asker);
}

static troupe_err_t asker_on_end(troupe_actor_t *self, void *state, const troupe_reply_t *end,
                                 void *context)
{
    asker_t *asker = context;
    const troupe_hub_reply_t *reply = &asker->waiter.reply;
    troupe_hub_reply_t overdue;
    if (!trp_latch_is_set(&asker->waiter.done)) {
        trp_hubc_reply_init(&overdue, end->error, "an actor's timeout must be at most a day");
        overdue.phase = TROUPE_HUB_PHASE_ANSWER;
        overdue.was_sent = true; /* Unknown here, so assume the worst. */
        reply = &overdue;
    }
    troupe_err_t err = asker->on_reply(self, state, reply, asker->context);
    asker_unref(self->dispatcher, asker);
    return err;
}

static troupe_err_t asker_call(asker_t *asker, troupe_actor_t *self, troupe_hub_client_t *client,
                               const troupe_hub_call_t *call)
{
    TROUPE_TRY(trp_ask_open(self, 0, TROUPE_ASK_TIMEOUT_MAX_MS, asker_on_end, asker, &asker->ask));
    (void)trp_ask_on_abandon(self, asker_unref);
    troupe_err_t err =
        client_post(client, call, &(trp_hubc_receiver_t){.keep = asker_keep, .context = asker});
    if (err != TROUPE_OK) {
        trp_ask_cancel(self->dispatcher, asker->ask);
    }
    return err;
}

troupe_err_t troupe_hub_client_ask(troupe_actor_t *self, troupe_hub_client_t *client,
                                   const troupe_hub_call_t *call, troupe_hub_ask_fn on_reply,
                                   void *context)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    TRP_REFUSE_NULL(self, client);
    TRP_REFUSE_FORKED(client->runtime);
    TRP_REFUSE_NULL(self, call);
    TRP_REFUSE_NULL(self, on_reply);
    TRP_REFUSE_IF(self, troupe_actor_node(self) != client->runtime->node,
                  "the client belongs to another node");
    asker_t *asker = trp_calloc(1, sizeof(*asker));
    if (asker == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_latch_init(&asker->waiter.done);
    atomic_init(&asker->refs, 2);
    asker->on_reply = on_reply;
    asker->context = context;
    troupe_err_t err = asker_call(asker, self, client, call);
    if (err != TROUPE_OK) {
        trp_free(asker);
    }
    return err;
}
