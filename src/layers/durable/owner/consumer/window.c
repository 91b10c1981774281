/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/consumer/window.h"

#include "base/backoff.h"
#include "base/bytes.h"
#include "base/copy.h"
#include "base/memory.h"
#include "durable/owner/cell.h"
#include "entity/state/journal.h"

constexpr uint32_t WINDOW_SPAN = TROUPE_CONSUMER_WINDOW_MAX; /* The numbers that the first cell covers. */
constexpr uint32_t WINDOW_DONE = 255;                        /* Marks a finished entry in the first cell. */
constexpr size_t WINDOW_ITEMS_SIZE_MAX = sizeof(trp_window_item_t) * 4 * WINDOW_SPAN;
constexpr size_t WINDOW_RECENT_SIZE_MAX = 1024;
constexpr uint32_t WINDOW_DOUBLINGS_MAX = 6; /* The most doublings of a back-off that the program has chosen. */
/* Begins the records of a topic that still runs. No entry has this number. */
constexpr uint64_t WINDOW_RUNNING = (uint64_t)INT64_MAX;

/* A record's flags. Stores of 0.4 have only WINDOW_ALONE. */
enum {
    WINDOW_ALONE = 1 << 0,
    WINDOW_BATCHED = 1 << 1,     /* The entry is held, but not kept. */
    WINDOW_DEAD_LETTER = 1 << 2, /* Only if the entry is not held. */
    WINDOW_ON_GUEST = 1 << 2,    /* Only if it is kept. */
    WINDOW_CAUSE_SHIFT = 3,
    WINDOW_CAUSE_MASK = 3,
    WINDOW_RUN_SHIFT = 5, /* Counts the following entries that share the record. */
    WINDOW_LOSSES_SHIFT = 32,
    WINDOW_SINCE_SHIFT = 40,
};

void trp_window_init(trp_window_t *window, uint64_t finished)
{
    *window = (trp_window_t){.high = finished,
                             .options = {TROUPE_CONSUMER_WINDOW_MAX, TRP_DURABLE_ACK_TIMEOUT_MS, TRP_DURABLE_TRIES,
                                         TRP_DURABLE_BACKOFF_MS, 0, 0, 0, 0, ""}};
    trp_buf_init(&window->items, WINDOW_ITEMS_SIZE_MAX);
    trp_postponed_init(&window->postponed);
}

void trp_window_fini(trp_window_t *window)
{
    TRP_WINDOW_FOREACH (item, window) {
        trp_window_unload(window, item);
        trp_free(item->error);
    }
    TRP_ASSERT(window->loaded_size == 0);
    trp_buf_fini(&window->items);
    trp_postponed_fini(&window->postponed);
}

static void window_take_option(trp_window_t *window, uint64_t *stored, uint64_t given)
{
    if (given != 0 && given != *stored) {
        *stored = given;
        window->is_changed = true;
        window->has_second_cell = true;
    }
}

void trp_window_take_options(trp_window_t *window, const trp_durable_options_t *given)
{
    window_take_option(window, &window->options.len, given->window);
    window_take_option(window, &window->options.ack_timeout_ms, given->ack_timeout_ms);
    window_take_option(window, &window->options.tries_max, given->tries_max);
    window_take_option(window, &window->options.backoff_ms, given->backoff_ms);
}

void trp_window_take_worker_options(trp_window_t *window, const trp_durable_options_t *given)
{
    const trp_durable_options_t options = {.window = given->window,
                                           .ack_timeout_ms =
                                               trp_or((uint32_t)given->ack_timeout_ms, TRP_DURABLE_ACK_TIMEOUT_MS),
                                           .tries_max = trp_or((uint32_t)given->tries_max, TRP_DURABLE_TRIES),
                                           .backoff_ms = trp_or((uint32_t)given->backoff_ms, TRP_DURABLE_BACKOFF_MS)};
    trp_window_take_options(window, &options);
    window->has_default_tries = given->tries_max == 0;
    window->has_default_backoff = given->backoff_ms == 0;
}

/* ---- failures -------------------------------------------------------------------------------- */

const char *trp_window_cause_name(trp_window_cause_t cause)
{
    static const char names[][10] = {[TRP_WINDOW_FAILED] = "failed",
                                     [TRP_WINDOW_GIVEN_UP] = "given_up",
                                     [TRP_WINDOW_TIMED_OUT] = "timed_out",
                                     [TRP_WINDOW_NODE_LOST] = "node_lost"};
    return names[cause];
}

