/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the entries of a window that wait for their key. */

#include "durable/owner/consumer/keys.h"

constexpr uint64_t KEYS_HASH_MARK = UINT64_C(1) << 63; /* Keeps a hash apart from the values that are none. */
constexpr uint32_t KEYS_SET_LEN = 2 * TROUPE_CONSUMER_WINDOW_MAX;

void trp_keys_note(trp_window_t *window, trp_window_item_t *item, trp_view_t key)
{
    if (key.size == 0) {
        item->key = TRP_WINDOW_KEY_NONE;
        return;
    }

    item->key = trp_hash_bytes(key.data, key.size, 0) | KEYS_HASH_MARK;
    window->has_keys = true;
}

/* Returns whether the set had the hash before. The set is never more than half full. */
static bool keys_add(uint64_t set[KEYS_SET_LEN], uint64_t hash)
{
    size_t at = hash % KEYS_SET_LEN;
    while (set[at] != 0 && set[at] != hash) {
        at = (at + 1) % KEYS_SET_LEN;
    }

    const bool was_there = set[at] != 0;
    set[at] = hash;
    return was_there;
}

const trp_window_item_t *trp_keys_block(trp_window_t *window, uint64_t expired, size_t size_max)
{
    if (!window->has_keys) {
        return nullptr;
    }

    uint64_t seen[KEYS_SET_LEN] = {0};
    const size_t len = trp_min(trp_window_len(window), window->options.len);
    const trp_window_item_t *unknown = nullptr;
    const trp_window_item_t *blocking = nullptr;
    const bool has_postponed = trp_postponed_len(&window->postponed) > 0;
    window->blocked_len = 0;

    for (size_t i = 0; i < len; i++) {
        trp_window_item_t *item = &trp_window_items(window)[i];
        if (item->key == TRP_WINDOW_KEY_UNKNOWN && unknown == nullptr && item->seq > expired) {
            unknown = item;
        }
        if (!trp_keys_has_key(item)) {
            continue;
        }

        const bool follows_item = keys_add(seen, item->key) || unknown != nullptr;
        const bool must_wait =
            follows_item || (has_postponed && trp_postponed_blocks(&window->postponed, item->seq, item->key));
        blocking = unknown;
        item->is_blocked = must_wait && item->state == TRP_WINDOW_DUE;
        if (item->is_blocked) {
            window->blocked_len++;
        }

        if (item->is_blocked && window->loaded_size > size_max) {
            trp_window_unload(window, item);
        }
    }

    return blocking;
}

/* The majority vote of Boyer and Moore: if a key has over half of the items, it is the candidate in the end. */
const trp_window_item_t *trp_keys_find_majority(const trp_window_t *window, trp_view_t *ret_key)
{
    uint64_t candidate = 0;
    size_t lead = 0;
    TRP_WINDOW_FOREACH (item, window) {
        if (lead == 0) {
            candidate = item->key;
        }
        if (item->key == candidate) {
            lead++;
        } else {
            lead--;
        }
    }

    const trp_window_item_t *first = nullptr;
    size_t len = 0;
    *ret_key = trp_view_make("", 0);

    TRP_WINDOW_FOREACH (item, window) {
        if (item->key != candidate || !trp_keys_has_key(item)) {
            continue;
        }

        if (len == 0) {
            first = item;
        }
        len++;

        if (ret_key->size == 0 && item->entry != nullptr) {
            trp_durable_entry_t entry = *item->entry;
            const trp_durable_extras_t extras = trp_durable_unwrap(&entry);
            *ret_key = trp_durable_key(&extras);
        }
    }

    const bool has_majority = len > trp_window_len(window) / 2;
    return has_majority ? first : nullptr;
}
