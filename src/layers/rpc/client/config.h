/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Proxy defaults for each service, from the node's configuration.
 *
 * Thread rule: immutable. */

#ifndef TROUPE_RPC_CLIENT_CONFIG_H
#define TROUPE_RPC_CLIENT_CONFIG_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/call.h>
#include <troupe/gateway.h>

/* All pointers are borrowed. 0 and NULL mean unset. */
typedef struct trp_client {
    const char *service;
    const char *address; /* An endpoint; NULL: look for the service in the cluster. */
    bool has_tls;
    troupe_tls_client_options_t tls;
    const char *principal;
    const char *token; /* Sent with each call as TRP_HEADER_TOKEN. */
    uint32_t timeout_ms;
    uint32_t dispatch_timeout_ms;
    uint32_t connect_timeout_ms;
    uint32_t idle_ms;
    uint32_t calls_max;
} trp_client_t;

/* NULL if the service has no configuration. */
const trp_client_t *trp_client_find(const trp_client_t *clients, size_t len, const char *service);

/* Returns `options` with its unset fields filled in from the configuration. */
troupe_proxy_options_t trp_client_complete(const trp_client_t *client, const troupe_proxy_options_t *options);

#endif
