/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The options of TLS, checked and copied, and the files that they name. */

#ifndef TROUPE_GATEWAY_TLS_TLS_CONFIG_H
#define TROUPE_GATEWAY_TLS_TLS_CONFIG_H

#include <stdint.h>

#include <openssl/ssl.h>

#include <troupe/gateway.h>

typedef struct trp_tls_config_identity {
    char server_name[TROUPE_TLS_NAME_SIZE]; /* Case-insensitive; "" is the default identity. */
    char certificate_file[TROUPE_TLS_PATH_SIZE];
    char key_file[TROUPE_TLS_PATH_SIZE];
} trp_tls_config_identity_t;

/* Further checks for a certificate that a CA has signed. */
typedef struct trp_tls_verifier {
    char crl_file[TROUPE_TLS_PATH_SIZE]; /* "": no CRL. */
    troupe_tls_verify_fn fn;             /* NULL: none. */
    void *context;
} trp_tls_verifier_t;

typedef struct trp_tls_config {
    trp_tls_config_identity_t identities[TROUPE_TLS_IDENTITIES_MAX];
    uint32_t identities_len;
    char ca_file[TROUPE_TLS_PATH_SIZE];
    troupe_tls_verify_t verify;
    troupe_tls_version_t version_min;
    uint32_t protocols_size; /* In ALPN wire format. */
    uint8_t protocols[TROUPE_TLS_PROTOCOLS_SIZE];
    trp_tls_verifier_t verifier; /* Checks clients. */
} trp_tls_config_t;

/* EINVAL: `ret_text` says what is wrong. */
troupe_err_t trp_tls_config_init(const troupe_tls_options_t *options, trp_tls_config_t *ret_config,
                                 const char **ret_text);

/* Appends a list in ALPN wire format: "a,bc" becomes 1 a 2 b c. Returns an error text, or NULL. */
const char *trp_tls_config_protocols(const char *list, uint8_t ret_protocols[TROUPE_TLS_PROTOCOLS_SIZE],
                                     uint32_t *ret_size);

/* Copies the optional CRL path and callback, which both require `is_verifying`. Returns an error text, or NULL. */
const char *trp_tls_config_verifier(const char *crl_file, troupe_tls_verify_fn fn, void *context, bool is_verifying,
                                    trp_tls_verifier_t *ret_verifier);

/* Whether an identity's name covers the name that a client requested. */
bool trp_tls_name_matches(const char *pattern, const char *name);

/* ---- the files ------------------------------------------------------------------------------- */

/* Thread rule: any. */

constexpr int TRP_TLS_TEXT_SIZE = 1024; /* Fits an error text with a path and OpenSSL's message. */

/* Formats OpenSSL's error for a file, and returns EINVAL. */
troupe_err_t trp_tls_file_error(char ret_text[TRP_TLS_TEXT_SIZE], const char *what, const char *path);
/* Whether a file can be read. */
troupe_err_t trp_tls_check_file(char ret_text[TRP_TLS_TEXT_SIZE], const char *path);
/* Mixes a file's state into `stamp`, which changes if the file is modified, created or removed. Ignores an empty
 * path. */
uint64_t trp_tls_stamp_add(uint64_t stamp, const char *path);

/* ENOENT, EPERM: a file is unreadable; EINVAL: its content is invalid. `ret_text` has details. */
troupe_err_t trp_tls_load_identity(SSL_CTX *ssl, const trp_tls_config_identity_t *identity,
                                   char ret_text[TRP_TLS_TEXT_SIZE]);
troupe_err_t trp_tls_load_authorities(SSL_CTX *ssl, const char *ca_file, char ret_text[TRP_TLS_TEXT_SIZE]);

#endif
