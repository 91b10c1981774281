/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Resolves a connector's address. Names are looked up off the dispatcher, because the system's resolver blocks. */

#ifndef TROUPE_GATEWAY_CONNECTOR_RESOLVE_H
#define TROUPE_GATEWAY_CONNECTOR_RESOLVE_H

#include <troupe/client.h>
#include <troupe/offload.h>

#include "gateway/sockaddr.h"

#define TRP_RESOLVE_ENDPOINTS_MAX 8u /* Addresses of one name that are tried. */

typedef struct trp_resolve {
    char host[TROUPE_TLS_NAME_SIZE]; /* "": a unix socket. */
    uint16_t port;
    bool is_literal;  /* A literal address, which needs no lookup. */
    const char *text; /* Why the lookup failed; static. */
    uint32_t len;
    trp_sockaddr_t endpoints[TRP_RESOLVE_ENDPOINTS_MAX];
} trp_resolve_t;

/* EINVAL: the address is malformed. */
troupe_err_t trp_resolve_parse(const char *address, trp_resolve_t *ret_target);
/* A troupe_work_fn that looks up a parsed trp_resolve_t. */
troupe_err_t trp_resolve_lookup(void *target);

/* Rotates the given address to the front, if present. DNS may order its answers differently each time. */
void trp_resolve_begin_with(trp_resolve_t *target, const trp_sockaddr_t *endpoint);

#endif
