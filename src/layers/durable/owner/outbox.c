/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads the outbox in pages. */

#include "durable/owner/outbox.h"

#include "base/bytes.h"
#include "base/clock.h"
#include "base/text.h"
#include "durable/owner/append.h"
#include "durable/owner/ids/ids.h"
#include "durable/owner/watch.h"
#include "entity/fence/rows.h"
#include "entity/state/journal.h"

constexpr uint32_t OUTBOX_PAGE_LEN = 1000;
constexpr uint32_t OUTBOX_PAGE_SIZE = 1024 * 1024;
/* Pages overlap by this time, so that they seldom begin too late for a busy source. */
constexpr uint64_t OUTBOX_OVERLAP_MS = 250;
constexpr size_t OUTBOX_SOURCES_MAX = 8192;
/* A callback takes no further cell after writing this. */
constexpr size_t OUTBOX_ROWS_SIZE_MAX = (size_t)2 * 1024 * 1024;

static bool outbox_take_item(trp_view_t *items, troupe_ref_t *ret_asker, trp_durable_new_entry_t *ret_entry)
{
    return trp_durable_take_numbers(items, (uint64_t *const[]){&ret_asker->node, &ret_asker->id}, 2) &&
           trp_durable_take_new_entry(items, ret_entry);
}

/* A cell that cannot be read stays in the outbox, and the later ones go on. */
static bool outbox_can_read(trp_durable_topic_t *topic, const troupe_store_row_t *cell)
{
    trp_view_t items = trp_durable_view(cell->body);
    troupe_ref_t asker;
    trp_durable_new_entry_t entry;
    bool is_good = true;
    while (is_good && items.size > 0) {
        is_good = outbox_take_item(&items, &asker, &entry);
    }

    if (!is_good) {
        char text[TRP_LOG_TEXT_SIZE_MAX / 2];
        trp_dispatcher_t *d = topic->self->dispatcher;
        TRP_LOG_LIMITED(d->runtime->log, &topic->log_limit, d->now, TROUPE_LOG_ENTITY, TROUPE_LOG_ERROR,
                        "outbox.unreadable", "topic=%s",
                        trp_text_escape(text, sizeof(text), cell->key.data, cell->key.size));
    }
    return is_good;
}

/* The entity has committed the entry, and may be gone. So a refused entry becomes a dead letter of no consumer. */
static troupe_err_t outbox_dead_letter_refused(trp_durable_topic_t *topic, const trp_durable_new_entry_t *entry,
                                               uint64_t now_ms)
{
    trp_durable_entry_t letter = trp_durable_entry_of(entry);
    letter.time_ms = now_ms;
    trp_durable_count_dead_letter(troupe_actor_node(topic->self));
    return trp_durable_log_append_dead(topic, letter, trp_view_from_string(TRP_DURABLE_OUTBOX_ID_IN_USE));
}

static troupe_err_t outbox_take_cell(trp_durable_topic_t *topic, const troupe_store_row_t *cell)
{
    const uint64_t now_ms = trp_clock_wall_ms();
    troupe_store_row_t removal = {
        .op = TROUPE_STORE_DELETE, .shard = TRP_STORE_OUTBOX_SHARD, .key = cell->key, .name = cell->name};
    TROUPE_TRY(trp_journal_write(topic->self, &removal));

    trp_view_t items = trp_durable_view(cell->body);
    troupe_ref_t asker;
    trp_durable_new_entry_t entry;
    while (outbox_take_item(&items, &asker, &entry)) {
        trp_durable_receipt_t receipt;
        TROUPE_TRY(trp_durable_append(topic, &entry, now_ms, &receipt));
        if (receipt.outcome == TRP_DURABLE_ID_IN_USE) {
            TROUPE_TRY(outbox_dead_letter_refused(topic, &entry, now_ms));
            trp_durable_refuse(topic, asker, TROUPE_EEXIST);
        } else if (asker.id != 0) {
            uint8_t bytes[TRP_DURABLE_REPLY_SIZE];
            trp_durable_write_reply(&receipt, bytes);
            (void)troupe_tell(topic->self, asker, topic->type, bytes, sizeof(bytes));
        }
    }

    return TROUPE_OK;
}

/* A database may have to step over removed cells, so a page does not begin at the front of the outbox. A cell is next
 * in its order only if the page reaches back to the last cell of its source, or to the front if there was none
 * (entity/fence/outbox.h). Otherwise the next page does. */
static bool outbox_is_next(trp_durable_topic_t *topic, const troupe_store_row_t *cell)
{
    const uint64_t *taken = trp_map_find(&topic->outbox.taken, trp_store_outbox_source(cell));
    const uint64_t needed = taken != nullptr ? *taken : 0;
    if (needed < topic->outbox.from) {
        topic->outbox.next = trp_min(topic->outbox.next, needed);
        topic->outbox.is_due = true;
    }
    return needed >= topic->outbox.from;
}

