/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Appends the delayed entries that are due. */

#include "base/bytes.h"
#include "base/clock.h"
#include "base/text.h"
#include "durable/owner/append.h"
#include "durable/owner/delayed.h"
#include "durable/owner/queue.h"
#include "durable/owner/sweep.h"
#include "entity/fence/rows.h"
#include "entity/state/journal.h"

constexpr uint32_t RELEASE_PAGE_SIZE = 1024 * 1024;
constexpr uint64_t RELEASE_NEVER = UINT64_MAX;

/* Takes a cell off a page. False: there is none, or it is malformed and stays in `rows`. */
static bool release_take_row(trp_view_t *rows, troupe_store_row_t *ret_row)
{
    trp_view_t rest = *rows;
    if (!trp_rows_take(&rest, ret_row)) {
        return false;
    }
    if (ret_row->name.size != TRP_DELAYED_NAME_SIZE || ret_row->type.size > TROUPE_TYPE_NAME_SIZE_MAX ||
        ret_row->body.size > TRP_DURABLE_WRAPPED_SIZE_MAX) {
        return false;
    }

    *rows = rest;
    return true;
}

static troupe_err_t release_delete(trp_durable_topic_t *topic, const troupe_store_row_t *cell)
{
    troupe_store_row_t row = {
        .op = TROUPE_STORE_DELETE, .shard = TRP_STORE_DELAYED_SHARD, .key = cell->key, .name = cell->name};
    return trp_journal_write(topic->self, &row);
}

static troupe_err_t release_read(trp_durable_topic_t *topic, uint64_t era, uint64_t due_ms, uint32_t len,
                                 trp_journal_page_fn fn)
{
    uint8_t name[TRP_DELAYED_NAME_SIZE];
    const troupe_store_query_t query = {.range = TROUPE_STORE_CELLS,
                                        .from = trp_durable_delayed_row(topic, era, due_ms, 0, name),
                                        .len_max = len,
                                        .size_max = RELEASE_PAGE_SIZE};

    topic->delayed.is_reading = true;
    topic->delayed.page_ms = due_ms;
    topic->delayed.page_len = len;
    return trp_journal_read_partly(topic->self, &query, fn, nullptr);
}

static bool release_is_unreadable(trp_view_t rows, bool is_full)
{
    troupe_store_row_t row;
    return (is_full || rows.size > 0) && !release_take_row(&rows, &row);
}

/* A binary search for the first time from which the cells can be read again. */
static troupe_err_t release_search(troupe_actor_t *, void *state, trp_view_t rows, bool is_full, void *)
{
    trp_durable_topic_t *topic = state;
    trp_durable_delayed_t *delayed = &topic->delayed;
    delayed->is_reading = false;
    if (release_is_unreadable(rows, is_full)) {
        delayed->low_ms = delayed->page_ms;
    } else {
        delayed->high_ms = delayed->page_ms;
        delayed->next_ms = trp_min(delayed->next_ms, delayed->page_ms);
    }

    if (delayed->high_ms <= delayed->low_ms + 1) {
        return trp_durable_delayed_schedule(topic);
    }

    const uint64_t middle_ms = delayed->low_ms + (delayed->high_ms - delayed->low_ms) / 2;
    return release_read(topic, topic->queue.era, middle_ms, 1, release_search);
}

/* The cells of a corrupt page stay, and are tried again now and then. The entries behind them go on. */
static troupe_err_t release_pass_damage(trp_durable_topic_t *topic, uint64_t now_ms)
{
    char text[TRP_LOG_TEXT_SIZE_MAX / 2];
    const trp_dispatcher_t *d = topic->self->dispatcher;
    trp_durable_delayed_t *delayed = &topic->delayed;
    TRP_LOG_LIMITED(d->runtime->log, &topic->log_limit, d->now, TROUPE_LOG_ENTITY, TROUPE_LOG_ERROR,
                    "entry.delayed_unreadable", "topic=%s",
                    trp_text_escape(text, sizeof(text), topic->gauge.topic.data, topic->gauge.topic.size));

    if (delayed->retry_ms == 0) {
        delayed->damage_ms = delayed->page_ms;
        delayed->retry_ms = now_ms + TRP_DELAYED_RETRY_MS;
    }

    delayed->high_ms = now_ms + TRP_DELAYED_RETRY_MS;
    return release_search(topic->self, topic, trp_view_make(nullptr, 0), true, nullptr);
}

