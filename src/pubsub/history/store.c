/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Stores and evicts entries. Only a history's oldest entry is evicted, so the rest has no holes. */

#include "pubsub/history/store.h"

#include "base/clock.h"
#include "base/number.h"

typedef struct kept {
    trp_list_link_t in_history;
    trp_list_link_t in_store;
    trp_history_t *history;
    /* Modulo 2^64, because a transferred entry may be older than this node's clock. */
    uint64_t born;
    size_t size;
    uint8_t packed[];
} kept_t;

/* ---- entries --------------------------------------------------------------------------------- */

static kept_t *kept_at(trp_list_link_t *link)
{
    return TRP_CONTAINER_OF(link, kept_t, in_history);
}

static uint32_t kept_age_ms(const kept_t *kept, uint64_t now)
{
    return (uint32_t)trp_min((now - kept->born) / TRP_NS_PER_MS, UINT32_MAX);
}

static bool store_push(trp_history_store_t *store, trp_history_t *history, const trp_history_entry_t *entry,
                       uint64_t now)
{
    size_t size = trp_history_entry_size(entry);
    kept_t *kept = trp_alloc(sizeof(*kept) + size);
    if (kept == nullptr) {
        return false;
    }

    *kept = (kept_t){.history = history, .born = now - entry->age_ms * TRP_NS_PER_MS, .size = size};
    (void)trp_history_entry_write(entry, kept->packed);

    trp_list_push_back(&history->entries, &kept->in_history);
    trp_list_push_back(&store->entries, &kept->in_store);
    history->len++;
    history->size += sizeof(*kept) + size;
    store->len++;
    store->size += sizeof(*kept) + size;
    return true;
}

static void store_pop(trp_history_store_t *store, trp_history_t *history)
{
    trp_list_link_t *oldest = trp_list_pop_front(&history->entries);
    TRP_ASSERT(oldest != nullptr);

    kept_t *kept = kept_at(oldest);
    trp_list_remove(&kept->in_store);
    history->len--;
    history->size -= sizeof(*kept) + kept->size;
    store->len--;
    store->size -= sizeof(*kept) + kept->size;
    trp_free(kept);
}

static void store_clear(trp_history_store_t *store, trp_history_t *history)
{
    while (history->len > 0) {
        store_pop(store, history);
    }
}

/* ---- bounds ---------------------------------------------------------------------------------- */

/* Whether the oldest entry is beyond the retention. */
static bool history_has_excess(const trp_history_t *history, uint64_t now)
{
    const troupe_history_retention_t *bounds = &history->retention;
    const size_t size_max = trp_or(bounds->size_max, TROUPE_HISTORY_SIZE_MAX);
    if (history->len > 1 && (history->len > bounds->len_max || history->size > size_max)) {
        return true;
    }
    return history->len > 0 && bounds->age_max_ms != 0 &&
           kept_age_ms(kept_at(history->entries.head.next), now) >= bounds->age_max_ms;
}

static void store_trim(trp_history_store_t *store, trp_history_t *history, uint64_t now)
{
    while (history_has_excess(history, now)) {
        store_pop(store, history);
    }

    while (store->size > store->options.size_max) {
        const kept_t *oldest = TRP_CONTAINER_OF(store->entries.head.next, kept_t, in_store);
        if (!history_has_excess(oldest->history, now)) {
            store->evicted++;
        }
        store_pop(store, oldest->history);
    }
}

static void store_lru_add(trp_history_store_t *store, trp_history_t *history)
{
    trp_history_store_lru_t *lru = history->head.seq == 0 ? &store->blank : &store->written;
    if (lru->len == store->options.histories_max) {
        trp_history_t *idle = TRP_CONTAINER_OF(lru->histories.head.next, trp_history_t, by_use);
        store->evicted += idle->len;
        trp_history_store_remove(store, idle);
    }

    trp_list_push_back(&lru->histories, &history->by_use);
    lru->len++;
    history->lru = lru;
}

static void store_lru_remove(trp_history_t *history)
{
    trp_list_remove(&history->by_use);
    history->lru->len--;
}

/* Marks the history as most recently used, and enforces all bounds. */
static void store_touch(trp_history_store_t *store, trp_history_t *history, uint64_t now)
{
    store_lru_remove(history);
    store_lru_add(store, history);
    store_trim(store, history, now);
}

/* ---- histories ------------------------------------------------------------------------------- */

static trp_history_t *history_at(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OR_NULL(entry, trp_history_t, by_topic);
}

