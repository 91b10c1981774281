/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Moves waiting entries out of a full window, and back. The entry stays in the log, and its slot becomes a cell of the topic,
 * whose name sorts it:
 *
 *     w | the consumer's id 8 | r | due time 8 | number 8        a retry
 *     w | the consumer's id 8 | k | key's hash 8 | number 8      an entry that waits for its key
 *
 * The slot leaves or returns in the transaction that writes or deletes its cell. A load reads all cells once, and keeps only
 * their index (parked.h). A seek gives the consumer a new id, and a sweep deletes the cells that no index has.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_PARK_H
#define TROUPE_DURABLE_OWNER_PARK_H

#include "durable/owner/log.h"

#define TRP_PARK_READS_MAX 32u

typedef struct trp_cursor trp_cursor_t;

/* A page of cells that is being read. */
typedef struct trp_park_read {
    uint64_t key;   /* 0: the page has retries. */
    uint64_t first; /* The first number of the key's queue, or the first due time. */
    uint32_t len;
} trp_park_read_t;

typedef struct trp_park {
    bool is_allowed; /* The workers have chosen no window. */
    /* The window was found full at this time, with this `high`; 0: not yet. */
    uint64_t full_ns;
    uint64_t full_high;
    trp_park_read_t reads[TRP_PARK_READS_MAX];
    uint32_t reads_len;     /* The pages that are still to come, */
    uint32_t returning_len; /* and the places of the window that are kept for them. */
    uint32_t due_len;       /* The retries that were due in the last page. */
    uint64_t stored_id;     /* These two are in the consumer's cell of that purpose. */
    uint64_t stored_skipped;
} trp_park_t;

/* Takes a cell of either kind at the load. EBODY, ENOMEM. */
troupe_err_t trp_park_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);

/* Call it after the waiting workers were served. Parks entries if some workers are still idle, and starts to read those that
 * can return. `wake_ns` is lowered to the next time at which either may be due. */
troupe_err_t trp_park_serve(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t *wake_ns);
/* Call it with each save of the window. */
troupe_err_t trp_park_save(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* For a seek or a deletion: drops all parked entries, and the pages in flight. */
troupe_err_t trp_park_clear(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* Starts to delete the cells that no consumer needs, if there may be any. */
troupe_err_t trp_park_sweep(trp_durable_topic_t *topic);

#endif