/* The result wraps around after 194 days. */
static uint32_t window_seconds_since(uint32_t since)
{
    constexpr uint32_t mask = (UINT32_C(1) << (64 - WINDOW_SINCE_SHIFT)) - 1;
    return ((uint32_t)(trp_clock_wall_ms() / 1000) - since) & mask;
}

/* If the clock was set back, or the topic has moved to a server with a slower one, the time lies ahead. */
static bool window_is_recent(uint32_t since)
{
    return window_seconds_since(since - TRP_DURABLE_TRIES_S) < 2 * TRP_DURABLE_TRIES_S;
}

void trp_window_count_failure(const trp_window_t *window, trp_window_item_t *item, trp_window_cause_t cause)
{
    if (item->failing_since == 0 && window->has_default_tries && window->has_default_backoff) {
        item->failing_since = trp_or(window_seconds_since(0), 1);
    }

    item->cause = (uint8_t)cause;
    if (item->failures == UINT32_MAX - 1) {
        return;
    }

    item->failures++;
    if (cause == TRP_WINDOW_NODE_LOST && item->losses < UINT8_MAX) {
        item->losses++;
    }
}

/* The default tries must outlast an outage, but each lost node may have cost a process. So the two are counted
 * apart. */
uint64_t trp_window_tries_left(const trp_window_t *window, const trp_window_item_t *item)
{
    const uint64_t tries_max = window->options.tries_max;
    /* The time is set only under the defaults, which a new owner learns of only with the first FETCH. */
    const bool has_time_left =
        item->failing_since != 0 && tries_max == TRP_DURABLE_TRIES && window_is_recent(item->failing_since);
    if (!window->has_default_tries && !has_time_left) {
        return tries_max - trp_min(tries_max, item->failures);
    }

    const uint64_t others = item->failures - trp_min(item->failures, item->losses);
    const uint64_t others_left = has_time_left ? tries_max : tries_max - trp_min(tries_max, others);
    return trp_min(others_left, TRP_DURABLE_LOSSES - trp_min(TRP_DURABLE_LOSSES, item->losses));
}

uint64_t trp_window_backoff_ms(const trp_window_t *window, const trp_window_item_t *item)
{
    const uint64_t first_ms = window->options.backoff_ms;
    if (!window->has_default_backoff) {
        return trp_backoff_doubled(first_ms, item->failures, WINDOW_DOUBLINGS_MAX);
    }
    return trp_min(trp_backoff_doubled(first_ms, item->failures, TRP_DURABLE_TRIES), TRP_DURABLE_BACKOFF_MAX_MS);
}

/* ---- items ----------------------------------------------------------------------------------- */

void trp_window_set_state(trp_window_item_t *item, trp_window_state_t state)
{
    TRP_ASSERT(item->state != TRP_WINDOW_DONE || state == TRP_WINDOW_DONE);
    item->state = (uint8_t)state;
    item->is_archived = false;
    if (trp_window_is_held(item)) {
        TRP_ASSERT(item->worker != 0);
    } else {
        item->worker = 0;
    }
}

trp_window_item_t *trp_window_find(const trp_window_t *window, uint64_t seq)
{
    trp_window_item_t *items = trp_window_items(window);
    size_t low = 0;
    size_t high = trp_window_len(window);
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (items[middle].seq == seq) {
            return items[middle].state == TRP_WINDOW_DONE ? nullptr : &items[middle];
        }
        if (items[middle].seq < seq) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }

    return nullptr;
}

trp_window_item_t *trp_window_extend(trp_window_t *window)
{
    const trp_window_item_t item = {.seq = window->high + 1};
    if (trp_buf_append(&window->items, &item, sizeof(item)) != TROUPE_OK) {
        return nullptr;
    }
    window->high++;
    return &trp_window_items(window)[trp_window_len(window) - 1];
}

troupe_err_t trp_window_insert(trp_window_t *window, const trp_window_item_t *item)
{
    TROUPE_TRY(trp_buf_append(&window->items, item, sizeof(*item)));

    trp_window_item_t *items = trp_window_items(window);
    size_t at = trp_window_len(window) - 1;
    for (; at > 0 && items[at - 1].seq >= item->seq; at--) {
        items[at] = items[at - 1];
    }
    items[at] = *item;

    window->is_changed = true;

    /* Only a damaged store has an entry both in the window and postponed. */
    const bool is_twice = at + 1 < trp_window_len(window) && items[at + 1].seq == item->seq;
    return is_twice || item->seq > window->high ? TROUPE_EBODY : TROUPE_OK;
}

