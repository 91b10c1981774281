/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads, writes and looks up host:port. */

#include "base/address.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <string.h>

#include "base/text.h"

bool trp_address_has_brackets(const char *text)
{
    const char *colon = strrchr(text, ':');
    return colon != nullptr && text[0] == '[' && colon[-1] == ']';
}

bool trp_address_split(const char *text, char *ret_host, size_t capacity, uint16_t *ret_port)
{
    const char *colon = strrchr(text, ':');
    uint64_t port = 0;
    if (colon == nullptr || colon == text || trp_text_parse_u64(colon + 1, UINT16_MAX, &port) != TROUPE_OK) {
        return false;
    }

    const size_t bracket = trp_address_has_brackets(text) ? 1 : 0;
    const size_t size = (size_t)(colon - text) - 2 * bracket;
    if (size >= capacity) {
        return false;
    }

    memcpy(ret_host, text + bracket, size);
    ret_host[size] = '\0';
    *ret_port = (uint16_t)port;
    return true;
}

bool trp_address_is_loopback(const char *host)
{
    struct in_addr v4;
    if (inet_pton(AF_INET, host, &v4) == 1) {
        return (ntohl(v4.s_addr) >> 24) == 127;
    }

    struct in6_addr v6;
    if (inet_pton(AF_INET6, host, &v6) == 1) {
        return IN6_IS_ADDR_LOOPBACK(&v6);
    }
    return strcmp(host, "localhost") == 0;
}

bool trp_address_is_name(const char *host)
{
    size_t size = strspn(host, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._");
    return size > 0 && host[size] == '\0';
}

void trp_address_format(char *out, size_t capacity, const char *host, uint16_t port)
{
    if (strchr(host, ':') != nullptr) {
        (void)trp_text_format(out, capacity, "[%s]:%u", host, (unsigned)port);
    } else {
        (void)trp_text_format(out, capacity, "%s:%u", host, (unsigned)port);
    }
}

static void address_add_family(trp_address_list_t *list, const struct addrinfo *found, int family, uint16_t port)
{
    for (; found != nullptr && list->len < TRP_ADDRESS_LIST_LEN_MAX; found = found->ai_next) {
        if (family != AF_UNSPEC && found->ai_family != family) {
            continue;
        }

        char host[TRP_ADDRESS_NUMERIC_SIZE - sizeof("[]:65535") + 1];
        if (getnameinfo(found->ai_addr, found->ai_addrlen, host, sizeof(host), nullptr, 0, NI_NUMERICHOST) == 0) {
            trp_address_format(list->items[list->len], TRP_ADDRESS_NUMERIC_SIZE, host, port);
            list->len++;
        }
    }
}

void trp_address_look_up(const char *host, uint16_t port, int first_family, trp_address_list_t *list)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    if (first_family == AF_UNSPEC) {
        hints.ai_flags = AI_ADDRCONFIG;
    }

    struct addrinfo *found = nullptr;
    int error = getaddrinfo(host, nullptr, &hints, &found);
    list->len = 0;
    list->is_denied = error == EAI_NONAME || error == EAI_NODATA;
    if (error == EAI_SYSTEM) {
        list->problem = trp_text_of_errno(errno);
        return;
    }
    if (error != 0) {
        list->problem = gai_strerror(error);
        return;
    }

    address_add_family(list, found, first_family, port);
    if (first_family != AF_UNSPEC) {
        const int other_family = first_family == AF_INET ? AF_INET6 : AF_INET;
        address_add_family(list, found, other_family, port);
    }

    freeaddrinfo(found);
    list->problem = list->len == 0 ? "the name has no IP address" : nullptr;
}
