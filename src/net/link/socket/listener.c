/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Opens the listening socket, and rejects connections. */

#include "net/link/socket/listener.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/address.h"
#include "base/assert.h"
#include "base/fork.h"
#include "base/text.h"

constexpr int LISTENER_BACKLOG = 256;
constexpr int LISTENER_REJECT_PENDING_MAX = 1024; /* Connections refused per call. */

/* ---- opening --------------------------------------------------------------------------------- */

static troupe_err_t listener_error(int code)
{
    switch (code) {
    case EADDRINUSE:
        return TROUPE_EADDRINUSE;
    case EADDRNOTAVAIL:
    case EAFNOSUPPORT:
        return TROUPE_EINVAL;
    case EACCES:
        return TROUPE_EPERM;
    default:
        return TROUPE_ESYSTEM;
    }
}

static troupe_err_t listener_listen(const struct addrinfo *info, int *ret_fd)
{
    int fd = trp_fork_claim(socket(info->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_TCP));
    if (fd < 0) {
        return listener_error(errno);
    }

    int one = 1;
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
    if (bind(fd, info->ai_addr, info->ai_addrlen) != 0 || listen(fd, LISTENER_BACKLOG) != 0) {
        troupe_err_t err = listener_error(errno);
        (void)close(fd);
        return err;
    }

    *ret_fd = fd;
    return TROUPE_OK;
}

/* Listens at the first address that this host has. IPv4 comes first, because peers try a name in that order. */
static troupe_err_t listener_listen_any(const struct addrinfo *infos, int *ret_fd, const struct addrinfo **ret_info)
{
    static const int families[] = {AF_INET, AF_INET6};
    for (size_t i = 0; i < TRP_ARRAY_LEN(families); i++) {
        for (const struct addrinfo *info = infos; info != nullptr; info = info->ai_next) {
            if (info->ai_family != families[i]) {
                continue;
            }

            troupe_err_t err = listener_listen(info, ret_fd);
            if (err != TROUPE_EINVAL) {
                *ret_info = info;
                return err;
            }
        }
    }

    return TROUPE_EINVAL;
}

static troupe_err_t listener_port(int fd, uint16_t *ret_port)
{
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } at;
    memset(&at, 0, sizeof(at));

    socklen_t size = sizeof(at);
    if (getsockname(fd, &at.any, &size) != 0) {
        return TROUPE_ESYSTEM;
    }

    const in_port_t port = at.any.sa_family == AF_INET6 ? at.v6.sin6_port : at.v4.sin_port;
    *ret_port = ntohs(port);
    return TROUPE_OK;
}

/* Duplicates the listening descriptor, and opens the reserve. */
static troupe_err_t listener_keep(trp_listener_fd_t *listener, int fd)
{
    listener->fd = trp_fork_claim(fcntl(fd, F_DUPFD_CLOEXEC, 0));
    listener->reserve = eventfd(0, EFD_CLOEXEC);
    if (listener->fd < 0 || listener->reserve < 0) {
        trp_listener_close(listener);
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}

troupe_err_t trp_listener_open(trp_listener_fd_t *listener, const char *address, int *ret_fd,
                               char ret_bound[TRP_LINK_TARGET_SIZE])
{
    TRP_ASSERT(listener->fd < 0);

    char host[TRP_LINK_ADDRESS_SIZE_MAX + 1];
    uint16_t number = 0;
    if (!trp_address_split(address, host, sizeof(host), &number)) {
        return TROUPE_EINVAL;
    }

    char port[8];
    (void)trp_text_format(port, sizeof(port), "%u", (unsigned)number);
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE | AI_NUMERICSERV};
    struct addrinfo *infos = nullptr;
    const bool is_any = strcmp(host, "*") == 0;
    const char *name = is_any ? nullptr : host;
    if (getaddrinfo(name, port, &hints, &infos) != 0 || infos == nullptr) {
        return TROUPE_EINVAL;
    }

    int fd = -1;
    const struct addrinfo *info = infos;
    troupe_err_t err = listener_listen_any(infos, &fd, &info);
    (void)getnameinfo(info->ai_addr, info->ai_addrlen, host, sizeof(host), nullptr, 0, NI_NUMERICHOST);
    freeaddrinfo(infos);
    TROUPE_TRY(err);

    err = listener_port(fd, &number);
    if (err == TROUPE_OK) {
        err = listener_keep(listener, fd);
    }

    if (err != TROUPE_OK) {
        (void)close(fd);
        return err;
    }

    *ret_fd = fd;
    trp_address_format(ret_bound, TRP_LINK_TARGET_SIZE, host, number);
    return TROUPE_OK;
}

void trp_listener_close(trp_listener_fd_t *listener)
{
    if (listener->fd >= 0) {
        (void)close(listener->fd);
    }
    if (listener->reserve >= 0) {
        (void)close(listener->reserve);
    }

    trp_listener_init(listener);
}

/* ---- refusing -------------------------------------------------------------------------------- */

bool trp_listener_reopen_reserve(trp_listener_fd_t *listener)
{
    if (listener->fd >= 0 && listener->reserve < 0) {
        listener->reserve = eventfd(0, EFD_CLOEXEC);
    }
    return listener->fd < 0 || listener->reserve >= 0;
}

bool trp_listener_reject_pending(trp_listener_fd_t *listener)
{
    if (listener->fd < 0) {
        return true;
    }

    if (listener->reserve >= 0) {
        (void)close(listener->reserve);
        listener->reserve = -1;
    }

    for (int i = 0; i < LISTENER_REJECT_PENDING_MAX; i++) {
        int fd = accept4(listener->fd, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
        if (fd < 0) {
            return errno != EMFILE && errno != ENFILE;
        }
        (void)close(fd);
    }

    return true;
}

void trp_listener_refuse(const trp_listener_fd_t *listener, int fd)
{
    /* ZeroMQ may have closed `fd`, and the number may have been reused, even for a copy of the listener. */
    int listens = 0;
    socklen_t size = sizeof(listens);
    (void)getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &listens, &size);
    if (listens != 0 || listener->fd < 0) {
        return;
    }

    uint16_t own = 0;
    uint16_t port = 0;
    if (listener_port(listener->fd, &own) == TROUPE_OK && listener_port(fd, &port) == TROUPE_OK && port == own) {
        (void)shutdown(fd, SHUT_RDWR);
    }
}
