/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state of flow control that each dispatcher keeps. congestion.h explains the scheme.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_FLOW_STATE_H
#define TROUPE_ACTOR_FLOW_STATE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/api/dispatcher.h"
#include "base/list.h"
#include "base/map.h"

/* Full channels are checked this many times in `stall_ms`. */
#define TRP_CHANNEL_STALL_CHECKS 4u

/* In the extra part of an actor that has met a throttle. */
typedef struct trp_pause {
    trp_node_link_t link; /* In the throttle's queue while it is paused. */
    int64_t debt;         /* The throttle's debt when it was paused. */
    uint64_t sent_at;     /* The time of its last send without credit. */
    uint64_t short_key;   /* The key of the throttle that lacked it. */
} trp_pause_t;

typedef struct trp_flow_control {
    size_t excluded; /* The part of the backlog that lies in congested mailboxes. */
    uint32_t alarms; /* Alarms of flow control, which do not count as the program's timers. */
    /* congestion.c */
    uint32_t congested_len;
    trp_list_t congestions;
    uint64_t lap_at;    /* When the last lap of a dispatcher that is behind began. */
    uint64_t lap_taken; /* The count of taken messages at that time. */
    uint32_t slow_laps;
    uint64_t slow_clients_at; /* No slow client may pace its senders before this time. */
    /* pause.c */
    bool is_settling;
    trp_alarm_t sweep;
    trp_map_t paused; /* Queues of actors, by the key of their throttle. */
    /* channel_stall.c */
    trp_alarm_t channel_check;
    bool is_checking_channels;
} trp_flow_control_t;

#endif
