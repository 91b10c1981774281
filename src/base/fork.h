/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Closes the library's sockets and locks in a forked child. The child cannot use them, but would keep a dead node's ports
 * bound, its connections open and its files locked.
 *
 * A table has the identity of the file that each descriptor had when the library claimed it:
 *
 *     descriptor:  | 0 | 1 | 2 | 3      | 4 | 5      |
 *     identity:    | - | - | - | socket | - | socket |      from the device and the inode; 0: none
 *
 * The child closes a descriptor only if it still has that identity. No later socket has the identity of a closed one, so
 * closing a socket needs no call, and ZeroMQ or libpq may do it. The program can reuse the number.
 *
 * Thread rule: any thread. A fork just before a claim leaves that one descriptor open. */

#ifndef TROUPE_BASE_FORK_H
#define TROUPE_BASE_FORK_H

#include <stdint.h>

/* Claims a descriptor that no other thread can close meanwhile, and returns it. A negative one is only returned, with
 * errno unchanged. */
int trp_fork_claim(int fd);
/* Call this before you close a claimed file that has a name, because the program may open the same file. */
void trp_fork_release(int fd);

/* For a descriptor that another thread may close: take its identity, check that it is the library's, and then claim it.
 * The claim does nothing if the identity has changed meanwhile. */
uint64_t trp_fork_identity(int fd);
void trp_fork_claim_as(int fd, uint64_t identity);

#endif
