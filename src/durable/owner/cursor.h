/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A consumer on its topic's owner: the *cursor*, and a window of slots after it.
 *
 *     finished | done  held  waiting  done  ready | not loaded
 *          cursor                              loaded
 *
 * Workers pull. A worker has one FETCH under way, which carries its verdicts on the last batch and waits here for the
 * next. So the owner needs to know no worker across a move or a crash.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_CURSOR_H
#define TROUPE_DURABLE_OWNER_CURSOR_H

#include "durable/owner/log.h"

/* Takes a cursor's cell at the load. */
troupe_err_t trp_durable_cursor_restore(trp_durable_topic_t *topic, trp_view_t name,
                                        trp_view_t body);
/* Answers the waiting workers, so that they ask the next owner, and frees all cursors. */
void trp_durable_cursors_fini(trp_durable_topic_t *topic);

/* Handles a FETCH, a SEEK or a DELETE. */
troupe_err_t trp_durable_cursor_receive(trp_durable_topic_t *topic,
                                        const trp_durable_frame_t *frame);
/* Gives a new entry to the consumers that have caught up. Follow it with trp_durable_cursors_serve. */
troupe_err_t trp_durable_cursors_offer(trp_durable_topic_t *topic,
                                       const trp_durable_entry_t *entry);
/* Delivers what is due to the waiting workers of all consumers. */
troupe_err_t trp_durable_cursors_serve(trp_durable_topic_t *topic);

#endif
