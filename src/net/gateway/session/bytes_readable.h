/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Unread: what a client has sent, and nobody has read from its socket yet. */

#ifndef TROUPE_GATEWAY_SESSION_BYTES_READABLE_H
#define TROUPE_GATEWAY_SESSION_BYTES_READABLE_H

#include <stdint.h>
#include <sys/ioctl.h>

/* In bytes; 0 as well for a socket that can't say. */
static inline uint64_t trp_bytes_readable(int fd)
{
    int size = 0;
    return ioctl(fd, FIONREAD, &size) == 0 && size > 0 ? (uint64_t)size : 0;
}

#endif
