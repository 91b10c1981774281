/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An edge node. Its options open the endpoint and the NATS listener. This program adds a gateway and a hub, with default
 * limits, which pass calls on to shop.troupe. A user is the subject of a certificate. It prints "ready" when it listens.
 *
 *     front OPTION... -- GATEWAY_ADDRESS HUB_ADDRESS
 *
 * A request is "METHOD N [KEY]", and its answer is the page's text or the name of an error. At the gateway, both are
 * lines that begin with an id. At the hub, they are the pages of the action "shop:call". The method "watch"
 * subscribes to the feed. The actor /user/admin takes "ban" and "demote", which apply to Bob's latest connection. */

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "shop.troupe.h"

#define WAIT_MS 30000
#define REQUEST_SIZE 128
#define SERVICE_LEN 3

/* The state of a connection, which is a caller of its own. */
typedef struct client {
    troupe_proxy_t *proxies[SERVICE_LEN];
} client_t;

static const troupe_service_t *const services[SERVICE_LEN] = {&shop_desk_service, &shop_till_service,
                                                              &shop_fleet_service};
static const troupe_text_t customers = TROUPE_TEXT("customers");
static troupe_node_t *own_node;
static troupe_hub_t *hub;
static troupe_topic_t feed;
static pthread_mutex_t bob_lock = PTHREAD_MUTEX_INITIALIZER;
static troupe_ref_t bob;

/* ---- both edges ------------------------------------------------------------------------------ */

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)args;
    client_t *client = state;
    troupe_tls_info_t tls = {.size = sizeof(tls)};
    if (troupe_session_get_tls(self, &tls) != TROUPE_OK) {
        return troupe_session_close(self);
    }
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; i < SERVICE_LEN && err == TROUPE_OK; i++) {
        const troupe_proxy_options_t options = {
            .size = sizeof(options), .service = services[i], .principal = tls.subject};
        err = troupe_proxy_open(own_node, &options, &client->proxies[i]);
    }
    if (strcmp(tls.subject, "CN=bob") == 0) {
        pthread_mutex_lock(&bob_lock);
        bob = troupe_self(self);
        pthread_mutex_unlock(&bob_lock);
    }
    return err;
}

static void client_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)reason;
    client_t *client = state;
    for (size_t i = 0; i < SERVICE_LEN; i++) {
        troupe_proxy_close(&client->proxies[i]);
    }
}

/* Returns OK if `on_result` will run, and EEND if the request is done and has no answer. */
static troupe_err_t client_call(troupe_actor_t *self, const client_t *client, char *words, troupe_result_fn on_result,
                                uintptr_t id)
{
    const char *name = strsep(&words, " ");
    if (words == NULL) {
        return TROUPE_EBODY;
    }
    const shop_amount_t amount = {(uint32_t)strtoul(strsep(&words, " "), NULL, 10)};
    const troupe_call_options_t options = {.size = sizeof(options),
                                           .key = troupe_text_from(words != NULL ? words : "")};
    troupe_request_t request = {.message = &amount, .options = &options};
    for (size_t i = 0; i < SERVICE_LEN; i++) {
        for (size_t j = 0; j < services[i]->method_len; j++) {
            if (strcmp(services[i]->methods[j].name, name) == 0) {
                request.proxy = client->proxies[i];
                request.method = &services[i]->methods[j];
            }
        }
    }
    if (request.method != NULL && request.method->reply != NULL) {
        /* NOLINTNEXTLINE(performance-no-int-to-ptr) */
        return troupe_proxy_ask(self, &request, on_result, (void *)id);
    }
    const troupe_subscribe_options_t quiet = {.size = sizeof(quiet), .no_ack = true};
    const troupe_err_t err =
        strcmp(name, "watch") == 0 ? troupe_subscribe(self, feed, &quiet) : troupe_proxy_send(&request);
    return err == TROUPE_OK ? TROUPE_EEND : err;
}

