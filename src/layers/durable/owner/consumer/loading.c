/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Copies entries into a consumer's window: new ones from memory, and the others by paged reads. */

#include "durable/owner/consumer/cursor.h"
#include "durable/owner/consumer/cursor_state.h"
#include "durable/owner/consumer/keys.h"
#include "entity/state/journal.h"

constexpr uint64_t LOADING_REREAD_NS = TRP_NS_PER_S;
constexpr uint32_t LOADING_GAP_MAX = 16; /* A page steps over so many entries to spare another read. */

static bool loading_has_room(const trp_cursor_t *cursor)
{
    const trp_window_t *window = &cursor->window;
    uint64_t outside_len = cursor->postponing.returning_len;
    if (!cursor->postponing.is_allowed) {
        outside_len = trp_postponed_len(&window->postponed);
    }
    return cursor->has_worker && trp_window_len(window) + outside_len < window->options.len &&
           window->loaded_size < TRP_CURSOR_LOADED_SIZE_MAX;
}

/* Notes the entry's key, and copies the entry into its item if it is wanted and fits. A resent dead letter is only for
 * its own consumer. */
static troupe_err_t loading_entry(const trp_durable_topic_t *topic, trp_cursor_t *cursor,
                                  const trp_durable_entry_t *entry)
{
    trp_window_t *window = &cursor->window;
    trp_window_item_t *item = nullptr;
    if (entry->seq <= window->high) {
        item = trp_window_find(window, entry->seq);
        if (item == nullptr || item->entry != nullptr) {
            return TROUPE_OK;
        }
    } else if (entry->seq != window->high + 1 || !loading_has_room(cursor)) {
        return TROUPE_OK;
    } else {
        item = trp_window_extend(window);
        if (item == nullptr) {
            return TROUPE_ENOMEM;
        }
    }

    trp_durable_entry_t inner = *entry;
    const trp_durable_extras_t extras = trp_durable_unwrap(&inner);
    trp_keys_note(window, item, trp_durable_key(&extras));

    const bool is_awaited = entry->seq == cursor->reading &&
                            (item->state == TRP_WINDOW_DEAD_LETTER || trp_window_is_due(item, troupe_now(topic->self)));
    if (trp_window_is_held(item) || (window->loaded_size >= TRP_CURSOR_LOADED_SIZE_MAX && !is_awaited)) {
        return TROUPE_OK;
    }
    if (inner.consumer.size == 0 || trp_view_equal(inner.consumer, cursor->gauge.consumer)) {
        return trp_window_load(window, item, entry);
    }

    if (window->missed_at == entry->seq) {
        window->missed_at++;
    }
    trp_window_finish(window, item);
    trp_window_compact(window);
    return TROUPE_OK;
}

static troupe_err_t loading_take_page(troupe_actor_t *self, void *state, trp_view_t rows, bool, void *context)
{
    trp_durable_topic_t *topic = state;
    trp_cursor_t *cursor = trp_cursor_find_id(topic, (uintptr_t)context);
    if (cursor == nullptr) {
        return TROUPE_OK;
    }

    const uint64_t expired = topic->entries.expired;
    trp_durable_entry_t entry;
    bool has_entry = trp_durable_log_take(&rows, &entry);
    const bool has_hole = cursor->reading > expired && (!has_entry || entry.seq != cursor->reading);
    trp_durable_log_note_read(topic, cursor->reading, !has_hole);
    cursor->unreadable = has_hole ? cursor->reading : 0;
    cursor->reread_ns = troupe_now(self) + LOADING_REREAD_NS;
    trp_window_skip(&cursor->window, expired);

    troupe_err_t err = TROUPE_OK;
    for (; err == TROUPE_OK && has_entry; has_entry = trp_durable_log_take(&rows, &entry)) {
        err = loading_entry(topic, cursor, &entry);
    }

    cursor->reading = 0;
    TROUPE_TRY(err);
    return cursor->on_pages(topic, cursor);
}

/* The length of a page that begins at the first of these items, and takes along the next ones that lack their entry. */
static uint64_t loading_page_len(const trp_window_item_t *items, size_t len)
{
    size_t last = 0;
    while (last + 1 < len) {
        const trp_window_item_t *next = &items[last + 1];
        if (next->entry != nullptr || next->is_blocked || next->seq - items[last].seq > LOADING_GAP_MAX) {
            break;
        }
        last++;
    }
    return trp_min(items[last].seq - items[0].seq + 1, TROUPE_CONSUMER_WINDOW_MAX);
}

