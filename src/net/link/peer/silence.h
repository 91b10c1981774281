/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Detects lanes that go silent while their connections stay open.
 *
 *     silent for 3 checks --> end the session; the next one has new connections
 *     silent again ---------> report the lane as blocked, once; end the session after 5, 10, then each 20 s
 *     it moves again -------> report that it has resumed
 *
 * The control lane is silent if no frame arrives on it. A data lane is silent if the peer acknowledges nothing of
 * what was sent. A peer's link thread acknowledges frames however slow its actors are. A lane on which TCP is still
 * moving a large frame or a handshake is slow, and not silent. While checks are late, each lane gets up to four times
 * as long. So does a data lane while pings are slower than before.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_PEER_SILENCE_H
#define TROUPE_LINK_PEER_SILENCE_H

#include <stdint.h>

#include "net/link/socket/system.h"
#include "net/link/wire/wire.h"

/* The state of a lane at a check. */
typedef struct trp_lane_sample {
    bool is_awaited;   /* Something should arrive on it, or be acknowledged. */
    uint64_t progress; /* Changes whenever that happens. */
    uint32_t steps;    /* Changes while its connection is being made. */
    int fd;            /* The inbound control connection, the outbound data connection, or -1. */
} trp_lane_sample_t;

typedef struct trp_lane_silence {
    trp_lane_sample_t last;
    trp_tcp_counts_t tcp; /* At the last check, if the lane was silent then. */
    uint64_t silent_ns;
} trp_lane_silence_t;

/* Zero is the initial state. It lasts from one session to the next. */
typedef struct trp_silence {
    trp_lane_silence_t lanes[TRP_LANE_LEN];
    uint64_t checked_ns; /* 0: not yet in this session. */
    uint64_t calm_ns;    /* For how long no lane has been silent. */
    /* The caller sets these: the last ping's round trip, or TRP_LINK_PING_MS without a pong; and the session's best. */
    uint64_t ping_ns, best_ping_ns;
    uint64_t late_ns; /* The caller sets it too: how late this check is. */
    uint32_t strikes; /* Recent sessions that were ended for silence. */
    uint8_t lane;     /* The subject of the last verdict. */
    bool is_blocked;
} trp_silence_t;

typedef enum trp_silence_verdict {
    TRP_SILENCE_NONE,
    TRP_SILENCE_END, /* End the session. */
    TRP_SILENCE_BLOCKED,
    TRP_SILENCE_RESUMED,
} trp_silence_verdict_t;

static inline void trp_silence_begin_session(trp_silence_t *silence)
{
    silence->checked_ns = 0;
    silence->best_ping_ns = 0;
}

/* Call every TRP_LINK_PING_MS. A lane may be silent for `limit_ns`. */
trp_silence_verdict_t trp_silence_check(trp_silence_t *silence, const trp_lane_sample_t samples[TRP_LANE_LEN],
                                        uint64_t now, uint64_t limit_ns);

#endif
