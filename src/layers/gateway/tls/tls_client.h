/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Client-side TLS: a connector's trusted CAs and its identity. Thread rule: the connector's dispatcher; any thread
 * may destroy it. */

#ifndef TROUPE_GATEWAY_TLS_TLS_CLIENT_H
#define TROUPE_GATEWAY_TLS_TLS_CLIENT_H

#include <pthread.h>
#include <stdint.h>

#include <openssl/ssl.h>

#include <troupe/gateway.h>

#include "gateway/tls/tls_config.h"
#include "gateway/tls/tls_context.h"

/* The options, checked and copied. */
typedef struct trp_tls_client_config {
    char server_name[TROUPE_TLS_NAME_SIZE]; /* "": the address's host. */
    char ca_file[TROUPE_TLS_PATH_SIZE];     /* "": the system's. */
    char certificate_file[TROUPE_TLS_PATH_SIZE];
    char key_file[TROUPE_TLS_PATH_SIZE];
    bool is_unverified;
    uint32_t protocols_size; /* In ALPN wire format. */
    uint8_t protocols[TROUPE_TLS_PROTOCOLS_SIZE];
    troupe_tls_version_t version_min;
    trp_tls_verifier_t verifier; /* Checks the server. */
} trp_tls_client_config_t;

typedef struct trp_tls_client {
    trp_tls_client_config_t config;
    pthread_mutex_t mutex; /* Guards `context` and `ticket`, since another thread may read an older connection. */
    SSL_CTX *context;
    char server_name[TROUPE_TLS_NAME_SIZE];
    SSL_SESSION *ticket; /* The last session, for resumption; or NULL. */
    uint64_t stamp;      /* Taken before the files were read. */
} trp_tls_client_t;

/* EINVAL: `ret_text` says what is wrong. */
troupe_err_t trp_tls_client_configure(const troupe_tls_client_options_t *options, trp_tls_client_config_t *ret_config,
                                      const char **ret_text);

/* Reads the files, for a server of that name. Errors and text as trp_tls_context_create. */
troupe_err_t trp_tls_client_create(const trp_tls_client_config_t *config, const char *server_name,
                                   char ret_text[TRP_TLS_TEXT_SIZE], trp_tls_client_t **ret_client);
/* Reloads changed files before connecting. On failure nothing changes. Errors as above. */
troupe_err_t trp_tls_client_renew(trp_tls_client_t *client, char ret_text[TRP_TLS_TEXT_SIZE]);
/* All connections must be closed. Clears the pointer; NULL is allowed. */
void trp_tls_client_destroy(trp_tls_client_t **client);

/* Creates a connection; NULL: no memory. */
SSL *trp_tls_client_connect(trp_tls_client_t *client);

#endif
