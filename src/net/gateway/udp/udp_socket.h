/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Opens and configures UDP sockets. Thread rule: any. */

#ifndef TROUPE_GATEWAY_UDP_UDP_SOCKET_H
#define TROUPE_GATEWAY_UDP_UDP_SOCKET_H

#include <stdbool.h>

#include "net/gateway/sockaddr.h"

/* A UDP socket of that place, which is not of a unix socket. `shares`: others of this listener are to have the
 * same port. `buffer_size`: of the kernel's, 0: TRP_GATEWAY_DATAGRAMS_SIZE. The first (`is_first`) takes the port only if it is free, and puts the real one into *place; EADDRINUSE. Other errors as
 * trp_sockaddr_listen. */
troupe_err_t trp_datagram_socket_open(trp_sockaddr_t *place, uint32_t buffer_size, bool shares,
                                      bool is_first, int *ret_fd);

/* A UDP socket that talks to that place alone. -1: errno says why there is none. */
int trp_datagram_socket_connect(const trp_sockaddr_t *place, uint32_t buffer_size);

/* Whether the kernel cuts what is sent into datagrams (UDP_SEGMENT, Linux 4.18). One that does not know
 * of it would send the whole as one. */
bool trp_datagram_socket_can_cut(int fd);

#endif
