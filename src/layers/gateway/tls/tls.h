/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The transport of encrypted streams: OpenSSL between a session and its socket.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_TLS_TLS_H
#define TROUPE_GATEWAY_TLS_TLS_H

#include <openssl/bio.h>

#include "base/token_bucket.h"
#include "gateway/session/transport.h"
#include "gateway/tls/tls_context.h"
#include "gateway/tls/tls_idle_buffers.h"

typedef struct trp_gateway_handshake_queue trp_gateway_handshake_queue_t;

typedef struct trp_tls {
    SSL *ssl;
    trp_tls_context_t *context; /* Reference: its callbacks are called during the handshake. */
    trp_tls_idle_entry_t idle_entry;
    bool is_established; /* The handshake is complete. */
    bool is_over;        /* The next read returns EOF or an error. */
    trp_token_bucket_fill_t key_updates;
    trp_gateway_handshake_queue_t *queue; /* The rate limit that has yet to admit it, or NULL. */
} trp_tls_t;

typedef enum trp_tls_result {
    TRP_TLS_DONE,
    TRP_TLS_WAIT, /* For the socket. */
    TRP_TLS_FAILED,
} trp_tls_result_t;

/* Encrypts the session. Takes ownership of `ssl` (NULL: no memory), and a reference to `context`, which may be NULL.
 * EOVERLOAD: no memory. */
troupe_err_t trp_tls_attach(trp_gateway_session_t *session, SSL *ssl, trp_tls_context_t *context);

/* Continues the handshake. On failure, `ret_text` receives a static reason. */
trp_tls_result_t trp_tls_handshake(trp_gateway_session_t *session, const char **ret_text);
/* Whether the peer has sent any byte. */
bool trp_tls_has_read(const trp_gateway_session_t *session);
/* Whether the handshake has made its first step. */
bool trp_tls_has_begun(const trp_gateway_session_t *session);

void trp_tls_get(const trp_tls_t *tls, troupe_tls_info_t *ret_info);

/* ---- the socket BIO -------------------------------------------------------------------------- */

/* Creates a socket BIO that, unlike OpenSSL's own, never raises SIGPIPE. The caller keeps the descriptor. NULL: no
 * memory. Any thread. */
BIO *trp_tls_socket_new(int fd);

/* See troupe_session_get_principal. `tls` may be NULL. ENOENT, ENOMEM. */
troupe_err_t trp_tls_get_principal(const trp_tls_t *tls, char ret_text[TROUPE_TLS_SUBJECT_SIZE]);

#endif