static shop_page_t page_of(const troupe_result_t *result)
{
    const shop_page_t error = {troupe_text_from(troupe_err_name(result->error))};
    return result->error == TROUPE_OK ? *(const shop_page_t *)result->reply : error;
}

static troupe_err_t admin_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (troupe_text_equal((troupe_text_t){message->body, message->size}, troupe_text_from("demote"))) {
        return troupe_hub_refresh(hub, troupe_text_from("CN=bob"), NULL, 0);
    }
    pthread_mutex_lock(&bob_lock);
    const troupe_ref_t banned = bob;
    pthread_mutex_unlock(&bob_lock);
    troupe_poison(self, banned);
    return TROUPE_OK;
}

/* ---- the gateway ----------------------------------------------------------------------------- */

/* If the line is refused, the session is ending. */
static troupe_err_t gateway_send(troupe_actor_t *self, uintptr_t id, troupe_text_t text)
{
    char *line = NULL;
    const int size = asprintf(&line, "%zu %.*s", (size_t)id, (int)text.size, text.data);
    if (size < 0) {
        return TROUPE_ENOMEM;
    }
    (void)!troupe_session_send(self, line, (size_t)size);
    free(line);
    return TROUPE_OK;
}

static troupe_err_t gateway_on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *id)
{
    (void)state;
    troupe_release(self);
    return gateway_send(self, (uintptr_t)id, page_of(result).text);
}

/* A session holds its mailbox during a call, which keeps its answers in order. */
static troupe_err_t gateway_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const troupe_text_t text = {message->body, message->size};
    if (!message->is_frame) {
        return gateway_send(self, 0, text);
    }
    char line[REQUEST_SIZE];
    char *rest = NULL;
    (void)snprintf(line, sizeof(line), "%.*s", (int)text.size, text.data);
    const uintptr_t id = strtoul(line, &rest, 10);
    const troupe_err_t err = client_call(self, state, rest + strspn(rest, " "), gateway_on_result, id);
    if (err == TROUPE_OK) {
        return troupe_hold(self, 0);
    }
    return err == TROUPE_EEND ? TROUPE_OK : gateway_send(self, id, troupe_text_from(troupe_err_name(err)));
}

/* ---- the hub --------------------------------------------------------------------------------- */

static troupe_err_t hub_authenticate(troupe_hub_request_t *request)
{
    troupe_tls_info_t tls = {.size = sizeof(tls)};
    const troupe_err_t err = troupe_session_get_tls(request->self, &tls);
    const troupe_text_t user = troupe_text_from(tls.subject);
    struct timespec now;
    (void)timespec_get(&now, TIME_UTC);
    /* Any token asks for a login that expires in one to two seconds. */
    const uint64_t expires_ms = request->data.size > 0 ? (uint64_t)(now.tv_sec + 2) * 1000 : 0;
    return err == TROUPE_OK
               ? troupe_hub_admit_until(request, &(troupe_hub_session_t){user, user, &customers, 1}, expires_ms)
               : err;
}

static troupe_err_t hub_connected(troupe_actor_t *self, void *context)
{
    return client_init(self, troupe_hub_state(self), context);
}

static void hub_disconnected(troupe_actor_t *self, void *context)
{
    (void)context;
    client_stop(self, troupe_hub_state(self), TROUPE_OK);
}

static troupe_err_t hub_message(troupe_actor_t *self, const troupe_message_t *message, void *context)
{
    (void)context;
    return troupe_hub_notify(self, "feed", troupe_hub_json((troupe_text_t){message->body, message->size}));
}

static troupe_err_t hub_on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *ticket)
{
    (void)state;
    troupe_hub_request_t *request = troupe_hub_resume(self, (troupe_hub_ticket_t)ticket);
    if (request == NULL) {
        return TROUPE_OK;
    }
    return result->error == TROUPE_OK
               ? troupe_hub_answer(request, troupe_hub_message(&shop_page_layout, result->reply))
               : troupe_hub_reject(request, troupe_err_name(result->error), troupe_hub_no_data());
}

