/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The socket options that pass several datagrams in one buffer. glibc 2.28 does not name them, and an old kernel
 * refuses them. Threads: any. */
#ifndef TROUPE_GATEWAY_UDP_OFFLOAD_H
#define TROUPE_GATEWAY_UDP_OFFLOAD_H

#include <netinet/udp.h>

#ifndef UDP_SEGMENT
#define UDP_SEGMENT 103
#endif
#ifndef UDP_GRO
#define UDP_GRO 104
#endif

#endif
