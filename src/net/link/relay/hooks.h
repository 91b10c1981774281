/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connects detours, routes and forwarding to the rest of the link. */

#ifndef TROUPE_LINK_RELAY_HOOKS_H
#define TROUPE_LINK_RELAY_HOOKS_H

#include "net/link/relay/way.h"

extern const trp_relay_hooks_t trp_relay_hooks;

#endif
