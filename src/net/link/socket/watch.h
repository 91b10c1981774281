/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Adds descriptors and ZeroMQ sockets to the link's epoll set.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_SOCKET_WATCH_H
#define TROUPE_LINK_SOCKET_WATCH_H

#include "net/link/state.h"

troupe_err_t trp_watch_add_fd(trp_link_t *link, int fd, trp_watch_t *watch);
/* These two take a ZeroMQ socket. */
troupe_err_t trp_watch_add(trp_link_t *link, void *socket, trp_watch_t *watch);
void trp_watch_remove(trp_link_t *link, void *socket);

#endif