troupe_err_t trp_window_reach(trp_window_t *window, uint64_t seq)
{
    while (window->high < seq && seq - window->high + trp_window_len(window) <= TROUPE_CONSUMER_WINDOW_MAX) {
        if (trp_window_extend(window) == nullptr) {
            return TROUPE_ENOMEM;
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_window_load(trp_window_t *window, trp_window_item_t *item, const trp_durable_entry_t *entry)
{
    TRP_ASSERT(item->entry == nullptr && item->state != TRP_WINDOW_DONE && item->seq == entry->seq);

    trp_durable_entry_t *copy = trp_alloc(sizeof(*copy) + entry->type.size + entry->body.size);
    if (copy == nullptr) {
        return TROUPE_ENOMEM;
    }

    uint8_t *bytes = (uint8_t *)(copy + 1);
    *copy = *entry;
    copy->type.data = bytes;
    copy->body.data = bytes + entry->type.size;
    trp_copy(bytes, entry->type.data, entry->type.size);
    trp_copy(bytes + entry->type.size, entry->body.data, entry->body.size);

    item->entry = copy;
    window->loaded_size += entry->body.size;
    return TROUPE_OK;
}

void trp_window_unload(trp_window_t *window, trp_window_item_t *item)
{
    if (item->entry != nullptr) {
        TRP_ASSERT(window->loaded_size >= item->entry->body.size);
        window->loaded_size -= item->entry->body.size;
        trp_free(item->entry);
        item->entry = nullptr;
    }
}

void trp_window_set_error(trp_window_item_t *item, trp_view_t text)
{
    const size_t size = trp_min(text.size, TROUPE_ENTRY_ERROR_SIZE_MAX);
    if (item->error != nullptr) {
        trp_free(item->error);
    }
    item->error = size > 0 ? trp_calloc(1, size + 1) : nullptr;
    if (item->error != nullptr) {
        memcpy(item->error, text.data, size);
    }
}

void trp_window_release(trp_window_t *window, trp_window_item_t *item)
{
    trp_window_set_error(item, trp_view_make(nullptr, 0));
    trp_window_unload(window, item);
    trp_window_set_state(item, TRP_WINDOW_DONE);
    window->is_changed = true;
}

void trp_window_finish(trp_window_t *window, trp_window_item_t *item)
{
    trp_window_release(window, item);
    if (item->key > TRP_WINDOW_KEY_NONE) {
        trp_postponed_wake(&window->postponed, item->key);
    }
}

void trp_window_compact(trp_window_t *window)
{
    size_t len = 0;
    uint64_t before = 0;
    TRP_WINDOW_FOREACH (item, window) {
        TRP_ASSERT(item->seq > before && item->seq <= window->high);
        TRP_ASSERT(item->state != TRP_WINDOW_DONE || item->entry == nullptr);
        before = item->seq;
        if (item->state != TRP_WINDOW_DONE) {
            trp_window_items(window)[len++] = *item;
        } else if (item->seq == window->missed_at) {
            window->missed = 0;
        }
    }

    window->items.size = len * sizeof(trp_window_item_t);
}

/* A worker may still finish its entry, and a dead letter needs only the copy. */
static bool window_outlasts_its_row(const trp_window_item_t *item)
{
    return trp_window_is_leased(item) || (item->entry != nullptr && item->state != TRP_WINDOW_DUE);
}

void trp_window_skip(trp_window_t *window, uint64_t expired)
{
    uint64_t missed = window->missed;
    if (trp_window_finished(window) >= expired) {
        return;
    }
    missed += trp_postponed_skip(&window->postponed, expired);
    uint64_t next = trp_min(trp_max(window->high, expired) + 1, trp_postponed_lowest(&window->postponed));
    TRP_WINDOW_FOREACH (item, window) {
        if (item->seq > expired) {
            next = trp_min(next, item->seq);
        } else if (!window_outlasts_its_row(item)) {
            trp_window_finish(window, item);
            missed++;
        }
    }
    missed += expired - trp_min(expired, window->high);
    if (missed != window->missed) {
        trp_window_compact(window);
        window->high = trp_max(window->high, expired);
        window->missed = missed;
        window->missed_at = next;
        window->is_changed = true;
    }
}

/* ---- records --------------------------------------------------------------------------------- */

/* A delay may be hours, and runs on while the topic does not, so its end takes the place of the serial. */
static troupe_err_t window_put_record(trp_buf_t *out, const trp_window_item_t *item, uint64_t len, bool is_stopping)
{
    const uint64_t left_ms = trp_clock_left_ms(item->due_ns) - 1;
    const uint64_t run = (len - 1) << WINDOW_RUN_SHIFT;
    const uint64_t failure = (uint64_t)item->failing_since << WINDOW_SINCE_SHIFT |
                             (uint64_t)item->losses << WINDOW_LOSSES_SHIFT |
                             (uint64_t)item->cause << WINDOW_CAUSE_SHIFT;

    if (!trp_window_is_held(item)) {
        const uint64_t dead_letter = item->state == TRP_WINDOW_DEAD_LETTER ? WINDOW_DEAD_LETTER : 0;
        const uint64_t numbers[] = {
            item->seq, 0, 0, trp_clock_wall_ms() + left_ms, left_ms, run | failure | dead_letter};
        return trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers));
    }

    const bool is_leased = trp_window_is_leased(item);
    const uint64_t flags = (is_stopping ? item->is_alone : run | (is_leased ? 0 : WINDOW_BATCHED)) |
                           (is_leased && item->is_on_guest ? WINDOW_ON_GUEST : 0) | failure;
    const uint64_t numbers[] = {item->seq, item->worker, item->node, item->serial, left_ms, flags};
    return trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers));
}