static troupe_err_t release_take_page(troupe_actor_t *, void *state, trp_view_t rows, bool is_full, void *)
{
    trp_durable_topic_t *topic = state;
    trp_durable_queue_t *queue = &topic->queue;
    trp_durable_delayed_t *delayed = &topic->delayed;
    const uint64_t now_ms = trp_clock_wall_ms();
    uint64_t due_ms = delayed->page_ms;
    delayed->is_reading = false;

    /* An engine may fail a whole page for one of its later cells. */
    if (release_is_unreadable(rows, is_full)) {
        if (delayed->page_len > 1) {
            return release_read(topic, queue->era, due_ms, 1, release_take_page);
        }
        return release_pass_damage(topic, now_ms);
    }

    if (!trp_durable_log_may_move(topic)) { /* The timer is set for a retry. */
        delayed->next_ms = trp_min(delayed->next_ms, due_ms);
        return TROUPE_OK;
    }

    troupe_store_row_t row;
    bool has_more = is_full;
    for (delayed->taken_len = 0; release_take_row(&rows, &row); delayed->taken_len++) {
        due_ms = trp_load_be64(row.name.data + TRP_DELAYED_DUE);
        /* The era differs if the topic was deleted during the read. */
        if (due_ms > now_ms || trp_load_be64(row.name.data + TRP_DELAYED_ERA) != queue->era) {
            has_more = true;
            break;
        }

        const trp_durable_new_entry_t entry = {
            .version = row.version, .type = trp_durable_view(row.type), .body = trp_durable_view(row.body)};
        TROUPE_TRY(release_delete(topic, &row));
        TROUPE_TRY(trp_durable_append_due(topic, entry, now_ms));
        queue->delayed_len = trp_sub_or_zero(queue->delayed_len, 1);
        queue->is_changed = true;
    }

    if (has_more || rows.size > 0) {
        delayed->next_ms = trp_min(delayed->next_ms, due_ms);
    }
    if (delayed->next_ms == RELEASE_NEVER && delayed->retry_ms == 0 && queue->delayed_len > 0) {
        queue->delayed_len = 0; /* An operator has deleted damaged cells. */
        queue->is_changed = true;
    }

    TROUPE_TRY(trp_durable_delayed_schedule(topic));
    if (!queue->is_changed) {
        return TROUPE_OK;
    }
    return trp_durable_append_finish(topic);
}

static troupe_err_t release_judge(trp_durable_topic_t *topic, const troupe_store_row_t *cell,
                                  trp_durable_sweep_verdict_t *ret_verdict)
{
    const bool is_stale =
        cell->name.size == TRP_DELAYED_NAME_SIZE && trp_load_be64(cell->name.data + TRP_DELAYED_ERA) < topic->queue.era;
    *ret_verdict = is_stale ? TRP_DURABLE_SWEEP_DELETE : TRP_DURABLE_SWEEP_END;
    return TROUPE_OK;
}

/* If the topic was deleted again during the sweep, the pages may lack cells that are stale by now. */
static troupe_err_t release_end_sweep(trp_durable_topic_t *topic, bool)
{
    topic->queue.has_stale = topic->queue.era != topic->delayed.swept_era;
    topic->queue.is_changed = true;
    TROUPE_TRY(trp_durable_queue_save(topic));

    if (topic->delayed.is_reading) {
        return TROUPE_OK;
    }
    return trp_durable_delayed_schedule(topic);
}

static const trp_durable_sweep_rule_t release_sweep_rule = {.judge = release_judge, .end = release_end_sweep};

/* A page begins at the first cell, because a database may have to step over removed ones. It has bodies, so it is only
 * about as long as the last one was useful. */
troupe_err_t trp_durable_delayed_release(trp_durable_topic_t *topic)
{
    const trp_durable_queue_t *queue = &topic->queue;
    trp_durable_delayed_t *delayed = &topic->delayed;
    const uint64_t now_ms = trp_clock_wall_ms();
    if (queue->delayed_len == 0 && !queue->has_stale) {
        return TROUPE_OK;
    }

    TROUPE_TRY(trp_durable_log_signal_at(topic, TRP_DURABLE_TIMER_DELAYED, TRP_DURABLE_RELEASE,
                                         now_ms + TRP_DELAYED_RETRY_MS));

    if (queue->has_stale && !trp_durable_sweep_is_running(&delayed->sweep)) {
        delayed->swept_era = queue->era;
        TROUPE_TRY(trp_durable_sweep_begin(topic, &delayed->sweep, &release_sweep_rule, TRP_STORE_DELAYED_SHARD,
                                           (trp_view_t){}));
    }
    if (delayed->is_reading) {
        return TROUPE_OK;
    }

    if (delayed->retry_ms != 0 && delayed->retry_ms <= now_ms) {
        delayed->next_ms = trp_min(delayed->next_ms, delayed->damage_ms);
        delayed->retry_ms = 0;
    }

    if (queue->delayed_len > 0 && delayed->next_ms <= now_ms) {
        const uint64_t from_ms = delayed->next_ms;
        delayed->next_ms = RELEASE_NEVER;
        return release_read(topic, queue->era, from_ms,
                            (uint32_t)trp_min(2 * delayed->taken_len + 2, TRP_DURABLE_BATCH_LEN), release_take_page);
    }
    return trp_durable_delayed_schedule(topic);
}
