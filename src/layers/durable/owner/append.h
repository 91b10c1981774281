/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* All that belongs to the append of an entry: its id, its row, and the consumers and followers that wait for it.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_APPEND_H
#define TROUPE_DURABLE_OWNER_APPEND_H

#include "durable/owner/log.h"

/* Appends the entry, or makes it wait for its delay, unless its id is in use. Follow the last one with
 * trp_durable_append_finish. */
troupe_err_t trp_durable_append(trp_durable_topic_t *topic, const trp_durable_new_entry_t *entry, uint64_t now_ms,
                                trp_durable_receipt_t *ret_receipt);
/* The same for a delayed entry that is due, and whose cell is deleted. */
troupe_err_t trp_durable_append_due(trp_durable_topic_t *topic, trp_durable_new_entry_t entry, uint64_t now_ms);

/* The numbers that the next entry and the next delayed one get. */
typedef struct trp_durable_next {
    uint64_t seq;
    uint64_t serial;
} trp_durable_next_t;

/* Finds the receipt that the entry has got, for a batch that is sent again. `next` is as before the entry, and is
 * advanced. */
trp_durable_receipt_t trp_durable_append_recall(const trp_durable_topic_t *topic, const trp_durable_new_entry_t *entry,
                                                trp_durable_next_t *next);
/* Writes the topic's cells, and serves its consumers and followers. */
troupe_err_t trp_durable_append_finish(trp_durable_topic_t *topic);

#endif
