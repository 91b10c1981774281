/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/connector/resolve.h"

#include <string.h>

#include "base/address.h"

/* An interface may appear later or change its index, so a zone is looked up like a name. */
static bool resolve_has_zone(const trp_resolve_t *target)
{
    return strchr(target->host, '%') != NULL;
}

troupe_err_t trp_resolve_parse(const char *address, trp_resolve_t *ret_target)
{
    memset(ret_target, 0, sizeof(*ret_target));
    bool is_unix = strncmp(address, "unix:", 5) == 0;
    if (!is_unix && (!trp_address_split(address, ret_target->host, sizeof(ret_target->host),
                                        &ret_target->port) ||
                     ret_target->port == 0)) {
        return TROUPE_EINVAL;
    }
    if (strcmp(ret_target->host, "*") == 0 || strcmp(ret_target->host, "localhost") == 0) {
        return strcmp(ret_target->host, "*") == 0 ? TROUPE_EINVAL : TROUPE_OK;
    }
    troupe_err_t err = trp_sockaddr_parse(address, &ret_target->endpoints[0]);
    if (resolve_has_zone(ret_target)) {
        return err == TROUPE_ENOENT ? TROUPE_OK : err;
    }
    if (err == TROUPE_OK) {
        ret_target->is_literal = true;
        ret_target->len = 1;
        return TROUPE_OK;
    }
    return !is_unix && trp_address_is_name(ret_target->host) ? TROUPE_OK : TROUPE_EINVAL;
}

static troupe_err_t resolve_find_zone(trp_resolve_t *target)
{
    char address[TROUPE_CONNECT_ADDRESS_SIZE];
    trp_address_format(address, sizeof(address), target->host, target->port);
    troupe_err_t err = trp_sockaddr_parse(address, &target->endpoints[0]);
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
    trp_address_list_t found;
    trp_address_look_up(target->host, target->port, AF_UNSPEC, &found);
    target->len = 0;
    for (uint32_t i = 0; i < found.len && target->len < TRP_RESOLVE_ENDPOINTS_MAX; i++) {
        target->len +=
            trp_sockaddr_parse(found.items[i], &target->endpoints[target->len]) == TROUPE_OK;
    }
    target->text = target->len == 0 && found.len > 0 ? "there is no such interface" : found.problem;
    return target->len > 0 ? TROUPE_OK : TROUPE_ENOENT;
}

static bool endpoint_equal(const trp_sockaddr_t *a, const trp_sockaddr_t *b)
{
    return a->size == b->size && memcmp(&a->address, &b->address, a->size) == 0;
}

void trp_resolve_begin_with(trp_resolve_t *target, const trp_sockaddr_t *endpoint)
{
    const trp_resolve_t before = *target;
    uint32_t first = 0;
    while (first < before.len && !endpoint_equal(&before.endpoints[first], endpoint)) {
        first++;
    }
    for (uint32_t i = 0; i < before.len; i++) {
        target->endpoints[i] = before.endpoints[(first + i) % before.len];
    }
}
