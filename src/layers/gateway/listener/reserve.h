/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Links and the store open connections at any time, and fail without a descriptor. So listeners leave the process's last
 * descriptors to them. Thread rule: any. */

#ifndef TROUPE_GATEWAY_LISTENER_RESERVE_H
#define TROUPE_GATEWAY_LISTENER_RESERVE_H

#include <stdbool.h>

#include "gateway/listener/listener.h"

/* Whether the next client of the listening socket `fd` would take a reserved descriptor. */
bool trp_gateway_reserve_is_reached(const trp_gateway_listener_t *listener,
                                    const trp_gateway_t *gateway, int fd);

#endif
