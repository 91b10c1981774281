/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A delayed entry is an append that the topic makes later. It waits as a cell of a shard that no entity loads, with the topic
 * as its key. Its name sorts it:
 *
 *     era 8 | due time 8 | serial 8
 *
 * One durable timer stands for the first cell. The topic then deletes the due cells in the transaction that appends their
 * entries, so each moves exactly once. Deleting the topic begins a new era, and the cells of earlier ones are dropped
 * whenever nothing is due.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_DELAYED_H
#define TROUPE_DURABLE_OWNER_DELAYED_H

#include "durable/owner/log.h"

/* Follow it with trp_durable_queue_save. */
troupe_err_t trp_durable_delayed_add(trp_durable_topic_t *topic, const trp_durable_new_entry_t *entry, uint64_t now_ms);
/* Starts to move the due entries to the log, or else to drop those of earlier eras. */
troupe_err_t trp_durable_delayed_release(trp_durable_topic_t *topic);

#endif
