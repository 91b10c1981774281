/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The ids of a topic's entries of the last hour. An id is a *record* of two hashes of the id, a hash of the entry's
 * content, the entry's number and the time. The records that one callback adds form a *block*, which is one cell.
 *
 * Memory has the newest blocks. If there are too many ids, the oldest blocks are *spilled* into a run (runs.h). For the
 * following hour, a *lookup* must read those ids of a request that a run may have, before the request is handled.
 * Stores of 0.10 have a cell for each spilled record instead, which a lookup reads too.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_IDS_IDS_H
#define TROUPE_DURABLE_OWNER_IDS_IDS_H

#include "durable/owner/ids/runs.h"

void trp_ids_init(trp_durable_topic_t *topic);
void trp_ids_fini(trp_durable_topic_t *topic);
/* Takes a cell of either kind at the load. EBODY, ENOMEM. */
troupe_err_t trp_ids_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);

/* The record for the entry, without a number and a time. */
trp_ids_record_t trp_ids_describe(const trp_durable_new_entry_t *entry);
/* Turns the record of a delayed entry into the one for its end of the delay, which only an equal entry can match. */
trp_ids_record_t trp_ids_when_due(trp_ids_record_t record);

/* The stored record with that id, or NULL. It is valid until the next change of the ids. */
const trp_ids_record_t *trp_ids_find(const trp_durable_topic_t *topic, const trp_ids_record_t *id);
/* Stores the record, unless it has no id. Follow the last one with trp_ids_save. */
troupe_err_t trp_ids_add(trp_durable_topic_t *topic, trp_ids_record_t record, uint64_t seq);
/* Writes the new block, and removes or spills some old ones. */
troupe_err_t trp_ids_save(trp_durable_topic_t *topic);
/* Deletes the spilled records that have expired, or starts to. */
troupe_err_t trp_ids_sweep(trp_durable_topic_t *topic);

/* ---- lookups --------------------------------------------------------------------------------- */

typedef struct trp_ids_lookup trp_ids_lookup_t;
/* Handles the request. During the call, trp_ids_find also finds what the lookup has read. */
typedef troupe_err_t (*trp_ids_request_fn)(trp_durable_topic_t *topic, troupe_ref_t asker, trp_view_t request);

/* Whether memory may lack some ids of the last hour. */
bool trp_ids_need_lookup(const trp_durable_topic_t *topic);
/* Whether so many requests wait for their lookups that further ones must be refused. */
bool trp_ids_are_busy(const trp_durable_topic_t *topic);
/* Copies the request. The topic owns the lookup. ENOMEM. */
troupe_err_t trp_ids_lookup_begin(trp_durable_topic_t *topic, troupe_ref_t asker, trp_view_t request,
                                  trp_ids_request_fn fn, trp_ids_lookup_t **ret_lookup);
troupe_err_t trp_ids_lookup_add(trp_durable_topic_t *topic, trp_ids_lookup_t *lookup,
                                const trp_durable_new_entry_t *entry);
/* Calls `fn` when all ids are read, which may be now. */
troupe_err_t trp_ids_lookup_end(trp_durable_topic_t *topic, trp_ids_lookup_t *lookup);

#endif
