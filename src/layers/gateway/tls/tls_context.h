/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The immutable certificates, keys and settings of a listener's TLS connections. A handshake keeps its context
 * when the listener gets a new one.
 *
 * Thread rule: any. */

#ifndef TROUPE_GATEWAY_TLS_TLS_CONTEXT_H
#define TROUPE_GATEWAY_TLS_TLS_CONTEXT_H

#include <openssl/ssl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

#include "gateway/tls/tls_config.h"

/* ---- tls tickets ----------------------------------------------------------------------------- */

/* Session ticket keys. A leaked key can decrypt the sessions of its tickets (TLS 1.2), so none is kept for long
 * (RFC 5077, 5.5):
 *
 *     sealing: 2 h       opening: 2 h more      gone
 *     [ keys[0] ------> ][ keys[1] ---------> ]
 *
 * Keys are rotated lazily, during handshakes. Thread rule: any; a mutex guards the keys. */

constexpr uint32_t TRP_TICKET_NAME_SIZE = 16; /* Fixed by OpenSSL. */
constexpr uint32_t TRP_TICKET_KEY_SIZE = 32;

typedef struct trp_ticket_key {
    unsigned char name[TRP_TICKET_NAME_SIZE]; /* Sent unencrypted in tickets. */
    unsigned char cipher[TRP_TICKET_KEY_SIZE];
    unsigned char mac[TRP_TICKET_KEY_SIZE];
    uint64_t made_ns; /* 0: there is none. */
} trp_ticket_key_t;

typedef struct trp_tls_tickets {
    _Atomic uint32_t refs;
    pthread_mutex_t mutex;
    trp_ticket_key_t keys[2]; /* Current and previous. */
} trp_tls_tickets_t;

/* NULL: no memory. */
trp_tls_tickets_t *trp_tls_tickets_create(void);

/* Replaces expired keys. Returns false if random bytes for a new key are unavailable. */
bool trp_tls_tickets_rotate(trp_tls_tickets_t *tickets, uint64_t now_ns);

/* ---- tls context ----------------------------------------------------------------------------- */

typedef struct trp_tls_context {
    _Atomic uint32_t refs;
    trp_tls_config_t config;
    SSL_CTX *identities[TROUPE_TLS_IDENTITIES_MAX];
    uint32_t fallback;          /* The identity for unmatched names. */
    trp_tls_tickets_t *tickets; /* Shared by all identities. Reference. */
    uint64_t stamp;             /* Taken before the files were read. */
} trp_tls_context_t;

/* For TLS 1.2: forward secrecy and authenticated encryption only. All TLS 1.3 suites qualify. */
#define TRP_TLS_CIPHERS "ECDHE+AESGCM:ECDHE+CHACHA20"

/* Loads the files. ENOENT, EPERM: a file is unreadable; EINVAL: its content is invalid; ENOMEM. `ret_text` has
 * details. `before` is the context being replaced, whose ticket keys are inherited if that is safe. If it is NULL,
 * an expired CRL is accepted, because only a running listener can pick up a new one. So is one that `before` has too. */
troupe_err_t trp_tls_context_create(const trp_tls_config_t *config, const trp_tls_context_t *before,
                                    char ret_text[TRP_TLS_TEXT_SIZE], trp_tls_context_t **ret_context);
/* The current stamp of the configured files. */
uint64_t trp_tls_context_stamp(const trp_tls_config_t *config);
trp_tls_context_t *trp_tls_context_ref(trp_tls_context_t *context);
void trp_tls_context_unref(trp_tls_context_t **context);

/* Creates a connection; NULL: no memory. */
SSL *trp_tls_context_accept(const trp_tls_context_t *context);

#endif
