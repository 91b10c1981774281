/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The flags that say by which endpoint services are called, and with which certificates. */

#ifndef TROUPE_TOOL_PLACE_H
#define TROUPE_TOOL_PLACE_H

#include <troupe/call.h>
#include <troupe/gateway.h>

#include "tool.h"

#define TOOL_PLACE_FLAGS                                                                                               \
    {TOOL_FLAG_TEXT, "at", "ADDRESS",                                                                                  \
     "by an endpoint, troupe+tcp://host:port or troupe+tls://host:port, instead of a node"},                           \
        {TOOL_FLAG_TEXT, "ca-file", "FILE", "TLS: the CA certificates to trust; by default the system's"},             \
        {TOOL_FLAG_TEXT, "certificate-file", "FILE", "TLS: your own certificate"},                                     \
        {TOOL_FLAG_TEXT, "key-file", "FILE", "TLS: and its key"},                                                      \
        {TOOL_FLAG_TEXT, "crl-file", "FILE", "TLS: certificates that were revoked"},                                   \
        {TOOL_FLAG_TEXT, "server-name", "NAME", "TLS: whose certificate it must be; without it the address's host"}

typedef struct tool_place {
    troupe_proxy_options_t where; /* Points to `tls`; without an address when --at wasn't given. */
    troupe_tls_client_options_t tls;
} tool_place_t;

/* Reads those flags. False, with words on standard error: they don't go together, or a file can't be read. */
bool tool_place_read(const tool_args_t *args, tool_place_t *ret_place);

#endif
