/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The listening descriptor that ZeroMQ accepts from. The link creates it, so that it can reject new connections
 * without an unbind, which would close the established ones.
 *
 * Thread rule: the link thread, or the thread that starts or stops the link. */

#ifndef TROUPE_LINK_SOCKET_LISTENER_H
#define TROUPE_LINK_SOCKET_LISTENER_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "net/link/limits.h"

typedef struct trp_listener_fd {
    int fd;      /* Our copy; -1: none. ZeroMQ closes its own. */
    int reserve; /* A spare that is closed when descriptors run out. */
} trp_listener_fd_t;

static inline void trp_listener_init(trp_listener_fd_t *listener)
{
    *listener = (trp_listener_fd_t){.fd = -1, .reserve = -1};
}

/* Listens at "host:port". ret_fd is for ZeroMQ, to be closed by it; ret_bound is the numeric address that
 * was bound. A name is looked up on the calling thread. EADDRINUSE; EPERM; EINVAL: no such address; ESYSTEM. */
troupe_err_t trp_listener_open(trp_listener_fd_t *listener, const char *address, int *ret_fd,
                               char ret_bound[TRP_LINK_TARGET_SIZE]);
void trp_listener_close(trp_listener_fd_t *listener);

/* When descriptors run out, accepts and closes pending connections so that ZeroMQ does not spin on them. False:
 * ZeroMQ has taken the reserve descriptor. */
bool trp_listener_reject_pending(trp_listener_fd_t *listener);
/* Reopens the reserve descriptor. False: none is available yet. */
bool trp_listener_reopen_reserve(trp_listener_fd_t *listener);
/* Shuts down an accepted connection. ZeroMQ then closes the descriptor. */
void trp_listener_refuse(const trp_listener_fd_t *listener, int fd);

#endif
