/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Simulated file descriptors. Their numbers lie far above those of real ones, and are never reused.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_DESCRIPTOR_H
#define TROUPE_TESTKIT_DESCRIPTOR_H

#include <sys/epoll.h>

#include "testkit/world.h"

typedef enum trp_descriptor_kind {
    TRP_DESCRIPTOR_EVENT, /* An eventfd, or the ZMQ_FD of a socket. */
    TRP_DESCRIPTOR_EPOLL,
    TRP_DESCRIPTOR_SOCKET,
    TRP_DESCRIPTOR_STREAM, /* fake_stream.c. Its owner is a mock socket. */
    TRP_DESCRIPTOR_FILE,
} trp_descriptor_kind_t;

typedef struct trp_descriptor {
    int fd;
    trp_descriptor_kind_t kind;
    uint64_t count; /* EVENT, STREAM: it is readable unless this is 0. */

    trp_list_t watches; /* By the epolls that watch it, in their order. */
    trp_list_t ready;   /* EPOLL: watches of descriptors that may be readable. */
    bool has_sleeper;   /* EPOLL: one that has not been woken yet. */

    uint16_t port; /* SOCKET: the local port. */
    void *owner;   /* SOCKET: the end of a connection, or NULL. FILE: the file. */
    size_t offset; /* FILE. STREAM: in the first packet. */
} trp_descriptor_t;

/* NULL and EMFILE if there is no simulation. */
trp_descriptor_t *trp_descriptor_open(trp_descriptor_kind_t kind);
void trp_descriptor_close(trp_descriptor_t *descriptor);
/* NULL and EBADF if that number is no open simulated descriptor. */
trp_descriptor_t *trp_descriptor_find(int fd);
bool trp_descriptor_is_real(int fd);

/* Adds to the count, and wakes the fibers that poll the descriptor. */
void trp_descriptor_signal(trp_descriptor_t *descriptor, uint64_t count);

void trp_descriptors_close(void);

#endif
