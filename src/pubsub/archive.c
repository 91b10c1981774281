/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keeping entries, and giving them up: always a history's oldest, so that the rest has no holes. */

#include "pubsub/archive.h"

#include "base/clock.h"

typedef struct kept {
    trp_node_link_t in_history;
    trp_node_link_t in_archive;
    trp_history_t *history;
    uint64_t born; /* Modulo 2^64: one that was handed over may be older than this node's clock. */
    size_t size;
    uint8_t packed[];
} kept_t;

/* ---- entries --------------------------------------------------------------------------------- */

static kept_t *kept_at(trp_node_link_t *link)
{
    return TRP_CONTAINER_OF(link, kept_t, in_history);
}

static uint32_t kept_age_ms(const kept_t *kept, uint64_t now)
{
    uint64_t age_ms = (now - kept->born) / TRP_NS_PER_MS;
    return age_ms < UINT32_MAX ? (uint32_t)age_ms : UINT32_MAX;
}

static bool archive_push(trp_archive_t *archive, trp_history_t *history,
                         const trp_history_entry_t *entry, uint64_t now)
{
    size_t size = trp_history_entry_size(entry);
    kept_t *kept = trp_alloc(sizeof(*kept) + size);
    if (kept == NULL) {
        return false;
    }
    *kept = (kept_t){.history = history, .born = now - entry->age_ms * TRP_NS_PER_MS, .size = size};
    (void)trp_history_entry_write(entry, kept->packed);
    trp_list_push_back(&history->entries, &kept->in_history);
    trp_list_push_back(&archive->entries, &kept->in_archive);
    history->len++;
    history->size += sizeof(*kept) + size;
    archive->len++;
    archive->size += sizeof(*kept) + size;
    return true;
}

static void archive_pop(trp_archive_t *archive, trp_history_t *history)
{
    trp_node_link_t *oldest = trp_list_pop_front(&history->entries);
    TRP_ASSERT(oldest != NULL);
    kept_t *kept = kept_at(oldest);
    trp_list_remove(&kept->in_archive);
    history->len--;
    history->size -= sizeof(*kept) + kept->size;
    archive->len--;
    archive->size -= sizeof(*kept) + kept->size;
    trp_free(kept);
}

static void archive_clear(trp_archive_t *archive, trp_history_t *history)
{
    while (history->len > 0) {
        archive_pop(archive, history);
    }
}

/* ---- bounds ---------------------------------------------------------------------------------- */

/* Whether the oldest entry is beyond the retention. */
static bool history_has_excess(const trp_history_t *history, uint64_t now)
{
    const troupe_history_retention_t *bounds = &history->retention;
    size_t size_max = bounds->size_max != 0 ? bounds->size_max : TROUPE_HISTORY_SIZE_MAX;
    if (history->len > 1 && (history->len > bounds->len_max || history->size > size_max)) {
        return true;
    }
    return history->len > 0 && bounds->age_max_ms != 0 &&
           kept_age_ms(kept_at(history->entries.head.next), now) >= bounds->age_max_ms;
}

static void archive_trim(trp_archive_t *archive, trp_history_t *history, uint64_t now)
{
    while (history_has_excess(history, now)) {
        archive_pop(archive, history);
    }
    while (archive->size > archive->options.size_max) {
        const kept_t *oldest = TRP_CONTAINER_OF(archive->entries.head.next, kept_t, in_archive);
        archive->evicted += history_has_excess(oldest->history, now) ? 0 : 1;
        archive_pop(archive, oldest->history);
    }
}

static void archive_shelve(trp_archive_t *archive, trp_history_t *history)
{
    trp_archive_shelf_t *shelf = history->head.seq == 0 ? &archive->blank : &archive->written;
    if (shelf->len == archive->options.histories_max) {
        trp_history_t *idle = TRP_CONTAINER_OF(shelf->histories.head.next, trp_history_t, by_use);
        archive->evicted += idle->len;
        trp_archive_remove(archive, idle);
    }
    trp_list_push_back(&shelf->histories, &history->by_use);
    shelf->len++;
    history->shelf = shelf;
}

static void archive_unshelve(trp_history_t *history)
{
    trp_list_remove(&history->by_use);
    history->shelf->len--;
}

/* The history is being used: all bounds hold afterwards, and it is the last to be evicted. */
static void archive_touch(trp_archive_t *archive, trp_history_t *history, uint64_t now)
{
    archive_unshelve(history);
    archive_shelve(archive, history);
    archive_trim(archive, history, now);
}

