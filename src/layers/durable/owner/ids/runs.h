/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A *run* holds some 65,536 ids that have left memory. Ids are random, so a cell for each would cost a read and a write
 * at a random place of the database. A run is written at once instead, and is seldom read:
 *
 *     i | position        loaded: the time of its last record, and a Bloom filter of two bytes for each id
 *     255 | position | n  not loaded: the *page* of the records whose key begins with the byte n
 *
 * The position is that of the last block in the run.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_IDS_RUNS_H
#define TROUPE_DURABLE_OWNER_IDS_RUNS_H

#include "durable/owner/log.h"
#include "entity/state/journal.h"

/* Marks the serial of a delayed entry, which stands in a record for the number that the entry does not have yet. */
constexpr uint64_t TRP_IDS_DELAYED = UINT64_C(1) << 63;

typedef struct trp_ids_record {
    uint64_t key; /* 0: the entry has no id. */
    uint64_t check;
    uint64_t seq;
    uint64_t time_ms;
    uint64_t content; /* 0 in stores of 0.9 and earlier, and then it matches any content. */
} trp_ids_record_t;

/* Takes a run's first cell at the load. EBODY, ENOMEM. */
troupe_err_t trp_runs_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);
void trp_runs_fini(trp_durable_topic_t *topic);

/* Stores the records as a run. Its position must be above that of all others. */
troupe_err_t trp_runs_add(trp_durable_topic_t *topic, uint64_t position, const trp_ids_record_t *records, size_t len);
/* Deletes the oldest runs if they have expired, and sets the timer of the ids for the next. */
troupe_err_t trp_runs_expire(trp_durable_topic_t *topic);

/* Starts to read each page that may have the id, unless it is in `pages` already, and adds it there. */
troupe_err_t trp_runs_read(trp_durable_topic_t *topic, const trp_ids_record_t *id, trp_map_t *pages,
                           trp_journal_page_fn fn, void *context);
bool trp_runs_is_page(const troupe_store_row_t *cell);
/* Takes a record off a page's body. False: there is none. */
bool trp_runs_take_record(trp_view_t *page, trp_ids_record_t *ret_record);

#endif
