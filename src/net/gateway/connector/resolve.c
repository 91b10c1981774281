/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/connector/resolve.h"

#include <errno.h>
#include <netdb.h>
#include <string.h>

#include "base/address.h"
#include "base/text.h"

static bool resolve_split(const char *address, trp_resolve_t *target)
{
    uint16_t port = 0;
    bool is_split = trp_address_split(address, target->host, sizeof(target->host), &port);
    (void)trp_text_format(target->port, sizeof(target->port), "%u", (unsigned)port);
    return is_split && port != 0;
}

/* An interface may come later, and have another number each time: it is looked up as a name is. */
static bool resolve_has_zone(const trp_resolve_t *target)
{
    return strchr(target->host, '%') != NULL;
}

troupe_err_t trp_resolve_parse(const char *address, trp_resolve_t *ret_target)
{
    memset(ret_target, 0, sizeof(*ret_target));
    bool is_unix = strncmp(address, "unix:", 5) == 0;
    if (!is_unix && !resolve_split(address, ret_target)) {
        return TROUPE_EINVAL;
    }
    if (strcmp(ret_target->host, "*") == 0 || strcmp(ret_target->host, "localhost") == 0) {
        return strcmp(ret_target->host, "*") == 0 ? TROUPE_EINVAL : TROUPE_OK;
    }
    troupe_err_t err = trp_sockaddr_parse(address, &ret_target->places[0]);
    if (resolve_has_zone(ret_target)) {
        return err == TROUPE_ENOENT ? TROUPE_OK : err;
    }
    if (err == TROUPE_OK) {
        ret_target->is_known = true;
        ret_target->len = 1;
        return TROUPE_OK;
    }
    return !is_unix && trp_address_is_name(ret_target->host) ? TROUPE_OK : TROUPE_EINVAL;
}

static troupe_err_t resolve_find_zone(trp_resolve_t *target)
{
    char address[TROUPE_CONNECT_ADDRESS_SIZE];
    (void)trp_text_format(address, sizeof(address), "[%s]:%s", target->host, target->port);
    troupe_err_t err = trp_sockaddr_parse(address, &target->places[0]);
    target->len = err == TROUPE_OK ? 1 : 0;
    target->text = err == TROUPE_OK ? NULL : "there is no such interface";
    return err;
}

troupe_err_t trp_resolve_lookup(void *context)
{
    trp_resolve_t *target = context;
    if (resolve_has_zone(target)) {
        return resolve_find_zone(target);
    }
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_ADDRCONFIG};
    struct addrinfo *first = NULL;
    int error = getaddrinfo(target->host, target->port, &hints, &first);
    target->len = 0;
    if (error != 0) {
        target->text = error == EAI_SYSTEM ? trp_text_of_errno(errno) : gai_strerror(error);
        return TROUPE_ENOENT;
    }
    for (const struct addrinfo *at = first; at != NULL && target->len < TRP_RESOLVE_PLACES_MAX;
         at = at->ai_next) {
        trp_sockaddr_t *place = &target->places[target->len];
        memset(place, 0, sizeof(*place));
        if (at->ai_addrlen <= sizeof(place->address)) {
            memcpy(&place->address, at->ai_addr, at->ai_addrlen);
            place->size = at->ai_addrlen;
            target->len++;
        }
    }
    freeaddrinfo(first);
    target->text = target->len > 0 ? NULL : "it has no address";
    return target->len > 0 ? TROUPE_OK : TROUPE_ENOENT;
}

static bool place_is(const trp_sockaddr_t *a, const trp_sockaddr_t *b)
{
    return a->size == b->size && memcmp(&a->address, &b->address, a->size) == 0;
}

void trp_resolve_begin_with(trp_resolve_t *target, const trp_sockaddr_t *place)
{
    const trp_resolve_t before = *target;
    uint32_t first = 0;
    while (first < before.len && !place_is(&before.places[first], place)) {
        first++;
    }
    for (uint32_t i = 0; i < before.len; i++) {
        target->places[i] = before.places[(first + i) % before.len];
    }
}
