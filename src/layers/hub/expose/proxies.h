/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A connection's proxies, one for each exposed service that it has called. Connections share no proxy, because a proxy
 * carries the principal, and identifies the caller to a service with per-caller sessions.
 *
 * Thread rule: in the connection's callbacks. */

#ifndef TROUPE_HUB_EXPOSE_PROXIES_H
#define TROUPE_HUB_EXPOSE_PROXIES_H

#include <troupe/call.h>

#include "hub/connection/connection.h"

/* Finds or opens the proxy of the connection's current user. The errors of troupe_proxy_open. */
troupe_err_t trp_hub_proxies_get(trp_hub_connection_t *connection, const troupe_service_t *service,
                                 troupe_proxy_t **ret_proxy);

/* Must be called when the connection's user changes, and when the connection ends. */
void trp_hub_proxies_close(trp_hub_connection_t *connection);

#endif