static bool window_continues_run(const trp_window_item_t *item)
{
    const trp_window_item_t *before = item - 1;
    return item->seq == before->seq + 1 && item->worker == before->worker && item->serial == before->serial &&
           item->due_ns == before->due_ns && item->state == before->state && item->is_archived == before->is_archived &&
           item->cause == before->cause && item->losses == before->losses &&
           item->failing_since == before->failing_since;
}

/* Appends all records, or with `is_update` those that replace the archive's. A topic that stops writes no runs. */
static troupe_err_t window_put_records(const trp_durable_topic_t *topic, const trp_window_t *window, bool is_update,
                                       bool is_stopping, trp_buf_t *out)
{
    const trp_window_item_t *items = trp_window_items(window);
    const uint64_t now = troupe_now(topic->self);
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0, len = 1; i < trp_window_len(window) && err == TROUPE_OK; i += len, len = 1) {
        const trp_window_item_t *item = &items[i];
        const bool is_plain =
            item->state == TRP_WINDOW_DUE && item->due_ns <= now && item->losses == 0 && item->failing_since == 0;
        if (is_update ? item->is_archived : is_plain) {
            continue;
        }
        while (!is_stopping && i + len < trp_window_len(window) && window_continues_run(item + len)) {
            len++;
        }
        err = window_put_record(out, item, len, is_stopping);
    }
    return err;
}

/* An empty body removes the archive. */
static troupe_err_t window_put_archive(trp_durable_topic_t *topic, trp_view_t name, trp_view_t body)
{
    uint8_t bytes[1 + sizeof(uint64_t)] = {};
    trp_store_be64(bytes + 1, trp_hash_bytes(name.data, name.size, 0));
    return trp_durable_cell_put(topic, TRP_DURABLE_CELL_CONSUMER, trp_view_make(bytes, sizeof(bytes)), name, body);
}

/* Leaves the records for the first cell in `out`, and writes or removes the archive. */
static troupe_err_t window_save_records(trp_durable_topic_t *topic, trp_window_t *window, trp_view_t name,
                                        bool is_stopping)
{
    bool is_update = false;
    for (size_t i = 0; window->has_archive && !is_stopping && i < trp_window_len(window); i++) {
        is_update |= trp_window_items(window)[i].is_archived;
    }
    uint64_t head[] = {WINDOW_RUNNING, troupe_self(topic->self).node, is_update};
    trp_buf_clear(&topic->out);
    trp_buf_clear(&topic->cell);
    troupe_err_t err = trp_durable_put_numbers(&topic->out, head, is_stopping ? 0 : TRP_ARRAY_LEN(head));
    if (err == TROUPE_OK) {
        err = window_put_records(topic, window, is_update, is_stopping, &topic->out);
    }

    if (err == TROUPE_OK && !is_stopping && topic->out.size > WINDOW_RECENT_SIZE_MAX) {
        TRP_WINDOW_FOREACH (item, window) {
            item->is_archived = true;
        }

        head[2] = true;
        trp_buf_clear(&topic->out);
        err = trp_durable_put_numbers(&topic->out, head, TRP_ARRAY_LEN(head));
        if (err == TROUPE_OK) {
            err = window_put_records(topic, window, false, false, &topic->cell);
        }
    } else if (is_update || !window->has_archive) {
        return err;
    }

    window->has_archive = topic->cell.size > 0;
    TROUPE_TRY(err);
    return window_put_archive(topic, name, trp_buf_view(&topic->cell));
}

