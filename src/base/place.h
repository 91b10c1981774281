/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node's *place* is one listening address in one network namespace of one running kernel. The kernel lets one socket
 * listen there, and a node keeps that socket until its dispatchers and its writer have ended. So a node that listens
 * proves that the earlier nodes of its place have ended, whatever the network does.
 *
 *     uid:  | random 16 | hash of the place 32 | random 16 |
 *
 * Both ends stay random, because the cluster spreads members by them. The uid of a node without a place is all random.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_PLACE_H
#define TROUPE_BASE_PLACE_H

#include <stdint.h>

#define TRP_PLACE_MASK UINT64_C(0x0000ffffffff0000)
#define TRP_PLACE_BOOT_PATH "/proc/sys/kernel/random/boot_id"
#define TRP_PLACE_NAMESPACE_PATH "/proc/thread-self/ns/net"

/* Makes a uid of random bits, for a node that will listen at `host` and `port` in this thread's namespace. `advertised`
 * tells the clones of a running machine apart. If the place is not certain, returns `random`. */
uint64_t trp_place_make_uid(uint64_t random, const char *host, uint16_t port, const char *advertised);

static inline bool trp_place_is_shared(uint64_t uid, uint64_t other)
{
    return ((uid ^ other) & TRP_PLACE_MASK) == 0;
}

#endif
