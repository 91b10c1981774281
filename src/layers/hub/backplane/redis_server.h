/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A Redis server or Sentinel: its address, its credentials and its TLS.
 *
 * Thread rule: one thread at a time. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_SERVER_H
#define TROUPE_HUB_BACKPLANE_REDIS_SERVER_H

#include "gateway/connector/connector.h"
#include "gateway/tls/tls_client.h"

/* Zeroed memory is a server without an address. */
typedef struct trp_redis_server {
    char name[TROUPE_CONNECT_ADDRESS_SIZE]; /* "host:port", without secrets. */
    trp_resolve_t target;                   /* Parsed, and not looked up. */
    char *user;                             /* This and `password` are owned, and may be NULL. */
    char *password;
    bool wants_tls;
    trp_tls_client_t *tls; /* NULL: not encrypted. */
} trp_redis_server_t;

/* Reads "host:port", "unix:/path" or "redis[s]://[[user]:password@]host[:port][/database]", and overwrites parts of
 * `text`. EINVAL; ENOMEM. */
troupe_err_t trp_redis_server_parse(trp_redis_server_t *server, char *text, uint16_t default_port);

/* Sets the user and the password, each unless NULL. EINVAL: there is a user without a password; ENOMEM. */
troupe_err_t trp_redis_server_set_login(trp_redis_server_t *server, const char *user, const char *password);

/* Recreates `tls` for the current host. The errors of trp_tls_client_create. */
troupe_err_t trp_redis_server_set_tls(trp_redis_server_t *server, const trp_tls_client_config_t *config,
                                      char ret_text[TRP_TLS_TEXT_SIZE]);

void trp_redis_server_fini(trp_redis_server_t *server);

#endif
