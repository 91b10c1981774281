/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides whether an outside client's session may slow its senders. One clock measures how far the client *lags* behind
 * a minimum pace.
 *
 *     lag:     0 ............... 0.1 s ................................. 2 s ..............
 *     senders: wait              wait only above half of the mailbox     do not wait
 *
 * The two seconds let a healthy client survive a pause in a large burst. They do not apply to a short backlog, or dead
 * clients would hold a feed most of the time. Once a client has used them up, new backlogs on its node do not get
 * them for a while. Otherwise clients could take turns, or reconnect.
 *
 * Thread rule: pure. */

#ifndef TROUPE_ACTOR_FLOW_RECEIVER_CLIENT_PACING_H
#define TROUPE_ACTOR_FLOW_RECEIVER_CLIENT_PACING_H

#include "base/clock.h"
#include "base/number.h"

/* The minimum pace is 3.3 MB or 50,000 short messages in a second. */
constexpr uint32_t TRP_CLIENT_BYTE_NS = 300;
constexpr uint32_t TRP_CLIENT_MESSAGE_NS = 20000;
constexpr uint64_t TRP_CLIENT_LAG_NS = 100 * TRP_NS_PER_MS;
constexpr uint64_t TRP_CLIENT_LAG_MAX_NS = 2 * TRP_NS_PER_S;
constexpr uint64_t TRP_CLIENT_PENALTY_NS = 10 * TRP_NS_PER_S;

/* The state of one backlog. */
typedef struct trp_client_pacing {
    uint64_t lag_ns;
    uint64_t penalty_until; /* The end of the node's penalty when the backlog began. */
} trp_client_pacing_t;

/* Adds a sample in which the client has delayed its session for `ns`, and the session has taken `taken` messages. The
 * lag can exceed its limit, so that a client does not regain its senders with each read. */
static inline void trp_client_pacing_add(trp_client_pacing_t *pacing, uint64_t ns, uint64_t taken, uint64_t mean_size)
{
    const uint64_t earned_ns = taken * (TRP_CLIENT_MESSAGE_NS + mean_size * TRP_CLIENT_BYTE_NS);
    const uint64_t lag_ns = pacing->lag_ns + ns;
    pacing->lag_ns = trp_min(lag_ns - trp_min(lag_ns, earned_ns), 2 * TRP_CLIENT_LAG_MAX_NS);
}

static inline bool trp_client_pacing_is_spent(const trp_client_pacing_t *pacing)
{
    return pacing->lag_ns >= TRP_CLIENT_LAG_MAX_NS;
}

static inline bool trp_client_pacing_may_slow(const trp_client_pacing_t *pacing, bool is_half_full, uint64_t now)
{
    const bool gets_long_lag = is_half_full && now >= pacing->penalty_until;
    const uint64_t lag_max_ns = gets_long_lag ? TRP_CLIENT_LAG_MAX_NS : TRP_CLIENT_LAG_NS;
    return pacing->lag_ns < lag_max_ns;
}

#endif