static trp_window_state_t window_stored_state(uint64_t worker, uint64_t flags)
{
    if (worker == 0) {
        return (flags & WINDOW_DEAD_LETTER) != 0 ? TRP_WINDOW_DEAD_LETTER : TRP_WINDOW_DUE;
    }
    return (flags & WINDOW_BATCHED) != 0 ? TRP_WINDOW_IN_BATCH : TRP_WINDOW_UNCLAIMED;
}

/* A step of the wall clock can shorten a delay, but cannot extend it beyond the time that was left at the save. */
static troupe_err_t window_take_records(const trp_durable_topic_t *topic, trp_window_t *window, trp_view_t in,
                                        uint64_t timeout_ms)
{
    uint64_t seq = 0;
    uint64_t left_ms = 0;
    uint64_t flags = 0;
    trp_window_item_t taken = {0};
    uint64_t *const numbers[] = {&seq, &taken.worker, &taken.node, &taken.serial, &left_ms, &flags};
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && trp_durable_take_numbers(&in, numbers, TRP_ARRAY_LEN(numbers)) &&
           seq <= topic->entries.last) {
        const uint64_t last = seq + trp_min((uint32_t)flags >> WINDOW_RUN_SHIFT, WINDOW_SPAN);
        left_ms = taken.worker != 0 ? trp_max(left_ms, timeout_ms)
                                    : trp_min(left_ms, taken.serial - trp_min(taken.serial, trp_clock_wall_ms()));
        taken.due_ns = troupe_now(topic->self) + trp_clock_from_ms(trp_min(left_ms, UINT32_MAX));

        taken.is_alone = (flags & WINDOW_ALONE) != 0;
        trp_window_set_state(&taken, window_stored_state(taken.worker, flags));
        taken.is_on_guest = (flags & WINDOW_ON_GUEST) != 0 && taken.worker != 0;
        taken.cause = (uint8_t)(flags >> WINDOW_CAUSE_SHIFT & WINDOW_CAUSE_MASK);
        taken.losses = (uint8_t)(flags >> WINDOW_LOSSES_SHIFT);
        taken.failing_since = (uint32_t)(flags >> WINDOW_SINCE_SHIFT);

        for (; err == TROUPE_OK && seq <= trp_min(last, topic->entries.last); seq++) {
            err = trp_window_reach(window, seq);
            trp_window_item_t *item = trp_window_find(window, seq);
            if (item != nullptr) {
                taken.seq = seq;
                taken.failures = item->failures;
                *item = taken;
            }
        }
    }

    return err;
}

/* If the last owner has crashed, its own workers may be the cause, so their entries count as failed. The batch of
 * another worker may never have arrived, and goes back. A lease gets its whole timeout, since progress is not stored. */
troupe_err_t trp_window_restore_records(const trp_durable_topic_t *topic, trp_window_t *window, trp_view_t recent,
                                        trp_view_t archive)
{
    uint64_t mark = 0;
    uint64_t owner = 0;
    uint64_t is_update = 0;
    trp_view_t rest = recent;
    const bool has_crashed =
        trp_durable_take_numbers(&rest, (uint64_t *const[]){&mark, &owner, &is_update}, 3) && mark == WINDOW_RUNNING;

    const uint64_t timeout_ms = has_crashed ? window->options.ack_timeout_ms : 0;
    troupe_err_t err =
        has_crashed && is_update != 0 ? window_take_records(topic, window, archive, timeout_ms) : TROUPE_OK;
    if (err == TROUPE_OK) {
        err = window_take_records(topic, window, has_crashed ? rest : recent, timeout_ms);
    }

    TRP_WINDOW_FOREACH (item, window) {
        if (!trp_window_is_held(item)) {
            continue;
        }

        const bool is_lost = has_crashed && item->node == owner && owner != troupe_self(topic->self).node;
        const bool is_awaited = item->is_on_guest && !trp_journal_is_gone(topic->self, item->node);
        if (is_lost) {
            trp_window_count_failure(window, item, TRP_WINDOW_NODE_LOST);
        }
        if (is_lost || item->state == TRP_WINDOW_IN_BATCH ||
            (item->node != 0 && !is_awaited && !trp_journal_is_alive(topic->self, item->node))) {
            trp_window_set_state(item, TRP_WINDOW_DUE);
            item->due_ns = 0;
        }
    }

    return err;
}

