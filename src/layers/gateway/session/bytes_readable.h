/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The sizes of a socket's kernel queues. */

#ifndef TROUPE_GATEWAY_SESSION_BYTES_READABLE_H
#define TROUPE_GATEWAY_SESSION_BYTES_READABLE_H

#include <linux/sockios.h>
#include <stdint.h>
#include <sys/ioctl.h>

/* Bytes received but not yet read; 0 if unknown. */
static inline uint64_t trp_bytes_readable(int fd)
{
    int size = 0;
    if (ioctl(fd, FIONREAD, &size) != 0 || size < 0) {
        return 0;
    }
    return (uint64_t)size;
}

/* Bytes written but not yet sent; 0 if unknown. */
static inline uint64_t trp_bytes_unsent(int fd)
{
    int size = 0;
    if (ioctl(fd, SIOCOUTQNSD, &size) != 0 || size < 0) {
        return 0;
    }
    return (uint64_t)size;
}

#endif
