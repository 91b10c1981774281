/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The transport of TCP and unix sockets. */

#include <sys/socket.h>
#include <unistd.h>

#include "gateway/session/session.h"

static ssize_t tcp_read(trp_gateway_session_t *session, void *to, size_t capacity)
{
    return recv(session->poll.fd, to, capacity, 0); /* Cheaper than read(2). */
}

static ssize_t tcp_write(trp_gateway_session_t *session, struct iovec *pieces, size_t len)
{
    if (len == 1) { /* About 10 % cheaper than sendmsg for a small write. */
        return send(session->poll.fd, pieces->iov_base, pieces->iov_len, MSG_NOSIGNAL | MSG_DONTWAIT);
    }
    struct msghdr message = {.msg_iov = pieces, .msg_iovlen = len};
    return sendmsg(session->poll.fd, &message, MSG_NOSIGNAL | MSG_DONTWAIT);
}

static bool tcp_shut(trp_gateway_session_t *session)
{
    return shutdown(session->poll.fd, SHUT_WR) == 0;
}

const trp_transport_t trp_transport_tcp = {
    .read = tcp_read,
    .write = tcp_write,
    .shut = tcp_shut,
};
