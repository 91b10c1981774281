/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A topic's schedules. Each is a cell of the topic, and memory has all of them. One durable timer stands for the first
 * due time. The topic writes a schedule's next time in the transaction that appends its entry, so each time is served
 * exactly once.
 *
 * A schedule for one time is *spent* when it has run. Its cell stays for an hour, so that neither a retried request nor
 * another worker with the same time runs it again.
 *
 * A zone's rules come with the request. The topic replaces them with those of its own server when it starts, after each
 * such request, and at least every hour.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_JOBS_SCHEDULES_H
#define TROUPE_DURABLE_OWNER_JOBS_SCHEDULES_H

#include "durable/owner/log.h"

/* Takes a cell at the load. EBODY, ENOMEM. */
troupe_err_t trp_schedules_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);
/* After the consumers have started. */
troupe_err_t trp_schedules_start(trp_durable_topic_t *topic);
void trp_schedules_fini(trp_durable_topic_t *topic);
/* For a deletion of the topic. */
troupe_err_t trp_schedules_clear(trp_durable_topic_t *topic);

/* Handles a SCHEDULE, a CANCEL, a SCHEDULES or a TICK. */
troupe_err_t trp_schedules_receive(trp_durable_topic_t *topic, const trp_durable_frame_t *frame);

#endif
