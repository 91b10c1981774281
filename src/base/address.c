/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reading and writing host:port. */

#include "base/address.h"

#include <string.h>

#include "base/text.h"

bool trp_address_has_brackets(const char *text)
{
    const char *colon = strrchr(text, ':');
    return colon != NULL && text[0] == '[' && colon[-1] == ']';
}

bool trp_address_split(const char *text, char *ret_host, size_t capacity, uint16_t *ret_port)
{
    const char *colon = strrchr(text, ':');
    uint64_t port = 0;
    if (colon == NULL || colon == text ||
        trp_text_parse_u64(colon + 1, UINT16_MAX, &port) != TROUPE_OK) {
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

bool trp_address_is_name(const char *host)
{
    size_t size = strspn(host, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._");
    return size > 0 && host[size] == '\0';
}

void trp_address_format(char *out, size_t capacity, const char *host, uint16_t port)
{
    (void)trp_text_format(out, capacity, strchr(host, ':') != NULL ? "[%s]:%u" : "%s:%u", host,
                          (unsigned)port);
}
