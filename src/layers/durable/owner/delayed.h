/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A delayed entry is an append that the topic makes later. It waits as a cell of a shard that no entity loads, with the topic
 * as its key. Its name sorts it:
 *
 *     era 8 | due time 8 | serial 8
 *
 * One durable timer stands for the first cell. The topic then deletes the due cells in the transaction that appends their
 * entries, so each moves exactly once. Deleting the topic begins a new era, and a sweep drops the cells of earlier ones.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_DELAYED_H
#define TROUPE_DURABLE_OWNER_DELAYED_H

#include "durable/owner/log.h"

enum { TRP_DELAYED_ERA = 0, TRP_DELAYED_DUE = 8, TRP_DELAYED_SERIAL = 16, TRP_DELAYED_NAME_SIZE = 24 };

/* If the owner ends during a read, the topic may move no row yet, or a page is corrupt. */
constexpr uint64_t TRP_DELAYED_RETRY_MS = 10000;

/* The row's name points into `name`. */
troupe_store_row_t trp_durable_delayed_row(const trp_durable_topic_t *topic, uint64_t era, uint64_t due_ms,
                                           uint64_t serial, uint8_t name[TRP_DELAYED_NAME_SIZE]);
/* Sets the timer for the next page. */
troupe_err_t trp_durable_delayed_schedule(trp_durable_topic_t *topic);

/* Follow it with trp_durable_queue_save. */
troupe_err_t trp_durable_delayed_add(trp_durable_topic_t *topic, const trp_durable_new_entry_t *entry, uint64_t now_ms);
/* In release.c: starts to move the due entries to the log, and to drop those of earlier eras. */
troupe_err_t trp_durable_delayed_release(trp_durable_topic_t *topic);

#endif
