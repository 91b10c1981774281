/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/client/client_url.h"

#include <string.h>

#include "base/text.h"

/* Anything else would end the request's line, or begin a fragment. */
static bool url_is_encoded(const char *text)
{
    while (*text > ' ' && *text <= '~' && *text != '#') {
        text++;
    }
    return *text == '\0';
}

static bool url_set_address(trp_hub_client_url_t *url, const char *authority, size_t size)
{
    if (size == 0 || size + sizeof(":443") > sizeof(url->address) || memchr(authority, '@', size) != nullptr) {
        return false;
    }

    const bool has_port = authority[size - 1] != ']' && memchr(authority, ':', size) != nullptr;
    const char *port = "";
    if (!has_port) {
        port = url->is_secure ? ":443" : ":80";
    }
    trp_text_format(url->address, sizeof(url->address), "%.*s%s", (int)size, authority, port);
    return true;
}

bool trp_hub_client_url_parse(const char *text, trp_hub_client_url_t *ret_url)
{
    ret_url->is_secure = strncmp(text, "wss:", strlen("wss:")) == 0;
    const char *scheme = ret_url->is_secure ? "wss://" : "ws://";
    if (strncmp(text, scheme, strlen(scheme)) != 0 || !url_is_encoded(text)) {
        return false;
    }

    const char *authority = text + strlen(scheme);
    const char *target = authority + strcspn(authority, "/?");
    if (strlen(target) + sizeof("/") > sizeof(ret_url->target)) {
        return false;
    }

    const char *slash = target[0] == '/' ? "" : "/";
    trp_text_format(ret_url->target, sizeof(ret_url->target), "%s%s", slash, target);
    return url_set_address(ret_url, authority, (size_t)(target - authority));
}

bool trp_hub_client_url_set_query(trp_hub_client_url_t *url, const char *query)
{
    size_t path_size = strcspn(url->target, "?");
    size_t space = sizeof(url->target) - path_size;
    if (!url_is_encoded(query) || strlen(query) + sizeof("?") > space) {
        return false;
    }

    const char *mark = query[0] != '\0' ? "?" : "";
    trp_text_format(url->target + path_size, space, "%s%s", mark, query);
    return true;
}
