/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A consumer on its topic's owner, the *cursor*: its window (window.h), and its waiting workers.
 *
 * Workers pull. A worker has one FETCH in flight, which carries its verdicts on the last batch and waits here for the
 * next. So the owner needs to know no worker across a move or a crash.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_CONSUMER_CURSOR_H
#define TROUPE_DURABLE_OWNER_CONSUMER_CURSOR_H

#include "durable/owner/log.h"

/* Takes any cell of a cursor at the load. */
troupe_err_t trp_durable_cursor_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);
/* Answers the waiting workers, so that they ask the next owner, and frees all cursors. */
void trp_durable_cursors_fini(trp_durable_topic_t *topic);

/* Handles a request that names a consumer, other than a RESEND. */
troupe_err_t trp_durable_cursor_receive(trp_durable_topic_t *topic, const trp_durable_frame_t *frame);
/* Gives a new entry to the consumers that have caught up. Follow it with trp_durable_cursors_serve. */
troupe_err_t trp_durable_cursors_offer(trp_durable_topic_t *topic, const trp_durable_entry_t *entry);
/* Delivers what is due to the waiting workers of all consumers. */
troupe_err_t trp_durable_cursors_serve(trp_durable_topic_t *topic);

bool trp_durable_cursor_exists(const trp_durable_topic_t *topic, trp_view_t name);
/* Whether any consumer has entries to finish. */
bool trp_durable_cursors_lag(const trp_durable_topic_t *topic);
/* Whether that entry is a job that still waits for its first worker. False for 0. */
bool trp_durable_cursors_await(const trp_durable_topic_t *topic, uint64_t seq);
/* If finished entries are to be removed, tells retention which ones all consumers have finished. Call it whenever that may
 * have changed. */
troupe_err_t trp_durable_cursors_trim(trp_durable_topic_t *topic);
/* Adds an item for each consumer to the answer to an INFO or an INSPECT. */
troupe_err_t trp_durable_cursors_describe(trp_durable_topic_t *topic, bool has_status);
/* After a purge: drops the copies of removed entries. Follow it with trp_durable_cursors_serve. */
void trp_durable_cursors_purge(trp_durable_topic_t *topic);
troupe_err_t trp_durable_cursors_delete(trp_durable_topic_t *topic);

/* After the last cell: restores the leases and the delays. ENOMEM. */
troupe_err_t trp_durable_cursors_start(trp_durable_topic_t *topic);

#endif
