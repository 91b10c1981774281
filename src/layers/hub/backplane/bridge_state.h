/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bridge connects a hub to any kind of backplane.
 *
 *     any actor --trp_hub_send--+--> bridge_out ---------------------------publish--> backplane
 *                               v                                                         |
 *                       shard actors <-- inbound actor <-- bridge_queue <-- bridge_in <---'
 *
 * Thread rule: immutable once the backplane is started, except for the queue and the atomics. These are all
 * sequentially consistent: a thread that changes one and then finds `is_woken` set relies on the inbound actor,
 * which clears that flag before it reads the others. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_STATE_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_STATE_H

#include "hub/backplane/bridge_envelope.h"
#include "hub/backplane/bridge_queue.h"

/* Tells clients that they may have missed broadcasts, or other nodes that this one failed to publish some. */
#define TRP_BRIDGE_GAP "@gap"

/* Bits of `life`. */
constexpr uint32_t TRP_BRIDGE_STARTED = 1; /* The backplane runs, and the hub owns it. */
constexpr uint32_t TRP_BRIDGE_OPEN = 2;    /* The hub is open, so an outage now causes a gap. */
constexpr uint32_t TRP_BRIDGE_ENDED = 4;

typedef struct trp_bridge {
    troupe_backplane_host_t host;
    troupe_hub_t *hub;
    troupe_backplane_t *backplane;
    troupe_backplane_policy_t policy; /* With its defaults. */
    trp_bridge_head_t head;
    troupe_ref_t inbound_actor;
    trp_bridge_queue_t queue;
    trp_latch_t tried; /* Opens when the first attempt to connect has ended. */
    trp_log_limit_t drop_log_limit;
    trp_log_limit_t loss_log_limit;
    _Atomic uint32_t life;
    /* Twice the number of connects and disconnects, plus one while connected. From this one word, the inbound actor
     * derives all the events that it has not reported yet. */
    _Atomic uint64_t phase;
    _Atomic bool is_woken;     /* A wake-up of the inbound actor is pending. */
    _Atomic bool owes_notice;  /* A gap notice to the other nodes is due. */
    _Atomic bool owes_recheck; /* This node may have missed an order: hub/recheck.h. */
    _Atomic uint64_t outages;  /* From here on as in troupe_backplane_info_t. */
    _Atomic uint64_t gaps;
    _Atomic uint64_t published;
    _Atomic uint64_t lost;
    _Atomic uint64_t unsent;
    _Atomic uint64_t rejected;
} trp_bridge_t;

static inline bool trp_bridge_is_connected(const trp_bridge_t *bridge)
{
    return atomic_load(&bridge->phase) % 2 == 1;
}

static inline bool trp_bridge_is_open(const trp_bridge_t *bridge)
{
    return (atomic_load(&bridge->life) & TRP_BRIDGE_OPEN) != 0;
}

#endif
