/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a node's configuration says of those who call a service: what proxies have whose programs say nothing else.
 *
 * Thread rule: immutable. */

#ifndef TROUPE_RPC_CLIENT_CONFIG_H
#define TROUPE_RPC_CLIENT_CONFIG_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/call.h>
#include <troupe/client.h>

/* All is borrowed. 0 and NULL: it isn't said. */
typedef struct trp_client {
    const char *service;
    const char *address;             /* Of an endpoint; NULL: it is sought in the cluster. */
    troupe_tls_client_options_t tls; /* Its size is 0 where the address has no TLS. */
    const char *principal;
    const char *token; /* Goes with each call, as the header TRP_HEADER_TOKEN. */
    uint32_t timeout_ms;
    uint32_t dispatch_timeout_ms;
    uint32_t connect_timeout_ms;
    uint32_t idle_ms;
    uint32_t calls_max;
} trp_client_t;

/* What is said of callers of that service; NULL: nothing. */
const trp_client_t *trp_client_find(const trp_client_t *clients, size_t len, const char *service);

/* The options with what the program has left open. */
troupe_proxy_options_t trp_client_complete(const trp_client_t *client,
                                           const troupe_proxy_options_t *options);

#endif
