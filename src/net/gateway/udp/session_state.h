/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state specific to a UDP session: see udp.h. Thread rule: its dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_SESSION_STATE_H
#define TROUPE_GATEWAY_UDP_SESSION_STATE_H

#include <stdint.h>

#include "base/list.h"

typedef struct trp_peer_facts {
    uint64_t hash;                          /* The hash of its address. */
    uint64_t seen;                          /* When it became the youngest of the socket's list. */
    uint64_t busy, bad, hasty, unconfirmed; /* As in troupe_datagram_drops_t. */
    uint64_t credit;                        /* Bytes that it may be sent: see amplification.h. */
    trp_node_link_t unconfirmed_link;       /* In the socket's list until confirmed. */
    struct trp_datagram_run *run_first;     /* Queued output: see queue.h. */
    struct trp_datagram_run *run_last;
    trp_node_link_t aside_link; /* Something waits in `conflation`. */
    uint32_t heard;             /* These are of peer.c: what had come and gone at the last look. */
    uint32_t said;
    uint64_t asked_ns; /* When it was asked first whether it is still there; 0: it has answered. */
} trp_peer_facts_t;

#endif