/* ---- the cells ------------------------------------------------------------------------------- */

/* `ret_is_whole` is false if some items or counts do not fit, and need the second cell. */
static troupe_err_t window_encode_first(const trp_window_t *window, trp_buf_t *out, bool *ret_is_whole)
{
    const uint64_t finished = trp_window_base(window);
    const uint64_t numbers[] = {finished, window->missed, window->generation};
    uint8_t failures[WINDOW_SPAN];
    size_t len = trp_min(window->high - finished, WINDOW_SPAN);
    *ret_is_whole = len == window->high - finished;
    memset(failures, WINDOW_DONE, len);

    TRP_WINDOW_FOREACH (item, window) {
        const uint64_t count = item->failures;
        if (item->seq - finished <= len) {
            failures[item->seq - finished - 1] = (uint8_t)trp_min(count, WINDOW_DONE - 1);
        }
        *ret_is_whole &= count < WINDOW_DONE;
    }

    while (len > 0 && failures[len - 1] == 0) {
        len--;
    }

    TROUPE_TRY(trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers)));
    return trp_buf_append(out, failures, len);
}

static troupe_err_t window_encode_second(const trp_window_t *window, bool has_items, trp_buf_t *out)
{
    const trp_window_options_t *options = &window->options;
    const uint64_t numbers[] = {options->len,        options->ack_timeout_ms, options->tries_max,
                                options->backoff_ms, window->generation,      has_items ? window->high : 0};
    uint64_t seq = 0;
    troupe_err_t err = trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers));
    TRP_WINDOW_FOREACH (item, window) {
        if (err == TROUPE_OK && has_items) {
            err = trp_durable_put_numbers(out, (uint64_t[]){item->seq - seq, item->failures}, 2);
        }
        seq = item->seq;
    }
    return err;
}

static const trp_durable_field_t window_stated_fields[] = {
    TRP_DURABLE_FIELD(trp_window_options_t, start_seq),
    TRP_DURABLE_FIELD(trp_window_options_t, stated_len),
    TRP_DURABLE_FIELD(trp_window_options_t, stated_timeout_ns),
    TRP_DURABLE_FIELD(trp_window_options_t, stated_waiting),
};

static troupe_err_t window_save_second(trp_durable_topic_t *topic, const trp_window_t *window, trp_view_t name,
                                       bool has_items)
{
    const trp_window_options_t *options = &window->options;
    uint8_t room[TRP_ARRAY_LEN(window_stated_fields) * TRP_VARINT_SIZE_MAX + TRP_DURABLE_DESCRIPTION_SIZE];
    trp_buf_t stated = trp_buf_fixed(room, sizeof(room));
    const size_t text_size = strlen(options->description);
    if ((options->start_seq | options->stated_len | options->stated_timeout_ns | options->stated_waiting | text_size) !=
        0) {
        TROUPE_TRY(trp_durable_cell_encode(&stated, TRP_DURABLE_LAYOUT(window_stated_fields), options));
        TROUPE_TRY(trp_buf_append(&stated, options->description, text_size));
    }

    trp_buf_clear(&topic->cell);
    TROUPE_TRY(window_encode_second(window, has_items, &topic->cell));
    return trp_durable_cell_put(topic, TRP_DURABLE_CELL_CONSUMER, name, trp_buf_view(&stated),
                                trp_buf_view(&topic->cell));
}

