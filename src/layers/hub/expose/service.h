/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Holds a hub's clients back until its exposed services can be called. Thread rule: any thread. */

#ifndef TROUPE_HUB_EXPOSE_SERVICE_H
#define TROUPE_HUB_EXPOSE_SERVICE_H

#include <troupe/call.h>
#include <troupe/hub.h>

#include "hub/connection/connection.h"

/* ---- proxies --------------------------------------------------------------------------------- */

/* A connection's proxies, one for each exposed service that it has called. Connections share no proxy, because a proxy
 * carries the principal, and identifies the caller to a service with per-caller sessions.
 *
 * Thread rule: in the connection's callbacks. */

/* Must be called when the connection's user changes, and when the connection ends. */
void trp_hub_proxies_close(trp_hub_connection_t *connection);

#endif
