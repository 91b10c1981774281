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
                             .options = {.len = TROUPE_CONSUMER_WINDOW_MAX,
                                         .ack_timeout_ms = TRP_DURABLE_ACK_TIMEOUT_MS,
                                         .tries_max = TRP_DURABLE_TRIES,
                                         .backoff_ms = TRP_DURABLE_BACKOFF_MS}};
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

    item->cause = cause;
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
        return trp_sub_or_zero(tries_max, item->failures);
    }

    uint64_t others_left = tries_max;
    if (!has_time_left) {
        const uint64_t others = trp_sub_or_zero(item->failures, item->losses);
        others_left = trp_sub_or_zero(tries_max, others);
    }
    return trp_min(others_left, trp_sub_or_zero(TRP_DURABLE_LOSSES, item->losses));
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

    item->state = state;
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
    if (is_twice || item->seq > window->high) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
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
    if (item->error != nullptr) {
        trp_free(item->error);
        item->error = nullptr;
    }

    const size_t size = trp_min(text.size, TROUPE_ENTRY_ERROR_SIZE_MAX);
    if (size == 0) {
        return;
    }

    item->error = trp_calloc(1, size + 1);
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
            trp_window_items(window)[len] = *item;
            len++;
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
    if (trp_window_finished(window) >= expired) {
        return;
    }

    uint64_t missed = window->missed + trp_postponed_skip(&window->postponed, expired);
    uint64_t next = trp_min(trp_max(window->high, expired) + 1, trp_postponed_lowest(&window->postponed));
    TRP_WINDOW_FOREACH (item, window) {
        if (item->seq > expired) {
            next = trp_min(next, item->seq);
        } else if (!window_outlasts_its_row(item)) {
            trp_window_finish(window, item);
            missed++;
        }
    }

    missed += trp_sub_or_zero(expired, window->high);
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
        uint64_t flags = run | failure;
        if (item->state == TRP_WINDOW_DEAD_LETTER) {
            flags |= WINDOW_DEAD_LETTER;
        }
        const uint64_t numbers[] = {item->seq, 0, 0, trp_clock_wall_ms() + left_ms, left_ms, flags};
        return trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers));
    }

    const bool is_leased = trp_window_is_leased(item);
    uint64_t flags = failure;
    if (is_stopping && item->is_alone) {
        flags |= WINDOW_ALONE;
    }
    if (!is_stopping) {
        flags |= run;
    }
    if (!is_stopping && !is_leased) {
        flags |= WINDOW_BATCHED;
    }
    if (is_leased && item->is_on_guest) {
        flags |= WINDOW_ON_GUEST;
    }

    const uint64_t numbers[] = {item->seq, item->worker, item->node, item->serial, left_ms, flags};
    return trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers));
}

static bool window_continues_run(const trp_window_item_t *item)
{
    const trp_window_item_t *before = item - 1;
    const bool has_same_delivery =
        item->worker == before->worker && item->serial == before->serial && item->due_ns == before->due_ns;
    const bool has_same_state = item->state == before->state && item->is_archived == before->is_archived;
    const bool has_same_failure =
        item->cause == before->cause && item->losses == before->losses && item->failing_since == before->failing_since;
    return item->seq == before->seq + 1 && has_same_delivery && has_same_state && has_same_failure;
}

/* Appends all records, or with `is_update` those that replace the archive's. A topic that stops writes no runs. */
static troupe_err_t window_put_records(const trp_durable_topic_t *topic, const trp_window_t *window, bool is_update,
                                       bool is_stopping, trp_buf_t *out)
{
    const trp_window_item_t *items = trp_window_items(window);
    const uint64_t now = troupe_now(topic->self);
    for (size_t i = 0; i < trp_window_len(window);) {
        const trp_window_item_t *item = &items[i];
        const bool has_failure = item->losses != 0 || item->failing_since != 0;
        const bool is_plain = item->state == TRP_WINDOW_DUE && item->due_ns <= now && !has_failure;
        const bool is_left_out = is_update ? item->is_archived : is_plain;
        if (is_left_out) {
            i++;
            continue;
        }

        size_t len = 1;
        while (!is_stopping && i + len < trp_window_len(window) && window_continues_run(item + len)) {
            len++;
        }
        TROUPE_TRY(window_put_record(out, item, len, is_stopping));
        i += len;
    }

    return TROUPE_OK;
}

/* An empty body removes the archive. */
static troupe_err_t window_put_archive(trp_durable_topic_t *topic, trp_view_t name, trp_view_t body)
{
    uint8_t bytes[1 + sizeof(uint64_t)] = {};
    trp_store_be64(bytes + 1, trp_hash_bytes(name.data, name.size, 0));
    return trp_durable_cell_put(topic, TRP_DURABLE_CELL_CONSUMER, trp_view_make(bytes, sizeof(bytes)), name, body);
}

static bool window_has_archived_item(const trp_window_t *window)
{
    TRP_WINDOW_FOREACH (item, window) {
        if (item->is_archived) {
            return true;
        }
    }
    return false;
}

