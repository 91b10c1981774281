/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/postpone/postpone.h"

#include "base/bytes.h"
#include "base/clock.h"
#include "base/random.h"
#include "durable/owner/cell.h"
#include "durable/owner/consumer/cursor_state.h"
#include "durable/owner/consumer/keys.h"
#include "durable/owner/sweep.h"
#include "entity/fence/rows.h"
#include "entity/state/journal.h"

/* Postponing costs two writes and two reads for each entry. So it begins only if the window has not turned over in this
 * time. */
constexpr uint64_t POSTPONE_PATIENCE_NS = 250 * TRP_NS_PER_MS;
constexpr uint32_t POSTPONE_QUEUE_PAGE_LEN = 64;
/* A sweep reads all cells, so the next one waits for this many times its duration. */
constexpr uint32_t POSTPONE_SWEEP_PAUSES = 10;

/* A dead letter that waits for room in the store returns after this time. */
constexpr uint64_t POSTPONE_DEAD_LETTER_NS = 10 * TRP_NS_PER_S;

enum { POSTPONE_ID = 1, POSTPONE_KIND = 9, POSTPONE_ORDER = 10, POSTPONE_SEQ = 18, POSTPONE_NAME_SIZE = 26 };
enum { POSTPONE_BLOCKED = 'k', POSTPONE_RETRY = 'r' };

/* A postponed item. */
typedef struct postpone_cell {
    uint64_t id;
    bool is_blocked;
    uint64_t seq;
    uint64_t key; /* 0: none. This and the following fields are the body. */
    uint64_t due_ms;
    uint64_t failures;
    uint64_t losses;
    uint64_t cause;
    uint64_t failing_since;
    bool is_dead_letter;
    trp_view_t error; /* The rest of the body. */
} postpone_cell_t;

static const trp_durable_field_t postpone_cell_fields[] = {
    TRP_DURABLE_FIELD(postpone_cell_t, key),
    TRP_DURABLE_FIELD(postpone_cell_t, due_ms),
    TRP_DURABLE_FIELD(postpone_cell_t, failures),
    TRP_DURABLE_FIELD(postpone_cell_t, losses),
    TRP_DURABLE_FIELD(postpone_cell_t, cause),
    TRP_DURABLE_FIELD(postpone_cell_t, failing_since),
    TRP_DURABLE_FIELD(postpone_cell_t, is_dead_letter),
};

constexpr size_t POSTPONE_CELL_FIELDS_MIN = 5; /* Stores of 0.10 lack the others. */

static const trp_durable_field_t postpone_consumer_fields[] = {
    TRP_DURABLE_FIELD(trp_cursor_postponing_t, stored_id),
    TRP_DURABLE_FIELD(trp_cursor_postponing_t, stored_skipped),
};

/* ---- cells ----------------------------------------------------------------------------------- */

static trp_view_t postpone_name(const postpone_cell_t *cell, uint8_t name[POSTPONE_NAME_SIZE])
{
    name[0] = TRP_DURABLE_CELL_POSTPONED;
    trp_store_be64(name + POSTPONE_ID, cell->id);
    if (cell->is_blocked) {
        name[POSTPONE_KIND] = POSTPONE_BLOCKED;
        trp_store_be64(name + POSTPONE_ORDER, cell->key);
    } else {
        name[POSTPONE_KIND] = POSTPONE_RETRY;
        trp_store_be64(name + POSTPONE_ORDER, cell->due_ms);
    }
    trp_store_be64(name + POSTPONE_SEQ, cell->seq);
    return trp_view_make(name, POSTPONE_NAME_SIZE);
}

/* False: the row is another kind of cell, or is malformed. */
static bool postpone_read_cell(const troupe_store_row_t *row, postpone_cell_t *ret_cell)
{
    const trp_view_t name = trp_durable_view(row->name);
    if (name.size != POSTPONE_NAME_SIZE || name.data[0] != TRP_DURABLE_CELL_POSTPONED) {
        return false;
    }

    postpone_cell_t cell = {.id = trp_load_be64(name.data + POSTPONE_ID),
                            .is_blocked = name.data[POSTPONE_KIND] == POSTPONE_BLOCKED,
                            .seq = trp_load_be64(name.data + POSTPONE_SEQ)};
    cell.error = trp_durable_view(row->body);
    const size_t len = trp_durable_cell_decode(&cell.error, TRP_DURABLE_LAYOUT(postpone_cell_fields), &cell);
    *ret_cell = cell;

    uint8_t expected[POSTPONE_NAME_SIZE];
    if (len < POSTPONE_CELL_FIELDS_MIN || !trp_view_equal(name, postpone_name(&cell, expected))) {
        return false;
    }
    if (cell.id == 0 || cell.seq == 0) {
        return false;
    }
    if (cell.is_blocked && cell.key == 0) {
        return false;
    }
    return cell.failures < UINT32_MAX && cell.losses <= UINT8_MAX && cell.cause <= TRP_WINDOW_NODE_LOST;
}

