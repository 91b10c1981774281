/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The *queue cell*, which has a topic's state as a job queue, and the removal of finished entries.
 *
 * A consumer that starts behind the others counts the entries before its start as finished, although no worker may have had
 * them. So the topic keeps one range of such entries, and removes nothing from there on:
 *
 *     expired | some consumer has finished these | perhaps no worker has had these | later entries
 *                                          handled                           skipped
 *
 * The range shrinks while a consumer moves through it from its front.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_QUEUE_H
#define TROUPE_DURABLE_OWNER_QUEUE_H

#include "durable/owner/log.h"

#define TRP_DURABLE_QUEUE_CELL ((troupe_text_t){.data = "C", .size = 2}) /* With its zero byte. */

/* Writes the cell if it has changed. */
troupe_err_t trp_durable_queue_save(trp_durable_topic_t *topic);
/* Takes the cell, after the state cell. EBODY. */
troupe_err_t trp_durable_queue_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);
/* The topic is deleted, which voids its delayed entries and its setting. Follow it with trp_durable_queue_save. */
void trp_durable_queue_reset(trp_durable_topic_t *topic);

/* A new consumer starts after the entry `start`. The furthest of the others has finished the entries up to `highest`. */
troupe_err_t trp_durable_queue_note_start(trp_durable_topic_t *topic, uint64_t highest, uint64_t start);
/* A consumer's last finished entry has moved from `before` to `after`. */
troupe_err_t trp_durable_queue_note_progress(trp_durable_topic_t *topic, uint64_t before, uint64_t after);
/* The length of the range above. */
uint64_t trp_durable_queue_skipped_len(const trp_durable_topic_t *topic);
/* Has retention remove the entries up to `finished` soon, except from that range on. It replaces the last such number. */
troupe_err_t trp_durable_queue_trim(trp_durable_topic_t *topic, uint64_t finished);

#endif
