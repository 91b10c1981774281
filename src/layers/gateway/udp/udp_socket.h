/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Opens and configures UDP sockets. Thread rule: any. */

#ifndef TROUPE_GATEWAY_UDP_UDP_SOCKET_H
#define TROUPE_GATEWAY_UDP_UDP_SOCKET_H

#include "gateway/sockaddr.h"

/* Binds a UDP socket, and stores the bound port in the address. `shares`: the listener's other sockets use the same
 * port. The first fails with EADDRINUSE unless the port is free. A `buffer_size` of 0 means
 * TRP_GATEWAY_DATAGRAMS_SIZE. Other errors as trp_sockaddr_listen. */
troupe_err_t trp_datagram_socket_open(trp_sockaddr_t *endpoint, uint32_t buffer_size, bool shares, bool is_first,
                                      int *ret_fd);

/* Returns a connected UDP socket, or -1 with errno set. */
int trp_datagram_socket_connect(const trp_sockaddr_t *endpoint, uint32_t buffer_size);

/* Whether the kernel supports UDP_SEGMENT (Linux 4.18). An older one would send a whole run as one datagram. */
bool trp_datagram_socket_can_segment(int fd);

#endif
