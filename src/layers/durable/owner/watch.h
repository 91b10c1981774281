/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keeps a topic visible to the monitor. Only a topic that runs has gauges. So while it has unfinished jobs, dead
 * letters or delayed entries, a timer starts it after a move, and keeps it from being idle.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_WATCH_H
#define TROUPE_DURABLE_OWNER_WATCH_H

#include "durable/owner/log.h"

constexpr uint64_t TRP_DURABLE_WATCH_MS = 60000; /* The period of that timer. */

/* Adds the topic's gauge once it has anything to show. A request for any name starts a topic, and must not add a series
 * to the metrics. */
void trp_durable_watch_show(trp_durable_topic_t *topic);
/* The same, and sets the timer. Call it at the end of each request. */
troupe_err_t trp_durable_watch(trp_durable_topic_t *topic);

#endif
