/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Holds a hub's clients back until its exposed services can be called. Thread rule: any thread. */

#ifndef TROUPE_HUB_EXPOSE_SERVICE_H
#define TROUPE_HUB_EXPOSE_SERVICE_H

#include <troupe/hub.h>

/* Whether the node has yet to join its cluster, and knows no servant of a service that the hub exposes. */
bool trp_hub_awaits_services(troupe_hub_t *hub);

#endif
