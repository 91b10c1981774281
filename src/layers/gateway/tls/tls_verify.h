/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads a peer's certificate, and applies CRLs and the program's callback after chain verification. Thread rule:
 * any. */

#ifndef TROUPE_GATEWAY_TLS_TLS_VERIFY_H
#define TROUPE_GATEWAY_TLS_TLS_VERIFY_H

#include <openssl/ssl.h>

#include "gateway/tls/tls_config.h"

/* Adds the CRL and callback to `ssl`, whose CAs must be loaded. `verifier` must outlive all connections. Errors as
 * in tls_config.h. */
troupe_err_t trp_tls_peer_attach(const trp_tls_verifier_t *verifier, SSL_CTX *ssl, char ret_text[TRP_TLS_TEXT_SIZE]);
/* EINVAL: a CRL is not valid now, so OpenSSL rejects every certificate that it must check against it. Any thread. */
troupe_err_t trp_tls_peer_check_lists(const trp_tls_verifier_t *verifier, SSL_CTX *ssl,
                                      char ret_text[TRP_TLS_TEXT_SIZE]);
/* The same without the CRLs that `before` has, so that one expired CRL does not block every reload. */
troupe_err_t trp_tls_peer_check_new_lists(const trp_tls_verifier_t *verifier, SSL_CTX *ssl, SSL_CTX *before,
                                          char ret_text[TRP_TLS_TEXT_SIZE]);

/* Whether the authorities, CRLs and callback of `trust` accept the client of an established connection. Dates are not
 * checked again. */
bool trp_tls_peer_is_accepted(const trp_tls_verifier_t *verifier, SSL_CTX *trust, const SSL *ssl);
/* Makes tickets carry the client's intermediate certificates, which that check needs after a resumption. */
void trp_tls_peer_keep_chains(SSL_CTX *ssl);

/* Either is "" when there is no memory. */
void trp_tls_peer_name(const X509_NAME *name, char ret_text[TROUPE_TLS_SUBJECT_SIZE]);
void trp_tls_peer_fingerprint(const X509 *certificate, char ret_text[TROUPE_TLS_FINGERPRINT_SIZE]);

/* See troupe_session_get_principal. ENOMEM. */
troupe_err_t trp_tls_peer_principal(const X509 *certificate, char ret_text[TROUPE_TLS_SUBJECT_SIZE]);

#endif
