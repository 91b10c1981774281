/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The proxies that are trusted to report a client's address, and the parsing of X-Forwarded-For.
 *
 * Thread rule: pure. */

#ifndef TROUPE_GATEWAY_LISTENER_TRUSTED_PROXIES_H
#define TROUPE_GATEWAY_LISTENER_TRUSTED_PROXIES_H

#include <troupe/gateway.h>

#include "base/view.h"
#include "gateway/sockaddr.h"

constexpr uint32_t TRP_TRUSTED_PROXIES_MAX = 256;

typedef struct trp_network {
    uint8_t bytes[sizeof(struct in6_addr)]; /* IPv4 is mapped into IPv6. */
    uint8_t bits;
} trp_network_t;

/* Zeroed memory trusts no proxy. */
typedef struct trp_trusted_proxies {
    trp_network_t networks[TRP_TRUSTED_PROXIES_MAX];
    uint32_t len;
    bool has_unix;
} trp_trusted_proxies_t;

/* Adds "10.0.0.1", "10.0.0.0/8", "fd00::/8" or "unix". False: the text is none of these, or the list is full. */
bool trp_trusted_proxies_add(trp_trusted_proxies_t *proxies, const char *text);

bool trp_trusted_proxies_contain(const trp_trusted_proxies_t *proxies, const struct sockaddr *address);

/* Finds the last address in X-Forwarded-For that is not a trusted proxy. The client could have forged earlier ones.
 * The request must come from a trusted proxy. Returns false if it names no client. */
bool trp_trusted_proxies_find_client(const trp_trusted_proxies_t *proxies, const troupe_http_request_t *request,
                                     trp_gateway_address_t *ret_client);

/* ---- proxy header ---------------------------------------------------------------------------- */

/* The header of the PROXY protocol, versions 1 and 2, with which a proxy names its client before any other byte.
 *
 * Thread rule: pure. */

constexpr uint32_t TRP_PROXY_HEADER_SIZE_MAX = 4096; /* Version 2 may carry extensions, which are skipped. */

typedef struct trp_proxy_header {
    size_t size;
    /* AF_UNSPEC for the proxy's own connection, such as a health check, or a client without an IP address. */
    trp_gateway_address_t client;
} trp_proxy_header_t;

/* Reads the header at the front of `bytes`. EAGAIN: it is incomplete. EPROTOCOL. */
troupe_err_t trp_proxy_header_parse(trp_view_t bytes, trp_proxy_header_t *ret_header);

#endif