troupe_err_t trp_window_save(trp_durable_topic_t *topic, trp_window_t *window, trp_view_t name, bool is_stopping)
{
    if (!window->is_changed && !is_stopping) {
        return TROUPE_OK;
    }

    TROUPE_TRY(window_save_records(topic, window, name, is_stopping));
    if (!window->is_changed && topic->out.size == 0) {
        return TROUPE_OK;
    }

    bool is_whole = false;
    trp_buf_clear(&topic->cell);
    TROUPE_TRY(window_encode_first(window, &topic->cell, &is_whole));
    TROUPE_TRY(trp_durable_cell_put(topic, TRP_DURABLE_CELL_CURSOR, name, trp_buf_view(&topic->out),
                                    trp_buf_view(&topic->cell)));

    const bool needs_second = !is_whole || window->has_second_cell;
    window->is_changed = false;
    window->has_second_cell = !is_whole;
    return needs_second ? window_save_second(topic, window, name, !is_whole) : TROUPE_OK;
}

troupe_err_t trp_window_remove(trp_durable_topic_t *topic, trp_view_t name)
{
    TROUPE_TRY(trp_durable_cell_delete(topic, TRP_DURABLE_CELL_CURSOR, name));
    TROUPE_TRY(trp_durable_cell_delete(topic, TRP_DURABLE_CELL_CONSUMER, name));
    return window_put_archive(topic, name, (trp_view_t){});
}

troupe_err_t trp_window_restore(trp_window_t *window, trp_view_t body)
{
    uint64_t *const numbers[] = {&window->high, &window->missed, &window->generation};
    if (!trp_durable_take_numbers(&body, numbers, TRP_ARRAY_LEN(numbers)) || body.size > WINDOW_SPAN ||
        window->high >= INT64_MAX) {
        return TROUPE_EBODY;
    }

    window->missed_at = window->high + 1;
    for (size_t i = 0; i < body.size; i++) {
        trp_window_item_t *item = trp_window_extend(window);
        if (item == nullptr) {
            return TROUPE_ENOMEM;
        }
        item->failures = body.data[i];
        if (body.data[i] == WINDOW_DONE) {
            trp_window_set_state(item, TRP_WINDOW_DONE);
        }
    }

    trp_window_compact(window);
    return TROUPE_OK;
}

/* An entry is unfinished only if neither cell says that it is done. */
static troupe_err_t window_merge_items(trp_window_t *window, uint64_t high, trp_view_t list)
{
    const uint64_t known = window->high;
    uint64_t seq = 0;
    uint64_t step = 0;
    uint64_t failures = 0;
    size_t at = 0;
    for (bool is_end = false; !is_end;) {
        is_end = list.size == 0;
        if (!is_end && (!trp_durable_take_numbers(&list, (uint64_t *const[]){&step, &failures}, 2) || step == 0 ||
                        step > high - seq)) {
            return TROUPE_EBODY;
        }
        seq = is_end ? high + 1 : seq + step;
        for (; at < trp_window_len(window) && trp_window_items(window)[at].seq < seq; at++) {
            trp_window_set_state(&trp_window_items(window)[at], TRP_WINDOW_DONE);
        }
        if (!is_end && seq > known) {
            window->high = seq - 1;
            if (trp_window_extend(window) == nullptr) {
                return TROUPE_ENOMEM;
            }
        }
        if (!is_end && at < trp_window_len(window) && trp_window_items(window)[at].seq == seq) {
            trp_window_item_t *item = &trp_window_items(window)[at++];
            item->failures = (uint32_t)trp_max(item->failures, trp_min(failures, UINT32_MAX - 1));
        }
    }
    window->high = trp_max(known, high);
    trp_window_compact(window);
    return TROUPE_OK;
}

troupe_err_t trp_window_merge(trp_window_t *window, trp_view_t body, trp_view_t type)
{
    trp_window_options_t *options = &window->options;
    (void)trp_durable_cell_decode(&type, TRP_DURABLE_LAYOUT(window_stated_fields), options);
    trp_copy(options->description, type.data, trp_min(type.size, sizeof(options->description) - 1));

    uint64_t generation = 0;
    uint64_t high = 0;
    uint64_t *const numbers[] = {
        &options->len, &options->ack_timeout_ms, &options->tries_max, &options->backoff_ms, &generation, &high};
    if (!trp_durable_take_numbers(&body, numbers, TRP_ARRAY_LEN(numbers)) || high >= INT64_MAX || options->len == 0 ||
        options->len > TROUPE_CONSUMER_WINDOW_MAX ||
        (options->ack_timeout_ms | options->tries_max | options->backoff_ms) > UINT32_MAX) {
        return TROUPE_EBODY;
    }
    window->has_second_cell = high > 0;
    return generation == window->generation ? window_merge_items(window, high, body) : TROUPE_OK;
}
