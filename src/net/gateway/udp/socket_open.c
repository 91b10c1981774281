/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/udp/socket_open.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/udp.h>
#include <string.h>
#include <unistd.h>

#include "net/gateway/limits.h"

static void socket_set(int fd, int level, int name, int value)
{
    (void)setsockopt(fd, level, name, &value, sizeof(value));
}

/* Bound to no address of its own, a socket answers from whichever the routes prefer, which need not be
 * the one that the client talks to: then each datagram comes and goes with its address here. */
static void socket_set_wildcard(const trp_sockaddr_t *place, int fd)
{
    const struct sockaddr_in *in = (const struct sockaddr_in *)&place->address;
    const struct sockaddr_in6 *in6 = (const struct sockaddr_in6 *)&place->address;
    if (place->address.ss_family == AF_INET && in->sin_addr.s_addr == htonl(INADDR_ANY)) {
        socket_set(fd, IPPROTO_IP, IP_PKTINFO, 1);
    }
    if (place->address.ss_family == AF_INET6 && IN6_IS_ADDR_UNSPECIFIED(&in6->sin6_addr)) {
        socket_set(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
    }
}

/* None of these is needed: what the kernel has not, it does without. */
static void socket_set_buffers(int fd, uint32_t size)
{
    trp_sockaddr_set_buffers(fd, size != 0 ? size : TRP_GATEWAY_DATAGRAMS_SIZE);
    socket_set(fd, SOL_SOCKET, SO_RXQ_OVFL, 1);
    socket_set(fd, SOL_UDP, UDP_GRO, 1);
}

static void socket_set_options(const trp_sockaddr_t *place, uint32_t buffer_size, int fd)
{
    socket_set_buffers(fd, buffer_size);
    if (place->address.ss_family == AF_INET6) {
        socket_set(fd, IPPROTO_IPV6, IPV6_V6ONLY, place->is_dual ? 0 : 1);
    }
    socket_set_wildcard(place, fd);
}

troupe_err_t trp_datagram_socket_open(trp_sockaddr_t *place, uint32_t buffer_size, bool shares,
                                      bool is_first, int *ret_fd)
{
    socklen_t size = sizeof(place->address);
    int fd = socket(place->address.ss_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) {
        return trp_sockaddr_error();
    }
    socket_set_options(place, buffer_size, fd);
    if (shares && !is_first) {
        socket_set(fd, SOL_SOCKET, SO_REUSEPORT, 1);
    }
    if (bind(fd, (const struct sockaddr *)&place->address, place->size) != 0 ||
        getsockname(fd, (struct sockaddr *)&place->address, &size) != 0) {
        troupe_err_t err = trp_sockaddr_error();
        (void)close(fd);
        return err;
    }
    if (shares && is_first) { /* Not before: the port may be another's, who shares it as well. */
        socket_set(fd, SOL_SOCKET, SO_REUSEPORT, 1);
    }
    place->size = size;
    *ret_fd = fd;
    return TROUPE_OK;
}

int trp_datagram_socket_connect(const trp_sockaddr_t *place, uint32_t buffer_size)
{
    int fd = socket(place->address.ss_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) {
        return -1;
    }
    socket_set_buffers(fd, buffer_size);
    if (connect(fd, (const struct sockaddr *)&place->address, place->size) != 0) {
        int error = errno;
        (void)close(fd);
        errno = error;
        return -1;
    }
    return fd;
}

bool trp_datagram_socket_can_cut(int fd)
{
    int none = 0;
    return setsockopt(fd, SOL_UDP, UDP_SEGMENT, &none, sizeof(none)) == 0;
}
