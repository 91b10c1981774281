/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/listener/trusted_proxies.h"

#include <string.h>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"
#include "base/view.h"
#include "gateway/websocket/http.h"

constexpr size_t PROXIES_TEXT_SIZE = 64; /* Fits brackets, and a port or prefix length. */
constexpr uint32_t PROXIES_BITS = 128;
constexpr uint32_t PROXIES_MAPPED_BITS = 96; /* The prefix of an IPv4-mapped address. */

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
    int size = (int)strlen(host);
    if (host[0] == '[' && host[size - 1] == ']') {
        host++;
        size -= 2;
    }

    char bare[PROXIES_TEXT_SIZE];
    (void)trp_text_format(bare, sizeof(bare), "%.*s", size, host);
    return trp_sockaddr_from_host(bare, port, ret_address);
}

bool trp_trusted_proxies_add(trp_trusted_proxies_t *proxies, const char *text)
{
    if (strcmp(text, "unix") == 0) {
        proxies->has_unix = true;
        return true;
    }

    char host[PROXIES_TEXT_SIZE];
    if (proxies->len == TRP_TRUSTED_PROXIES_MAX || trp_text_copy(host, sizeof(host), text) != strlen(text)) {
        return false;
    }

    char *prefix = strchr(host, '/');
    if (prefix != nullptr) {
        *prefix = '\0';
        prefix++;
    }

    trp_gateway_address_t address;
    if (!host_parse(host, 0, &address)) {
        return false;
    }

    const unsigned skipped = address.any.sa_family == AF_INET ? PROXIES_MAPPED_BITS : 0;
    uint64_t bits = PROXIES_BITS - skipped;
    if (prefix != nullptr && trp_text_parse_u64(prefix, bits, &bits) != TROUPE_OK) {
        return false;
    }

    trp_network_t *network = &proxies->networks[proxies->len++];
    (void)network_of(&address.any, network);
    network->bits = (uint8_t)(skipped + bits);
    return true;
}

bool trp_trusted_proxies_contain(const trp_trusted_proxies_t *proxies, const struct sockaddr *address)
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
    if (hop.size >= sizeof(text)) {
        return false;
    }

    memcpy(text, hop.data, hop.size);
    char *zone = text + strcspn(text, "%");
    const char *rest = zone + strcspn(zone, "]");
    memmove(zone, rest, strlen(rest) + 1);

    char host[PROXIES_TEXT_SIZE];
    uint16_t port = 0;
    return host_parse(text, 0, ret_address) ||
           (trp_address_split(text, host, sizeof(host), &port) && trp_sockaddr_from_host(host, port, ret_address));
}

