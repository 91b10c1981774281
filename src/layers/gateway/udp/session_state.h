/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state specific to a UDP session: see udp.h. Thread rule: its dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_SESSION_STATE_H
#define TROUPE_GATEWAY_UDP_SESSION_STATE_H

#include <stdint.h>

#include "base/list.h"

typedef struct trp_udp_session_state {
    uint64_t hash;                          /* The hash of its address. */
    uint64_t seen;                          /* When it last moved to the end of the socket's `open` list. */
    uint64_t busy, bad, hasty, unconfirmed; /* As in troupe_datagram_drops_t. */
    uint64_t credit;                        /* Bytes that it may be sent: see amplification.h. */
    trp_list_link_t unconfirmed_link;       /* In the socket's list until confirmed. */
    struct trp_datagram_run *run_first;     /* Queued output: see udp.h. */
    struct trp_datagram_run *run_last;
    trp_list_link_t conflated_link; /* Linked while it has conflated frames. */
    uint32_t last_in;               /* Frames received and sent, as of the last heartbeat check. */
    uint32_t last_out;
    uint64_t asked_ns; /* The first unanswered heartbeat, or 0. */
} trp_udp_session_state_t;

#endif