/* ---- histories ------------------------------------------------------------------------------- */

static trp_history_t *history_at(trp_table_entry_t *entry)
{
    return entry != NULL ? TRP_CONTAINER_OF(entry, trp_history_t, by_topic) : NULL;
}

static void archive_free(trp_archive_t *archive, trp_history_t *history)
{
    archive_clear(archive, history);
    archive_unshelve(history);
    trp_table_remove(&archive->histories, &history->by_topic);
    trp_free(history);
}

void trp_archive_init(trp_archive_t *archive, const trp_archive_options_t *options)
{
    TRP_ASSERT(options->histories_max > 0);
    *archive = (trp_archive_t){.options = *options};
    trp_random_seed(&archive->random, options->seed);
    /* The shelves bound it. */
    trp_table_init(&archive->histories, trp_random_next(&archive->random), UINT32_MAX);
    trp_list_init(&archive->blank.histories);
    trp_list_init(&archive->written.histories);
    trp_list_init(&archive->entries);
}

void trp_archive_fini(trp_archive_t *archive)
{
    TRP_TABLE_FOREACH (entry, &archive->histories) {
        archive_free(archive, history_at(entry));
    }
    trp_table_fini(&archive->histories);
}

trp_history_t *trp_archive_find(const trp_archive_t *archive, trp_view_t topic)
{
    return history_at(trp_table_find(&archive->histories, topic.data, topic.size));
}

trp_history_t *trp_archive_any(const trp_archive_t *archive)
{
    return history_at(trp_table_first(&archive->histories));
}

troupe_err_t trp_archive_add(trp_archive_t *archive, trp_view_t topic, trp_history_t **ret_history)
{
    trp_history_t *history = trp_calloc(1, sizeof(*history) + topic.size);
    if (history == NULL) {
        return TROUPE_ENOMEM;
    }
    history->topic = trp_view_make(memcpy(history + 1, topic.data, topic.size), topic.size);
    troupe_err_t err =
        trp_table_add(&archive->histories, &history->by_topic, history->topic.data, topic.size);
    if (err != TROUPE_OK) {
        trp_free(history);
        return err;
    }
    trp_list_init(&history->entries);
    trp_archive_renew(archive, history);
    archive_shelve(archive, history);
    *ret_history = history;
    return TROUPE_OK;
}

void trp_archive_remove(trp_archive_t *archive, trp_history_t *history)
{
    archive->options.removed(archive->options.context, history->topic);
    archive_free(archive, history);
}

void trp_archive_renew(trp_archive_t *archive, trp_history_t *history)
{
    archive_clear(archive, history);
    history->head.epoch = 1 + trp_random_below(&archive->random, UINT64_MAX);
    history->head.seq = 0;
}

void trp_archive_append(trp_archive_t *archive, trp_history_t *history, const trp_note_t *note,
                        uint64_t now)
{
    trp_view_t entries = note->entries;
    trp_history_entry_t entry;
    while (trp_history_entry_take(&entries, &entry)) {
        history->head.seq++;
        if (!archive_push(archive, history, &entry, now)) {
            archive->evicted += history->len + 1;
            archive_clear(archive, history);
        }
    }
    history->retention = note->retention;
    archive_touch(archive, history, now);
}

/* ---- excerpts -------------------------------------------------------------------------------- */

static uint64_t history_len_after(const trp_history_t *history, troupe_history_position_t after)
{
    bool is_known = after.epoch == history->head.epoch && after.seq <= history->head.seq;
    return is_known ? history->head.seq - after.seq : history->len;
}

trp_excerpt_t trp_archive_excerpt(trp_archive_t *archive, trp_history_t *history,
                                  troupe_history_position_t after, uint64_t last, uint64_t now)
{
    archive_touch(archive, history, now);
    uint64_t wanted = after.epoch != 0 ? history_len_after(history, after) : last;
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
    for (trp_node_link_t *link = excerpt->first; out < end; link = link->next) {
        const kept_t *kept = kept_at(link);
        trp_view_t packed = trp_view_make(kept->packed, kept->size);
        trp_history_entry_t entry;
        bool is_whole = trp_history_entry_take(&packed, &entry);
        TRP_ASSERT(is_whole);
        entry.age_ms = kept_age_ms(kept, now);
        out = trp_history_entry_write(&entry, out);
    }
}
