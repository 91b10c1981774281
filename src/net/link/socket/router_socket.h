/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The listening socket: addresses, and how many connections it takes.
 *
 * Thread rule: the link thread; what takes no link may be called on any. */

#ifndef TROUPE_LINK_SOCKET_ROUTER_SOCKET_H
#define TROUPE_LINK_SOCKET_ROUTER_SOCKET_H

#include "net/link/socket/socket.h"

/* "host:port", with brackets around an IPv6 host. */
bool trp_router_is_address(const char *address);
bool trp_router_is_loopback(const char *address);

/* Listens at the address in `listen`; sets the ports there and in `advertise` that were 0. Errors of
 * trp_listener_open. */
troupe_err_t trp_router_bind(trp_link_t *link);

/* ZeroMQ copies the secret key when it binds, so a new key needs a new bind. That closes all inbound connections, but
 * the port stays open. Takes `fd`, a copy of the listening descriptor. ESYSTEM. */
troupe_err_t trp_router_rebind(trp_link_t *link, int fd);

void trp_router_init(trp_link_t *link);

/* Takes what the ROUTER's monitor has told. */
void trp_router_take_events(trp_link_t *link);

/* Marks a connection as joining or leaving a session. A connection that stays without a session is closed. */
void trp_router_hold(trp_link_t *link, const trp_inbound_t *in);
void trp_router_release(trp_link_t *link, const trp_inbound_t *in);

#endif
