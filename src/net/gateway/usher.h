/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The usher: whether a client may come in, and by which door. It is asked before anything is spent on the
 * client but its descriptor.
 *
 * Thread rule: the dispatcher of the door that accepted. */

#ifndef TROUPE_GATEWAY_USHER_H
#define TROUPE_GATEWAY_USHER_H

#include "net/gateway/listener.h"
#include "net/gateway/session.h"

#define TRP_USHER_NOWHERE UINT32_MAX

/* Index of the door for a client that has come to the door `own`, or TRP_USHER_NOWHERE. `next` is that door's
 * turn, when it hands out in turn. */
uint32_t trp_usher_show(const trp_gateway_listener_t *listener, const trp_gateway_client_t *client,
                        uint32_t own, uint32_t *next);

#endif
