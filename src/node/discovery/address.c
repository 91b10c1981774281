/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads addresses of the form host:port. */

#include "node/discovery/address.h"

#include <arpa/inet.h>
#include <string.h>

#include "base/address.h"
#include "base/assert.h"

static bool address_is_host(const char *host, bool has_brackets)
{
    struct in6_addr v6;
    if (has_brackets) {
        return inet_pton(AF_INET6, host, &v6) == 1;
    }
    return strcmp(host, "*") == 0 || trp_address_is_name(host);
}

troupe_err_t trp_node_address_parse(const char *text, trp_node_address_t *ret_address)
{
    TRP_ASSERT(text != nullptr);
    TRP_ASSERT(ret_address != nullptr);

    trp_node_address_t address = {};
    if (!trp_address_split(text, address.host, sizeof(address.host), &address.port) ||
        !address_is_host(address.host, trp_address_has_brackets(text))) {
        return TROUPE_EINVAL;
    }

    *ret_address = address;
    return TROUPE_OK;
}

bool trp_node_address_is_loopback(const trp_node_address_t *address)
{
    TRP_ASSERT(address != nullptr);
    return trp_address_is_loopback(address->host);
}

bool trp_node_address_is_wildcard(const trp_node_address_t *address)
{
    TRP_ASSERT(address != nullptr);
    struct in6_addr v6;
    if (inet_pton(AF_INET6, address->host, &v6) == 1) {
        return IN6_IS_ADDR_UNSPECIFIED(&v6);
    }
    return strcmp(address->host, "*") == 0 || strcmp(address->host, "0.0.0.0") == 0;
}
