/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A probe that reads a server's ZMTP greeting. */

#include "net/link/socket/greeting.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/address.h"
#include "net/link/direct/tcp.h"
#include "net/link/socket/watch.h"

constexpr size_t GREETING_SIGNATURE_SIZE = 10;
constexpr uint32_t GREETING_MECHANISM_AT = 12;
constexpr size_t GREETING_MECHANISM_SIZE = 20;
constexpr uint32_t GREETING_MAJOR_VERSION = 3;

bool trp_greeting_open(trp_link_t *link, trp_outbound_t *conn)
{
    char host[TRP_LINK_TARGET_SIZE];
    uint16_t port = 0;
    if (!trp_address_split(conn->target, host, sizeof(host), &port)) {
        return false;
    }

    const int fd = trp_tcp_connect(conn->target, port);
    if (fd < 0) {
        return false;
    }

    /* The server sends its signature unasked, so the probe need not wait for the end of the connect. */
    trp_greeting_t *probe = &conn->greeting;
    *probe = (trp_greeting_t){
        .is_open = true, .fd = fd, .watch = {.kind = TRP_WATCH_GREETING, .socket = &conn->lanes[TRP_LANE_CONTROL]}};
    if (trp_watch_add_fd(link, fd, &probe->watch) != TROUPE_OK) {
        trp_greeting_close(link, probe);
        return false;
    }

    return true;
}

/* A new connection always has room for these bytes. */
static bool greeting_send_first_steps(int fd)
{
    uint8_t bytes[] = {0xff, 0, 0, 0, 0, 0, 0, 0, 1, 0x7f, GREETING_MAJOR_VERSION};
    struct iovec part = {.iov_base = bytes, .iov_len = sizeof(bytes)};
    const struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
    return sendmsg(fd, &message, MSG_NOSIGNAL) == (ssize_t)sizeof(bytes);
}

static bool greeting_has_other_mechanism(const trp_link_t *link, const uint8_t *bytes)
{
    static const char plain[GREETING_MECHANISM_SIZE] = "PLAIN";
    static const char null[GREETING_MECHANISM_SIZE] = "NULL";

    const bool is_zmtp = bytes[0] == 0xff && bytes[GREETING_SIGNATURE_SIZE - 1] == 0x7f &&
                         bytes[GREETING_SIGNATURE_SIZE] >= GREETING_MAJOR_VERSION;
    const char *own = link->has_keys ? plain : null;
    return is_zmtp && memcmp(bytes + GREETING_MECHANISM_AT, own, GREETING_MECHANISM_SIZE) != 0;
}

trp_greeting_result_t trp_greeting_read(const trp_link_t *link, trp_greeting_t *probe)
{
    const ssize_t size = recv(probe->fd, probe->bytes + probe->size, sizeof(probe->bytes) - probe->size, 0);
    if (size < 0 && errno == EAGAIN) {
        return TRP_GREETING_PENDING;
    }
    if (size <= 0) {
        return TRP_GREETING_NO_REFUSAL;
    }

    const bool is_first = probe->size == 0;
    probe->size += (size_t)size;
    if (probe->size == sizeof(probe->bytes)) {
        if (greeting_has_other_mechanism(link, probe->bytes)) {
            return TRP_GREETING_OTHER_MECHANISM;
        }
        return TRP_GREETING_NO_REFUSAL;
    }

    if (is_first && !greeting_send_first_steps(probe->fd)) {
        return TRP_GREETING_NO_REFUSAL;
    }
    return TRP_GREETING_PENDING;
}

void trp_greeting_close(trp_link_t *link, trp_greeting_t *probe)
{
    if (!probe->is_open) {
        return;
    }

    /* A forked child may share the socket, which would then stay in the set. */
    (void)epoll_ctl(link->epoll_fd, EPOLL_CTL_DEL, probe->fd, nullptr);
    (void)close(probe->fd);
    probe->is_open = false;
}