bool trp_trusted_proxies_find_client(const trp_trusted_proxies_t *proxies, const troupe_http_request_t *request,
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

/* ---- proxy header ---------------------------------------------------------------------------- */

#define V1_SIGNATURE "PROXY "
constexpr size_t V1_SIZE_MAX = 107;
constexpr uint32_t V1_WORDS = 5; /* The family, two hosts and two ports. */

/* signature (12) | version and command (1) | family and transport (1) | size of the rest (2) |
 * source host | destination host | source port (2) | destination port (2) | extensions */
#define V2_SIGNATURE "\r\n\r\n\0\r\nQUIT\n"
constexpr size_t V2_FIXED_SIZE = 16;
constexpr uint32_t V2_LOCAL = 0x20;
constexpr uint32_t V2_PROXY = 0x21;
constexpr uint32_t V2_INET = 1;
constexpr uint32_t V2_INET6 = 2;
constexpr uint32_t V2_UNIX = 3;

static bool header_may_begin_with(trp_view_t bytes, const char *signature, size_t size)
{
    return memcmp(bytes.data, signature, trp_min(bytes.size, size)) == 0;
}

static troupe_err_t v1_parse_words(char *line, trp_gateway_address_t *ret_client)
{
    const char *words[V1_WORDS];
    for (size_t i = 0; i < V1_WORDS; i++) {
        words[i] = "";
        if (line != nullptr) {
            words[i] = strsep(&line, " ");
        }
    }

    if (strcmp(words[0], "UNKNOWN") == 0) {
        return TROUPE_OK;
    }

    const bool is_tcp = strcmp(words[0], "TCP4") == 0 || strcmp(words[0], "TCP6") == 0;
    const bool has_all_words = line == nullptr && words[4][0] != '\0';
    if (!is_tcp || !has_all_words) {
        return TROUPE_EPROTOCOL;
    }

    uint64_t port = 0;
    if (trp_text_parse_u64(words[3], UINT16_MAX, &port) != TROUPE_OK ||
        !trp_sockaddr_from_host(words[1], (uint16_t)port, ret_client)) {
        return TROUPE_EPROTOCOL;
    }
    return TROUPE_OK;
}

static troupe_err_t v1_parse(trp_view_t bytes, trp_proxy_header_t *header)
{
    const uint8_t *end = memmem(bytes.data, trp_min(bytes.size, V1_SIZE_MAX), "\r\n", 2);
    if (end == nullptr) {
        if (bytes.size < V1_SIZE_MAX) {
            return TROUPE_EAGAIN;
        }
        return TROUPE_EPROTOCOL;
    }

    const size_t size = (size_t)(end - bytes.data);
    char line[V1_SIZE_MAX];
    memcpy(line, bytes.data, size);
    line[size] = '\0';
    header->size = size + 2;
    return v1_parse_words(line + strlen(V1_SIGNATURE), &header->client);
}

static troupe_err_t v2_parse_client(unsigned family, trp_view_t block, trp_gateway_address_t *client)
{
    if (family > V2_UNIX) {
        return TROUPE_EPROTOCOL;
    }
    if (family != V2_INET && family != V2_INET6) {
        return TROUPE_OK;
    }

    const size_t host_size = family == V2_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr);
    if (block.size < 2 * (host_size + sizeof(in_port_t))) {
        return TROUPE_EPROTOCOL;
    }

    const in_port_t port = htons(trp_load_be16(block.data + 2 * host_size));
    if (family == V2_INET) {
        client->in = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = port};
        memcpy(&client->in.sin_addr, block.data, sizeof(struct in_addr));
    } else {
        client->in6 = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = port};
        memcpy(&client->in6.sin6_addr, block.data, sizeof(struct in6_addr));
    }

    return TROUPE_OK;
}

static troupe_err_t v2_parse(trp_view_t bytes, trp_proxy_header_t *header)
{
    if (bytes.size < V2_FIXED_SIZE) {
        return TROUPE_EAGAIN;
    }

    const uint8_t *fields = bytes.data + sizeof(V2_SIGNATURE) - 1;
    const trp_view_t block = {.data = bytes.data + V2_FIXED_SIZE, .size = trp_load_be16(fields + 2)};
    header->size = V2_FIXED_SIZE + block.size;
    if ((fields[0] != V2_LOCAL && fields[0] != V2_PROXY) || header->size > TRP_PROXY_HEADER_SIZE_MAX) {
        return TROUPE_EPROTOCOL;
    }
    if (bytes.size < header->size) {
        return TROUPE_EAGAIN;
    }

    if (fields[0] == V2_LOCAL) {
        return TROUPE_OK;
    }
    return v2_parse_client(fields[1] >> 4, block, &header->client);
}

troupe_err_t trp_proxy_header_parse(trp_view_t bytes, trp_proxy_header_t *ret_header)
{
    if (bytes.size == 0) {
        return TROUPE_EAGAIN;
    }

    trp_proxy_header_t header = {.client.any.sa_family = AF_UNSPEC};
    if (header_may_begin_with(bytes, V1_SIGNATURE, strlen(V1_SIGNATURE))) {
        TROUPE_TRY(v1_parse(bytes, &header));
    } else if (header_may_begin_with(bytes, V2_SIGNATURE, sizeof(V2_SIGNATURE) - 1)) {
        TROUPE_TRY(v2_parse(bytes, &header));
    } else {
        return TROUPE_EPROTOCOL;
    }

    *ret_header = header;
    return TROUPE_OK;
}
