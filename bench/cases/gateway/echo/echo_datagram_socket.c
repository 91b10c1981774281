/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "echo_datagram.h"

#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>

#include "gateway/udp/offload.h"

static_assert(BENCH_DATAGRAM_CONTROL_SIZE >= CMSG_SPACE(sizeof(int)) + CMSG_SPACE(sizeof(int)),
              "room for what is asked and told");

int bench_datagram_socket(int flags)
{
    const int on = 1;
    const int size = BENCH_DATAGRAM_SOCKET_SIZE;
    const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | flags, 0);
    if (fd >= 0) {
        (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &size, sizeof(size));
        (void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
        (void)setsockopt(fd, SOL_UDP, UDP_GRO, &on, sizeof(on));
    }
    return fd;
}

uint32_t bench_datagram_cut_of(struct msghdr *header)
{
    for (struct cmsghdr *at = CMSG_FIRSTHDR(header); at != NULL; at = CMSG_NXTHDR(header, at)) {
        if (at->cmsg_level == SOL_UDP && at->cmsg_type == UDP_GRO) {
            int cut = 0;
            memcpy(&cut, CMSG_DATA(at), sizeof(cut));
            return (uint32_t)cut;
        }
    }
    return 0;
}

void bench_datagram_set_cut(struct msghdr *header, bench_datagram_control_t *control, uint32_t cut)
{
    const uint16_t value = (uint16_t)cut;
    header->msg_control = control;
    header->msg_controllen = CMSG_SPACE(sizeof(value));
    struct cmsghdr *at = CMSG_FIRSTHDR(header);
    at->cmsg_level = SOL_UDP;
    at->cmsg_type = UDP_SEGMENT;
    at->cmsg_len = CMSG_LEN(sizeof(value));
    memcpy(CMSG_DATA(at), &value, sizeof(value));
}
