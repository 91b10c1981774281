/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The store: the histories that a node keeps, within their own bounds and the node's.
 *
 *     topic -> history: epoch, seq 9, entries 7 - 8 - 9
 *                                             |   |   |
 *     all entries, as they came:    ... - x - 7 - 8 - y - 9       evicted from the left
 *
 * A history that was only asked for is *blank*. These have a bound of their own, so that asking
 * for any number of names pushes out nothing that was appended. Entries expire when their history
 * is used, so no timer runs. Pure: time and the seed of epochs come as arguments.
 *
 * Thread rule: a store belongs to its thread. */

#ifndef TROUPE_PUBSUB_HISTORY_STORE_H
#define TROUPE_PUBSUB_HISTORY_STORE_H

#include "base/list.h"
#include "base/random.h"
#include "base/table.h"
#include "pubsub/history/history_wire.h"

/* A list of histories, the least recently used first. */
typedef struct trp_history_store_lru {
    trp_list_t histories;
    uint32_t len;
} trp_history_store_lru_t;

typedef struct trp_history {
    trp_table_entry_t by_topic;
    trp_list_link_t by_use;
    trp_history_store_lru_t *lru;
    trp_list_t entries;
    uint32_t len;
    size_t size;
    troupe_history_position_t head; /* The position of the last entry, even if that was evicted. */
    troupe_history_retention_t retention;
    uint64_t rival;   /* For the history owner: the node that was last told to yield it. */
    trp_view_t topic; /* Lies behind the struct. */
} trp_history_t;

typedef struct trp_history_store_options {
    uint64_t seed;
    uint64_t size_max;      /* The bytes of all entries. */
    uint32_t histories_max; /* Not 0. Blank histories have the same limit. */
    /* A history is removed, or evicted. */
    void (*removed)(void *context, trp_view_t topic);
    void *context;
} trp_history_store_options_t;

typedef struct trp_history_store {
    trp_history_store_options_t options;
    trp_random_t random;
    trp_table_t histories;
    trp_history_store_lru_t blank;
    trp_history_store_lru_t written;
    trp_list_t entries;
    uint64_t len;
    uint64_t size;
    uint64_t evicted;
} trp_history_store_t;

/* The newest entries of a history; valid until the store changes. */
typedef struct trp_excerpt {
    troupe_history_position_t start; /* Before the first. */
    trp_list_link_t *first;
    size_t size; /* Packed. */
} trp_excerpt_t;

void trp_history_store_init(trp_history_store_t *store, const trp_history_store_options_t *options);
/* Does not call `removed`. */
void trp_history_store_fini(trp_history_store_t *store);

/* NULL: there is none. */
trp_history_t *trp_history_store_find(const trp_history_store_t *store, trp_view_t topic);
trp_history_t *trp_history_store_any(const trp_history_store_t *store);

/* A blank history in a new epoch, for a topic that has none. ENOMEM. */
troupe_err_t trp_history_store_add(trp_history_store_t *store, trp_view_t topic, trp_history_t **ret_history);
void trp_history_store_remove(trp_history_store_t *store, trp_history_t *history);
/* Empties it, and begins a new epoch. */
void trp_history_store_renew(trp_history_store_t *store, trp_history_t *history);

/* Numbers the note's entries, and stores them under its retention. Without memory, an entry still gets its number,
 * and is evicted with all earlier ones. */
void trp_history_store_append(trp_history_store_t *store, trp_history_t *history, const trp_history_note_t *note,
                              uint64_t now);

/* Selects the entries after the position, or all if the position is of another epoch. Without a position, it selects
 * the `last` newest. */
trp_excerpt_t trp_history_store_excerpt(trp_history_store_t *store, trp_history_t *history,
                                        troupe_history_position_t after, uint64_t last, uint64_t now);
/* Packs its entries, with the ages that they have now. */
void trp_excerpt_write(const trp_excerpt_t *excerpt, uint64_t now, uint8_t *out);

#endif