/* Leaves the records for the first cell in `out`, and writes or removes the archive. */
static troupe_err_t window_save_records(trp_durable_topic_t *topic, trp_window_t *window, trp_view_t name,
                                        bool is_stopping)
{
    const bool is_update = window->has_archive && !is_stopping && window_has_archived_item(window);
    uint64_t head[] = {WINDOW_RUNNING, troupe_self(topic->self).node, is_update};
    trp_buf_clear(&topic->out);
    trp_buf_clear(&topic->cell);

    troupe_err_t err = TROUPE_OK;
    if (!is_stopping) {
        err = trp_durable_put_numbers(&topic->out, head, TRP_ARRAY_LEN(head));
    }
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
    trp_window_item_t taken = {};
    uint64_t *const numbers[] = {&seq, &taken.worker, &taken.node, &taken.serial, &left_ms, &flags};
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && trp_durable_take_numbers(&in, numbers, TRP_ARRAY_LEN(numbers)) &&
           seq <= topic->entries.last) {
        const uint64_t last = seq + trp_min((uint32_t)flags >> WINDOW_RUN_SHIFT, WINDOW_SPAN);
        if (taken.worker != 0) {
            left_ms = trp_max(left_ms, timeout_ms);
        } else {
            /* The record of an entry that is not held has the end of its delay in place of the serial. */
            left_ms = trp_min(left_ms, trp_sub_or_zero(taken.serial, trp_clock_wall_ms()));
        }
        taken.due_ns = troupe_now(topic->self) + trp_clock_from_ms(trp_min(left_ms, UINT32_MAX));

        taken.is_alone = (flags & WINDOW_ALONE) != 0;
        trp_window_set_state(&taken, window_stored_state(taken.worker, flags));
        taken.is_on_guest = (flags & WINDOW_ON_GUEST) != 0 && taken.worker != 0;
        taken.cause = (trp_window_cause_t)(flags >> WINDOW_CAUSE_SHIFT & WINDOW_CAUSE_MASK);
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
    const trp_view_t records = has_crashed ? rest : recent;
    troupe_err_t err = TROUPE_OK;
    if (has_crashed && is_update != 0) {
        err = window_take_records(topic, window, archive, timeout_ms);
    }
    if (err == TROUPE_OK) {
        err = window_take_records(topic, window, records, timeout_ms);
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

        const bool needs_member = item->node != 0 && !is_awaited;
        if (is_lost || item->state == TRP_WINDOW_IN_BATCH ||
            (needs_member && !trp_journal_is_alive(topic->self, item->node))) {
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
        if (count >= WINDOW_DONE) {
            *ret_is_whole = false;
        }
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
    const uint64_t high = has_items ? window->high : 0;
    const uint64_t numbers[] = {options->len,        options->ack_timeout_ms, options->tries_max,
                                options->backoff_ms, window->generation,      high};
    TROUPE_TRY(trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers)));
    if (!has_items) {
        return TROUPE_OK;
    }

    uint64_t seq = 0;
    TRP_WINDOW_FOREACH (item, window) {
        TROUPE_TRY(trp_durable_put_numbers(out, (uint64_t[]){item->seq - seq, item->failures}, 2));
        seq = item->seq;
    }
    return TROUPE_OK;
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
    const bool has_stated = options->stated_len != 0 || options->stated_timeout_ns != 0 || options->stated_waiting != 0;
    if (options->start_seq != 0 || has_stated || text_size > 0) {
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
    if (!needs_second) {
        return TROUPE_OK;
    }
    return window_save_second(topic, window, name, !is_whole);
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

/* Ends the items from index `at` on that come before that entry. Returns the index of the next one. */
static size_t window_end_items_before(trp_window_t *window, size_t at, uint64_t seq)
{
    for (; at < trp_window_len(window) && trp_window_items(window)[at].seq < seq; at++) {
        trp_window_set_state(&trp_window_items(window)[at], TRP_WINDOW_DONE);
    }
    return at;
}

/* An entry is unfinished only if neither cell says that it is done. */
static troupe_err_t window_merge_items(trp_window_t *window, uint64_t high, trp_view_t list)
{
    const uint64_t known = window->high;
    uint64_t seq = 0;
    size_t at = 0;
    while (list.size > 0) {
        uint64_t step = 0;
        uint64_t failures = 0;
        if (!trp_durable_take_numbers(&list, (uint64_t *const[]){&step, &failures}, 2) || step == 0 ||
            step > high - seq) {
            return TROUPE_EBODY;
        }

        seq += step;
        at = window_end_items_before(window, at, seq);
        if (seq > known) {
            window->high = seq - 1;
            if (trp_window_extend(window) == nullptr) {
                return TROUPE_ENOMEM;
            }
        }

        if (at < trp_window_len(window) && trp_window_items(window)[at].seq == seq) {
            trp_window_item_t *item = &trp_window_items(window)[at];
            item->failures = (uint32_t)trp_max(item->failures, trp_min(failures, UINT32_MAX - 1));
            at++;
        }
    }

    (void)window_end_items_before(window, at, high + 1);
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
    if (!trp_durable_take_numbers(&body, numbers, TRP_ARRAY_LEN(numbers)) || high >= INT64_MAX) {
        return TROUPE_EBODY;
    }
    if (options->len == 0 || options->len > TROUPE_CONSUMER_WINDOW_MAX) {
        return TROUPE_EBODY;
    }
    if (options->ack_timeout_ms > UINT32_MAX || options->tries_max > UINT32_MAX || options->backoff_ms > UINT32_MAX) {
        return TROUPE_EBODY;
    }

    window->has_second_cell = high > 0;
    if (generation != window->generation) {
        return TROUPE_OK;
    }
    return window_merge_items(window, high, body);
}
