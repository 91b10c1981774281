/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/listener/trusted_proxies.h"

#include <string.h>

#include "base/address.h"
#include "base/text.h"
#include "gateway/websocket/http.h"

#define PROXIES_TEXT_SIZE 64u /* Fits brackets, and a port or prefix length. */
#define PROXIES_BITS 128u
#define PROXIES_MAPPED_BITS 96u /* The prefix of an IPv4-mapped address. */

static bool network_of(const struct sockaddr *address, trp_network_t *ret_network)
{
    *ret_network = (trp_network_t){.bytes = {[10] = 0xff, [11] = 0xff}, .bits = PROXIES_BITS};
    if (address->sa_family == AF_INET) {
        const struct sockaddr_in *in = (const void *)address;
        memcpy(ret_network->bytes + PROXIES_MAPPED_BITS / 8, &in->sin_addr, sizeof(in->sin_addr));
    } else if (address->sa_family == AF_INET6) {
        const struct sockaddr_in6 *in6 = (const void *)address;
        memcpy(ret_network->bytes, &in6->sin6_addr, sizeof(in6->sin6_addr));
    }
    return address->sa_family == AF_INET || address->sa_family == AF_INET6;
}

static bool network_contains(const trp_network_t *network, const trp_network_t *host)
{
    const size_t size = network->bits / 8u;
    const unsigned rest = network->bits % 8u;
    return memcmp(network->bytes, host->bytes, size) == 0 &&
           (rest == 0 || (network->bytes[size] ^ host->bytes[size]) >> (8u - rest) == 0);
}

/* An IPv6 address may be in brackets. */
static bool host_parse(const char *host, uint16_t port, trp_gateway_address_t *ret_address)
{
    char bare[PROXIES_TEXT_SIZE];
    const size_t size = strlen(host);
    const int bracket = host[0] == '[' && host[size - 1] == ']';
    (void)trp_text_format(bare, sizeof(bare), "%.*s", (int)size - 2 * bracket, host + bracket);
    return trp_sockaddr_from_host(bare, port, ret_address);
}

bool trp_trusted_proxies_add(trp_trusted_proxies_t *proxies, const char *text)
{
    char host[PROXIES_TEXT_SIZE];
    trp_gateway_address_t address;
    if (strcmp(text, "unix") == 0) {
        proxies->has_unix = true;
        return true;
    }
    if (proxies->len == TRP_TRUSTED_PROXIES_MAX ||
        trp_text_copy(host, sizeof(host), text) != strlen(text)) {
        return false;
    }
    char *prefix = strchr(host, '/');
    if (prefix != NULL) {
        *prefix++ = '\0';
    }
    if (!host_parse(host, 0, &address)) {
        return false;
    }
    const unsigned skipped = address.any.sa_family == AF_INET ? PROXIES_MAPPED_BITS : 0;
    uint64_t bits = PROXIES_BITS - skipped;
    if (prefix != NULL && trp_text_parse_u64(prefix, bits, &bits) != TROUPE_OK) {
        return false;
    }
    trp_network_t *network = &proxies->networks[proxies->len++];
    (void)network_of(&address.any, network);
    network->bits = (uint8_t)(skipped + bits);
    return true;
}

bool trp_trusted_proxies_contain(const trp_trusted_proxies_t *proxies,
                                 const struct sockaddr *address)
{
    trp_network_t host;
    if (!network_of(address, &host)) {
        return proxies->has_unix;
    }
    for (uint32_t i = 0; i < proxies->len; i++) {
        if (network_contains(&proxies->networks[i], &host)) {
            return true;
        }
    }
    return false;
}

/* Most proxies write a bare address, and some add brackets, the port, or a zone that means nothing here. */
static bool hop_parse(troupe_text_t hop, trp_gateway_address_t *ret_address)
{
    char text[PROXIES_TEXT_SIZE] = "";
    char host[PROXIES_TEXT_SIZE];
    uint16_t port = 0;
    if (hop.size >= sizeof(text)) {
        return false;
    }
    memcpy(text, hop.data, hop.size);
    char *zone = text + strcspn(text, "%");
    const char *rest = zone + strcspn(zone, "]");
    memmove(zone, rest, strlen(rest) + 1);
    return host_parse(text, 0, ret_address) ||
           (trp_address_split(text, host, sizeof(host), &port) &&
            trp_sockaddr_from_host(host, port, ret_address));
}

bool trp_trusted_proxies_find_client(const trp_trusted_proxies_t *proxies,
                                     const troupe_http_request_t *request,
                                     trp_gateway_address_t *ret_client)
{
    trp_http_items_t hops = {.head = request, .name = "X-Forwarded-For", .separator = ','};
    bool is_found = false;
    for (troupe_text_t hop; trp_http_next(&hops, &hop);) {
        trp_gateway_address_t address;
        if (!hop_parse(hop, &address)) {
            is_found = false; /* Entries before a malformed one cannot be trusted. */
        } else if (!is_found || !trp_trusted_proxies_contain(proxies, &address.any)) {
            *ret_client = address;
            is_found = true;
        }
    }
    return is_found;
}
