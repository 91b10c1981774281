/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bounds the time for which an outside client's session slows its senders.
 *
 *     mailbox:       0 ...... the limit ...... half full ...... the bound
 *     fast client             paces for 10 s                    is closed
 *     slow client             falls behind     paces for 10 s   is closed
 *     stalled client          falls behind     paces for 0.5 s  is closed
 *
 * The half second lets a healthy client survive a short pause in a large burst. Only the time in which
 * the session waits, or handles its client's frames, counts. Otherwise the node is the bottleneck, and not the client.
 *
 * Thread rule: pure. */

#ifndef TROUPE_ACTOR_FLOW_CLIENT_PACING_H
#define TROUPE_ACTOR_FLOW_CLIENT_PACING_H

#include <stdbool.h>

#include "base/clock.h"
#include "base/number.h"

/* A fast client takes 50,000 short messages or 8 MiB in a second. */
#define TRP_CLIENT_MESSAGE_NS 20000u
#define TRP_CLIENT_BYTE_NS 120u
#define TRP_CLIENT_LAG_NS                                                                          \
    (100 * TRP_NS_PER_MS) /* A client is slow if it lags that pace by this much. */
#define TRP_CLIENT_PACING_NS (10 * TRP_NS_PER_S)
/* A client has stalled if it lags a quarter of that pace by this much. A socket frees space in steps of megabytes. */
#define TRP_CLIENT_STALL_NS (500 * TRP_NS_PER_MS)
#define TRP_CLIENT_STALL_FACTOR 4u

typedef struct trp_client_pacing {
    uint64_t lag_ns;
    uint64_t stall_ns;
    uint64_t spent_ns; /* The used part of TRP_CLIENT_PACING_NS. */
} trp_client_pacing_t;

static inline bool trp_client_pacing_is_slow(const trp_client_pacing_t *pacing)
{
    return pacing->lag_ns >= TRP_CLIENT_LAG_NS;
}

static inline bool trp_client_pacing_is_spent(const trp_client_pacing_t *pacing)
{
    return pacing->spent_ns >= TRP_CLIENT_PACING_NS;
}

/* Adds a sample in which the client has delayed its session for `ns`, and the session has taken `taken` messages. */
static inline void trp_client_pacing_add(trp_client_pacing_t *pacing, uint64_t ns, uint64_t taken,
                                         uint64_t mean_size, bool is_limiting)
{
    const uint64_t earned_ns = taken * (TRP_CLIENT_MESSAGE_NS + mean_size * TRP_CLIENT_BYTE_NS);
    const uint64_t lag_ns = pacing->lag_ns + ns;
    pacing->lag_ns = trp_min(lag_ns - trp_min(lag_ns, earned_ns), 2 * TRP_CLIENT_LAG_NS);
    if (is_limiting) {
        pacing->stall_ns += ns;
        pacing->stall_ns -= trp_min(pacing->stall_ns, earned_ns * TRP_CLIENT_STALL_FACTOR);
        pacing->spent_ns =
            pacing->stall_ns >= TRP_CLIENT_STALL_NS ? TRP_CLIENT_PACING_NS : pacing->spent_ns + ns;
    }
}

/* The session has kept up for `ns`. */
static inline void trp_client_pacing_recover(trp_client_pacing_t *pacing, uint64_t ns)
{
    pacing->lag_ns -= trp_min(pacing->lag_ns, ns);
    pacing->stall_ns -=
        trp_min(pacing->stall_ns, ns / (TRP_CLIENT_PACING_NS / TRP_CLIENT_STALL_NS));
    pacing->spent_ns -= trp_min(pacing->spent_ns, ns);
}

#endif
