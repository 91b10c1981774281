/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes membership events to the log. Every node hears of every member, so a line for each event would
 * make the logs of a cluster grow with the square of its size. Routine events of one kind that happen
 * within a moment therefore share a line:
 *
 *     cluster.event event=member_up member=a:7000,b:7000 uid=00000000000000a1,00000000000000b2 state=up
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_CLUSTER_EVENT_LOG_H
#define TROUPE_CLUSTER_EVENT_LOG_H

#include <troupe/node.h>

#include "actor/api/dispatcher.h"
#include "base/log.h"

constexpr int TRP_EVENT_LOG_LISTS_SIZE = TRP_LOG_TEXT_SIZE_MAX - 128; /* Both lists together. */

/* The line that is being gathered. Zeroed memory is an empty one. */
typedef struct trp_event_log {
    trp_alarm_t alarm;
    trp_log_t *log;
    uint32_t kind;
    uint32_t state;
    char members[TRP_EVENT_LOG_LISTS_SIZE];
    char uids[TRP_EVENT_LOG_LISTS_SIZE];
} trp_event_log_t;

void trp_event_log_add(trp_event_log_t *line, trp_dispatcher_t *d, trp_log_t *log, const troupe_member_event_t *event);

/* Writes the pending line, and cancels the alarm. */
void trp_event_log_flush(trp_event_log_t *line, trp_dispatcher_t *d);

#endif