static troupe_err_t hub_call(troupe_hub_request_t *request)
{
    const troupe_text_t text = ((const shop_page_t *)request->message)->text;
    troupe_actor_t *self = request->self;
    troupe_hub_ticket_t ticket = 0;
    char words[REQUEST_SIZE];
    (void)snprintf(words, sizeof(words), "%.*s", (int)text.size, text.data);
    troupe_err_t err = troupe_hub_is_member(self, customers) ? troupe_hub_defer(request, &ticket) : TROUPE_EPERM;
    err = err == TROUPE_OK ? client_call(self, troupe_hub_state(self), words, hub_on_result, ticket) : err;
    if (err == TROUPE_EEND) {
        return troupe_hub_answer(request, troupe_hub_no_data());
    }
    return err == TROUPE_OK ? err : troupe_hub_reject(request, troupe_err_name(err), troupe_hub_no_data());
}

/* ---- the node -------------------------------------------------------------------------------- */

static troupe_err_t wait_for_service(troupe_node_t *node)
{
    const troupe_proxy_options_t options = {.size = sizeof(options), .service = &shop_desk_service};
    troupe_proxy_t *proxy = NULL;
    troupe_err_t err = troupe_node_wait_up(node, WAIT_MS);
    err = err == TROUPE_OK ? troupe_proxy_open(node, &options, &proxy) : err;
    err = err == TROUPE_OK ? troupe_proxy_wait(proxy, WAIT_MS) : err;
    troupe_proxy_close(&proxy);
    return err;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *addresses)
{
    (void)config;
    static const troupe_behavior_t admin = {sizeof(admin), "admin", .receive = admin_receive};
    static const troupe_behavior_t session = {
        sizeof(session),    "client", sizeof(client_t), .init = client_init, .receive = gateway_receive,
        .stop = client_stop};
    static const troupe_hub_action_t action = {.name = "call", .run = hub_call, .layout = &shop_page_layout};
    static const troupe_hub_handler_t handler = {"shop", &action, .action_len = 1};
    const troupe_hub_options_t hub_options = {
        .size = sizeof(hub_options),
        .handlers = &handler,
        .handler_len = 1,
        .authenticate = hub_authenticate,
        .state_size = sizeof(client_t),
        .hooks = {.connected = hub_connected, .disconnected = hub_disconnected, .message = hub_message}};
    const troupe_tls_options_t tls = {.size = sizeof(tls),
                                      .identities = &(troupe_tls_identity_t){NULL, "localhost.pem", "key.pem"},
                                      .identities_len = 1,
                                      .ca_file = "ca.pem",
                                      .crl_file = "crl.pem",
                                      .verify = TROUPE_TLS_VERIFY_REQUIRED};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .name = "admin"};
    troupe_listener_options_t listener = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_ref_t ref;
    own_node = node;
    listener.tls = &tls;
    listener.address = ((char **)addresses)[1];
    troupe_err_t err = wait_for_service(node);
    err = err == TROUPE_OK ? troupe_topic_open(node, "feed", 4, NULL, &feed) : err;
    err = err == TROUPE_OK ? troupe_hub_open(node, &hub_options, &hub) : err;
    err = err == TROUPE_OK ? troupe_node_spawn(node, &admin, &spawn, &ref) : err;
    err = err == TROUPE_OK ? troupe_hub_listen(hub, &listener, &ref) : err;
    listener.address = ((char **)addresses)[0];
    listener.session.behavior = &session;
    listener.session.framing.kind = TROUPE_FRAMING_LINE;
    listener.session.slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    err = err == TROUPE_OK ? troupe_node_listen(node, &listener, &ref) : err;
    (void)dprintf(STDOUT_FILENO, "%s\n", err == TROUPE_OK ? "ready" : troupe_err_name(err));
    return err;
}

int main(int argc, char **argv)
{
    return argc > 3 ? troupe_main(argc, argv, setup, argv + argc - 2) : 2;
}
