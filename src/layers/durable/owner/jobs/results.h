/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The results of jobs. Each is a cell of a shard that no entity loads, with the topic as its key:
 *
 *     name    the consumer's id 8 | the entry's number 8
 *     body    time | kind | the value, the error, or the number under which the job was resent
 *
 * A consumer gets a random id with its first results, so it never finds those of a deleted one. The window knows the
 * state of an unfinished job, and a RESULT for it waits in memory. So after a move or a crash, its sender only asks again.
 *
 * A sweep deletes the cells that have expired or have no consumer. Jobs end roughly in the order of their numbers, so it
 * leaves a consumer at the first page without such a cell.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_JOBS_RESULTS_H
#define TROUPE_DURABLE_OWNER_JOBS_RESULTS_H

#include "durable/owner/consumer/cursor_state.h"

void trp_results_init(trp_durable_topic_t *topic);
/* Fails the requests that are open, so that they ask the next owner. */
void trp_results_fini(trp_durable_topic_t *topic);

/* Takes a consumer's cell at the load. EBODY. */
troupe_err_t trp_results_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);
/* Takes a worker's option, of which 0 means no results. */
troupe_err_t trp_results_configure(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t age_ms);
/* For a deletion of the consumer. */
troupe_err_t trp_results_clear(trp_durable_topic_t *topic, trp_cursor_t *cursor);

/* Whether these settlements must wait, because they have values for which the store has no room.
 *
 * Only acknowledgements can empty a full queue, so values may use the store's reserve if they are no larger than their
 * entries. But a log shrinks only at its front. So the consumer then gets `is_short`, and begins only batches with the
 * oldest entry. Other values wait, unless that entry needs their worker. */
bool trp_results_lack_room(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_view_t settlements);

/* Call these in the callback that acknowledges or resends the job, or makes it a dead letter. `result` is that of the
 * settlement. */
troupe_err_t trp_results_note_done(trp_durable_topic_t *topic, const trp_cursor_t *cursor, uint64_t seq,
                                   trp_view_t result);
troupe_err_t trp_results_note_dead(trp_durable_topic_t *topic, const trp_cursor_t *cursor, uint64_t seq,
                                   trp_view_t error);
troupe_err_t trp_results_note_resent(trp_durable_topic_t *topic, trp_view_t consumer, uint64_t first_seq, uint64_t seq);

/* Answers the RESULT that is being handled, or lets it wait. */
troupe_err_t trp_results_receive(trp_durable_topic_t *topic, const trp_durable_frame_t *frame);
/* Answers the requests whose time is over. */
troupe_err_t trp_results_serve(trp_durable_topic_t *topic);
/* Handles an EXPIRE. */
troupe_err_t trp_results_sweep(trp_durable_topic_t *topic);

#endif
