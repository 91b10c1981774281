/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* URLs of WebSocket (RFC 6455, 3), in the parts that a connector takes.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_URL_H
#define TROUPE_HUB_CLIENT_CLIENT_URL_H

#include <troupe/hub_client.h>

typedef struct trp_hubc_url {
    bool is_secure;
    char address[TROUPE_CONNECT_ADDRESS_SIZE]; /* "host:port" */
    char target[TROUPE_HUB_TOKEN_SIZE];        /* "/path?query" */
} trp_hubc_url_t;

/* False: it is none, or too long. Whether host and port are any is for the connector to say. */
bool trp_hubc_url_parse(const char *text, trp_hubc_url_t *ret_url);

/* False: the same, and the URL is unchanged. */
bool trp_hubc_url_set_query(trp_hubc_url_t *url, const char *query);

#endif
