/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Samples a listener's counters once a second, and raises an event when an episode of refusals or failures begins or
 * ends. A flood of clients thus causes no extra work per client, and no flood of events. Thread rule: the listener's
 * dispatcher. */

#ifndef TROUPE_GATEWAY_STATS_LISTENER_MONITOR_H
#define TROUPE_GATEWAY_STATS_LISTENER_MONITOR_H

#include <stdint.h>

#include "gateway/listener/listener.h"

constexpr uint32_t TRP_LISTENER_MONITOR_LEN = 5; /* Kinds of episodes: from TROUPE_NEWS_FULL on. */

typedef struct trp_episode {
    uint64_t seen;  /* The counter at the last check. */
    uint64_t count; /* Total of this episode; 0: none is active. */
    uint32_t quiet; /* Checks since the counter last grew. */
} trp_episode_t;

typedef struct trp_listener_monitor {
    trp_alarm_t alarm;
    trp_dispatcher_t *d;
    trp_gateway_listener_t *listener; /* Borrowed. */
    trp_episode_t episodes[TRP_LISTENER_MONITOR_LEN];
    bool has_reported_draining;
} trp_listener_monitor_t;

void trp_listener_monitor_begin(trp_listener_monitor_t *monitor, trp_dispatcher_t *d, trp_gateway_listener_t *listener);
void trp_listener_monitor_end(trp_listener_monitor_t *monitor);

#endif
