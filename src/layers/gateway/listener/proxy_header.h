/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The header of the PROXY protocol, versions 1 and 2, with which a proxy names its client before any other byte.
 *
 * Thread rule: pure. */

#ifndef TROUPE_GATEWAY_LISTENER_PROXY_HEADER_H
#define TROUPE_GATEWAY_LISTENER_PROXY_HEADER_H

#include "base/view.h"
#include "gateway/sockaddr.h"

#define TRP_PROXY_HEADER_SIZE_MAX 4096u /* Version 2 may carry extensions, which are skipped. */

typedef struct trp_proxy_header {
    size_t size;
    /* AF_UNSPEC for the proxy's own connection, such as a health check, or a client without an IP address. */
    trp_gateway_address_t client;
} trp_proxy_header_t;

/* Reads the header at the front of `bytes`. EAGAIN: it is incomplete. EPROTOCOL. */
troupe_err_t trp_proxy_header_parse(trp_view_t bytes, trp_proxy_header_t *ret_header);

#endif
