/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Order by key. An item keeps a hash of its entry's key. It is *blocked* while an earlier item or postponed entry has
 * the same hash, so two keys with one hash only wait for each other. After a load, an item's key is unknown until its
 * entry is read, and blocks all later keys.
 *
 *     key       a  b  a  -  ?  c
 *     blocked         x        x
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_CONSUMER_KEYS_H
#define TROUPE_DURABLE_OWNER_CONSUMER_KEYS_H

#include "durable/owner/consumer/window.h"

static inline bool trp_keys_has_key(const trp_window_item_t *item)
{
    return item->key > TRP_WINDOW_KEY_NONE;
}

/* `key` may be empty. */
void trp_keys_note(trp_window_t *window, trp_window_item_t *item, trp_view_t key);
/* Sets `is_blocked` and `blocked_len`, and drops the copies of blocked entries while more than `size_max` bytes are loaded.
 * Returns the first item whose unknown key blocks another, or NULL. The keys of entries up to `expired` cannot be read. */
const trp_window_item_t *trp_keys_block(trp_window_t *window, uint64_t expired, size_t size_max);
/* Returns the first item of the key that has most of the items, or NULL if no key has over half of them. `ret_key` is empty
 * if none of its entries is in memory. */
const trp_window_item_t *trp_keys_find_majority(const trp_window_t *window, trp_view_t *ret_key);

#endif
