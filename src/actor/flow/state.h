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
#include "base/view.h"

/* Full channels are checked so many times in `stall_ms`. */
#define TRP_CHANNEL_STALL_CHECKS 4u

typedef struct trp_flow_control {
    size_t excluded; /* The part of the backlog that lies in congested mailboxes. */
    /* Set during trp_mailbox_offer_publish. */
    trp_view_t topic;
    bool is_lossy; /* The subscription drops by a policy, and pauses nobody. */
    /* congestion.c */
    bool is_flush_deferred;
    uint32_t congestions_len;
    trp_list_t congestions;
    trp_list_t dirty; /* Congestions that have notices to send. */
    uint64_t lap_at;  /* When the last lap of a dispatcher that is behind began. */
    uint32_t slow_laps;
    /* pause.c */
    trp_map_t paused;     /* By the sender's key. */
    trp_map_t forwarders; /* By the key of the receiver that they wait for. */
    /* channel_stall.c */
    trp_alarm_t channel_check;
    bool is_checking_channels;
} trp_flow_control_t;

#endif
