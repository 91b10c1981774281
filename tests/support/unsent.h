/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* For cases that need the kernel's count of a socket's unsent bytes. */

#ifndef TROUPE_SUPPORT_UNSENT_H
#define TROUPE_SUPPORT_UNSENT_H

#include <errno.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "support/check.h"

/* True: the case is marked as skipped, and must return. */
static inline bool skips_without_unsent_count(void)
{
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const bool is_missing = ioctl(fd, SIOCOUTQNSD, &(int){0}) != 0 && errno == ENOSYS;
    (void)close(fd);
    if (is_missing) {
        check_skip("no SIOCOUTQNSD here, as under qemu-user");
    }
    return is_missing;
}

#endif
