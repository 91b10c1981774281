/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/socket/watch.h"

#include <sys/epoll.h>

#include <zmq.h>

troupe_err_t trp_watch_add_fd(trp_link_t *link, int fd, trp_watch_t *watch)
{
    struct epoll_event event = {.events = EPOLLIN, .data = {.ptr = watch}};
    if (epoll_ctl(link->epoll_fd, EPOLL_CTL_ADD, fd, &event) != 0) {
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}

static int watch_fd(void *socket)
{
    int fd = -1;
    size_t size = sizeof(fd);
    if (zmq_getsockopt(socket, ZMQ_FD, &fd, &size) != 0) {
        return -1;
    }
    return fd;
}

troupe_err_t trp_watch_add(trp_link_t *link, void *socket, trp_watch_t *watch)
{
    return trp_watch_add_fd(link, watch_fd(socket), watch);
}

void trp_watch_remove(trp_link_t *link, void *socket)
{
    (void)epoll_ctl(link->epoll_fd, EPOLL_CTL_DEL, watch_fd(socket), nullptr);
}