/* Takes a cell off a page. False: the page has no further cell of a postponed entry. */
static bool postpone_take_cell(trp_view_t *rows, postpone_cell_t *ret_cell)
{
    troupe_store_row_t row;
    return trp_rows_take(rows, &row) && postpone_read_cell(&row, ret_cell);
}

static trp_view_t postpone_name_after_letter(const postpone_cell_t *cell, uint8_t name[POSTPONE_NAME_SIZE])
{
    return trp_view_make(postpone_name(cell, name).data + 1, POSTPONE_NAME_SIZE - 1);
}

static troupe_err_t postpone_put_cell(trp_durable_topic_t *topic, const postpone_cell_t *cell)
{
    uint8_t name[POSTPONE_NAME_SIZE];
    trp_buf_clear(&topic->cell);
    TROUPE_TRY(trp_durable_cell_encode(&topic->cell, TRP_DURABLE_LAYOUT(postpone_cell_fields), cell));
    TROUPE_TRY(trp_buf_append(&topic->cell, cell->error.data, cell->error.size));
    return trp_durable_cell_put(topic, TRP_DURABLE_CELL_POSTPONED, postpone_name_after_letter(cell, name),
                                (trp_view_t){}, trp_buf_view(&topic->cell));
}

static troupe_err_t postpone_delete_cell(trp_durable_topic_t *topic, const postpone_cell_t *cell)
{
    uint8_t name[POSTPONE_NAME_SIZE];
    return trp_durable_cell_delete(topic, TRP_DURABLE_CELL_POSTPONED, postpone_name_after_letter(cell, name));
}

static troupe_err_t postpone_index_cell(trp_postponed_t *postponed, const postpone_cell_t *cell)
{
    if (cell->is_blocked) {
        return trp_postponed_add_blocked(postponed, cell->seq, cell->key);
    }
    return trp_postponed_add_retry(postponed, cell->seq, cell->key, cell->due_ms);
}

/* NULL: the cells with that id belong to no consumer. */
static trp_window_t *postpone_find_window(const trp_durable_topic_t *topic, uint64_t id)
{
    TRP_LIST_FOREACH (link, &topic->cursors) {
        if (TRP_CURSOR_OF(link)->window.postponed.id == id) {
            return &TRP_CURSOR_OF(link)->window;
        }
    }
    return nullptr;
}

/* ---- loading and saving ---------------------------------------------------------------------- */

static troupe_err_t postpone_restore_id(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    trp_cursor_t *cursor = trp_cursor_find(topic, trp_durable_cell_name(row));
    if (cursor == nullptr) {
        return TROUPE_EBODY;
    }

    trp_cursor_postponing_t *postponing = &cursor->postponing;
    TROUPE_TRY(trp_durable_cell_restore(row, TRP_DURABLE_LAYOUT(postpone_consumer_fields), postponing));
    cursor->window.postponed.id = postponing->stored_id;
    cursor->window.postponed.skipped = postponing->stored_skipped;
    return TROUPE_OK;
}

/* The cells come by name, so a consumer's first cell precedes its id, and that its postponed entries. */
troupe_err_t trp_postpone_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    if (row->name.data[0] == TRP_DURABLE_CELL_POSTPONING) {
        return postpone_restore_id(topic, row);
    }

    postpone_cell_t cell;
    if (!postpone_read_cell(row, &cell) || cell.seq > topic->entries.last) {
        return TROUPE_EBODY;
    }

    trp_window_t *window = postpone_find_window(topic, cell.id);
    if (window == nullptr || cell.seq <= window->postponed.skipped) {
        topic->postponing.must_sweep = true;
        return TROUPE_OK;
    }

    if (cell.key != 0) {
        window->has_keys = true;
    }
    return postpone_index_cell(&window->postponed, &cell);
}

