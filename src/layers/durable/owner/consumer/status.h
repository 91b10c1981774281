/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A consumer's *status* tells an operator why its jobs do not finish: the oldest running job, the jobs that have failed,
 * and the latest error. None of it is stored, so ages begin anew when the topic is loaded.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_CONSUMER_STATUS_H
#define TROUPE_DURABLE_OWNER_CONSUMER_STATUS_H

#include "durable/owner/consumer/cursor_state.h"

/* The worker's text for the item's last failure, or else the name of its cause. */
const char *trp_status_item_error(const trp_window_item_t *item);
/* The latest error of an unfinished job, or "" if none is known. */
const char *trp_status_job_error(const trp_cursor_t *cursor, uint64_t seq);

/* Call it when the item has its failure and its text. `is_planned`: the handler has chosen the time of the next try. */
void trp_status_note_failure(const trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_window_item_t *item,
                             bool is_planned);
/* Shows the error of the topic's latest dead letter to the monitor. */
void trp_status_note_dead_letter(trp_durable_topic_t *topic, const char *error);

/* Shows the status to the monitor, at most once a second. While workers hold entries, the topic wakes that often, and so
 * also notices the loss of a consumer's only worker. */
troupe_err_t trp_status_show(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* The views point into the cursor. */
trp_durable_consumer_status_t trp_status_describe(const trp_durable_topic_t *topic, trp_cursor_t *cursor);

#endif