static troupe_err_t outbox_read(trp_durable_topic_t *topic);

/* Takes cells off `rows` for as long as they are next, and the callback has room. `clock` follows them. */
static troupe_err_t outbox_take_cells(trp_durable_topic_t *topic, trp_view_t *rows, uint64_t *clock)
{
    const trp_buf_t *written = &trp_local_of(topic->self->dispatcher)->rows;
    troupe_store_row_t cell;
    while (written->size < OUTBOX_ROWS_SIZE_MAX && trp_rows_take(rows, &cell) && outbox_is_next(topic, &cell)) {
        *clock = trp_store_outbox_clock(&cell);
        TROUPE_TRY(trp_map_put(&topic->outbox.taken, trp_store_outbox_source(&cell), *clock));
        if (outbox_can_read(topic, &cell)) {
            TROUPE_TRY(outbox_take_cell(topic, &cell));
        }
    }
    return TROUPE_OK;
}

static troupe_err_t outbox_take_page(trp_durable_topic_t *topic, troupe_ref_t, trp_view_t rows)
{
    const bool is_full = topic->outbox.is_page_full;
    topic->outbox.is_reading = false;
    if (trp_journal_is_full(topic->self)) { /* The next sweep of the outbox tries again. */
        return TROUPE_OK;
    }

    uint64_t clock = topic->outbox.from + OUTBOX_OVERLAP_MS;
    const troupe_err_t err = outbox_take_cells(topic, &rows, &clock);
    topic->outbox.next = trp_min(topic->outbox.next, clock);
    TROUPE_TRY(err);

    const bool has_taken = trp_local_of(topic->self->dispatcher)->rows.size > 0;
    if (has_taken) {
        TROUPE_TRY(trp_durable_append_finish(topic));
    }

    const bool has_more = is_full || rows.size > 0;
    if (topic->outbox.is_due || (has_taken && has_more)) {
        TROUPE_TRY(outbox_read(topic));
    }
    return trp_durable_watch(topic);
}

static troupe_err_t outbox_on_page(troupe_actor_t *, void *state, trp_view_t rows, bool is_full, void *)
{
    trp_durable_topic_t *topic = state;
    topic->outbox.is_page_full = is_full;
    if (!trp_ids_need_lookup(topic)) {
        return outbox_take_page(topic, troupe_ref_none(), rows);
    }

    trp_ids_lookup_t *lookup = nullptr;
    TROUPE_TRY(trp_ids_lookup_begin(topic, troupe_ref_none(), rows, outbox_take_page, &lookup));

    for (troupe_store_row_t cell; trp_rows_take(&rows, &cell);) {
        troupe_ref_t asker;
        trp_durable_new_entry_t entry;
        for (trp_view_t items = trp_durable_view(cell.body); outbox_take_item(&items, &asker, &entry);) {
            TROUPE_TRY(trp_ids_lookup_add(topic, lookup, &entry));
        }
    }

    return trp_ids_lookup_end(topic, lookup);
}

static troupe_err_t outbox_read(trp_durable_topic_t *topic)
{
    topic->outbox.is_due = topic->outbox.is_reading;
    if (topic->outbox.is_reading) {
        return TROUPE_OK;
    }

    if (topic->outbox.taken.len > OUTBOX_SOURCES_MAX) {
        trp_map_fini(&topic->outbox.taken);
    }

    topic->outbox.is_reading = true;
    topic->outbox.from = trp_sub_or_zero(topic->outbox.next, OUTBOX_OVERLAP_MS);
    topic->outbox.next = UINT64_MAX;

    uint8_t name[sizeof(uint64_t)];
    trp_store_be64(name, topic->outbox.from);
    const size_t name_size = topic->outbox.from > 0 ? sizeof(name) : 0;
    const troupe_store_query_t query = {.range = TROUPE_STORE_CELLS,
                                        .from = {.shard = TRP_STORE_OUTBOX_SHARD,
                                                 .key = troupe_entity_self(topic->self).key,
                                                 .name = {.data = (const char *)name, .size = name_size}},
                                        .len_max = OUTBOX_PAGE_LEN,
                                        .size_max = OUTBOX_PAGE_SIZE};
    return trp_journal_read(topic->self, &query, outbox_on_page, nullptr);
}

troupe_err_t trp_durable_outbox_receive(trp_durable_topic_t *topic, uint64_t clock)
{
    topic->outbox.next = trp_min(topic->outbox.next, clock);
    return outbox_read(topic);
}