static troupe_err_t postpone_save_id(trp_durable_topic_t *topic, const trp_cursor_t *cursor)
{
    if (cursor->postponing.stored_id == 0) {
        return trp_durable_cell_delete(topic, TRP_DURABLE_CELL_POSTPONING, cursor->gauge.consumer);
    }
    return trp_durable_cell_save(topic, TRP_DURABLE_CELL_POSTPONING, cursor->gauge.consumer,
                                 TRP_DURABLE_LAYOUT(postpone_consumer_fields), &cursor->postponing);
}

troupe_err_t trp_postpone_save(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    trp_cursor_postponing_t *postponing = &cursor->postponing;
    trp_postponed_t *postponed = &cursor->window.postponed;
    if (postponed->id == 0 && postponing->stored_id == 0) {
        return TROUPE_OK;
    }

    if (postponed->has_dropped) {
        topic->postponing.must_sweep = true;
    }
    postponed->has_dropped = false;
    if (trp_postponed_len(postponed) == 0) {
        trp_postponed_fini(postponed);
        trp_postponed_init(postponed);
    }

    if (postponed->id != postponing->stored_id || postponed->skipped != postponing->stored_skipped) {
        postponing->stored_id = postponed->id;
        postponing->stored_skipped = postponed->skipped;
        TROUPE_TRY(postpone_save_id(topic, cursor));
    }

    return trp_postpone_sweep(topic);
}

troupe_err_t trp_postpone_clear(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    trp_postponed_t *postponed = &cursor->window.postponed;
    if (postponed->id != 0) {
        topic->postponing.must_sweep = true;
    }

    trp_postponed_fini(postponed);
    trp_postponed_init(postponed);
    cursor->postponing.reads_len = 0;
    cursor->postponing.returning_len = 0;
    cursor->postponing.full_ns = 0;
    return trp_postpone_save(topic, cursor);
}

/* ---- sweeping -------------------------------------------------------------------------------- */

static bool postpone_is_indexed(const trp_durable_topic_t *topic, const postpone_cell_t *cell)
{
    const trp_window_t *window = postpone_find_window(topic, cell->id);
    if (window == nullptr) {
        return false;
    }

    const trp_seq_set_t *set = cell->is_blocked ? &window->postponed.blocked : &window->postponed.retries;
    return trp_seq_set_has(set, cell->seq);
}

static troupe_err_t postpone_judge(trp_durable_topic_t *topic, const troupe_store_row_t *row,
                                   trp_durable_sweep_verdict_t *ret_verdict)
{
    postpone_cell_t cell;
    if (!postpone_read_cell(row, &cell)) {
        *ret_verdict = TRP_DURABLE_SWEEP_END;
    } else if (postpone_is_indexed(topic, &cell)) {
        *ret_verdict = TRP_DURABLE_SWEEP_KEEP;
    } else {
        *ret_verdict = TRP_DURABLE_SWEEP_DELETE;
    }
    return TROUPE_OK;
}

static troupe_err_t postpone_end_sweep(trp_durable_topic_t *topic, bool)
{
    const uint64_t now = troupe_now(topic->self);
    topic->postponing.next_ns = now + POSTPONE_SWEEP_PAUSES * (now - topic->postponing.begun_ns);
    return TROUPE_OK;
}

static const trp_durable_sweep_rule_t postpone_sweep_rule = {.judge = postpone_judge, .end = postpone_end_sweep};

troupe_err_t trp_postpone_sweep(trp_durable_topic_t *topic)
{
    trp_durable_postponing_t *postponing = &topic->postponing;
    if (!postponing->must_sweep || troupe_now(topic->self) < postponing->next_ns) {
        return TROUPE_OK;
    }

    const uint8_t from = TRP_DURABLE_CELL_POSTPONED;
    *postponing = (trp_durable_postponing_t){.begun_ns = troupe_now(topic->self), .next_ns = TRP_CLOCK_NEVER};
    return trp_durable_sweep_begin(topic, &postponing->sweep, &postpone_sweep_rule, 0, trp_view_make(&from, 1));
}

/* ---- leaving the window ---------------------------------------------------------------------- */

static bool postpone_can_leave(const trp_window_item_t *item, uint64_t now, bool has_idle_worker)
{
    if (item->state != TRP_WINDOW_DUE || item->is_acked) {
        return false;
    }

    const bool crowds_out_new = !has_idle_worker && trp_window_is_retry(item);
    return item->is_blocked || item->due_ns > now || crowds_out_new;
}

