/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Raises events for single failed handshakes and connection attempts; listener_monitor.h reports totals. Each kind
 * has its own rate limit, so that a flood of one does not hide another. Thread rule: the owner dispatcher. */

#ifndef TROUPE_GATEWAY_STATS_FAILURE_EVENTS_H
#define TROUPE_GATEWAY_STATS_FAILURE_EVENTS_H

#include <troupe/traffic.h>

#include "actor/api/dispatcher.h"
#include "base/token_bucket.h"

/* The rate limit for one kind. Starts zeroed. */
typedef struct trp_failure_events {
    trp_token_bucket_fill_t fill;
    uint64_t unreported; /* Suppressed since the last event. */
} trp_failure_events_t;

typedef struct trp_failure_events_item {
    troupe_gateway_news_t kind;
    uint64_t who;      /* The affected actor. */
    const char *other; /* The address of the other side, */
    const char *text;  /* and what is wrong. */
} trp_failure_events_item_t;

/* Raises the event, or counts it if over the limit. A NULL `limit` means no limit. */
void trp_failure_events_raise(trp_failure_events_t *limit, trp_dispatcher_t *d,
                              const trp_failure_events_item_t *item);

#endif
