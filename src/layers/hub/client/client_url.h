/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Splits WebSocket URLs (RFC 6455, 3) into the parts that a connector needs.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_URL_H
#define TROUPE_HUB_CLIENT_CLIENT_URL_H

#include <troupe/hub.h>

typedef struct trp_hub_client_url {
    bool is_secure;
    char address[TROUPE_CONNECT_ADDRESS_SIZE]; /* "host:port" */
    char target[TROUPE_HUB_TOKEN_SIZE];        /* "/path?query" */
} trp_hub_client_url_t;

/* False: the URL is invalid or too long. The connector validates the host and the port. */
bool trp_hub_client_url_parse(const char *text, trp_hub_client_url_t *ret_url);

/* False: the query is invalid or too long, and the URL is unchanged. */
bool trp_hub_client_url_set_query(trp_hub_client_url_t *url, const char *query);

#endif
