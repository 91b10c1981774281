/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/listener/reserve.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "gateway/gateway.h"

#define RESERVE_BASE 32u     /* For the store, files, admin sessions and a member that joins. */
#define RESERVE_PER_PEER 10u /* What a link opens beyond the descriptors of an idle one. */
#define RESERVE_DIVISOR 4u   /* The reserve is at most this part of the limit. */
/* A listener with fewer clients may use the reserve, so that the monitor still answers probes. */
#define RESERVE_FEW_CLIENTS 4u

bool trp_gateway_reserve_is_reached(const trp_gateway_listener_t *listener,
                                    const trp_gateway_t *gateway, int fd)
{
    struct rlimit limit = {0, 0};
    if (atomic_load_explicit(&listener->source.connections, memory_order_relaxed) <
            RESERVE_FEW_CLIENTS ||
        getrlimit(RLIMIT_NOFILE, &limit) != 0) {
        return false;
    }
    const uint64_t peers = atomic_load_explicit(&gateway->peers, memory_order_relaxed);
    const uint64_t reserve = trp_min(RESERVE_BASE + peers * RESERVE_PER_PEER,
                                     (uint64_t)limit.rlim_cur / RESERVE_DIVISOR);
    /* The kernel hands out the lowest free number, so a copy shows which one the client would get. */
    const int next = fcntl(fd, F_DUPFD_CLOEXEC, 0);
    if (next < 0) {
        return true;
    }
    (void)close(next);
    return (uint64_t)next >= limit.rlim_cur - reserve;
}