static void store_free(trp_history_store_t *store, trp_history_t *history)
{
    store_clear(store, history);
    store_lru_remove(history);
    trp_table_remove(&store->histories, &history->by_topic);
    trp_free(history);
}

void trp_history_store_init(trp_history_store_t *store, const trp_history_store_options_t *options)
{
    TRP_ASSERT(options->histories_max > 0);

    *store = (trp_history_store_t){.options = *options};
    trp_random_seed(&store->random, options->seed);

    /* The LRU lists bound it. */
    trp_table_init(&store->histories, trp_random_next(&store->random), UINT32_MAX);
    trp_list_init(&store->blank.histories);
    trp_list_init(&store->written.histories);
    trp_list_init(&store->entries);
}

void trp_history_store_fini(trp_history_store_t *store)
{
    TRP_TABLE_FOREACH (entry, &store->histories) {
        store_free(store, history_at(entry));
    }
    trp_table_fini(&store->histories);
}

trp_history_t *trp_history_store_find(const trp_history_store_t *store, trp_view_t topic)
{
    return history_at(trp_table_find(&store->histories, topic.data, topic.size));
}

trp_history_t *trp_history_store_any(const trp_history_store_t *store)
{
    return history_at(trp_table_first(&store->histories));
}

troupe_err_t trp_history_store_add(trp_history_store_t *store, trp_view_t topic, trp_history_t **ret_history)
{
    trp_history_t *history = trp_calloc(1, sizeof(*history) + topic.size);
    if (history == nullptr) {
        return TROUPE_ENOMEM;
    }

    history->topic = trp_view_make(memcpy(history + 1, topic.data, topic.size), topic.size);
    troupe_err_t err = trp_table_add(&store->histories, &history->by_topic, history->topic.data, topic.size);
    if (err != TROUPE_OK) {
        trp_free(history);
        return err;
    }

    trp_list_init(&history->entries);
    trp_history_store_renew(store, history);
    store_lru_add(store, history);
    *ret_history = history;
    return TROUPE_OK;
}

void trp_history_store_remove(trp_history_store_t *store, trp_history_t *history)
{
    store->options.removed(store->options.context, history->topic);
    store_free(store, history);
}

void trp_history_store_renew(trp_history_store_t *store, trp_history_t *history)
{
    store_clear(store, history);
    history->head.epoch = 1 + trp_random_below(&store->random, UINT64_MAX);
    history->head.seq = 0;
}

void trp_history_store_append(trp_history_store_t *store, trp_history_t *history, const trp_history_note_t *note,
                              uint64_t now)
{
    trp_view_t entries = note->entries;
    trp_history_entry_t entry;
    while (trp_history_entry_take(&entries, &entry)) {
        history->head.seq++;
        if (!store_push(store, history, &entry, now)) {
            store->evicted += history->len + 1;
            store_clear(store, history);
        }
    }

    history->retention = note->retention;
    store_touch(store, history, now);
}

/* ---- excerpts -------------------------------------------------------------------------------- */

static uint64_t history_len_after(const trp_history_t *history, troupe_history_position_t after)
{
    if (after.epoch != history->head.epoch || after.seq > history->head.seq) {
        return history->len;
    }
    return history->head.seq - after.seq;
}

trp_excerpt_t trp_history_store_excerpt(trp_history_store_t *store, trp_history_t *history,
                                        troupe_history_position_t after, uint64_t last, uint64_t now)
{
    store_touch(store, history, now);

    uint64_t wanted = last;
    if (after.epoch != 0) {
        wanted = history_len_after(history, after);
    }

    trp_excerpt_t excerpt = {.start = history->head, .first = &history->entries.head};
    for (uint32_t i = 0; i < wanted && i < history->len; i++) {
        excerpt.start.seq--;
        excerpt.first = excerpt.first->prev;
        excerpt.size += kept_at(excerpt.first)->size;
    }

    return excerpt;
}

void trp_excerpt_write(const trp_excerpt_t *excerpt, uint64_t now, uint8_t *out)
{
    const uint8_t *end = out + excerpt->size;
    for (trp_list_link_t *link = excerpt->first; out < end; link = link->next) {
        const kept_t *kept = kept_at(link);
        trp_view_t packed = trp_view_make(kept->packed, kept->size);
        trp_history_entry_t entry;
        bool is_whole = trp_history_entry_take(&packed, &entry);
        TRP_ASSERT(is_whole);

        entry.age_ms = kept_age_ms(kept, now);
        out = trp_history_entry_write(&entry, out);
    }
}
