/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Blocking TLS clients, by OpenSSL itself.
 * Thread rule: the thread that runs the case. */

#ifndef TROUPE_TESTS_GATEWAY_TLS_CLIENT_H
#define TROUPE_TESTS_GATEWAY_TLS_CLIENT_H

#include <signal.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "gateway/listener/listener.h"
#include "lobby.h"
#include "papers.h"

/* ---- clients --------------------------------------------------------------------------------- */

typedef struct tls_client {
    SSL_CTX *context;
    SSL *ssl;
    int fd;
} tls_client_t;

/* What a client wishes beyond the ordinary. */
typedef struct tls_wish {
    const char *server_name;
    const paper_t *authority; /* That must have signed the server's certificate. */
    const paper_t *paper;     /* Its own. */
    const unsigned char *protocols;
    unsigned protocols_size;
    int version; /* Only this one. */
    SSL_SESSION *ticket;
} tls_wish_t;

static void tls_client_prepare(tls_client_t *client, const char *address, const tls_wish_t *wish)
{
    client->context = SSL_CTX_new(TLS_client_method());
    SSL_CTX_set_security_level(client->context, 0); /* What is refused is the server's choice. */
    if (wish->version != 0) {
        (void)SSL_CTX_set_min_proto_version(client->context, wish->version);
        (void)SSL_CTX_set_max_proto_version(client->context, wish->version);
    }
    if (wish->authority != NULL) {
        SSL_CTX_set_verify(client->context, SSL_VERIFY_PEER, NULL);
        (void)SSL_CTX_load_verify_file(client->context, wish->authority->certificate_file);
    }
    if (wish->paper != NULL) {
        (void)SSL_CTX_use_certificate(client->context, wish->paper->certificate);
        (void)SSL_CTX_use_PrivateKey(client->context, wish->paper->key);
    }
    client->fd = client_connect_to(address);
    client->ssl = SSL_new(client->context);
    (void)SSL_set_fd(client->ssl, client->fd);
    if (wish->server_name != NULL) {
        char name[128]; /* OpenSSL's macro casts const away. */
        (void)snprintf(name, sizeof(name), "%s", wish->server_name);
        (void)SSL_set_tlsext_host_name(client->ssl, name);
    }
    if (wish->protocols != NULL) {
        (void)SSL_set_alpn_protos(client->ssl, wish->protocols, wish->protocols_size);
    }
    if (wish->ticket != NULL) {
        (void)SSL_set_session(client->ssl, wish->ticket);
    }
}

/* A client of OpenSSL's that writes when the server has gone raises SIGPIPE; a dispatcher must not. So it
 * is held back in this thread alone, once the dispatchers are there. */
static void tls_client_hold_pipe(bool holds)
{
    sigset_t pipe;
    const struct timespec now = {0, 0};
    (void)sigemptyset(&pipe);
    (void)sigaddset(&pipe, SIGPIPE);
    if (!holds) {
        (void)sigtimedwait(&pipe, NULL, &now);
    }
    (void)pthread_sigmask(holds ? SIG_BLOCK : SIG_UNBLOCK, &pipe, NULL);
}

static inline bool tls_client_send(tls_client_t *client, const void *body, size_t size)
{
    uint8_t head[4] = {(uint8_t)size, (uint8_t)(size >> 8), (uint8_t)(size >> 16),
                       (uint8_t)(size >> 24)};
    return SSL_write(client->ssl, head, sizeof(head)) == (int)sizeof(head) &&
           (size == 0 || SSL_write(client->ssl, body, (int)size) == (int)size);
}

static inline bool tls_client_read(tls_client_t *client, void *ret_data, size_t size)
{
    uint8_t *bytes = ret_data;
    size_t got = 0;
    while (size > 0 && SSL_read_ex(client->ssl, bytes, size, &got) == 1) {
        bytes += got;
        size -= got;
    }
    return size == 0;
}

static inline ssize_t tls_client_receive(tls_client_t *client, void *ret_body, size_t capacity)
{
    uint8_t head[4];
    if (!tls_client_read(client, head, sizeof(head))) {
        return -1;
    }
    size_t size =
        (size_t)head[0] | (size_t)head[1] << 8 | (size_t)head[2] << 16 | (size_t)head[3] << 24;
    return size <= capacity && tls_client_read(client, ret_body, size) ? (ssize_t)size : -1;
}

/* With TLS 1.3 the client is through before the server has looked at its certificate: only an answer
 * proves that it is let in. */
static inline bool tls_client_enter(tls_client_t *client, const char *address,
                                    const tls_wish_t *wish)
{
    char body[8];
    memset(client, 0, sizeof(*client));
    tls_client_hold_pipe(true);
    tls_client_prepare(client, address, wish);
    return SSL_connect(client->ssl) == 1 && tls_client_send(client, "enter", 5) &&
           tls_client_receive(client, body, sizeof(body)) == 5;
}

/* Whether the server says good-bye in order before anything else comes. */
static inline bool tls_client_is_closed(tls_client_t *client)
{
    uint8_t byte = 0;
    int got = SSL_read(client->ssl, &byte, 1);
    return got <= 0 && SSL_get_error(client->ssl, got) == SSL_ERROR_ZERO_RETURN;
}

static void tls_client_leave(tls_client_t *client)
{
    if (client->ssl != NULL && SSL_is_init_finished(client->ssl)) {
        (void)SSL_shutdown(client->ssl);
    }
    SSL_free(client->ssl);
    SSL_CTX_free(client->context);
    (void)close(client->fd);
    ERR_clear_error();
    tls_client_hold_pipe(false);
}

/* ---- keys of tickets ------------------------------------------------------------------------- */

/* A key seals for so long, and opens for as long again. */
#define TICKETS_PERIOD_MS (UINT64_C(2) * 3600 * 1000)

/* As if so much time had gone by. */
static inline void tickets_turn(lobby_t *lobby, uint64_t after_ms)
{
    trp_gateway_listener_t *listener = trp_gateway_find(lobby->gateway, lobby->listener.id);
    REQUIRE(listener != NULL);
    trp_tls_context_t *context = trp_gateway_listener_tls(listener);
    CHECK_TRUE(
        trp_tls_tickets_rotate(context->tickets, trp_clock_now() + trp_clock_from_ms(after_ms)));
    trp_tls_context_unref(&context);
    trp_gateway_listener_unref(&listener);
}

#endif
