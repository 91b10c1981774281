/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Certificates, keys and rules that a listener's TLS connections share; immutable once made. Its
 * connections keep the one that they began with when another takes its place.
 *
 * Thread rule: any; connections are made of it on every dispatcher. */

#ifndef TROUPE_GATEWAY_TLS_TLS_CONTEXT_H
#define TROUPE_GATEWAY_TLS_TLS_CONTEXT_H

#include <stdatomic.h>

#include <openssl/ssl.h>

#include "net/gateway/tls/tls_config.h"
#include "net/gateway/tls/tls_tickets.h"

typedef struct trp_tls_context {
    _Atomic uint32_t refs;
    trp_tls_config_t config;
    SSL_CTX *identities[TROUPE_TLS_IDENTITIES_MAX];
    uint32_t fallback;          /* The identity for unmatched names. */
    trp_tls_tickets_t *tickets; /* Reference; of all identities. */
    uint64_t stamp;             /* Taken before the files were read. */
} trp_tls_context_t;

/* For TLS 1.2: forward secrecy and authenticated encryption only. Those of 1.3 are all good. */
#define TRP_TLS_CIPHERS "ECDHE+AESGCM:ECDHE+CHACHA20"

/* Reads the files. ENOENT, EPERM (a file can't be read), EINVAL (what is in it is wrong), ENOMEM;
 * `ret_text` says what and where. `before`, or NULL, is the one whose place it takes: clients' tickets
 * stay good if they may. Without one, a list of revoked certificates that has expired is no error: a listener that
 * lets nobody in can be given a new list, and one that isn't there can't. */
troupe_err_t trp_tls_context_create(const trp_tls_config_t *config, const trp_tls_context_t *before,
                                    char ret_text[TRP_TLS_TEXT_SIZE],
                                    trp_tls_context_t **ret_context);
/* The current stamp of the configured files. */
uint64_t trp_tls_context_stamp(const trp_tls_config_t *config);
trp_tls_context_t *trp_tls_context_ref(trp_tls_context_t *context);
void trp_tls_context_unref(trp_tls_context_t **context);

/* Creates a connection; NULL: no memory. */
SSL *trp_tls_context_accept(const trp_tls_context_t *context);

#endif
