/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The usher: whether a client may come in, and by which acceptor. It is asked before anything is spent on the
 * client but its descriptor.
 *
 * Thread rule: the dispatcher of the acceptor that accepted. */

#ifndef TROUPE_GATEWAY_LISTENER_ACCEPT_FILTER_H
#define TROUPE_GATEWAY_LISTENER_ACCEPT_FILTER_H

#include "net/gateway/listener/listener.h"
#include "net/gateway/session/session.h"

#define TRP_ACCEPT_FILTER_NOWHERE UINT32_MAX

/* Index of the acceptor for a client that has come to the acceptor `own`, or TRP_ACCEPT_FILTER_NOWHERE. `next` is that acceptor's
 * turn, when it hands out in turn. */
uint32_t trp_accept_filter_show(const trp_gateway_listener_t *listener,
                                const trp_gateway_client_t *client, uint32_t own, uint32_t *next);

#endif