static troupe_err_t postpone_item(trp_durable_topic_t *topic, trp_window_t *window, trp_window_item_t *item)
{
    while (window->postponed.id == 0) {
        TROUPE_TRY(trp_random_system(&window->postponed.id, sizeof(window->postponed.id)));
    }

    const char *error = item->error != nullptr ? item->error : "";
    postpone_cell_t cell = {.id = window->postponed.id,
                            .is_blocked = item->is_blocked,
                            .seq = item->seq,
                            .failures = item->failures,
                            .losses = item->losses,
                            .cause = item->cause,
                            .failing_since = item->failing_since,
                            .is_dead_letter = item->state == TRP_WINDOW_DEAD_LETTER,
                            .error = trp_view_from_string(error)};
    if (trp_keys_has_key(item)) {
        cell.key = item->key;
    }
    if (!item->is_blocked || item->due_ns > troupe_now(topic->self)) {
        /* The clocks are rounded down, so two more milliseconds keep the retry from coming early. */
        cell.due_ms = trp_clock_wall_ms() + trp_clock_left_ms(item->due_ns) + 1;
    }

    TROUPE_TRY(postpone_index_cell(&window->postponed, &cell));
    TROUPE_TRY(postpone_put_cell(topic, &cell));
    trp_window_release(window, item);
    return TROUPE_OK;
}

/* A cell needs its key, so the unknown ones are read first. */
static troupe_err_t postpone_waiting(trp_durable_topic_t *topic, trp_cursor_t *cursor, bool has_idle_worker)
{
    trp_window_t *window = &cursor->window;
    const uint64_t now = troupe_now(topic->self);
    const size_t len = trp_min(trp_window_len(window), window->options.len);
    trp_window_item_t *items = trp_window_items(window);
    for (size_t i = 0; i < len; i++) {
        if (items[i].key == TRP_WINDOW_KEY_UNKNOWN && items[i].seq > topic->entries.expired) {
            return trp_cursor_read(topic, cursor, items[i].seq, window->options.len);
        }
    }

    (void)trp_cursor_block(topic, cursor);
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; i < len && err == TROUPE_OK; i++) {
        /* In a full store, dead letters wait for the oldest entry, which may be postponed. So they leave it a place. */
        const bool is_in_the_way =
            items[i].state == TRP_WINDOW_DEAD_LETTER && i >= len / 2 && trp_journal_is_full(topic->self);
        if (is_in_the_way) {
            items[i].due_ns = now + POSTPONE_DEAD_LETTER_NS;
        }
        if (is_in_the_way || postpone_can_leave(&items[i], now, has_idle_worker)) {
            err = postpone_item(topic, window, &items[i]);
        }
    }

    const uint64_t missed = window->missed; /* A postponed entry may still have to report these. */
    trp_window_compact(window);
    window->missed = missed;
    return err;
}

static bool postpone_can_return(const trp_postponed_t *postponed)
{
    return !trp_list_is_empty(&postponed->ready) ||
           (postponed->retries.len > 0 && postponed->due_ms <= trp_clock_wall_ms());
}

/* Whether entries wait for a place in the window. Postponed entries must get one even if a window has been chosen since,
 * because the items may be waiting for them. */
static bool postpone_is_due(const trp_durable_topic_t *topic, trp_cursor_t *cursor, bool has_idle_worker,
                            uint64_t *wake_ns)
{
    const trp_window_t *window = &cursor->window;
    trp_cursor_postponing_t *postponing = &cursor->postponing;
    if (cursor->reading != 0 || trp_window_len(window) < TROUPE_CONSUMER_WINDOW_MAX) {
        return false;
    }
    if (has_idle_worker && postpone_can_return(&window->postponed)) {
        return true;
    }

    /* A full store keeps its last room for the writes that can free some. */
    if (!postponing->is_allowed || window->high >= topic->entries.last || trp_journal_is_full(topic->self)) {
        return false;
    }

    const uint64_t now = troupe_now(topic->self);
    if (postponing->full_ns == 0 || window->high >= postponing->full_high + TROUPE_CONSUMER_WINDOW_MAX) {
        postponing->full_ns = now;
        postponing->full_high = window->high;
    }
    if (trp_postponed_len(&window->postponed) > 0 || now >= postponing->full_ns + POSTPONE_PATIENCE_NS) {
        return true;
    }

    *wake_ns = trp_min(*wake_ns, postponing->full_ns + POSTPONE_PATIENCE_NS);
    return false;
}

/* ---- returning ------------------------------------------------------------------------------- */

