/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Kernel queries for facts that ZeroMQ hides: whether descriptors and threads are left, and how many
 * bytes a TCP connection has moved.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_LINK_SOCKET_SYSTEM_H
#define TROUPE_LINK_SOCKET_SYSTEM_H

#include <stdint.h>

#include <troupe/error.h>

#define TRP_SYSTEM_NO_DESCRIPTORS "this process has no file descriptors left; raise its limit of open files (ulimit -n)"

/* The limit of open files. */
uint64_t trp_system_descriptors_max(void);
/* Whether `len` descriptors, 32 at most, could be opened now. `fd` is any open descriptor. */
bool trp_system_has_descriptors(int fd, uint32_t len);

/* Whether `len` threads could be started now. */
bool trp_system_has_threads(uint32_t len);

/* Calls `start` on a temporary thread from which ZeroMQ can start its own threads, and waits for it. EPERM: the system
 * refuses the scheduling calls without which those threads abort. ESYSTEM: no thread can be started. */
troupe_err_t trp_system_run_starter(void (*start)(void *), void *context);

/* All zero if the descriptor is not a TCP connection. */
typedef struct trp_tcp_counts {
    uint64_t received; /* Bytes that have arrived. */
    uint64_t acked;    /* Bytes that the other end has acknowledged. */
    uint64_t written;  /* `acked` plus the bytes in the kernel's send queue. */
} trp_tcp_counts_t;

trp_tcp_counts_t trp_system_tcp_counts(int fd);

/* Whether ZeroMQ has read more than `size` bytes from the connection. */
bool trp_system_has_read(int fd, uint64_t size);

/* Lets a forked child close a connection that ZeroMQ has accepted at, or dialled to, the numeric address `listener`.
 * ZeroMQ may have closed `fd` since its event, and the program may have got the number, so this checks the address. */
void trp_system_claim_connection(int fd, const char *listener, bool is_accepted);

#endif