/* Returns the first entry to read, or 0. Due items come before new entries. The first due item is read even if the
 * memory is full, because delivery cannot pass it. */
static uint64_t loading_plan_read(const trp_durable_topic_t *topic, const trp_cursor_t *cursor, uint64_t *ret_len)
{
    const trp_window_t *window = &cursor->window;
    const trp_window_item_t *items = trp_window_items(window);
    const uint64_t now = troupe_now(topic->self);
    const size_t len = trp_min(trp_window_len(window), window->options.len);

    bool is_first_due = true;
    for (size_t i = 0; i < len; i++) {
        if (!trp_window_is_due(&items[i], now)) {
            continue;
        }
        if (items[i].entry == nullptr) {
            *ret_len = loading_page_len(&items[i], len - i);
            const bool may_read = is_first_due || window->loaded_size < TRP_CURSOR_LOADED_SIZE_MAX;
            return may_read ? items[i].seq : 0;
        }
        is_first_due = false;
    }

    *ret_len = window->options.len - len;
    if (window->high < topic->entries.last && loading_has_room(cursor)) {
        return window->high + 1;
    }
    return 0;
}

troupe_err_t trp_cursor_read(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t first, uint64_t len)
{
    const size_t loaded_size = trp_min(cursor->window.loaded_size, TRP_CURSOR_LOADED_SIZE_MAX - 1);
    if (cursor->reading != 0 || (first == cursor->unreadable && troupe_now(topic->self) < cursor->reread_ns)) {
        return TROUPE_OK;
    }

    cursor->reading = first;
    const troupe_store_query_t query = {.range = TROUPE_STORE_LOG,
                                        .from = {.key = troupe_entity_self(topic->self).key, .seq = cursor->reading},
                                        .len_max = (uint32_t)len,
                                        .size_max = (uint32_t)(TRP_CURSOR_LOADED_SIZE_MAX - loaded_size)};

    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the context is a number, and is never followed. */
    return trp_journal_read_partly(topic->self, &query, loading_take_page, (void *)cursor->id);
}

/* Entries that wait for their key leave half of the memory to the others. */
const trp_window_item_t *trp_cursor_block(const trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const trp_window_item_t *unknown =
        trp_keys_block(&cursor->window, topic->entries.expired, TRP_CURSOR_LOADED_SIZE_MAX / 2);
    atomic_store(&cursor->gauge.waiting, trp_window_blocked_len(&cursor->window));
    return unknown;
}

troupe_err_t trp_cursor_fill(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const trp_window_item_t *unknown = trp_cursor_block(topic, cursor);
    /* An item that is due is read anyway. */
    if (unknown != nullptr && !trp_window_is_due(unknown, troupe_now(topic->self))) {
        TROUPE_TRY(trp_cursor_read(topic, cursor, unknown->seq, cursor->window.options.len));
    }

    if (cursor->reading != 0) {
        return TROUPE_OK;
    }

    uint64_t len = 0;
    const uint64_t first = loading_plan_read(topic, cursor, &len);
    if (first == 0) {
        return TROUPE_OK;
    }
    return trp_cursor_read(topic, cursor, first, len);
}

troupe_err_t trp_durable_cursors_offer(trp_durable_topic_t *topic, const trp_durable_entry_t *entry)
{
    TRP_LIST_FOREACH (link, &topic->cursors) {
        TROUPE_TRY(loading_entry(topic, TRP_CURSOR_OF(link), entry));
    }
    return TROUPE_OK;
}

void trp_durable_cursors_purge(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH (link, &topic->cursors) {
        TRP_WINDOW_FOREACH (item, &TRP_CURSOR_OF(link)->window) {
            if (item->seq <= topic->entries.expired) {
                if (trp_window_is_leased(item)) { /* A lease would outlast its row. */
                    trp_window_set_state(item, TRP_WINDOW_IN_BATCH);
                }
                trp_window_unload(&TRP_CURSOR_OF(link)->window, item);
            }
        }
    }
}