static troupe_err_t postpone_return_cell(const trp_durable_topic_t *topic, trp_window_t *window,
                                         const postpone_cell_t *cell)
{
    trp_window_item_t item = {.seq = cell->seq,
                              .key = TRP_WINDOW_KEY_NONE,
                              .failures = (uint32_t)cell->failures,
                              .losses = (uint8_t)cell->losses,
                              .failing_since = (uint32_t)cell->failing_since,
                              .state = TRP_WINDOW_DUE,
                              .cause = (trp_window_cause_t)cell->cause};
    if (cell->key != 0) {
        item.key = cell->key;
    }
    if (cell->is_dead_letter) {
        item.state = TRP_WINDOW_DEAD_LETTER;
    }

    const uint64_t left_ms = trp_sub_or_zero(cell->due_ms, trp_clock_wall_ms());
    if (left_ms > 0) {
        item.due_ns = trp_clock_add(troupe_now(topic->self), trp_clock_from_ms(left_ms));
    }

    TROUPE_TRY(trp_window_insert(window, &item));
    trp_window_set_error(trp_window_find(window, cell->seq), cell->error);
    return TROUPE_OK;
}

static troupe_err_t postpone_take_retries(trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_view_t rows,
                                          bool is_full)
{
    trp_postponed_t *postponed = &cursor->window.postponed;
    const uint64_t now_ms = trp_clock_wall_ms();
    uint64_t next_ms = UINT64_MAX;
    postpone_cell_t cell;
    cursor->postponing.due_len = 0;

    while (postpone_take_cell(&rows, &cell) && cell.id == postponed->id) {
        if (cell.due_ms > now_ms) {
            next_ms = cell.due_ms;
            break;
        }

        next_ms = is_full ? cell.due_ms : UINT64_MAX;
        cursor->postponing.due_len++;
        TROUPE_TRY(postpone_delete_cell(topic, &cell));
        if (trp_postponed_take_retry(postponed, cell.seq, cell.key)) {
            TROUPE_TRY(postpone_return_cell(topic, &cursor->window, &cell));
        }
    }

    postponed->due_ms = next_ms;
    if (postponed->retries.len != 0 && next_ms == UINT64_MAX) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
}

static troupe_err_t postpone_take_queue(trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_cursor_page_t *read,
                                        trp_view_t rows)
{
    trp_postponed_t *postponed = &cursor->window.postponed;
    postpone_cell_t cell;
    while (postpone_take_cell(&rows, &cell)) {
        if (cell.id != postponed->id || !cell.is_blocked || cell.key != read->key) {
            break;
        }

        TROUPE_TRY(postpone_delete_cell(topic, &cell));
        if (trp_postponed_take_blocked(postponed, cell.seq, cell.key)) {
            TROUPE_TRY(postpone_return_cell(topic, &cursor->window, &cell));
        }
    }

    trp_postponed_wake(postponed, read->key); /* The whole page may have expired meanwhile. */
    const trp_postponed_queue_t *queue = trp_map_get(&postponed->queue_of_key, read->key);
    if (queue != nullptr && queue->first == read->first) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
}

/* If the store lacks a cell of the index, the topic fails, and builds a new index. */
static troupe_err_t postpone_take_page(troupe_actor_t *, void *state, trp_view_t rows, bool is_full, void *context)
{
    trp_durable_topic_t *topic = state;
    trp_cursor_t *cursor = trp_cursor_find_id(topic, (uintptr_t)context / TRP_CURSOR_PAGES_MAX);
    if (cursor == nullptr) {
        return TROUPE_OK;
    }

    trp_cursor_postponing_t *postponing = &cursor->postponing;
    const trp_cursor_page_t *read = &postponing->reads[(uintptr_t)context % TRP_CURSOR_PAGES_MAX];
    if (read->key != 0) {
        TROUPE_TRY(postpone_take_queue(topic, cursor, read, rows));
    } else {
        TROUPE_TRY(postpone_take_retries(topic, cursor, rows, is_full));
    }

    postponing->returning_len -= read->len;
    postponing->reads_len--;
    if (postponing->reads_len == 0) {
        return cursor->on_pages(topic, cursor);
    }

    TROUPE_TRY(trp_postpone_save(topic, cursor));
    return trp_window_save(topic, &cursor->window, cursor->gauge.consumer, false);
}

