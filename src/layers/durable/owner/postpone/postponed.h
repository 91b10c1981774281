/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The index of a consumer's *postponed* entries, which have left the window to wait for a retry or for their key. Their
 * items are cells in the store (postpone.h). Memory has a bit for each entry, and a record for each key.
 *
 * The unfinished entries of one key lie in this order, and any part may be empty:
 *
 *     a postponed retry, or items in the window | the key's postponed *queue* | newer items in the window
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_POSTPONE_POSTPONED_H
#define TROUPE_DURABLE_OWNER_POSTPONE_POSTPONED_H

#include "base/list.h"
#include "base/number.h"
#include "durable/owner/postpone/seq_set.h"

/* The postponed entries that wait for one key. None lies outside `first` to `last`. */
typedef struct trp_postponed_queue {
    trp_list_link_t ready;
    uint64_t key;
    uint64_t first;
    uint64_t last;
} trp_postponed_queue_t;

typedef struct trp_postponed {
    uint64_t id;      /* Begins the names of the cells; 0: there are none. */
    uint64_t skipped; /* The entries up to this one have expired, though their cells may be left. */
    trp_seq_set_t retries;
    trp_seq_set_t blocked;
    trp_map_t retry_of_key; /* The number of the key's first entry, if that is a postponed retry. */
    trp_map_t queue_of_key;
    trp_list_t ready; /* The queues whose key may be free. */
    uint64_t due_ms;  /* No retry is due earlier, except in a page that is being read. */
    bool has_dropped; /* Entries have gone without their cells. */
} trp_postponed_t;

static inline uint64_t trp_postponed_len(const trp_postponed_t *postponed)
{
    return postponed->retries.len + postponed->blocked.len;
}

/* UINT64_MAX: no entry is postponed. */
static inline uint64_t trp_postponed_lowest(const trp_postponed_t *postponed)
{
    return trp_min(trp_seq_set_lowest(&postponed->retries), trp_seq_set_lowest(&postponed->blocked));
}

void trp_postponed_init(trp_postponed_t *postponed);
void trp_postponed_fini(trp_postponed_t *postponed);

/* `key` is a hash, or 0 for a retry without a key. ENOMEM. */
troupe_err_t trp_postponed_add_retry(trp_postponed_t *postponed, uint64_t seq, uint64_t key, uint64_t due_ms);
troupe_err_t trp_postponed_add_blocked(trp_postponed_t *postponed, uint64_t seq, uint64_t key);
/* These take an entry that returns to the window. A queue's entries return in order. False: the entry is not postponed. */
bool trp_postponed_take_retry(trp_postponed_t *postponed, uint64_t seq, uint64_t key);
bool trp_postponed_take_blocked(trp_postponed_t *postponed, uint64_t seq, uint64_t key);

/* Whether an earlier entry with that key may be postponed. */
bool trp_postponed_blocks(const trp_postponed_t *postponed, uint64_t seq, uint64_t key);
/* An entry with that key has finished, so the key's queue may go on. */
void trp_postponed_wake(trp_postponed_t *postponed, uint64_t key);

/* Drops the entries up to `expired`, and returns how many there were. */
uint64_t trp_postponed_skip(trp_postponed_t *postponed, uint64_t expired);

#endif