static troupe_err_t postpone_begin_read(trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_cursor_page_t read)
{
    trp_cursor_postponing_t *postponing = &cursor->postponing;
    postpone_cell_t from = {.id = cursor->window.postponed.id, .due_ms = read.first};
    if (read.key != 0) {
        from = (postpone_cell_t){.id = from.id, .is_blocked = true, .seq = read.first, .key = read.key};
    }

    const uintptr_t context = cursor->id * TRP_CURSOR_PAGES_MAX + postponing->reads_len;
    postponing->reads[postponing->reads_len++] = read;
    postponing->returning_len += read.len;

    uint8_t name[POSTPONE_NAME_SIZE];
    const troupe_store_query_t query = {
        .range = TROUPE_STORE_CELLS,
        .from = {.key = troupe_entity_self(topic->self).key, .name = trp_durable_text(postpone_name(&from, name))},
        .len_max = read.len,
        .size_max = TRP_DURABLE_BATCH_SIZE};
    return trp_journal_read(topic->self, &query, postpone_take_page, (void *)context);
}

/* If so, the end of that entry makes the queue ready again. */
static bool postpone_has_earlier_entry(const trp_window_t *window, const trp_postponed_queue_t *queue)
{
    TRP_WINDOW_FOREACH (item, window) {
        if (item->key == queue->key && item->seq < queue->first) {
            return true;
        }
    }

    const uint64_t *retry = trp_map_find(&window->postponed.retry_of_key, queue->key);
    return retry != nullptr && *retry < queue->first;
}

/* Starts to read as many cells as the window has room for. Half of that room stays for new entries, if any wait. */
static troupe_err_t postpone_return(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    trp_window_t *window = &cursor->window;
    trp_postponed_t *postponed = &window->postponed;
    trp_cursor_postponing_t *postponing = &cursor->postponing;
    size_t room = trp_sub_or_zero(TROUPE_CONSUMER_WINDOW_MAX, trp_window_len(window));
    if (window->high < topic->entries.last) {
        room = (room + 1) / 2;
    }

    /* A page of retries is only about as long as the last one was useful. */
    if (room > 0 && postponed->retries.len > 0 && postponed->due_ms <= trp_clock_wall_ms()) {
        const size_t len = trp_min((room + 1) / 2, 2 * (size_t)postponing->due_len + 2);
        TROUPE_TRY(
            postpone_begin_read(topic, cursor, (trp_cursor_page_t){.first = postponed->due_ms, .len = (uint32_t)len}));
    }

    /* If many keys wait, long pages would fill the window with entries that must leave it again. */
    const size_t share = trp_min(room / (postponed->queue_of_key.len + 1), POSTPONE_QUEUE_PAGE_LEN);
    while (postponing->returning_len < room && postponing->reads_len < TRP_CURSOR_PAGES_MAX &&
           !trp_list_is_empty(&postponed->ready)) {
        const trp_postponed_queue_t *queue =
            TRP_CONTAINER_OF(trp_list_pop_front(&postponed->ready), trp_postponed_queue_t, ready);
        const size_t len = trp_min(trp_max(share, 1), room - postponing->returning_len);
        if (!postpone_has_earlier_entry(window, queue)) {
            TROUPE_TRY(postpone_begin_read(
                topic, cursor, (trp_cursor_page_t){.key = queue->key, .first = queue->first, .len = (uint32_t)len}));
        }
    }

    return TROUPE_OK;
}

/* Nothing is postponed while pages are in flight, because they would lack the new cells. */
troupe_err_t trp_postpone_serve(trp_durable_topic_t *topic, trp_cursor_t *cursor, bool has_idle_worker,
                                uint64_t *wake_ns)
{
    const trp_postponed_t *postponed = &cursor->window.postponed;
    if (cursor->postponing.reads_len > 0) {
        return TROUPE_OK;
    }

    if ((has_idle_worker || cursor->postponing.is_crowded) &&
        postpone_is_due(topic, cursor, has_idle_worker, wake_ns)) {
        TROUPE_TRY(postpone_waiting(topic, cursor, has_idle_worker));
    }
    if (trp_postponed_len(postponed) == 0) {
        return TROUPE_OK;
    }

    const uint64_t now_ms = trp_clock_wall_ms();
    if (postponed->retries.len > 0 && postponed->due_ms > now_ms) {
        *wake_ns =
            trp_min(*wake_ns, trp_clock_add(troupe_now(topic->self), trp_clock_from_ms(postponed->due_ms - now_ms)));
    }

    TROUPE_TRY(postpone_return(topic, cursor));
    if (cursor->waiters_len == 0) {
        return TROUPE_OK;
    }
    return trp_cursor_fill(topic, cursor);
}
